#include "standby/leader_fsm.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/assert.hpp"
#include "kv/leases.hpp"

namespace whitewater::standby {
namespace {

using kv::StandbyPhase;

constexpr base::Duration idle_time = base::seconds(1);
constexpr base::Duration retry_pause_min = base::milliseconds(20);
constexpr base::Duration retry_pause_max = base::milliseconds(500);
// A snapshot is much work for the source.
constexpr base::Duration load_pause_min = base::seconds(1);
constexpr base::Duration load_pause_max = base::seconds(60);
// So is a long list of leases.
constexpr base::Duration poll_time_per_lease = base::microseconds(50);
constexpr int polls_per_thorough = 10;
// Of the leases whose TTL is known, in one poll.
constexpr std::size_t first_times_max = 256;

const Failure no_room{Failure::Kind::local,
                      "the standby's store has no room, so it does not follow; `whitewater doctor` tells what is full"};

}  // namespace

LeaderFsm::LeaderFsm(LeaderOptions options)
    : options_(options),
      backoff_(retry_pause_min, retry_pause_max),
      watch_backoff_(retry_pause_min, idle_time),
      load_backoff_(load_pause_min, load_pause_max) {}

Errand LeaderFsm::next(base::Instant now, const kv::Store& store, bool has_room) {
  Errand errand = decide(now, store, has_room);
  check_errand(errand, store);
  errand_ = std::holds_alternative<errand::Propose>(errand) ? errand::Propose{} : errand;
  if (std::holds_alternative<errand::StopWatch>(errand)) is_watching_ = is_settled_ = false;
  if (std::holds_alternative<errand::Settle>(errand)) is_settled_ = true;
  if (std::holds_alternative<errand::StartWatch>(errand)) {
    is_watching_ = true;
    watched_from_ = store.current_revision();
    watch_progress_ = {watched_from_, now};
  }
  return errand;
}

void LeaderFsm::check_errand(const Errand& errand, const kv::Store& store) const {
  const kv::StandbyState& state = store.standby();
  const std::uint64_t current_fence = fence_id(options_.cluster, state.attempts);
  if (const auto* fence = std::get_if<errand::Fence>(&errand)) {
    WW_ASSERT_MSG(state.is_promoting() || state.phase == StandbyPhase::forced,
                  "the log has a promotion before its fence");
    WW_ASSERT_MSG(fence->id == current_fence, "a successor can tell the fence's id from the store");
  } else if (const auto* lift = std::get_if<errand::LiftFence>(&errand)) {
    WW_ASSERT_MSG(attempt_of(options_.cluster, lift->id).has_value(), "a standby lifts only its own fences");
    WW_ASSERT_MSG(state.phase < StandbyPhase::forced, "a promoted cluster leaves its source fenced");
    WW_ASSERT_MSG(!state.is_promoting() || lift->id != current_fence,
                  "a promotion is undone before its fence is lifted");
  } else if (std::holds_alternative<errand::Load>(errand) || std::holds_alternative<errand::StartWatch>(errand)) {
    WW_ASSERT_MSG(is_settled_ && !is_watching_, "one load or watch at a time writes the keys");
    WW_ASSERT_MSG(state.is_standby() || store.is_blank(), "a cluster's own data is never overwritten");
    WW_ASSERT_MSG(state.phase != StandbyPhase::diverged, "a diverged standby may hold the only copy");
  } else if (std::holds_alternative<errand::Propose>(errand)) {
    WW_ASSERT_MSG(is_settled_, "the store shows what earlier leaders have proposed");
  }
}

Errand LeaderFsm::decide(base::Instant now, const kv::Store& store, bool has_room) {
  const kv::StandbyState& state = store.standby();
  const bool may_watch = state.is_standby() && state.phase != StandbyPhase::diverged && loss_.empty() && has_room;
  if (is_watching_ && (!is_settled_ || !may_watch)) return errand::StopWatch{};
  if (!is_settled_) return now < retry_at_ ? Errand(errand::Wait{retry_at_}) : errand::Settle{};
  if (!planned_.empty()) return errand::Propose{std::exchange(planned_, {})};
  if (Step step = go_on_promoting(now, store)) return std::move(*step);
  const bool has_own_data = state.phase == StandbyPhase::none && !store.is_blank();
  if (has_own_data || state.phase == StandbyPhase::diverged || state.phase == StandbyPhase::promoted) {
    problem_.clear();
    if (is_checking()) end_check(now, "this cluster does not follow a source any more");
    return errand::Wait{now + idle_time};
  }
  while (round_) {
    if (Step step = go_on_with_round(now, store, has_room)) return std::move(*step);
  }
  if (!attempt_.failure.empty() && state.is_promoting() && !state.is_loading) return errand::Wait{now};
  if (Step step = go_on_checking(now)) return std::move(*step);
  return begin_round(now, store);
}

Errand LeaderFsm::begin_round(base::Instant now, const kv::Store& store) {
  const kv::StandbyState& state = store.standby();
  const std::optional<base::Instant>& observe_until = check_progress_.observe_until;
  const bool is_observing = is_checking() && observe_until;
  purpose_ = Purpose::poll;
  if (is_checking() && !is_observing) purpose_ = Purpose::check_begin;
  if (is_observing && now >= *observe_until) purpose_ = Purpose::check_end;
  if (state.phase == StandbyPhase::fenced && attempt_.is_fenced) purpose_ = Purpose::promotion;
  base::Instant due = purpose_ != Purpose::poll ? now : is_observing ? std::min(poll_at_, *observe_until) : poll_at_;
  due = std::max(due, retry_at_);
  if (now < due) return errand::Wait{due};
  const bool is_thorough = purpose_ != Purpose::poll || now >= thorough_at_;
  if (is_thorough) thorough_at_ = now + polls_per_thorough * options_.poll_interval;
  // A lease that a member notes meanwhile may be younger than the source's list.
  leases_before_look_.clear();
  for (const auto& [id, entry] : store.leases().all()) leases_before_look_.push_back(id);
  return errand::Look{store.compact_revision(), is_thorough};
}

LeaderFsm::Step LeaderFsm::go_on_with_round(base::Instant now, const kv::Store& store, bool has_room) {
  using Stage = Round::Stage;
  const kv::StandbyState& state = store.standby();
  const Stage stage = round_->stage;
  if (stage == Stage::looked) {
    if (state.phase == StandbyPhase::forced) return errand::Fence{own_fence()};
    if (Step step = lift_old_fence(state)) return step;
    const bool needs_load = state.phase == StandbyPhase::none || !loss_.empty() || (state.is_loading && !is_watching_);
    return needs_load ? load(now, store, has_room) : drain(now, store, has_room);
  }
  if (stage == Stage::ends) return end_round(now, store);
  round_->stage = static_cast<Stage>(static_cast<int>(stage) + 1);
  if (stage == Stage::asks_leases) return ask_leases(store);
  return stage == Stage::copies_leases ? copy_leases(store) : copy_users(now, store);
}

// A fence may reach the source after its attempt was undone. No attempt that this store knows as undone is ever promoted, so
// even a leader that has been deposed may lift it (hazard S108).
LeaderFsm::Step LeaderFsm::lift_old_fence(const kv::StandbyState& state) {
  std::vector<std::uint64_t>& alarms = round_->view.corrupt_alarms;
  const auto old = std::ranges::find_if(alarms, [&](std::uint64_t alarm) {
    const auto attempt = attempt_of(options_.cluster, alarm);
    return attempt && *attempt + (state.is_promoting() ? 1 : 0) <= state.attempts;
  });
  if (old == alarms.end()) return std::nullopt;
  const errand::LiftFence lift{*old};
  alarms.erase(old);
  return lift;
}

std::optional<std::uint64_t> LeaderFsm::foreign_alarm() const {
  for (const std::uint64_t alarm : round_->view.corrupt_alarms) {
    if (!attempt_of(options_.cluster, alarm)) return alarm;
  }
  return std::nullopt;
}

LeaderFsm::Step LeaderFsm::load(base::Instant now, const kv::Store& store, bool has_room) {
  const kv::StandbyState& state = store.standby();
  const Sighting sighting = round_->view.sighting;
  const auto alarm = foreign_alarm();
  round_.reset();
  if (is_checking()) end_check(now, "the standby has to load the source's snapshot again: " + loss_);
  if (state.is_promoting() && !state.is_loading) {
    attempt_.failure = loss_;
  } else if (alarm) {
    set_problem(fmt::format(
        "the source has the alarm CORRUPT for {:x}: its keys may be wrong, or another standby has taken over from it. "
        "No snapshot is loaded until `etcdctl alarm disarm` there",
        *alarm));
  } else if (!has_room) {
    set_problem(no_room.text);
  } else if (now >= load_at_) {
    set_problem({});
    notices_.push_back({loss_.empty() ? base::LogLevel::info : base::LogLevel::warn,
                        "standby",
                        loss_.empty() ? "loading the source's snapshot" : "starting again from a snapshot: " + loss_,
                        {}});
    return errand::Load{{sighting.cluster, sighting.index.value_or(0), 0}, loss_};
  }
  return std::nullopt;
}

LeaderFsm::Step LeaderFsm::drain(base::Instant now, const kv::Store& store, bool has_room) {
  if (!is_watching_ && has_room) return errand::StartWatch{};
  const kv::Revision current = store.current_revision();
  const bool is_drained = current >= round_->view.revision && !store.standby().is_loading;
  if (is_drained || current != watch_progress_.first) watch_progress_ = {current, now};
  if (is_watching_ && now - watch_progress_.second > options_.stall_limit) {
    loss_ = fmt::format("the source is at revision {}, and its watch is silent at {}", round_->view.revision, current);
    return errand::StopWatch{};
  }
  if (!is_drained && now < round_->drain_until) return errand::Wait{round_->drain_until, round_->view.revision};
  round_->is_drained = is_drained;
  round_->stage = store.standby().is_loading ? Round::Stage::ends : Round::Stage::asks_leases;
  // A watch that fails each time has begun with the same problem.
  const bool has_moved = is_drained || current != watched_from_;
  if (has_moved || !has_room) set_problem(has_room ? fetch_problem_ : no_room.text);
  if (is_drained) watch_backoff_.reset();
  if (is_drained && now > load_at_ + load_pause_max) load_backoff_.reset();
  return std::nullopt;
}

// A check asks for all, because the id of a lease may have been granted again with another TTL.
LeaderFsm::Step LeaderFsm::ask_leases(const kv::Store& store) {
  const Purpose purpose = round_->purpose;
  errand::AskLeases ask;
  std::size_t first_times = 0;
  for (const kv::LeaseId id : round_->view.leases) {
    const kv::LeaseTable::Entry* entry = store.leases().find(id);
    const bool wants_first_time =
        !other_clients_.knows(id) &&
        (purpose == Purpose::check_begin || (purpose == Purpose::poll && first_times++ < first_times_max));
    const bool lacks_ttl = entry == nullptr || kv::lacks_ttl(entry->lease);
    if (lacks_ttl || wants_first_time || purpose == Purpose::check_end) ask.ids.push_back(id);
  }
  return ask.ids.empty() ? Step() : ask;
}

// A lease is removed only once the watch has brought the deletion of its keys.
LeaderFsm::Step LeaderFsm::copy_leases(const kv::Store& store) const {
  const SourceView& view = round_->view;
  kv::MirrorTables changes;
  for (const LeaseTime& time : round_->times) {
    const kv::Lease lease{.id = time.id, .ttl_seconds = time.ttl_seconds};
    const kv::LeaseTable::Entry* entry = store.leases().find(time.id);
    if (time.ttl_seconds > 0 && (entry == nullptr || entry->lease != lease))
      changes.set.push_back(encode_record(lease));
  }
  for (const kv::LeaseId id : round_->is_drained ? round_->ended_leases : std::vector<kv::LeaseId>()) {
    const kv::LeaseTable::Entry* entry = store.leases().find(id);
    if (entry != nullptr && entry->keys.empty()) changes.removed.push_back(encode_record(entry->lease));
  }
  errand::Propose propose{table_steps(changes)};
  if (view.compacted > store.compact_revision() && view.compacted <= store.current_revision()) {
    propose.commands.push_back(kv::encode_step(kv::MirrorCompaction{view.compacted}));
  }
  return propose.commands.empty() ? Step() : propose;
}

// etcd 3.4 shows no change of a password, so a check fetches them in any case.
LeaderFsm::Step LeaderFsm::copy_users(base::Instant now, const kv::Store& store) {
  const std::optional<SourceUsers>& users = round_->view.users;
  if (!users) return std::nullopt;
  const bool may_hide_change =
      round_->purpose == Purpose::check_begin && !users->revision && !users->roles_of_users.empty();
  if (!may_hide_change && (shows_same_users(*users, store.auth()) || users == fetched_users_)) {
    fetch_problem_.clear();
    return std::nullopt;
  }
  if (round_->purpose == Purpose::promotion) {
    attempt_.failure = "users or roles have just changed at the source";
    return std::nullopt;
  }
  return round_->purpose != Purpose::poll || now >= load_at_ ? Step(errand::FetchUsers{}) : std::nullopt;
}

void LeaderFsm::on_done(base::Instant now, const kv::Store& store, ErrandResult result) {
  if (!result) return on_failure(now, store, result.error());
  if (auto* view = std::get_if<SourceView>(&*result)) return on_view(now, std::move(*view));
  if (const auto* users = std::get_if<FetchedUsers>(&*result)) return on_users(now, store, *users);
  if (auto* times = std::get_if<std::vector<LeaseTime>>(&*result)) {
    other_clients_.on_times(*times);
    if (round_) round_->times = std::move(*times);
  } else if (const auto* answers = std::get_if<std::vector<ForwardedAnswer>>(&*result)) {
    if (!check_progress_.question) return;
    check_.other_clients = other_clients_.findings(check_progress_.ask_at, store, *check_progress_.question, *answers);
    end_check(now);
  } else if (std::holds_alternative<errand::Load>(errand_)) {
    loss_.clear();
    poll_at_ = now;
    load_at_ = now + load_backoff_.take_wait();
    notices_.push_back({base::LogLevel::info,
                        "standby",
                        "the snapshot is loaded",
                        {{"revision", static_cast<std::uint64_t>(store.current_revision())}}});
  } else if (std::holds_alternative<errand::Fence>(errand_)) {
    attempt_.is_fenced = true;
    round_.reset();
  } else if (const auto* lift = std::get_if<errand::LiftFence>(&errand_)) {
    attempt_.is_lifted |= lift->id == own_fence();
  }
}

void LeaderFsm::on_source_answer() {
  has_source_answered_ = true;
  silent_since_.reset();
}

void LeaderFsm::on_view(base::Instant now, SourceView view) {
  WW_ASSERT(std::holds_alternative<errand::Look>(errand_));
  WW_ASSERT(std::ranges::is_sorted(view.leases));
  backoff_.reset();
  on_source_answer();
  last_sighting_ = {view.revision, now};
  source_version_ = view.version;
  other_clients_.on_view(view);
  poll_at_ = now + options_.poll_interval + poll_time_per_lease * static_cast<std::int64_t>(view.leases.size());
  const base::Instant drain_until = purpose_ == Purpose::promotion ? attempt_.give_up_at : now + options_.poll_interval;
  std::erase_if(leases_before_look_, [&](kv::LeaseId id) { return std::ranges::binary_search(view.leases, id); });
  round_ = Round{purpose_, std::move(view), drain_until, std::move(leases_before_look_)};
}

void LeaderFsm::on_users(base::Instant now, const kv::Store& store, const FetchedUsers& users) {
  kv::MirrorTables changes;
  const auto changed = add_user_changes(users_of(store.auth()), users.tables, users.token_key, changes);
  if (!changed) return on_failure(now, store, changed.error());
  fetch_problem_.clear();
  planned_ = table_steps(changes);
  if (round_) fetched_users_ = round_->view.users;
  if (!planned_.empty()) notices_.push_back({base::LogLevel::info, "standby", "copying changed users and roles", {}});
}

void LeaderFsm::on_failure(base::Instant now, const kv::Store& store, const Failure& failure) {
  using Kind = Failure::Kind;
  const kv::StandbyState& state = store.standby();
  const bool has_saved =
      std::holds_alternative<errand::Load>(errand_) || std::holds_alternative<errand::FetchUsers>(errand_);
  round_.reset();
  retry_at_ = poll_at_ = now + backoff_.take_wait();
  if (has_saved) load_at_ = now + load_backoff_.take_wait();
  if (std::holds_alternative<errand::FetchUsers>(errand_)) fetch_problem_ = failure.text;
  if (std::holds_alternative<errand::Propose>(errand_)) fetched_users_.reset();
  if (std::holds_alternative<errand::Load>(errand_) || failure.kind == Kind::local) is_settled_ = false;
  if (failure.kind == Kind::out_of_step) return;
  const bool may_pass = failure.kind == Kind::unreachable || failure.kind == Kind::unknown;
  if (failure.kind == Kind::refused) on_source_answer();
  if ((may_pass || failure.kind == Kind::foreign) && !silent_since_) silent_since_ = now;
  set_problem(failure.text);
  if (is_checking()) end_check(now, failure.text);
  if (state.is_promoting() && !may_pass) attempt_.failure = failure.text;
  if (failure.kind != Kind::restored) return;
  const StandbyPhase phase = state.is_standby() ? StandbyPhase::diverged : StandbyPhase::promoted;
  planned_ = {kv::encode_step(kv::ChangePhase{phase, 0, state.is_standby() ? failure.text : ""})};
}

void LeaderFsm::on_watch_end(base::Instant now, const WatchEnd& end) {
  WW_ASSERT(is_watching_);
  is_watching_ = is_settled_ = false;
  retry_at_ = poll_at_ = now + watch_backoff_.take_wait();
  if (round_ && round_->stage == Round::Stage::looked) round_.reset();
  if (const auto* loss = std::get_if<Loss>(&end)) {
    loss_ = loss->reason;
  } else if (const auto& failure = std::get<Failure>(end); failure.kind != Failure::Kind::out_of_step) {
    set_problem(failure.text);
  }
}

void LeaderFsm::set_problem(const std::string& problem) {
  if (std::exchange(problem_, problem) == problem) return;
  if (!problem.empty()) notices_.push_back({base::LogLevel::warn, "standby", problem, {}});
}

}  // namespace whitewater::standby
