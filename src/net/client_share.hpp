// ClientShare is the memory budget for all client connections, streams and watches. It accounts for the memory per
// client, under one limit that changes with the free memory of the MemoryPool. A client can keep connections and
// watches for as long as it likes, so one greedy client could lock all others out. As the budget fills, only clients
// that use little may therefore still grow.
//
// Each connection, request or stream reserves its memory through a ClientShare::Part. Any thread may use the class, but
// only one thread at a time may use a given Part. Only creating the first Part of a connection and destroying the last
// one take a lock.
//
// A small connection is one that holds at most 1/64 of the budget. A client is all connections with the same
// certificate or, if they have none, the same address. Who may grow depends on how full the budget is:
// - Up to 3/4, every connection may grow.
// - Up to 7/8, only small connections may grow.
// - Up to 29/32, the client must also hold at most 1/8 of the budget. Its watches do not count toward that 1/8,
//   unless a connection that already has many watches asks for more.
// - Up to 15/16, the client must hold at most 1/8 of the budget including its watches.
//
// Unary requests may use the entire budget, up to 1/64 per connection. One unary request per connection is always
// accepted.
//
// From 13/16 on, a client with many connections also loses its idle ones, and a client with many streams gets no new
// ones (service::ClientMeter).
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
    // Returns true if dismiss_overdraft() has selected this part's connection to be closed, to free memory.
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
  // Returns true if more than two thirds of the memory budget for clients is in use. Clients that already hold much
  // memory get no more, or soon will not.
  [[nodiscard]] bool is_crowded() const { return !is_below(held_bytes(), 2, 3); }
  // Returns true if there is enough free memory for connections to use larger buffers than they need, and to stay open
  // while idle.
  [[nodiscard]] bool has_spare_room() const { return is_below(held_bytes(), 13, 16); }
  // Returns the total memory of the small connections, which are those that hold at most 1/64 of the budget each. It
  // iterates over all connections.
  [[nodiscard]] std::size_t modest_bytes() const;
  // Marks the largest client connections to be closed until the remaining ones fit into the available memory, and
  // returns how many are marked. This is needed because clients may use memory that the store's key index does not need
  // yet. When the index grows, they must give that memory back.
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
