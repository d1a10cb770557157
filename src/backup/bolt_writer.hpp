// BoltWriter: makes a bbolt file (bolt_format.hpp) from front to back, and holds one leaf and one branch of each level
// in memory. The meta pages come first in the file, but only finish() knows what they say. So whoever streams a file
// writes it twice, and keeps only the meta record of the first pass. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "backup/bolt_format.hpp"

namespace whitewater::backup {

class BoltWriter {
 public:
  static constexpr std::uint32_t page_bytes = 4096;

  // Adds to the bucket that the next end_bucket() names. Keys ascend strictly.
  void add(std::string_view key, std::string_view value) { add_element(key, value, 0); }
  // Buckets may come in any order, and may be empty.
  void end_bucket(std::string name);
  [[nodiscard]] BoltMeta finish(std::uint64_t transaction);

  // The pages behind the two meta pages, as far as they are made. The caller removes what it has taken.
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
  // Returns the root page.
  [[nodiscard]] std::uint64_t end_tree();
  // Writes the header and returns the page's number.
  std::uint64_t begin_page(PageKind kind, std::size_t elements, std::size_t data_bytes);
  void end_page(std::size_t elements, std::size_t data_bytes);

  std::string output_;
  std::uint64_t next_page_ = meta_pages;
  std::vector<Element> elements_;  // of the leaf
  std::string data_;               // their keys and values
  std::string last_key_;
  std::vector<std::vector<Child>> levels_;  // pages without a parent yet; the leaves first
  std::vector<Child> buckets_;
};

}  // namespace whitewater::backup
