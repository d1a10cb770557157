// LeaderLoop carries out the actions of a LeaderFsm, and concurrently runs the watch of the source and the background
// queries. It makes no decisions itself. There is one for each term in which this member leads a standby, and it runs
// on the replica's thread.
#pragma once

#include "standby/leader_fsm.hpp"
#include "standby/loop/source_snapshot.hpp"
#include "status/standby.hpp"

namespace whitewater::standby {

class LeaderLoop {
 public:
  // `context` and `forwarded` must outlive the LeaderLoop. `forwarded` records the requests that this member has
  // forwarded to the source.
  LeaderLoop(const MemberContext& context, base::Term term, const ForwardedCalls& forwarded,
             const status::SourceWriters& earlier);

  // Runs the actions, the watch and the background queries until it is cancelled.
  net::Awaitable<void> run();
  // Must be called when the store has a new revision or a new standby state. `is_state_new` is true in the second case.
  void on_store_changed(bool is_state_new);
  [[nodiscard]] status::StandbyLeader handle_admin_request(const status::StandbyOrder& order);
  [[nodiscard]] bool may_end(kv::LeaseId lease, bool is_inherited) {
    return fsm_.may_end(net::now(), context_.store(), lease, is_inherited);
  }

 private:
  net::Awaitable<void> run_actions();
  net::Awaitable<void> run_inquiries();
  net::Awaitable<Survey> survey();
  net::Awaitable<void> run_watches();
  net::Awaitable<LeaderFsm::WatchEnd> watch();
  net::Awaitable<void> until_watch_unwanted();
  template <class T>
  net::Awaitable<ActionResult> unless_forced(net::Awaitable<Answer<T>> action);

  net::Awaitable<ActionResult> perform(action::Wait wait);
  net::Awaitable<ActionResult> perform(action::Settle);
  net::Awaitable<ActionResult> perform(action::Propose propose);
  net::Awaitable<ActionResult> perform(action::StartWatch);
  net::Awaitable<ActionResult> perform(action::StopWatch);
  net::Awaitable<ActionResult> perform(action::Look look);
  net::Awaitable<ActionResult> perform(action::LookAtFence look);
  net::Awaitable<ActionResult> perform(action::AskLeases ask);
  net::Awaitable<ActionResult> perform(action::Load load);
  net::Awaitable<ActionResult> perform(action::FetchUsers);
  net::Awaitable<ActionResult> perform(action::Fence fence);
  net::Awaitable<ActionResult> perform(action::LiftFence lift);
  net::Awaitable<ActionResult> perform(action::AskMembers ask);

  const MemberContext& context_;
  base::Term term_;
  const ForwardedCalls& forwarded_;
  LeaderFsm fsm_;
  Link link_;
  SnapshotWork work_;
  net::Event wake_;       // Notified to end an action::Wait early.
  net::Event is_forced_;  // Notified on a forced promotion, to cancel an action that is waiting for the source.
  kv::Revision awaited_revision_ = INT64_MAX;
  std::optional<FollowFsm> follow_;  // Has a value while a watch of the source is running.
  bool is_watch_wanted_ = false;
  net::Event watch_order_;
  net::Event watch_ended_;
};

}  // namespace whitewater::standby
