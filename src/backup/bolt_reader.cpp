#include "backup/bolt_reader.hpp"

#include <algorithm>
#include <bit>

#include "base/codec.hpp"

namespace whitewater::backup {
namespace {

constexpr std::uint32_t page_bytes_min = 512;
constexpr std::uint32_t page_bytes_max = 1U << 20;
// The limit on the size of a page with its overflow pages. It is high because bbolt keeps up to four values in one
// page, however large they are.
constexpr std::uint64_t long_page_bytes_max = 256UL << 20;
constexpr std::size_t tree_depth_max = 32;
constexpr std::size_t buckets_max = 1024;

std::optional<BoltMeta> meta_at(const Input& file, std::uint64_t offset) {
  if (offset + meta_page_bytes > file.size_bytes()) return std::nullopt;
  std::string page;
  file.read(offset, meta_page_bytes, page);
  const auto meta = decode_meta_page(page);
  const bool is_usable = meta && std::has_single_bit(meta->page_bytes) && meta->page_bytes >= page_bytes_min &&
                         meta->page_bytes <= page_bytes_max && (offset == 0 || offset == meta->page_bytes);
  return is_usable ? meta : std::nullopt;
}

// Returns the newer of a bbolt file's two meta records, ignoring a damaged one. The second record is at the start of
// the second page. If the first record is damaged, the page size is unknown, so every possible size is tried.
std::optional<BoltMeta> newest_meta(const Input& file) {
  const auto first = meta_at(file, 0);
  if (first) {
    const auto second = meta_at(file, first->page_bytes);
    return second && second->transaction > first->transaction ? second : first;
  }
  for (std::uint32_t offset = page_bytes_min; offset <= page_bytes_max; offset *= 2) {
    if (const auto second = meta_at(file, offset)) return second;
  }
  return std::nullopt;
}

[[noreturn]] void refuse_foreign(const Input& file) {
  if (file.size_bytes() == 0) file.refuse("is empty");
  std::string head;
  file.read(0, std::min<std::uint64_t>(file.size_bytes(), 4), head);
  const bool is_packed = head.starts_with("\x1f\x8b") || head.starts_with("PK") || head == "\x28\xb5\x2f\xfd" ||
                         head == "\xfd\x37\x7a\x58" || head.starts_with("BZh");
  file.refuse(is_packed ? "is compressed: unpack it first" : "is no snapshot of etcd or Whitewater");
}

struct PageHeader {
  std::uint64_t number = 0;
  PageKind kind{};
  std::size_t elements = 0;
  std::uint64_t pages = 0;
};

PageHeader header_of(std::string_view page) {
  base::ByteReader reader(page);
  return {reader.u64(), static_cast<PageKind>(reader.u16()), reader.u16(), std::uint64_t{reader.u32()} + 1};
}

}  // namespace

struct BoltReader::Walk {
  const Visit& visit;
  std::uint32_t flags = 0;  // The flags that every leaf element of this tree must have.
  std::uint64_t pages_left = 0;
  std::string last_key{};
};

BoltReader::BoltReader(const Input& file) : file_(file) {
  const auto meta = newest_meta(file);
  if (!meta) refuse_foreign(file);
  meta_ = *meta;
  if (meta_.pages > file.size_bytes() / meta_.page_bytes) {
    file.refuse("is cut short: it has " + std::to_string(file.size_bytes()) + " bytes, and should have " +
                std::to_string(meta_.pages) + " pages of " + std::to_string(meta_.page_bytes));
  }
  const Visit note = [&](std::string_view name, std::string_view value) {
    // bbolt stores a bucket inline in its value only if it is smaller than a page, so a longer value is invalid.
    const bool is_bucket = value.size() >= bucket_header_bytes && value.size() <= meta_.page_bytes;
    if (!is_bucket || buckets_.size() == buckets_max) file.refuse_damaged("a list of buckets that makes no sense");
    buckets_.emplace(name, value);
  };
  Walk walk{note, leaf_flag_bucket, meta_.pages};
  walk_page(meta_.root, 0, walk);
}

void BoltReader::for_each(std::string_view bucket, const Visit& visit) const {
  const auto found = buckets_.find(bucket);
  if (found == buckets_.end()) return;
  const std::string_view value = found->second;
  const std::uint64_t root = base::ByteReader(value).u64();
  Walk walk{visit, 0, meta_.pages};
  if (root == 0) return walk_leaf(value.substr(bucket_header_bytes), walk);
  walk_page(root, 0, walk);
}

void BoltReader::walk_page(std::uint64_t number, std::size_t depth, Walk& walk) const {
  if (number < meta_pages || number >= meta_.pages) file_.refuse_damaged("a reference to a page that it does not have");
  std::string page;
  file_.read(number * meta_.page_bytes, meta_.page_bytes, page);
  const PageHeader header = header_of(page);
  if (header.number != number || header.pages > meta_.pages - number) {
    file_.refuse_damaged("a wrong header in page " + std::to_string(number));
  }
  if (depth == tree_depth_max || header.pages > walk.pages_left) file_.refuse_damaged("pages that form no tree");
  walk.pages_left -= header.pages;
  const std::uint64_t size_bytes = header.pages * meta_.page_bytes;
  if (size_bytes > long_page_bytes_max) {
    file_.refuse("holds a page of " + std::to_string(size_bytes >> 20) + " MiB, so a value is far over the limit");
  }
  if (header.pages > 1) file_.read(number * meta_.page_bytes, size_bytes, page);
  if (header.kind != PageKind::branch) return walk_leaf(page, walk);

  base::ByteReader reader(std::string_view(page).substr(page_header_bytes));
  std::vector<std::uint64_t> children;
  while (children.size() < header.elements && reader.ok()) {
    reader.u64();  // Skip the offset and size of the key, because a full scan does not need branch keys.
    children.push_back(reader.u64());
  }
  if (!reader.ok() || children.empty()) file_.refuse_damaged("a wrong count in page " + std::to_string(number));
  std::string().swap(page);
  for (const std::uint64_t child : children) walk_page(child, depth + 1, walk);
}

void BoltReader::walk_leaf(std::string_view page, Walk& walk) const {
  const PageHeader header = header_of(page);
  // Keys and values must follow the element headers in element order. This check ensures that they do not overlap, so
  // that no byte is read twice.
  std::uint64_t taken = page_header_bytes + header.elements * page_element_bytes;
  if (header.kind != PageKind::leaf || taken > page.size()) file_.refuse_damaged("a page that is no part of a tree");
  for (std::size_t i = 0; i < header.elements; ++i) {
    const std::uint64_t at = page_header_bytes + i * page_element_bytes;
    base::ByteReader reader(page.substr(at));
    const std::uint32_t flags = reader.u32();
    const std::uint64_t key_at = at + reader.u32();
    const std::uint64_t value_at = key_at + reader.u32();
    const std::uint64_t end = value_at + reader.u32();
    if (key_at < taken || end > page.size()) file_.refuse_damaged("a key or value outside of its page");
    if (flags != walk.flags) file_.refuse("is a bbolt file of another program, or is damaged");
    taken = end;
    const std::string_view key = page.substr(key_at, value_at - key_at);
    if (key <= walk.last_key) file_.refuse_damaged("keys out of order");
    walk.last_key = key;
    walk.visit(key, page.substr(value_at, end - value_at));
  }
}

}  // namespace whitewater::backup
