// A standby cluster replicates a source cluster. On each member of the standby, a Forwarder sends the clients' writes
// to the source over its own connection, following the rules in forwarding.hpp. It also measures how far this member
// lags behind the source. It runs on the replica's thread.
#pragma once

#include "kv/auth_table.hpp"
#include "service/standby.hpp"
#include "standby/forwarded_calls.hpp"
#include "standby/forwarding.hpp"
#include "standby/loop/context.hpp"

namespace whitewater::standby {

class Forwarder final : public service::Standby {
 public:
  // `context` must outlive the Forwarder.
  explicit Forwarder(const MemberContext& context);

  // Repeatedly asks the cluster that the standby replicates for its current revision, which linearizable reads and the
  // lag measurement need. Runs until it is cancelled.
  net::Awaitable<void> measure();
  // Must be called when the store has a new revision or a new standby state. `is_state_new` is true in the second case.
  void on_store_changed(bool is_state_new);
  // Records whether the standby's source cluster has a CORRUPT alarm, according to the standby's leader. An alarm that
  // this standby has raised there itself to stop writes does not count.
  void set_source_alarm(bool has_alarm) { has_source_alarm_ = has_alarm; }

  [[nodiscard]] Refusal withholds_keys() const override;
  net::Awaitable<void> wait_for_keys() override;
  [[nodiscard]] bool is_stale() const override;
  net::Awaitable<Refusal> catch_up() override;
  net::Awaitable<FromSource<kv::CommandResponse>> forward(const kv::Command* command, base::Flow flow) override;
  net::Awaitable<FromSource<kv::Lease>> lease_time(kv::LeaseId id) override;
  net::Awaitable<FromSource<std::vector<kv::LeaseId>>> leases() override;

  [[nodiscard]] Link& link() { return link_; }
  [[nodiscard]] const LagMeter& meter() const { return meter_; }
  // Returns why the last request for the current revision of the standby's source cluster failed, or an empty string if
  // it succeeded.
  [[nodiscard]] const std::string& link_problem() const { return link_problem_; }
  [[nodiscard]] bool lacks_users() const { return needs_login_ && !context_.store().auth().is_enabled(); }
  [[nodiscard]] const ForwardedCalls& forwarded() const { return forwarded_; }

 private:
  using Written = boost::system::result<kv::CommandResponse, api::Status>;

  [[nodiscard]] const kv::StandbyState& state() const { return context_.store().standby(); }
  // Returns true if the store holds data although this cluster has never been a standby. That is the case after a
  // restore from a backup.
  [[nodiscard]] bool is_restored() const {
    return state().phase == kv::StandbyPhase::none && !context_.store().is_blank();
  }
  [[nodiscard]] api::Status refusal(ClientCall call) const;
  net::Awaitable<Written> finish(const kv::Command* command, kv::CommandResponse response, base::Instant deadline);
  net::Awaitable<void> copy_effect(const kv::Command* command, const kv::CommandResponse* response);
  template <class T, class Ask>
  net::Awaitable<FromSource<T>> read(Ask ask);

  const MemberContext& context_;
  Link link_;
  LagMeter meter_;
  std::string link_problem_;
  net::Event is_question_wanted_;
  Waiters for_question_;
  Waiters for_revision_;
  ForwardedCalls forwarded_;
  std::size_t forwarding_count_ = 0;
  std::size_t forwarding_bytes_ = 0;
  Waiters for_memory_;
  bool needs_login_ = false;  // Whether the cluster that the standby replicates has auth enabled.
  bool has_source_alarm_ = false;
};

}  // namespace whitewater::standby
