#include "server/disk.hpp"

#include "base/text.hpp"
#include "cluster/data_place.hpp"
#include "discovery/own_address.hpp"
#include "options/check.hpp"
#include "options/discovery_setup.hpp"
#include "replica/log_start.hpp"
#include "runtime/copied_data.hpp"
#include "runtime/log_rewrite.hpp"
#include "server/damaged_disk.hpp"
#include "server/etcd_guard.hpp"
#include "server/etcd_import.hpp"
#include "server/new_cluster.hpp"

namespace whitewater::server {
namespace {

constexpr std::size_t recovered_entries_bytes_max = 1UL << 30;
constexpr base::Duration late_write_min = base::milliseconds(100);

// The name guards against the volume of another member. As in etcd it is only a label where commands state the members,
// and a member without peers has nobody to be mistaken for. Behind one DNS name, names do not last.
log::DataDirOptions data_dir_options(const options::Options& options) {
  const bool is_alone = options.bootstrap_single && options::usable_methods(options).empty();
  const bool is_anonymous = effective_discovery(options) == options::DiscoveryMethod::dns_name;
  return {options.data_dir, options.is_named_by_disk ? std::string() : options.name, options.allow_unsafe_fs,
          options.manual_membership || is_alone || is_anonymous};
}

Disk open_identity(options::Options& options, base::LogSink& sink) {
  log::DataDirOptions tolerant = data_dir_options(options);
  tolerant.may_lack_identity = true;
  const runtime::Rejoin rejoin{options.rejoin_removed && !may_be_forced(options), options.pod_uid};
  log::DataDir directory = runtime::open_data_dir(tolerant, rejoin, sink);
  (void)runtime::finish_log_rewrite(directory);
  if (!directory.identity_damage().empty()) assume_identity(directory, options);
  const bool was_renamed = directory.identity_damage().empty() && runtime::finish_renaming(directory);
  Disk disk;
  disk.identity = std::make_unique<runtime::Identity>(std::move(directory));
  disk.notes = std::make_unique<runtime::MemberNotes>(disk.identity->directory().path());
  disk.repairs = std::make_unique<runtime::RepairNotes>(disk.identity->directory().path());
  take_name_and_address(disk, options);
  if (was_renamed) {
    disk.notes->store_is_copy(false);
    disk.notes->store(cluster::place_of(options, options::advertised_address(options)));
  }
  return disk;
}

void log_identity(const Disk& disk, const options::Options& options, const std::vector<base::LogField>& about,
                  base::LogSink& sink) {
  const log::DataDir& directory = disk.identity->directory();
  std::vector<base::LogField> fields = {{"node_id", base::to_hex(disk.identity->node())},
                                        {"incarnation", disk.identity->incarnation().value},
                                        {"address", options::advertised_address(options)},
                                        {"pod_ip", options.pod_ip},
                                        {"data_dir", directory.path()},
                                        {"filesystem", directory.filesystem().name}};
  fields.insert(fields.end(), about.begin(), about.end());
  sink.info("server", "I am " + options.name, std::move(fields));
  for (const std::string& warning : directory.warnings()) sink.warn("server", warning);
}

// The option copy_as does not suffice, because it may stay set for good: a note on the disk or another namespace has to
// show that this is a copy.
bool is_copy_to_be_renamed(const Disk& disk, const options::Options& options) {
  if (options.copy_as.empty() || disk.identity->bootstrap().state != founding::MemberState::member) return false;
  const runtime::Place here = cluster::place_of(options, options::advertised_address(options));
  return disk.notes->is_copy() || (disk.notes->place() && cluster::is_elsewhere(*disk.notes->place(), here));
}

runtime::CopiedCluster plan_copy(const Disk& disk, const options::Options& options, base::LogSink& sink) {
  const std::string advertised = options::advertised_address(options);
  std::string old_address;
  if (const auto configuration = core::decode_configuration(disk.store->configuration())) {
    const core::Member* own = configuration->find(disk.identity->node());
    if (own != nullptr) old_address = own->name;
  }
  if (old_address.empty()) old_address = disk.notes->place() ? disk.notes->place()->host : std::string();
  runtime::CopiedCluster to(disk.identity->cluster(), options.copy_as, old_address, advertised);
  sink.warn("server", "this data is a copy and becomes a member of a cluster of its own (copy_as)",
            {{"name", options.copy_as},
             {"original_cluster", base::to_hex(disk.identity->cluster())},
             {"cluster_id", base::to_hex(to.cluster())}});
  return to;
}

void prepare_own_cluster(Disk& disk, const runtime::CopiedCluster& to, const options::Options& options,
                         base::LogSink& sink) {
  const core::Index applied = disk.store->applied_index();
  const bool is_behind = is_log_behind_snapshot(disk);
  const core::TermRun end =
      is_behind ? *disk.slots->installed() : core::TermRun{applied, disk.recovered.terms.term_at(applied)};
  if (is_behind) disk.recovered.entries.clear();
  runtime::prepare_renaming(disk.identity->directory(),
                            {log_options(disk, options), disk.recovered.hard_state, end, disk.recovered.entries}, to,
                            *disk.store, sink);
}

}  // namespace

log::LogOptions log_options(const Disk& disk, const options::Options& options) {
  const log::DataDir& directory = disk.identity->directory();
  log::LogOptions log;
  log.dir = directory.log_dir();
  log.segment_bytes = static_cast<std::uint32_t>(options.log_segment_bytes);
  log.budget_bytes = options.log_budget_bytes;
  log.strategy = options.log_strategy;
  log.uring.hands_off_batches = options.network_threads > 0;
  log.direct_io = directory.has_direct_io();
  log.node = disk.identity->node();
  log.cluster = disk.identity->cluster();
  log.incarnation = disk.identity->incarnation();
  log.must_exist = disk.identity->bootstrap().state == founding::MemberState::member;
  log.keep_from = disk.stored.next();
  log.keep_bytes_max = recovered_entries_bytes_max;
  return log;
}

bool is_disk_late(const Disk& disk) { return disk.log && disk.log->stats().oldest_write_age > late_write_min; }

void take_name_and_address(const Disk& disk, options::Options& options) {
  if (options.is_named_by_disk) options.name = options::name_of_node(disk.identity->node());
  if (!guesses_own_address(options)) return;
  const std::string remembered = disk.notes->place() ? disk.notes->place()->host : std::string();
  options.guessed_host = discovery::guess_own_host(discovery::interface_addresses(), remembered);
}

Disk open_disk(const options::Options& given, const kv::RocksdbOptions& store_options,
               const std::vector<base::LogField>& about, base::LogSink& sink) {
  options::Options options = given;
  maybe_import_etcd(options, sink);
  while (true) {
    Disk disk = open_identity(options, sink);
    log_identity(disk, options, about, sink);
    keep_etcd_out(disk.identity->directory().path(), sink);
    open_store(disk, store_options, sink);
    open_log(disk, options, store_options, sink);
    if (disk.damaged_log || disk.damaged_store) {
      const bool is_forced = is_to_be_forced(disk, options, sink);
      mend_or_refuse(disk, {is_forced, is_copy_to_be_renamed(disk, options)}, options, store_options, sink);
      if (disk.damaged_log || disk.damaged_store) return disk;
    }
    if (maybe_return_to_removed(disk, options, sink)) continue;
    auto own_cluster = plan_new_cluster(disk, options, sink);
    if (!own_cluster && is_copy_to_be_renamed(disk, options)) own_cluster = plan_copy(disk, options, sink);
    if (!own_cluster) return disk;
    // Closed and opened once more: the next turn finds the renamed data.
    prepare_own_cluster(disk, *own_cluster, options, sink);
  }
}

void take_assigned_id(const options::Options& options, base::NodeId id, base::LogSink& sink) {
  sink.info("server", "this member takes the id that `member add` has given it", {{"node_id", base::to_hex(id)}});
  log::DataDir::open(data_dir_options(options)).begin_anew_as(id);
}

bool holds_entries(const Disk& disk) {
  return !disk.recovered.last_index.is_zero() || !disk.stored.is_zero() || disk.damaged_log;
}

bool is_log_behind_snapshot(const Disk& disk) {
  return replica::is_log_behind_snapshot(disk.recovered, disk.stored, disk.slots->installed());
}

}  // namespace whitewater::server
