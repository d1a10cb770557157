#include "backup/bolt_format.hpp"

#include "base/codec.hpp"

namespace whitewater::backup {
namespace {

constexpr std::uint32_t bolt_magic = 0xED0CDAED;
constexpr std::uint32_t bolt_version = 2;
constexpr std::uint64_t no_freelist = UINT64_MAX;
constexpr std::size_t summed_meta_bytes = 56;

// Returns the 64-bit FNV-1a hash of the meta record in `page`.
std::uint64_t meta_checksum(std::string_view page) {
  std::uint64_t hash = 0xcbf29ce484222325ULL;
  for (const char byte : page.substr(page_header_bytes, summed_meta_bytes)) {
    hash = (hash ^ static_cast<std::uint8_t>(byte)) * 0x100000001b3ULL;
  }
  return hash;
}

}  // namespace

std::string encode_meta_page(std::uint64_t number, const BoltMeta& meta) {
  std::string page;
  base::ByteWriter writer(page);
  writer.u64(number);
  writer.u16(static_cast<std::uint16_t>(PageKind::meta));
  writer.u16(0);
  writer.u32(0);
  writer.u32(bolt_magic);
  writer.u32(bolt_version);
  writer.u32(meta.page_bytes);
  writer.u32(0);  // The meta record has no flags set.
  writer.u64(meta.root);
  writer.u64(0);  // The sequence number of the root bucket is zero.
  writer.u64(no_freelist);
  writer.u64(meta.pages);
  writer.u64(meta.transaction);
  writer.u64(meta_checksum(page));
  page.resize(meta.page_bytes);
  return page;
}

std::optional<BoltMeta> decode_meta_page(std::string_view page) {
  base::ByteReader reader(page);
  reader.bytes(page_header_bytes);
  if (reader.u32() != bolt_magic || reader.u32() != bolt_version) return std::nullopt;
  BoltMeta meta;
  meta.page_bytes = reader.u32();
  reader.u32();
  meta.root = reader.u64();
  reader.u64();
  reader.u64();
  meta.pages = reader.u64();
  meta.transaction = reader.u64();
  const std::uint64_t checksum = reader.u64();
  return reader.ok() && checksum == meta_checksum(page) ? std::optional(meta) : std::nullopt;
}

}  // namespace whitewater::backup
