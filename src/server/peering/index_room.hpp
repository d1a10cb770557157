// IndexRoom divides the memory between the key index and the pool for client connections as both grow. If the index is
// full because connections hold part of its budget, IndexRoom asks the other members to refuse writes too. This member
// has to apply whatever they accept, and could make room only by closing connections. Parts owns this object, and it
// runs on the replica's thread.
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

  // divide() periodically recomputes the memory division, and tell_others() notifies the other members while the index
  // is full. Both tasks need a replica, and run until they are cancelled.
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
