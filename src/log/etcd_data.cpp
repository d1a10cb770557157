#include "log/etcd_data.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <optional>

#include "log/meta.hpp"

namespace whitewater::log {
namespace {

using WriteTime = std::optional<std::filesystem::file_time_type>;

// Returns the newest modification time of etcd's files, or nullopt if there are none. A directory that this user may
// not read counts as holding data, because etcd often runs as a different user.
WriteTime last_write_of_etcd(const std::string& data_dir) {
  WriteTime newest;
  for (const char* folder : {"/member/wal", "/member/snap"}) {
    std::error_code error;
    for (std::filesystem::directory_iterator file(data_dir + folder, error), end; !error && file != end;
         file.increment(error)) {
      newest = std::max(newest, WriteTime(file->last_write_time(error)));
    }
    if (error != std::errc::permission_denied) continue;
    const auto made = std::filesystem::last_write_time(data_dir + "/member", error);
    if (!error) newest = std::max(newest, WriteTime(made));
  }
  return newest;
}

// Returns the time of the member's last start, which is the modification time of the identity record because each start
// writes it. Returns nullopt if the member has never belonged to a cluster.
WriteTime last_start_of_member(const std::string& data_dir) {
  const std::string path = data_dir + "/identity";
  std::error_code error;
  const auto written = std::filesystem::last_write_time(path, error);
  if (error) return std::nullopt;
  std::string bytes(meta_file_bytes, '\0');
  std::ifstream(path, std::ios::binary).read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  const auto choice = choose_meta(bytes);
  const auto record = choice ? choice->record : std::nullopt;
  if (record && record->cluster.is_zero()) return std::nullopt;
  return written;
}

bool has_entry(const std::string& data_dir, const char* name) {
  std::error_code error;
  return std::filesystem::exists(data_dir + "/" + name, error);
}

bool has_own_data(const std::string& data_dir) {
  return has_entry(data_dir, "identity") || has_entry(data_dir, "store.current");
}

// Returns the error message for a data directory in which etcd's data was once imported, but Whitewater's own data is
// now missing. The member must not start. A second import would lose all writes since the first, and starting empty
// would lose everything.
std::string refusal_of_stale_import(const std::string& data_dir, const std::string& folder) {
  return data_dir + "/" + folder +
         " holds the data of an etcd as it was at its import, and Whitewater's data with all later writes is missing "
         "beside it. Nothing was changed. Bring that data back. To join a running cluster or to restore a backup, move "
         "this directory away. To do without the later writes, put that folder into a new directory as `member` "
         "(docs/moving.md)";
}

}  // namespace

bool holds_etcd_data(const std::string& data_dir) { return last_write_of_etcd(data_dir).has_value(); }

bool was_imported(const std::string& data_dir) { return has_entry(data_dir, imported_name); }

bool awaits_import(const std::string& data_dir) {
  if (!holds_etcd_data(data_dir) || has_entry(data_dir, "identity")) return false;
  return has_entry(data_dir, "restoring") || (!has_own_data(data_dir) && !was_imported(data_dir));
}

bool has_been_member(const std::string& data_dir) { return last_start_of_member(data_dir).has_value(); }

// Returns true if the directory has a store but no cluster id. Only a restore or an import leaves that state, because a
// joining member records the cluster id before it receives any data.
bool awaits_founding(const std::string& data_dir) {
  return has_entry(data_dir, "store.current") && !has_been_member(data_dir);
}

bool was_wiped_like_etcd(const std::string& data_dir) {
  std::error_code error;
  const auto note_bytes = std::filesystem::file_size(data_dir + "/" + without_etcd_name, error);
  return !error && (note_bytes > 0 || !has_entry(data_dir, etcd_folder_name));
}

std::string refusal_of_etcd_data(const std::string& data_dir) {
  const WriteTime of_etcd = last_write_of_etcd(data_dir);
  if (!has_own_data(data_dir)) {
    if (of_etcd && was_imported(data_dir)) return refusal_of_stale_import(data_dir, etcd_folder_name);
    if (!of_etcd && has_entry(data_dir, imported_folder_name)) {
      return refusal_of_stale_import(data_dir, imported_folder_name);
    }
  }
  if (!of_etcd) return {};
  // Earlier Whitewater versions left etcd's old files in the data directory, so finding such files is not always an
  // error. Ignore them if they have been imported, or if they are older than this member's last start.
  const bool may_be_left_over = !has_entry(data_dir, without_etcd_name);
  if (may_be_left_over && (was_imported(data_dir) || last_start_of_member(data_dir) > of_etcd)) return {};
  if (!has_own_data(data_dir)) {
    return data_dir +
           "/member holds the data of an etcd. Nothing was changed. To take it over, start the program `etcd` or give "
           "--import-etcd (docs/moving.md). To do without it, move that folder away";
  }
  return data_dir +
         "/member holds the data of an etcd, and Whitewater's own data lies beside it. Only one can be served. Nothing "
         "was changed. To serve etcd's, as after a restore, move everything else away, and start the program `etcd` or "
         "give --import-etcd (docs/moving.md). To serve Whitewater's, move `member` away";
}

}  // namespace whitewater::log
