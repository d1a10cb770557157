#include "backup/bolt_writer.hpp"

#include <algorithm>

#include "base/assert.hpp"
#include "base/codec.hpp"

namespace whitewater::backup {
namespace {

// A B+tree leaf is written once it reaches this size, which spans several pages. A single 4 KiB page would hold only
// one 2 KiB value, and half of the file would be padding.
constexpr std::size_t leaf_bytes_min = 32UL << 10;
// The number of children of a full branch. With etcd's revisions as keys, this many fit into one page.
constexpr std::size_t branch_children = 112;
// The minimum number of children of a branch. bbolt asserts this minimum when it deletes a key.
constexpr std::size_t branch_children_min = 2;

constexpr std::size_t used_bytes(std::size_t elements, std::size_t data_bytes) {
  return page_header_bytes + elements * page_element_bytes + data_bytes;
}

constexpr std::size_t pages_for(std::size_t bytes) {
  return (bytes + BoltWriter::page_bytes - 1) / BoltWriter::page_bytes;
}

}  // namespace

void BoltWriter::add_element(std::string_view key, std::string_view value, std::uint32_t flags) {
  WW_ASSERT_MSG(key > last_key_, "the keys of a bucket ascend, and none is empty");
  last_key_ = key;
  elements_.push_back({flags, static_cast<std::uint32_t>(key.size()), static_cast<std::uint32_t>(value.size())});
  data_.append(key).append(value);
  if (used_bytes(elements_.size(), data_.size()) >= leaf_bytes_min) write_leaf();
}

std::uint64_t BoltWriter::begin_page(PageKind kind, std::size_t elements, std::size_t data_bytes) {
  const std::size_t pages = pages_for(used_bytes(elements, data_bytes));
  base::ByteWriter writer(output_);
  writer.u64(next_page_);
  writer.u16(static_cast<std::uint16_t>(kind));
  writer.u16(static_cast<std::uint16_t>(elements));
  writer.u32(static_cast<std::uint32_t>(pages - 1));
  next_page_ += pages;
  return next_page_ - pages;
}

void BoltWriter::end_page(std::size_t elements, std::size_t data_bytes) {
  const std::size_t used = used_bytes(elements, data_bytes);
  output_.append(pages_for(used) * page_bytes - used, '\0');
}

void BoltWriter::write_leaf() {
  Child leaf{elements_.empty() ? std::string() : data_.substr(0, elements_.front().key_bytes),
             begin_page(PageKind::leaf, elements_.size(), data_.size())};
  base::ByteWriter writer(output_);
  std::size_t distance = elements_.size() * page_element_bytes;
  for (const Element& element : elements_) {
    writer.u32(element.flags);
    writer.u32(static_cast<std::uint32_t>(distance));
    writer.u32(element.key_bytes);
    writer.u32(element.value_bytes);
    distance = distance + element.key_bytes + element.value_bytes - page_element_bytes;
  }
  writer.bytes(data_);
  end_page(elements_.size(), data_.size());
  elements_.clear();
  data_.clear();
  add_child(0, std::move(leaf));
}

// Adds `child` to the nodes of B+tree level `level` that have no parent yet. Once there are enough of them, it writes a
// branch node as their parent. It holds back `branch_children_min` nodes, so that the level's last branch never has too
// few children.
void BoltWriter::add_child(std::size_t level, Child child) {
  if (levels_.size() == level) levels_.emplace_back();
  levels_[level].push_back(std::move(child));
  if (levels_[level].size() == branch_children + branch_children_min) write_branch(level, branch_children);
}

void BoltWriter::write_branch(std::size_t level, std::size_t count) {
  WW_ASSERT(count >= branch_children_min);
  std::vector<Child>& children = levels_[level];
  std::string keys;
  for (std::size_t i = 0; i < count; ++i) keys += children[i].first_key;
  Child branch{children.front().first_key, begin_page(PageKind::branch, count, keys.size())};
  base::ByteWriter writer(output_);
  std::size_t distance = count * page_element_bytes;
  for (std::size_t i = 0; i < count; ++i) {
    writer.u32(static_cast<std::uint32_t>(distance));
    writer.u32(static_cast<std::uint32_t>(children[i].first_key.size()));
    writer.u64(children[i].page);
    distance = distance + children[i].first_key.size() - page_element_bytes;
  }
  writer.bytes(keys);
  end_page(count, keys.size());
  children.erase(children.begin(), children.begin() + static_cast<std::ptrdiff_t>(count));
  add_child(level + 1, std::move(branch));
}

std::uint64_t BoltWriter::end_tree() {
  if (!elements_.empty() || levels_.empty()) write_leaf();
  for (std::size_t level = 0; levels_[level].size() > 1; ++level) write_branch(level, levels_[level].size());
  const std::uint64_t root = levels_.back().front().page;
  levels_.clear();
  last_key_.clear();
  return root;
}

void BoltWriter::end_bucket(std::string name) { buckets_.push_back({std::move(name), end_tree()}); }

BoltMeta BoltWriter::finish(std::uint64_t transaction) {
  WW_ASSERT_MSG(last_key_.empty(), "the last bucket has ended");
  std::ranges::sort(buckets_, {}, &Child::first_key);
  for (const Child& bucket : buckets_) {
    std::string value;
    base::ByteWriter(value).u64(bucket.page);
    value.resize(bucket_header_bytes);
    add_element(bucket.first_key, value, leaf_flag_bucket);
  }
  const std::uint64_t root = end_tree();
  return {page_bytes, root, next_page_, transaction};
}

}  // namespace whitewater::backup
