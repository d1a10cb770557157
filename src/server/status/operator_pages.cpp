#include "server/status/operator_pages.hpp"

#include <unistd.h>

#include <algorithm>

#include "kv/quota_table.hpp"
#include "server/parts.hpp"
#include "server/peering/placement.hpp"
#include "server/standby.hpp"
#include "server/status/own_facts.hpp"
#include "status/overview.hpp"

namespace whitewater::server {
namespace {

// Returns the machine's physical memory in bytes. It is rounded down to whole MiB like the option memory_bytes, so that
// the two can be compared.
std::uint64_t machine_memory_bytes() {
  return static_cast<std::uint64_t>(::sysconf(_SC_PHYS_PAGES) * ::sysconf(_SC_PAGESIZE)) >> 20U << 20U;
}

status::DoctorInput::Bootstrap bootstrap_facts(const Parts& parts, const std::vector<status::MemberRow>& rows) {
  const founding::BootstrapStatus& status = parts.peering->bootstrap->status();
  status::DoctorInput::Bootstrap facts;
  facts.expect = parts.context.options.bootstrap_expect;
  facts.next_step = status.next_step;
  facts.is_refused = status.phase == founding::BootstrapPhase::refused;
  facts.is_removed = parts.disk.identity->bootstrap().state == founding::MemberState::removed;
  facts.is_inferred = status.is_inferred;
  facts.is_foreign = !parts.context.condition.foreign_data.empty();
  if (!status.other_cluster.is_zero()) {
    facts.other_cluster = base::to_hex(status.other_cluster);
    facts.rivalry = status.reason;
  }
  // The member count comes from `rows`, which has one status row for each member that was queried. The current Raft
  // configuration could disagree with `rows`, because a member may have joined or left during those queries.
  if (parts.peering->member && !parts.peering->member->replica.node().configuration().members().empty())
    facts.members = rows.size();
  return facts;
}

status::DoctorInput::Disk disk_facts(const Parts& parts) {
  const log::DataDir& directory = parts.disk.identity->directory();
  status::DoctorInput::Disk facts;
  facts.path = directory.filesystem_path();
  facts.filesystem = directory.filesystem().name;
  facts.is_volatile = directory.filesystem().is_volatile;
  facts.returned = parts.context.condition.returned_disk;
  facts.sync_risk = directory.sync_risk();
  facts.space_risk = directory.space_risk();
  facts.space_advice = directory.space_advice();
  if (!parts.disk.log) return facts;
  const log::LogStats& log = parts.disk.log->stats();
  facts.log_strategy = log::describe(log.strategy);
  facts.log_reason = log.reason;
  facts.is_buffered = log.strategy == log::Strategy::buffered;
  const base::Duration write = log.strategy == log::Strategy::uring    ? log.probe_uring_p50
                               : log.strategy == log::Strategy::thread ? log.probe_thread_p50
                                                                       : base::Duration(0);
  facts.write_us = write / base::microseconds(1);
  return facts;
}

status::DoctorInput::Damage damage_facts(Parts& parts, const std::vector<status::MemberRow>& rows) {
  status::DoctorInput::Damage facts;
  facts.own = parts.context.condition.damage;
  facts.scrub_interval_ms = parts.context.options.scrub_interval_ms;
  facts.is_scrub_off = parts.context.options.scrub_rate_bytes == 0;
  for (repair::MemberReport& member : parts.peering->repairs->reports()) {
    if (member.id == parts.node()) continue;
    // The damage report identifies a member by its address in the Raft configuration. Replace that with the member's
    // name, which the other findings use.
    const auto row = std::ranges::find(rows, member.id.value, &status::MemberRow::id);
    if (row != rows.end() && !row->name.empty()) member.name = row->name;
    facts.others.push_back(std::move(member));
  }
  return facts;
}

status::DoctorInput::Holdings holdings_of(const status::MemberRow& row) {
  return {row.commit_index, row.revision, row.keys};
}

status::DoctorInput::Peer peer_facts(const Parts& parts, status::MemberRow row) {
  const auto to_ms = [](std::optional<base::Duration> time) {
    return time ? std::optional<std::int64_t>(*time / base::milliseconds(1)) : std::nullopt;
  };
  status::DoctorInput::Peer peer;
  if (discovery::stem_of(row.name) == discovery::stem_of(parts.context.options.name)) {
    peer.ordinal = discovery::ordinal_of(row.name);
  }
  peer.name = std::move(row.name);
  peer.address = std::move(row.address);
  peer.role = row.role;
  peer.is_reachable = row.role != status::MemberRole::unreachable;
  peer.reason = std::move(row.reason);
  peer.clock_offset_ms = row.clock_offset_ms;
  peer.is_ready = row.healthy;
  peer.votes = row.votes;
  peer.symptom = row.symptom;
  peer.is_scaled_in = row.is_scaled_in;
  peer.id = row.id;
  peer.holdings = holdings_of(row);
  if (parts.peering->member) {
    const auto& forks = parts.peering->member->replica.node().forks();
    if (const auto fork = forks.find(base::NodeId(row.id)); fork != forks.end())
      peer.fork_index = fork->second.index.value;
    peer.stopped_ms = to_ms(parts.peering->member->membership.stopped_for(base::NodeId(row.id)));
    peer.absent_ms = to_ms(parts.peering->member->membership.absent_for(base::NodeId(row.id)));
  }
  return peer;
}

}  // namespace

status::HealthInput OperatorPages::health() { return health_of(facts_of(parts_)); }

status::MemberRow OperatorPages::own_row() {
  status::MemberRow row = row_of(facts_of(parts_));
  row.backup_verified_unix_s = parts_.services->backup_verified_unix_s();
  const runtime::ReplicaLoop* replica = parts_.peering->member ? &parts_.peering->member->replica : nullptr;
  if (replica != nullptr && !replica->node().forks().empty() && !replica->is_store_damaged()) {
    row.revision = replica->store().current_revision();
    row.keys = replica->store().size().keys;
  }
  return row;
}

net::Awaitable<std::vector<status::MemberRow>> OperatorPages::all_rows() { return ask_all_rows(parts_.peering.get()); }

net::Awaitable<status::DoctorInput> OperatorPages::doctor() { co_return doctor_facts(co_await all_rows()); }

status::DoctorInput OperatorPages::doctor_facts(std::vector<status::MemberRow> rows) {
  const options::Options& options = parts_.context.options;
  status::DoctorInput facts;
  facts.name = options.name;
  facts.address = parts_.peering->advertise;
  facts.ordinal = discovery::ordinal_of(options.name);
  if (facts.ordinal) facts.stateful_set = discovery::stem_of(options.name);
  facts.health = health();
  if (parts_.peering->member) facts.symptom = parts_.peering->member->replica.symptom();
  facts.max_voters = options.max_voters;
  facts.bootstrap = bootstrap_facts(parts_, rows);
  facts.discovery = parts_.peering->search->facts(parts_.peering->member != nullptr);
  facts.disk = disk_facts(parts_);
  facts.damage = damage_facts(parts_, rows);
  facts.reactor = {std::string(net::reactor_name()), parts_.context.about.reactor_reason,
                   net::reactor_name() == "epoll" && options.reactor != net::ReactorChoice::epoll,
                   parts_.context.about.reactor_step};
  facts.config = {parts_.config.path(), parts_.config.problem(), parts_.config.waiting_for_restart()};
  if (parts_.peering->member) {
    const Facts own = facts_of(parts_);
    facts.history = history_of(*own.replica, parts_.peering->member->replica.store().size());
    facts.catch_up = {
        .outrun_members = parts_.peering->member->snapshots.outrun_members(),
        .is_outrun = own.snapshots.installed > 1 && !parts_.peering->member->replica.has_ever_caught_up()};
    for (const kv::QuotaUse& use : parts_.peering->member->replica.store().quotas().all()) {
      facts.quotas.near += use.is_near() ? 1 : 0;
      facts.quotas.reached += use.is_near() && use.is_reached() && !use.quota.is_warn_only ? 1 : 0;
    }
  }
  facts.standby = standby_report(parts_);
  parts_.frontend->add_facts(facts);
  facts.security = parts_.peering->gate->facts();
  facts.security.shares_authority = parts_.peering->gate->shares_authority_with(parts_.frontend->client_tls());
  facts.unix_s = unix_ms_now() / 1000;
  facts.voters = voter_places(*parts_.peering, rows);
  for (status::MemberRow& row : rows) {
    facts.backup_verified_unix_s = std::max(facts.backup_verified_unix_s, row.backup_verified_unix_s);
    if (row.id == parts_.node().value) {
      facts.holdings = holdings_of(row);
      facts.role = row.role;
      continue;
    }
    facts.peers.push_back(peer_facts(parts_, std::move(row)));
  }
  return facts;
}

std::string OperatorPages::own_stats(bool names_clients) {
  const status::ServerMetrics& metrics = *parts_.context.metrics;
  status::MemberStats stats = stats_of(parts_);
  stats.has_memory_limit = stats.memory_bytes != 0 && stats.memory_bytes < machine_memory_bytes();
  if (parts_.peering->member) {
    const kv::Store& store = parts_.peering->member->replica.store();
    stats.revision = store.current_revision();
    stats.keys = store.size().keys;
  }
  stats.backup_verified_unix_s = parts_.services->backup_verified_unix_s();
  if (names_clients) stats.clients = parts_.services->busiest_clients(status::BusyClients::kept_max);
  return encode_stats(stats, metrics.activity().samples(), net::now());
}

net::Awaitable<std::string> OperatorPages::overview() {
  status::Overview overview;
  overview.id = parts_.node().value;
  overview.members = co_await ask_all_rows(parts_.peering.get(), &kept_);
  overview.reports = parts_.peering->repairs->reports();
  overview.doctor = doctor_facts(overview.members);
  for (status::MemberRow& row : overview.members) {
    if (row.id == overview.id) row.stats = own_stats(true);
  }
  if (parts_.peering->member) {
    const auto& events = parts_.peering->member->membership.history().events();
    for (std::size_t i = events.size() - std::min(events.size(), status::overview_events_max); i < events.size(); ++i) {
      overview.events.push_back(events[i]);
    }
  }
  co_return encode_overview(overview);
}

net::Awaitable<boost::system::result<std::string, api::Status>> OperatorPages::standby(status::StandbyOrder order) {
  if (!parts_.standby) co_return encode_standby(standby_report(parts_));
  co_return co_await parts_.standby->handle_admin_request(std::move(order));
}

net::Awaitable<std::string> OperatorPages::top(status::TopPage page) { return parts_.top->get(std::move(page)); }

std::string OperatorPages::membership_history() {
  std::string text = "[";
  if (parts_.peering->member) {
    for (const cluster::MembershipEvent& event : parts_.peering->member->membership.history().events()) {
      text += (text.size() > 1 ? ",\n" : "\n") + to_json(event);
    }
  }
  return text + "]\n";
}

net::Awaitable<std::optional<api::Status>> OperatorPages::set_peers_closed(bool is_closed) {
  return is_closed ? parts_.peering->gate->close() : parts_.peering->gate->open();
}

bool OperatorPages::has_member_credentials() { return parts_.peering->gate->files() != nullptr; }

api::RestoreState OperatorPages::restore_state() { return parts_.inbox.state(); }

net::Awaitable<std::optional<api::Status>> OperatorPages::take_restored(std::uint64_t offset, std::string_view bytes) {
  if (offset != 0 || bytes != api::start_empty_body) co_return co_await parts_.inbox.take(offset, bytes);
  if (restore_state().phase == api::RestoreState::Phase::waiting) {
    parts_.context.options.await_restore = false;
    parts_.peering->bootstrap->on_restore_waived();
  }
  co_return std::nullopt;
}

}  // namespace whitewater::server
