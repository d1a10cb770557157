// The file format of bbolt, etcd's database: B+trees in pages. Little-endian. Page N lies at N times the page size.
//
// Page: u64 own number, u16 kind, u16 elements, u32 further pages that it takes; the elements; their keys and values.
// Leaf element: u32 flags, u32 distance from the element to its key, u32 key size, u32 value size.
// Branch element: u32 distance, u32 key size, u64 child page. The key is the child's first.
// Pages 0 and 1 each hold a meta record. The valid one with the higher transaction counts. The tree under its root holds
// the buckets, each as u64 root page and u64 sequence. With root page 0 a leaf follows in the same value.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace whitewater::backup {

enum class PageKind : std::uint16_t { branch = 1, leaf = 2, meta = 4 };

inline constexpr std::size_t page_header_bytes = 16;
inline constexpr std::size_t page_element_bytes = 16;
inline constexpr std::size_t meta_page_bytes = page_header_bytes + 64;  // the rest of the page is unused
inline constexpr std::uint64_t meta_pages = 2;
inline constexpr std::uint32_t leaf_flag_bucket = 1;
inline constexpr std::size_t bucket_header_bytes = 16;

struct BoltMeta {
  std::uint32_t page_bytes = 0;
  std::uint64_t root = 0;
  std::uint64_t pages = 0;  // in use, the meta pages included
  std::uint64_t transaction = 0;
  bool operator==(const BoltMeta&) const = default;
};

// A whole page. The file has no list of free pages, as etcd's own.
[[nodiscard]] std::string encode_meta_page(std::uint64_t number, const BoltMeta& meta);
// Nothing unless magic number, version and checksum are right.
[[nodiscard]] std::optional<BoltMeta> decode_meta_page(std::string_view page);

}  // namespace whitewater::backup
