#include "kv/rocksdb/folder.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <system_error>
#include <utility>

#include "base/crc32c.hpp"
#include "base/number.hpp"
#include "base/text.hpp"
#include "base/unique_fd.hpp"

namespace whitewater::kv {

namespace fs = std::filesystem;

std::string read_file(const std::string& path) {
  std::ifstream in(path, std::ios::binary);
  std::ostringstream bytes;
  bytes << in.rdbuf();
  return std::move(bytes).str();
}

DiskFile read_from_disk(const std::string& path, std::size_t bytes_max) {
  const base::UniqueFd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.is_open()) return {{}, errno};
  (void)::posix_fadvise(file.get(), 0, 0, POSIX_FADV_DONTNEED);
  std::string bytes(bytes_max, '\0');
  std::size_t size_bytes = 0;
  while (size_bytes < bytes_max) {
    const ssize_t count = ::read(file.get(), bytes.data() + size_bytes, bytes_max - size_bytes);
    if (count == 0) break;
    if (count < 0 && errno != EINTR) return {{}, errno};
    if (count > 0) size_bytes += static_cast<std::size_t>(count);
  }
  bytes.resize(size_bytes);
  return {std::move(bytes), 0};
}

StoreFolder look_at(const std::string& directory) {
  StoreFolder folder;
  std::error_code ignored;  // If the directory cannot be read, RocksDB reports the reason when it opens the store.
  for (const auto& file : fs::directory_iterator(directory, ignored)) {
    const std::string name = file.path().filename().string();
    if (name == "CURRENT") folder.current = read_file(file.path().string());
    if (name == "IDENTITY") folder.identity = base::trimmed(read_file(file.path().string()));
    if (name == inventory_name) folder.inventory = decode_inventory(read_file(file.path().string()));
    if (const auto table = base::number_between("", name, table_suffix)) folder.tables.insert(*table);
    if (const auto manifest = base::number_between(manifest_prefix, name, "")) {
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
