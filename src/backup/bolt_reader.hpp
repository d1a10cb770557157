// BoltReader: walks the buckets of a bbolt file (bolt_format.hpp). Only the meta pages have a checksum, so every other
// number is compared with a bound, and a walk reads no more pages than the file has. Holds one page of each level in
// memory. Pure; a file that makes no sense leaves as base::FatalError (corrupt).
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

  // `file` outlives it. Refuses a file of another kind, and one that is shorter than its meta record says.
  explicit BoltReader(const Input& file);

  [[nodiscard]] const BoltMeta& meta() const { return meta_; }
  [[nodiscard]] bool has_bucket(std::string_view name) const { return buckets_.contains(name); }
  // In the order of the keys. A bucket that is missing counts as empty.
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
