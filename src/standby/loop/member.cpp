#include "standby/loop/member.hpp"

#include <boost/scope/scope_exit.hpp>

#include "kv/damage.hpp"
#include "net/race.hpp"
#include "service/damage.hpp"
#include "standby/comparison.hpp"
#include "standby/source/members.hpp"
#include "standby/source/requests.hpp"

namespace whitewater::standby {
namespace {

using OrderAction = status::StandbyOrder::Action;

constexpr base::Duration leadership_look_interval = base::milliseconds(10);
constexpr base::Duration listen_interval = base::seconds(2);
// The timeout for waiting on a change of the standby state. It exists only because every wait needs a deadline: there
// is nothing to do until the state changes.
constexpr base::Duration state_patience = base::seconds(3600);

api::Status refuse_order(std::string why) { return {api::GrpcCode::failed_precondition, std::move(why)}; }

api::Status refuse_compacted_page(kv::Revision revision) {
  return {api::GrpcCode::out_of_range,
          "a compaction has passed revision " + std::to_string(revision) + " during the comparison; run it again"};
}

status::SourceWriters aged(status::SourceWriters writers, base::Duration time) {
  if (writers.last) writers.last->ago_ms += base::whole_ms(time);
  for (status::SourceWriter& one : writers.recent) one.ago_ms += base::whole_ms(time);
  return writers;
}

// Converts the store's phase to the reported one. It uses a switch so that the compiler warns if a new phase is not
// handled.
status::StandbyPhase reported(kv::StandbyPhase phase) {
  switch (phase) {
    case kv::StandbyPhase::following:
      return status::StandbyPhase::following;
    case kv::StandbyPhase::holding:
      return status::StandbyPhase::holding;
    case kv::StandbyPhase::fenced:
      return status::StandbyPhase::fenced;
    case kv::StandbyPhase::undoing:
      return status::StandbyPhase::undoing;
    case kv::StandbyPhase::diverged:
      return status::StandbyPhase::diverged;
    case kv::StandbyPhase::forced:
      return status::StandbyPhase::forced;
    case kv::StandbyPhase::promoted:
      return status::StandbyPhase::promoted;
    case kv::StandbyPhase::none:
      break;
  }
  return status::StandbyPhase::none;
}

}  // namespace

Member::Member(MemberContext context)
    : context_(std::move(context)), forwarder_(context_), logged_phase_(context_.store().standby().phase) {
  if (has_source()) context_.replica.set_may_end(std::bind_front(&Member::may_end, this));
}

bool Member::may_end(kv::LeaseId lease, bool is_inherited) const {
  if (!guards_source(context_.store().standby())) return !is_restored();
  return leader_ != nullptr && leader_->may_end(lease, is_inherited);
}

net::Awaitable<void> Member::run() {
  net::TaskGroup tasks(context_.link.tasks.executor());
  tasks.spawn(lead());
  tasks.spawn(measure());
  tasks.spawn(poll_leader());
  co_await tasks.join();
}

void Member::on_revision() {
  const kv::Store& store = context_.store();
  const bool is_state_new = std::exchange(seen_state_, store.standby_version()) != seen_state_;
  if (!is_state_new && !store.standby().is_standby()) return;
  if (is_state_new) {
    for_state_.wake_all();
    log_state();
  }
  forwarder_.on_store_changed(is_state_new);
  if (leader_ != nullptr) leader_->on_store_changed(is_state_new);
}

void Member::log_state() {
  const kv::StandbyState& state = context_.store().standby();
  if (std::exchange(was_fenced_, !state.fences.empty()) != was_fenced_) {
    context_.sink.warn("standby", was_fenced_ ? "a standby has fenced this cluster: it takes no write any more"
                                              : "the fence is lifted: this cluster takes writes again");
  }
  if (state.is_loading || std::exchange(logged_phase_, state.phase) == state.phase) return;
  std::vector<base::LogField> fields{{"revision", static_cast<std::uint64_t>(context_.store().current_revision())}};
  if (state.phase != kv::StandbyPhase::following && !state.reason.empty()) fields.emplace_back("reason", state.reason);
  context_.sink.info("standby", "the phase is " + std::string(describe(state.phase)), std::move(fields));
}

bool Member::has_work_for_leader() const {
  return is_standby() || (has_source() && guards_source(context_.store().standby()));
}

net::Awaitable<void> Member::lead() {
  for (bool has_refused = false;;) {
    if (!has_work_for_leader()) {
      if (const status::StandbyReport own = report();
          own.phase == status::StandbyPhase::refused && !std::exchange(has_refused, true)) {
        context_.sink.error("standby", own.problem());
      }
      co_await for_state_.wait(Waiters::any_change, net::now() + state_patience);
      continue;
    }
    const base::Term term = context_.replica.node().term();
    if (context_.replica.replica().is_leader()) (void)co_await net::race(lead_term(term), until_deposed(term));
    co_await net::sleep_for(leadership_look_interval);
  }
}

// Runs the standby's LeaderLoop for one term. If the store is damaged the loop just ends, because the replica detects
// the damage itself and transfers the leadership.
net::Awaitable<bool> Member::lead_term(base::Term term) {
  WW_ASSERT_MSG(leader_ == nullptr, "the loop of an earlier term has ended");
  LeaderLoop loop(context_, term, forwarder_.forwarded(),
                  writers_ ? aged(writers_->second, net::now() - writers_->first) : status::SourceWriters());
  leader_ = &loop;
  const boost::scope::scope_exit deposed([this] { leader_ = nullptr; });
  try {
    co_await loop.run();
  } catch (const kv::StoreDamage&) {
    co_return false;
  }
  co_return true;
}

net::Awaitable<void> Member::until_deposed(base::Term term) {
  const runtime::ReplicaLoop& replica = context_.replica;
  while (replica.replica().is_leader() && replica.node().term() == term && !replica.is_store_damaged() &&
         has_work_for_leader()) {
    co_await net::sleep_for(leadership_look_interval);
  }
}

net::Awaitable<void> Member::measure() {
  while (true) {
    if (is_standby()) (void)co_await net::race(until_no_standby(), forwarder_.measure());
    forwarder_.link().disconnect();
    co_await for_state_.wait(Waiters::any_change, net::now() + state_patience);
  }
}

net::Awaitable<bool> Member::until_no_standby() {
  while (is_standby()) co_await for_state_.wait(Waiters::any_change, net::now() + listen_interval);
  co_return true;
}

// Saves what this member needs from the leader's status report in case it becomes the standby's next leader. It also
// removes `writers` from `leader`, because that field contains key names, which must not appear in the status that
// operators see.
void Member::take_memory(status::StandbyLeader& leader) {
  forwarder_.set_source_alarm(leader.has_source_alarm);
  if (leader.writers) writers_.emplace(net::now(), *std::exchange(leader.writers, {}));
  if (!leader.source_urls.empty()) *context_.link.advertised = std::exchange(leader.source_urls, {});
}

net::Awaitable<void> Member::poll_leader() {
  while (true) {
    auto told = has_work_for_leader() ? co_await ask_leader({.recalls = true}) : std::nullopt;
    leader_status_ = std::move(told);
    if (leader_status_) take_memory(*leader_status_);
    co_await for_state_.wait(Waiters::any_change,
                             net::now() + (has_work_for_leader() ? listen_interval : state_patience));
  }
}

net::Awaitable<std::optional<status::StandbyLeader>> Member::ask_leader(status::StandbyOrder order) {
  auto answer =
      co_await context_.rpc.call_leader(rpc::standby_order, &context_.replica.node(), encode(std::move(order))) &
      decode_leader;
  co_return answer ? std::optional(std::move(*answer)) : std::nullopt;
}

net::Awaitable<std::string> Member::answer(rpc::Request request) {
  if (request.bytes == rpc::reach.head()) {
    if (!has_source()) co_return std::string();
    co_return encode(co_await probe_source(&context_.link));
  }
  const auto question = decode_question(request.bytes);
  if (!question) co_return std::string();
  if (const auto* asked = std::get_if<ForwardedQuestion>(&*question))
    co_return encode(forwarder_.forwarded().answer(net::now(), *asked));
  co_return leader_ != nullptr ? encode(leader_->handle_admin_request(std::get<status::StandbyOrder>(*question)))
                               : std::string();
}

status::StandbyReport Member::report() const {
  const kv::Store& store = context_.store();
  const kv::StandbyState& state = store.standby();
  status::StandbyReport report{.phase = reported(state.phase), .is_fenced = !state.fences.empty()};
  if (state.phase == kv::StandbyPhase::none && has_source())
    report.phase = store.is_blank() ? status::StandbyPhase::starting : status::StandbyPhase::refused;
  if (state.is_loading && state.phase != kv::StandbyPhase::diverged) report.phase = status::StandbyPhase::loading;
  report.endpoints = describe(context_.link.source);
  report.revision = static_cast<std::uint64_t>(store.current_revision());
  if (state.source.cluster != 0) report.source_cluster = base::to_hex(state.source.cluster);
  report.restarts = state.restarts;
  report.restart_reason = state.load_reason;
  report.attempts = state.attempts;
  report.promoted_revision = static_cast<std::uint64_t>(state.revision);
  report.reason = state.reason;
  report.was_forced = state.was_forced();
  report.is_restored = is_restored();
  report.lacks_certificates = source_asks_certificates(context_.options) && context_.admits_strangers();
  report.is_open = report.lacks_certificates && context_.options.allow_open_standby;
  if (has_work_for_leader()) report.leader = leader_ != nullptr ? leader_->handle_admin_request({}) : leader_status_;
  if (!is_standby()) return report;
  const LagMeter& meter = forwarder_.meter();
  report.forwards = state.forwards;
  report.source_revision = static_cast<std::uint64_t>(meter.source_revision());
  if (const auto lag = meter.lag(net::now())) report.lag_ms = base::whole_ms(*lag);
  report.silence_ms = base::whole_ms(net::now() - meter.answered_at().value_or(started_));
  report.lacks_users = state.was_whole && forwarder_.lacks_users();
  report.link_problem = forwarder_.link_problem();
  return report;
}

net::Awaitable<Member::Json> Member::handle_admin_request(status::StandbyOrder order) {
  const OrderAction action = order.action;
  if (action != OrderAction::status && !is_standby()) {
    const status::StandbyReport own = report();
    co_return refuse_order(own.phase == status::StandbyPhase::refused ? own.problem() : summary_of(own));
  }
  if (action == OrderAction::verify) co_return co_await verify(std::move(order));
  if (action == OrderAction::forward || action == OrderAction::stop_forwarding) {
    if (auto refused = forwarder_.withholds_keys()) co_return refuse_order(std::move(refused->reason));
    const std::string step = kv::encode_step(kv::AllowForwarding{action == OrderAction::forward});
    if (auto refused = service::refusal_in(co_await context_.replica.write(net::now(), step)))
      co_return std::move(*refused);
    order = {};
  }
  // While --source-cert-file is set, a standby requires certificates from its own clients. The operator removes that
  // option after a promotion, which could leave this member open to clients without a certificate. Refuse the promotion
  // in that case, unless the operator has allowed it.
  const status::StandbyReport before = report();
  const bool would_open = before.lacks_certificates && !before.is_open;
  if (would_open &&
      (order.action == OrderAction::promote || (order.action == OrderAction::check && !order.only_compares)))
    co_return refuse_order(openness_of(before));
  const auto leader = has_work_for_leader() ? co_await ask_leader(order) : std::nullopt;
  if (leader && leader->is_pending) co_return api::Status{api::GrpcCode::unavailable, leader->refusal};
  if (!leader && order.action != OrderAction::status) co_return api::to_status(api::Error::leader_changed);
  if (leader && !leader->refusal.empty()) co_return refuse_order(leader->refusal);
  status::StandbyReport own = report();
  own.leader = leader;
  co_return status::encode_standby(own);
}

net::Awaitable<Member::Json> Member::verify(status::StandbyOrder order) {
  if (order.revision == 0) {
    if (auto refused = co_await forwarder_.catch_up()) {
      const std::string problem = report().problem();
      co_return refuse_order(!problem.empty() ? problem : refused->reason.empty() ? refused->message : refused->reason);
    }
  }
  co_await forwarder_.wait_for_keys();
  if (auto refused = forwarder_.withholds_keys()) co_return refuse_order(std::move(refused->reason));
  const kv::Store& store = context_.store();
  const kv::Revision revision =
      order.revision == 0 ? store.current_revision() : static_cast<kv::Revision>(order.revision);
  std::variant<kv::ErrorCode, OwnPage> own;
  try {
    own = read_own_page(store, revision, order.key);
  } catch (const kv::StoreDamage&) {
    co_return service::refuse_for_damage();
  }
  if (const auto* refused = std::get_if<kv::ErrorCode>(&own)) {
    co_return *refused == kv::ErrorCode::compacted ? refuse_compacted_page(revision) : api::to_status(*refused);
  }
  const OwnPage& page = std::get<OwnPage>(own);
  const auto source = co_await read_at_source(&forwarder_.link(), &page.request, net::now() + context_.request_timeout);
  if (source) co_return status::encode_page(compare_page(page, *source));
  if (source.error().status.code == api::GrpcCode::out_of_range) co_return refuse_compacted_page(revision);
  co_return refuse_order(source.error().text);
}

}  // namespace whitewater::standby
