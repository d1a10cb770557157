// Each part of a member, built without the others: on a real directory, and with sockets on loopback only.
#include <unistd.h>

#include <filesystem>

#include "catch.hpp"
#include "cluster/member_messages.hpp"
#include "golden/golden.hpp"
#include "kv/command_codec.hpp"
#include "net/reactor_fixture.hpp"
#include "server/frontend/frontend.hpp"
#include "server/peering/joining.hpp"
#include "server/peering/member_rows.hpp"
#include "server/peering/peering.hpp"
#include "server/restore_inbox.hpp"
#include "service/solo_services.hpp"

namespace whitewater::server {
namespace {

using net::fixture::eventually;
using net::fixture::run_on_reactor;

// The context of a member that is its own cluster.
class Lone {
 public:
  explicit Lone(net::Executor executor) : context(executor, lone_options(folder_), {"1.2.3", {}, {}}, sink_) {
    context.metrics = std::make_unique<status::ServerMetrics>(context.registry, status::ServerFacts(),
                                                              [] { return status::ServerSnapshot(); });
  }
  ~Lone() { std::filesystem::remove_all(folder_); }
  Lone(const Lone&) = delete;
  Lone& operator=(const Lone&) = delete;

  [[nodiscard]] Disk open() { return open_disk(context.options, store_options(context), {}, sink_); }
  net::Awaitable<void> stop() {
    context.tasks.cancel();
    co_await context.tasks.join();
  }

 private:
  static std::string make_folder() {
    std::string pattern = (std::filesystem::temp_directory_path() / "whitewater-parts-XXXXXX").string();
    return ::mkdtemp(pattern.data());
  }
  static options::Options lone_options(const std::string& folder) {
    options::OptionInputs inputs;
    inputs.arguments = {"--name=ww-0",
                        "--data-dir=" + folder,
                        "--peers=ww-0=127.0.0.1:1",
                        "--advertise=127.0.0.1:1",
                        "--bootstrap-single",
                        "--allow-unsafe-fs",
                        "--log-strategy=thread",
                        "--log-segment-bytes=4MiB",
                        "--log-budget-bytes=64MiB"};
    options::LoadedOptions loaded = load_options(inputs);
    REQUIRE(loaded.errors == std::vector<std::string>());
    loaded.options.listen = "127.0.0.1:0";
    loaded.options.is_listen_derived = false;
    return loaded.options;
  }

  std::string folder_ = make_folder();
  base::NullLogSink sink_;

 public:
  Context context;
};

struct NoRemoval final : cluster::OwnRemoval {
  base::Result<void> begin_to_leave(base::Duration /*limit*/) override { return base::Errc::stopped; }
  net::Awaitable<bool> wait_until_removed(base::Instant /*give_up*/) override { co_return false; }
};

// Empty answers close the connection. Others are cut after their refusal code.
net::Awaitable<std::string> answers_to(Peering* peering, const char* who, net::PeerInfo from) {
  const std::vector<std::pair<const char*, std::string>> questions{
      {"removal", encode(cluster::Removal{cluster::RemovalStep::leave, base::NodeId(7)})},
      {"lease", encode(cluster::LeaseQuestion{cluster::LeaseStep::remaining, 7})},
      {"attributes", cluster::encode_attributes({})},
      {"assign", cluster::encode_assignment(base::NodeId(7))},
      {"unknown", "\x02\x3f"},
      {"short", "\x02"}};
  std::string line = fmt::format("[{}]", who);
  for (const auto& [name, question] : questions) {
    const std::string answer = co_await peering->peer_calls.on_call(from, net::FrameType::bootstrap, question);
    line += fmt::format(" {}={}", name, golden::hex(answer.substr(0, 4)));
  }
  const std::string survey =
      co_await peering->peer_calls.on_call(from, net::FrameType::repair, repair::encode(repair::SurveyQuestion{}));
  co_return line + " repair=" + golden::hex(survey.substr(0, 1)) + "\n";
}

net::PeerInfo caller(base::ClusterId cluster, base::NodeId node) {
  net::PeerInfo peer;
  peer.cluster = cluster;
  peer.node = node;
  return peer;
}

net::Awaitable<void> check_peering(net::Executor executor) {
  Lone lone(executor);
  Disk disk = lone.open();
  NoRemoval removal;
  bool is_member = false;
  kv::Revision told = 0;
  Peering peering(lone.context, disk,
                  {.removal = removal,
                   .own_row =
                       [] {
                         status::MemberRow row;
                         row.name = "own";
                         return row;
                       },
                   .on_member = [&] { is_member = true; },
                   .on_revision = [&](kv::Revision revision) { told = revision; },
                   .on_store_gone = [] {},
                   .on_removed = [](const std::string& how) { FAIL(how); }});
  CHECK(peering.gate->state() == status::PeerTls::off);
  CHECK_FALSE(peering.peer_calls.identity().takes_part);
  std::string answers = co_await answers_to(&peering, "before there is a cluster", {});
  lone.context.tasks.spawn(join_the_others(&peering));
  if (co_await eventually([&] { return is_member && peering.member->replica.has_caught_up(); })) {
    const auto written =
        co_await peering.member->replica.write(net::now(), kv::encode_command(kv::PutRequest{"a", "1"}));
    CHECK(written.response.has_value());
    CHECK((co_await ask_all_rows(&peering)).at(0).name == "own");
    const base::ClusterId own = disk.identity->cluster();
    answers += co_await answers_to(&peering, "no cluster", caller({}, peering.node()));
    answers += co_await answers_to(&peering, "another cluster", caller(base::ClusterId(7), peering.node()));
    answers += co_await answers_to(&peering, "not in the configuration", caller(own, base::NodeId(7)));
    answers += co_await answers_to(&peering, "member", caller(own, peering.node()));
    peering.member->replica.stop();
  }
  golden::check("callers.txt", answers);
  CHECK(told == 2);
  CHECK(peering.peer_calls.identity().takes_part);
  co_await lone.stop();
}

TEST_CASE("a peering founds its cluster and commits, without a listener and without services") {
  run_on_reactor(check_peering);
}

net::Awaitable<void> check_frontend(net::Executor executor) {
  Lone lone(executor);
  service::test::SoloServices solo(executor);
  Frontend frontend(lone.context, base::NodeId(static_cast<std::uint64_t>(::getpid())), solo.services,
                    *net::plain_gate(), nullptr);
  frontend.start();
  const auto ask = [&](const std::string& request) {
    return net::fixture::talk(frontend.listener().endpoints().front(), request, base::seconds(5));
  };
  CHECK((co_await ask("GET /version HTTP/1.0\r\n\r\n")).ends_with(R"("whitewater":"1.2.3"})"));
  CHECK((co_await ask("POST /v3/kv/put HTTP/1.0\r\nContent-Length: 14\r\n\r\n{\"key\":\"YQ==\"}"))
            .starts_with("HTTP/1.0 200 "));
  CHECK(solo.host.solo->store().current_revision() == 2);
  status::DoctorInput facts;
  frontend.add_facts(facts);
  CHECK(facts.listeners.size() == 1);
  bool have_waits_ended = false;
  frontend.set_draining(true);
  CHECK(co_await frontend.finish_requests(base::seconds(5), 0, [&] { have_waits_ended = true; }));
  CHECK(have_waits_ended);
  co_await lone.stop();
}

TEST_CASE("a frontend serves whatever stands behind its boundary, without a disk and without peers") {
  run_on_reactor(check_frontend);
}

net::Awaitable<void> check_inbox(net::Executor executor) {
  Lone lone(executor);
  Disk disk = lone.open();
  RestoreInbox inbox(lone.context, disk);
  CHECK(inbox.state().phase == api::RestoreState::Phase::not_waiting);
  CHECK((co_await inbox.take(0, "data"))->message == "this member was not started with --await-restore");
  lone.context.options.await_restore = true;
  CHECK(inbox.state().phase == api::RestoreState::Phase::waiting);
  CHECK((co_await inbox.take(7, "data"))->message.ends_with("begin again"));
}

TEST_CASE("a member takes restored data only when it was started for that, and only from the first byte on") {
  run_on_reactor(check_inbox);
}

}  // namespace
}  // namespace whitewater::server
