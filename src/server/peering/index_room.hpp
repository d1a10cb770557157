// IndexRoom divides memory between the store's key index and the client connections as both grow. Parts owns this
// object, and it runs on the replica's thread.
//
// Connections may use memory that is meant for the key index. So the index can be full on a member with many
// connections while it still has room on the others. That member must apply every write that the others accept, and
// could make room only by closing connections. To avoid that, it asks the other members to refuse writes too.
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
  // other members to refuse writes while this member's key index is full because connections use part of its memory.
  // Start both only once the member's replica is running. They run until they are cancelled.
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
