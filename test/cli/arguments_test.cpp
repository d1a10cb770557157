#include "cli/arguments.hpp"

#include "catch.hpp"

using namespace whitewater::cli;
using whitewater::base::HostPort;
using namespace std::chrono_literals;

namespace {

using Environment = std::map<std::string, std::string>;

CliCommand command_of(const std::vector<std::string>& arguments, const Environment& environment = {}) {
  const auto parsed = parse_cli(arguments, environment);
  if (const auto* text = std::get_if<CliText>(&parsed)) FAIL(text->text);
  return std::get<CliCommand>(parsed);
}

CliText text_of(const std::vector<std::string>& arguments, const Environment& environment = {}) {
  const auto parsed = parse_cli(arguments, environment);
  REQUIRE(std::holds_alternative<CliText>(parsed));
  return std::get<CliText>(parsed);
}

std::vector<HostPort> addresses_of(const CliCommand& command) {
  std::vector<HostPort> addresses;
  for (const auto& endpoint : command.endpoints) addresses.push_back(endpoint.address);
  return addresses;
}

}  // namespace

TEST_CASE("no flag of a command swallows the next one") {
  CHECK(command_of({"get", "a", "--user=", "--prefix"}).prefix);
  CHECK(command_of({"put", "--", "--user=", "--prefix"}).key == "--user=");
  CHECK(text_of({"get", "a", "--limit", "--prefix"}).text.find("--limit: needs a value") != std::string::npos);
  CHECK(text_of({"watch", "a", "--user", "--prefix"}).text.find("--user: needs a value") != std::string::npos);
}

TEST_CASE("each command is taken apart") {
  auto command = command_of({"put", "greeting", "hello"});
  CHECK(command.verb == CliVerb::put);
  CHECK(command.key == "greeting");
  CHECK(command.value == "hello");
  CHECK(command.output == CliOutput::simple);
  CHECK(command.timeout == 10s);
  CHECK(addresses_of(command) == std::vector<HostPort>{{"127.0.0.1", 8090}});

  command = command_of({"get", "k", "--prefix", "--rev", "7", "--limit", "3", "--keys-only", "--serializable"});
  CHECK(command.verb == CliVerb::get);
  CHECK(command.prefix);
  CHECK(command.revision == 7);
  CHECK(command.limit == 3);
  CHECK(command.keys_only);
  CHECK(command.serializable);
  CHECK_FALSE(command.count_only);

  CHECK(command_of({"del", "--prefix", "k"}).verb == CliVerb::del);
  CHECK(command_of({"members"}).output == CliOutput::table);
  CHECK(command_of({"status"}).verb == CliVerb::status);
  CHECK(command_of({"doctor"}).verb == CliVerb::doctor);
  CHECK(command_of({"doctor", "--output", "json"}).output == CliOutput::json);
  CHECK(command_of({"version"}).verb == CliVerb::version);
}

TEST_CASE("--members and --expect are checked against their bounds and their command") {
  CHECK(command_of({"doctor"}).members_wanted == 0);
  CHECK(command_of({"doctor", "--members", "64"}).members_wanted == 64);
  CHECK(command_of({"doctor", "--members", "1 "}).members_wanted == 1);
  for (const char* wrong : {"0", "65", "many", "1.5"}) {
    CHECK(text_of({"doctor", "--members", wrong}).text.find("not a number from 1 to 64") != std::string::npos);
  }
  CHECK_FALSE(command_of({"get", "k"}).value_expected);
  CHECK(command_of({"get", "k", "--expect", ""}).value_expected == "");
  CHECK(command_of({"get", "k", "--expect", "v", "--value-only"}).value_expected == "v");
  for (const char* other : {"--prefix", "--keys-only", "--count-only"}) {
    CHECK(text_of({"get", "k", "--expect", "v", other}).text.find("--expect: is for the value") != std::string::npos);
  }
}

TEST_CASE("values that look like flags, and empty ones, are kept") {
  CHECK(command_of({"put", "k", "-"}).value == "-");
  CHECK(command_of({"put", "k", ""}).value.empty());
  CHECK(command_of({"put", "--", "k", "--prefix"}).value == "--prefix");
  CHECK(command_of({"get", "--prefix", ""}).key == std::string(1, '\0'));
}

TEST_CASE("endpoints come from the flag, else from the environment") {
  const Environment environment{{"WHITEWATER_ENDPOINTS", "a:1,b:2"}};
  CHECK(addresses_of(command_of({"get", "k"}, environment)) == std::vector<HostPort>{{"a", 1}, {"b", 2}});
  CHECK(addresses_of(command_of({"get", "k", "--endpoints", "http://c:3/,[::1]:4,d"}, environment)) ==
        std::vector<HostPort>{{"c", 3}, {"::1", 4}, {"d", 8090}});
  CHECK(addresses_of(command_of({"--endpoints", "e:5", "get", "k"})) == std::vector<HostPort>{{"e", 5}});
  CHECK(command_of({"get", "k"}, {{"WHITEWATER_ENDPOINTS", ""}}).endpoints.size() == 1);
  CHECK(text_of({"get", "k"}, {{"WHITEWATER_ENDPOINTS", "a:b:c"}}).text.find("WHITEWATER_ENDPOINTS: \"a:b:c\"") !=
        std::string::npos);
  CHECK(text_of({"get", "k", "--endpoints", ","}).is_error);
}

TEST_CASE("an endpoint has TLS if it says so, or if any setting of TLS is given") {
  const auto has_tls = [](std::vector<std::string> arguments, const Environment& environment = {}) {
    arguments.insert(arguments.begin(), {"get", "k"});
    std::string text;
    for (const auto& endpoint : command_of(arguments, environment).endpoints) text += endpoint.tls ? 'y' : 'n';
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
    CHECK(command_of(line, environment).endpoints.front().tls == from_environment);
    auto before = flags, behind = line;
    before.insert(before.end(), line.begin(), line.end());
    behind.insert(behind.end(), flags.begin(), flags.end());
    CHECK(command_of(before, environment).endpoints.front().tls == from_flags);
    CHECK(command_of(behind, environment).endpoints.front().tls == from_flags);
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
  CHECK(command_of({"get", "k"}, {{"WHITEWATER_OUTPUT", "json"}}).output == CliOutput::json);
  CHECK(command_of({"get", "k", "--output=table"}, {{"WHITEWATER_OUTPUT", "json"}}).output == CliOutput::table);
  CHECK(command_of({"members", "--output", "simple"}).output == CliOutput::simple);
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
  CHECK(text_of({"--help"}).text == cli_help());
  CHECK(text_of({}).is_error);
  CHECK(text_of({}).text == cli_help());
  for (const char* verb : {"put", "get", "del", "members", "status", "version"}) {
    const auto text = text_of({verb, "--help"});
    CHECK_FALSE(text.is_error);
    CHECK(text.text.find("--endpoints") != std::string::npos);
    CHECK(cli_help().find(verb) != std::string::npos);
  }
}

TEST_CASE("put, get and del take the flags of etcdctl") {
  auto command = command_of({"put", "k", "v", "--lease", "ff", "--prev-kv"});
  CHECK(command.lease == 255);
  CHECK(command.prev_kv);
  CHECK(command_of({"put", "k", "--ignore-value", "--lease", "1"}).ignore_value);
  CHECK(command_of({"put", "k", "v", "--ignore-lease"}).ignore_lease);

  command = command_of({"get", "a", "b", "--range", "--order", "descend", "--sort-by", "MODIFY", "--consistency=s"});
  CHECK(command.range_end == "b");
  CHECK(command.sort_order == "descend");
  CHECK(command.sort_by == "modify");
  CHECK(command.serializable);
  CHECK(command_of({"get", "", "--from-key", "--print-value-only"}).values_only);
  CHECK(command_of({"get", "k", "-w", "fields"}).output == CliOutput::fields);
  CHECK(command_of({"del", "a", "b", "--range", "--prev-kv"}).range_end == "b");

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
