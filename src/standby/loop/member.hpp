// Member: all that one member does for a standby: it forwards, leads when Raft says so, guards the source after a promotion, and answers the operator. In a cluster
// that is no standby and has no source, it runs nothing. Owned by the server once there is a replica; the replica's thread.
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

  // Until it is cancelled.
  net::Awaitable<void> run();
  // See replica::Effects::revision.
  void on_revision();

  // Null while this cluster takes its own writes.
  [[nodiscard]] service::Standby* standby() { return is_standby() || is_restored() ? &forwarder_ : nullptr; }
  // With what the leader has said within the last seconds.
  [[nodiscard]] status::StandbyReport report() const;
  // Only `status` may come from anybody; the others need an administrator and a read barrier.
  // The answer is that of status/standby.hpp.
  net::Awaitable<Json> handle_admin_request(status::StandbyOrder order);
  // The handler of rpc::standby_order, rpc::forwarded and rpc::reach. Only the leader answers an order.
  net::Awaitable<std::string> answer(rpc::Request request);

 private:
  [[nodiscard]] bool has_source() const { return !context_.link.source.endpoints.empty(); }
  [[nodiscard]] bool is_standby() const {
    const kv::Store& store = context_.store();
    return store.standby().is_standby() || (has_source() && store.is_blank());
  }
  // A backup leaves the state of a standby out, so this may be one whose source has gone on (hazard S127).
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
  std::optional<std::pair<base::Instant, status::SourceWriters>> writers_;  // as a leader has last told them
};

}  // namespace whitewater::standby
