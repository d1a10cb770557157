// EncodedPairs: a part of a range response in protobuf, whose values may still be in the store. The replica's thread says
// which pairs they are and where each one stands. The gateway's thread or a service::DiskReader reads them, so that the replica
// does not wait for the disk. It holds its own revision against compactions. Any thread may destroy it.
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
  // Of pairs that were read already.
  explicit EncodedPairs(std::string bytes) : size_bytes_(bytes.size()), known_(std::move(bytes)) {}

  void add(const kv::PairHead& pair, std::string_view value);
  // Leaves room for a pair that read() takes from the store.
  void add_unread(const kv::PairHead& pair, kv::RecordId record);
  [[nodiscard]] bool has_unread() const { return !unread_.empty(); }
  [[nodiscard]] std::span<const kv::RecordId> unread() const { return {unread_.data(), unread_.size()}; }
  // Where has_unread(). `pin` comes from kv::Store::pin().
  void read_from(std::shared_ptr<const kv::RecordSource> pin, kv::Caching caching);
  [[nodiscard]] const std::shared_ptr<const kv::RecordSource>& pin() const { return pin_; }
  [[nodiscard]] kv::Caching caching() const { return caching_; }
  // After read_from(): not all values are in memory, so read() may wait for the disk.
  [[nodiscard]] bool needs_backend() const;
  // Other fields of the message.
  void prepend(std::string_view fields);
  void append(std::string_view fields);

  [[nodiscard]] std::size_t size_bytes() const { return size_bytes_; }
  // Nothing: the store was closed. Throws base::FatalError when a record cannot be read, and is unchanged then.
  [[nodiscard]] std::optional<std::string> read() &&;

 private:
  struct Gap {
    std::size_t offset_bytes;
    std::size_t size_bytes;
  };

  std::size_t size_bytes_ = 0;
  std::string known_;  // all that lies outside the gaps
  boost::container::small_vector<kv::RecordId, 1> unread_;
  boost::container::small_vector<Gap, 1> gaps_;  // one for each of them
  std::shared_ptr<const kv::RecordSource> pin_;
  kv::Caching caching_{};
};

}  // namespace whitewater::api
