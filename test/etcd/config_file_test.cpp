// etcd's configuration file, as people and tools write it.
#include <tuple>

#include "catch.hpp"
#include "etcd/translate.hpp"
#include "options/value.hpp"

namespace whitewater::etcd {
namespace {

Translation with_file(const std::string& text, std::vector<std::string> flags = {}) {
  flags.emplace_back("--config-file=etcd.yml");
  return translate(flags, {}, [&](const std::string&) { return ConfigFile{text, ""}; });
}

TEST_CASE("a file means what the same flags mean") {
  const Translation file = with_file(R"(# a comment
name: 'a'
Data-Dir: /d
wal-dir:
initial-cluster: ~
election-timeout: 2000
listen-client-urls: https://10.0.0.1:2379
cipher-suites: [A, B]
log-outputs:
  - stdout
proxy: 'off'
force-new-cluster: no
experimental-watch-progress-notify-interval: 5000000000
client-transport-security:
  cert-file: c
  key-file: k
  client-cert-auth: True
  trusted-ca-file: &ca ca
  allowed-hostname: [app]
  allowed-cn: []
peer-transport-security:
  cert-file: pc
  key-file: pk
  client-cert-file: dc
  client-key-file: dk
  trusted-ca-file: *ca
  allowed-cn: [x, y]
socket-options: {reuse-address: true}
)");
  const Translation flags =
      translate({"--name=a", "--data-dir=/d", "--election-timeout=2000", "--listen-client-urls=https://10.0.0.1:2379",
                 "--cipher-suites=A,B", "--log-outputs=stdout", "--watch-progress-notify-interval=5s", "--cert-file=c",
                 "--key-file=k", "--client-cert-auth", "--trusted-ca-file=ca", "--client-cert-allowed-hostname=app",
                 "--peer-cert-file=pc", "--peer-key-file=pk", "--peer-client-cert-file=dc", "--peer-client-key-file=dk",
                 "--peer-trusted-ca-file=ca", "--peer-cert-allowed-cn=x,y", "--force-new-cluster=false"},
                {});
  CHECK(file.refusal.empty());
  CHECK(file.warnings.empty());
  CHECK(file.arguments == flags.arguments);
}

TEST_CASE("a file is read with any line ends, and in the encodings that editors save") {
  for (const std::string end : {"\n", "\r\n", "\r", "\u0085", "\u2028"}) {
    const Translation file =
        with_file(options::join_list({"\ufeff# first", "---", "data-dir: /d", "name: a", ""}, end));
    CHECK(file.data_dir == "/d");
    CHECK(file.warnings.empty());
  }
  std::string utf16 = "\xff\xfe";
  for (const char c : std::string("# first\rdata-dir: /d\r")) utf16 += {c, '\0'};
  CHECK(with_file(utf16).data_dir == "/d");
}

TEST_CASE("what etcd drops from a file in silence is dropped with a warning") {
  const std::tuple<std::string, std::string, std::string> cases[] = {
      {"# name: a\n", "default.etcd", "holds no setting"},
      {"name: a\n---\nname: b", "a.etcd", "nothing after a further `---` counts"},
      {"name: a\nname: b", "b.etcd", ":2: name: was given another value"}};
  for (const auto& [text, data_dir, warning] : cases) {
    const Translation file = with_file(text);
    CHECK(file.refusal.empty());
    CHECK(file.data_dir == data_dir);
    CHECK(file.warnings.at(0).find(warning) != std::string::npos);
  }
}

TEST_CASE("a file that a tool has written from etcd's own structure is read") {
  const Translation file = with_file(R"(name: a
pre-vote: y
discovery-config: {endpoints: null, secure: {cert: "", insecure-transport: true}, auth: {username: ""}}
client-transport-security: {skip-client-san-verification: true}
)");
  CHECK(file.refusal.empty());
  CHECK(file.warnings.empty());
}

TEST_CASE("flags beside a file are dropped as in etcd, but never a guard") {
  const Translation dropped = with_file("data-dir: /d", {"--data-dir=/other", "--client-cert-auth=false"});
  CHECK(dropped.refusal.empty());
  CHECK(dropped.data_dir == "/d");
  CHECK(dropped.warnings == std::vector<std::string>{"only etcd.yml counts, not --data-dir"});
  CHECK(with_file("name: a", {"--trusted-ca-file=ca"}).refusal.starts_with("--trusted-ca-file would be lost"));
}

TEST_CASE("what may be a misspelt guard is refused with its line") {
  const std::pair<std::string, std::string> cases[] = {
      {"name: a\nclient-transport-securty:\n  client-cert-auth: true",
       ":2: client-transport-securty: etcd has no such"},
      {"client-transport-security:\n  client-cert-aut: true", ":2: client-cert-aut: no such setting"},
      {"client-transport-security:\n  allowed-cn: [a]", ":2: allowed-cn: is not supported for clients"},
      {"peer-transport-security:\n  client-cert-auth: ture", ":2: client-cert-auth: \"ture\" is not true or false"},
      {"client-transport-security: true", ":1: lines of the form"},
      {"cipher-suites: [A]\ncipher-suites: [B]", ":2: cipher-suites: was given another value"},
      {"name: [[a]]", ":1: name: takes one value"},
      {"\n", "the file is empty"},
      {"name=a", ":1: lines of the form"},
      {"name: [a", "not valid YAML"},
      {std::string(100'000, '['), "not valid YAML"},
      {"cors: https://a", "--cors is not supported"}};
  for (const auto& [text, refusal] : cases) {
    const std::string found = with_file(text).refusal;
    INFO(found);
    CHECK(found.find(refusal) != std::string::npos);
  }
  CHECK(with_file("data_dir: /d").warnings.at(0) ==
        "etcd.yml:1: data_dir: unknown key, ignored; did you mean data-dir?");
  const auto missing = [](const std::string&) { return ConfigFile{"", "no such file"}; };
  CHECK(translate({}, {{"ETCD_CONFIG_FILE", "a"}}, missing).refusal == "--config-file a: no such file");
}

}  // namespace
}  // namespace whitewater::etcd
