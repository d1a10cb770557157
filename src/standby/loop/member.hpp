// Member: all that one member does for a standby: it forwards, leads when Raft says so, and answers the operator. In a cluster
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

  // Until it is cancelled.
  net::Awaitable<void> run();
  // See replica::Effects::revision.
  void on_revision();

  // Null while this cluster takes its own writes.
  [[nodiscard]] service::Standby* standby() { return is_standby() ? &forwarder_ : nullptr; }
  // With what the leader has said within the last seconds.
  [[nodiscard]] status::StandbyReport report() const;
  // Only `status` may come from anybody; the others need an administrator and a read barrier.
  // The answer is that of status/standby.hpp.
  net::Awaitable<Json> handle_admin_request(status::StandbyOrder order);
  // The handler of rpc::standby_order and rpc::forwarded. Only the leader answers an order.
  net::Awaitable<std::string> answer(rpc::Request request);

 private:
  [[nodiscard]] bool has_source() const { return !context_.link.source.endpoints.empty(); }
  [[nodiscard]] bool is_standby() const {
    const kv::Store& store = context_.store();
    return store.standby().is_standby() || (has_source() && store.is_blank());
  }
  [[nodiscard]] bool has_work_for_leader() const;
  void log_state();
  net::Awaitable<void> lead();
  net::Awaitable<bool> lead_term(base::Term term);
  net::Awaitable<void> until_deposed(base::Term term);
  net::Awaitable<void> measure();
  net::Awaitable<bool> until_no_standby();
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
};

}  // namespace whitewater::standby
