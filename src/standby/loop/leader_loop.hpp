// LeaderLoop does the I/O for the Raft leader of a standby, a cluster that replicates a source cluster. It carries out
// the actions of a LeaderFsm, and concurrently runs the watch of the source's keys and the background queries. It makes
// no decisions itself. There is one for each term in which this member is the leader, and it runs on the replica's
// thread.
#pragma once

#include "standby/leader_fsm.hpp"
#include "standby/loop/source_snapshot.hpp"
#include "status/standby.hpp"

namespace whitewater::standby {

class LeaderLoop {
 public:
  // `context` and `forwarded` must outlive the LeaderLoop. `forwarded` records the client requests that this member has
  // forwarded to the cluster that the standby replicates.
  LeaderLoop(const MemberContext& context, base::Term term, const ForwardedCalls& forwarded,
             const status::SourceWriters& earlier);

  // Does all the work of a standby's leader until it is cancelled. It concurrently runs the actions and the background
  // queries that LeaderFsm requests, and the watch that replicates the source cluster's keys.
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
  net::Event wake_;  // Notified to end an action::Wait early.
  // Notified when the operator forces the standby to take over from an unreachable source cluster. It cancels a request
  // that is still waiting for that cluster.
  net::Event is_forced_;
  kv::Revision awaited_revision_ = INT64_MAX;
  // Has a value while the watch that replicates the source cluster's keys is running.
  std::optional<FollowFsm> follow_;
  bool is_watch_wanted_ = false;
  net::Event watch_order_;
  net::Event watch_ended_;
};

}  // namespace whitewater::standby
