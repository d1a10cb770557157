// IndexRoom divides memory between the store's key index and the client connections as both grow. The struct Parts owns
// this object, which runs on the replica's thread.
//
// Connections may borrow memory from the key index. A member with many connections therefore has a smaller index limit
// than its peers, and reaches it first. The peers would keep accepting writes, which the full member must apply too. It
// could make room for them only by closing connections, so it asks its peers to refuse writes.
#pragma once

#include <string>

#include "options/memory_budget.hpp"
#include "rpc/dispatcher.hpp"
#include "server/peering/peering.hpp"

namespace whitewater::server {

class IndexRoom {
 public:
  // `peering` must outlive this object.
  explicit IndexRoom(Peering& peering);

  // Start these two tasks once the member's replica is running. They run until they are cancelled.
  // - divide() periodically redistributes memory between the key index and the client connections.
  // - tell_others() asks the other members to refuse writes if the connections leave this member's key index no room to
  //   grow.
  net::Awaitable<void> divide();
  net::Awaitable<void> tell_others();
  // Handles rpc::index_full, by which another member reports that its key index is full.
  net::Awaitable<std::string> answer(rpc::Request request);

  [[nodiscard]] std::size_t bytes_max() const { return division_.index_bytes_max; }
  // Returns the name of another member whose key index is full, or an empty string if there is none.
  [[nodiscard]] std::string full_member() const;

 private:
  Peering& peering_;
  options::MemoryDivision division_;
  base::NodeId full_member_;
  base::Instant full_until_;
};

}  // namespace whitewater::server
