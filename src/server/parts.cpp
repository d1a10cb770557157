#include "server/parts.hpp"

#include "kv/quota_table.hpp"
#include "log/etcd_data.hpp"
#include "server/housekeeping.hpp"
#include "server/standby.hpp"
#include "server/status/own_facts.hpp"
#include "server/tls_files.hpp"
#include "server/users.hpp"

namespace whitewater::server {
namespace {

void add_share_metrics(Parts& parts) {
  status::Registry& registry = parts.context.registry;
  for (std::size_t i = 0; const status::MemoryShare& share : memory_shares(parts)) {
    const status::Labels labels{{"share", std::string(share.name)}};
    registry.gauge_callback(
        "whitewater_memory_share_used_bytes", "What a share of the memory holds now.",
        [&parts, i] { return static_cast<double>(memory_shares(parts)[i].used_bytes); }, labels);
    registry.gauge_callback(
        "whitewater_memory_share_limit_bytes", "What a share of the memory may hold now.",
        [&parts, i] { return static_cast<double>(memory_shares(parts)[i].limit_bytes); }, labels);
    ++i;
  }
  registry.counter_callback("whitewater_calls_evicted_total",
                            "Calls cut off because their client took nothing while others needed the memory.",
                            [&parts] { return static_cast<double>(parts.context.clients.evictions().count); });
}

// Registers the quota metrics. No label contains a key prefix, because anyone may read the metrics.
void add_quota_metrics(Parts& parts) {
  const auto add = [&parts](auto read) {
    return [&parts, read] {
      return parts.peering->member ? static_cast<double>(read(parts.peering->member->replica.store())) : 0;
    };
  };
  const auto highest_ratio = [](const kv::Store& store) {
    double ratio = 0;
    for (const kv::QuotaUse& use : store.quotas().all()) ratio = std::max(ratio, use.ratio());
    return ratio;
  };
  status::Registry& registry = parts.context.registry;
  registry.gauge_callback("whitewater_prefix_quotas", "Limits by prefix that are set.",
                          add([](const kv::Store& store) { return store.quotas().all().size(); }));
  registry.gauge_callback("whitewater_prefix_quota_highest_use_ratio",
                          "How far the fullest prefix has used its quota; 1: it has reached it.", add(highest_ratio));
  registry.counter_callback("whitewater_prefix_quota_refusals_total",
                            "Writes that a quota has refused, at whichever member they were asked for.",
                            add([](const kv::Store& store) { return store.counters().quota_refusals; }));
}

void make_metrics(Parts& parts) {
  parts.context.metrics = std::make_unique<status::ServerMetrics>(
      parts.context.registry,
      status::ServerFacts{
          base::to_hex(parts.node()), parts.context.about.version, std::string(net::reactor_name()),
          std::string(log::describe(parts.disk.log ? parts.disk.log->stats().strategy : log::Strategy::automatic)),
          parts.context.about.reactor_reason},
      [&parts] { return take_metrics(parts); });
  parts.context.registry.counter_callback("whitewater_log_lines_dropped_total",
                                          "Log lines that an output did not take, because it stood still or failed.",
                                          [&parts] { return static_cast<double>(parts.context.sink.dropped_lines()); });
  parts.context.registry.gauge_callback(
      "whitewater_reactor_longest_turn_cpu_seconds",
      "Upper bound of the CPU time between two looks at sockets and timers, since this member began to serve.",
      [&parts] { return std::chrono::duration<double>(parts.turn_meter.longest()).count(); });
}

service::ServicesOptions services_options(Context& context) {
  const options::Options& options = context.options;
  const options::MemoryBudget& budget = context.budget;
  return {.guard = guard_options(options),
          .bcrypt_cost = static_cast<unsigned>(options.bcrypt_cost),
          .kv = {options.max_request_bytes, options.max_txn_ops},
          .watch = {.max_request_bytes = options.max_request_bytes,
                    .whole_bytes_max = budget.watch_response_bytes,
                    .recent_bytes_max = budget.recent_changes_bytes,
                    .events = budget.events,
                    .progress_interval = base::milliseconds(options.watch_progress_interval_ms),
                    .seed = context.run.value,
                    .clients = &context.clients,
                    .pool = &context.pool},
          .election_timeout = base::milliseconds(options.election_timeout_ms),
          .seed = context.run.value};
}

// Starts the tasks that need a replica. It is called once the replica exists.
void on_member(Parts& parts, const std::string& root_password) {
  net::TaskGroup& tasks = parts.context.tasks;
  parts.disk.log->on_write_latency(
      [&parts](base::Duration latency) { parts.context.metrics->on_log_written(latency); });
  parts.standby = make_standby(parts);
  for (const rpc::Kind kind : {rpc::standby_order, rpc::forwarded, rpc::reach}) {
    parts.peering->dispatcher.serve(kind, std::bind_front(&standby::Member::answer, parts.standby.get()));
  }
  tasks.spawn(parts.standby->run());
  tasks.spawn(parts.turn_meter.run());
  tasks.spawn(parts.index_room->divide());
  tasks.spawn(parts.index_room->tell_others());
  tasks.spawn(watch_member(&parts));
  tasks.spawn(keep_notes(&parts));
  if (!root_password.empty()) tasks.spawn(enable_auth(&parts, root_password));
  tasks.spawn(parts.frontend->watch_overload());
}

PeeringHooks peering_hooks(Parts& parts, std::string root_password) {
  return {.removal = parts.ending,
          .own_row = [&parts] { return parts.pages.own_row(); },
          .on_member = [&parts, password = std::move(
                                    root_password)]() mutable { on_member(parts, std::exchange(password, {})); },
          .on_revision =
              [&parts](kv::Revision revision) {
                parts.services->watch().on_revision(revision);
                if (parts.standby) parts.standby->on_revision();
              },
          .on_store_gone = [&parts] { (void)parts.services->maybe_end_streams(); },
          .on_removed = [&parts](const std::string& how) { parts.ending.on_removed(how); }};
}

}  // namespace

Parts::Parts(net::Executor executor, options::ConfigWatch& watched, About about, base::LogSink& sink)
    : config(watched), context(std::move(executor), watched.options(), std::move(about), sink) {
  const options::Options& options = context.options;
  // Build the service options before touching the disk, so that an unusable token key stops the start before anything
  // is changed.
  const service::ServicesOptions of_services = services_options(context);
  if (!log::has_been_member(options.data_dir)) check_tls_files(options, sink);
  disk = open_disk(options, store_options(context),
                   {{"reactor", net::reactor_name()}, {"reactor_reason", context.about.reactor_reason}}, sink);
  take_name_and_address(disk, context.options);
  sink.info("server", "memory: " + describe(context.budget), {{"memory_mib", options.memory_bytes >> 20}});
  context.rng = base::Rng(context.rng.next() ^ node().value);
  const std::string root_password = disk.store->auth().was_ever_enabled() ? "" : read_root_password(options);
  make_metrics(*this);
  peering = std::make_unique<Peering>(context, disk, peering_hooks(*this, root_password));
  index_room = std::make_unique<IndexRoom>(*peering);
  peering->dispatcher.serve(rpc::index_full, std::bind_front(&IndexRoom::answer, index_room.get()));
  services = std::make_unique<service::Services>(
      of_services,
      service::ServicesContext{host, pages, context.registry, *context.metrics, context.answers, context.tasks, sink});
  top = std::make_unique<TopReports>(options.name, std::bind_front(&PeerSearch::name_at, peering->search.get()), host,
                                     *services, peering->rpc);
  for (const rpc::Kind kind : {rpc::usage, rpc::load}) {
    peering->dispatcher.serve(kind, std::bind_front(&TopReports::answer, top.get(), kind));
  }
  peering->dispatcher.serve(rpc::slow_requests, std::bind_front(&TopReports::answer_slow_requests, top.get()));
  services->slow_log().set_threshold(base::milliseconds(options.slow_request_ms));
  add_share_metrics(*this);
  add_quota_metrics(*this);
  add_standby_metrics(*this);
  services->guard().set_waits_for_auth(!root_password.empty());
  services->guard().set_serves_before_catch_up(options.serve_before_catch_up);
  services->set_backup_rate(options.backup_rate_bytes);
  frontend = std::make_unique<Frontend>(context, node(), *services, *peering->gate, peering->acceptor.get());
  config.on_change([this](const options::Options& changed) { take_live_options(*this, changed); });
}

Parts::~Parts() {
  if (peering->member && context.condition.is_stopping && !is_disk_late(disk)) store_last_notes(*this);
}

}  // namespace whitewater::server
