#include "cluster/introduction.hpp"

#include <algorithm>
#include <utility>

namespace whitewater::cluster {
namespace {

constexpr base::Duration ask_pause = base::milliseconds(50);
constexpr base::Duration look_pause = base::milliseconds(2);
// How long to go on asking a peer that is still finding out which of two processes is this member.
constexpr base::Duration undecided_time = base::milliseconds(150);

std::vector<core::NodeId> ids_of(const std::vector<core::Member>& members) {
  std::vector<core::NodeId> ids;
  for (const core::Member& member : members) ids.push_back(member.id);
  return ids;
}

}  // namespace

Introduction::Introduction(net::Executor executor, std::vector<core::Member> others, base::Duration limit, Dial dial)
    : executor_(executor),
      others_(std::move(others)),
      dial_(std::move(dial)),
      fsm_(net::now(), limit, ids_of(others_)) {}

bool Introduction::is_over(base::Instant now) const { return fsm_.is_over(now) && now >= undecided_until_; }

net::Awaitable<void> Introduction::run() {
  net::TaskGroup questions(executor_);
  for (const core::Member& member : others_) questions.spawn(ask(member));
  questions.spawn([](Introduction* self, net::TaskGroup* group) -> net::Awaitable<void> {
    while (!self->is_over(net::now())) co_await net::sleep_for(look_pause);
    group->cancel();
  }(this, &questions));
  co_await questions.join();
}

net::Awaitable<void> Introduction::ask(core::Member member) {
  while (fsm_.silent().contains(member.id)) {
    const auto answer = co_await dial_(member, [this](const net::Refusal& refusal) {
      if (refusal.reason == net::RefusalReason::undecided) undecided_until_ = net::now() + undecided_time;
    });
    if (answer) {
      on_met(*answer);
      fsm_.on_testimony(member.id, answer->testimony);  // the first version of the protocol has none
    }
    co_await net::sleep_for(ask_pause);
  }
}

void Introduction::on_met(const net::PeerInfo& peer) {
  // A member that dials for a question of its own tells nothing.
  if (peer.testimony != core::Testimony{}) fsm_.on_testimony(peer.node, peer.testimony);
  known_incarnation_ = std::max(known_incarnation_, peer.known_incarnation);
}

}  // namespace whitewater::cluster
