// The part of LeaderFsm that promotes a standby at the operator's request, so that it takes over from the cluster that
// it replicates. It also rolls back a failed attempt.
#include <fmt/format.h>

#include <algorithm>

#include "base/assert.hpp"
#include "kv/leases.hpp"
#include "standby/leader_fsm.hpp"

namespace whitewater::standby {
namespace {

using kv::StandbyPhase;

constexpr base::Duration check_lifetime = base::seconds(10);

action::Propose change_phase(StandbyPhase phase, kv::Revision revision = 0, std::string reason = {}) {
  return {{kv::encode_step(kv::ChangePhase{phase, revision, std::move(reason)})}};
}

}  // namespace

LeaderFsm::Refusal LeaderFsm::refusal_to_promote(const kv::StandbyState& state) {
  if (state.phase == StandbyPhase::diverged) return state.reason;
  if (!state.is_standby()) return "this cluster does not follow a source; see `whitewater standby status`";
  if (state.is_loading) return "the standby is still loading; `whitewater standby status` shows the progress";
  if (state.phase != StandbyPhase::following) return "a promotion is under way, or is being undone";
  if (state.attempts >= attempts_max - 1) return "this standby has used up its fences; start a new one";
  return std::nullopt;
}

LeaderFsm::Refusal LeaderFsm::promote(base::Instant now, const kv::Store& store, const status::StandbyOrder& order) {
  if (auto refused = refusal_to_promote(store.standby())) return refused;
  const bool is_fresh =
      check_.order.ticket == order.ticket && check_.has_ended && now - check_.ended_at < check_lifetime;
  if (!is_fresh) return "the check is too old, or the standby has another leader; run the command again";
  if (check_.order.only_compares || !check_.obstacles.empty() ||
      (!order.accepts_clients && !check_.other_clients.empty()))
    return "the check has not passed";
  promote_until_ = now + options_.promote_limit;
  check_ = {};
  return std::nullopt;
}

ForceVerdict LeaderFsm::judge_force(base::Instant now, const kv::Store& store, bool is_confirmed) {
  const kv::StandbyState& state = store.standby();
  if (!state.is_standby()) return {*refusal_to_promote(state)};
  if (!state.was_whole) return {"the standby has never loaded the whole source, so it has nothing to serve"};
  const bool is_diverged = state.phase == StandbyPhase::diverged;
  ForceVerdict verdict = contact_.judge_force(now, !is_diverged, is_confirmed);
  if (is_diverged) verdict.caveats.emplace_back("the source has another history, so it gets no fence if it comes back");
  return verdict;
}

std::string LeaderFsm::what_may_be_missing(base::Instant now, const kv::Store& store) const {
  const kv::Revision current = store.current_revision();
  std::string text = fmt::format("every write that the source took after revision {}", current);
  if (last_sighting_) {
    text += fmt::format(" (it was at {} when it last answered, {} s ago)", last_sighting_->first,
                        (now - last_sighting_->second) / base::seconds(1));
  }
  text += ", and its last changes of leases and users";
  if (store.standby().is_loading) text += ". A load was interrupted: the keys are a mix of several revisions";
  const auto without_ttl =
      std::ranges::count_if(store.leases().all(), [](const auto& lease) { return kv::lacks_ttl(lease.second.lease); });
  if (without_ttl > 0) text += fmt::format(". Leases whose TTL is not known get an hour: {}", without_ttl);
  return text;
}

// Returns the next step of the standby's promotion, if any. Each change of StandbyPhase is committed to the standby's
// log before the matching request goes to the source cluster, so that a new leader can finish or undo the attempt
// (hazard S109).
LeaderFsm::Step LeaderFsm::go_on_promoting(base::Instant now, const kv::Store& store) {
  const kv::StandbyState& state = store.standby();
  if (attempt_.number != state.attempts) {
    attempt_ = {state.attempts, now + options_.promote_limit};
    round_.reset();
    retry_at_ = now;
  }
  if (now < std::exchange(force_until_, {}) && judge_force(now, store, is_force_confirmed_).refusal.empty()) {
    return change_phase(StandbyPhase::forced, 0, what_may_be_missing(now, store));
  }
  if (state.is_loading) return std::nullopt;
  // Drop the operator's request to promote the standby if it could not start before its deadline, for example during a
  // snapshot download. The operator's command waits only for a limited time and then reports that nothing has changed,
  // so the promotion must not start later.
  const bool is_ordered = now < std::exchange(promote_until_, {});
  if (is_ordered && state.phase == StandbyPhase::following) return change_phase(StandbyPhase::holding);
  if (state.phase == StandbyPhase::undoing) {
    if (attempt_.is_lifted) return change_phase(StandbyPhase::following);
    return now < retry_at_ ? Action(action::Wait{retry_at_}) : action::LiftFence{own_fence()};
  }
  if (!state.is_promoting()) return std::nullopt;
  if (attempt_.failure.empty() && now >= attempt_.give_up_at) {
    attempt_.failure = problem_.empty() ? "it took too long" : problem_;
  }
  if (!attempt_.failure.empty()) return change_phase(StandbyPhase::undoing, 0, attempt_.failure);
  if (!attempt_.is_fenced) return now < retry_at_ ? Action(action::Wait{retry_at_}) : action::Fence{own_fence()};
  return state.phase == StandbyPhase::holding ? Step(change_phase(StandbyPhase::fenced)) : std::nullopt;
}

LeaderFsm::Step LeaderFsm::end_round(base::Instant now, const kv::Store& store) {
  Step step;
  if (round_->purpose == Purpose::promotion) {
    step = end_promotion_round(store);
  } else if (round_->purpose != Purpose::poll && is_checking() && !check_.order.only_compares &&
             (round_->purpose == Purpose::check_end) == check_.observed_from.has_value()) {
    end_check_round(now, store);
  }
  round_.reset();
  return step;
}

// Completes the standby's promotion if nothing stands in its way. The standby has made its source cluster read-only
// with a CORRUPT alarm, and has then polled the source once more. `round_->view` therefore holds the source's final
// state.
//
// The promotion fails if that poll shows another CORRUPT alarm too. This keeps two standbys from both taking over from
// the same source (hazard S110).
LeaderFsm::Step LeaderFsm::end_promotion_round(const kv::Store& store) {
  const SourceView& view = round_->view;
  if (alarm_) attempt_.failure = describe_alarm(*alarm_);
  if (std::ranges::count(view.corrupt_alarms, own_fence()) == 0) attempt_.failure = "somebody has lifted the fence";
  if (!attempt_.failure.empty() || !round_->is_drained || store.standby().phase != StandbyPhase::fenced)
    return std::nullopt;
  WW_ASSERT_MSG(attempt_.is_fenced, "this leader has seen the source refuse a write");
  WW_ASSERT_MSG(store.current_revision() >= view.revision, "the store has the source's last revision");
  return change_phase(StandbyPhase::promoted, view.revision);
}

}  // namespace whitewater::standby
