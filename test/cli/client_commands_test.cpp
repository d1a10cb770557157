#include <string>

#include "catch.hpp"
#include "run_command.hpp"
#include "runtime/version.hpp"

using namespace whitewater::cli;

namespace {

const std::string found = R"({"header":{},"kvs":[{"key":"aw==","mod_revision":"2","value":"dg=="}],"count":"1"})";
const std::string no_leader = R"({"code":14,"message":"etcdserver: no leader"})";
const std::string timed_out = R"({"code":14,"message":"etcdserver: request timed out"})";

}  // namespace

TEST_CASE("serve is left to the caller, its help is not") {
  CHECK(run({"serve"}).exit == -1);
  CHECK(run({"serve", "--data-dir", "x"}).exit == -1);
  const auto help = run({"serve", "--help"});
  CHECK(help.exit == 0);
  CHECK(help.out.find("--data-dir") != std::string::npos);
}

TEST_CASE("get prints the pair, and an absent key has an exit code of its own") {
  ScriptedServer server(
      {answer(200, found), answer(200, R"({"header":{}})"), answer(200, found), answer(200, R"({"header":{}})")});
  const auto hit = run({"get", "k", "--endpoints", server.endpoint()});
  CHECK(hit.exit == 0);
  CHECK(hit.out == "k\nv\n");
  CHECK(run({"get", "k", "--endpoints", server.endpoint()}).exit == CliExit::not_found);
  CHECK(run({"get", "k", "--output", "json", "--endpoints", server.endpoint()}).out == found + "\n");
  const auto none = run({"get", "k", "--prefix", "--count-only", "--endpoints", server.endpoint()});
  CHECK(none.exit == 0);
  CHECK(none.out == "0\n");
}

TEST_CASE("get fails where the value is another than the expected one, and prints what there is") {
  ScriptedServer server({answer(200, found), answer(200, found), answer(200, R"({"header":{}})")});
  CHECK(run({"get", "k", "--expect", "v", "--endpoints", server.endpoint()}).exit == 0);
  const auto other = run({"get", "k", "--expect", "w", "--endpoints", server.endpoint()});
  CHECK(other.exit == CliExit::not_found);
  CHECK(other.out == "k\nv\n");
  CHECK(run({"get", "k", "--expect", "", "--endpoints", server.endpoint()}).exit == CliExit::not_found);
}

TEST_CASE("put and del report what was done") {
  ScriptedServer server(
      {answer(200, R"({"header":{}})"), answer(200, R"({"header":{},"deleted":"2"})"), answer(200, "{}")});
  CHECK(run({"put", "k", "v", "--endpoints", server.endpoint()}).out == "OK\n");
  CHECK(run({"del", "k", "--prefix", "--endpoints", server.endpoint()}).out == "2\n");
  CHECK(run({"del", "k", "--endpoints", server.endpoint()}).exit == CliExit::not_found);
}

TEST_CASE("an answer in chunks without a length is understood") {
  ScriptedServer server(
      {"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\n{\"cou\r\n8\r\nnt\":\"7\"}\r\n0\r\n\r\n",
       "HTTP/1.1 200 OK\r\n\r\n{\"count\":\"8\"}"});
  CHECK(run({"get", "k", "--count-only", "--endpoints", server.endpoint()}).out == "7\n");
  CHECK(run({"get", "k", "--count-only", "--endpoints", server.endpoint()}).out == "8\n");
}

TEST_CASE("a connection that cannot be made moves on to the next endpoint, writes too") {
  const LoopbackPort dead(false);
  ScriptedServer server({answer(200, "{}"), answer(200, found)});
  CHECK(run({"put", "k", "v", "--endpoints", dead.endpoint() + "," + server.endpoint()}).exit == 0);
  CHECK(run({"get", "k", "--endpoints", dead.endpoint() + "," + server.endpoint()}).exit == 0);
  CHECK(run({"get", "k", "--endpoints", dead.endpoint()}).exit == CliExit::unreachable);
  CHECK(run({"put", "k", "v", "--endpoints", dead.endpoint()}).exit == CliExit::unreachable);
}

TEST_CASE("a read whose connection breaks moves on, a write stops and says that its outcome is unknown") {
  ScriptedServer broken({"", "", "HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\n{}"});
  ScriptedServer good({answer(200, found)});
  const std::string both = broken.endpoint() + "," + good.endpoint();
  CHECK(run({"get", "k", "--endpoints", both}).exit == 0);
  CHECK(run({"put", "k", "v", "--endpoints", both}).exit == CliExit::outcome_unknown);
  CHECK(run({"put", "k", "v", "--endpoints", both}).exit == CliExit::outcome_unknown);
  CHECK(good.connections() == 1);
}

TEST_CASE("no leader moves on, a refusal does not, a timed-out write has an unknown outcome") {
  ScriptedServer first({answer(503, no_leader), answer(503, timed_out), answer(503, timed_out),
                        answer(400, R"({"code":3,"message":"bad"})")});
  ScriptedServer second({answer(200, "{}"), answer(200, found)});
  const std::string both = first.endpoint() + "," + second.endpoint();
  CHECK(run({"put", "k", "v", "--endpoints", both}).exit == 0);
  CHECK(run({"put", "k", "v", "--endpoints", both}).exit == CliExit::outcome_unknown);
  CHECK(run({"get", "k", "--endpoints", both}).exit == 0);
  CHECK(run({"get", "k", "--endpoints", both}).exit == CliExit::refused);
  CHECK(second.connections() == 2);
}

TEST_CASE("a server that never answers ends at the time-out") {
  const LoopbackPort silent;
  CHECK(run({"get", "k", "--timeout", "50ms", "--endpoints", silent.endpoint()}).exit == CliExit::unreachable);
  CHECK(run({"put", "k", "v", "--timeout", "50ms", "--endpoints", silent.endpoint()}).exit == CliExit::outcome_unknown);
}

TEST_CASE("an answer that is no HTTP or no JSON is a failure, not a crash") {
  ScriptedServer server({"SSH-2.0-OpenSSH_9\r\n", answer(200, "<html>"), answer(200, "{}")});
  CHECK(run({"get", "k", "--endpoints", server.endpoint()}).exit == CliExit::unreachable);
  CHECK(run({"get", "k", "--endpoints", server.endpoint()}).exit == CliExit::failure);
  CHECK(run({"members", "--endpoints", server.endpoint()}).exit == CliExit::failure);
}

TEST_CASE("status asks every endpoint and fails if one is silent") {
  const LoopbackPort dead(false);
  ScriptedServer server(
      {answer(200, R"({"header":{"member_id":"171"},"version":"3.6.14","leader":"171"})"), answer(200, "{}")});
  const auto both = run({"status", "--endpoints", server.endpoint() + "," + dead.endpoint()});
  CHECK(both.exit == CliExit::unreachable);
  CHECK(both.out.find("00000000000000ab") != std::string::npos);
  CHECK(both.out.find("yes") != std::string::npos);
  CHECK(both.out.find("Connection refused") != std::string::npos);
  CHECK(run({"status", "--endpoints", server.endpoint()}).exit == 0);
}

TEST_CASE("wrong usage has its own exit code") {
  CHECK(run({"put", "k"}).exit == CliExit::usage);
  CHECK(run({}).exit == CliExit::usage);
  CHECK(run({"--help"}).exit == 0);
  CHECK(run({"config", "--output", "xml"}).exit == CliExit::usage);
}

TEST_CASE("version has the number alone in its first line, and then the commit and the formats") {
  const auto version = run({"version"});
  CHECK(version.out.starts_with(std::string("whitewater ") + whitewater::runtime::version_number() +
                                "\ncommit: " + whitewater::runtime::source_commit() + "\n"));
  CHECK(version.out.find("\npeer protocol: 1 to 15\n") != std::string::npos);
  CHECK(version.out.find("\nlog format: 1\n") != std::string::npos);
  CHECK(version.out.ends_with("\nindex image format: 1\n"));
  CHECK(run({"--version"}).exit == 0);
  CHECK(run({"--version"}).out == version.out);
}

TEST_CASE("the doctor's exit code tells a problem from a warning, from silence and from an answer that is no report") {
  const auto report = [](const std::string& severity) {
    return answer(200, R"({"name":"whitewater-0","address":"a:1","ready":true,"findings":[{"severity":")" + severity +
                           R"(","about":"disk","text":"slow","next_step":"look"}]})");
  };
  ScriptedServer server({report("warning"), report("problem"), report("problem"), answer(200, "[]"),
                         answer(404, R"({"code":5,"message":"Not Found"})")});
  const auto warned = run({"doctor", "--endpoints", server.endpoint()});
  CHECK(warned.exit == 0);
  CHECK(warned.out.find("warning   disk: slow\n          next: look\n") != std::string::npos);
  CHECK(run({"doctor", "--endpoints", server.endpoint()}).exit == 1);
  const LoopbackPort dead(false);
  const auto silent = run({"doctor", "--output", "json", "--endpoints", server.endpoint() + "," + dead.endpoint()});
  CHECK(silent.exit == 3);
  CHECK(silent.out.find("no member answers") != std::string::npos);
  CHECK(silent.out.find(R"("text":"slow")") != std::string::npos);
  CHECK(run({"doctor", "--endpoints", server.endpoint()}).exit == 6);
  CHECK(run({"doctor", "--endpoints", server.endpoint()}).exit == 4);
}

TEST_CASE("commands become requests of the JSON API") {
  CHECK(sent_by({"put", "k", "v"}) == R"(POST /v3/kv/put {"key":"aw==","value":"dg=="})");
  CHECK(sent_by({"get", "k"}) == R"(POST /v3/kv/range {"key":"aw=="})");
  CHECK(
      sent_by(
          {"get", "k", "--prefix", "--keys-only", "--count-only", "--serializable", "--rev", "7", "--limit", "3"}) ==
      R"(POST /v3/kv/range {"key":"aw==","range_end":"bA==","limit":"3","revision":"7","serializable":true,"keys_only":true,"count_only":true})");
  CHECK(sent_by({"del", "k", "--prefix"}) == R"(POST /v3/kv/deleterange {"key":"aw==","range_end":"bA=="})");
  CHECK(sent_by({"doctor"}) == "GET /whitewater/doctor ");
  CHECK(sent_by({"doctor", "--members", "3"}) == "GET /whitewater/doctor?members=3 ");
  CHECK(sent_by({"members"}) == "GET /whitewater/members ");
  CHECK(sent_by({"status"}) == "POST /v3/maintenance/status {}");
  CHECK(sent_by({"member", "add", "a:1"}) == R"(POST /v3/cluster/member/add {"peerURLs":["a:1"],"mustRun":true})");
}

TEST_CASE("only a command that writes has an unknown outcome when its connection breaks") {
  ScriptedServer broken({"", "", ""});
  CHECK(run({"del", "k", "--endpoints", broken.endpoint()}).exit == CliExit::outcome_unknown);
  CHECK(run({"member", "add", "a:1", "--endpoints", broken.endpoint()}).exit == CliExit::outcome_unknown);
  CHECK(run({"doctor", "--endpoints", broken.endpoint()}).exit == CliExit::unreachable);
}

TEST_CASE("pairs are printed raw, a line each, and only the parts that were asked for") {
  const std::string range =
      R"({"kvs":[{"key":"aw==","value":"dgB3","create_revision":"2","mod_revision":"5","version":"3"},{"key":"bA==","create_revision":"4","mod_revision":"4","version":"1"}],"count":"2"})";
  CHECK(run_against(range, {"get", "k"}).out == std::string("k\nv\0w\nl\n\n", 9));
  CHECK(run_against(range, {"get", "k", "--keys-only"}).out == "k\nl\n");
  CHECK(run_against(range, {"get", "k", "--value-only"}).out == std::string("v\0w\n\n", 5));
  CHECK(run_against(range, {"get", "k", "--count-only"}).out == "2\n");
  CHECK(run_against(range, {"get", "k", "--output", "table"}).out ==
        "KEY  VALUE   VERSION  CREATED  MODIFIED\n"
        "k    v\\x00w  3        2        5\n"
        "l            1        4        4\n");
}

TEST_CASE("status and delete answers are read") {
  const auto status = [](const std::string& body) { return run_against(body, {"status", "--output", "simple"}).out; };
  CHECK(
      status(
          R"({"header":{"cluster_id":"1","member_id":"171"},"version":"3.6.14","dbSize":"4096","leader":"171","raftIndex":"17","raftTerm":"4","raftAppliedIndex":"16","errors":["e"]})")
          .ends_with(", 00000000000000ab, 3.6.14, 4KiB, yes, 4, 17, 16, e\n"));
  CHECK(status(R"({"header":{"member_id":"18446744073709551615"}})").find("ffffffffffffffff") != std::string::npos);
  CHECK(status("{}").find(", no, ") != std::string::npos);
  CHECK(status("x").ends_with("the answer is no status\n"));

  CHECK(run_against(R"({"deleted":"3"})", {"del", "k"}).out == "3\n");
  CHECK(run_against("{}", {"del", "k"}).out == "0\n");
  CHECK(run_against("nonsense", {"del", "k"}).exit == CliExit::failure);
}
