#include "runtime/identity.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <filesystem>
#include <iterator>

#include "base/advice.hpp"
#include "base/assert.hpp"
#include "base/codec.hpp"
#include "base/error.hpp"
#include "runtime/new_cluster_files.hpp"
#include "runtime/store_slots.hpp"

namespace whitewater::runtime {
namespace {

using base::ExitCode;
using base::FatalError;

founding::MemberState to_discovery(log::MetaState state) {
  switch (state) {
    case log::MetaState::fresh:
      return founding::MemberState::fresh;
    case log::MetaState::prepared:
      return founding::MemberState::prepared;
    case log::MetaState::member:
      return founding::MemberState::member;
    case log::MetaState::removed:
      return founding::MemberState::removed;
  }
  return founding::MemberState::fresh;
}

log::MetaState to_log(founding::MemberState state) {
  switch (state) {
    case founding::MemberState::fresh:
      return log::MetaState::fresh;
    case founding::MemberState::prepared:
      return log::MetaState::prepared;
    case founding::MemberState::member:
      return log::MetaState::member;
    case founding::MemberState::removed:
      return log::MetaState::removed;
  }
  return log::MetaState::fresh;
}

constexpr const char* removed_in_name = "removed_in";
constexpr const char* ran_in_name = "ran_in";
constexpr const char* founded_at_name = "founded_at";
// The id of the cluster that this member founded with restored data. Earlier versions read no more in `founded_at`.
constexpr const char* restored_name = "restored";

constexpr const char* attributes_name = "attributes";  // begins with the cluster's id
// "keep" or "delete", a blank, and the damage. It is moved to the old data last.
constexpr const char* rejoining_name = "rejoining";
constexpr const char* old_member_name = "damaged";
constexpr std::string_view keep_word = "keep ";

constexpr std::string_view archive_prefix = "removed-";
// Of a member that held no data. It never takes the place of an archive that does.
constexpr const char* empty_archive = "removed-empty";
// The next step, and the archive that comes back. Exists until that member is to become a new cluster.
constexpr const char* returning_name = "returning";
constexpr std::string_view clear_word = "clear ";  // the empty member's files go out of the way
constexpr std::string_view move_word = "move ";    // those of the archive take their place

std::string founders_name(std::uint64_t set_hash) { return "founders-" + base::to_hex(set_hash); }

// When the cluster was founded, in seconds since 1970, behind the cluster's id: the folder may have belonged to another
// one. Versions that do not know the file leave it alone.
std::string founded_at_text(const founding::BootstrapMeta& meta) {
  return base::to_hex(meta.cluster_id) + " " + std::to_string(meta.founded_at) +
         (meta.is_rebuilt ? " rebuilt\n" : "\n");
}

std::string read_bounded(const std::string& directory, const std::string& name) {
  return read_whole(directory + "/" + name, founding::founder_set_bytes_max + 1);
}

void read_founded_at(const std::string& directory, founding::BootstrapMeta& meta) {
  const std::string text = read_bounded(directory, founded_at_name);
  const std::string prefix = base::to_hex(meta.cluster_id) + " ";
  if (!text.starts_with(prefix)) return;
  founding::BootstrapMeta read = meta;
  std::from_chars(text.data() + prefix.size(), text.data() + text.size(), read.founded_at);
  read.is_rebuilt = text.ends_with(" rebuilt\n");
  read.is_restored = read_bounded(directory, restored_name) == base::to_hex(meta.cluster_id) + "\n";
  if (text == founded_at_text(read)) meta = read;
}

bool may_rejoin(const log::DataDir& directory, const Rejoin& rejoin) {
  if (!rejoin.is_allowed || is_returning(directory.path())) return false;
  return rejoin.pod_uid.empty() || read_bounded(directory.path(), removed_in_name) != rejoin.pod_uid;
}

// The note of force_new_cluster stays, or an option that is still set would take effect a second time.
bool is_left_by_member(std::string_view name) { return name != forced_name && name != returning_name; }

// What belongs to one member. It is deleted later, so nothing of an operator's is among it.
bool is_of_member(std::string_view name) {
  constexpr std::array names{"identity",   "log",     "store", "membership.jsonl", "attributes",   "ran_in",
                             "removed_in", "place",   "copy",  "missing",          "acknowledged", "founded_at",
                             "restored",   "differs", "scrub", "guarded",          "lineage",      "restored_majority"};
  constexpr std::array beginnings{"store-", "store.", "founders-", "segment-"};
  return std::ranges::find(names, name) != names.end() ||
         std::ranges::any_of(beginnings, [&](std::string_view one) { return name.starts_with(one); });
}

// Moves the content of a folder to `archive` in it. A log that is the mount point of its own volume cannot be moved:
// its content goes to `archive` there.
void set_aside(const std::filesystem::path& folder, const std::string& archive, bool (*is_moved)(std::string_view)) {
  namespace fs = std::filesystem;
  const auto is_archive = [](const fs::path& path) {
    return path.filename().string().starts_with(archive_prefix) || path.filename() == old_member_name;
  };
  const fs::path target = folder / archive;
  std::error_code error;
  fs::create_directory(target, error);
  std::vector<fs::path> entries;
  for (const auto& entry : fs::directory_iterator(folder, error)) entries.push_back(entry.path());
  // Move the identity record last: while it is there, the next start repeats a move that was cut short.
  std::sort(entries.begin(), entries.end(), [](const fs::path& a, const fs::path& b) {
    return std::pair(a.filename() == "identity", a) < std::pair(b.filename() == "identity", b);
  });
  for (const fs::path& path : entries) {
    if (path.filename() == "lock" || path.filename() == "lost+found" || is_archive(path)) continue;
    if (!is_moved(path.filename().string())) continue;
    fs::rename(path, target / path.filename(), error);
    if (error == std::errc::device_or_resource_busy) {
      set_aside(path, archive, is_moved);
    } else if (error) {
      throw FatalError(ExitCode::disk,
                       "cannot move " + path.string() + " to " + target.string() + ": " + error.message());
    }
  }
  sync_directory(folder);
  if (archive == empty_archive) return;
  // Keep only the newest archive, because each holds a whole store.
  for (const fs::path& path : entries) {
    if (path != target && is_archive(path)) fs::remove_all(path, error);
  }
}

void set_empty_aside(const std::string& data_dir, bool (*is_moved)(std::string_view)) {
  std::error_code ignored;  // the move fails if something is in its way
  std::filesystem::remove_all(data_dir + "/log/" + empty_archive, ignored);
  std::filesystem::remove_all(data_dir + "/" + empty_archive, ignored);
  set_aside(data_dir, empty_archive, is_moved);
}

bool is_made_by_each_start(const std::filesystem::path& path) {
  std::error_code error;
  // A folder named `member` is etcd's data.
  if (path.filename() == "member") return std::filesystem::is_regular_file(path, error);
  return path.filename() == "reserve" || path.filename() == "without_etcd";
}

// Undoes set_aside() in one folder. Where that has a file of the same name which is no member's, the newer one stays.
void take_back(const std::filesystem::path& folder, const std::string& archive) {
  namespace fs = std::filesystem;
  std::error_code error;
  std::vector<fs::path> entries;
  for (const auto& entry : fs::directory_iterator(folder / archive, error)) entries.push_back(entry.path());
  if (error == std::errc::no_such_file_or_directory) return;
  for (const fs::path& path : entries) {
    const fs::path target = folder / path.filename();
    if (!is_of_member(path.filename().string()) && fs::exists(target, error)) {
      if (is_made_by_each_start(path)) fs::remove_all(path, error);
      continue;
    }
    if (path.filename() == "log") fs::remove_all(target, error);  // each opening makes an empty one
    fs::rename(path, target, error);
    if (error) {
      throw FatalError(ExitCode::disk,
                       "cannot move " + path.string() + " to " + folder.string() + ": " + error.message());
    }
  }
  sync_directory(folder);
  fs::remove(folder / archive, error);  // if it is empty
}

// Each step may be repeated. The plan names the second one before the archive's first file moves.
void finish_return(const std::string& data_dir, const std::string& plan) {
  const std::string archive = plan.substr(plan.find(' ') + 1);
  if (plan.starts_with(clear_word)) {
    set_empty_aside(data_dir, is_of_member);
    write_whole(data_dir, returning_name, std::string(move_word) + archive);
  }
  take_back(data_dir, archive);
  take_back(data_dir + "/log", archive);
}

void finish_giving_up(const std::string& data_dir, bool keeps_old_data) {
  set_aside(data_dir, old_member_name, is_of_member);
  const std::string archive = data_dir + "/" + old_member_name;
  if (!keeps_old_data) forget_old_member(data_dir);
  std::error_code error;
  std::filesystem::create_directory(archive, error);
  std::filesystem::rename(data_dir + "/" + rejoining_name, archive + "/" + rejoining_name, error);
  if (error) throw FatalError(ExitCode::disk, "cannot move a file to " + archive + ": " + error.message());
  sync_directory(data_dir);
}

}  // namespace

std::string archive_of_removed(const std::string& data_dir) {
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(data_dir, error)) {
    std::string name = entry.path().filename().string();
    if (name.starts_with(archive_prefix) && name != empty_archive &&
        std::filesystem::exists(entry.path() / "identity", error))
      return name;
  }
  return {};
}

void plan_return(const std::string& data_dir, const std::string& archive) {
  write_whole(data_dir, returning_name, std::string(clear_word) + archive);
}

bool is_returning(const std::string& data_dir) { return !read_bounded(data_dir, returning_name).empty(); }

void end_return(const std::string& data_dir) { remove_whole(data_dir, returning_name); }

void give_up_identity(const std::string& data_dir, const std::string& damage, bool keeps_old_data) {
  forget_old_member(data_dir);
  write_whole(data_dir, rejoining_name, std::string(keeps_old_data ? keep_word : "delete ") + damage);
}

std::string damage_of_old_member(const std::string& data_dir) {
  const std::string text = read_bounded(data_dir + "/" + old_member_name, rejoining_name);
  return text.substr(std::min(text.find(' ') + 1, text.size()));
}

void forget_old_member(const std::string& data_dir) {
  std::error_code ignored;  // the next start tries again
  std::filesystem::remove_all(data_dir + "/log/" + old_member_name, ignored);
  std::filesystem::remove_all(data_dir + "/" + old_member_name, ignored);
}

base::ClusterId noted_cluster(const std::string& data_dir) {
  const std::string bytes = read_bounded(data_dir, attributes_name);
  return base::ClusterId(base::ByteReader(bytes).u64());
}

log::DataDir open_data_dir(log::DataDirOptions options, const Rejoin& rejoin, base::LogSink& sink) {
  options.holds_store = StoreSlots::holds_store(options.path) && !noted_cluster(options.path).is_zero();
  if (const std::string plan = read_bounded(options.path, rejoining_name); !plan.empty()) {
    options.may_lack_identity = true;
    const log::DataDir locked = log::DataDir::open(options);
    finish_giving_up(locked.path(), plan.starts_with(keep_word));
    options.holds_store = false;
  }
  if (const std::string plan = read_bounded(options.path, returning_name); !plan.empty()) {
    options.may_lack_identity = true;
    const log::DataDir locked = log::DataDir::open(options);
    finish_return(locked.path(), plan);
  }
  {
    log::DataDir directory = log::DataDir::open(options);
    // Removed and without a cluster id: the member has given up a cluster in which it has stored nothing. So it may begin
    // anew without rejoin_removed.
    const bool is_orphan = directory.meta().cluster.is_zero();
    if (directory.meta().state != log::MetaState::removed || !(is_orphan || may_rejoin(directory, rejoin)))
      return directory;
    const std::string archive =
        is_orphan ? empty_archive : std::string(archive_prefix) + base::to_hex(directory.meta().node);
    sink.warn("server",
              is_orphan
                  ? "this member holds no data of its former cluster, so it begins anew"
                  : "this member was removed from its cluster and begins anew (rejoin_removed); what it held is kept",
              {{"folder", directory.path() + "/" + archive}});
    if (is_orphan) {
      set_empty_aside(directory.path(), is_left_by_member);
    } else {
      set_aside(directory.path(), archive, is_left_by_member);
    }
    options.holds_store = false;
  }
  return log::DataDir::open(options);
}

Identity::Identity(log::DataDir directory) : directory_(std::move(directory)) {
  const log::MetaRecord& meta = directory_.meta();
  bootstrap_.state = to_discovery(meta.state);
  bootstrap_.cluster_id = meta.cluster;
  bootstrap_.set_hash = meta.prepared_set_hash;
  read_founded_at(directory_.path(), bootstrap_);
  const std::string ran_in = directory_.path() + "/" + ran_in_name;
  if (struct stat file{}; ::stat(ran_in.c_str(), &file) == 0) {
    last_run_ = {read_bounded(directory_.path(), ran_in_name), std::chrono::seconds(::time(nullptr) - file.st_mtime)};
  }
  if (meta.prepared_set_hash == 0) return;
  const std::string path = founders_path(meta.prepared_set_hash);
  bootstrap_.founders = read_bounded(directory_.path(), founders_name(meta.prepared_set_hash));
  const auto set = founding::decode_founder_set(bootstrap_.founders);
  if (!set || founding::set_hash(*set) != meta.prepared_set_hash) {
    throw FatalError(ExitCode::corrupt, "the set of founders that this member promised (" + path +
                                            ") is missing or damaged. " + base::replace_disk_advice);
  }
}

std::vector<SmallFile> Identity::files() const {
  std::vector<SmallFile> files{{"lock", ""}, {"identity", directory_.record_file()}};
  if (bootstrap_.founded_at != 0) files.push_back({founded_at_name, founded_at_text(bootstrap_)});
  return files;
}

std::string Identity::founders_path(std::uint64_t set_hash) const {
  return directory_.path() + "/" + founders_name(set_hash);
}

void Identity::store_leaving(const std::string& pod_uid) const {
  if (pod_uid.empty()) {
    ::unlink((directory_.path() + "/" + removed_in_name).c_str());
  } else {
    write_whole(directory_.path(), removed_in_name, pod_uid);
  }
}

void Identity::note_run(const std::string& pod_uid) {
  if (pod_uid.empty()) return;
  const std::string path = directory_.path() + "/" + ran_in_name;
  // The file's time of change records until when this run took part.
  if (noted_pod_ == pod_uid && ::utimensat(AT_FDCWD, path.c_str(), nullptr, 0) == 0) return;
  write_whole(directory_.path(), ran_in_name, pod_uid);
  noted_pod_ = pod_uid;
}

bool Identity::has_run_in(const std::string& pod_uid, std::chrono::seconds age_max) const {
  return !pod_uid.empty() && last_run_.pod_uid == pod_uid && last_run_.age < age_max;
}

void Identity::store_removed(const std::string& pod_uid) {
  if (!pod_uid.empty()) store_leaving(pod_uid);
  founding::BootstrapMeta meta;
  meta.state = founding::MemberState::removed;
  meta.cluster_id = cluster();
  store(meta);
}

void Identity::outgrow(base::Incarnation known) {
  if (known >= incarnation()) directory_.raise_incarnation(known.next());
}

net::Awaitable<void> Identity::persist(founding::BootstrapMeta meta) {
  store(std::move(meta));
  co_return;
}

void Identity::store(founding::BootstrapMeta meta) {
  // 1. Write the set under a name of its own, so that the one promised before stays readable. The time of founding is
  //    written with the cluster's id, so it does not count before the record names that cluster.
  // 2. Write the record that points at the set: this is the promise.
  // 3. Only then remove the old set. A stop in between leaves a file that no record names.
  if (meta.set_hash != 0) write_whole(directory_.path(), founders_name(meta.set_hash), meta.founders);
  if (meta.founded_at != 0) write_whole(directory_.path(), founded_at_name, founded_at_text(meta));
  if (meta.is_restored) write_whole(directory_.path(), restored_name, base::to_hex(meta.cluster_id) + "\n");
  const std::uint64_t old_hash = bootstrap_.set_hash;
  log::MetaRecord record = directory_.meta();
  record.state = to_log(meta.state);
  record.cluster = meta.cluster_id;
  record.prepared_set_hash = meta.set_hash;
  directory_.store(record);
  if (old_hash != 0 && old_hash != meta.set_hash) ::unlink(founders_path(old_hash).c_str());
  bootstrap_ = std::move(meta);
}

void Identity::forget_founders() {
  if (bootstrap_.set_hash == 0) return;
  WW_ASSERT(bootstrap_.state == founding::MemberState::member);
  log::MetaRecord record = directory_.meta();
  record.prepared_set_hash = 0;
  directory_.store(record);
  ::unlink(founders_path(bootstrap_.set_hash).c_str());
  bootstrap_.set_hash = 0;
  bootstrap_.founders.clear();
}

}  // namespace whitewater::runtime
