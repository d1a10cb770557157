// A standby is a cluster that replicates another cluster, its source, until the standby takes over. The class Member
// runs the tasks that one member of a standby has. Every member forwards clients' requests to the source and responds
// to the operator. The Raft leader also replicates the source's data, and keeps the source read-only after the
// takeover.
//
// A Member is idle in a cluster that is not a standby and has no source. The server creates the Member once the replica
// exists, and runs it on the replica's thread.
#pragma once

#include <memory>
#include <optional>

#include "standby/loop/forwarder.hpp"
#include "standby/loop/leader_loop.hpp"
#include "standby/member_messages.hpp"

namespace whitewater::standby {

class Member {
 public:
  using Json = boost::system::result<std::string, api::Status>;

  explicit Member(MemberContext context);
  ~Member() { context_.replica.set_may_end({}); }
  Member(const Member&) = delete;
  Member& operator=(const Member&) = delete;

  // Runs this member's standby tasks until it is cancelled.
  net::Awaitable<void> run();
  // Must be called when the store's revision or standby state may have changed. See replica::Effects::revision.
  void on_revision();

  // Returns the interface through which the API services forward requests to the cluster that this standby replicates.
  // Returns null if this cluster accepts writes itself.
  [[nodiscard]] service::Standby* standby() { return is_standby() || is_restored() ? &forwarder_ : nullptr; }
  // Returns the standby's status. It includes what the leader has reported within the last few seconds.
  [[nodiscard]] status::StandbyReport report() const;
  // Handles an operator's request, and returns the JSON that status/standby.hpp defines. Anybody may request `status`.
  // For every other action, the caller must first check that the user is an administrator, and pass a read barrier.
  net::Awaitable<Json> handle_admin_request(status::StandbyOrder order);
  // Handles the peer requests rpc::standby_order, rpc::forwarded and rpc::reach. Only the leader responds to
  // rpc::standby_order.
  net::Awaitable<std::string> answer(rpc::Request request);

 private:
  [[nodiscard]] bool has_source() const { return !context_.link.source.endpoints.empty(); }
  [[nodiscard]] bool is_standby() const {
    const kv::Store& store = context_.store();
    return store.standby().is_standby() || (has_source() && store.is_blank());
  }
  // Returns true if this cluster was restored from a backup and has a source cluster configured. A backup does not
  // record whether its cluster was a standby. If it was, the source may still be accepting writes. So this cluster must
  // refuse writes, or the two would diverge (hazard S127).
  [[nodiscard]] bool is_restored() const {
    return context_.is_rebuilt && has_source() && context_.store().standby().phase == kv::StandbyPhase::none &&
           !context_.store().is_blank();
  }
  [[nodiscard]] bool has_work_for_leader() const;
  [[nodiscard]] bool may_end(kv::LeaseId lease, bool is_inherited) const;
  void log_state();
  net::Awaitable<void> lead();
  net::Awaitable<bool> lead_term(base::Term term);
  net::Awaitable<void> until_deposed(base::Term term);
  net::Awaitable<void> measure();
  net::Awaitable<bool> until_no_standby();
  void take_memory(status::StandbyLeader& leader);
  net::Awaitable<void> poll_leader();
  net::Awaitable<std::optional<status::StandbyLeader>> ask_leader(status::StandbyOrder order);
  net::Awaitable<Json> verify(status::StandbyOrder order);

  MemberContext context_;
  Forwarder forwarder_;
  LeaderLoop* leader_ = nullptr;
  kv::RecordId seen_state_;
  kv::StandbyPhase logged_phase_;
  bool was_fenced_ = false;
  Waiters for_state_;
  base::Instant started_ = net::now();
  std::optional<status::StandbyLeader> leader_status_;
  // The clients that bypass the standby and write directly to its source cluster, as the standby's leader last reported
  // them, and the time of that report.
  std::optional<std::pair<base::Instant, status::SourceWriters>> writers_;
};

}  // namespace whitewater::standby
