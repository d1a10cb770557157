#include "service/services.hpp"

#include "service/auth_service.hpp"
#include "service/call/handlers.hpp"
#include "service/cluster_service.hpp"
#include "service/damage.hpp"
#include "service/election_service.hpp"
#include "service/lock_service.hpp"
#include "service/maintenance_service.hpp"
#include "service/operator_service.hpp"

namespace whitewater::service {
namespace {

void add_backup_metrics(status::Registry& registry, const BackupCounters& counters) {
  registry.counter_callback("whitewater_backup_snapshots_total", "Snapshots that this member has sent to clients.",
                            [&counters] { return static_cast<double>(counters.saved); });
  registry.counter_callback("whitewater_backup_snapshot_failures_total", "Such snapshots that were cut off.",
                            [&counters] { return static_cast<double>(counters.failed); });
  registry.gauge_callback(
      "whitewater_backup_verified_timestamp_seconds",
      "Up to when `whitewater backup` holds a verified backup, as it has last told this member; 0: it has not.",
      [&counters] { return static_cast<double>(counters.verified_unix_s); });
}

void add_diversion_metrics(status::Registry& registry, const Diversion& diversion) {
  registry.counter_callback(
      "whitewater_diverted_calls_total",
      "Attempts of calls that this member has refused while it was sick, for their clients to repeat.",
      [&diversion] { return static_cast<double>(diversion.calls()); });
  registry.counter_callback("whitewater_diverted_connections_total",
                            "Connections that this member has asked to connect anew while it was sick.",
                            [&diversion] { return static_cast<double>(diversion.connections()); });
}

void add_slow_request_metric(status::Registry& registry, const SlowLog& log) {
  registry.counter_callback("whitewater_slow_requests_total",
                            "Requests that took slow_request_ms or longer, also those that got no line in the log.",
                            [&log] { return static_cast<double>(log.recent().count()); });
}

}  // namespace

struct Services::All {
  All(const ServicesOptions& options, const ServicesContext& context)
      : host(context.host),
        guard(options.guard, context.host, context.sink),
        clients(context.host, options.watch.clients),
        slow_log(clients, context.sink),
        auth(options.bcrypt_cost, context.host),
        kv(options.kv, context.host, context.answers),
        cluster(context.host),
        maintenance(context.host),
        backup(context.host),
        watch(context.tasks.executor(), options.watch, context.host),
        lease({options.election_timeout, options.seed, &context.answers}, context.host),
        turns(context.tasks, kv, lease, watch),
        lock(turns, kv),
        election(turns, kv, watch),
        operators(context.host, context.view, auth, backup, context.registry, context.metrics),
        diversion(streams(), options.watch.leader_timeout),
        dispatcher(context.tasks.executor(), rows(), std::bind_front(&OperatorService::page, &operators), context.host,
                   context.metrics, clients, diversion, slow_log) {}

  std::vector<Row> rows();
  Diversion::Streams streams();

  Host& host;
  Guard guard;
  ClientMeter clients;
  SlowLog slow_log;
  AuthService auth;
  KvService kv;
  ClusterService cluster;
  MaintenanceService maintenance;
  BackupService backup;
  WatchService watch;
  LeaseService lease;
  Turns turns;
  LockService lock;
  ElectionService election;
  OperatorService operators;
  Diversion diversion;
  Dispatcher dispatcher;
};

// Returns the dispatch table, which has one row for each method in src/api/proto.
std::vector<Row> Services::All::rows() {
  return {
      row("/etcdserverpb.KV/Range", kv, &KvService::open),
      row("/etcdserverpb.KV/RangeStream", kv, &KvService::range_stream),
      row("/etcdserverpb.KV/Put", kv, &KvService::open),
      row("/etcdserverpb.KV/DeleteRange", kv, &KvService::open),
      row("/etcdserverpb.KV/Txn", kv, &KvService::open),
      row("/etcdserverpb.KV/Compact", kv, &KvService::compact),
      row("/etcdserverpb.Watch/Watch", watch, &WatchService::watch),
      row("/etcdserverpb.Lease/LeaseGrant", lease, &LeaseService::grant),
      row("/etcdserverpb.Lease/LeaseRevoke", lease, &LeaseService::revoke),
      row("/etcdserverpb.Lease/LeaseKeepAlive", lease, &LeaseService::keep_alive),
      row("/etcdserverpb.Lease/LeaseTimeToLive", lease, &LeaseService::time_to_live),
      row("/etcdserverpb.Lease/LeaseLeases", lease, &LeaseService::leases),
      row("/etcdserverpb.Cluster/MemberAdd", cluster, &ClusterService::member_add),
      row("/etcdserverpb.Cluster/MemberRemove", cluster, &ClusterService::member_remove),
      row("/etcdserverpb.Cluster/MemberUpdate", cluster, &ClusterService::member_update),
      row("/etcdserverpb.Cluster/MemberList", cluster, &ClusterService::member_list),
      row("/etcdserverpb.Cluster/MemberPromote", cluster, &ClusterService::member_promote),
      row("/etcdserverpb.Maintenance/Alarm", maintenance, &MaintenanceService::alarm),
      row("/etcdserverpb.Maintenance/Status", maintenance, &MaintenanceService::status),
      row("/etcdserverpb.Maintenance/Defragment", maintenance, &MaintenanceService::defragment),
      row("/etcdserverpb.Maintenance/Hash", maintenance, &MaintenanceService::hash),
      row("/etcdserverpb.Maintenance/HashKV", maintenance, &MaintenanceService::hash_kv),
      row("/etcdserverpb.Maintenance/MoveLeader", maintenance, &MaintenanceService::move_leader),
      row("/etcdserverpb.Maintenance/Downgrade", maintenance, &MaintenanceService::downgrade),
      row("/etcdserverpb.Maintenance/Snapshot", backup, &BackupService::snapshot),
      row("/etcdserverpb.Auth/AuthEnable", auth, &AuthService::enable),
      row("/etcdserverpb.Auth/AuthDisable", auth, &AuthService::disable),
      row("/etcdserverpb.Auth/AuthStatus", auth, &AuthService::status),
      row("/etcdserverpb.Auth/Authenticate", auth, &AuthService::authenticate),
      row("/etcdserverpb.Auth/UserAdd", auth, &AuthService::user_add),
      row("/etcdserverpb.Auth/UserGet", auth, &AuthService::user_get),
      row("/etcdserverpb.Auth/UserList", auth, &AuthService::user_list),
      row("/etcdserverpb.Auth/UserDelete", auth, &AuthService::user_delete),
      row("/etcdserverpb.Auth/UserChangePassword", auth, &AuthService::user_change_password),
      row("/etcdserverpb.Auth/UserGrantRole", auth, &AuthService::user_grant_role),
      row("/etcdserverpb.Auth/UserRevokeRole", auth, &AuthService::user_revoke_role),
      row("/etcdserverpb.Auth/RoleAdd", auth, &AuthService::role_add),
      row("/etcdserverpb.Auth/RoleGet", auth, &AuthService::role_get),
      row("/etcdserverpb.Auth/RoleList", auth, &AuthService::role_list),
      row("/etcdserverpb.Auth/RoleDelete", auth, &AuthService::role_delete),
      row("/etcdserverpb.Auth/RoleGrantPermission", auth, &AuthService::role_grant_permission),
      row("/etcdserverpb.Auth/RoleRevokePermission", auth, &AuthService::role_revoke_permission),
      row("/v3lockpb.Lock/Lock", lock, &LockService::lock),
      row("/v3lockpb.Lock/Unlock", lock, &LockService::unlock),
      row("/v3electionpb.Election/Campaign", election, &ElectionService::campaign),
      row("/v3electionpb.Election/Proclaim", election, &ElectionService::proclaim),
      row("/v3electionpb.Election/Leader", election, &ElectionService::leader),
      row("/v3electionpb.Election/Observe", election, &ElectionService::observe),
      row("/v3electionpb.Election/Resign", election, &ElectionService::resign),
      row("/grpc.health.v1.Health/Check", operators, &OperatorService::check_health),
      row("/grpc.health.v1.Health/Watch", operators, &OperatorService::watch_health),
  };
}

Diversion::Streams Services::All::streams() {
  return {.for_each_watch =
              [this](const Diversion::Visit& visit) {
                watch.for_each_call([&](const Caller& caller, std::size_t) { visit(caller); });
              },
          .for_each_keep_alive = std::bind_front(&LeaseService::for_each_keep_alive, &lease),
          .prepare_watches = std::bind_front(&WatchService::prepare_to_end, &watch),
          .end_watches = std::bind_front(&WatchService::end_calls, &watch),
          .end_keep_alives = std::bind_front(&LeaseService::end_keep_alives, &lease)};
}

Services::Services(const ServicesOptions& options, const ServicesContext& context)
    : all_(std::make_unique<All>(options, context)) {
  add_backup_metrics(context.registry, all_->backup.counters());
  add_diversion_metrics(context.registry, all_->diversion);
  add_slow_request_metric(context.registry, all_->slow_log);
}

Services::~Services() = default;

Boundary& Services::boundary() { return all_->dispatcher; }
Guard& Services::guard() { return all_->guard; }
KvService& Services::kv() { return all_->kv; }
WatchService& Services::watch() { return all_->watch; }
SlowLog& Services::slow_log() { return all_->slow_log; }

net::Awaitable<Guard::Refusal> Services::enable_with_root(std::string password) {
  return all_->auth.enable_with_root(std::move(password));
}
void Services::set_backup_rate(std::uint64_t bytes_per_s) { all_->backup.set_rate(bytes_per_s); }
std::int64_t Services::backup_verified_unix_s() const { return all_->backup.counters().verified_unix_s; }
void Services::keep_house() {
  all_->backup.keep_house();
  all_->watch.keep_house();
}

void Services::end_sample(base::Duration length) {
  all_->watch.for_each_call(
      [this](const Caller& caller, std::size_t count) { all_->clients.add_watches(caller, count); });
  all_->clients.end_sample(length);
  all_->kv.samples().end_sample(length);
}

std::vector<status::ClientLoad> Services::busiest_clients(std::size_t count) const {
  return all_->clients.busy().busiest(count);
}

void Services::end_waits() { all_->turns.end_waits(); }

bool Services::maybe_end_streams() {
  const auto everybody = [](const Caller&) { return true; };
  const Guard::Refusal refusal = guard().refusal_of(calls::any | status::Obstacle::store_damaged);
  if (!refusal) return false;
  if (!all_->watch.maybe_give_up_store()) (void)all_->watch.end_calls(everybody, to_be_repeated(*refusal));
  all_->lease.end_keep_alives(everybody, to_be_repeated(*refusal));
  return true;
}

bool Services::answers_only_operators() { return is_out_for_damage(all_->host) || !guard().serves(calls::any); }

Diversion::Orders Services::divert(bool is_allowed) {
  ReplicaAccess* replica = all_->host.replica();
  if (replica == nullptr) return {};
  const base::Symptom symptom = is_allowed ? replica->symptom() : base::Symptom::none;
  // Fail the waiting reads that arrived before the partition was noticed, so that their clients retry at another
  // member. A write may already have been proposed, so it has to wait for its outcome.
  if (symptom == base::Symptom::cut_off && !all_->diversion.is_cut_off()) replica->turn_reads_away();
  return all_->diversion.look(net::now(), symptom, replica->healthy_peers());
}

}  // namespace whitewater::service
