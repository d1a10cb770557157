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
// The minimum backoff between two snapshot downloads. It is long because a snapshot is expensive for the cluster that
// sends it.
constexpr base::Duration load_pause_min = base::seconds(1);
constexpr base::Duration load_pause_max = base::seconds(60);
constexpr int polls_per_thorough = 10;
// How long requests to the standby's source cluster may fail with retryable errors before the standby reports that it
// cannot be promoted. The time covers a slow response or a leader election in that cluster.
constexpr base::Duration check_patience = base::seconds(10);

const Failure no_room{Failure::Kind::local,
                      "the standby's store has no room, so it does not follow; `whitewater doctor` tells what is full"};

}  // namespace

LeaderFsm::LeaderFsm(LeaderOptions options, base::Instant now, const status::SourceWriters& earlier)
    : options_(options),
      backoff_(retry_pause_min, retry_pause_max),
      watch_backoff_(retry_pause_min, idle_time),
      load_backoff_(load_pause_min, load_pause_max) {
  census_.writers.begin(now, earlier);
}

Action LeaderFsm::next(base::Instant now, const kv::Store& store, bool has_room) {
  Action action = decide(now, store, has_room);
  check_action(action, store);
  action_ = std::holds_alternative<action::Propose>(action) ? action::Propose{} : action;
  action_at_ = now;
  if (std::holds_alternative<action::StopWatch>(action)) is_watching_ = is_settled_ = false;
  if (std::holds_alternative<action::Settle>(action)) is_settled_ = true;
  if (std::holds_alternative<action::StartWatch>(action)) {
    is_watching_ = true;
    watched_from_ = store.current_revision();
    watch_progress_ = {store.position(), now};
  }
  return action;
}

void LeaderFsm::check_action(const Action& action, const kv::Store& store) const {
  const kv::StandbyState& state = store.standby();
  const std::uint64_t current_fence = fence_id(options_.cluster, state.attempts);
  if (const auto* fence = std::get_if<action::Fence>(&action)) {
    WW_ASSERT_MSG(state.is_promoting() || guards_source(state), "the log has a promotion before its fence");
    WW_ASSERT_MSG(fence->id == current_fence, "a successor can tell the fence's id from the store");
  } else if (const auto* lift = std::get_if<action::LiftFence>(&action)) {
    WW_ASSERT_MSG(attempt_of(options_.cluster, lift->id).has_value(), "a standby lifts only its own fences");
    WW_ASSERT_MSG(state.phase < StandbyPhase::forced, "a promoted cluster leaves its source fenced");
    WW_ASSERT_MSG(!state.is_promoting() || lift->id != current_fence,
                  "a promotion is undone before its fence is lifted");
  } else if (std::holds_alternative<action::Load>(action) || std::holds_alternative<action::StartWatch>(action)) {
    WW_ASSERT_MSG(is_settled_ && !is_watching_, "one load or watch at a time writes the keys");
    WW_ASSERT_MSG(state.is_standby() || store.is_blank(), "a cluster's own data is never overwritten");
    WW_ASSERT_MSG(state.phase != StandbyPhase::diverged, "a diverged standby may hold the only copy");
  } else if (std::holds_alternative<action::Propose>(action)) {
    WW_ASSERT_MSG(is_settled_, "the store shows what earlier leaders have proposed");
  }
}

Action LeaderFsm::decide(base::Instant now, const kv::Store& store, bool has_room) {
  const kv::StandbyState& state = store.standby();
  const bool may_watch = state.is_standby() && state.phase != StandbyPhase::diverged && loss_.empty() && has_room;
  if (is_watching_ && (!is_settled_ || !may_watch)) return action::StopWatch{};
  if (!is_settled_) return now < retry_at_ ? Action(action::Wait{retry_at_}) : action::Settle{};
  if (!planned_.empty()) return action::Propose{std::exchange(planned_, {})};
  if (state.phase >= StandbyPhase::forced && is_checking()) end_check(now, "this cluster has been promoted");
  if (guards_source(state)) {
    round_.reset();
    return now < retry_at_ ? Action(action::Wait{retry_at_}) : guard_.next(now, store);
  }
  if (Step step = go_on_promoting(now, store)) return std::move(*step);
  const bool has_own_data = state.phase == StandbyPhase::none && !store.is_blank();
  if (has_own_data || state.phase == StandbyPhase::diverged || state.phase == StandbyPhase::promoted) {
    problem_.clear();
    contact_.on_answer();
    if (is_checking()) end_check(now, "this cluster does not follow a source any more");
    return action::Wait{now + idle_time};
  }
  while (round_) {
    if (Step step = go_on_with_round(now, store, has_room)) return std::move(*step);
  }
  if (!attempt_.failure.empty() && state.is_promoting() && !state.is_loading) return action::Wait{now};
  return begin_round(now, store);
}

Action LeaderFsm::begin_round(base::Instant now, const kv::Store& store) {
  const kv::StandbyState& state = store.standby();
  purpose_ = Purpose::poll;
  base::Instant due = poll_at_;
  if (state.phase == StandbyPhase::fenced && attempt_.is_fenced) {
    purpose_ = Purpose::promotion;
    due = now;
  } else if (is_checking() && !check_.order.only_compares && !check_.observed_from) {
    purpose_ = Purpose::check_begin;
    due = now;
  } else if (is_checking() && check_.observed_from) {
    purpose_ = Purpose::check_end;
    due = std::max(*check_.observed_from + options_.check_time, last_sighting_->second + options_.poll_interval / 2);
  }
  due = std::max(due, retry_at_);
  if (now < due) return action::Wait{due};
  const bool is_thorough = purpose_ != Purpose::poll || now >= thorough_at_;
  if (is_thorough) thorough_at_ = now + polls_per_thorough * options_.poll_interval;
  // Remember which leases the standby has before it lists the source cluster's leases. Only these may be removed for
  // being absent from that list, because a lease that is added meanwhile may be newer than the list.
  leases_before_look_.clear();
  for (const auto& [id, entry] : store.leases().all()) leases_before_look_.push_back(id);
  return action::Look{store.compact_revision(), is_thorough};
}

LeaderFsm::Step LeaderFsm::go_on_with_round(base::Instant now, const kv::Store& store, bool has_room) {
  using Stage = Round::Stage;
  const kv::StandbyState& state = store.standby();
  const Stage stage = round_->stage;
  if (stage == Stage::looked) {
    if (Step step = lift_old_fence(state)) return step;
    const bool needs_load = state.phase == StandbyPhase::none || !loss_.empty() || (state.is_loading && !is_watching_);
    return needs_load ? load(now, store, has_room) : drain(now, store, has_room);
  }
  if (stage == Stage::ends) return end_round(now, store);
  if (stage == Stage::asks_leases && !round_->to_ask.empty()) return action::AskLeases::take_from(round_->to_ask);
  if (Step step = stage == Stage::asks_members ? ask_members(now, store) : Step()) return step;
  round_->stage = static_cast<Stage>(static_cast<int>(stage) + 1);
  if (stage == Stage::chooses_leases) choose_leases(now, store);
  if (stage == Stage::copies_leases) return copy_leases(store);
  return stage == Stage::copies_users ? copy_users(now, store) : Step();
}

// Returns an action that clears a leftover CORRUPT alarm at the standby's source cluster, if there is one.
//
// Each promotion attempt raises its own CORRUPT alarm (a "fence") to make the source read-only. A delayed request may
// raise the alarm after the attempt has been rolled back. Such an attempt is never resumed, so no leader can rely on
// its alarm. Clearing the alarm is therefore safe even if this leader has been deposed (hazard S108).
LeaderFsm::Step LeaderFsm::lift_old_fence(const kv::StandbyState& state) {
  std::vector<std::uint64_t>& alarms = round_->view.corrupt_alarms;
  const auto old = std::ranges::find_if(alarms, [&](std::uint64_t alarm) {
    const auto attempt = attempt_of(options_.cluster, alarm);
    return attempt && *attempt + (state.is_promoting() ? 1 : 0) <= state.attempts;
  });
  if (old == alarms.end()) return std::nullopt;
  const action::LiftFence lift{*old};
  alarms.erase(old);
  return lift;
}

LeaderFsm::Step LeaderFsm::load(base::Instant now, const kv::Store& store, bool has_room) {
  const kv::StandbyState& state = store.standby();
  const Sighting sighting = round_->view.sighting;
  round_.reset();
  if (is_checking()) end_check(now, "the standby has to load the source's snapshot again: " + loss_);
  if (state.is_promoting() && !state.is_loading) {
    attempt_.failure = loss_;
  } else if (alarm_) {
    set_problem("no snapshot is loaded, because " + describe_alarm(*alarm_));
  } else if (!has_room) {
    set_problem(no_room.text);
  } else if (now >= load_at_) {
    set_problem({});
    notices_.push_back({loss_.empty() ? base::LogLevel::info : base::LogLevel::warn,
                        "standby",
                        loss_.empty() ? "loading the source's snapshot" : "starting again from a snapshot: " + loss_,
                        {}});
    return action::Load{{sighting.cluster, sighting.index.value_or(0), 0}, loss_};
  }
  return std::nullopt;
}

LeaderFsm::Step LeaderFsm::drain(base::Instant now, const kv::Store& store, bool has_room) {
  if (!is_watching_ && has_room) return action::StartWatch{};
  const kv::Revision current = store.current_revision();
  const bool is_drained = current >= round_->view.revision && !store.standby().is_loading;
  if (is_drained || store.position() != watch_progress_.first) watch_progress_ = {store.position(), now};
  if (is_watching_ && now - watch_progress_.second > options_.stall_limit) {
    loss_ = fmt::format("the source is at revision {}, and its watch is silent at {}", round_->view.revision, current);
    return action::StopWatch{};
  }
  if (!is_drained && now < round_->drain_until) return action::Wait{round_->drain_until, round_->view.revision};
  round_->is_drained = is_drained;
  round_->stage = store.standby().is_loading ? Round::Stage::ends : Round::Stage::chooses_leases;
  // Keep reporting the last replication problem until replication has made progress. A restarted watch on the source
  // cluster is not enough, because it may fail again at once.
  const bool has_moved = is_drained || current != watched_from_;
  if (has_moved || !has_room) set_problem(has_room ? fetch_problem_ : no_room.text);
  if (is_drained) watch_backoff_.reset();
  if (is_drained && now > load_at_ + load_pause_max) load_backoff_.reset();
  return std::nullopt;
}

// Chooses the leases whose TTL the standby queries at its source cluster during this poll. Besides new leases, it
// chooses some known ones, because a lease id may have been granted again with a different TTL. The check that precedes
// a promotion queries every lease in both its first and its last poll, to detect renewals in between.
void LeaderFsm::choose_leases(base::Instant now, const kv::Store& store) {
  const SourceView& view = round_->view;
  Holders& holders = census_.holders;
  std::vector<kv::LeaseId>& ids = round_->to_ask;
  if (round_->purpose != Purpose::promotion) {
    holders.on_list(now, store, view.leases);
    holders.on_term(view.term);
    ids = holders.due(now);
  }
  if (round_->purpose == Purpose::check_begin || round_->purpose == Purpose::check_end) {
    const base::Instant since = check_.observed_from ? *check_.observed_from + options_.check_time : base::Instant();
    std::ranges::copy(holders.not_sampled_since(since), std::back_inserter(ids));
  }
  std::ranges::copy_if(view.leases, std::back_inserter(ids), [&](kv::LeaseId id) {
    const kv::LeaseTable::Entry* entry = store.leases().find(id);
    return entry == nullptr || kv::lacks_ttl(entry->lease);
  });
  std::ranges::sort(ids);
  ids.erase(std::ranges::unique(ids).begin(), ids.end());
}

// Returns the proposal that copies the source cluster's lease changes and compaction revision into the standby. A lease
// is removed only after the deletion of its keys has been replicated.
LeaderFsm::Step LeaderFsm::copy_leases(const kv::Store& store) const {
  const SourceView& view = round_->view;
  kv::MirrorTables changes;
  for (const kv::Lease& lease : round_->new_leases) changes.set.push_back(encode_record(lease));
  for (const kv::LeaseId id : round_->is_drained ? round_->ended_leases : std::vector<kv::LeaseId>()) {
    const kv::LeaseTable::Entry* entry = store.leases().find(id);
    if (entry != nullptr && entry->keys.empty()) changes.removed.push_back(encode_record(entry->lease));
  }
  action::Propose propose{table_steps(changes)};
  if (view.compacted > store.compact_revision() && view.compacted <= store.current_revision()) {
    propose.commands.push_back(kv::encode_step(kv::MirrorCompaction{view.compacted}));
  }
  return propose.commands.empty() ? Step() : propose;
}

// Returns an action that fetches the users of the standby's source cluster if they may have changed. The API of etcd
// 3.4 does not reveal a changed password, so with that version the users are always fetched before the standby is
// promoted.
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
  return round_->purpose != Purpose::poll || now >= load_at_ ? Step(action::FetchUsers{}) : std::nullopt;
}

LeaderFsm::Step LeaderFsm::ask_members(base::Instant now, const kv::Store& store) {
  if (round_->purpose == Purpose::promotion) return std::nullopt;
  action::AskMembers ask;
  if (!std::exchange(round_->has_asked_about_writes, true))
    census_.writers.ask(now, std::min(round_->view.revision, store.current_revision()), ask.question);
  census_.holders.ask(ask.question);
  return ask.question.revision_count == 0 && ask.question.leases.empty() ? Step() : ask;
}

void LeaderFsm::on_changes(base::Instant now, std::span<const kv::Change> changes) {
  for (const kv::Change& change : changes) {
    if (change.kv.mod_revision > watched_from_) census_.writers.on_change(now, change);
  }
}

void LeaderFsm::on_done(base::Instant now, const kv::Store& store, ActionResult result) {
  if (!result) return on_failure(now, store, result.error());
  if (auto* view = std::get_if<SourceView>(&*result)) return on_view(now, std::move(*view));
  if (const auto* users = std::get_if<FetchedUsers>(&*result)) return on_users(now, store, *users);
  if (const auto* times = std::get_if<std::vector<LeaseTime>>(&*result)) return on_times(store, *times);
  if (const auto* fence = std::get_if<FenceView>(&*result)) {
    backoff_.reset();
    contact_.on_answer();
    guard_.on_view(now, store, *fence);
  } else if (const auto* answers = std::get_if<std::vector<ForwardedAnswer>>(&*result)) {
    const ForwardedQuestion& question = std::get<action::AskMembers>(action_).question;
    census_.holders.on_answers(action_at_, question, *answers);
    if (round_) census_.writers.on_answers(store, round_->view.leases, question, *answers);
  } else if (std::holds_alternative<action::Load>(action_)) {
    loss_.clear();
    poll_at_ = now;
    load_at_ = now + load_backoff_.take_wait();
    notices_.push_back({base::LogLevel::info,
                        "standby",
                        "the snapshot is loaded",
                        {{"revision", static_cast<std::uint64_t>(store.current_revision())}}});
  } else if (std::holds_alternative<action::Fence>(action_)) {
    attempt_.is_fenced = true;
    round_.reset();
    if (guards_source(store.standby())) guard_.on_fenced();
  } else if (const auto* lift = std::get_if<action::LiftFence>(&action_)) {
    attempt_.is_lifted |= lift->id == own_fence();
  }
}

void LeaderFsm::on_view(base::Instant now, SourceView view) {
  WW_ASSERT(std::holds_alternative<action::Look>(action_));
  WW_ASSERT(std::ranges::is_sorted(view.leases));
  backoff_.reset();
  contact_.on_answer();
  seems_restored_ = false;
  const auto foreign =
      std::ranges::find_if(view.corrupt_alarms, [&](std::uint64_t id) { return !attempt_of(options_.cluster, id); });
  alarm_ = foreign != view.corrupt_alarms.end() ? std::optional(*foreign) : std::nullopt;
  last_sighting_ = {view.revision, now};
  source_version_ = view.version;
  poll_at_ = now + options_.poll_interval + poll_time_per_lease * static_cast<std::int64_t>(view.leases.size());
  const base::Instant drain_until = purpose_ == Purpose::promotion ? attempt_.give_up_at : now + options_.poll_interval;
  std::erase_if(leases_before_look_, [&](kv::LeaseId id) { return std::ranges::binary_search(view.leases, id); });
  round_ = Round{purpose_, std::move(view), drain_until, std::move(leases_before_look_)};
}

void LeaderFsm::on_times(const kv::Store& store, std::span<const LeaseTime> times) {
  census_.holders.on_times(times);
  guard_.on_times(times);
  if (!round_) return;
  for (const LeaseTime& time : times) {
    const kv::Lease lease{.id = time.id, .ttl_seconds = time.ttl_seconds};
    const kv::LeaseTable::Entry* entry = store.leases().find(time.id);
    if (time.ttl_seconds > 0 && (entry == nullptr || entry->lease != lease)) round_->new_leases.push_back(lease);
  }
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
      std::holds_alternative<action::Load>(action_) || std::holds_alternative<action::FetchUsers>(action_);
  round_.reset();
  retry_at_ = poll_at_ = now + backoff_.take_wait();
  if (has_saved) load_at_ = now + load_backoff_.take_wait();
  if (std::holds_alternative<action::FetchUsers>(action_)) fetch_problem_ = failure.text;
  if (std::holds_alternative<action::Propose>(action_)) fetched_users_.reset();
  if (std::holds_alternative<action::Load>(action_) || failure.kind == Kind::local) is_settled_ = false;
  if (failure.kind == Kind::out_of_step) return;
  if (failure.kind != Kind::local) contact_.on_failure(now);
  if (guards_source(state)) {
    if (failure.kind != Kind::local) guard_.on_failure(now, failure, contact_.is_gone(now));
    return;
  }
  // One poll may wrongly suggest that the standby's source cluster was restored from a backup, because the member that
  // answered may have stale data. So believe it only if a second poll, which tries all members, agrees, or if a
  // downloaded snapshot shows it.
  const bool is_restored = failure.kind == Kind::restored && (has_saved || std::exchange(seems_restored_, true));
  const bool is_retryable = failure.kind == Kind::unreachable || failure.kind == Kind::unknown;
  set_problem(failure.text);
  if (is_checking() && (!is_retryable || contact_.has_failed_for(now, check_patience))) end_check(now, failure.text);
  if (state.is_promoting() && !is_retryable) attempt_.failure = failure.text;
  if (is_restored && state.is_standby())
    planned_ = {kv::encode_step(kv::ChangePhase{StandbyPhase::diverged, 0, failure.text})};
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
