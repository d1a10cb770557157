#include "cluster/kept_places.hpp"

#include "cluster/member_messages.hpp"

namespace whitewater::cluster {

void KeptPlaces::offer(const core::Member& joiner) {
  if (!replica_.replica().is_leader()) return;
  joiners_.insert_or_assign(joiner.name, joiner.id);
  offered_.notify();
}

net::Awaitable<void> KeptPlaces::run() {
  while (true) {
    co_await offered_.wait();
    for (const auto& [address, id] : std::exchange(joiners_, {})) co_await assign({id, address});
  }
}

// Sends the joining process `joiner` the node id that `member add` has reserved for its address. A failure is not
// retried here. The joining process keeps asking the leader to add it, and each request leads to another attempt.
net::Awaitable<void> KeptPlaces::assign(core::Member joiner) {
  const auto place = attributes_.place_kept_at(joiner.name, replica_.node());
  if (!place) co_return;
  auto endpoints = co_await peers_.resolve(*place);
  // The joining process has an empty disk, so it must not get a node id that has already voted or stored entries. A
  // deposed leader may not know that another process has taken the reserved id. So confirm the leadership with a read
  // barrier before assigning the id.
  if (!endpoints || !co_await replica_.read_barrier()) co_return;
  if (!replica_.replica().is_leader() || attributes_.place_kept_at(joiner.name, replica_.node()) != place) co_return;
  (void)co_await rpc_.call_at(rpc::assign, std::move(*endpoints), joiner.id, encode_assignment(place->id));
}

}  // namespace whitewater::cluster
