// What each call and each probe answers in each state of a member. Every pair of states is tried, which fixes their order.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "backup/increment.hpp"
#include "golden/golden.hpp"
#include "kv/standby_steps.hpp"
#include "net/reactor_fixture.hpp"
#include "service/solo_services.hpp"
#include "standby/forwarding.hpp"
#include "status/doctor.hpp"

namespace whitewater::golden {
namespace {

using service::test::SoloServices;

// A standby that does not forward, and that has all of its source unless it loads.
class IdleStandby final : public service::Standby {
 public:
  Refusal withholds_keys() const override {
    return state.is_loading ? Refusal(refusal_of(state, standby::ClientCall::read)) : std::nullopt;
  }
  net::Awaitable<void> wait_for_keys() override { co_return; }
  bool is_stale() const override { return false; }
  net::Awaitable<Refusal> catch_up() override { co_return withholds_keys(); }
  net::Awaitable<FromSource<kv::CommandResponse>> forward(const kv::Command*, base::Flow) override {
    co_return refusal_of(state, standby::ClientCall::write);
  }
  net::Awaitable<FromSource<kv::Lease>> lease_time(kv::LeaseId) override { co_return kv::Lease(); }
  net::Awaitable<FromSource<std::vector<kv::LeaseId>>> leases() override { co_return std::vector<kv::LeaseId>(); }

  kv::StandbyState state{.phase = kv::StandbyPhase::following, .was_whole = true};
};

// Sends one request, and hangs up at the first response.
class OneRequest final : public service::ClientStream {
 public:
  struct Answered {};

  explicit OneRequest(api::Request request) : request_(std::move(request)) {}
  net::Awaitable<std::optional<api::Request>> read() override {
    if (!request_) co_await net::sleep_for(base::seconds(60));
    co_return std::exchange(request_, std::nullopt);
  }
  net::Awaitable<void> write(service::Reply<api::Response>) override { throw Answered{}; }
  [[noreturn]] void refuse(const api::Status&) override { net::throw_cancelled(); }
  void abort() override {}

 private:
  std::optional<api::Request> request_;
};

struct Call {
  const char* name;
  const char* target;  // a method of etcdserverpb, or the path of a page
  std::string body = "{}";
};

std::vector<Call> all_calls() {
  return {{"get", "KV/Range", R"({"key":"YQ=="})"},
          {"stale-get", "KV/Range", R"({"key":"YQ==","serializable":true})"},
          {"put", "KV/Put", R"({"key":"YQ=="})"},
          {"compact", "KV/Compact", R"({"revision":1})"},
          {"watch", "Watch/Watch", R"({"create_request":{"key":"YQ=="}})"},
          {"grant", "Lease/LeaseGrant", R"({"TTL":60})"},
          {"revoke", "Lease/LeaseRevoke", R"({"ID":1})"},
          {"renew", "Lease/LeaseKeepAlive", R"({"ID":1})"},
          {"ttl", "Lease/LeaseTimeToLive", R"({"ID":1})"},
          {"leases", "Lease/LeaseLeases"},
          {"login", "Auth/Authenticate"},
          {"auth-status", "Auth/AuthStatus"},
          {"role-add", "Auth/RoleAdd", R"({"name":"r"})"},
          {"members", "Cluster/MemberList"},
          {"status", "Maintenance/Status"},
          {"alarms", "Maintenance/Alarm"},
          {"fence", "Maintenance/Alarm", R"({"action":"ACTIVATE","memberID":9,"alarm":"CORRUPT"})"},
          {"hash", "Maintenance/HashKV"},
          {"snapshot", "Maintenance/Snapshot"},
          {"backup", "/whitewater/changes", encode(backup::Question{})},
          {"quota", "/whitewater/quotas", R"({"prefix_base64":"YQ==","keys_max":1})"}};
}

template <class Result>
std::string verdict_of(const Result& result) {
  if (result) return "";
  const api::Status refusal = result.error();
  return fmt::format("{} {} ({})", static_cast<int>(refusal.code), refusal.message, refusal.reason);
}

// Empty: the call is served.
net::Awaitable<std::string> try_call(service::Boundary* boundary, Call call) {
  service::CallContext context;
  if (call.target[0] == '/') {
    const auto page = std::get<status::Page>(status::route("POST", call.target, ""));
    const api::HttpAnswer answer = co_await boundary->page({page, call.target, call.body}, &context);
    co_return answer.status == 200 ? ""
                                   : fmt::format("{} {}", answer.status, answer.body.substr(0, answer.body.find('\n')));
  }
  const api::Method* method = api::find_method(std::string("/etcdserverpb.") + call.target);
  api::Request request = *api::decode_json_request(*method, call.body);
  if (!method->gives_stream) co_return verdict_of(co_await await_outcome(boundary->open(*method, request, context)));
  OneRequest stream(std::move(request));
  try {
    co_return verdict_of(co_await boundary->stream(method, &stream, &context));
  } catch (const OneRequest::Answered&) {
    co_return "";
  }
}

using States = std::set<std::string>;

net::Awaitable<void> enter(SoloServices* member, IdleStandby* standby, States states) {
  service::test::SoloHost& host = member->host;
  if (states.contains("fenced")) {
    (void)co_await host.solo->write({}, kv::encode_command(kv::RaiseLevel{kv::level_standby}));
    (void)co_await host.solo->write({}, kv::encode_step(kv::ChangeFence{7}));
  }
  host.solo->persist_store();
  host.solo->is_damaged = states.contains("damaged");
  host.solo->has_stopped_writing = states.contains("read-only");
  host.solo->is_full = states.contains("full");
  host.has_dispute = states.contains("disputed");
  host.solo->is_caught_up = !states.contains("catching-up") && !states.contains("serves-before-catch-up");
  if (!host.solo->is_caught_up) host.solo->barrier_outcome = base::Errc::timed_out;
  standby->state.is_loading = states.contains("loading");
  if (states.contains("standby") || states.contains("loading")) host.as_standby = standby;
  host.guard().set_serves_before_catch_up(states.contains("serves-before-catch-up"));
  host.guard().set_waits_for_auth(states.contains("enabling-auth"));
  if (states.contains("no-cluster")) host.solo.reset();
}

std::vector<States> pairs_of(const std::vector<std::string>& names) {
  std::vector<States> pairs{{}};
  for (auto first = names.begin(); first != names.end(); ++first) {
    for (auto second = first; second != names.end(); ++second) pairs.push_back({*first, *second});
  }
  return pairs;
}

// Gives each distinct answer a number, so that a state fits into a line.
class Legend {
 public:
  std::string number_of(const std::string& answer) {
    const auto [found, is_new] = numbers_.emplace(answer, numbers_.size() + 1);
    if (is_new) text += fmt::format("{}: {}\n", found->second, answer);
    return std::to_string(found->second);
  }

  std::string text;

 private:
  std::map<std::string, std::size_t> numbers_;
};

net::Awaitable<void> check_refusals(net::Executor executor) {
  std::vector<States> all = pairs_of({"damaged", "catching-up", "serves-before-catch-up", "enabling-auth", "disputed",
                                      "read-only", "loading", "standby", "fenced", "full"});
  all.push_back({"no-cluster"});
  Legend legend;
  std::string text;
  for (const States& states : all) {
    text += fmt::format("[{}]", fmt::join(states, " "));
    for (const Call& call : all_calls()) {
      IdleStandby standby;
      SoloServices member(executor);
      co_await enter(&member, &standby, states);
      const std::string verdict = co_await try_call(&member.services.boundary(), call);
      if (!verdict.empty()) text += fmt::format(" {}={}", call.name, legend.number_of(verdict));
      member.tasks.cancel();
      co_await member.tasks.join();
    }
    text += "\n";
  }
  check("refusals.txt", legend.text + text);
}

TEST_CASE("each call gets its recorded refusal in each state of a member") {
  net::fixture::run_on_reactor(check_refusals);
}

status::HealthInput health_in(const States& states) {
  status::HealthInput in{.phase = status::StartupPhase::serving, .member = status::Standing::voter};
  in.proof_error = "";
  in.is_leader_known = !states.contains("no-leader");
  in.is_draining = states.contains("draining");
  if (states.contains("overloaded")) in.overload = "clients hold all the memory";
  if (states.contains("damaged") || states.contains("disputed")) in.damage = "a table is damaged";
  in.serving.is_store_damaged = states.contains("damaged");
  in.awaits_initial_check = states.contains("initial-check");
  in.serving.has_caught_up = !states.contains("catching-up") && !states.contains("damaged") && !in.awaits_initial_check;
  in.serving.serves_before_catch_up = states.contains("serves-before-catch-up");
  in.serving.waits_for_auth = states.contains("enabling-auth");
  in.serving.is_fenced = states.contains("fenced");
  in.serving.is_disputed = states.contains("disputed");
  in.serving.is_loading = states.contains("loading");
  return in;
}

TEST_CASE("the probes and doctor give their recorded answers in each state of a member") {
  Legend legend;
  std::string text;
  for (const States& states :
       pairs_of({"damaged", "catching-up", "serves-before-catch-up", "initial-check", "enabling-auth", "disputed",
                 "loading", "fenced", "no-leader", "draining", "overloaded"})) {
    status::DoctorInput doctor;
    doctor.health = health_in(states);
    text += fmt::format("[{}]", fmt::join(states, " "));
    for (const char* target : {"/livez", "/readyz", "/health", "/health?serializable=true&exclude=CORRUPT"}) {
      std::istringstream lines(
          answer_probe(std::get<status::Probe>(status::parse_probe("GET", target).value()), doctor.health).body);
      text += fmt::format(" {}", target);
      for (std::string line; std::getline(lines, line);)
        text += line.starts_with("[+]") ? "" : " " + legend.number_of(line);
    }
    text += " doctor";
    for (const status::Finding& one : diagnose(doctor)) {
      const bool is_verdict = one.severity == status::Severity::problem || one.text.starts_with("ready");
      if (is_verdict) text += " " + legend.number_of(fmt::format("{}: {} ({})", one.about, one.text, one.next_step));
    }
    text += "\n";
  }
  check("probes.txt", legend.text + text);
}

}  // namespace
}  // namespace whitewater::golden
