// EncodedPairs: some pairs of a range response in protobuf. The replica's thread says which pairs they are and where each
// one stands. Any thread then reads the values from the store, and copies each of them once, to its place. Whoever made
// it holds its revision until then.
#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "kv/range_read.hpp"
#include "kv/store.hpp"

namespace whitewater::service {

class EncodedPairs {
 public:
  EncodedPairs() = default;
  // Of pairs that are in memory.
  explicit EncodedPairs(std::span<const kv::KeyValue> pairs);

  // Adds the pairs that a piece of a read has just located in `store`.
  void add(const kv::Store& store, std::span<const kv::LocatedPair> pairs, kv::Caching caching);
  [[nodiscard]] std::size_t size_bytes() const { return size_bytes_; }
  // Throws operation_aborted when the store was closed, and base::FatalError when it cannot be read.
  void append_to(std::string& out) const;

 private:
  struct Span {
    std::size_t offset_bytes;
    std::size_t size_bytes;
  };

  void add_known(const kv::PairHead& pair, std::string_view value);

  std::size_t size_bytes_ = 0;
  std::string known_;              // the pairs that needed no read, one behind the other
  std::vector<Span> known_spans_;  // where they stand
  std::vector<kv::RecordId> unread_;
  std::vector<Span> unread_spans_;
  std::shared_ptr<const kv::RecordSource> records_;
  kv::Caching caching_ = kv::Caching::fill;
};

}  // namespace whitewater::service
