#include "server/peering/index_room.hpp"

#include "server/peering/running_member.hpp"

namespace whitewater::server {
namespace {

constexpr base::Duration division_interval = base::milliseconds(100);
// A member refuses writes for this long after a peer reports that its in-memory key index is full. The report expires
// so that a peer that has exited or is partitioned cannot block writes forever.
constexpr base::Duration notice_lifetime = base::seconds(2);
constexpr base::Duration notice_timeout = base::milliseconds(500);

}  // namespace

IndexRoom::IndexRoom(Peering& peering)
    : peering_(peering),
      division_(options::divide_memory(peering.context.budget, {}, peering.disk.store->index_bytes(), 0)) {
  peering.context.pool.set_bytes(division_.pool_bytes);
}

net::Awaitable<void> IndexRoom::divide() {
  Context& context = peering_.context;
  runtime::ReplicaLoop& replica = peering_.member->replica;
  while (true) {
    // Client connections may borrow memory from the key index if they need more than `pool_bytes_min`. divide_memory()
    // uses the result of modest_bytes() only in that case. modest_bytes() iterates over all connections, so skip it
    // otherwise.
    const bool may_need_loan =
        options::pool_for_connections(context.budget, context.clients.held_bytes()) > context.budget.pool_bytes_min;
    division_ = options::divide_memory(context.budget, division_, replica.store().index_bytes(),
                                       may_need_loan ? context.clients.modest_bytes() : 0);
    context.pool.set_bytes(division_.pool_bytes);
    replica.set_index_room(division_.index_bytes_max, net::now() < full_until_);
    co_await net::sleep_aligned(division_interval);
  }
}

net::Awaitable<void> IndexRoom::tell_others() {
  const runtime::ReplicaLoop& replica = peering_.member->replica;
  while (true) {
    co_await net::sleep_aligned(division_interval);
    if (bytes_max() == peering_.context.budget.index_bytes || !replica.fsm().is_index_full()) continue;
    (void)co_await peering_.rpc.call_all(rpc::index_full, &replica.node(), rpc::index_full.head(), notice_timeout);
  }
}

net::Awaitable<std::string> IndexRoom::answer(rpc::Request request) {
  full_member_ = request.from;
  full_until_ = net::now() + notice_lifetime;
  if (peering_.member) peering_.member->replica.set_index_room(bytes_max(), true);
  co_return rpc::index_full.answer_head();
}

std::string IndexRoom::full_member() const {
  if (net::now() >= full_until_ || !peering_.member) return {};
  const core::Member* member = peering_.member->replica.node().configuration().find(full_member_);
  return member != nullptr ? peering_.search->name_at(member->name) : base::to_hex(full_member_);
}

}  // namespace whitewater::server
