// LeaderLoop: carries out the actions of a LeaderFsm, and runs the watch and the inquiries beside them. One for each term in which this member leads
// a standby; the replica's thread. Decides nothing.
#pragma once

#include "standby/leader_fsm.hpp"
#include "standby/loop/source_snapshot.hpp"
#include "status/standby.hpp"

namespace whitewater::standby {

class LeaderLoop {
 public:
  // The references outlive it. `forwarded` is this member's own.
  LeaderLoop(const MemberContext& context, base::Term term, const ForwardedCalls& forwarded,
             const status::SourceWriters& earlier);

  // Until it is cancelled.
  net::Awaitable<void> run();
  // The store has a new revision, or another state as a standby.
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
  net::Event wake_;       // ends a Wait
  net::Event is_forced_;  // ends an action that waits for the source
  kv::Revision awaited_revision_ = INT64_MAX;
  std::optional<FollowFsm> follow_;  // while a watch runs
  bool is_watch_wanted_ = false;
  net::Event watch_order_;
  net::Event watch_ended_;
};

}  // namespace whitewater::standby
