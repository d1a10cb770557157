// ClientShare: the memory of connections, streams and watches, under one bound and counted by client. These last as long
// as their client likes, so the end of the share is kept for clients that hold little. Any thread, but each
// Part on one at a time. A call takes no lock: only the first and the last part of a connection do.
//
//   up to 3/4     anybody grows
//   up to 7/8     a connection that holds at most 1/64 of the share
//   up to 15/16   the same, if all connections of its address hold at most 1/8
//   the rest      calls with one answer, up to 1/64 for each connection; one such call is always taken
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <unordered_map>

#include "base/shared_count.hpp"
#include "base/time.hpp"
#include "net/origin.hpp"

namespace whitewater::net {

class ClientShare {
 private:
  struct Connection;

 public:
  enum class Use : std::uint8_t { connection, call, stream, watches };

  explicit ClientShare(std::size_t bytes_max) : bytes_max_(bytes_max) {}
  ~ClientShare();
  ClientShare(const ClientShare&) = delete;
  ClientShare& operator=(const ClientShare&) = delete;

  class Part {
   public:
    // `share` outlives it; null: nothing is counted, and everything fits. Parts with the same `origin` object belong to
    // one connection.
    Part(ClientShare* share, const std::shared_ptr<const Origin>& origin, Use use);
    // Of the same connection as `sibling`.
    Part(const Part& sibling, Use use) : connection_(sibling.connection_), use_(use) {}
    ~Part() { hold(0); }
    Part(const Part&) = delete;
    Part& operator=(const Part&) = delete;

    // Sets the bytes that this part holds. False when its client may not grow so far; then nothing changes.
    [[nodiscard]] bool try_hold(std::size_t bytes);
    // The same for memory that is taken already.
    void hold(std::size_t bytes);
    // Counts the same bytes under another use. False when they would have been refused there.
    [[nodiscard]] bool change_use(Use use);

   private:
    std::shared_ptr<Connection> connection_;  // null: nothing is counted
    std::size_t bytes_ = 0;
    Use use_;
  };

  [[nodiscard]] std::size_t held_bytes() const { return held_bytes_; }
  // Large clients are refused, or will be soon.
  [[nodiscard]] bool is_crowded() const { return held_bytes_ > bytes_max_ / 3 * 2; }
  // Connections may use larger buffers than they need.
  [[nodiscard]] bool has_spare_room() const { return held_bytes_ < bytes_max_ / 16 * 13; }
  // Not even a client from a new address is sure to get a connection.
  [[nodiscard]] bool is_exhausted() const;
  // The address that holds most, and what for; empty when there is no client.
  [[nodiscard]] std::string describe_largest() const;

  // Calls that were ended because their client took nothing while others needed the memory.
  struct Evictions {
    std::uint64_t count = 0;
    std::string last_client;
    base::Instant last_at;
  };
  void on_evicted(const Origin* origin, base::Instant now);
  [[nodiscard]] Evictions evictions() const;

 private:
  struct Address {
    std::string name;  // of its newest connection
    std::size_t connections = 0;
    base::SharedCount bytes;
    std::array<base::SharedCount, 4> bytes_by_use{};
  };
  using Addresses = std::map<std::string, Address>;

  [[nodiscard]] std::shared_ptr<Connection> connection_of(const std::shared_ptr<const Origin>& origin);
  [[nodiscard]] bool admits(const Connection& connection, Use use, std::size_t more_bytes) const;

  std::size_t bytes_max_;
  base::SharedCount held_bytes_;
  mutable std::mutex mutex_;  // for what follows, but for the counts of bytes
  Addresses addresses_;
  std::unordered_map<const Origin*, std::weak_ptr<Connection>> connections_;
  Evictions evictions_;
};

}  // namespace whitewater::net
