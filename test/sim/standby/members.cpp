#include "sim/standby/members.hpp"

#include <fmt/format.h>

#include "backup/random_store.hpp"

namespace whitewater::sim::standby_world {
namespace {

constexpr replica::LogStatus roomy_log{4, 4, 64};

core::Configuration all_members() {
  core::Configuration configuration;
  for (std::size_t member = 0; member < Members::count; ++member)
    configuration.voters.push_back({Members::id_of(member), "m" + std::to_string(member)});
  return configuration;
}

// Quotas are the standby's own matter after the first load.
std::string keys_and_tables(const kv::Store& store) {
  std::string text = backup::test::keys_at(store, 0);
  for (const auto& [id, entry] : store.leases().all())
    text += fmt::format("lease {} {}\n", id, entry.lease.ttl_seconds);
  for (const auto& [name, entry] : store.auth().users()) text += "user " + name + " " + entry.user.password_hash + "\n";
  return text;
}

}  // namespace

void Members::Log::take(const core::Persist& persist) {
  if (persist.hard_state) hard_state = *persist.hard_state;
  if (!persist.entries.empty()) entries.resize(persist.entries.front().index.value - 1);
  entries.insert(entries.end(), persist.entries.begin(), persist.entries.end());
}

void Members::start(std::size_t member) {
  Member& one = members_.at(member);
  if (one.runs++ == 0) {
    one.durable.hard_state.term = core::Term(1);
    one.durable.entries = {{core::Term(1),
                            core::Index(1),
                            core::EntryType::configuration,
                            {},
                            base::SharedBytes(core::encode(all_members()))}};
  }
  one.proposals.clear();
  one.reads.clear();
  one.unsynced.clear();
  one.fsm.reset();
  one.written = one.durable;
  auto store = std::make_unique<kv::Store>(std::make_unique<kv::MemoryBackend>(one.disk));
  core::NodeStart start;
  start.hard_state = one.durable.hard_state;
  for (const core::Entry& entry : one.durable.entries) {
    if (start.log.terms.empty() || start.log.entries.back().term != entry.term)
      start.log.terms.push_back({entry.index, entry.term});
    start.log.entries.push_back(entry);
  }
  start.log.last_index = start.log.entries.back().index;
  start.applied = store->applied_index();
  start.configuration = all_members();
  start.now = clock_.now;
  start.rng_seed = clock_.rng.next();
  replica::MemberOptions options{.replica = {}, .disk_stall_limit = seconds(5)};
  options.replica.node.id = id_of(member);
  options.replica.incarnation = base::Incarnation(one.runs);
  options.replica.slice_units = clock_.rng.in_range(1, 100);
  options.replica.store_group.records = 3;
  one.fsm = std::make_unique<replica::MemberFsm>(options, std::move(start), std::move(store));
  one.fsm->set_may_end(std::bind_front(may_end, member));
  tick(member);
}

bool Members::can_talk(std::size_t one, std::size_t other) const {
  return one == other || clock_.now >= std::max(members_.at(one).isolated_until, members_.at(other).isolated_until);
}

void Members::after(std::size_t member, base::Duration time, std::function<void()> work) {
  clock_.after(time,
               [this, member, run = runs(member), work = std::move(work)] { run_unless_paused(member, run, work); });
}

void Members::run_unless_paused(std::size_t member, std::uint64_t run, const std::function<void()>& work) {
  if (run != runs(member)) return;
  if (const base::Instant until = members_.at(member).paused_until; clock_.now < until)
    return after(member, until - clock_.now, work);
  work();
  if (run == runs(member)) step(member);
}

// With all the work that a member does beside applying.
void Members::tick(std::size_t member) {
  after(member, milliseconds(50), [this, member] {
    members_.at(member).fsm->on_tick(clock_.now, roomy_log);
    kv::Store& own = store(member);
    if (clock_.rng.chance(1, 8)) own.flush();
    if (clock_.rng.chance(1, 4)) own.compact_step(clock_.rng.in_range(1, 20));
    if (clock_.rng.chance(1, 40)) (void)own.begin_image();
    own.image_step(clock_.rng.in_range(1, 50));
    tick(member);
  });
}

void Members::propose(std::size_t member, std::string command, Applied applied, core::Term leader_term) {
  const auto ticket =
      replica(member).on_propose(clock_.now, clock_.now, base::SharedBytes(std::move(command)), leader_term);
  if (!ticket) return after(member, {}, [applied = std::move(applied), error = ticket.error()] { applied(error); });
  members_.at(member).proposals.emplace(*ticket, std::move(applied));
}

void Members::barrier(std::size_t member, std::function<void()> passed) {
  if (const auto ticket = replica(member).on_read(clock_.now))
    members_.at(member).reads.emplace(*ticket, std::move(passed));
}

void Members::step(std::size_t member) {
  replica::MemberFsm& fsm = *members_.at(member).fsm;
  bool has_applied = false;
  for (bool has_more = true; has_more;) {
    replica::MemberEffects effects = fsm.take_effects(false);
    has_more = !effects.empty() || fsm.has_more();
    has_applied |= effects.revision.has_value();
    perform(member, std::move(effects));
  }
  apply_committed(members_.at(member));
  on_step(member, has_applied);
}

void Members::perform(std::size_t member, replica::MemberEffects effects) {
  Member& one = members_.at(member);
  if (effects.persist) {
    one.written.take(*effects.persist);
    one.unsynced.push_back(std::move(*effects.persist));
    after(member, clock_.upto(milliseconds(1)), [this, &one] {
      one.durable.take(one.unsynced.front());
      one.fsm->replica().on_persisted(clock_.now, one.unsynced.front().token);
      one.unsynced.pop_front();
    });
  }
  for (core::Message& message : effects.send) {
    const std::size_t to = message.to.value - 1;
    if (can_talk(member, to) && (source_.is_calm || !clock_.rng.chance(1, 300)))
      after(to, milliseconds(1),
            [this, to, message = std::move(message)] { replica(to).on_message(clock_.now, message); });
  }
  for (const core::LogRead& read : effects.log_reads) {
    std::vector<core::Entry> entries(one.written.entries.begin() + static_cast<std::ptrdiff_t>(read.first.value - 1),
                                     one.written.entries.end());
    one.fsm->replica().on_log_read(clock_.now, read.peer, std::move(entries));
  }
  for (replica::ProposalDone& done : effects.proposals)
    after(member, {}, [applied = one.proposals.extract(done.ticket).mapped(), outcome = std::move(done.outcome)] {
      applied(outcome);
    });
  for (const replica::ReadDone& done : effects.reads) {
    auto passed = one.reads.extract(done.ticket).mapped();
    if (done.outcome) after(member, {}, std::move(passed));
  }
}

// Entries without a command take an index too.
void Members::apply_committed(const Member& member) {
  while (newest_.applied_index() < member.fsm->replica().node().committed()) {
    const core::Entry& entry = member.written.entries.at(newest_.applied_index().value);
    const kv::StandbyPhase before = newest_.standby().phase;
    const kv::RecordId position = newest_.position();
    const kv::RecordId version = newest_.standby_version();
    (void)newest_.apply(entry.index,
                        entry.type >= core::EntryType::command ? entry.payload.view() : std::string_view());
    if (position != newest_.position() || version != newest_.standby_version()) check_newest(before);
  }
}

void Members::check_newest(kv::StandbyPhase before) {
  const kv::StandbyState& state = newest_.standby();
  if (state.is_standby() && state.was_whole && !state.is_loading) {
    const auto oldest = static_cast<std::uint64_t>(std::max<kv::Revision>(newest_.compact_revision(), 1));
    const auto earlier =
        static_cast<kv::Revision>(clock_.rng.in_range(oldest, static_cast<std::uint64_t>(newest_.current_revision())));
    for (const kv::Revision revision : {earlier, newest_.current_revision()}) {
      require(backup::test::keys_at(newest_, revision) == source_.keys_at(revision),
              fmt::format("the standby's keys at revision {} are not the source's", revision));
    }
  }
  if (before != kv::StandbyPhase::fenced || state.phase != kv::StandbyPhase::promoted) return;
  require(keys_and_tables(newest_) == keys_and_tables(source_.store()),
          "promoted with\n" + keys_and_tables(newest_) + "and the source has\n" + keys_and_tables(source_.store()));
}

bool Members::are_all_applied() {
  return std::ranges::all_of(members_, [&](const Member& one) {
    return one.fsm->replica().store().applied_index() == newest_.applied_index();
  });
}

void Members::check_all_equal() {
  for (std::size_t member = 0; member < count; ++member) {
    require(store(member).hash() == newest_.hash(), "the members' stores differ");
    store(member).check_invariants();
  }
}

}  // namespace whitewater::sim::standby_world
