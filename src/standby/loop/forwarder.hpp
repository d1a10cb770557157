// Forwarder: serves the clients of one member of a standby by the rules of forwarding.hpp, over a link of its own. It also
// measures how far this member is behind. The replica's thread.
#pragma once

#include "kv/auth_table.hpp"
#include "service/standby.hpp"
#include "standby/forwarded_calls.hpp"
#include "standby/forwarding.hpp"
#include "standby/loop/context.hpp"

namespace whitewater::standby {

class Forwarder final : public service::Standby {
 public:
  // `context` outlives it.
  explicit Forwarder(const MemberContext& context);

  // Asks the source for its revision, for reads and for the lag. Until it is cancelled.
  net::Awaitable<void> measure();
  // The store has a new revision, or another state as a standby.
  void on_store_changed(bool is_state_new);
  // As the leader has last said.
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
  // Why the last question has failed; empty: it has not.
  [[nodiscard]] const std::string& link_problem() const { return link_problem_; }
  [[nodiscard]] bool lacks_users() const { return needs_login_ && !context_.store().auth().is_enabled(); }
  [[nodiscard]] const ForwardedCalls& forwarded() const { return forwarded_; }

 private:
  using Written = boost::system::result<kv::CommandResponse, api::Status>;

  [[nodiscard]] const kv::StandbyState& state() const { return context_.store().standby(); }
  // Its data is not what a load has brought.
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
  bool needs_login_ = false;  // the source has auth enabled
  bool has_source_alarm_ = false;
};

}  // namespace whitewater::standby
