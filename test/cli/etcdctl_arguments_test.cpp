#include "catch.hpp"
#include "run_command.hpp"

using namespace whitewater::cli;

namespace {

Line line_of(const Words& arguments) { return std::get<Line>(parse_line(command_table(), arguments, test_process())); }

int wrong_code(const Words& arguments) {
  const Exchange ran = run_against("{}", arguments);
  return ran.request.empty() && ran.err.find("\nTry: whitewater ") != std::string::npos ? ran.exit : 0;
}

}  // namespace

TEST_CASE("the commands of etcdctl are taken apart") {
  const Words watch{"watch", "a", "b", "--rev", "7", "--prev-kv", "--", "sh", "-c", "x"};
  CHECK(
      run_against(R"({"result":{"canceled":true}})", watch).request ==
      R"(POST /v3/watch {"create_request":{"key":"YQ==","range_end":"Yg==","start_revision":"7","progress_notify":true,"prev_kv":true}})");
  CHECK(line_of(watch).child == Words{"sh", "-c", "x"});

  CHECK(line_of({"--endpoints", "watch:1", "txn", "-i"}).is_on("--interactive"));
  CHECK(sent_by({"compact", "5", "--physical"}) == R"(POST /v3/kv/compaction {"revision":"5","physical":true})");
  CHECK(sent_by({"compaction", "--", "-5"}) == R"(POST /v3/kv/compaction {"revision":"-5"})");
  CHECK(line_of({"alarm", "disarm"}).command->name == "alarm disarm");
  CHECK(sent_by({"lease", "grant", "60"}) == R"(POST /v3/lease/grant {"TTL":"60"})");
  CHECK(sent_by({"lease", "timetolive", "ff", "--keys"}) == R"(POST /v3/lease/timetolive {"ID":"255","keys":true})");
  CHECK(line_of({"lease", "keep-alive", "--once", "ff"}).is_on("--once"));
  CHECK(line_of({"lease", "list", "-w", "json"}).output == Output::etcd_json);
  CHECK(line_of({"put", "watch", "--", "-5"}).command->name == "put");
}

TEST_CASE("a wrong line has the exit code that etcdctl gives it") {
  for (const Words& line : {Words{"watch"},
                            {"watch", "a", "--"},
                            {"watch", "a", "b", "--prefix"},
                            {"txn", "x"},
                            {"compaction"},
                            {"compaction", "1", "2"},
                            {"lease", "grant"},
                            {"lease", "grant", "x"},
                            {"lease", "revoke", "zz"},
                            {"alarm", "list", "x"}}) {
    INFO(line.front());
    CHECK(wrong_code(line) == 128);
  }
  CHECK(wrong_code({"compaction", "x"}) == 1);
  CHECK(wrong_code({"txn", "--nope"}) == 1);
  CHECK(wrong_code({"lease", "list", "-w", "table"}) == 4);
}

TEST_CASE("each command has a help with an example") {
  for (const Words& line : {Words{"watch"},
                            {"txn"},
                            {"compact"},
                            {"compaction"},
                            {"alarm", "list"},
                            {"alarm", "disarm"},
                            {"lease", "grant"},
                            {"lease", "revoke"},
                            {"lease", "timetolive"},
                            {"lease", "list"},
                            {"lease", "keep-alive"},
                            {"lock"},
                            {"elect"}}) {
    Words with_help = line;
    with_help.emplace_back("--help");
    const auto parsed = parse_line(command_table(), with_help, {});
    const auto* text = std::get_if<CliText>(&parsed);
    REQUIRE(text != nullptr);
    CHECK_FALSE(text->is_error);
    CHECK(text->text.find("Example") != std::string::npos);
    CHECK(text->text.find("  whitewater " + line.front()) != std::string::npos);
  }
  for (const char* name : {"watch", "txn", "compact", "alarm", "lease", "lock", "elect"}) {
    CHECK(command_table().overview.find(std::string("  ") + name + " ") != std::string::npos);
  }
  const auto group = parse_line(command_table(), {"lease"}, {});
  CHECK(std::get<CliText>(group).text.find("keep-alive") != std::string::npos);
}
