#include "sim/member_process.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/describe.hpp"
#include "kv/txn.hpp"
#include "log/describe.hpp"
#include "net/peer/handshake.hpp"
#include "replica/log_start.hpp"
#include "replica/member_start.hpp"
#include "sim/failure.hpp"

namespace whitewater::sim {
namespace {

constexpr std::uint64_t log_id_base = 0x10c0000;
constexpr base::ClusterId cluster_id{0xc1};
constexpr std::uint32_t first_slots = 2;
constexpr replica::VolumeStatus roomy_volume{1UL << 40, 0};
constexpr replica::VolumeStatus full_volume{0, 1};
constexpr int disk_stall_election_timeouts = 5;  // as the server has it
constexpr int hellos_per_stabilization = 10;     // as the server has it
constexpr base::Duration redial_time = base::milliseconds(100);
// Longer than any fault keeps a member away.
constexpr base::Duration dead_server_timeout = base::seconds(5);

// The ratios are those of the server's defaults.
cluster::AutopilotOptions autopilot_options(const SimOptions& o) {
  cluster::AutopilotOptions options;
  options.stabilization = base::milliseconds(o.autopilot * o.election_timeout_ms);
  options.replace_after = options.stabilization;
  options.contact_age_max = options.stabilization / 2;
  options.dead_server_timeout = dead_server_timeout;
  options.is_anonymous = o.anonymous != 0;
  return options;
}

// Members have one address each here, so it is their place.
std::string slot_of(const std::string& address) { return address; }

}  // namespace

SimMember::SimMember(SimWorld& world, std::size_t position, base::Rng rng)
    : world_(world),
      position_(position),
      place_(position),
      rng_(rng),
      repair_rng_(world.options.seed * members_max + position),
      clock_offset_(base::milliseconds(rng_.in_range(0, 1'000'000))),
      disk_(id_of(position), first_slots, static_cast<std::uint32_t>(world.options.segment_kib << 10)),
      log_id_(log_id_base + position),
      store_disk_(std::make_shared<kv::MemoryDisk>()),
      gate_(cluster_id),
      amnesia_(position, world.checker) {
  const auto drift = static_cast<std::int64_t>(world.options.clock_drift_ppm);
  if (drift != 0) {
    clock_drift_ppm_ = static_cast<std::int64_t>(rng_.in_range(0, static_cast<std::uint64_t>(2 * drift))) - drift;
  }
}

SimMember::~SimMember() = default;

const replica::Replica& SimMember::replica() const {
  WW_ASSERT(is_up());
  return *process_->replica;
}

cluster::AutopilotFsm& SimMember::autopilot() {
  WW_ASSERT(is_up());
  return process_->membership->autopilot();
}

watch::Hub& SimMember::hub() {
  WW_ASSERT(is_up());
  return process_->hub;
}

std::string SimMember::describe() const {
  if (mending_) return "mends its log: " + standing().remedy;
  if (!is_up()) return is_lost_ ? "lost its disk" : "down";
  const replica::Replica& replica = *process_->replica;
  std::string text = fmt::format("{}\n    {} releasable={} store applied={} persisted={} durable={} waiting={}{}",
                                 replica.node().describe(), process_->planner.describe(), replica.releasable().value,
                                 replica.store().applied_index().value, replica.store().persisted_index().value,
                                 replica.store().durable_applied_index().value, replica.pending_proposals(),
                                 process_->planner.is_full() ? " log full" : "");
  if (standing().condition != repair::Condition::whole) text += "\n    is not whole: " + standing().remedy;
  for (const auto& [id, progress] : replica.node().progress()) {
    text += fmt::format("\n    to {}: {}", id.value, core::describe(progress));
  }
  return text;
}

base::Instant SimMember::local_now() const {
  const base::Duration truth = world_.scheduler.now();
  return {clock_offset_ + truth + base::Duration(truth.count() * clock_drift_ppm_ / 1'000'000)};
}

void SimMember::trace(const std::function<std::string()>& text) const {
  if (!world_.trace) return;
  world_.trace(fmt::format("{:>12.6f} ms  member {}  {}", static_cast<double>(world_.scheduler.now().count()) / 1e6,
                           position_ + 1, text()));
}

log::LogIdentity SimMember::identity() const { return {cluster_id, id_of(position_), log_id_}; }

log::PlannerLimits SimMember::limits() const {
  log::PlannerLimits limits;
  limits.segment_bytes = static_cast<std::uint32_t>(world_.options.segment_kib << 10);
  limits.segments_max = static_cast<std::uint32_t>(world_.options.segments_max);
  limits.writes_in_flight_max = static_cast<std::uint32_t>(world_.options.writes_in_flight);
  limits.group_bytes_max = static_cast<std::uint32_t>(world_.options.group_bytes);
  return limits;
}

void SimMember::found(const core::Configuration& configuration) {
  WW_ASSERT(incarnation_ == 0);
  founding_configuration_ = configuration;
  ++incarnation_;
  log::RecoveredLog empty;
  Process process(identity(), base::Incarnation(incarnation_), limits(), empty, disk_.actual().slot_count());
  const core::HardState hard_state{core::Term(1), core::NodeId{}};
  const core::Entry entry{core::Term(1),
                          core::Index(1),
                          core::EntryType::configuration,
                          {},
                          base::SharedBytes(core::encode(configuration))};
  world_.checker.on_persist(position_, {1, hard_state, std::nullopt, {entry}});
  process.planner.on_append({1, hard_state, {entry}, std::nullopt});
  write_all(process, 1);
  world_.checker.on_durable(position_, 1);
}

core::Configuration SimMember::configuration_of(const kv::Store& store) const {
  if (store.configuration().empty()) return founding_configuration_;
  auto configuration = core::decode_configuration(store.configuration());
  require(configuration.has_value(),
          [&] { return fmt::format("member {}: the store's configuration", position_ + 1); });
  return std::move(*configuration);
}

void SimMember::start() {
  WW_ASSERT(!is_up());
  WW_ASSERT(!is_lost_);
  ++incarnation_;
  small_segments_until_.clear();
  starting_.reset();
  mending_.reset();
  amnesia_.on_start();
  OpenedStore opened = open_store();
  std::optional<log::RecoveredLog> whole_log = open_log(opened);
  if (!whole_log) return begin_mending(std::move(opened));
  log::RecoveredLog recovered = std::move(*whole_log);
  const kv::Store* store = opened.store.get();
  const bool is_behind_snapshot = replica::is_log_behind_snapshot(recovered, opened.stored, installed_);
  world_.checker.on_start(position_, recovered, store->applied_index(), is_behind_snapshot);
  // The whole disk, for the checker: a start itself looks only at what the store lacks.
  const core::Index relied_on = is_behind_snapshot ? core::Index(0) : store->applied_index();
  world_.checker.on_entries_read(position_, recover_log(core::Index(1)).entries, relied_on);
  if (is_behind_snapshot) {
    begin_log_behind_snapshot(recovered);
    ++incarnation_;  // the log has written under the first one
  }
  trace([&] { return fmt::format("starts run {}: {}", incarnation_, log::describe(recovered)); });
  world_.hash.mix_all(position_, incarnation_, recovered.last_index.value);
  gate_.start(!recovered.last_index.is_zero());
  if (!opened.damaged) gate_.follow(*store, {});
  const base::Duration election_timeout = base::milliseconds(world_.options.election_timeout_ms);
  const bool lacks_configuration = opened.damaged && store->configuration().empty();
  core::NodeStart start = replica::node_start(
      recovered,
      {store->applied_index(), lacks_configuration ? core::Configuration{} : configuration_of(*store),
       opened.damaged ? std::optional(opened.stored) : std::nullopt, acknowledged_, missing_, lineage_},
      election_timeout, rng_);
  std::vector<core::NodeId> others;
  for (const core::Member& member : replica::members_to_ask(start)) others.push_back(member.id);
  // A member that starts for the first time has told nobody anything. A later one finds the others by HELLO.
  if (others.empty() && incarnation_ > 1) others = world_.members_beside(position_);
  std::erase(others, id_of(position_));
  starting_ = std::make_unique<Starting>(Starting{std::move(opened), std::move(recovered), std::move(start),
                                                  cluster::IntroductionFsm(local_now(), election_timeout, others)});
  call_roll();
}

// As server::Server does it.
void SimMember::call_roll() {
  constexpr std::uint64_t rounds = 8;
  if (starting_->introduction.is_over(local_now())) return run(std::move(*std::exchange(starting_, nullptr)));
  for (const core::NodeId other : starting_->introduction.silent()) {
    const std::size_t to = other.value - 1;
    world_.network.call(position_, to, [this, to] { world_.introduce(to, position_); });
  }
  const base::Duration pause = base::milliseconds(world_.options.election_timeout_ms) / rounds;
  world_.scheduler.after(pause, [this, run = incarnation_] {
    if (run == incarnation_ && starting_) call_roll();
  });
}

core::Testimony SimMember::testimony_for(std::size_t member) {
  if (process_) return process_->replica->testimony_for(id_of(member));
  if (mending_) {
    const repair::Salvage& salvage = *mending_->salvage;
    return replica::testimony_at_start(salvage.hard_state().term, salvage.survey().last, acknowledged_, id_of(member));
  }
  const log::RecoveredLog& log = starting_->recovered;
  return replica::testimony_at_start(log.hard_state.term, replica::end_of(log), acknowledged_, id_of(member),
                                     replica::lineage_at_start(starting_->start, id_of(position_)));
}

// A member that mends its log need not hold whole what it has written.
void SimMember::tell(std::size_t member) {
  Telling telling{testimony_for(member), {}};
  telling.testimony.is_log_empty = telling.testimony.last.index.is_zero();
  if (!mending_) telling.truth = {world_.checker.term_of(position_), world_.checker.last_of(position_)};
  world_.network.call(position_, member, [this, member, telling] { world_.tell(member, position_, telling); });
}

void SimMember::watch_word(const core::Message* message, const std::function<void()>& input) {
  amnesia_.before(replica().node(), message);
  input();
  amnesia_.after(replica().node(), message, has_forgotten_entries() && world_.may_be_counted(position_));
}

void SimMember::note_missing(bool is_introduced) {
  const std::optional<core::MissingEntry>& missing = replica().node().missing();
  if (replica::is_worth_noting(missing, is_introduced)) missing_ = missing;
}

// Copies have run ids of their own, above those of the members' starts.
net::RunVerdict SimMember::judge(std::size_t member, base::RunId run, bool takes_part) {
  const auto heard = process_->heard.find(member);
  const auto last = heard == process_->heard.end() ? std::nullopt : std::optional(heard->second);
  return process_->runs.judge(local_now(), {id_of(member), run, base::Incarnation(run.value), takes_part}, last);
}

void SimMember::on_copy_calls(std::size_t member, base::RunId run) {
  give([this, member, run] {
    const bool is_heard = process_->heard.contains(member);
    const net::RunVerdict verdict = judge(member, run, false);
    const base::Duration silence = is_heard ? local_now() - process_->heard.at(member) : base::Duration(0);
    require(!is_heard || verdict != net::RunVerdict::accepted || silence >= net::run_silence_max, [&] {
      return fmt::format("member {} takes a copy for member {}, which it hears (S63)", position_ + 1, member + 1);
    });
    if (verdict != net::RunVerdict::accepted) return;
    process_->heard.erase(member);
    // This call has cut the connections of the original. If that is up, it dials again.
    give_after(redial_time, [this, member] {
      if (world_.is_up(member)) take_run(member);
    });
  });
}

void SimMember::take_run(std::size_t member) {
  gate_.on_met(world_.closure_of(member));
  process_->heard.erase(member);
  const net::RunVerdict verdict = judge(member, world_.run_of(member), world_.is_up(member));
  require(verdict == net::RunVerdict::accepted, [&] {
    return fmt::format("member {} refuses member {} for the sake of a copy (S63)", position_ + 1, member + 1);
  });
}

void SimMember::on_introduced(std::size_t from) {
  if (starting_ || mending_) return tell(from);
  give([this, from] {
    take_run(from);
    world_.network.begin_connection(from, position_);
    process_->replica->on_peer_connected(id_of(from));
    process_->met.push_back(from);
    tell(from);
  });
}

void SimMember::on_told(std::size_t by, const Telling& telling) {
  const core::Testimony& testimony = telling.testimony;
  trace([&] {
    return fmt::format("is told by {}: term {}, committed {}, acknowledged {}", by + 1, testimony.term.value,
                       testimony.committed.index.value, testimony.acknowledged.index.value);
  });
  if (!starting_) {
    return give([this, by, telling] {
      amnesia_.on_handshake(by, telling.truth);
      process_->replica->on_told(local_now(), id_of(by), telling.testimony);
    });
  }
  amnesia_.on_handshake(by, telling.truth);
  starting_->introduction.on_testimony(id_of(by), testimony);
  if (starting_->introduction.is_over(local_now())) run(std::move(*std::exchange(starting_, nullptr)));
}

void SimMember::run(Starting starting) {
  log::RecoveredLog& recovered = starting.recovered;
  std::unique_ptr<kv::Store>& store = starting.opened.store;
  process_ = std::make_unique<Process>(identity(), base::Incarnation(incarnation_), limits(), recovered,
                                       disk_.actual().slot_count());
  process_->backend = starting.opened.backend;
  const SimOptions& o = world_.options;
  replica::ReplicaOptions options;
  options.node.id = id_of(position_);
  options.node.election_timeout = base::milliseconds(o.election_timeout_ms);
  options.node.heartbeat_interval = base::milliseconds(o.heartbeat_ms);
  options.node.window.messages_max = o.window_messages;
  options.node.append_bytes_max = o.append_bytes;
  options.node.cache_bytes_max = o.cache_bytes;
  options.node.apply_entries_max = o.apply_entries;
  options.node.uncommitted_bytes_max = o.uncommitted_bytes;
  options.node.lease_reads = o.lease_reads != 0;
  options.node.gathered_bytes_max = o.gathered_bytes;
  options.node.commit_notice_delay = base::milliseconds(o.commit_notice_ms);
  options.node.read_round_patience = base::milliseconds(o.read_patience_ms);
  options.node.pipeline_interval = base::microseconds(o.pipeline_us);
  options.store_delay = base::milliseconds(o.store_delay_ms);
  options.node.promotion_lag_entries_max = o.promotion_lag_entries;
  options.incarnation = base::Incarnation(incarnation_);
  options.request_timeout = base::milliseconds(o.request_timeout_ms);
  options.read_retry_interval = base::milliseconds(o.read_retry_ms);
  options.pending_proposals_max = o.pending_proposals;
  options.pending_reads_max = o.pending_reads;
  if (o.slice_units != 0) {
    options.slice_units = o.slice_units;
    options.store_group.records = o.group_records;
  }
  starting.start.now = local_now();
  starting.start.known_term = starting.introduction.known_term();
  process_->fsm = std::make_unique<replica::MemberFsm>(
      replica::MemberOptions{options, disk_stall_election_timeouts * options.node.election_timeout,
                             base::milliseconds(world_.options.lease_checkpoint_ms)},
      std::move(starting.start), std::move(store));
  process_->replica = &process_->fsm->replica();
  process_->replica->set_all_know_promises(o.promises != 0);
  for (const auto& [other, testimony] : starting.introduction.told())
    process_->replica->on_told(local_now(), other, testimony);
  note_missing(false);
  process_->membership = std::make_unique<cluster::MembershipFsm>(autopilot_options(o), slot_of, process_->attributes);
  if (o.anonymous != 0) {
    process_->addresses[id_of(position_)] = {incarnation_, address()};
    cluster::MemberDirectory directory;
    directory.address_of = [this](const core::Member& member) { return process_->addresses[member.id].second; };
    process_->membership->autopilot().set_directory(std::move(directory));
  }
  const core::Node& node = process_->replica->node();
  process_->membership->removal().on_base(node, node.committed_configuration());
  give_after(base::microseconds(rng_.in_range(0, o.tick_us)), [this] { tick(); });
  if (o.autopilot != 0) give_after(base::Duration(0), [this] { look_after_members(); });
  give_after(base::milliseconds(rng_.in_range(1, o.flush_interval_ms)), [this] { keep_house(); });
  begin_repair(std::move(starting.opened.damaged));
  move_log_output();
  request_step();
  world_.on_up(position_);
}

void SimMember::copy_disk() {
  WW_ASSERT(is_up());
  copy_ = std::make_unique<DiskCopy>(DiskCopy{disk_, *store_disk_, installed_, missing_, acknowledged_,
                                              world_.checker.disk_state(position_), gate_.disk, log_id_, difference_,
                                              is_edited_, lineage_});
}

void SimMember::restore_copy() {
  WW_ASSERT(!is_up() && copy_);
  trace([] { return "gets an earlier copy of its disk back"; });
  world_.hash.mix_all(position_, 0xbac);
  disk_ = copy_->disk;
  disk_.crash_random(rng_);
  store_disk_ = std::make_shared<kv::MemoryDisk>(copy_->store_disk);
  installed_ = copy_->installed;
  missing_ = copy_->missing;
  acknowledged_ = copy_->acknowledged;
  lineage_ = copy_->lineage;
  gate_.disk = copy_->gate;
  log_id_ = copy_->log_id;
  difference_ = copy_->difference;
  is_edited_ = copy_->is_edited;
  earlier_store_.reset();
  damage_news_at_ = world_.scheduler.now();
  served_ = {};  // it has forgotten the terms, and may follow a deposed leader for a moment
  amnesia_.forget({world_.checker.term_of(position_), world_.checker.last_of(position_)});
  world_.checker.on_disk_returned(position_, copy_->known);
}

void SimMember::crash() {
  if (mending_) {
    trace([] { return "is killed while it mends its log"; });
    return mending_.reset();
  }
  WW_ASSERT(is_up());
  trace([&] { return fmt::format("crashes with {} writes under way", disk_.actual().pending().size()); });
  world_.hash.mix_all(position_, 0xdead, disk_.actual().pending().size());
  world_.network.on_member_down(position_);
  disk_.crash_random(rng_);
  world_.on_store_gone(position_);
  std::unique_ptr<Process> dead = std::move(process_);
  waiting_inputs_.clear();
  is_paused_ = false;
  ++pauses_;
  is_step_requested_ = false;
  for (auto& [ticket, done] : dead->writes) done(std::nullopt);
  for (auto& [ticket, done] : dead->reads) done(std::nullopt);
}

void SimMember::pause(base::Duration duration) {
  if (!is_up()) return;
  trace([&] { return fmt::format("pauses for {} us", duration.count() / 1000); });
  is_paused_ = true;
  world_.scheduler.after(duration, [this, pause = ++pauses_] {
    if (pause != pauses_ || !is_up()) return;
    is_paused_ = false;
    std::deque<std::function<void()>> inputs = std::exchange(waiting_inputs_, {});
    for (auto& input : inputs) input();
    request_step();
  });
}

void SimMember::jump_clock(base::Duration distance) {
  trace([&] { return fmt::format("has a clock that jumps by {} us", distance.count() / 1000); });
  clock_offset_ += distance;
}

void SimMember::heal() {
  is_healed_ = true;
  disk_slow_until_ = base::Duration(0);
  if (process_ && process_->backend != nullptr) process_->backend->set_busy(false);
}

void SimMember::lose_disk() {
  WW_ASSERT(!is_lost_);
  if (is_up()) crash();
  starting_.reset();
  mending_.reset();
  trace([] { return "loses its disk"; });
  is_lost_ = true;
}

void SimMember::give(std::function<void()> input) {
  if (!is_up()) return;
  if (is_paused_) {
    waiting_inputs_.push_back(std::move(input));
    return;
  }
  input();
  request_step();
}

void SimMember::give_after(base::Duration delay, std::function<void()> input) {
  world_.scheduler.after(delay, [this, run = incarnation_, input = std::move(input)]() mutable {
    if (run == incarnation_) give(std::move(input));
  });
}

void SimMember::request_step() {
  if (world_.options.step_delay_us == 0) {
    step();
    return;
  }
  if (std::exchange(is_step_requested_, true)) return;
  const base::Duration delay = base::microseconds(rng_.in_range(0, world_.options.step_delay_us));
  world_.scheduler.after(delay, [this, run = incarnation_] {
    if (run != incarnation_ || !is_up()) return;
    is_step_requested_ = false;
    if (is_paused_) {
      waiting_inputs_.emplace_back([] {});
    } else {
      step();
    }
  });
}

void SimMember::step() {
  do {
    const log::LogPlanner& log = process_->planner;
    replica::MemberEffects effects =
        process_->fsm->take_effects(log.is_full(), {log.certain_bytes(), log.reserve_bytes()});
    // A member that has become the only one has nobody to mend its store.
    if (process_->replica->is_read_only()) throw Promise::Stopped{};
    note_missing(true);
    perform(std::move(effects));
  } while (process_->fsm->has_more() && world_.options.slice_units == 0);
  if (process_->fsm->has_more() && !std::exchange(process_->is_slice_due, true)) {
    give_after(base::microseconds(rng_.in_range(1, 200)), [this] {
      process_->is_slice_due = false;
      step();
    });
  }
  look_at_damage();
  const bool is_damaged = process_->replica->is_store_damaged();
  require(is_damaged || process_->revision == process_->replica->store().current_revision(),
          [&] { return fmt::format("member {}: whoever follows the store misses its last revision", position_ + 1); });
  const auto content = rng_.chance(1, 200) ? ClusterChecker::Content::now : ClusterChecker::Content::sometimes;
  const bool is_readable = !is_edited_ && store_disk_->holes.empty();
  world_.checker.on_step(position_, incarnation_, *process_->replica,
                         is_readable ? content : ClusterChecker::Content::never);
  for (const std::size_t member : std::exchange(process_->met, {})) world_.checker.on_met(position_, member);
  gate_.check(position_, world_.checker.closed_since());
  check_catch_up();
  // Without an autopilot nobody would take the new member in.
  if (world_.options.autopilot == 0 || process_->membership->removal().how().empty()) return;
  if (process_->has_applied_removal) world_.checker.on_removal_applied(position_);
  world_.on_removed(position_);
}

// Once it has caught up, a member judges callers by its own store. That must be no older than what it has judged by.
void SimMember::check_catch_up() {
  if (!process_->fsm->catch_up().has_caught_up()) return;
  const core::Index applied = process_->replica->store().applied_index();
  // A heartbeat that outlives a restart tells an old commit index.
  require(applied >= served_ || world_.options.is_outliving_restarts != 0, [&] {
    return fmt::format("member {} serves clients at {}, and has served them at {} before its restart (S71)",
                       position_ + 1, applied.value, served_.value);
  });
  served_ = applied;
}

void SimMember::perform(replica::MemberEffects effects) {
  for (const base::LogLine& notice : effects.notices) trace([&] { return "says: " + notice.message; });
  if (effects.revision) {
    require(*effects.revision >= process_->revision + (std::exchange(process_->was_damaged, false) ? 0 : 1),
            [&] { return fmt::format("member {}: the store's revision goes back", position_ + 1); });
    process_->revision = *effects.revision;
    process_->hub.on_revision(*effects.revision);
  }
  if (effects.persist) {
    core::Persist& persist = *effects.persist;
    trace([&] {
      return fmt::format("persists {}{}{}", persist.token,
                         persist.hard_state ? " " + core::describe(*persist.hard_state) : "",
                         persist.entries.empty() ? "" : " .. " + core::describe(persist.entries.back()));
    });
    world_.checker.on_persist(position_, persist);
    std::optional<log::LogReset> reset;
    if (persist.reset) reset = log::LogReset{persist.reset->first.next(), persist.reset->term};
    process_->planner.on_append({persist.token, persist.hard_state, std::move(persist.entries), reset});
    move_log_output();
    if (persist.hard_state) maybe_crash_soon();
  }
  for (const core::Message& message : effects.send) {
    WW_ASSERT(message.from == id_of(position_));
    world_.checker.on_send(position_, message);
    world_.network.send(position_, message.to.value - 1, message);
  }
  for (replica::ProposalDone& done : effects.proposals) {
    const auto waiting = process_->writes.find(done.ticket);
    WW_ASSERT_MSG(waiting != process_->writes.end(), "a proposal is answered twice, or was never made");
    const auto callback = std::move(waiting->second);
    process_->writes.erase(waiting);
    try {
      if (done.unread) done.outcome = done.unread->read_all({});
    } catch (const kv::StoreDamage&) {
      done.outcome = base::make_error_code(base::Errc::dropped);
    }
    callback(std::move(done.outcome));
  }
  for (replica::ReadDone& done : effects.reads) {
    const auto waiting = process_->reads.find(done.ticket);
    WW_ASSERT_MSG(waiting != process_->reads.end(), "a read is answered twice, or was never made");
    const auto callback = std::move(waiting->second);
    process_->reads.erase(waiting);
    callback(done.outcome);
  }
  for (const replica::AppliedConfiguration& applied : effects.configurations) {
    const bool was_told = !process_->membership->removal().how().empty();
    process_->membership->removal().on_applied(process_->replica->node(), applied.configuration);
    if (!was_told && !process_->membership->removal().how().empty()) process_->has_applied_removal = true;
  }
  for (const core::LogRead& read : effects.log_reads) serve_log_read(read);
  for (const core::SnapshotWanted& wanted : effects.snapshots) {
    world_.send_snapshot(position_, wanted.peer.value - 1);
  }
}

// Crashes more often around the write of a term or a vote: these moments are rare, and they matter for elections.
void SimMember::maybe_crash_soon() {
  const SimOptions& o = world_.options;
  if (is_healed_ || !rng_.chance(o.crash_voting_percent, 100)) return;
  const base::Duration delay = base::microseconds(rng_.in_range(0, 2 * o.write_us_max + o.delay_us_max));
  world_.scheduler.after(delay, [this, run = incarnation_] {
    if (run == incarnation_ && is_up() && !is_healed_) world_.crash(position_);
  });
}

void SimMember::receive(core::Message message) {
  if (!is_up()) return;
  trace([&] { return "receives " + core::describe(message); });
  world_.hash.mix_all(position_, message.body.index(), message.from.value, message.term.value);
  give([this, message = std::move(message)] {
    const std::size_t from = message.from.value - 1;
    // The transport takes messages only from the run that counts.
    if (process_->runs.current(message.from) == world_.run_of(from)) process_->heard[from] = local_now();
    watch_word(&message, [&] { process_->fsm->on_message(local_now(), message); });
  });
}

void SimMember::on_peer_connected(std::size_t peer) {
  give([this, peer] {
    if (world_.is_up(peer)) take_run(peer);
    world_.network.begin_connection(peer, position_);  // the acceptor ends what an earlier run has left
    world_.network.begin_connection(position_, peer);
    process_->replica->on_link_up(local_now(), id_of(peer));
    process_->replica->on_peer_connected(id_of(peer));
    if (world_.is_up(peer)) process_->met.push_back(peer);
    tell(peer);
  });
}

void SimMember::on_peer_gone(std::size_t peer) {
  give([this, peer] {
    trace([&] { return fmt::format("has no handshake with {}", peer + 1); });
    amnesia_.on_gone(peer);
    watch_word(nullptr, [&] { process_->fsm->on_peer_gone(local_now(), id_of(peer)); });
  });
}

void SimMember::transfer_leadership() {
  give([this] {
    if (process_->replica->is_leader()) (void)process_->replica->transfer_leadership(local_now());
  });
}

void SimMember::transfer_leadership_to(std::size_t member) {
  give([this, member] { (void)process_->replica->transfer_leadership_to(local_now(), {id_of(member)}); });
}

void SimMember::change_members(core::ConfigurationChange change) {
  give([this, change = std::move(change)] {
    const auto ticket = process_->replica->on_propose_change(local_now(), change);
    if (ticket) process_->writes.emplace(*ticket, [](const WriteAnswer&) {});
  });
}

// The loop around MembershipFsm, and the HELLOs of the bootstrap's loop.
void SimMember::look_after_members() {
  cluster::MembershipFsm& membership = *process_->membership;
  auto decision = membership.on_look(local_now(), process_->replica->node());
  process_->replica->set_leaving(membership.leaving());
  for (const std::string& warning : membership.take_warnings()) trace([&] { return "warns: " + warning; });
  if (decision) {
    trace([&] { return fmt::format("{}: {}", cluster::describe(decision->kind), decision->change.reason); });
    change_members(std::move(decision->change));
  }
  say_hello();
  const base::Duration stabilization =
      base::milliseconds(world_.options.autopilot * world_.options.election_timeout_ms);
  give_after(stabilization / hellos_per_stabilization, [this] { look_after_members(); });
}

std::string SimMember::address() const {
  if (world_.options.anonymous == 0) return address_of(place_);
  // There are few addresses, so a member often gets one that the configuration still has for another.
  return fmt::format("10.0.0.{}:8090", (position_ + incarnation_) % 8 + 1 + position_ / 8 * 8);
}

// As the server has it in cluster_view_of().
founding::PeerInfo SimMember::own_info() const {
  const core::Node& node = process_->replica->node();
  founding::PeerInfo info;
  info.name = info.advertise = address();
  info.node_id = node.id();
  info.incarnation = base::Incarnation(incarnation_);
  info.cluster_id = cluster_id;
  info.state = founding::MemberState::member;
  info.commit = std::max(node.committed(), core::Index(node.log().last_index().is_zero() ? 0 : 1));
  if (!process_->replica->is_store_damaged()) info.members = node.committed_configuration().members();
  return info;
}

void SimMember::say_hello() {
  Hello hello{own_info(), {}};
  if (process_->is_leaving) hello.departures = autopilot().departures();
  for (std::size_t to = 0; to < world_.member_count(); ++to) {
    if (to != position_) world_.network.call(position_, to, [this, to, hello] { world_.hear(to, hello); });
  }
}

void SimMember::hear(const Hello& hello) {
  give([this, hello] {
    cluster::MembershipFsm& membership = *process_->membership;
    const core::Node& node = process_->replica->node();
    // Each HELLO has a handshake of its own. All members speak the newest protocol.
    auto& known = process_->addresses[hello.sender.node_id];
    known = std::max(known, std::pair(hello.sender.incarnation.value, hello.sender.advertise));
    membership.on_handshake(node, hello.sender.node_id, hello.sender.incarnation, net::protocol_version_max);
    (void)membership.on_peer_seen(local_now(), node, hello.sender, cluster_id, net::protocol_version_max);
    membership.on_departures(local_now(), node, hello.departures);
    process_->replica->set_leaving(membership.leaving());
  });
}

void SimMember::say_goodbye() {
  give([this] {
    trace([] { return "says good-bye"; });
    process_->is_leaving = true;
    process_->membership->on_own_departure(local_now(), {id_of(position_), base::Incarnation(incarnation_)});
    process_->replica->set_leaving(process_->membership->leaving());
    say_hello();
  });
}

void SimMember::snapshot_started(std::size_t peer, core::Index index) {
  give([this, peer, index] { process_->replica->on_snapshot_started(id_of(peer), index); });
}

void SimMember::snapshot_sent(std::size_t peer, core::Index index) {
  give([this, peer, index] { process_->replica->on_snapshot_sent(local_now(), id_of(peer), index); });
}

void SimMember::install_snapshot(core::SnapshotPoint point, std::unique_ptr<kv::Store> store,
                                 std::shared_ptr<kv::MemoryDisk> disk) {
  WW_ASSERT(is_up() && !is_paused_);
  trace([&] { return fmt::format("installs a snapshot at {}", point.index.value); });
  world_.hash.mix_all(position_, 0x5a, point.index.value);
  world_.promise.on_new_store(position_, *store);
  process_->was_damaged |= process_->replica->is_store_damaged();  // also if no step has seen that yet
  process_->repair->on_store_gone();
  if (!store_disk_->holes.empty() || is_edited_) damage_news_at_ = world_.scheduler.now();
  is_edited_ = false;
  difference_.clear();
  earlier_store_.reset();
  store_disk_ = std::move(disk);
  installed_ = core::TermRun{point.index, point.term};
  world_.checker.on_snapshot_installed(position_, *installed_);
  process_->backend = nullptr;
  process_->membership->removal().on_base(process_->replica->node(), point.configuration);
  auto replaced = process_->replica->install_snapshot(local_now(), std::move(point), std::move(store));
  if (replaced->is_held()) process_->replaced_stores.push_back(std::move(replaced));
  request_step();
}

bool SimMember::propose(base::SharedBytes command, std::function<void(WriteAnswer)> done) {
  if (!is_up()) return false;
  give([this, command = std::move(command), done = std::move(done)] {
    const base::Instant now = local_now();
    const auto ticket = process_->replica->on_propose(now, now, command);
    if (ticket) {
      process_->writes.emplace(*ticket, done);
    } else {
      done(ticket.error());
    }
  });
  return true;
}

bool SimMember::read(std::function<void(ReadAnswer)> done) {
  if (!is_up()) return false;
  give([this, done = std::move(done)] {
    const auto ticket = process_->replica->on_read(local_now());
    if (ticket) {
      process_->reads.emplace(*ticket, done);
    } else {
      done(base::Result<void>(ticket.error()));
    }
  });
  return true;
}

void SimMember::tick() {
  watch_word(nullptr,
             [&] { process_->fsm->on_tick(local_now(), log_status(), {.takes_pulses = world_.options.pulses != 0}); });
  if (!process_->replica->is_store_damaged()) gate_.follow(process_->replica->store(), world_.scheduler.now());
  if (world_.options.image_slice_units != 0) keep_image();
  give_after(base::microseconds(world_.options.tick_us), [this] { tick(); });
}

// Far more often than a server, whose pace would give no store of this size an image.
void SimMember::keep_image() {
  process_->replica->use_store([this] {
    kv::Store& store = process_->replica->store();
    const bool has_draft = store.image_status().draft != kv::ImageStatus::Draft::none;
    if (!has_draft && repair_rng_.chance(1, 20)) (void)store.begin_image();
    store.image_step(world_.options.image_slice_units);
  });
}

replica::LogStatus SimMember::log_status() const {
  const log::LogPlanner& planner = process_->planner;
  replica::LogStatus status;
  status.segments = planner.slots();
  status.segments_free = static_cast<std::uint32_t>(planner.free_slots());
  status.segments_max = planner.slots_max();
  status.is_full = planner.is_full();
  status.damaged_upto = planner.damaged_upto();
  if (!process_->writes_under_way.empty()) {
    status.oldest_write_age = world_.scheduler.now() - process_->writes_under_way.begin()->second;
  }
  return status;
}

void SimMember::keep_house() {
  replica::Replica& replica = *process_->replica;
  // The backend of an installed store is not known here, and never busy.
  const bool is_busy = rng_.chance(world_.options.store_busy_percent, 100);
  if (!is_healed_ && process_->backend != nullptr) process_->backend->set_busy(is_busy);
  // A real backend also flushes by itself, and a compaction may pause after any record.
  replica.use_store([&] {
    if (rng_.chance(3, 4) && !is_volume_full_) replica.store().flush_async();
    (void)replica.store().compact_step(rng_.in_range(1, 100));
  });
  if (has_repair(world_.options)) process_->planner.seal();
  acknowledged_ = replica.acknowledged_by_all();
  lineage_ = replica.node().lineage();
  require(replica.node().forks().empty(), [&] {
    return fmt::format("member {} takes a member of its own history for one of another (S171)", position_ + 1);
  });
  replica::LogStatus log = log_status();
  // In some runs the log says that it has no room, so that it is released without waiting for any member.
  if (rng_.chance(world_.options.release_early_percent, 100)) {
    log.segments = log.segments_max = 4;
    log.segments_free = rng_.chance(1, 2) ? 0 : 2;
  }
  if (const auto upto = process_->fsm->keep_house(log, is_volume_full_ ? full_volume : roomy_volume))
    process_->planner.on_release(*upto);
  if (std::exchange(process_->has_growth_failed, false)) process_->planner.on_growth_retry();
  move_log_output();
  give_after(base::milliseconds(rng_.in_range(1, world_.options.flush_interval_ms)), [this] { keep_house(); });
}

}  // namespace whitewater::sim
