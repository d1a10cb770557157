#include "standby/forwarding.hpp"

#include <algorithm>

#include "base/assert.hpp"

namespace whitewater::standby {
namespace {

constexpr std::size_t lag_samples_max = 4096;
constexpr base::Duration stale_after = base::seconds(5);

// Returns etcd's "no leader" error, because clients know that a request which fails with it has had no effect.
api::Status refuse_for_now(std::string reason) {
  api::Status refusal = api::to_status(api::Error::no_leader);
  refusal.reason = std::move(reason);
  return refusal;
}

bool has_changed_keys(const kv::ResponseOp& response) {
  if (const auto* erased = std::get_if<kv::DeleteRangeResponse>(&response.op)) return erased->deleted > 0;
  if (const auto* txn = std::get_if<kv::TxnResponse>(&response.op)) {
    return std::ranges::any_of(txn->responses, [](const kv::ResponseOp& one) { return has_changed_keys(one); });
  }
  return std::holds_alternative<kv::PutResponse>(response.op);
}

}  // namespace

// While the standby is being promoted, writes wait for the outcome because the source cluster is made to refuse them.
// The source still accepts lease renewals, so these are forwarded at once.
Route route_of(const kv::StandbyState& state, ClientCall call) {
  using enum kv::StandbyPhase;
  if (state.phase >= forced) return Route::own_cluster;
  if (!state.was_whole || state.phase == diverged) return Route::refused;
  if (call == ClientCall::read || (call == ClientCall::renewal && state.forwards)) return Route::source;
  if (state.phase != following) return Route::wait;
  return state.forwards ? Route::source : Route::refused;
}

api::Status refusal_of(const kv::StandbyState& state, ClientCall call) {
  if (state.phase == kv::StandbyPhase::diverged) {
    return {api::GrpcCode::failed_precondition,
            "etcdserver: this standby and its source have different histories; see `whitewater standby status`"};
  }
  if (!state.was_whole || state.is_loading) {
    return refuse_for_now("this standby has not loaded its source yet; `whitewater standby status` shows the progress");
  }
  if (state.phase == kv::StandbyPhase::following && !state.forwards && call != ClientCall::read) {
    return {api::GrpcCode::failed_precondition,
            "etcdserver: this cluster is a standby, which takes writes and lease calls only after `whitewater standby "
            "forward on`"};
  }
  return refuse_for_now("this standby cannot reach its source, or is being promoted; see `whitewater standby status`");
}

// During a promotion, the standby raises the CORRUPT alarm at its source cluster, which then refuses writes with
// `corrupt_cluster` instead of applying them. Such a write has had no effect, so it is retryable.
bool is_worth_repeating(const Failure& failure) {
  if (failure.kind != Failure::Kind::refused) return failure.kind == Failure::Kind::unreachable;
  return says(failure.status, api::Error::corrupt_cluster);
}

// A promoted standby has its source cluster's revisions only up to `state.revision`, and uses the higher numbers for
// its own writes. After a forced promotion, the source may have used those numbers too. So a source revision above
// `state.revision` never counts as applied, even if the store has reached that number (hazard S112).
Arrival arrival_of(const kv::Store& store, kv::Revision revision) {
  const kv::StandbyState& state = store.standby();
  if (state.phase >= kv::StandbyPhase::forced) return revision <= state.revision ? Arrival::applied : Arrival::unknown;
  if (state.phase == kv::StandbyPhase::diverged) return Arrival::unknown;
  const bool is_whole = state.was_whole && !state.is_loading;
  return is_whole && store.current_revision() >= revision ? Arrival::applied : Arrival::pending;
}

bool has_changed_keys(const kv::CommandResponse& response) {
  if (const auto* erased = std::get_if<kv::DeleteRangeResponse>(&response)) return erased->deleted > 0;
  if (const auto* txn = std::get_if<kv::TxnResponse>(&response)) {
    return std::ranges::any_of(txn->responses, [](const kv::ResponseOp& one) { return has_changed_keys(one); });
  }
  return std::holds_alternative<kv::PutResponse>(response);
}

kv::Revision revision_of(const kv::CommandResponse& response) {
  return std::visit(
      [](const auto& one) -> kv::Revision {
        if constexpr (requires { one.header_revision; }) return one.header_revision;
        return 0;
      },
      response);
}

void LagMeter::on_asked(base::Instant now) {
  ++asked_count_;
  asked_at_ = now;
}

void LagMeter::on_answer(base::Instant now, kv::Revision revision) {
  const std::uint64_t last_answered = unreached_.empty() ? reached_ : unreached_.back().question;
  WW_ASSERT_MSG(asked_count_ > last_answered, "each answer belongs to a new question");
  answered_at_ = now;
  source_revision_ = revision;
  Sample sample{asked_count_, asked_at_, revision};
  if (unreached_.size() == lag_samples_max) {
    sample.asked_at = unreached_.back().asked_at;
    unreached_.pop_back();
  }
  unreached_.push_back(sample);
}

void LagMeter::on_applied(base::Instant now, const kv::Store& store) {
  for (; !unreached_.empty() && arrival_of(store, unreached_.front().revision) == Arrival::applied;
       unreached_.pop_front()) {
    reached_ = unreached_.front().question;
    last_lag_ = now - unreached_.front().asked_at;
  }
}

std::optional<base::Duration> LagMeter::lag(base::Instant now) const {
  if (!answered_at_) return std::nullopt;
  return unreached_.empty() ? last_lag_ : std::max(last_lag_, now - unreached_.front().asked_at);
}

bool LagMeter::is_stale(base::Instant now) const {
  if (!answered_at_ || now - *answered_at_ > stale_after) return true;
  return !unreached_.empty() && *lag(now) > stale_after;
}

}  // namespace whitewater::standby
