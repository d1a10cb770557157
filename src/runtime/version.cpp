#include "runtime/version.hpp"

#include <string_view>

#include "backup/increment.hpp"
#include "kv/image_format.hpp"
#include "kv/record.hpp"
#include "kv/snapshot.hpp"
#include "kv/types.hpp"
#include "log/format.hpp"
#include "net/peer/handshake.hpp"

namespace whitewater::runtime {
namespace {

std::string format_line(std::string_view name, unsigned oldest, unsigned newest) {
  const std::string from = oldest == newest ? "" : std::to_string(oldest) + " to ";
  return std::string(name) + ": " + from + std::to_string(newest) + "\n";
}

}  // namespace

std::string describe_version() {
  // Every on-disk format can be read back to its first version. The exception is the image of the key index: if it has
  // another version, the index is rebuilt by scanning the store.
  return std::string("whitewater ") + version_number() + "\ncommit: " + source_commit() + "\n" +
         format_line("peer protocol", net::protocol_version_min, net::protocol_version_max) +
         format_line("feature level", 0, kv::level_max) + format_line("log format", 1, log::format_version) +
         format_line("store format", 1, kv::meta_version_max) +
         format_line("peer snapshot format", 1, kv::snapshot_format_max) +
         format_line("continuous backup format", 1, backup::increment_format) +
         format_line("index image format", kv::image_version, kv::image_version);
}

}  // namespace whitewater::runtime
