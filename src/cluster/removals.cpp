#include "cluster/removals.hpp"

#include <algorithm>

#include "cluster/leave_fsm.hpp"

namespace whitewater::cluster {
namespace {

using base::Errc;

constexpr base::Duration poll_interval = base::milliseconds(10);
constexpr base::Duration ask_again_after = base::milliseconds(50);
// Reserved from the command's time: for the removal of a member that did not leave by itself.
constexpr base::Duration forced_removal_time = base::seconds(2);

core::ConfigurationChange removal_of(base::NodeId leaver) {
  return {{{core::ChangeKind::remove, {leaver, {}}}}, "member remove, by command"};
}

base::Result<void> outcome_of(const rpc::Answer& answer) {
  if (!answer) return answer.error();
  const auto reply = decode_removal_reply(*answer);
  if (!reply) return Errc::unsupported_version;
  return reply->refusal == Errc{} ? base::Result<void>() : reply->refusal;
}

// True for a refusal that may pass by itself: another leader, or the same one a moment later, may accept.
bool is_passing(const rpc::Answer& answer) {
  const boost::system::error_code refusal = outcome_of(answer).error();
  return refusal == Errc::no_leader || refusal == Errc::not_leader || refusal == Errc::change_in_progress ||
         refusal == Errc::too_many_requests || refusal == Errc::dropped;
}

}  // namespace

Removals::Removals(base::NodeId self, runtime::ReplicaLoop& replica, runtime::Peers& peers, rpc::Client& rpc,
                   OwnRemoval& own)
    : self_(self), replica_(replica), peers_(peers), rpc_(rpc), own_(own) {}

net::Awaitable<base::Result<void>> Removals::remove(base::NodeId leaver, base::Duration limit) {
  limit = std::min(limit, removal_limit_max);
  const base::Instant give_up = net::now() + limit - std::min(limit / 4, forced_removal_time);
  const bool was_member = replica_.node().configuration().contains(leaver);
  if (was_member) {
    const auto may_go = co_await ask_leader({RemovalStep::check, leaver}, give_up);
    if (may_go) {
      if (co_await has_left(leaver, give_up)) co_return base::Result<void>{};
    } else if (!is_unheard(may_go.error())) {
      co_return may_go;
    }
  }
  auto removed = co_await replica_.change(removal_of(leaver));
  // The same refusal comes from a new leader that has not committed an entry of its term yet.
  while (removed.has_error() && removed.error() == Errc::change_in_progress && net::now() < give_up) {
    co_await net::sleep_for(ask_again_after);
    removed = co_await replica_.change(removal_of(leaver));
  }
  // The leaver was removed at its own request while this member asked for the same.
  if (was_member && removed.has_error() && removed.error() == Errc::member_not_found) co_return base::Result<void>{};
  co_return removed;
}

net::Awaitable<bool> Removals::has_left(base::NodeId leaver, base::Instant give_up) {
  const Removal order{RemovalStep::leave, leaver, std::max(give_up - net::now(), base::Duration{0})};
  const bool is_self = leaver == self_;
  const auto told = is_self ? own_.begin_to_leave(order.limit) : co_await ask(leaver, order);
  // A member that is already stopping refuses with `stopped`: wait until it has ended, and remove it then.
  if (!told && told.error() != Errc::stopped) co_return false;
  if (is_self) co_return co_await own_.wait_until_removed(give_up);
  while (net::now() < give_up) {
    if (!replica_.node().committed_configuration().contains(leaver)) co_return true;
    if (!peers_.is_connected(leaver)) co_return false;
    co_await net::sleep_for(poll_interval);
  }
  co_return false;
}

net::Awaitable<base::Result<void>> Removals::ask_leader(Removal removal, base::Instant give_up) {
  co_return outcome_of(co_await rpc_.call_leader(rpc::removal, &replica_.node(), encode(removal), give_up, is_passing));
}

net::Awaitable<base::Result<void>> Removals::ask(base::NodeId peer, Removal removal) {
  const core::Member* member = replica_.node().configuration().find(peer);
  if (member == nullptr) co_return Errc::not_found;
  co_return outcome_of(co_await rpc_.call(rpc::removal, *member, encode(removal)));
}

net::Awaitable<std::string> Removals::answer(rpc::Request request) {
  const auto removal = decode_removal(request.bytes);
  if (!removal) co_return std::string();
  co_return encode(RemovalReply{base::errc_of((co_await on_removal(*removal)).error())});
}

net::Awaitable<base::Result<void>> Removals::on_removal(Removal removal) {
  if (removal.step == RemovalStep::leave) {
    if (removal.node != self_) co_return Errc::wrong_receiver;
    co_return own_.begin_to_leave(removal.limit);
  }
  const core::Node& raft = replica_.node();
  if (!replica_.replica().is_leader()) co_return Errc::not_leader;
  if (removal.step == RemovalStep::check) {
    const auto next = raft.check_change(removal_of(removal.node));
    if (!next) co_return next.error();
    co_return base::Result<void>{};
  }
  // The first answer came too late, so the member asks again although it is removed already.
  if (!raft.committed_configuration().contains(removal.node)) co_return base::Result<void>{};
  co_return co_await replica_.change(removal_of(removal.node));
}

}  // namespace whitewater::cluster
