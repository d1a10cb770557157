// BoltWriter produces a bbolt file (bolt_format.hpp) sequentially. It holds one leaf, and one branch of each level, in
// memory, and does no I/O. The meta pages come first in the file, but their content is known only after finish(). To
// stream a file, the caller therefore generates it twice, and keeps only the meta record from the first pass.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "backup/bolt_format.hpp"

namespace whitewater::backup {

class BoltWriter {
 public:
  static constexpr std::uint32_t page_bytes = 4096;

  // Adds an entry to the current bucket, which gets its name from the next end_bucket(). Keys must be strictly
  // ascending.
  void add(std::string_view key, std::string_view value) { add_element(key, value, 0); }
  // Completes the current bucket and gives it this name. Buckets may be written in any order, and may be empty.
  void end_bucket(std::string name);
  [[nodiscard]] BoltMeta finish(std::uint64_t transaction);

  // Returns the pages that have been produced so far, without the two meta pages. The caller erases the bytes that it
  // has consumed.
  [[nodiscard]] std::string& output() { return output_; }

 private:
  struct Child {
    std::string first_key;
    std::uint64_t page = 0;
  };
  struct Element {
    std::uint32_t flags = 0;
    std::uint32_t key_bytes = 0;
    std::uint32_t value_bytes = 0;
  };

  void add_element(std::string_view key, std::string_view value, std::uint32_t flags);
  void write_leaf();
  void write_branch(std::size_t level, std::size_t count);
  void add_child(std::size_t level, Child child);
  // Writes the remaining pages of the current tree, and returns the number of its root page.
  [[nodiscard]] std::uint64_t end_tree();
  // Writes the header of a new page, and returns the page's number.
  std::uint64_t begin_page(PageKind kind, std::size_t elements, std::size_t data_bytes);
  void end_page(std::size_t elements, std::size_t data_bytes);

  std::string output_;
  std::uint64_t next_page_ = meta_pages;
  std::vector<Element> elements_;  // The elements of the leaf that is being filled.
  std::string data_;               // The keys and values of the leaf that is being filled.
  std::string last_key_;
  // For each level of the tree, starting with the leaves, the written pages that have no parent yet.
  std::vector<std::vector<Child>> levels_;
  std::vector<Child> buckets_;
};

}  // namespace whitewater::backup
