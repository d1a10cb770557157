// Member runs everything that one member does for a standby. It forwards clients' requests, follows the source while it
// is the Raft leader, keeps the source fenced after a promotion, and responds to the operator. It is idle in a cluster
// that is not a standby and has no source. The server creates it once the replica exists, and it runs on the replica's
// thread.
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

  // Returns the interface through which the services reach the source, or null while this cluster accepts writes
  // itself.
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
  // Returns whether this cluster has a source but was restored from a backup. Backups omit the standby state, so the
  // cluster may be a former standby whose source has accepted more writes since (hazard S127).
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
  // The clients that write directly to the source, as a leader last reported them, and the time of that report.
  std::optional<std::pair<base::Instant, status::SourceWriters>> writers_;
};

}  // namespace whitewater::standby
