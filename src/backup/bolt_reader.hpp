// BoltReader iterates over the buckets of a bbolt file (bolt_format.hpp). Only the meta pages have a checksum, so the
// reader checks the bounds of every other number, and never reads more pages than the file has. It holds one page of
// each tree level in memory, and does I/O only through Input. It throws base::FatalError (corrupt) for a malformed
// file.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "backup/bolt_format.hpp"
#include "backup/input.hpp"

namespace whitewater::backup {

class BoltReader {
 public:
  using Visit = std::function<void(std::string_view key, std::string_view value)>;

  // `file` must outlive the reader. Throws if the file is not a bbolt file, or is shorter than its meta record states.
  explicit BoltReader(const Input& file);

  [[nodiscard]] const BoltMeta& meta() const { return meta_; }
  [[nodiscard]] bool has_bucket(std::string_view name) const { return buckets_.contains(name); }
  // Visits the entries of a bucket in key order. A missing bucket is treated as empty.
  void for_each(std::string_view bucket, const Visit& visit) const;

 private:
  struct Walk;

  void walk_page(std::uint64_t number, std::size_t depth, Walk& walk) const;
  void walk_leaf(std::string_view page, Walk& walk) const;

  const Input& file_;
  BoltMeta meta_;
  std::map<std::string, std::string, std::less<>> buckets_;
};

}  // namespace whitewater::backup
