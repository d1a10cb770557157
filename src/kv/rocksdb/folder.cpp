#include "kv/rocksdb/folder.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cstdio>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <system_error>
#include <utility>

#include "base/crc32c.hpp"

namespace whitewater::kv {

namespace fs = std::filesystem;

std::string read_file(const std::string& path) {
  std::ifstream in(path, std::ios::binary);
  std::ostringstream bytes;
  bytes << in.rdbuf();
  return std::move(bytes).str();
}

bool sync_folder(const std::string& path) {
  const int folder = ::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  const bool is_synced = folder >= 0 && ::fsync(folder) == 0;
  if (folder >= 0) ::close(folder);
  return is_synced;
}

bool replace_file(const std::string& folder, const std::string& name, std::string_view bytes) {
  const std::string part = folder + "/" + name + ".part";
  const int file = ::open(part.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
  if (file < 0) return false;
  const bool is_written =
      ::write(file, bytes.data(), bytes.size()) == static_cast<ssize_t>(bytes.size()) && ::fsync(file) == 0;
  ::close(file);
  if (is_written && ::rename(part.c_str(), (folder + "/" + name).c_str()) == 0) return sync_folder(folder);
  ::unlink(part.c_str());
  return false;
}

StoreFolder look_at(const std::string& directory) {
  StoreFolder folder;
  std::error_code ignored;  // RocksDB says why a folder cannot be read
  for (const auto& file : fs::directory_iterator(directory, ignored)) {
    const std::string name = file.path().filename().string();
    if (name == "CURRENT") folder.current = read_file(file.path().string());
    if (name == inventory_name) folder.inventory = decode_inventory(read_file(file.path().string()));
    if (const auto table = number_in(name, "", table_suffix)) folder.tables.insert(*table);
    if (const auto manifest = number_in(name, manifest_prefix, "")) {
      folder.manifests[*manifest] = fs::file_size(file.path(), ignored);
    }
  }
  if (const auto& inventory = folder.inventory; inventory && folder.manifests.contains(inventory->manifest)) {
    const std::string list = read_file(directory + "/" + manifest_name(inventory->manifest));
    const auto known = std::string_view(list).substr(0, inventory->manifest_bytes);
    folder.has_manifest_of_inventory =
        known.size() == inventory->manifest_bytes && base::crc32c(known) == inventory->manifest_checksum;
  }
  return folder;
}

}  // namespace whitewater::kv
