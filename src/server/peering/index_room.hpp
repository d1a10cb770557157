// IndexRoom: divides the memory between the index of the keys and the clients' pool as both grow. Where connections keep
// the index from its whole share and it is full, the other members are told to refuse writes too: this member has to apply
// what they take, and could make room only by closing connections. Owned by the Parts; the replica's thread.
#pragma once

#include <string>

#include "options/memory_budget.hpp"
#include "rpc/dispatcher.hpp"
#include "server/peering/peering.hpp"

namespace whitewater::server {

class IndexRoom {
 public:
  // `peering` outlives it.
  explicit IndexRoom(Peering& peering);

  // Both need a replica, and run until cancelled.
  net::Awaitable<void> divide();
  net::Awaitable<void> tell_others();
  // The handler of rpc::index_full.
  net::Awaitable<std::string> answer(rpc::Request request);

  [[nodiscard]] std::size_t bytes_max() const { return division_.index_bytes_max; }
  // The name of another member whose index is full; empty: there is none.
  [[nodiscard]] std::string full_member() const;

 private:
  Peering& peering_;
  options::MemoryDivision division_;
  base::NodeId full_member_;
  base::Instant full_until_;
};

}  // namespace whitewater::server
