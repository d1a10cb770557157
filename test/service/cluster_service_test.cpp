// ClusterService and MaintenanceService on a replica without sockets: what is asked of the cluster, and what comes
// back.
#include "service/cluster_service.hpp"

#include "api/fields.hpp"
#include "catch.hpp"
#include "kv/command_codec.hpp"
#include "net/reactor_fixture.hpp"
#include "service/maintenance_service.hpp"
#include "service/solo_host.hpp"

namespace whitewater::service {
namespace {

using api::test::fields;
using api::test::texts_of;
using net::fixture::run_on_reactor;

// An AlarmResponse.
const std::string full = api::test::response_fields(fields(1, pb::NOSPACE)).bytes;

struct Cluster {
  test::SoloHost host;
  CallContext context;
  ClusterService service{host};
};

TEST_CASE("the list names the members, after a majority was asked where the caller wants that") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Cluster cluster;
    const auto list = co_await cluster.service.member_list({}, &cluster.context);
    REQUIRE(list.has_value());
    CHECK(list->header.revision == 0);  // as in etcd
    REQUIRE(list->response.members().size() == 1);
    CHECK(list->response.members(0).id() == 1);
    CHECK(list->response.members(0).name() == "m1");
    CHECK(texts_of(list->response.members(0).peerurls()) == std::vector<std::string>{"http://m1"});
    CHECK(texts_of(list->response.members(0).clienturls()) ==
          std::vector<std::string>{"http://m1:2379", "https://m1:443"});
    CHECK(cluster.host.solo->barriers == 0);
    CHECK((co_await cluster.service.member_list(fields(true), &cluster.context)).has_value());
    CHECK(cluster.host.solo->barriers == 1);
  });
}

TEST_CASE("a member is invited at one address, and is refused with the reason why it does not join") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Cluster cluster;
    for (const std::vector<std::string>& urls :
         {std::vector<std::string>{}, {"http://a:1", "ftp://b:1"}, {"http://a:b:c"}}) {
      const auto refused = co_await cluster.service.member_add(fields(urls, false), &cluster.context);
      REQUIRE_FALSE(refused.has_value());
      CHECK(refused.error().message == "etcdserver: given member URLs are invalid");
    }
    const auto added = co_await cluster.service.member_add(fields("http://m1:8090/", false), &cluster.context);
    REQUIRE(added.has_value());
    CHECK(cluster.host.invited == "m1:8090");
    CHECK(added->response.member().id() == 1);
    cluster.host.invited_node = base::make_error_code(base::Errc::wrong_cluster);
    const auto refused = co_await cluster.service.member_add(fields("m2", false), &cluster.context);
    REQUIRE_FALSE(refused.has_value());
    CHECK(refused.error().message.starts_with("etcdserver: m2:8090 does not join: "));
    cluster.host.invited_node = base::make_error_code(base::Errc::member_exists);
    const auto known = co_await cluster.service.member_add(fields("m2", false), &cluster.context);
    REQUIRE_FALSE(known.has_value());
    CHECK(known.error().message == "etcdserver: Peer URLs already exists");
  });
}

TEST_CASE("a removal has the time that its caller waits, and the removed member is not in the answer") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Cluster cluster;
    const auto removed = co_await cluster.service.member_remove(fields(1), &cluster.context);
    REQUIRE(removed.has_value());
    CHECK(removed->response.members().empty());
    CHECK(cluster.host.removed == base::NodeId(1));
    CHECK(cluster.host.removal_limit == base::Duration(0));  // not stated
    cluster.context.deadline = net::now() + base::seconds(60);
    REQUIRE((co_await cluster.service.member_remove(fields(1), &cluster.context)).has_value());
    CHECK(*cluster.host.removal_limit > base::seconds(30));
    CHECK(*cluster.host.removal_limit <= base::seconds(60));
    cluster.context.deadline = net::now() - base::seconds(1);
    REQUIRE((co_await cluster.service.member_remove(fields(1), &cluster.context)).has_value());
    CHECK(cluster.host.removal_limit == base::Duration(base::milliseconds(1)));
    CHECK_FALSE((co_await cluster.service.member_remove(fields(0), &cluster.context)).has_value());
  });
}

TEST_CASE("a voter cannot be promoted, and an unknown member neither") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Cluster cluster;
    const auto voter = co_await cluster.service.member_promote(fields(1), &cluster.context);
    REQUIRE_FALSE(voter.has_value());
    CHECK(voter.error().message == "etcdserver: can only promote a learner member");
    const auto unknown = co_await cluster.service.member_promote(fields(7), &cluster.context);
    REQUIRE_FALSE(unknown.has_value());
    CHECK(unknown.error().message == "etcdserver: member not found");
  });
}

TEST_CASE("without a cluster every call is told why there is none") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Cluster cluster;
    cluster.host.solo.reset();
    MaintenanceService maintenance(cluster.host);
    const auto list = co_await cluster.service.member_list({}, &cluster.context);
    const auto status = co_await maintenance.status({}, &cluster.context);
    REQUIRE_FALSE(list.has_value());
    REQUIRE_FALSE(status.has_value());
    CHECK(list.error().reason.starts_with("this member is not in a cluster now"));
    CHECK(status.error().reason.starts_with("this member is not in a cluster now"));
  });
}

TEST_CASE("a member's address can be stated as it is, and is not changed by a command") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Cluster cluster;
    const auto update = [&](std::uint64_t id, std::vector<std::string> urls) -> net::Awaitable<std::string> {
      const auto answer = co_await cluster.service.member_update(fields(id, urls), &cluster.context);
      co_return answer ? answer->response.members(0).name() : answer.error().message;
    };
    CHECK(co_await update(1, {"http://m1"}) == "m1");
    CHECK(co_await update(2, {"http://m1"}) == "etcdserver: member not found");
    CHECK(co_await update(1, {"http://a:b:c"}) == "etcdserver: given member URLs are invalid");
    CHECK((co_await update(1, {"http://m2"})).find("start it with --advertise m2:8090 instead") != std::string::npos);
  });
}

TEST_CASE("nothing is older than the version that is emulated, so a downgrade is refused") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Cluster cluster;
    MaintenanceService maintenance(cluster.host);
    const auto refusal = [&](std::string version) -> net::Awaitable<std::string> {
      const pb::DowngradeRequest request = fields(pb::DowngradeRequest::ENABLE, version);
      co_return (co_await maintenance.downgrade(request, &cluster.context)).error().message;
    };
    for (const char* version : {"3.5", "3.5.0"}) {
      CHECK(co_await refusal(version) == "etcdserver: invalid downgrade target version");
    }
    for (const char* version : {"", "3", "3.", ".3", "3..5", "3.5.0.1", "v3.5"}) {
      CHECK(co_await refusal(version) == "etcdserver: wrong downgrade target version format");
    }
    const auto cancelled = co_await maintenance.downgrade(fields(pb::DowngradeRequest::CANCEL), &cluster.context);
    CHECK(cancelled->response.version() == "3.6");
  });
}

TEST_CASE("the status is the replica's") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Cluster cluster;
    MaintenanceService maintenance(cluster.host);
    const auto status = co_await maintenance.status({}, &cluster.context);
    REQUIRE(status.has_value());
    CHECK(status->response.leader() == 1);
    CHECK(status->response.raftindex() == cluster.host.solo->node().committed().value);
    CHECK(status->response.raftappliedindex() == cluster.host.solo->store().applied_index().value);
    CHECK_FALSE(status->response.islearner());
    CHECK(status->response.errors().empty());
  });
}

TEST_CASE("a status without a leader says so once") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Cluster cluster;
    cluster.host.solo = std::make_unique<test::SoloReplica>(false);
    const auto status = co_await MaintenanceService(cluster.host).status({}, &cluster.context);
    CHECK(texts_of(status->response.errors()) == std::vector<std::string>{"etcdserver: no leader"});
    CHECK(status->response.has_downgradeinfo());
  });
}

TEST_CASE("a learner that has never answered is not in sync, however short the log is") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Cluster cluster;
    REQUIRE(co_await cluster.host.solo->change({{{core::ChangeKind::add_learner, {base::NodeId(2), "m2"}}}, ""}));
    CHECK((co_await cluster.service.member_promote(fields(2), &cluster.context)).error() ==
          api::to_status(api::Error::learner_not_ready));
  });
}

TEST_CASE("0013: the status tells the quota, and names the alarm as etcd does") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Cluster cluster;
    MaintenanceService maintenance(cluster.host);
    cluster.host.solo->quota = 5000;
    cluster.host.solo->is_full = true;
    const auto status = co_await maintenance.status({}, &cluster.context);
    CHECK(status->response.dbsizequota() == 5000);
    CHECK(texts_of(status->response.errors()) == std::vector<std::string>{"memberID:1 alarm:NOSPACE "});
  });
}

TEST_CASE("0013: who disarms an alarm waits for the space that a compaction frees") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Cluster cluster;
    MaintenanceService maintenance(cluster.host);
    test::SoloReplica& solo = *cluster.host.solo;
    co_await solo.write(net::now(), kv::encode_command(kv::PutRequest{"k", "v"}));
    co_await solo.write(net::now(), kv::encode_command(kv::CompactionRequest{2, false}));
    solo.is_full = true;
    net::TaskGroup compaction(executor);
    compaction.spawn([](test::SoloReplica* replica) -> net::Awaitable<void> {
      co_await net::sleep_for(base::milliseconds(60));
      replica->is_full = false;
    }(&solo));
    const auto ended = co_await maintenance.alarm(fields(pb::AlarmRequest::DEACTIVATE), &cluster.context);
    CHECK(ended->response.SerializeAsString() == full);
    CHECK_FALSE(solo.is_full);
    CHECK((co_await maintenance.alarm({}, &cluster.context))->response.alarms().empty());
    co_await compaction.join();
  });
}

TEST_CASE("an alarm tells of a full volume again after it was disarmed, and cannot be raised by hand") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Cluster cluster;
    MaintenanceService maintenance(cluster.host);
    CHECK((co_await maintenance.alarm({}, &cluster.context))->response.alarms().empty());
    cluster.host.solo->is_full = true;
    CHECK((co_await maintenance.alarm({}, &cluster.context))->response.SerializeAsString() == full);
    const auto others = co_await maintenance.alarm(fields(0, 0, pb::CORRUPT), &cluster.context);
    CHECK(others->response.alarms().empty());
    const auto ended = co_await maintenance.alarm(fields(pb::AlarmRequest::DEACTIVATE), &cluster.context);
    CHECK(ended->response.SerializeAsString() == full);
    CHECK((co_await maintenance.alarm({}, &cluster.context))->response.alarms().empty());
    CHECK(refuse_without_space(cluster.host) == api::to_status(api::Error::no_space));
    CHECK((co_await maintenance.alarm({}, &cluster.context))->response.SerializeAsString() == full);
    const auto raised = co_await maintenance.alarm(fields(pb::AlarmRequest::ACTIVATE), &cluster.context);
    CHECK(raised.error().code == api::GrpcCode::unimplemented);
  });
}

TEST_CASE("only the damaged member lists the alarm CORRUPT, which cannot be disarmed") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Cluster cluster;
    MaintenanceService maintenance(cluster.host);
    repair::Report damaged;
    damaged.condition = repair::Condition::mending;
    cluster.host.reports = {{base::NodeId(1), "m1", repair::Report(), false},
                            {base::NodeId(2), "m2", damaged, false},
                            {base::NodeId(3), "m3", std::nullopt, true}};
    CHECK((co_await maintenance.alarm({}, &cluster.context))->response.alarms().empty());
    CHECK((co_await maintenance.status({}, &cluster.context))->response.errors().empty());

    cluster.host.reports[0].report = damaged;
    const std::string own = api::test::response_fields(fields(1, pb::CORRUPT)).bytes;
    CHECK((co_await maintenance.alarm(fields(pb::AlarmRequest::DEACTIVATE), &cluster.context))
              ->response.alarms()
              .empty());
    CHECK((co_await maintenance.alarm({}, &cluster.context))->response.SerializeAsString() == own);
    cluster.host.reports[0].report = repair::Report();

    co_await cluster.host.solo->write(net::now(), kv::encode_command(kv::PutRequest{"k", "v"}));
    cluster.host.solo->is_damaged = true;
    CHECK((co_await maintenance.alarm({}, &cluster.context))->response.SerializeAsString() == own);
    const auto status = co_await maintenance.status({}, &cluster.context);
    CHECK(texts_of(status->response.errors()) == std::vector<std::string>{"memberID:1 alarm:CORRUPT "});
    CHECK(status->header.revision == 0);
    CHECK(status->response.raftappliedindex() == 0);
  });
}

TEST_CASE("a member that sends its clients away gives no empty list of alarms, which etcdctl would take for health") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Cluster cluster;
    MaintenanceService maintenance(cluster.host);
    cluster.host.is_sending_away = true;
    const auto list = co_await maintenance.alarm({}, &cluster.context);
    CHECK((!list && list.error().code == api::GrpcCode::unavailable));
    CHECK((co_await maintenance.status({}, &cluster.context)).has_value());
  });
}

TEST_CASE("the hash follows what a read can see, at any revision that is kept") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Cluster cluster;
    MaintenanceService maintenance(cluster.host);
    const auto hash_at = [&](kv::Revision revision) { return maintenance.hash_kv(fields(revision), &cluster.context); };
    const auto put = [&](const std::string& key, const std::string& value) {
      return cluster.host.solo->write(net::now(), kv::encode_command(kv::PutRequest{key, value}));
    };
    const std::uint32_t empty = (co_await hash_at(0))->response.hash();
    for (int i = 0; i < 100; ++i) co_await put("key" + std::to_string(i), std::string(10'000, 'v'));
    const auto filled = co_await hash_at(0);
    CHECK((co_await maintenance.hash({}, &cluster.context))->response.hash() == filled->response.hash());
    CHECK(filled->response.hash() != empty);
    CHECK(filled->response.hash_revision() == 101);
    CHECK(filled->response.compact_revision() == -1);
    co_await put("key7", "other");
    CHECK((co_await hash_at(0))->response.hash() != filled->response.hash());
    CHECK((co_await hash_at(101))->response.hash() == filled->response.hash());
    CHECK((co_await hash_at(103)).error().message == "etcdserver: mvcc: required revision is a future revision");
  });
}

TEST_CASE("only the leader hands over, and only to a voter") {
  run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    Cluster cluster;
    MaintenanceService maintenance(cluster.host);
    const auto unknown = co_await maintenance.move_leader(fields(7), &cluster.context);
    CHECK(unknown.error().message == "etcdserver: bad leader transferee");
    CHECK((co_await maintenance.move_leader(fields(1), &cluster.context)).has_value());
  });
}

}  // namespace
}  // namespace whitewater::service
