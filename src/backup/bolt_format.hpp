// The file format of bbolt, etcd's database. A file holds B+trees in pages, and page N starts at N times the page size.
// Numbers are little-endian.
//
// A page begins with: u64 page number, u16 kind, u16 element count, u32 number of overflow pages. The elements follow,
// and then their keys and values.
// A leaf element is: u32 flags, u32 distance from the element to its key, u32 key size, u32 value size.
// A branch element is: u32 distance, u32 key size, u64 child page. Its key is the child's first key.
//
// Pages 0 and 1 each hold a meta record, and the valid record with the higher transaction id is the current one. The
// tree under its root lists the buckets, each as u64 root page and u64 sequence. If a bucket's root page is 0, its only
// leaf follows inline in the same value.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace whitewater::backup {

enum class PageKind : std::uint16_t { branch = 1, leaf = 2, meta = 4 };

inline constexpr std::size_t page_header_bytes = 16;
inline constexpr std::size_t page_element_bytes = 16;
// The number of bytes that a meta page uses. The rest of the page is unused.
inline constexpr std::size_t meta_page_bytes = page_header_bytes + 64;
inline constexpr std::uint64_t meta_pages = 2;
inline constexpr std::uint32_t leaf_flag_bucket = 1;
inline constexpr std::size_t bucket_header_bytes = 16;

struct BoltMeta {
  std::uint32_t page_bytes = 0;
  std::uint64_t root = 0;
  std::uint64_t pages = 0;  // The number of pages in use, including the meta pages.
  std::uint64_t transaction = 0;
  bool operator==(const BoltMeta&) const = default;
};

// Returns a complete meta page. Like etcd's own files, it declares that the file has no freelist.
[[nodiscard]] std::string encode_meta_page(std::uint64_t number, const BoltMeta& meta);
// Decodes a meta page. Returns nullopt if its magic number, version or checksum is wrong.
[[nodiscard]] std::optional<BoltMeta> decode_meta_page(std::string_view page);

}  // namespace whitewater::backup
