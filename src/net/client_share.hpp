// ClientShare limits the total memory of all client connections, streams and watches. The limit changes with the free
// memory of the MemoryPool. Clients can hold memory indefinitely, so one greedy client could lock out the rest. To
// prevent that, the last part of the budget is kept for clients that use little.
//
// Each connection, request or stream reserves its memory through a ClientShare::Part. Any thread may use the class, but
// only one thread at a time may use a given Part. A lock is taken only to create a connection's first Part and to
// destroy its last.
//
// Connections count as one client if they have the same certificate, or no certificate and the same address. The rules
// for reserving more memory tighten as the budget fills:
// - Up to 3/4 full, every reservation succeeds.
// - Above 3/4, a connection may hold at most 1/64 of the budget.
// - Above 7/8, a client may also hold at most 1/8 of the budget. Its watches do not count, unless it adds more to a
//   connection that already has many.
// - Above 29/32, the client's watches always count.
// - Above 15/16, only unary requests get memory.
//
// Unary requests may fill the entire budget, up to 1/64 per connection. One unary request per connection is always
// accepted.
//
// Above 13/16, a client with many connections also loses its idle ones. A client with many streams gets no new ones
// (service::ClientMeter).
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
  // `pool` must outlive this object.
  ClientShare(ShareTerms terms, MemoryPool& pool) : account_(terms, &pool) {}
  ~ClientShare();
  ClientShare(const ClientShare&) = delete;
  ClientShare& operator=(const ClientShare&) = delete;

  class Part {
   public:
    // Creates an empty reservation in `share`, the memory budget for all clients, which must outlive the reservation.
    // `origin` identifies the connection that the memory is charged to. If `share` is null, nothing is counted and
    // every size is accepted.
    Part(ClientShare* share, const std::shared_ptr<const Origin>& origin, Use use);
    // Creates an empty memory reservation for the same connection as `sibling`.
    Part(const Part& sibling, Use use) : connection_(sibling.connection_), use_(use) {}
    ~Part() { hold(0); }
    Part(const Part&) = delete;
    Part& operator=(const Part&) = delete;

    // Sets the size of this reservation to `bytes`. Returns false and changes nothing if the client is not allowed to
    // grow that much.
    [[nodiscard]] bool try_hold(std::size_t bytes);
    // Sets the size of this reservation to `bytes` without checking any limit. Use it for memory that is already
    // allocated.
    void hold(std::size_t bytes);
    // Moves the reserved bytes to the category `use`. Returns false if they exceed that category's limit, but moves
    // them in either case.
    [[nodiscard]] bool change_use(Use use);
    // Returns true if the connection that owns this memory reservation must be closed to free memory (see
    // dismiss_overdraft()).
    [[nodiscard]] bool is_dismissed() const;
    // Returns true if the client has many connections. A client is identified by its certificate, or by its address if
    // it has no certificate.
    [[nodiscard]] bool is_one_of_many() const;

   private:
    // The connection that the bytes are charged to, or null if nothing is counted.
    std::shared_ptr<Connection> connection_;
    std::size_t bytes_ = 0;
    Use use_;
  };

  [[nodiscard]] std::size_t held_bytes() const { return account_.held_bytes; }
  // Returns the current memory limit for all clients together. It changes with the free memory of the pool.
  [[nodiscard]] std::size_t bytes_max() const { return account_.bytes_max(); }
  // Returns true if clients use more than two thirds of their memory budget. The budget is then close to refusing its
  // largest users.
  [[nodiscard]] bool is_crowded() const { return !is_below(held_bytes(), 2, 3); }
  // Returns true if there is enough free memory for connections to use larger buffers than they need, and to stay open
  // while idle.
  [[nodiscard]] bool has_spare_room() const { return is_below(held_bytes(), 13, 16); }
  // Returns the total memory of the small connections, which are those that hold at most 1/64 of the budget each. It
  // iterates over all connections.
  [[nodiscard]] std::size_t modest_bytes() const;
  // Selects client connections to close if clients hold more memory than is available. That happens when the store's
  // key index grows and needs memory that clients had borrowed. The largest connections are selected first. Returns the
  // number of selected connections.
  std::size_t dismiss_overdraft(base::Instant now);
  // Returns true if the clients' memory budget is so full that even a client that holds no memory yet may be refused a
  // connection.
  [[nodiscard]] bool is_exhausted() const;
  // Returns a description of the client (a certificate or an address) that holds the most memory, and of what it uses
  // the memory for. Returns an empty string if there is no client.
  [[nodiscard]] std::string describe_largest() const;

  // Statistics about evictions. An eviction is either a request that was aborted because its client read nothing while
  // others needed the memory, or a connection that dismiss_overdraft() marked to be closed.
  struct Evictions {
    std::uint64_t count = 0;
    std::string last_client;
    base::Instant last_at;
    bool was_last_dismissed = false;
  };
  void on_evicted(const Origin* origin, base::Instant now, bool is_dismissed = false);
  [[nodiscard]] Evictions evictions() const;

 private:
  // The memory usage of one client: all connections with the same certificate, or all connections without a certificate
  // from the same address.
  struct Group {
    // The client's address and its certificate's common name, for messages to the operator. They are taken from its
    // newest connection.
    std::string name;
    base::SharedCount connections;
    base::SharedCount bytes;
    std::array<base::SharedCount, 4> bytes_by_use{};
  };
  using Groups = std::map<std::string, Group>;

  [[nodiscard]] std::shared_ptr<Connection> connection_of(const std::shared_ptr<const Origin>& origin);
  // Returns every open connection, paired with a snapshot of its size in bytes. The actual sizes keep changing
  // concurrently.
  [[nodiscard]] std::vector<std::pair<std::size_t, std::shared_ptr<Connection>>> open_connections() const;
  [[nodiscard]] bool admits(const Connection& connection, Use use, std::size_t more_bytes) const;

  [[nodiscard]] bool is_below(std::size_t bytes, std::size_t parts, std::size_t of) const {
    return bytes <= account_.guaranteed_bytes() / of * parts || bytes <= bytes_max() / of * parts;
  }

  MemoryPool::Account account_;
  // Protects the fields below. The SharedCount byte counters inside each Group and Connection are updated without it.
  mutable std::mutex mutex_;
  Groups groups_;
  std::unordered_map<const Origin*, std::weak_ptr<Connection>> connections_;
  Evictions evictions_;
};

}  // namespace whitewater::net
