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
  // Wraps key-value pairs that have already been read from the store and encoded.
  explicit EncodedPairs(std::string bytes) : size_bytes_(bytes.size()), known_(std::move(bytes)) {}

  void add(const kv::PairHead& pair, std::string_view value);
  // Adds a key-value pair to the range response without its value. The pair's size is counted now, and read() later
  // fetches `record` from the store and encodes it.
  void add_unread(const kv::PairHead& pair, kv::RecordId record);
  [[nodiscard]] bool has_unread() const { return !unread_.empty(); }
  [[nodiscard]] std::span<const kv::RecordId> unread() const { return {unread_.data(), unread_.size()}; }
  // Sets the source from which read() fetches the key-value pairs that were added with add_unread(). Call it if
  // has_unread() is true. `pin` comes from kv::Store::pin().
  void read_from(std::shared_ptr<const kv::RecordSource> pin, kv::Caching caching);
  [[nodiscard]] const std::shared_ptr<const kv::RecordSource>& pin() const { return pin_; }
  [[nodiscard]] kv::Caching caching() const { return caching_; }
  // Returns true if some values are not in memory, so that read() may wait for the disk. Call it only after
  // read_from().
  [[nodiscard]] bool needs_backend() const;
  // prepend() and append() add already encoded fields of the range response, such as its count, before or after its
  // list of key-value pairs.
  void prepend(std::string_view fields);
  void append(std::string_view fields);

  [[nodiscard]] std::size_t size_bytes() const { return size_bytes_; }
  // Fetches the key-value pairs that were added with add_unread() from the store, and returns the encoded range
  // response. Returns nullopt if the store has been closed. If a record cannot be read, it throws base::FatalError and
  // leaves this object unchanged.
  [[nodiscard]] std::optional<std::string> read() &&;

 private:
  struct Gap {
    std::size_t offset_bytes;
    std::size_t size_bytes;
  };

  std::size_t size_bytes_ = 0;
  // The bytes of the range response that are already encoded. The key-value pairs that still have to be read from the
  // store are left out.
  std::string known_;
  boost::container::small_vector<kv::RecordId, 1> unread_;
  // For each record in `unread_`, the offset and size that its key-value pair will have in the encoded response.
  boost::container::small_vector<Gap, 1> gaps_;
  std::shared_ptr<const kv::RecordSource> pin_;
  kv::Caching caching_{};
};

}  // namespace whitewater::api
