#include "runtime/member_notes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>
#include <tuple>
#include <utility>

#include "base/codec.hpp"
#include "base/small_file.hpp"
#include "runtime/sealed_text.hpp"

namespace whitewater::runtime {
namespace {

constexpr const char* acknowledged_name = "acknowledged";
constexpr const char* missing_name = "missing";
constexpr const char* place_name = "place";
constexpr const char* copy_name = "copy";
constexpr const char* closure_name = "closure";
constexpr const char* lineage_name = "lineage";
constexpr std::size_t file_bytes_max = 16UL << 10;

}  // namespace

std::string encode(const std::vector<core::Acknowledged>& acknowledged) {
  std::string text;
  for (const core::Acknowledged& one : acknowledged) {
    text += fmt::format("{} {} {}\n", one.member.value, one.entry.index.value, one.entry.term.value);
  }
  return sealed(text);
}

std::vector<core::Acknowledged> decode_acknowledged(std::string_view text) {
  const auto content = unsealed(text);
  if (!content) return {};
  std::istringstream in{std::string(*content)};
  std::vector<core::Acknowledged> out;
  std::uint64_t member = 0;
  std::uint64_t index = 0;
  std::uint64_t term = 0;
  while (out.size() < core::configuration_members_max && in >> member >> index >> term) {
    out.push_back({core::NodeId(member), {core::Index(index), core::Term(term)}});
  }
  return out;
}

std::string encode(const core::MissingEntry& missing) {
  return sealed(fmt::format("{} {} {}\n", missing.entry.index.value, missing.entry.term.value,
                            missing.was_acknowledged ? "acknowledged" : "committed"));
}

std::optional<core::MissingEntry> decode_missing(std::string_view text) {
  const auto content = unsealed(text);
  if (!content) return std::nullopt;
  std::istringstream in{std::string(*content)};
  std::uint64_t index = 0;
  std::uint64_t term = 0;
  std::string kind;
  // The state file `missing` names a committed entry that this member's log lacks. Versions 1.2 to 1.4 also kept other
  // data in a second line, which is ignored here. They wrote index 0 in the first line if no entry was missing.
  if (!(in >> index >> term >> kind) || index == 0) return std::nullopt;
  return core::MissingEntry{{core::Index(index), core::Term(term)}, kind == "acknowledged"};
}

std::string encode(const Place& place) { return sealed(place.name_space + "\n" + place.host + "\n"); }

std::optional<Place> decode_place(std::string_view text) {
  const auto content = unsealed(text);
  if (!content) return std::nullopt;
  std::istringstream in{std::string(*content)};
  Place place;
  if (!std::getline(in, place.name_space) || !std::getline(in, place.host)) return std::nullopt;
  return place;
}

std::string encode(const ClosureNote& closure) {
  return sealed(fmt::format("{} {} {} {}\n", closure.cluster.value, closure.is_closed ? "closed" : "open",
                            closure.as_of.value, closure.open_until_unix_s));
}

ClosureNote decode_closure(std::string_view text) {
  std::istringstream in{std::string(unsealed(text).value_or(""))};
  ClosureNote closure;
  std::string state;
  if (!(in >> closure.cluster.value >> state >> closure.as_of.value >> closure.open_until_unix_s)) return {};
  closure.is_closed = state == "closed";
  return closure;
}

std::string encode(const LineageNote& note) {
  std::string bytes;
  base::ByteWriter(bytes).u64(note.cluster.value);
  return sealed(bytes + core::encode(note.lineage));
}

LineageNote decode_lineage_note(std::string_view text) {
  base::ByteReader reader(unsealed(text).value_or(""));
  const base::ClusterId cluster(reader.u64());
  auto lineage = core::decode_lineage(reader.bytes(reader.remaining_bytes()));
  return lineage ? LineageNote{cluster, std::move(*lineage)} : LineageNote();
}

MemberNotes::MemberNotes(std::string directory) : directory_(std::move(directory)) {
  const auto read = [&](const char* name) { return read_whole(directory_ + "/" + name, file_bytes_max); };
  acknowledged_ = decode_acknowledged(read(acknowledged_name));
  missing_ = decode_missing(read(missing_name));
  place_ = decode_place(read(place_name));
  closure_ = decode_closure(read(closure_name));
  lineage_ = decode_lineage_note(read(lineage_name));
  is_copy_ = !read(copy_name).empty();
}

core::Lineage MemberNotes::lineage(base::ClusterId cluster) const {
  return lineage_.cluster == cluster ? lineage_.lineage : core::Lineage();
}

std::vector<SmallFile> MemberNotes::files() const {
  std::vector<SmallFile> files;
  const bool is_settled = !being_stored_ && !is_store_failed_;
  if (!acknowledged_.empty() && is_settled) files.push_back({acknowledged_name, encode(acknowledged_)});
  if (lineage_ != LineageNote() && is_settled) files.push_back({lineage_name, encode(lineage_)});
  if (missing_) files.push_back({missing_name, encode(*missing_)});
  if (place_) files.push_back({place_name, encode(*place_)});
  if (closure_ != ClosureNote()) files.push_back({closure_name, encode(closure_)});
  return files;
}

std::function<bool()> MemberNotes::begin_storing(std::vector<core::Acknowledged> acknowledged, LineageNote lineage) {
  std::vector<std::pair<const char*, std::string>> files;
  if (acknowledged != acknowledged_ || is_store_failed_) files.emplace_back(acknowledged_name, encode(acknowledged));
  if (lineage != lineage_ || is_store_failed_) files.emplace_back(lineage_name, encode(lineage));
  if (files.empty()) return {};
  being_stored_.emplace(std::move(acknowledged), std::move(lineage));
  return [directory = directory_, files = std::move(files)] {
    return std::ranges::all_of(files, [&](const auto& file) {
      return base::replace_file(directory, file.first, file.second, base::Sync::no) == 0;
    });
  };
}

void MemberNotes::end_storing(bool is_written) {
  // Adopt the new values even if writing them to disk has failed. In that case the files' content is unknown, so
  // `is_store_failed_` makes the next begin_storing() write both files again. It also keeps the scrub from reporting
  // the files as damaged.
  std::tie(acknowledged_, lineage_) = std::move(being_stored_.value());
  is_store_failed_ = !is_written;
  being_stored_.reset();
}

void MemberNotes::store(const std::optional<core::MissingEntry>& missing) {
  if (missing == missing_) return;
  missing_ = missing;
  if (missing_) {
    write_whole(directory_, missing_name, encode(*missing_));
  } else {
    remove_whole(directory_, missing_name);
  }
}

void MemberNotes::store(const ClosureNote& closure) {
  if (closure == closure_) return;
  if (base::replace_file(directory_, closure_name, encode(closure), base::Sync::no) == 0) closure_ = closure;
}

void MemberNotes::store_is_copy(bool is_copy) {
  if (is_copy == is_copy_) return;
  is_copy_ = is_copy;
  if (is_copy) {
    write_whole(directory_, copy_name, "the original of this data runs\n");
  } else {
    remove_whole(directory_, copy_name);
  }
}

void MemberNotes::forget_members() {
  store(std::optional<core::MissingEntry>());
  remove_whole(directory_, acknowledged_name);
  acknowledged_.clear();
  remove_whole(directory_, lineage_name);
  lineage_ = {};
}

void MemberNotes::store(const Place& place) {
  if (place == place_) return;
  place_ = place;
  write_whole(directory_, place_name, encode(place));
}

}  // namespace whitewater::runtime
