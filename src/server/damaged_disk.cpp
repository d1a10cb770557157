#include "server/damaged_disk.hpp"

#include <filesystem>

#include "backup/restore.hpp"
#include "base/advice.hpp"
#include "cluster/attribute_exchange.hpp"
#include "kv/rocksdb/remains.hpp"
#include "kv/stand_in.hpp"
#include "log/new_log.hpp"
#include "net/timeout.hpp"
#include "options/check.hpp"
#include "runtime/log_rewrite.hpp"

namespace whitewater::server {
namespace {

// An upper bound for the bytes that the log encoding adds to a request, even for the longest transaction.
constexpr std::size_t command_framing_bytes = 1UL << 20;
constexpr const char* restore_advice =
    "There is no other member to mend it from. If the disk has only failed for a while, start this member again. If the "
    "damage stays, keep this disk, and restore the newest backup: see the runbook `restore`";

std::uint64_t folder_bytes(const std::string& folder) {
  std::uint64_t bytes = 0;
  std::error_code error;
  for (const auto& file : std::filesystem::directory_iterator(folder, error)) {
    const std::uint64_t size = file.file_size(error);
    bytes += error ? 0 : size;
  }
  return bytes;
}

// Records that the store is damaged, and puts an empty placeholder store into `disk`. The caller must have closed the
// damaged store.
void do_without_store(Disk& disk, kv::RocksdbOptions options, std::string sentence, bool differs) {
  options.directory = disk.slots->active();
  std::shared_ptr<const kv::Remains> remains;
  if (disk.slots->damage().empty()) remains = kv::open_damaged(options);
  const kv::StoreMeta meta = remains ? remains->meta() : kv::StoreMeta{};
  disk.stored = meta.applied;
  disk.store = kv::make_stand_in(meta.applied, meta.configuration.view());
  disk.damaged_store =
      repair::damaged_store(std::move(sentence), std::move(remains), differs, folder_bytes(options.directory));
}

void log_opening(const kv::StoreOpening& opening, base::Duration time, base::LogSink& sink) {
  if (!opening.image && opening.records == 0) return;
  std::string how =
      opening.image ? "built the index from its image and the newer records" : "built the index from all records";
  if (!opening.doubt.empty()) how += "; its image was not used, because " + opening.doubt;
  sink.info("store", how,
            {{"records_read", opening.records}, {"ms", static_cast<std::uint64_t>(time / base::milliseconds(1))}});
}

core::Configuration configuration_in(std::string_view bytes) {
  auto configuration = core::decode_configuration(bytes);
  return configuration ? std::move(*configuration) : core::Configuration{};
}

repair::Leftovers leftovers_of(const Disk& disk) {
  repair::Holdings holdings{repair::StoreState::whole, disk.store.get()};
  if (disk.damaged_store) holdings = {disk.damaged_store->state, nullptr, disk.damaged_store->remains};
  return {disk.identity->directory().identity_damage().empty(),
          std::move(holdings),
          disk.stored,
          folder_bytes(disk.slots->active()),
          configuration_in(disk.store->configuration()),
          disk.slots->installed(),
          disk.notes->acknowledged(),
          disk.notes->missing()};
}

void do_without_log(Disk& disk, std::string sentence, base::ExitCode code) {
  const log::DataDir& directory = disk.identity->directory();
  disk.log.reset();
  disk.recovered = {};
  auto files = std::make_unique<log::SegmentFiles>(
      log::SegmentFiles::open_damaged(directory.log_dir(), directory.has_direct_io()));
  repair::Salvage salvage(disk.identity->node(), *files, leftovers_of(disk), log::new_log_id());
  disk.recovered.hard_state = salvage.hard_state();
  disk.damaged_log =
      std::make_unique<DamagedLog>(DamagedLog{std::move(sentence), code, std::move(files), std::move(salvage)});
}

// Opens the Raft log into `disk`. If the log is damaged, it records that in `disk` and returns false.
bool try_log(Disk& disk, core::Index keep_from, const options::Options& options, base::LogSink& sink) {
  disk.log.reset();
  log::LogOptions wanted = log_options(disk, options);
  wanted.keep_from = keep_from;
  try {
    log::OpenedLog opened = log::RaftLog::open(wanted, sink);
    disk.log = std::move(opened.log);
    disk.recovered = std::move(opened.recovered);
    if (!opened.mended.empty()) disk.findings.push_back({repair::Part::log, std::move(opened.mended), true});
    return true;
  } catch (const log::LogDamage& damage) {
    do_without_log(disk, damage.sentence(), damage.code());
    return false;
  }
}

// Returns true if this member is the only member of its cluster. On a damaged disk, the Raft configuration may be lost
// or outdated. The function therefore also checks the state file `acknowledged`, which has one line for each member.
bool is_alone(const Disk& disk, const options::Options& options) {
  core::Configuration configuration = disk.damaged_log ? disk.damaged_log->salvage.survey().configuration
                                                       : configuration_in(disk.store->configuration());
  for (const core::Entry& entry : disk.recovered.entries) {
    if (entry.type == core::EntryType::configuration) configuration = configuration_in(entry.payload.view());
  }
  const std::size_t members = std::max(configuration.members().size(), disk.notes->acknowledged().size());
  return members == 1 || (members == 0 && options.bootstrap_single && options::usable_methods(options).empty());
}

}  // namespace

void assume_identity(log::DataDir& directory, const options::Options& options) {
  log::SegmentFiles files = log::SegmentFiles::open_damaged(directory.log_dir(), directory.has_direct_io());
  const log::SalvagedLog log = log::salvage(files);
  const base::ClusterId cluster = log.cluster.is_zero() ? runtime::noted_cluster(directory.path()) : log.cluster;
  const base::NodeId node = log.node.is_zero() ? cluster::stored_id(directory.path(), cluster, options.name) : log.node;
  if (cluster.is_zero() || node.is_zero()) {
    throw base::FatalError(
        base::ExitCode::corrupt,
        directory.identity_damage() + ". Mount the right volume, if there is one. " + base::replace_disk_advice);
  }
  directory.assume_identity(node, cluster, log.next_incarnation);
}

void open_store(Disk& disk, kv::RocksdbOptions store_options, base::LogSink& sink) {
  disk.slots = std::make_unique<runtime::StoreSlots>(disk.identity->directory().path());
  if (!disk.slots->repaired().empty()) sink.warn("store", disk.slots->repaired());
  if (!disk.slots->damage().empty()) return do_without_store(disk, store_options, disk.slots->damage(), false);
  store_options.directory = disk.slots->active();
  if (std::string difference = disk.repairs->difference_of(store_options.directory); !difference.empty()) {
    return do_without_store(disk, store_options, std::move(difference), true);
  }
  const base::Instant began = net::now();
  try {
    disk.store = std::make_unique<kv::Store>(std::make_unique<kv::RocksdbBackend>(store_options));
  } catch (const kv::StoreDamage& damage) {
    return do_without_store(disk, store_options, damage.sentence(), false);
  }
  log_opening(disk.store->opening(), net::now() - began, sink);
  disk.stored = disk.store->applied_index();
  disk.origin = backup::origin_of(disk.store->configuration());
}

void open_log(Disk& disk, const options::Options& options, const kv::RocksdbOptions& store_options,
              base::LogSink& sink) {
  const log::DataDir& directory = disk.identity->directory();
  if (!directory.identity_damage().empty())
    return do_without_log(disk, directory.identity_damage(), base::ExitCode::corrupt);
  // Choose `keep_from`, the first log entry to load into memory. It is normally the first entry that the store has not
  // applied. A lost store has applied nothing, and the whole log may not fit into memory. So without a store, start
  // after the log position that this member last saved in a state file.
  const core::EntryId noted = repair::own_note(disk.identity->node(), disk.notes->acknowledged());
  const bool may_lack_store = disk.damaged_store || (disk.stored.is_zero() && disk.slots->installed());
  const core::Index keep_from = (may_lack_store ? std::max(noted.index, disk.stored) : disk.stored).next();
  if (!try_log(disk, keep_from, options, sink)) return;
  const repair::Fit fit = repair::fit_of(disk.recovered, disk.stored, disk.slots->installed());
  if (fit == repair::Fit::store_is_ahead) {
    return do_without_log(disk,
                          "the store in " + disk.slots->active() + " is ahead of the log in " + directory.log_dir() +
                              ": part of the log is missing",
                          base::ExitCode::corrupt);
  }
  if (fit == repair::Fit::store_is_behind && !disk.damaged_store) {
    disk.store.reset();
    do_without_store(
        disk, store_options,
        "the log in " + directory.log_dir() + " begins after what the store in " + disk.slots->active() + " holds",
        false);
  }
  const bool skips = disk.damaged_store && !is_log_behind_snapshot(disk);
  const core::Index start = skips ? repair::committed_at_start(disk.recovered, disk.stored, noted) : disk.stored;
  if (start.next() < keep_from && !try_log(disk, start.next(), options, sink)) return;
  if (skips) {
    std::erase_if(disk.recovered.entries, [&](const core::Entry& entry) { return entry.index <= start; });
    disk.store = kv::make_stand_in(start, disk.store->configuration());
  }
  disk.log->check_room_for(options.max_request_bytes + command_framing_bytes);
}

void mend_or_refuse(Disk& disk, Parting parting, const options::Options& options,
                    const kv::RocksdbOptions& store_options, base::LogSink& sink) {
  const founding::MemberState state = disk.identity->bootstrap().state;
  const bool goes_on_removed = state == founding::MemberState::removed && parting.is_forced && !disk.damaged_store;
  const bool is_member = (state == founding::MemberState::member || goes_on_removed) && disk.origin.empty();
  if (disk.damaged_log && !disk.damaged_store && is_member) {
    const std::string sentence = disk.damaged_log->sentence;
    std::optional<repair::NewLog> log = disk.damaged_log->salvage.mend_alone();
    const bool is_whole = log.has_value();
    if (!log && parting.is_forced) log = disk.damaged_log->salvage.rest();
    const auto no_room = log ? take_new_log(disk, *log, options, store_options, sink) : std::nullopt;
    // The volume may have no room to rewrite the damaged log. A member with peers can start anyway and repair its log
    // later. A member that is alone, or is about to form its own cluster, has no peer to rely on and must exit.
    if (no_room && (parting.is_forced || parting.is_copy || is_alone(disk, options))) throw base::FatalError(*no_room);
    if (is_whole && !no_room) disk.findings.push_back({repair::Part::log, sentence, true});
  }
  if (!disk.damaged_log && !disk.damaged_store) return;
  const std::string sentence = disk.damaged_store ? disk.damaged_store->sentence : disk.damaged_log->sentence;
  const base::ExitCode code = disk.damaged_store ? base::ExitCode::corrupt : disk.damaged_log->code;
  if (is_member && is_alone(disk, options))
    throw base::FatalError(code, sentence + ". Nothing was changed. " + restore_advice);
  if (!is_member || parting.is_forced || parting.is_copy) {
    throw base::FatalError(code, sentence + ". Nothing was changed. " + base::replace_disk_advice);
  }
  if (disk.damaged_log) disk.findings.push_back({repair::Part::log, disk.damaged_log->sentence});
  if (!disk.damaged_store) return;
  const bool differs = disk.damaged_store->state == repair::StoreState::differs;
  disk.findings.push_back({differs ? repair::Part::difference : repair::Part::store, sentence});
}

std::optional<base::FatalError> take_new_log(Disk& disk, const repair::NewLog& log, const options::Options& options,
                                             const kv::RocksdbOptions& store_options, base::LogSink& sink) {
  const std::vector<log::Slot> spare =
      log::spare_slots(disk.damaged_log->salvage.log(), std::min(log.base.index, disk.stored));
  std::string sentence = std::move(disk.damaged_log->sentence);
  const base::ExitCode code = disk.damaged_log->code;
  const bool has_leader = disk.damaged_log->has_leader;
  disk.damaged_log.reset();
  if (!disk.identity->directory().identity_damage().empty()) disk.identity->recreate();
  try {
    runtime::rewrite_log(disk.identity->directory(), log_options(disk, options), log.hard_state,
                         {log.base.index, log.base.term}, log.entries, sink, spare);
  } catch (const runtime::NoRoomForLog& error) {
    do_without_log(disk, std::move(sentence), code);
    disk.damaged_log->has_leader = has_leader;
    return error;
  }
  open_log(disk, options, store_options, sink);
  if (disk.damaged_log) {
    throw base::FatalError(base::ExitCode::disk, "a log that was just written does not read back: " +
                                                     disk.damaged_log->sentence + ". Check the disk");
  }
  return std::nullopt;
}

}  // namespace whitewater::server
