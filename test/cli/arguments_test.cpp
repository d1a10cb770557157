#include <set>

#include "base/utf8.hpp"
#include "catch.hpp"
#include "cli/data_flags.hpp"
#include "run_command.hpp"

using namespace whitewater::cli;
using whitewater::base::HostPort;
using whitewater::client::TlsSettings;
using namespace std::chrono_literals;

namespace {

Line command_of(const Words& arguments, const Environment& environment = {}) {
  const auto parsed = parse_line(command_table(), arguments, test_process(environment));
  if (const auto* text = std::get_if<CliText>(&parsed)) FAIL(text->text);
  return std::get<Line>(parsed);
}

// Of a line that is answered before anything is sent.
CliText text_of(const Words& arguments, Environment environment = {}) {
  ScriptedServer server({answer(200, "{}")});
  environment.emplace("WHITEWATER_ENDPOINTS", server.endpoint());
  const Run ran = run(arguments, environment);
  REQUIRE(server.connections() == 0);
  return {ran.exit != 0, ran.exit != 0 ? ran.err : ran.out, ran.exit};
}

std::vector<HostPort> addresses_of(const Line& command) {
  std::vector<HostPort> addresses;
  for (const auto& endpoint : command.target.endpoints) addresses.push_back(endpoint.address);
  return addresses;
}

}  // namespace

TEST_CASE("no flag of a command swallows the next one") {
  CHECK(command_of({"get", "a", "--user=", "--prefix"}).is_on("--prefix"));
  CHECK(put_request_of(command_of({"put", "--", "--user=", "--prefix"})).key() == "--user=");
  CHECK(text_of({"get", "a", "--limit", "--prefix"}).text.find("--limit: needs a value") != std::string::npos);
  CHECK(text_of({"watch", "a", "--user", "--prefix"}).text.find("--user: needs a value") != std::string::npos);
}

TEST_CASE("each command is taken apart") {
  auto command = command_of({"put", "greeting", "hello"});
  CHECK(command.command->name == "put");
  CHECK(put_request_of(command).key() == "greeting");
  CHECK(put_request_of(command).value() == "hello");
  CHECK(command.output == Output::simple);
  CHECK(command.target.timeout == 10s);
  CHECK(addresses_of(command) == std::vector<HostPort>{{"127.0.0.1", 8090}});

  command = command_of({"get", "k", "--prefix", "--rev", "7", "--limit", "3", "--keys-only", "--serializable"});
  CHECK(command.command->name == "get");
  CHECK(range_request_of(command).range_end() == "l");
  CHECK(range_request_of(command).revision() == 7);
  CHECK(range_request_of(command).limit() == 3);
  CHECK(range_request_of(command).keys_only());
  CHECK(range_request_of(command).serializable());
  CHECK_FALSE(range_request_of(command).count_only());

  CHECK(command_of({"del", "--prefix", "k"}).command->name == "del");
  CHECK(command_of({"members"}).output == Output::table);
  CHECK(command_of({"status"}).command->name == "status");
  CHECK(command_of({"doctor"}).command->name == "doctor");
  CHECK(command_of({"doctor", "--output", "json"}).output == Output::json);
  CHECK(command_of({"version"}).command->name == "version");
}

TEST_CASE("--members and --expect are checked against their bounds and their command") {
  CHECK(sent_by({"doctor"}) == "GET /whitewater/doctor ");
  CHECK(sent_by({"doctor", "--members", "64"}) == "GET /whitewater/doctor?members=64 ");
  CHECK(sent_by({"doctor", "--members", "1 "}) == "GET /whitewater/doctor?members=1 ");
  for (const char* wrong : {"0", "65", "many", "1.5"}) {
    CHECK(text_of({"doctor", "--members", wrong}).text.find("not a number from 1 to 64") != std::string::npos);
  }
  CHECK_FALSE(command_of({"get", "k"}).has("--expect"));
  CHECK(run_against(R"({"kvs":[{"key":"aw==","value":"dg=="}]})", {"get", "k", "--expect", ""}).exit == 1);
  CHECK(run_against(R"({"kvs":[{"key":"aw==","value":"dg=="}]})", {"get", "k", "--expect", "v", "--value-only"}).exit ==
        0);
  for (const char* other : {"--prefix", "--keys-only", "--count-only"}) {
    CHECK(text_of({"get", "k", "--expect", "v", other}).text.find("--expect: is for the value") != std::string::npos);
  }
}

TEST_CASE("values that look like flags, and empty ones, are kept") {
  CHECK(put_request_of(command_of({"put", "k", "-"})).value() == "-");
  CHECK(put_request_of(command_of({"put", "k", ""})).value().empty());
  CHECK(put_request_of(command_of({"put", "--", "k", "--prefix"})).value() == "--prefix");
  for (const char* value : {"-5", "- item", "-----BEGIN", "[a,b]"})
    CHECK(put_request_of(command_of({"put", "k", value})).value() == value);
  CHECK(range_request_of(command_of({"get", "--prefix", ""})).key() == std::string(1, '\0'));
}

TEST_CASE("endpoints come from the flag, else from the environment") {
  const Environment environment{{"WHITEWATER_ENDPOINTS", "a:1,b:2"}};
  CHECK(addresses_of(command_of({"get", "k"}, environment)) == std::vector<HostPort>{{"a", 1}, {"b", 2}});
  CHECK(addresses_of(command_of({"get", "k", "--endpoints", "http://c:3/,[::1]:4,d"}, environment)) ==
        std::vector<HostPort>{{"c", 3}, {"::1", 4}, {"d", 8090}});
  CHECK(addresses_of(command_of({"--endpoints", "e:5", "get", "k"})) == std::vector<HostPort>{{"e", 5}});
  CHECK(command_of({"get", "k"}, {{"WHITEWATER_ENDPOINTS", ""}}).target.endpoints.size() == 1);
  CHECK(text_of({"get", "k"}, {{"WHITEWATER_ENDPOINTS", "a:b:c"}}).text.find("WHITEWATER_ENDPOINTS: \"a:b:c\"") !=
        std::string::npos);
  CHECK(text_of({"get", "k", "--endpoints", ","}).is_error);
}

TEST_CASE("an endpoint has TLS if it says so, or if any setting of TLS is given") {
  const auto has_tls = [](std::vector<std::string> arguments, const Environment& environment = {}) {
    arguments.insert(arguments.begin(), {"get", "k"});
    std::string text;
    for (const auto& endpoint : command_of(arguments, environment).target.endpoints) text += endpoint.tls ? 'y' : 'n';
    return text;
  };
  const std::string mixed = "a:1,http://b:2,https://c:3/";
  CHECK(has_tls({"--endpoints", mixed}) == "nny");
  CHECK(has_tls({"--endpoints", mixed, "--cacert", "ca.pem"}) == "yny");
  CHECK(has_tls({"--endpoints", mixed, "--cert", "c.pem", "--key", "k.pem"}) == "yny");
  CHECK(has_tls({"--endpoints", mixed, "--tls-server-name", "ww"}) == "yny");
  CHECK(has_tls({"--endpoints", mixed, "--insecure-skip-tls-verify"}) == "yny");
  CHECK(has_tls({"--endpoints", mixed, "--insecure-skip-tls-verify=false"}) == "nny");
  CHECK(has_tls({}, {{"WHITEWATER_CACERT", "ca.pem"}}) == "y");
  CHECK(has_tls({}, {{"WHITEWATER_INSECURE_SKIP_TLS_VERIFY", "true"}}) == "y");
  CHECK(has_tls({}, {{"WHITEWATER_CACERT", ""}}) == "n");
  CHECK(addresses_of(command_of({"get", "k", "--endpoints", mixed})) ==
        std::vector<HostPort>{{"a", 1}, {"b", 2}, {"c", 3}});
}

TEST_CASE("what TLS needs comes from the flags, else from the environment, for every command") {
  const Environment environment{{"WHITEWATER_CACERT", "ca"},
                                {"WHITEWATER_CERT", "cert"},
                                {"WHITEWATER_KEY", "key"},
                                {"WHITEWATER_TLS_SERVER_NAME", "ww"},
                                {"WHITEWATER_INSECURE_SKIP_TLS_VERIFY", "true"}};
  const TlsSettings from_environment{"ca", "cert", "key", "ww", true};
  const std::vector<std::string> flags{
      "--cacert", "A", "--cert", "B", "--key", "C", "--tls-server-name", "d", "--insecure-skip-tls-verify=false"};
  const TlsSettings from_flags{"A", "B", "C", "d", false};
  const std::vector<std::vector<std::string>> lines{{"get", "k"}, {"watch", "k"}, {"lease", "list"},
                                                    {"members"},  {"lock", "n"},  {"txn"},
                                                    {"drain"},    {"doctor"},     {"member", "remove", "x"}};
  for (const auto& line : lines) {
    CAPTURE(line.front());
    CHECK(command_of(line, environment).target.endpoints.front().tls == from_environment);
    auto before = flags, behind = line;
    before.insert(before.end(), line.begin(), line.end());
    behind.insert(behind.end(), flags.begin(), flags.end());
    CHECK(command_of(before, environment).target.endpoints.front().tls == from_flags);
    CHECK(command_of(behind, environment).target.endpoints.front().tls == from_flags);
  }
  for (const char* command : {"get", "watch", "members", "lock"}) {
    const std::string help = text_of({command, "--help"}).text;
    for (const char* flag : {"--cacert", "--cert", "--key", "--tls-server-name", "--insecure-skip-tls-verify"}) {
      CHECK(help.find(flag) != std::string::npos);
    }
  }
}

TEST_CASE("settings of TLS that do not go together name their flag or variable") {
  const auto problem_of = [](std::vector<std::string> flags, const Environment& environment = {}) {
    flags.insert(flags.begin(), {"get", "k"});
    return text_of(flags, environment).text;
  };
  CHECK(problem_of({"--cert", "c"}).find("--cert: the private key of this certificate is missing") !=
        std::string::npos);
  CHECK(problem_of({"--key", "k"}).find("--key: the certificate of this key is missing") != std::string::npos);
  CHECK(problem_of({}, {{"WHITEWATER_KEY", "k"}}).find("WHITEWATER_KEY: the certificate") != std::string::npos);
  CHECK(problem_of({"--tls-server-name", "a b"}).find("neither a host name nor") != std::string::npos);
  CHECK(problem_of({}, {{"WHITEWATER_INSECURE_SKIP_TLS_VERIFY", "maybe"}}).find("\"maybe\" is not true or false") !=
        std::string::npos);
}

TEST_CASE("the form of output comes from the flag, else from the environment, else from the command") {
  CHECK(command_of({"get", "k"}, {{"WHITEWATER_OUTPUT", "json"}}).output == Output::json);
  CHECK(command_of({"get", "k", "--output=table"}, {{"WHITEWATER_OUTPUT", "json"}}).output == Output::table);
  CHECK(command_of({"members", "--output", "simple"}).output == Output::simple);
  CHECK(text_of({"get", "k", "--output", "xml"}).text.find("\"xml\" is not simple|table|json") != std::string::npos);
}

TEST_CASE("wrong lines are errors that say what to do") {
  const std::vector<std::vector<std::string>> wrong{{"put", "k"},
                                                    {"put"},
                                                    {"get"},
                                                    {"get", "a", "b"},
                                                    {"get", ""},
                                                    {"get", "k", "--rev", "x"},
                                                    {"get", "k", "--rev", "-1"},
                                                    {"get", "k", "--limit", "1e99"},
                                                    {"get", "k", "--timeout", "0"},
                                                    {"get", "k", "--timeout", "soon"},
                                                    {"get", "k", "--frobnicate"},
                                                    {"get", "k", "--keys-only", "--value-only"},
                                                    {"members", "x"}};
  for (const auto& arguments : wrong) {
    const auto text = text_of(arguments);
    INFO(arguments.front() << " " << text.text);
    CHECK(text.is_error);
    CHECK(text.text.find("Try: whitewater " + arguments.front() + " --help") != std::string::npos);
  }
}

TEST_CASE("an unknown command names the nearest one") {
  CHECK(text_of({"membres"}).text.find("unknown command \"membres\"; did you mean members?") != std::string::npos);
  CHECK(text_of({"gett", "k"}).text.find("did you mean get?") != std::string::npos);
  CHECK(text_of({"xyzzyxyzzy"}).is_error);
}

TEST_CASE("help is help, and no command is an error with the same text") {
  CHECK_FALSE(text_of({"--help"}).is_error);
  CHECK(text_of({"--help"}).text == command_table().overview);
  CHECK(text_of({}).is_error);
  CHECK(text_of({}).text == command_table().overview);
  for (const char* verb : {"put", "get", "del", "members", "status", "version"}) {
    const auto text = text_of({verb, "--help"});
    CHECK_FALSE(text.is_error);
    CHECK(text.text.find("--endpoints") != std::string::npos);
    CHECK(command_table().overview.find(verb) != std::string::npos);
  }
}

TEST_CASE("put, get and del take the flags of etcdctl") {
  auto command = command_of({"put", "k", "v", "--lease", "ff", "--prev-kv"});
  CHECK(put_request_of(command).lease() == 255);
  CHECK(put_request_of(command).prev_kv());
  CHECK(put_request_of(command_of({"put", "k", "--ignore-value", "--lease", "1"})).ignore_value());
  CHECK(put_request_of(command_of({"put", "k", "v", "--ignore-lease"})).ignore_lease());

  command = command_of({"get", "a", "b", "--range", "--order", "descend", "--sort-by", "MODIFY", "--consistency=s"});
  CHECK(range_request_of(command).range_end() == "b");
  CHECK(range_request_of(command).sort_order() == etcdserverpb::RangeRequest::DESCEND);
  CHECK(range_request_of(command).sort_target() == etcdserverpb::RangeRequest::MOD);
  CHECK(range_request_of(command).serializable());
  CHECK(command_of({"get", "", "--from-key", "--print-value-only"}).is_on("--value-only"));
  CHECK(command_of({"get", "k", "-w", "fields"}).output == Output::fields);
  CHECK(delete_request_of(command_of({"del", "a", "b", "--range", "--prev-kv"})).range_end() == "b");

  const std::vector<std::vector<std::string>> wrong{{"put", "k", "v", "--ignore-value"},
                                                    {"put", "k", "v", "--lease", "x"},
                                                    {"put", "k", "v", "--lease", "1", "--ignore-lease"},
                                                    {"get", "k", "--prefix", "--from-key"},
                                                    {"get", "a", "b", "--range", "--prefix"},
                                                    {"get", "k", "--order", "up"},
                                                    {"get", "k", "--sort-by", "size"},
                                                    {"get", "k", "--consistency", "x"},
                                                    {"get", "k", "-w", "table"},
                                                    {"get", "k", "-w", "json", "--output", "json"},
                                                    {"del", "a", "b"}};
  for (const auto& arguments : wrong) {
    const auto text = text_of(arguments);
    INFO(text.text);
    CHECK(text.is_error);
    CHECK(text.exit == 2);
  }
}

TEST_CASE("a flag behind the command's name replaces the same one before it") {
  CHECK(command_of({"--timeout", "1s", "get", "k", "--timeout", "2s"}).target.timeout == 2s);
  CHECK(addresses_of(command_of({"--endpoints", "a:1", "get", "k", "--endpoints", "b:2"})) ==
        std::vector<HostPort>{{"b", 2}});
}

TEST_CASE("every command words the same mistake in the same way") {
  for (const Words& line : {Words{"member", "add"}, {"lease", "grant"}, {"snapshot", "save"}, {"create-secret"}}) {
    const auto problem_with = [&](const Words& more) {
      Words words = line;
      words.insert(words.end(), more.begin(), more.end());
      return text_of(words).text;
    };
    CAPTURE(line.front());
    CHECK(problem_with({}).find(" is required\n") != std::string::npos);
    CHECK(problem_with({"1", "more"}).find("was not expected: more\n") != std::string::npos);
    CHECK(problem_with({"1", "--nope"}).find("there is no flag --nope;") != std::string::npos);
  }
  CHECK(text_of({"alarm", "x"}).text.find("alarm has the commands list and disarm\n") != std::string::npos);
  CHECK(text_of({"member"}).text.find("member has the commands list, add, remove and promote\n") != std::string::npos);
  CHECK(text_of({"scale"}).text.find("--to is required") != std::string::npos);
}

TEST_CASE("each row of the table has a name of its own, a summary, a help and a place in the overview") {
  std::set<std::string> names;
  for (const Command& command : command_table().commands) {
    CAPTURE(command.name);
    CHECK(names.insert(command.name).second);
    CHECK_FALSE(command.summary.empty());
    const auto blank = command.name.find(' ');
    Words line{command.name.substr(0, blank)};
    // The overview shows "compact" for both names.
    if (command.name != "compaction") CHECK(command_table().overview.find("\n  " + line[0] + " ") != std::string::npos);
    if (blank != std::string::npos) line.push_back(command.name.substr(blank + 1));
    line.emplace_back("--help");
    const CliText help = text_of(line);
    CHECK_FALSE(help.is_error);
    for (const Flag& flag : command.flags) CHECK(help.text.find(flag.name) != std::string::npos);
  }
}

TEST_CASE("every command takes a key as top prints it") {
  using whitewater::base::key_text;
  const std::string readable = "/caf\u00e9/\u8a2d\u5b9a: x/";
  CHECK(key_text(readable) == readable);
  std::string key = "\\x41\u202e";
  for (int byte = 0; byte < 256; ++byte) key += static_cast<char>(byte);
  const std::string printed = key_text(key);
  for (Words words : std::vector<Words>{{"get"},
                                        {"del"},
                                        {"watch"},
                                        {"top"},
                                        {"lock"},
                                        {"quota", "set"},
                                        {"quota", "remove"},
                                        {"role", "grant-permission", "r", "read"}}) {
    INFO(words.front());
    words.push_back(printed);
    CHECK(command_of(words).words.back() == printed);
    CHECK(command_of(words).note.find("--escaped") != std::string::npos);
    words.emplace_back("--escaped");
    CHECK(command_of(words).words.back() == key);
  }
  CHECK(command_of({"put", "--escaped", "\\x00", "\\x00"}).words == Words{std::string(1, '\0'), "\\x00"});
  CHECK(command_of({"get", "dev-disk-by\\x2duuid"}).note.empty());
  CHECK(text_of({"del", "--escaped", "a\\"}).text.find("a backslash is") != std::string::npos);
}
