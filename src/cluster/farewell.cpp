#include "cluster/farewell.hpp"

#include <algorithm>

namespace whitewater::cluster {
namespace {

constexpr base::Duration goodbye_pause = base::milliseconds(50);

}  // namespace

Farewell::Farewell(std::string pod_uid, runtime::Identity& identity, runtime::ReplicaLoop& replica,
                   Membership& membership, rpc::Client& rpc, base::LogSink& sink)
    : pod_uid_(std::move(pod_uid)),
      identity_(identity),
      replica_(replica),
      membership_(membership),
      rpc_(rpc),
      sink_(sink) {}

net::Awaitable<void> Farewell::depart(bool is_for_good, base::Instant give_up) {
  const base::NodeId self = identity_.node();
  if (!replica_.node().configuration().contains(self)) co_return;
  const auto remaining = [&] { return std::max<base::Duration>(give_up - net::now(), base::milliseconds(1)); };
  if (is_for_good) {
    sink_.info("server", "this member's ordinal is scaled in: it leaves the cluster");
    // No observer: the stop goes on in order when this member applies its own removal.
    membership_.on_removed_call({});
  }
  while (true) {
    const bool is_let_go = co_await say_goodbye(is_for_good, std::min(goodbye_timeout, remaining()));
    const bool may_go =
        is_let_go || co_await membership_.wait_until_may_leave(self, std::min(departure_limit, remaining()));
    const bool is_removed = is_let_go || !replica_.node().committed_configuration().contains(self);
    // With this record the next start need not ask whether this member still belongs to the cluster.
    if (is_for_good && is_removed) identity_.store_removed(pod_uid_);
    if (may_go || is_removed || membership_.is_left_alone()) co_return;
    if (net::now() >= give_up) break;
    // A leader may be waiting for a new member that cannot find it: DNS has no name for a pod that is being deleted.
    (void)co_await replica_.hand_over(std::min(departure_limit, remaining()));
    co_await net::sleep_for(goodbye_pause);
  }
  sink_.warn("server", "stopping without the leader's consent: shutdown_timeout_ms is over");
}

// Names the other members that are known to have left, too.
net::Awaitable<bool> Farewell::say_goodbye(bool is_for_good, base::Duration limit) {
  const base::NodeId self = identity_.node();
  const core::Departure own{self, identity_.incarnation(), is_for_good};
  membership_.on_own_departure(own);
  founding::Goodbye goodbye{self, {own}};
  for (const core::Departure& one : membership_.departures()) {
    const bool has_room = goodbye.departures.size() < core::configuration_members_max;
    if (one.node != self && has_room) goodbye.departures.push_back(one);
  }
  const std::string payload = founding::encode(founding::BootstrapRequest(goodbye));
  for (const auto& [member, answer] : co_await rpc_.call_all(rpc::goodbye, &replica_.node(), payload, limit)) {
    const auto reply = answer & founding::decode_bootstrap_reply;
    const auto* ack = reply ? std::get_if<founding::Ack>(&*reply) : nullptr;
    if (ack != nullptr && ack->accepted) co_return true;
  }
  co_return false;
}

net::Awaitable<founding::Ack> Farewell::answer(founding::Goodbye goodbye) {
  membership_.on_departures(goodbye.departures);
  founding::Ack ack;
  ack.node_id = identity_.node();
  ack.state = founding::MemberState::member;
  ack.cluster_id = identity_.cluster();
  ack.accepted = co_await membership_.wait_until_may_leave(goodbye.sender, departure_limit);
  co_return ack;
}

}  // namespace whitewater::cluster
