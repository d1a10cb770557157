// Damage to the member's disk, and what its start makes of it, as server/damaged_disk and server/repair/log_repair do.
#include <fmt/format.h>

#include <algorithm>

#include "kv/stand_in.hpp"
#include "log/describe.hpp"
#include "log/spare_damage.hpp"
#include "replica/log_start.hpp"
#include "sim/failure.hpp"
#include "sim/member_process.hpp"

namespace whitewater::sim {
namespace {

constexpr base::Duration log_survey_pause = base::milliseconds(50);
constexpr std::uint64_t store_bytes = 1;  // whether a volume has room for it, the options say

std::optional<kv::StoreMeta> meta_of(std::shared_ptr<kv::MemoryDisk> disk) {
  const auto remains = kv::open_damaged(std::move(disk));
  return remains ? std::optional(remains->meta()) : std::nullopt;
}

}  // namespace

void SimMember::note_damage(const std::string& what) {
  trace([&] { return "damage: " + what; });
  world_.hash.mix_all(position_, 0xb17);
  damage_news_at_ = world_.scheduler.now();
}

bool SimMember::rot_log(std::uint64_t per_mille) {
  std::optional<std::string> done;
  const std::uint64_t kind = repair_rng_.in_range(0, 19);
  if (kind == 0 && !is_up() && !starting_) {
    done = disk_.erase();
  } else if (kind <= 2) {
    done = disk_.make_bad_sectors(repair_rng_);
  } else if (kind <= 4) {
    done = disk_.rot_unused(repair_rng_);
  } else {
    done = disk_.rot_in_use(per_mille, repair_rng_);
  }
  if (done) note_damage(*done);
  is_log_suspect_ |= done.has_value();
  must_have_log_ |= done.has_value();
  return done.has_value();
}

bool SimMember::rot_last_batch() {
  WW_ASSERT(!is_up());
  const Amnesia::Witness before{world_.checker.term_of(position_), world_.checker.last_of(position_)};
  const std::optional<std::string> done = disk_.rot_last_batch(repair_rng_);
  if (!done) return false;
  note_damage(*done);
  amnesia_.forget(before);
  world_.checker.on_log_cut(position_, disk_.recover_intended(core::Index(1)));
  served_ = {};
  must_have_log_ = true;
  return true;
}

bool SimMember::rot_store(std::uint64_t per_mille) {
  const auto& records = store_disk_->records;
  const auto revision = static_cast<kv::Revision>(per_mille) * store_disk_->meta.current / 1000;
  const auto first = records.lower_bound({std::min(revision, store_disk_->meta.current), 0});
  if (first == records.end()) return false;
  const std::uint64_t kind = repair_rng_.in_range(0, 9);
  if (kind == 0) {
    store_disk_->holes.push_back({{}, kv::end_of_records});
    note_damage("the whole store is unreadable");
  } else if (kind <= 2 && earlier_store_ && !is_up() && !starting_ && !mending_) {
    earlier_store_->holes = store_disk_->holes;
    *store_disk_ = *std::exchange(earlier_store_, std::nullopt);
    note_damage("the store has lost its writes since entry " + std::to_string(store_disk_->meta.applied.value));
  } else {
    if (!earlier_store_) earlier_store_ = *store_disk_;
    auto last = first;
    for (auto more = repair_rng_.in_range(0, 5); more > 0 && std::next(last) != records.end(); --more) ++last;
    store_disk_->holes.push_back({first == records.begin() ? kv::RecordId{} : std::prev(first)->first, last->first});
    note_damage(
        fmt::format("the records of the revisions {} to {} are unreadable", first->first.main, last->first.main));
  }
  return true;
}

bool SimMember::edit_value() {
  WW_ASSERT(!is_up());
  auto& records = store_disk_->records;
  // Each member has revisions of its own for this. Two that are wrong in the same way would be a majority.
  constexpr std::uint64_t step = 8;
  const auto drawn = repair_rng_.in_range(0, static_cast<std::uint64_t>(store_disk_->meta.current));
  const auto found = records.find({static_cast<kv::Revision>(drawn / step * step + position_ % step), 0});
  if (found == records.end()) return false;
  kv::RecordView record = kv::decode_own_record(found->second);
  if (record.tombstone) return false;
  const std::string wrong = fmt::format("wrong at {}", position_);
  record.value = wrong;
  found->second = kv::encode_record(record);
  is_edited_ = true;
  note_damage("a wrong value at revision " + std::to_string(found->first.main));
  return true;
}

bool SimMember::is_whole() const {
  if (mending_ || is_log_suspect_ || !store_disk_->holes.empty() || !difference_.empty()) return false;
  return !is_up() || (!replica().is_store_damaged() && process_->planner.damaged_segments() == 0);
}

bool SimMember::has_whole_log() const {
  if (mending_ || is_log_suspect_ || has_forgotten_entries()) return false;
  return !is_up() || process_->planner.damaged_segments() == 0;
}

// A compaction may have removed a wrong value, and then nothing mends the store.
bool SimMember::has_usable_store() const {
  if (!is_up() || replica().is_store_damaged()) return false;
  return !is_edited_ || (is_healed_ && store_disk_->holes.empty() && world_.promise.is_right(replica().store()));
}

bool SimMember::has_whole_store() const {
  if (!store_disk_->holes.empty() || !difference_.empty() || is_edited_) return false;
  return is_up() ? !replica().node().is_store_damaged() : !starting_ || !starting_->opened.damaged;
}

bool SimMember::is_full_for_lack_of_repair() const {
  return !world_.mends_stores && is_up() && replica().node().is_store_damaged() && process_->planner.is_full();
}

bool SimMember::holds_all_released_by(const SimMember& other) const {
  const std::size_t released = other.is_up() ? other.replica().node().log().first_index().prev().value : 0;
  const std::vector<core::Entry>& log = world_.checker.durable_log(position_);
  return released == 0 || (log.size() >= released && log[released - 1] == world_.checker.committed()[released - 1]);
}

Copies SimMember::copies() {
  log::SalvagedLog salvaged = log::salvage(disk_.actual());
  Copies copies{.knows_vote = mending_ ? mending_->salvage->survey().knows_vote : true,
                .is_mending_log = is_mending_log(),
                .spans = std::move(salvaged.spans),
                .store = meta_of(store_disk_),
                .holes = store_disk_->holes,
                .has_unknown_damage = is_log_suspect_,
                .news_at = damage_news_at_};
  bool knows_of_holes = mending_ && mending_->store.damaged;
  if (is_up()) {
    // A running member does not offer released entries, but it does offer those in its memory.
    const core::LogView& log = replica().node().log();
    std::erase_if(copies.spans, [&](const log::EntrySpan& span) { return span.last < log.first_index(); });
    for (log::EntrySpan& span : copies.spans) span.first = std::max(span.first, log.first_index());
    for (core::Index i = log.cached_from(); i <= log.last_index(); i = i.next()) {
      const bool goes_on = i > log.cached_from() && copies.spans.back().term == log.at(i).term;
      if (!goes_on) copies.spans.push_back({i, i, log.at(i).term, {}});
      copies.spans.back().last = i;
    }
    knows_of_holes = replica().node().is_store_damaged();
    const bool is_stand_in = replica().store().durable_applied_index().is_zero();
    if (copies.store && !is_stand_in) copies.store = replica().store().open_view()->meta();
  }
  if (is_edited_) copies.store.reset();
  copies.has_unknown_damage |= (!copies.holes.empty() && !knows_of_holes) || (is_edited_ && difference_.empty());
  return copies;
}

SimMember::OpenedStore SimMember::do_without_store(std::string sentence, bool differs) {
  note_damage("at the start: " + sentence);
  std::shared_ptr<const kv::Remains> remains = kv::open_damaged(store_disk_);
  const kv::StoreMeta meta = remains ? remains->meta() : kv::StoreMeta{};
  return {kv::make_stand_in(meta.applied, meta.configuration.view()), nullptr,
          repair::damaged_store(std::move(sentence), std::move(remains), differs, store_bytes), meta.applied};
}

void SimMember::check_index(const kv::Store& store, const kv::MemoryBackend& backend) const {
  std::string records;
  for (const auto& [id, bytes] : backend.all_records()) kv::append_record(records, id, bytes);
  const auto finding = store.check_index(backend.meta(), records);
  require(!finding, [&] { return fmt::format("member {} starts from an image, and {}", position_ + 1, *finding); });
}

SimMember::OpenedStore SimMember::open_store() {
  if (!difference_.empty()) return do_without_store(difference_, true);
  try {
    auto backend = std::make_unique<kv::MemoryBackend>(store_disk_);
    kv::MemoryBackend* backend_in_store = backend.get();
    auto store = std::make_unique<kv::Store>(std::move(backend));
    // Only a compaction or lost writes make an image useless.
    const std::string& doubt = store->opening().doubt;
    require(doubt != "it is damaged" && (doubt != "it does not fit the records" || is_edited_),
            [&] { return fmt::format("member {} does not use its image, because {}", position_ + 1, doubt); });
    if (store->opening().image && !is_edited_) check_index(*store, *backend_in_store);
    const core::Index stored = store->applied_index();
    return {std::move(store), backend_in_store, std::nullopt, stored};
  } catch (const kv::StoreDamage& damage) {
    require(!store_disk_->holes.empty(),
            [&] { return fmt::format("member {} refuses its own store: {}", position_ + 1, damage.sentence()); });
    return do_without_store(damage.sentence(), false);
  }
}

std::optional<log::RecoveredLog> SimMember::try_log(core::Index keep_from) {
  auto found =
      log::recover_without_spares(disk_.actual(), {id_of(position_), identity().cluster, keep_from, SIZE_MAX}, {});
  if (const auto* refusal = std::get_if<log::RecoveryRefusal>(&found.result)) {
    require(disk_.has_rotted(),
            [&] { return fmt::format("member {} refuses its own log: {}", position_ + 1, log::describe(*refusal)); });
    note_damage("at the start: " + log::describe(*refusal));
    return std::nullopt;
  }
  auto& recovered = std::get<log::RecoveredLog>(found.result);
  if (recovered.is_fresh && must_have_log_) return std::nullopt;
  require(found.damaged.empty() || disk_.has_rotted(),
          [&] { return fmt::format("member {} finds damage in an unused file", position_ + 1); });
  for (const log::Slot slot : found.damaged) disk_.make_slot(slot);
  return std::move(recovered);
}

std::optional<log::RecoveredLog> SimMember::open_log(OpenedStore& opened) {
  is_log_suspect_ = false;
  std::optional<log::RecoveredLog> recovered = try_log(opened.stored.next());
  if (!recovered) return std::nullopt;
  const repair::Fit fit = repair::fit_of(*recovered, opened.stored, installed_);
  require(fit == repair::Fit::fits || has_damage(world_.options), [&] {
    return fmt::format("member {} restarts with a store at {} that does not fit its log (S12)", position_ + 1,
                       opened.stored.value);
  });
  if (fit == repair::Fit::store_is_ahead) return std::nullopt;
  if (fit == repair::Fit::store_is_behind && !opened.damaged) opened = do_without_store("the log begins later", false);
  if (opened.damaged && !replica::is_log_behind_snapshot(*recovered, opened.stored, installed_)) {
    const core::Index start =
        repair::committed_at_start(*recovered, opened.stored, repair::own_note(id_of(position_), acknowledged_));
    std::erase_if(recovered->entries, [&](const core::Entry& entry) { return entry.index <= start; });
    opened.store = kv::make_stand_in(start, opened.store->configuration());
  }
  return recovered;
}

void SimMember::begin_mending(OpenedStore store) {
  mending_ = std::make_unique<Mending>(Mending{std::move(store)});
  const OpenedStore& opened = mending_->store;
  repair::Holdings holdings{repair::StoreState::whole, opened.store.get()};
  if (opened.damaged) holdings = {opened.damaged->state, nullptr, opened.damaged->remains};
  auto configuration = core::decode_configuration(opened.store->configuration());
  const repair::Leftovers leftovers{true,
                                    std::move(holdings),
                                    opened.stored,
                                    store_bytes,
                                    configuration ? std::move(*configuration) : core::Configuration{},
                                    installed_,
                                    acknowledged_,
                                    missing_};
  repair::Salvage& salvage = mending_->salvage.emplace(id_of(position_), disk_.actual(), leftovers, incarnation_ << 32);
  // A full volume needs two members that confirm each other's stores.
  const bool has_two_others = world_.checker.configuration().voters.size() > 2;
  mending_->fsm = salvage.begin_repair(world_.options.lacks_room != 0 && has_two_others);
  mending_->surveyed_at = world_.scheduler.now();
  trace([&] {
    const repair::Survey& own = salvage.survey();
    return fmt::format("mends its log, which ended with {} of term {}; knows its vote: {}", own.last.index.value,
                       own.last.term.value, own.knows_vote);
  });
  mend_log();
}

void SimMember::mend_log() {
  repair::LogRepairFsm& fsm = *mending_->fsm;
  const repair::LogRepairFsm::Action action = fsm.next({});
  if (const auto* question = std::get_if<repair::Ask>(&action)) {
    ask(*question, [this](repair::MaybeAnswer answer) {
      mending_->fsm->on_answer(std::move(answer));
      mend_log();
    });
  } else if (const auto* log = std::get_if<repair::NewLog>(&action)) {
    world_.promise.end_if_lost_unnoticed();
    world_.promise.on_deleting(position_, mending_->surveyed_at, "rewrites its log", [&] { take_new_log(*log); });
    start();
  } else if (std::holds_alternative<repair::LogRepairFsm::Rejoin>(action)) {
    trace([] { return "gives its identity up"; });
    world_.promise.on_deleting(position_, mending_->surveyed_at, "rejoins", [&] { world_.on_rejoin(position_); });
  } else {
    world_.scheduler.after(log_survey_pause, [this, run = incarnation_] {
      if (run != incarnation_ || !mending_) return;
      if (mending_->salvage->has_decayed()) return start();
      survey(
          mending_->fsm->surveys(), [this](core::NodeId member) { return mending_->fsm->question_for(member); },
          [this, began = world_.scheduler.now()](std::map<core::NodeId, repair::Survey> surveys) {
            mending_->surveyed_at = began;
            mending_->fsm->on_surveys(std::move(surveys));
            mend_log();
          });
    });
  }
}

// The server's exchange of the files is atomic too (runtime/log_rewrite.hpp).
void SimMember::take_new_log(const repair::NewLog& log) {
  constexpr std::uint64_t token = 1;
  trace([&] {
    return fmt::format("writes a new log of {} entries behind {}", log.entries.size(), log.base.index.value);
  });
  const core::Index end = log.base.index + log.entries.size();
  const auto& committed = world_.checker.committed();
  if (end.value < std::min(committed.size(), world_.checker.durable_log(position_).size()) &&
      !mending_->fsm->surveys().plan(end, {end.next(), committed[end.value].term})) {
    world_.promise.end_if_a_disk_forgot();
  }
  world_.checker.on_log_rewritten(position_, log.hard_state, log.base, log.entries);
  mending_.reset();
  disk_ = RottingDisk(id_of(position_), 2, disk_.actual().segment_bytes());
  log_id_ += members_max;
  is_log_suspect_ = false;
  log::PlannerLimits unlimited = limits();
  unlimited.segments_max = log::segment_files_max;
  log::RecoveredLog empty;
  Process process(identity(), base::Incarnation(incarnation_), unlimited, empty, disk_.actual().slot_count());
  log::LogAppend append{token, log.hard_state, {log.entries.begin(), log.entries.end()}, std::nullopt};
  if (!log.base.index.is_zero()) append.reset = log::LogReset{log.base.index.next(), log.base.term};
  process.planner.on_append(std::move(append));
  write_all(process, token);
}

}  // namespace whitewater::sim
