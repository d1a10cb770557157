#include "standby/guard_fsm.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "kv/leases.hpp"

namespace whitewater::standby {
namespace {

using Contact = KeptLeases::Contact;

// How often a promoted standby checks that its former source cluster still has the CORRUPT alarm that blocks writes. If
// somebody clears the alarm, the source can accept writes for this long.
constexpr base::Duration fence_look_interval = base::milliseconds(200);
constexpr base::Duration sample_interval = base::seconds(1);

}  // namespace

bool guards_source(const kv::StandbyState& state) {
  const kv::Promotion promotion = state.promotion();
  return promotion != kv::Promotion::none && promotion != kv::Promotion::forced_from_diverged;
}

Action GuardFsm::next(base::Instant now, const kv::Store& store) {
  const kv::StandbyState& state = store.standby();
  const std::uint64_t id = fence_id(cluster_, state.attempts);
  if (state.phase == kv::StandbyPhase::forced && (has_other_history_ || fence_ == Fence::raised)) {
    const std::string reason = has_other_history_ ? "" : kv::encode_forced_then_fenced(state.reason);
    return action::Propose{{kv::encode_step(kv::ChangePhase{kv::StandbyPhase::promoted, 0, reason})}};
  }
  if (has_other_history_) kept_.set_contact(now, Contact::gone);
  if (has_other_history_) return action::Wait{now + sample_interval};
  if (fence_ == Fence::missing && !failure_) return action::Fence{id};
  if (now >= look_at_) {
    look_at_ = now + fence_look_interval;
    return action::LookAtFence{id, !has_list_, now >= sample_at_};
  }
  if (!to_ask_.empty()) return action::AskLeases::take_from(to_ask_);
  action::AskMembers ask;
  holders_.ask(ask.question);
  return ask.question.leases.empty() ? Action(action::Wait{look_at_}) : ask;
}

void GuardFsm::on_view(base::Instant now, const kv::Store& store, const FenceView& view) {
  const bool is_forced = store.standby().phase == kv::StandbyPhase::forced;
  failure_.reset();
  look_at_ = now + fence_look_interval;
  kept_.set_contact(now, Contact::answers);
  source_revision_ = view.revision;
  if (!view.is_fenced && !is_forced && fence_ != Fence::missing) {
    ++lifted_count_;
    notices_.push_back({base::LogLevel::error,
                        "standby",
                        "somebody has lifted the source's fence; raising it again",
                        {{"source_revision", static_cast<std::uint64_t>(view.revision)}}});
  }
  fence_ = view.is_fenced && !is_forced ? Fence::raised : Fence::missing;
  if (view.leases) {
    holders_.on_list(now, store, *view.leases);
    lease_count_ = view.leases->size();
    has_list_ = true;
  }
  if (!to_ask_.empty()) return;
  to_ask_ = kept_.take_questions(now);
  if (now < sample_at_) return;
  sample_at_ = now + sample_interval + poll_time_per_lease * static_cast<std::int64_t>(lease_count_);
  holders_.on_term(view.term);
  std::ranges::copy(holders_.due(now), std::back_inserter(to_ask_));
}

void GuardFsm::on_fenced() {
  fence_ = Fence::raised;
  has_list_ = false;
}

void GuardFsm::on_failure(base::Instant now, const Failure& failure, bool is_gone) {
  has_other_history_ |= failure.kind == Failure::Kind::restored && failure_ && failure_->kind == failure.kind;
  failure_ = failure;
  to_ask_.clear();
  kept_.set_contact(now, is_gone || has_other_history_ ? Contact::gone : Contact::cut_off);
  if (is_source_gone() && !std::exchange(has_told_gone_, true))
    notices_.push_back({base::LogLevel::info, "standby", "the source is gone; remove source_endpoints", {}});
}

// A promoted standby normally does not revoke an expired lease that a client may still renew at the former source
// cluster. After a forced promotion, the operator has made sure that the source is stopped. So if the source does not
// respond then, expired leases are revoked at once.
bool GuardFsm::may_end(base::Instant now, const kv::Store& store, kv::LeaseId lease, bool is_inherited) {
  if (store.standby().phase == kv::StandbyPhase::forced && kept_.contact() != Contact::answers) return true;
  if (has_list_ && !holders_.is_listed(lease)) return true;
  return kept_.may_end(now, store.leases().find(lease)->lease, is_inherited);
}

std::string GuardFsm::describe_source(const kv::StandbyState& state) const {
  if (has_other_history_)
    return "a cluster with another history answers in its place, and is left alone; remove source_endpoints";
  if (is_source_gone()) return "the source is gone; remove source_endpoints";
  if (failure_)
    return "the fence cannot be watched: " + failure_->text + ". If the source is stopped, remove source_endpoints";
  if (fence_ != Fence::raised) return "the fence has not been seen yet";
  if (!state.was_forced() || source_revision_ <= state.revision) return "the source is fenced, and still runs; stop it";
  return fmt::format(
      "the source is fenced, and still runs. It has the missing revisions {} to {}; save what you need, and stop it",
      state.revision + 1, source_revision_);
}

std::string GuardFsm::problem(base::Instant now, const kv::Store& store) const {
  if (is_source_gone()) return {};
  const kv::StandbyState& state = store.standby();
  std::vector<std::string> problems;
  if (fence_ == Fence::missing && failure_)
    problems.push_back("the source takes writes, and cannot be fenced: " + failure_->text);
  if (lifted_count_ > 0) {
    problems.push_back(fmt::format(
        "somebody has lifted the source's fence (times: {}), and this cluster raises it again. Stop the source",
        lifted_count_));
  }
  if (!state.was_forced() && source_revision_ > state.revision) {
    problems.push_back(
        fmt::format("the source has changed after the promotion, and this cluster lacks its revisions {0} to {1}. "
                    "`etcdctl watch --prefix '' --rev {0}` there shows them",
                    state.revision + 1, source_revision_));
  }
  const std::vector<kv::LeaseId> held = holders_.held_at_source();
  const auto ended = std::ranges::count_if(held, [&](kv::LeaseId id) { return store.leases().find(id) == nullptr; });
  if (ended > 0) {
    problems.push_back(fmt::format(
        "leases that have ended here are renewed at the source: {}. Their locks may have two holders. Stop the source now",
        ended));
  } else if (!held.empty()) {
    problems.push_back(
        fmt::format("clients still renew leases at the source: {}. They keep their locks here too. Move or stop them",
                    held.size()));
  }
  const std::size_t kept = kept_.count(now);
  if (failure_ && (kept > 0 || failure_->kind == Failure::Kind::refused)) problems.push_back(describe_source(state));
  if (failure_ && kept > 0)
    problems.push_back(
        fmt::format("leases that have run out are kept, because their holders may renew them at the source: {}", kept));
  return fmt::format("{}", fmt::join(problems, ". Also, "));
}

}  // namespace whitewater::standby
