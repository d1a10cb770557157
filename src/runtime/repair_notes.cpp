#include "runtime/repair_notes.hpp"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <sstream>

#include "base/small_file.hpp"
#include "runtime/sealed_text.hpp"

namespace whitewater::runtime {
namespace {

constexpr const char* repairs_name = "repairs";
constexpr const char* differs_name = "differs";
constexpr const char* scrub_name = "scrub";
constexpr const char* guarded_name = "guarded";  // An empty file that exists while auth is enabled.
// An empty file that exists while doubts_majority() is true.
constexpr const char* restored_majority_name = "restored_majority";
constexpr std::size_t note_bytes_max = 32UL << 10;
constexpr std::int64_t day_seconds = 86400;

std::string one_line(std::string text) {
  constexpr std::size_t line_bytes_max = 1024;
  text.resize(std::min(text.size(), line_bytes_max));
  std::ranges::replace(text, '\n', ' ');
  return text + "\n";
}

std::string line_of(const PassNote& pass) {
  return fmt::format("{} {:d} {:d} {} {} {}\n", pass.ended_unix_s, pass.has_ever_ended, pass.is_running,
                     pass.done_bytes, pass.major, pass.minor);
}

std::istream& operator>>(std::istream& in, PassNote& pass) {
  return in >> pass.ended_unix_s >> pass.has_ever_ended >> pass.is_running >> pass.done_bytes >> pass.major >>
         pass.minor;
}

std::string name_line(const std::string& folder) { return one_line(std::filesystem::path(folder).filename().string()); }

}  // namespace

RepairNotes::RepairNotes(std::string directory) : directory_(std::move(directory)) {
  const auto read = [&](const char* name) {
    return std::string(unsealed(read_whole(directory_ + "/" + name, note_bytes_max)).value_or(""));
  };
  std::istringstream repairs(read(repairs_name));
  std::getline(repairs, last_damage_);
  for (std::int64_t unix_s = 0; repaired_unix_s_.size() < noted_repairs_max && repairs >> unix_s;) {
    repaired_unix_s_.push_back(unix_s);
  }
  difference_ = read(differs_name);
  std::istringstream scrub(read(scrub_name));
  if (PassNotes passes; scrub >> passes.scrub >> passes.comparison) passes_ = passes;
  is_guarded_ = ::access((directory_ + "/" + guarded_name).c_str(), F_OK) == 0;
  doubts_majority_ = ::access((directory_ + "/" + restored_majority_name).c_str(), F_OK) == 0;
}

std::uint32_t RepairNotes::repairs_in_a_day(std::int64_t unix_s) const {
  const auto is_recent = [&](std::int64_t at) { return at <= unix_s && at > unix_s - day_seconds; };
  return static_cast<std::uint32_t>(std::ranges::count_if(repaired_unix_s_, is_recent));
}

std::string RepairNotes::repairs_text() const {
  std::string text = one_line(last_damage_);
  for (const std::int64_t unix_s : repaired_unix_s_) text += std::to_string(unix_s) + "\n";
  return sealed(text);
}

void RepairNotes::note_repair(std::int64_t unix_s, const std::string& damage) {
  if (repaired_unix_s_.size() == noted_repairs_max) repaired_unix_s_.erase(repaired_unix_s_.begin());
  repaired_unix_s_.push_back(unix_s);
  last_damage_ = damage;
  (void)base::replace_file(directory_, repairs_name, repairs_text());
}

std::string RepairNotes::difference_of(const std::string& store_folder) const {
  const std::string name = name_line(store_folder);
  if (!difference_.starts_with(name) || difference_.size() == name.size()) return {};
  return difference_.substr(name.size(), difference_.size() - name.size() - 1);
}

void RepairNotes::note_difference(const std::string& store_folder, const std::string& sentence) {
  difference_ = name_line(store_folder) + one_line(sentence);
  (void)base::replace_file(directory_, differs_name, sealed(difference_));
}

void RepairNotes::forget_difference() {
  if (!std::exchange(difference_, {}).empty()) (void)::unlink((directory_ + "/" + differs_name).c_str());
}

void RepairNotes::store(const PassNotes& passes) {
  const std::string text = sealed(line_of(passes.scrub) + line_of(passes.comparison));
  if (passes != passes_ && base::replace_file(directory_, scrub_name, text, base::Sync::no) == 0) passes_ = passes;
}

void RepairNotes::note_flag(const char* name, bool& flag, bool is_set) const {
  if (std::exchange(flag, is_set) == is_set) return;
  if (is_set) (void)base::replace_file(directory_, name, "", base::Sync::no);
  if (!is_set) (void)::unlink((directory_ + "/" + name).c_str());
}

void RepairNotes::note_guarded(bool is_guarded) { note_flag(guarded_name, is_guarded_, is_guarded); }

void RepairNotes::note_doubts_majority(bool doubts) { note_flag(restored_majority_name, doubts_majority_, doubts); }

// Returns the names and expected contents of this object's state files. The background check for disk damage (the
// scrub) rewrites any of them that is damaged or missing. The file `repairs` is not listed, because an operator deletes
// it to reset the repair count.
std::vector<SmallFile> RepairNotes::files() const {
  std::vector<SmallFile> files;
  if (!difference_.empty()) files.push_back({differs_name, sealed(difference_)});
  if (is_guarded_) files.push_back({guarded_name, ""});
  if (doubts_majority_) files.push_back({restored_majority_name, ""});
  return files;
}

}  // namespace whitewater::runtime
