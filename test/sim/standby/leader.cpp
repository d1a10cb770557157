#include "sim/standby/leader.hpp"

#include <fmt/format.h>

#include "backup/memory_files.hpp"
#include "backup/snapshot_file.hpp"
#include "kv/leases.hpp"
#include "standby/load_plan.hpp"

namespace whitewater::sim::standby_world {
namespace {

namespace action = standby::action;
using standby::ActionResult;
using standby::Failure;

backup::SnapshotFile snapshot_file(std::string bytes) {
  return {std::make_unique<backup::test::MemoryFile>(std::move(bytes)), backup::Digest::required,
          backup::test::no_progress};
}

}  // namespace

Leader::Leader(Clock& clock, Source& source, Members& members, const Forwarded& forwarded, std::size_t of)
    : member(of),
      term(members.replica(of).node().term()),
      fsm({.cluster = standby_cluster, .check_time = milliseconds(300)}, clock.now, {}),
      clock_(clock),
      source_(source),
      members_(members),
      forwarded_(forwarded) {}

template <class... Arguments>
std::function<void(Arguments...)> Leader::while_running(std::function<void(Arguments...)> work) {
  return [self = shared_from_this(), work = std::move(work)](Arguments... arguments) {
    if (!self->has_ended) work(std::move(arguments)...);
  };
}

void Leader::later(base::Duration time, std::function<void()> work) {
  members_.after(member, time, while_running(std::move(work)));
}

void Leader::go_on() {
  std::visit([this](const auto& action) { perform(action); }, fsm.next(clock_.now, store(), true));
  (void)fsm.take_notices();
}

standby::Survey Leader::survey() const {
  standby::Survey all;
  for (std::size_t place = 0; place < Members::count; ++place) {
    const std::size_t other = (member + place) % Members::count;
    standby::Reach reach{.can_follow = source_.is_reached_by(other), .knows_members = true};
    if (!source_.is_stopped) (reach.can_follow ? reach.answering : reach.silent).emplace_back("source");
    all.push_back({Members::id_of(other), fmt::format("m{}", other),
                   members_.can_talk(member, other) ? std::optional(reach) : std::nullopt});
  }
  return all;
}

void Leader::inquire() {
  const standby::Inquiry inquiry = fsm.next_inquiry(clock_.now, store());
  later(clock_.upto(milliseconds(200)), [this, inquiry] {
    if (inquiry == standby::Inquiry::scrape) fsm.on_scrape({});
    if (inquiry == standby::Inquiry::audit) fsm.on_audit(clock_.now, {});
    if (inquiry == standby::Inquiry::survey) {
      const auto better = fsm.on_survey(clock_.now, survey());
      if (!better.empty()) (void)members_.replica(member).transfer_leadership_to(clock_.now, better);
    }
    inquire();
  });
}

// A process may stand still at any point.
void Leader::finish(ActionResult result) {
  const bool stalls = !source_.is_calm && clock_.rng.chance(1, 60);
  later(clock_.upto(stalls ? base::Duration(seconds(6)) : base::microseconds(100)), [this, result = std::move(result)] {
    fsm.on_done(clock_.now, store(), result);
    go_on();
  });
}

void Leader::wake() {
  if (std::exchange(is_waiting_, false)) finish({});
}

void Leader::ask(std::function<ActionResult()> serve) {
  source_.call(member, std::move(serve),
               while_running(Done([this](ActionResult result) { finish(std::move(result)); })));
}

// In order. A full log refuses a command and takes the next.
void Leader::propose(std::string command, const std::function<void(std::optional<Failure>, bool)>& done) {
  const Members::Applied applied = [done = while_running(done)](const base::Result<kv::CommandResponse>& response) {
    if (!response) return done(Failure{Failure::Kind::local, response.error().message()}, false);
    const auto* refused = std::get_if<kv::ErrorCode>(&*response);
    require(refused == nullptr || *refused != kv::ErrorCode::malformed_command, "a malformed step");
    done(refused != nullptr ? std::optional(Failure{Failure::Kind::out_of_step, {}}) : std::nullopt,
         refused != nullptr && *refused == kv::ErrorCode::contradicts_keys);
  };
  if (!source_.is_calm && clock_.rng.chance(1, 200))
    return later({}, [applied] { applied(base::Errc::too_many_requests); });
  members_.propose(member, std::move(command), applied, term);
}

void Leader::propose_in_turn(std::deque<std::string> commands) {
  if (commands.empty()) return finish({});
  std::string first = std::move(commands.front());
  commands.pop_front();
  propose(std::move(first), [this, commands](const std::optional<Failure>& failure, bool) {
    failure ? finish(*failure) : propose_in_turn(commands);
  });
}

void Leader::perform(const action::Wait& wait) {
  is_waiting_ = true;
  later(std::max(wait.until - clock_.now, base::Duration(0)), [this, number = ++wait_number_] {
    if (number == wait_number_) wake();
  });
}

void Leader::perform(const action::Settle&) {
  propose(kv::encode_command(kv::TxnRequest{}), [this](const std::optional<Failure>& failure, bool) {
    finish(failure && failure->kind == Failure::Kind::local ? ActionResult(*failure) : ActionResult());
  });
}

void Leader::perform(const action::Propose& propose) {
  propose_in_turn({propose.commands.begin(), propose.commands.end()});
}

void Leader::perform(const action::StartWatch&) {
  follow_.emplace(store(), clock_.rng.chance(1, 3) ? 100 : 1'000'000);
  watch(++watch_number_, follow_->watch_from());
  finish({});
}

void Leader::perform(const action::StopWatch&) {
  ++watch_number_;
  finish({});
}

void Leader::end_watch(std::uint64_t number, const standby::LeaderFsm::WatchEnd& end) {
  if (number != watch_number_) return;
  ++watch_number_;
  fsm.on_watch_end(clock_.now, end);
  wake();
}

// Some watches lose a revision, and some come in fragments.
void Leader::watch(std::uint64_t number, kv::Revision next) {
  const bool is_idle = next > source_.store().current_revision();
  later(clock_.upto(milliseconds(is_idle ? 60 : 4)), [this, number, next] {
    const kv::Store& theirs = source_.store();
    if (number != watch_number_) return;
    if (!source_.is_reached_by(member)) return end_watch(number, Failure{Failure::Kind::unknown, "cut off"});
    if (next < theirs.compact_revision())
      return end_watch(number, standby::overtaken_by_compaction(theirs.compact_revision(), next));
    if (next > theirs.current_revision()) return watch(number, next);
    std::vector<kv::Change> changes = source_.changes_at(next);
    if (!source_.is_calm && clock_.rng.chance(1, 150)) changes.clear();
    if (changes.size() > 1 && clock_.rng.chance(1, 2)) {
      on_changes(number, {changes.front()}, true);
      changes.erase(changes.begin());
    }
    on_changes(number, std::move(changes), false);
    watch(number, next + 1);
  });
}

void Leader::on_changes(std::uint64_t number, std::vector<kv::Change> changes, bool is_fragment) {
  fsm.on_changes(clock_.now, changes);
  auto commands = follow_->on_changes(store(), std::move(changes), is_fragment);
  if (!commands) return end_watch(number, commands.error());
  for (std::string& command : *commands) {
    propose(std::move(command), [this, number](const std::optional<Failure>& failure, bool contradicts) {
      if (contradicts) end_watch(number, standby::contradiction_after(store().current_revision()));
      if (failure) end_watch(number, *failure);
    });
  }
}

void Leader::perform(const action::Look& look) {
  ask([&source = source_, look, expected = standby::expectation_of(standby_cluster, store())]() -> ActionResult {
    standby::SourceView view = source.view(look);
    if (auto refused = standby::judge_source(view.sighting, expected)) return *refused;
    return ActionResult::value_type(std::move(view));
  });
}

void Leader::perform(const action::LookAtFence& look) {
  ask([&source = source_, look] {
    const standby::SourceView all = source.view({});
    standby::FenceView view{all.revision, all.term, std::ranges::count(all.corrupt_alarms, look.id) > 0};
    if (view.is_fenced && look.lists_leases) view.leases = all.leases;
    return ActionResult::value_type(std::move(view));
  });
}

void Leader::perform(const action::AskLeases& asked) {
  ask([&source = source_, asked] {
    std::vector<standby::LeaseTime> times;
    times.reserve(asked.ids.size());
    for (const kv::LeaseId id : asked.ids) times.push_back(source.time_of(id));
    return ActionResult::value_type(std::move(times));
  });
}

void Leader::perform(const action::Load& load) {
  const auto bytes = std::make_shared<std::string>();
  const Done plan = [this, bytes, load](const ActionResult& saved) {
    if (!saved) return finish(saved);
    kv::Store& own = members_.store(member);
    if (own.persisted_index() != own.applied_index())
      return finish(Failure{Failure::Kind::local, "the store is not persisted"});
    std::deque<std::string> commands{kv::encode_command(kv::RaiseLevel{kv::level_standby})};
    const auto planned =
        standby::plan_load(snapshot_file(*bytes), *own.open_view(),
                           {load.mark, load.reason, own.position(), own.standby().is_loading, "key"},
                           backup::test::no_progress, [&](std::string step) { commands.push_back(std::move(step)); });
    planned ? propose_in_turn(std::move(commands)) : finish(planned.error());
  };
  const auto save = [&source = source_, bytes] {
    *bytes = source.snapshot();
    return ActionResult();
  };
  source_.call(
      member, save,
      while_running(Done([this, plan](const ActionResult& saved) { later({}, [plan, saved] { plan(saved); }); })));
}

void Leader::perform(const action::FetchUsers&) {
  ask([&source = source_] {
    return ActionResult::value_type(standby::FetchedUsers{snapshot_file(source.snapshot()).tables(), "key"});
  });
}

void Leader::perform(const action::Fence& fence) {
  ask([&source = source_, fence] {
    source.apply(kv::encode_step(kv::ChangeFence{fence.id, true}));
    return ActionResult();
  });
}

void Leader::perform(const action::LiftFence& lift) {
  ask([&source = source_, lift] {
    source.apply(kv::encode_step(kv::ChangeFence{lift.id, false}));
    return ActionResult();
  });
}

void Leader::perform(const action::AskMembers& asked) {
  std::vector<standby::ForwardedAnswer> answers;
  for (std::size_t other = 0; other < Members::count; ++other) {
    if (members_.can_talk(member, other)) answers.push_back(forwarded_.at(other).answer(clock_.now, asked.question));
  }
  finish(ActionResult::value_type(std::move(answers)));
}

}  // namespace whitewater::sim::standby_world
