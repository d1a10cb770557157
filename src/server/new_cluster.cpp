#include "server/new_cluster.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <random>
#include <set>
#include <sstream>

#include "options/discovery_setup.hpp"
#include "runtime/new_cluster_files.hpp"
#include "runtime/whole_file.hpp"
#include "server/peering/own_attributes.hpp"
#include "server/peering/peering.hpp"

namespace whitewater::server {
namespace {

// The name of the file that records a force-new-cluster in progress. It contains the old cluster id, the member id, a
// random seed and the report for the operator. It exists until the member has its new ids.
constexpr const char* forcing_name = "forcing";
constexpr base::Duration look_for_request_interval = base::milliseconds(500);
constexpr const char* has_majority =
    "this member has a leader, so its cluster has a majority. `whitewater member remove` takes lost members out";
// The member must be without a leader for this many election timeouts before it may be forced into a new cluster. A
// running majority elects a leader sooner.
constexpr std::uint64_t leaderless_timeouts = 3;

std::string data_dir_of(const Disk& disk) { return disk.identity->directory().path(); }

std::string read_note(const std::string& data_dir, const char* name) {
  return runtime::read_whole(data_dir + "/" + name, runtime::new_cluster_answer_bytes_max);
}

bool is_new_cluster_requested(const Disk& disk) {
  std::error_code error;
  return std::filesystem::exists(data_dir_of(disk) + "/" + runtime::new_cluster_request_name, error);
}

// Returns the highest log index that this member knows to be committed, according to what other members have reported
// to it.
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

// Returns the index of the last log entry that survives a force-new-cluster. If the log is damaged, only an unbroken
// run of intact entries after the store's applied index survives.
core::Index last_kept(const Disk& disk) {
  return disk.damaged_log ? disk.damaged_log->salvage.rest_upto() : disk.recovered.last_index;
}

bool is_removed(const Disk& disk) { return disk.identity->bootstrap().state == founding::MemberState::removed; }

bool holds_a_cluster(const Disk& disk) {
  return (disk.identity->bootstrap().state == founding::MemberState::member || is_removed(disk)) && holds_entries(disk);
}

bool is_option_new(const options::Options& options) {
  return options.force_new_cluster && read_note(options.data_dir, runtime::forced_name).empty();
}

void begin_return(const Disk& disk, const std::string& archive, base::LogSink& sink) {
  sink.warn("server", "this member holds no data, so the removed member before it becomes the new cluster",
            {{"folder", data_dir_of(disk) + "/" + archive}});
  runtime::plan_return(data_dir_of(disk), archive);
}

// force-new-cluster can restore the archived data of a removed member into the data directory. This function runs the
// step after that, and does nothing if no data was restored. If the data is intact, it records on disk that a new
// cluster is to be formed from the data. Otherwise it writes an error message for the operator's command.
void follow_return(const Disk& disk) {
  if (!runtime::is_returning(data_dir_of(disk))) return;
  if (disk.damaged_store || !holds_a_cluster(disk)) {
    runtime::write_whole(data_dir_of(disk), runtime::new_cluster_answer_name,
                         "the removed member's folder holds no whole store. Run the command beside another member");
  } else {
    write_forcing(disk, *disk.store, last_kept(disk));
  }
  runtime::end_return(data_dir_of(disk));
}

// Applies the option force_new_cluster, which takes effect only once. After a start without the option, it can take
// effect again.
void follow_option(Disk& disk, const options::Options& options, base::LogSink& sink) {
  if (!options.force_new_cluster) return runtime::remove_whole(data_dir_of(disk), runtime::forced_name);
  const bool is_forcing = !read_note(data_dir_of(disk), forcing_name).empty();
  if (!is_option_new(options)) {
    if (!is_forcing) sink.warn("server", "force_new_cluster is still set and has no effect a second time: remove it");
    return;
  }
  if (holds_a_cluster(disk) && !is_forcing) write_forcing(disk, *disk.store, last_kept(disk));
  runtime::write_whole(data_dir_of(disk), runtime::forced_name, "set\n");
}

// Returns the addresses of all peers that discovery has found, and of all members that this member last knew of.
std::set<base::HostPort> addresses_of_others(const Peering& peering) {
  std::set<base::HostPort> addresses;
  for (const discovery::Candidate& peer : peering.search->source().last_known().peers) addresses.insert(peer.address);
  const auto add = [&](const std::vector<core::Member>& members) {
    for (const core::Member& member : members) {
      if (const auto address = base::parse_host_port(member.name, base::raft_port_default)) addresses.insert(*address);
    }
  };
  const auto add_encoded = [&](std::string_view bytes) {
    if (const auto configuration = core::decode_configuration(bytes)) add(configuration->members());
  };
  add(peering.bootstrap->known_members());
  if (peering.member || !is_removed(peering.disk)) return addresses;
  add_encoded(peering.disk.store->configuration());
  for (const core::Entry& entry : peering.disk.recovered.entries) {
    if (entry.type == core::EntryType::configuration) add_encoded(entry.payload.view());
  }
  return addresses;
}

// Asks the peer at `address` whether its cluster has a leader, and if so stores the peer's name in `witness`. A peer
// with a damaged store is ignored, because it does not prove that the cluster still works. Such a peer is recognized by
// the empty member list in its reply.
net::Awaitable<void> ask_for_leader(Peering* peering, base::HostPort address, std::string* witness) {
  const runtime::Identity& identity = *peering->disk.identity;
  founding::PeerInfo self;
  self.name = peering->context.options.name;
  self.node_id = identity.node();
  self.incarnation = identity.incarnation();
  self.cluster_id = identity.cluster();
  self.state = identity.bootstrap().state;
  self.token = peering->context.options.bootstrap_token;
  // A leader treats a process with commit index 0 as a new member that wants to join. A removed member reports 1, so
  // that it is not added again.
  self.commit = base::Index(is_removed(peering->disk) ? 1 : 0);
  self.advertise = peering->advertise;
  const auto payload = co_await peering->peer_calls.exchange(
      address, founding::encode(founding::BootstrapRequest(founding::Hello{self})));
  if (!payload) co_return;
  const auto reply = founding::decode_bootstrap_reply(*payload);
  const auto* hello = reply ? std::get_if<founding::HelloReply>(&*reply) : nullptr;
  if (hello == nullptr || hello->info.token != self.token) co_return;
  const founding::PeerInfo& other = hello->info;
  const bool counts = other.cluster_id == self.cluster_id || other.cluster.has_data;
  if (counts && other.cluster.has_leader && !other.members.empty()) *witness = other.name;
}

// Returns the reason to refuse force-new-cluster if any peer reports a leader before `until`, and otherwise an empty
// string. This member has to ask its peers because it is not in the Raft configuration, so no leader contacts it. A
// leader means that the cluster still works, and a second cluster would take clients away from it.
net::Awaitable<std::string> refusal_for_outsider(Peering* peering, base::Instant until) {
  std::string witness;
  while (true) {
    const bool is_last = net::now() >= until;
    net::TaskGroup tasks(peering->context.executor);
    for (const base::HostPort& address : addresses_of_others(*peering)) {
      tasks.spawn(ask_for_leader(peering, address, &witness));
    }
    co_await tasks.join();
    if (!witness.empty()) break;
    if (is_last) co_return "";
    co_await net::sleep_for(look_for_request_interval);
  }
  co_return "this member was removed, and " + witness +
      " has a whole store and a leader, so a cluster goes on without it. With --rejoin-removed it joins that one";
}

bool holds_data(const Peering& peering) {
  if (peering.member) return !peering.member->replica.node().log().last_index().is_zero();
  return peering.disk.damaged_log || (is_removed(peering.disk) && holds_entries(peering.disk));
}

// Returns the archive folder whose data force-new-cluster should use, or an empty string if there is none. A removed
// member moves its old data into such a folder before it rejoins. The archive is used only while the member has
// received no new data.
std::string archive_to_force(const Peering& peering) {
  const bool is_empty = peering.member ? !holds_data(peering) : !holds_entries(peering.disk);
  return is_empty ? runtime::archive_of_removed(data_dir_of(peering.disk)) : "";
}

// Returns the reason why force-new-cluster must be refused, or an empty string if it may proceed.
net::Awaitable<std::string> refusal_of_new_cluster(Peering* peering) {
  const Disk& disk = peering->disk;
  if (disk.damaged_store || (peering->member && peering->member->replica.is_store_damaged())) {
    co_return "this member's store is damaged. Run the command beside one whose store is whole, also a removed one, "
              "or restore the backup";
  }
  if (disk.damaged_log) co_return disk.damaged_log->has_leader ? has_majority : "";
  if (!holds_data(*peering) && archive_to_force(*peering).empty()) {
    co_return "this member holds no data of a cluster. Run the command beside one that does";
  }
  const base::Instant until =
      net::now() + base::milliseconds(leaderless_timeouts * peering->context.options.election_timeout_ms);
  if (!peering->member || !holds_data(*peering)) {
    std::string refusal = co_await refusal_for_outsider(peering, until);
    if (!refusal.empty() || !peering->member) co_return refusal;
  }
  while (peering->member->replica.node().leader().is_zero()) {
    if (net::now() >= until) co_return "";
    co_await net::sleep_for(look_for_request_interval);
  }
  co_return has_majority;
}

}  // namespace

bool may_be_forced(const options::Options& options) {
  return is_option_new(options) || !read_note(options.data_dir, forcing_name).empty();
}

bool maybe_return_to_removed(const Disk& disk, const options::Options& options, base::LogSink& sink) {
  if (!is_option_new(options) || holds_entries(disk) || runtime::is_returning(data_dir_of(disk))) return false;
  const std::string archive = runtime::archive_of_removed(data_dir_of(disk));
  if (!archive.empty()) begin_return(disk, archive, sink);
  return !archive.empty();
}

bool is_to_be_forced(Disk& disk, const options::Options& options, base::LogSink& sink) {
  follow_return(disk);
  if (disk.damaged_store) return is_option_new(options);
  runtime::remove_whole(data_dir_of(disk), runtime::new_cluster_request_name);
  follow_option(disk, options, sink);
  return !read_note(data_dir_of(disk), forcing_name).empty();
}

std::optional<runtime::CopiedCluster> plan_new_cluster(Disk& disk, const options::Options& options,
                                                       base::LogSink& sink) {
  // Discard a force-new-cluster request that is found at startup. It was written while the member was not running, and
  // may be very old.
  runtime::remove_whole(data_dir_of(disk), runtime::new_cluster_request_name);
  follow_return(disk);
  follow_option(disk, options, sink);
  std::istringstream plan(read_note(data_dir_of(disk), forcing_name));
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
    // force-new-cluster also works on a member that had been removed from its cluster. Clear that state, because this
    // member is now the only member of its own cluster.
    meta.state = founding::MemberState::member;
    disk.identity->store(meta);
    disk.identity->store_leaving("");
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
    co_await net::sleep_aligned(look_for_request_interval);
    if (is_disk_late(disk) || !is_new_cluster_requested(disk)) continue;
    const std::string refusal = co_await refusal_of_new_cluster(peering);
    // The force-new-cluster command has given up in the meantime, and has withdrawn its request.
    if (!is_new_cluster_requested(disk)) continue;
    runtime::remove_whole(data_dir_of(disk), runtime::new_cluster_request_name);
    if (refusal.empty()) break;
    runtime::write_whole(data_dir_of(disk), runtime::new_cluster_answer_name, refusal);
  }
  if (const std::string archive = archive_to_force(*peering); !archive.empty()) {
    begin_return(disk, archive, peering->context.sink);
    if (peering->member) peering->member->replica.stop();
    throw DiskChanged{};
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
