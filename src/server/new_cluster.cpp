#include "server/new_cluster.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <random>
#include <sstream>

#include "options/discovery_setup.hpp"
#include "runtime/new_cluster_files.hpp"
#include "runtime/whole_file.hpp"
#include "server/peering/own_attributes.hpp"
#include "server/peering/peering.hpp"

namespace whitewater::server {
namespace {

// The old cluster's id, the member's id and a random number; then the report. Exists until the member is renamed.
constexpr const char* forcing_name = "forcing";
// Exists while the option stays set, so that it takes effect once.
constexpr const char* forced_name = "forced";
constexpr base::Duration look_for_request_interval = base::milliseconds(250);
constexpr const char* has_majority =
    "this member has a leader, so its cluster has a majority. `whitewater member remove` takes lost members out";
// A majority that runs elects a leader in less.
constexpr std::uint64_t leaderless_timeouts = 3;

std::string data_dir_of(const Disk& disk) { return disk.identity->directory().path(); }

std::string read_note(const Disk& disk, const char* name) {
  return runtime::read_whole(data_dir_of(disk) + "/" + name, runtime::new_cluster_answer_bytes_max);
}

bool is_new_cluster_requested(const Disk& disk) {
  std::error_code error;
  return std::filesystem::exists(data_dir_of(disk) + "/" + runtime::new_cluster_request_name, error);
}

// The newest entry that this member knows to have been committed, by what the others have told it.
core::Index newest_known(const runtime::MemberNotes& notes) {
  core::Index newest = notes.missing() ? notes.missing()->entry.index : core::Index();
  for (const core::Acknowledged& one : notes.acknowledged()) newest = std::max(newest, one.entry.index);
  return newest;
}

void write_forcing(const Disk& disk, const kv::Store& store, core::Index last) {
  last = std::max(last, store.applied_index());
  const core::Index known = newest_known(*disk.notes);
  const std::string report = fmt::format(
      "It holds the log of cluster {} up to entry {}, which is revision {} or later. {}Writes that the others "
      "committed without this member are missing, and new writes take their revisions: restart the clients that watch.",
      base::to_hex(disk.identity->cluster()), last.value, store.current_revision(),
      known > last ? fmt::format("The cluster had got to entry {} at least. ", known.value) : "");
  std::random_device random;
  runtime::write_whole(data_dir_of(disk), forcing_name,
                       fmt::format("{} {} {}-{} {}", disk.identity->cluster().value, disk.identity->node().value,
                                   random(), random(), report));
}

// Of a damaged log, as much is kept as follows the store without a gap.
core::Index last_kept(const Disk& disk) {
  return disk.damaged_log ? disk.damaged_log->salvage.rest_upto() : disk.recovered.last_index;
}

// A start without the option lets it take effect again.
void follow_option(Disk& disk, const options::Options& options, base::LogSink& sink) {
  if (!options.force_new_cluster) return runtime::remove_whole(data_dir_of(disk), forced_name);
  const bool is_forcing = !read_note(disk, forcing_name).empty();
  if (!read_note(disk, forced_name).empty()) {
    if (!is_forcing) sink.warn("server", "force_new_cluster is still set and has no effect a second time: remove it");
    return;
  }
  const bool is_member = disk.identity->bootstrap().state == founding::MemberState::member;
  if (is_member && holds_entries(disk) && !is_forcing) write_forcing(disk, *disk.store, last_kept(disk));
  runtime::write_whole(data_dir_of(disk), forced_name, "set\n");
}

// Empty: none.
net::Awaitable<std::string> refusal_of_new_cluster(Peering* peering) {
  const Disk& disk = peering->disk;
  if (disk.damaged_store || (peering->member && peering->member->replica.is_store_damaged())) {
    co_return "this member's store is damaged. Run the command beside one whose store is whole, or restore the backup";
  }
  if (disk.damaged_log) co_return disk.damaged_log->has_leader ? has_majority : "";
  if (!peering->member || peering->member->replica.node().log().last_index().is_zero()) {
    co_return "this member holds no data of a cluster. Run the command beside one that does";
  }
  const base::Instant until =
      net::now() + base::milliseconds(leaderless_timeouts * peering->context.options.election_timeout_ms);
  while (peering->member->replica.node().leader().is_zero()) {
    if (net::now() >= until) co_return "";
    co_await net::sleep_for(look_for_request_interval);
  }
  co_return has_majority;
}

}  // namespace

bool is_to_be_forced(Disk& disk, const options::Options& options, base::LogSink& sink) {
  if (disk.damaged_store) return options.force_new_cluster && read_note(disk, forced_name).empty();
  runtime::remove_whole(data_dir_of(disk), runtime::new_cluster_request_name);
  follow_option(disk, options, sink);
  return !read_note(disk, forcing_name).empty();
}

std::optional<runtime::CopiedCluster> plan_new_cluster(Disk& disk, const options::Options& options,
                                                       base::LogSink& sink) {
  // Its command has waited for a member that was not running, and may have been given long ago.
  runtime::remove_whole(data_dir_of(disk), runtime::new_cluster_request_name);
  follow_option(disk, options, sink);
  std::istringstream plan(read_note(disk, forcing_name));
  base::ClusterId cluster;
  base::NodeId node;
  std::string seed;
  std::string report;
  if (!std::getline(plan >> cluster.value >> node.value >> seed >> std::ws, report)) return std::nullopt;
  options::Options own = options;
  recall_advertised_address(disk, own);
  auto alone = runtime::CopiedCluster::of_one({node, options::advertised_address(own)}, seed);
  if (cluster == disk.identity->cluster()) return alone;
  if (alone.cluster() == disk.identity->cluster()) {
    founding::BootstrapMeta meta = disk.identity->bootstrap();
    meta.founded_at =
        static_cast<std::uint32_t>(std::chrono::system_clock::to_time_t(std::chrono::system_clock::now()));
    meta.is_rebuilt = true;
    disk.identity->store(meta);
    report = "This member is now cluster " + base::to_hex(alone.cluster()) + ", alone. " + report;
    sink.warn("server", report);
    runtime::write_whole(data_dir_of(disk), runtime::new_cluster_answer_name, runtime::new_cluster_done + report);
  }
  runtime::remove_whole(data_dir_of(disk), forcing_name);
  return std::nullopt;
}

net::Awaitable<void> watch_for_new_cluster(Peering* peering) {
  const Disk& disk = peering->disk;
  while (true) {
    co_await net::sleep_for(look_for_request_interval);
    if (is_disk_late(disk) || !is_new_cluster_requested(disk)) continue;
    const std::string refusal = co_await refusal_of_new_cluster(peering);
    if (!is_new_cluster_requested(disk)) continue;  // the command has given up
    runtime::remove_whole(data_dir_of(disk), runtime::new_cluster_request_name);
    if (refusal.empty()) break;
    runtime::write_whole(data_dir_of(disk), runtime::new_cluster_answer_name, refusal);
  }
  if (!peering->member) {
    write_forcing(disk, *disk.store, last_kept(disk));
    throw DiskChanged{};
  }
  runtime::ReplicaLoop& replica = peering->member->replica;
  write_forcing(disk, replica.store(), replica.node().log().durable_index());
  replica.stop();
  throw DiskChanged{};
}

}  // namespace whitewater::server
