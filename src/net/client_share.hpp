// ClientShare: the memory of connections, streams and watches, counted by client, under one bound that follows the
// MemoryPool. These last as long as their client likes, so the end of the share is kept for clients that hold little. Any
// thread, but each Part on one at a time. A call takes no lock: only the first and the last part of a connection do.
//
//   up to 3/4     anybody grows
//   from 13/16    a client with many connections loses idle ones; one with many streams gets no more (service::ClientMeter)
//   up to 7/8     a connection that holds at most 1/64 of the share
//   up to 29/32   the same with few watches, if all connections of its certificate or address hold at most 1/8 beside their watches
//   up to 15/16   one that holds at most 1/64, if all connections of its certificate, else of its address, hold at most 1/8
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
#include <vector>

#include "base/shared_count.hpp"
#include "base/time.hpp"
#include "net/memory_pool.hpp"
#include "net/origin.hpp"

namespace whitewater::net {

class ClientShare {
 private:
  struct Connection;

 public:
  enum class Use : std::uint8_t { connection, call, stream, watches };

  explicit ClientShare(std::size_t bytes_max) : account_({bytes_max}, nullptr) {}
  // `pool` outlives it.
  ClientShare(ShareTerms terms, MemoryPool& pool) : account_(terms, &pool) {}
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
    // Its connection is to be closed; see dismiss_overdraft().
    [[nodiscard]] bool is_dismissed() const;
    // Its certificate, else its address, has many connections.
    [[nodiscard]] bool is_one_of_many() const;

   private:
    std::shared_ptr<Connection> connection_;  // null: nothing is counted
    std::size_t bytes_ = 0;
    Use use_;
  };

  [[nodiscard]] std::size_t held_bytes() const { return account_.held_bytes; }
  // As of now.
  [[nodiscard]] std::size_t bytes_max() const { return account_.bytes_max(); }
  // Large clients are refused, or will be soon.
  [[nodiscard]] bool is_crowded() const { return !is_below(held_bytes(), 2, 3); }
  // Connections may use larger buffers than they need, and stay open without use.
  [[nodiscard]] bool has_spare_room() const { return is_below(held_bytes(), 13, 16); }
  // What the connections hold that have at most 1/64 of the share each. It looks at every connection.
  [[nodiscard]] std::size_t modest_bytes() const;
  // When the index has taken back memory that connections hold: marks the largest ones, until the others fit. Returns how many.
  std::size_t dismiss_overdraft(base::Instant now);
  // Not even a client from a new address is sure to get a connection.
  [[nodiscard]] bool is_exhausted() const;
  // The certificate or address that holds most, and what for; empty when there is no client.
  [[nodiscard]] std::string describe_largest() const;

  // Calls that were ended because their client took nothing while others needed the memory, and dismissed connections.
  struct Evictions {
    std::uint64_t count = 0;
    std::string last_client;
    base::Instant last_at;
    bool was_last_dismissed = false;
  };
  void on_evicted(const Origin* origin, base::Instant now, bool is_dismissed = false);
  [[nodiscard]] Evictions evictions() const;

 private:
  // The connections of one certificate, or those without one from one address.
  struct Group {
    std::string name;  // of its newest connection
    base::SharedCount connections;
    base::SharedCount bytes;
    std::array<base::SharedCount, 4> bytes_by_use{};
  };
  using Groups = std::map<std::string, Group>;

  [[nodiscard]] std::shared_ptr<Connection> connection_of(const std::shared_ptr<const Origin>& origin);
  // With their sizes, which change meanwhile.
  [[nodiscard]] std::vector<std::pair<std::size_t, std::shared_ptr<Connection>>> open_connections() const;
  [[nodiscard]] bool admits(const Connection& connection, Use use, std::size_t more_bytes) const;

  [[nodiscard]] bool is_below(std::size_t bytes, std::size_t parts, std::size_t of) const {
    return bytes <= account_.guaranteed_bytes() / of * parts || bytes <= bytes_max() / of * parts;
  }

  MemoryPool::Account account_;
  mutable std::mutex mutex_;  // for what follows, but for the counts of bytes
  Groups groups_;
  std::unordered_map<const Origin*, std::weak_ptr<Connection>> connections_;
  Evictions evictions_;
};

}  // namespace whitewater::net
