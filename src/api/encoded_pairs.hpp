// EncodedPairs is a part of a protobuf-encoded range response whose values may not have been read from the store yet.
// The replica's thread decides which key-value pairs it contains and at which offsets. The gateway's thread or a
// service::DiskReader then reads the values, so that the replica does not wait for the disk. The object pins its
// revision, so that a compaction cannot remove the values. Any thread may destroy it.
#pragma once

#include <boost/container/small_vector.hpp>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "kv/record.hpp"

namespace whitewater::kv {
class RecordSource;
enum class Caching : std::uint8_t;
}  // namespace whitewater::kv

namespace whitewater::api {

class EncodedPairs {
 public:
  EncodedPairs() = default;
  // Wraps pairs that have already been read and encoded.
  explicit EncodedPairs(std::string bytes) : size_bytes_(bytes.size()), known_(std::move(bytes)) {}

  void add(const kv::PairHead& pair, std::string_view value);
  // Reserves space for a pair that read() will later fetch from the store.
  void add_unread(const kv::PairHead& pair, kv::RecordId record);
  [[nodiscard]] bool has_unread() const { return !unread_.empty(); }
  [[nodiscard]] std::span<const kv::RecordId> unread() const { return {unread_.data(), unread_.size()}; }
  // Sets the source from which read() fetches the unread pairs. Call it if has_unread() is true. `pin` comes from
  // kv::Store::pin().
  void read_from(std::shared_ptr<const kv::RecordSource> pin, kv::Caching caching);
  [[nodiscard]] const std::shared_ptr<const kv::RecordSource>& pin() const { return pin_; }
  [[nodiscard]] kv::Caching caching() const { return caching_; }
  // Returns true if some values are not in memory, so that read() may wait for the disk. Call it only after
  // read_from().
  [[nodiscard]] bool needs_backend() const;
  // These two functions add other encoded fields of the response before or after the pairs.
  void prepend(std::string_view fields);
  void append(std::string_view fields);

  [[nodiscard]] std::size_t size_bytes() const { return size_bytes_; }
  // Fetches the unread pairs and returns the complete encoding, or nullopt if the store has been closed. If a record
  // cannot be read, it throws base::FatalError and leaves this object unchanged.
  [[nodiscard]] std::optional<std::string> read() &&;

 private:
  struct Gap {
    std::size_t offset_bytes;
    std::size_t size_bytes;
  };

  std::size_t size_bytes_ = 0;
  std::string known_;  // The encoded bytes, without the gaps that are reserved for unread pairs.
  boost::container::small_vector<kv::RecordId, 1> unread_;
  boost::container::small_vector<Gap, 1> gaps_;  // The reserved space for each record in `unread_`.
  std::shared_ptr<const kv::RecordSource> pin_;
  kv::Caching caching_{};
};

}  // namespace whitewater::api
