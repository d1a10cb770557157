// The services while auth is enabled: who may call what, and what becomes of a password.
#include "service/auth_service.hpp"

#include <future>

#include "api/fields.hpp"
#include "catch.hpp"
#include "kv/memory_backend.hpp"
#include "net/reactor_fixture.hpp"
#include "service/cluster_service.hpp"
#include "service/election_service.hpp"
#include "service/lock_service.hpp"
#include "service/maintenance_service.hpp"
#include "service/operator_service.hpp"
#include "service/solo_services.hpp"

namespace whitewater::service {
namespace {

using api::test::fields;
const std::string denied = "etcdserver: permission denied";

struct Guarded {
  explicit Guarded(net::Executor executor) : tasks(executor), watch(executor, {}, host) {
    host.solo->on_revision = [this](kv::Revision revision) { watch.on_revision(revision); };
  }
  net::Awaitable<Caller> log_in(std::string name) {
    CallContext context;
    const auto answer = co_await auth.authenticate(fields(name, "open sesame"), &context);
    REQUIRE(answer.has_value());
    co_return Caller{.token = answer->response.token()};
  }
  // The user "app" may read and write a/. Lease 1 holds a key of others.
  net::Awaitable<void> begin() {
    REQUIRE_FALSE(co_await auth.enable_with_root("open sesame"));
    root.caller = co_await log_in("root");
    REQUIRE((co_await auth.user_add(fields("app", "open sesame"), &root)).has_value());
    REQUIRE((co_await auth.role_add(fields("a"), &root)).has_value());
    REQUIRE((co_await auth.user_grant_role(fields("app", "a"), &root)).has_value());
    const auto permission = fields(pb::Permission::READWRITE, "a/", "a0");
    REQUIRE((co_await auth.role_grant_permission(fields("a", permission), &root)).has_value());
    REQUIRE((co_await lease.grant(fields(10, 1), &root)).has_value());
    REQUIRE((co_await kv.put({"b", "", 1}, &root)).has_value());
    app.caller = co_await log_in("app");
  }

  test::SoloHost host;
  net::TaskGroup tasks;
  net::MemoryShare answers{1UL << 20};
  AuthService auth{4, host};
  KvService kv{{}, host, answers};
  LeaseService lease{{}, host};
  WatchService watch;
  ClusterService cluster{host};
  MaintenanceService maintenance{host};
  Turns turns{tasks, kv, lease, watch};
  LockService lock{turns, kv};
  ElectionService election{turns, kv, watch};
  CallContext root, app;
};

std::string verdict_of(const auto& answer) { return answer ? "ok" : answer.error().message; }

template <class Request, class Response>
struct OneRequest final : Stream<Request, Response> {
  explicit OneRequest(Request first) : request(std::move(first)) {}
  net::Awaitable<std::optional<Request>> read() override { co_return std::exchange(request, std::nullopt); }
  net::Awaitable<void> write(Reply<Response> reply) override {
    co_return responses.push_back(std::move(reply.response));
  }
  std::optional<Request> request;
  std::vector<Response> responses;
};
using OneWatch = OneRequest<api::WatchRequest, api::WatchResponse>;

net::Awaitable<void> watch_as_app(Guarded* g, OneWatch* stream, StreamEnd* end) {
  *end = co_await g->watch.watch(stream, &g->app);
}

// Auth is on, and there is no key for tokens.
kv::Store make_restored_store() {
  kv::MemoryDisk disk;
  disk.meta = {.applied = base::Index(1), .configuration = {}, .level = kv::level_users, .lease_changes = 2};
  disk.records[{1, kv::record_sub_lease}] = kv::encode_auth_record(kv::User{"root", "*", 1, {"root"}});
  disk.records[{1, kv::record_sub_lease + 1}] = kv::encode_auth_record(kv::AuthSettings{true, 1, ""});
  return kv::Store(std::make_unique<kv::MemoryBackend>(std::make_shared<kv::MemoryDisk>(disk)));
}

TEST_CASE("only an administrator begins a check, or reads its reports") {
  net::fixture::run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Guarded g(executor);
    co_await g.begin();
    g.host.reports = {{base::NodeId(1), "m1", repair::Report(), false}};
    test::View view;
    BackupService backup(g.host);
    status::Registry registry;
    status::ServerMetrics metrics(registry, {}, [] { return status::ServerSnapshot(); });
    OperatorService operators(g.host, view, g.auth, backup, registry, metrics);
    for (const bool begins : {false, true}) {
      const PageRequest request{status::CheckRequest{begins}, "/whitewater/check", "", false};
      CallContext stranger;
      CHECK((co_await operators.page(request, &stranger)).status == 400);
      CHECK((co_await operators.page(request, &g.app)).status == 403);
      CHECK(g.host.checks_begun == 0);
      CHECK((co_await operators.page(request, &g.root)).body.find(R"("condition":"whole")") != std::string::npos);
    }
    CHECK(g.host.checks_begun == 1);
  });
}

TEST_CASE("S107: only root sees the names of keys in top, and sees or changes a quota") {
  net::fixture::run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Guarded g(executor);
    co_await g.begin();
    test::View view;
    BackupService backup(g.host);
    status::Registry registry;
    status::ServerMetrics metrics(registry, {}, [] { return status::ServerSnapshot(); });
    OperatorService operators(g.host, view, g.auth, backup, registry, metrics);
    CallContext stranger;
    const PageRequest top{status::TopPage{.may_name_keys = true}, "/whitewater/top", "", false};
    CHECK((co_await operators.page(top, &stranger)).status == 400);
    CHECK((co_await operators.page(top, &g.app)).body == "without keys");
    CHECK((co_await operators.page(top, &g.root)).body == "with keys");
    for (const bool is_change : {true, false}) {
      const PageRequest quotas{status::QuotaRequest{is_change}, "/whitewater/quotas",
                               R"({"prefix_base64":"YS8=","keys_max":0})", false};
      CHECK((co_await operators.page(quotas, &stranger)).status == 400);
      CHECK((co_await operators.page(quotas, &g.app)).status == 403);
      CHECK((co_await operators.page(quotas, &g.root)).body.starts_with(R"([{"prefix":"a/")"));
    }
    const auto put = co_await g.kv.put({"a/1", ""}, &g.app);
    CHECK(put.error().code == api::GrpcCode::resource_exhausted);
    CHECK(put.error().message.find("a/") != std::string::npos);
  });
}

TEST_CASE("S71: a damaged member begins no check for a stranger, and tells what it has found") {
  net::fixture::run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    test::SoloServices solo(executor);
    solo.host.solo->is_damaged = true;
    solo.host.solo->is_caught_up = false;
    solo.host.solo->barrier_outcome = base::Errc::timed_out;
    CallContext stranger;
    for (const bool begins : {false, true}) {
      const PageRequest request{status::CheckRequest{begins}, "/whitewater/check", "", false};
      CHECK((co_await solo.services.boundary().page(request, &stranger)).status == (begins ? 503 : 200));
    }
    CHECK(solo.host.checks_begun == 0);
    MaintenanceService maintenance(solo.host);
    const auto alarms = co_await maintenance.alarm({}, &stranger);
    REQUIRE(alarms.has_value());
    CHECK(alarms->response.alarms().size() == 1);
    CHECK_FALSE((co_await maintenance.alarm(fields(pb::AlarmRequest::DEACTIVATE), &stranger)).has_value());
  });
}

TEST_CASE("S90: a restored store takes no token until it has a key of its own for them") {
  net::fixture::run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    kv::Store restored = make_restored_store();
    test::SoloHost host;
    host.solo->installed = &restored;
    Caller forger{.token = "any"};
    const Guard::Refusal refusal = co_await host.guard().admit(&forger, administrator("Snapshot"));
    CHECK(refusal.value_or(api::Status()).message == "etcdserver: invalid auth token");
    CHECK(restored.auth().was_ever_enabled());
    (void)restored.apply(base::Index(2), kv::encode_command(kv::ChangeAuth{.token_key = "new"}, {.is_member = true}));
    CHECK(restored.auth().settings().token_key == "new");
  });
}

TEST_CASE("S71: a viewer's login proposes nothing on the word of a store that no leader confirms") {
  net::fixture::run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    const kv::Store restored = make_restored_store();
    for (const bool has_leader : {false, true}) {
      test::SoloHost host;
      host.solo = std::make_unique<test::SoloReplica>(has_leader);
      host.solo->installed = &restored;
      host.solo->barrier_outcome = base::Errc::timed_out;
      AuthService auth(4, host);
      const CallContext context;
      CHECK_FALSE((co_await auth.log_in_viewer("root", "any", &context)).has_value());
      CHECK(host.solo->proposed.empty());
    }
  });
}

TEST_CASE("S68: a viewer's token needs the password and no leader, opens no key, and ends with its user") {
  net::fixture::run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Guarded g(executor);
    co_await g.begin();
    const CallContext nobody;
    g.host.solo->barrier_outcome = base::Errc::timed_out;
    CHECK_FALSE((co_await g.auth.log_in_viewer("app", "wrong", &nobody)).has_value());
    const auto login = co_await g.auth.log_in_viewer("app", "open sesame", &nobody);
    REQUIRE(login.has_value());
    g.host.solo->barrier_outcome = {};
    const Caller viewer{.token = login->response.token()};
    CHECK(g.host.guard().is_viewer(viewer));
    CallContext writer = on_behalf_of(viewer);
    CHECK(verdict_of(co_await g.kv.put({"a/1", ""}, &writer)) == "etcdserver: invalid auth token");
    REQUIRE((co_await g.auth.user_delete(fields("app"), &g.root)).has_value());
    CHECK_FALSE(g.host.guard().is_viewer(viewer));
  });
}

TEST_CASE("every write answers with the revision of its own apply, not with that of a later write") {
  net::fixture::run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Guarded all(executor);
    all.host.solo->next_in_batch = kv::PutRequest{"other", ""};
    const auto lag = [&](const auto& answer) {
      return all.host.solo->store().current_revision() - answer->header.revision;
    };
    CallContext context;
    std::vector<kv::Revision> lags;
    lags.push_back(lag(co_await all.lease.grant(fields(10, 1), &context)));
    lags.push_back(lag(co_await all.kv.put({"a", "", 1}, &context)));
    lags.push_back(lag(co_await all.lock.lock(fields("lock", 1), &context)));
    lags.push_back(lag(co_await all.lock.unlock(fields("lock/1"), &context)));
    lags.push_back(lag(co_await all.lease.revoke(fields(1), &context)));
    lags.push_back(lag(co_await all.kv.delete_range({"other", ""}, &context)));
    lags.push_back(lag(co_await all.kv.compact({2}, &context)));
    lags.push_back(lag(co_await all.auth.role_add(fields("a"), &context)));
    CHECK(lags == std::vector<kv::Revision>(8, 1));
  });
}

TEST_CASE("S66 (CVE-2026-33413): every call needs a user, and what is not its own an administrator") {
  net::fixture::run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Guarded g(executor);
    co_await g.begin();
    CallContext nobody;
    CallContext forger = on_behalf_of({.token = auth::JwtKey::of_secret("guess").sign({"root", 99, 4'000'000'000})});
    kv::RangeRequest others;
    others.key = "b";
    for (CallContext* who : {&nobody, &forger, &g.app}) {
      const std::string of_users = who == &g.app    ? "ok"
                                   : who == &nobody ? "etcdserver: user name is empty"
                                                    : "etcdserver: invalid auth token";
      const std::string refused = who == &g.app ? denied : of_users;
      CHECK(verdict_of(co_await g.cluster.member_list({}, who)) == of_users);
      CHECK(verdict_of(co_await g.maintenance.status({}, who)) == of_users);
      CHECK(verdict_of(co_await g.maintenance.alarm({}, who)) == of_users);
      CHECK(verdict_of(co_await g.lease.grant(fields(10, 0), who)) == of_users);
      CHECK(verdict_of(co_await g.lease.time_to_live(fields(1, false), who)) == of_users);
      CHECK(verdict_of(co_await g.lock.lock(fields("a", 0), who)) == of_users);
      OneRequest<pb::LeaseKeepAliveRequest, pb::LeaseKeepAliveResponse> renewal(fields(1));
      OneRequest<kv::RangeRequest, api::Response> parts(others);
      OneRequest<v3electionpb::LeaderRequest, v3electionpb::LeaderResponse> observer(fields("b"));
      CHECK(verdict_of(co_await g.kv.range(others, who)) == refused);
      CHECK(verdict_of(co_await g.kv.range_stream(&parts, who)) == refused);
      CHECK(verdict_of(co_await g.kv.txn({{}, {{others}}, {}}, who)) == refused);
      CHECK(verdict_of(co_await g.kv.put({"b", ""}, who)) == refused);
      CHECK(verdict_of(co_await g.kv.delete_range({"b", ""}, who)) == refused);
      CHECK(verdict_of(co_await g.kv.compact({1}, who)) == refused);
      CHECK(verdict_of(co_await g.lease.revoke(fields(1), who)) == refused);
      CHECK(verdict_of(co_await g.lease.keep_alive(&renewal, who)) == refused);
      CHECK(verdict_of(co_await g.lease.time_to_live(fields(1, true), who)) == refused);
      CHECK(verdict_of(co_await g.lease.leases({}, who)) == refused);
      CHECK(verdict_of(co_await g.lock.lock(fields("b", 0), who)) == refused);
      CHECK(verdict_of(co_await g.lock.unlock(fields("b"), who)) == refused);
      CHECK(verdict_of(co_await g.election.campaign(fields("b", 0, ""), who)) == refused);
      CHECK(verdict_of(co_await g.election.leader(fields("b"), who)) == refused);
      CHECK(verdict_of(co_await g.election.observe(&observer, who)) == refused);
      CHECK(verdict_of(co_await g.cluster.member_add({}, who)) == refused);
      CHECK(verdict_of(co_await g.cluster.member_remove({}, who)) == refused);
      CHECK(verdict_of(co_await g.cluster.member_update({}, who)) == refused);
      CHECK(verdict_of(co_await g.cluster.member_promote({}, who)) == refused);
      CHECK(verdict_of(co_await g.maintenance.alarm(fields(pb::AlarmRequest::DEACTIVATE), who)) == refused);
      CHECK(verdict_of(co_await g.maintenance.hash({}, who)) == refused);
      CHECK(verdict_of(co_await g.maintenance.hash_kv({}, who)) == refused);
      CHECK(verdict_of(co_await g.maintenance.move_leader({}, who)) == refused);
      CHECK(verdict_of(co_await g.maintenance.defragment({}, who)) == refused);
      CHECK(verdict_of(co_await g.maintenance.downgrade({}, who)) == refused);
      CHECK(verdict_of(co_await g.auth.status({}, who)) == "ok");
      CHECK(verdict_of(co_await g.auth.enable({}, who)) == refused);
      CHECK(verdict_of(co_await g.auth.disable({}, who)) == refused);
      CHECK(verdict_of(co_await g.auth.user_list({}, who)) == refused);
      CHECK(verdict_of(co_await g.auth.role_list({}, who)) == refused);
      CHECK(verdict_of(co_await g.auth.user_add(fields("root"), who)) == refused);
      CHECK(verdict_of(co_await g.auth.user_get(fields("root"), who)) == refused);
      CHECK(verdict_of(co_await g.auth.user_delete(fields("root"), who)) == refused);
      CHECK(verdict_of(co_await g.auth.user_change_password(fields("root"), who)) == refused);
      CHECK(verdict_of(co_await g.auth.user_grant_role(fields("app", "root"), who)) == refused);
      CHECK(verdict_of(co_await g.auth.user_revoke_role(fields("root", "root"), who)) == refused);
      CHECK(verdict_of(co_await g.auth.role_add(fields("root"), who)) == refused);
      CHECK(verdict_of(co_await g.auth.role_get(fields("root"), who)) == refused);
      CHECK(verdict_of(co_await g.auth.role_delete(fields("root"), who)) == refused);
      CHECK(verdict_of(co_await g.auth.role_grant_permission(fields("root"), who)) == refused);
      CHECK(verdict_of(co_await g.auth.role_revoke_permission(fields("root"), who)) == refused);
    }
  });
}

TEST_CASE("S66 (GHSA-xg4h-6gfc-h4m8): a watch needs the right to its whole range, and ends when it loses it") {
  net::fixture::run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Guarded g(executor);
    co_await g.begin();
    OneWatch wide(api::WatchCreateRequest{.key = "a/", .range_end = std::string(1, '\0')});
    OneWatch own(api::WatchCreateRequest{.key = "a/", .range_end = "a0"});
    StreamEnd end;
    g.tasks.spawn(watch_as_app(&g, &wide, &end));
    g.tasks.spawn(watch_as_app(&g, &own, &end));
    CHECK(co_await net::fixture::eventually([&] { return own.responses.size() == 1 && wide.responses.size() == 1; }));
    CHECK(wide.responses.at(0).cancel_reason == "rpc error: code = PermissionDenied desc = " + denied);
    // Neither the end of its token nor a change for others disturbs it.
    g.host.unix_s += 1000;
    REQUIRE((co_await g.auth.role_add(fields("other"), &g.root)).has_value());
    (void)co_await g.kv.put({"a/1", "seen"}, &g.root);
    CHECK(co_await net::fixture::eventually([&] { return own.responses.size() == 2; }));
    REQUIRE((co_await g.auth.role_delete(fields("a"), &g.root)).has_value());
    (void)co_await g.kv.put({"a/1", "not seen"}, &g.root);
    CHECK(co_await net::fixture::eventually([&] { return !end; }));
    CHECK(own.responses.size() == 2);
    g.tasks.cancel();
    co_await g.tasks.join();
  });
}

TEST_CASE("S68 (CVE-2021-28235): no password and no token is in the Raft log or in a log line") {
  net::fixture::run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Guarded g(executor);
    co_await g.begin();
    CHECK(verdict_of(co_await g.auth.user_add(fields("x", "sesame"), &g.app)) == denied);
    CHECK_FALSE((co_await g.auth.authenticate(fields("app", "sesame"), &g.app)).has_value());
    const std::string written = g.host.solo->proposed + g.host.lines.text;
    CHECK(written.find("audit UserAdd user=app by=root outcome=done") != std::string::npos);
    CHECK(written.find("call=Authenticate user=app") != std::string::npos);
    CHECK(written.find("sesame") == std::string::npos);
    CHECK(written.find(g.app.caller.token) == std::string::npos);
  });
}

TEST_CASE("a member that is behind catches up before it refuses a caller") {
  net::fixture::run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Guarded g(executor);
    co_await g.begin();
    const test::SoloReplica behind;
    g.host.solo->installed = &behind.store();
    g.host.solo->on_barrier = [&] { g.host.solo->installed = nullptr; };
    CHECK(verdict_of(co_await g.kv.put({"a/1", ""}, &g.app)) == "ok");
  });
}

TEST_CASE("S71: a member that has not caught up serves nobody, whatever its store says of auth") {
  net::fixture::run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Guarded g(executor);
    g.host.solo->is_caught_up = false;
    g.host.solo->barrier_outcome = base::Errc::timed_out;
    const std::string refused = "etcdserver: no leader";
    kv::RangeRequest local;
    local.key = "a";
    local.serializable = true;
    OneWatch watcher(api::WatchCreateRequest{.key = "a"});
    CHECK(verdict_of(co_await g.kv.range(local, &g.app)) == refused);
    CHECK(verdict_of(co_await g.kv.txn({{}, {{local}}, {}}, &g.app)) == refused);
    CHECK(verdict_of(co_await g.kv.put({"a", ""}, &g.app)) == refused);
    CHECK(verdict_of(co_await g.lease.grant(fields(10, 0), &g.app)) == refused);
    CHECK(verdict_of(co_await g.maintenance.status({}, &g.app)) == refused);
    CHECK(verdict_of(co_await g.maintenance.hash({}, &g.app)) == refused);
    CHECK(verdict_of(co_await g.cluster.member_list({}, &g.app)) == refused);
    CHECK(verdict_of(co_await g.cluster.member_remove(fields(2), &g.app)) == refused);
    // With etcd's own texts, its Go client would end the watch for good.
    CHECK(verdict_of(co_await g.watch.watch(&watcher, &g.app)) == refused + "; try again");
    CHECK(verdict_of(co_await g.auth.authenticate({}, &g.app)) == "etcdserver: request timed out; try again");
    CHECK(g.host.solo->proposed.empty());
    CHECK(g.host.removed.is_zero());

    g.host.guard().set_serves_before_catch_up(true);
    CHECK(verdict_of(co_await g.kv.range(local, &g.app)) == "ok");
    CHECK_FALSE((co_await g.cluster.member_remove(fields(2), &g.app)).has_value());
    g.host.guard().set_serves_before_catch_up(false);

    // A call waits for a catch-up that succeeds.
    g.host.solo->barrier_outcome = {};
    CHECK(verdict_of(co_await g.kv.range(local, &g.app)) == "ok");
  });
}

TEST_CASE("S71: a member that has missed that auth was enabled lets nobody change the members") {
  net::fixture::run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Guarded g(executor);
    co_await g.begin();
    const test::SoloReplica behind;
    CallContext nobody;
    g.host.solo->installed = &behind.store();
    g.host.solo->barrier_outcome = base::Errc::timed_out;
    CHECK_FALSE((co_await g.cluster.member_remove(fields(2), &nobody)).has_value());
    g.host.solo->barrier_outcome = {};
    g.host.solo->on_barrier = [&] { g.host.solo->installed = nullptr; };
    CHECK(verdict_of(co_await g.cluster.member_remove(fields(2), &nobody)) == "etcdserver: user name is empty");
    CHECK(g.host.removed.is_zero());
  });
}

TEST_CASE("users wait for every member to know them, and a refused change keeps the way back to earlier versions") {
  net::fixture::run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Guarded g(executor);
    CHECK(verdict_of(co_await g.auth.enable({}, &g.root)) == "etcdserver: root user does not exist");
    CHECK(verdict_of(co_await g.auth.disable({}, &g.root)) == "ok");
    g.host.lease_refusal = {api::GrpcCode::failed_precondition, "still missing"};
    CHECK(verdict_of(co_await g.auth.role_add(fields("a"), &g.root)) == "still missing");
    CHECK(g.host.solo->proposed.empty());
    CallContext member = on_behalf_of({.origin = std::make_shared<net::Origin>(net::Origin{.is_member = true})});
    CHECK(verdict_of(co_await g.kv.put({"a", ""}, &member)) == "ok");
    CHECK(g.host.solo->proposed == kv::encode_command(kv::PutRequest{"a", ""}));
  });
}

net::Awaitable<void> work_for(PasswordWorker* worker, std::string client, std::shared_future<void> may_end,
                              std::string* order, std::optional<base::Instant> deadline = {}, std::string mark = {}) {
  const auto work = [=] {
    may_end.wait();
    return client + mark;
  };
  *order += (co_await worker->run(client, deadline, work)).value_or("-");
}

TEST_CASE("a storm of logins stops neither the reactor nor another client, and its excess is refused") {
  net::fixture::run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    PasswordWorker worker;
    net::TaskGroup tasks(executor);
    std::promise<void> release;
    const std::shared_future<void> may_end = release.get_future();
    std::string order;
    for (std::size_t i = 0; i < PasswordWorker::waiting_of_one_client_max + 1; ++i)
      tasks.spawn(work_for(&worker, "s", may_end, &order));
    tasks.spawn(work_for(&worker, "o", may_end, &order));
    tasks.spawn(work_for(&worker, "s", may_end, &order));
    CHECK(co_await net::fixture::eventually([&] { return order == "-"; }));
    release.set_value();
    co_await tasks.join();
    CHECK(order == "-so" + std::string(PasswordWorker::waiting_of_one_client_max, 's'));
  });
}

TEST_CASE("a login that would end after its deadline lets those pass that still have time") {
  net::fixture::run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    PasswordWorker worker;
    net::TaskGroup tasks(executor);
    std::promise<void> release;
    const std::shared_future<void> may_end = release.get_future();
    std::string order;
    tasks.spawn(work_for(&worker, "", may_end, &order, {}, "first "));
    tasks.spawn(work_for(&worker, "", may_end, &order, net::now() + base::milliseconds(30), "late "));
    tasks.spawn(work_for(&worker, "", may_end, &order, net::now() + base::seconds(3600), "patient "));
    co_await net::sleep_for(base::milliseconds(20));
    release.set_value();
    co_await tasks.join();
    CHECK(order == "first patient late ");
  });
}

}  // namespace
}  // namespace whitewater::service
