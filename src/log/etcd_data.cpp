#include "log/etcd_data.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <optional>

#include "log/meta.hpp"

namespace whitewater::log {
namespace {

using WriteTime = std::optional<std::filesystem::file_time_type>;

// A folder that may not be read counts as data of an unknown age: etcd often runs as another user.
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

// Each start writes the identity record. Nothing for a process that has never belonged to a cluster.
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

}  // namespace

bool holds_etcd_data(const std::string& data_dir) { return last_write_of_etcd(data_dir).has_value(); }

bool was_imported(const std::string& data_dir) {
  std::error_code error;
  return std::filesystem::exists(data_dir + "/" + imported_name, error);
}

bool has_been_member(const std::string& data_dir) { return last_start_of_member(data_dir).has_value(); }

std::string refusal_of_etcd_data(const std::string& data_dir) {
  const WriteTime of_etcd = last_write_of_etcd(data_dir);
  if (!of_etcd || was_imported(data_dir)) return {};
  const WriteTime of_member = last_start_of_member(data_dir);
  if (of_member > of_etcd) return {};
  return data_dir + "/member holds the data of an etcd" +
         (of_member ? ", which is newer than Whitewater's beside it" : "") +
         ". Nothing was changed. To take it over, leave only that folder in the directory, and start the program `etcd` "
         "or give --import-etcd (docs/moving.md). To do without it, move that folder away";
}

}  // namespace whitewater::log
