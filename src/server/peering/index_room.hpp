// IndexRoom divides the memory between the key index and the pool for client connections as both grow. Parts owns this
// object, and it runs on the replica's thread.
//
// Connections can borrow from the index's budget, so one member's index can be full while the others still have room.
// That member must still apply every write that the others accept, and could make room only by closing connections. So
// it asks them to refuse writes too.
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

  // divide() periodically redistributes memory between the key index and the client connections. tell_others() asks the
  // other members to refuse writes while connections leave the index no room to grow. Both tasks need a replica, and
  // run until they are cancelled.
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
