// What etcd starts with must start a member: the translation, loaded as the options of `whitewater serve`.
#include <algorithm>

#include "catch.hpp"
#include "etcd/flags.hpp"
#include "etcd/translate.hpp"
#include "options/as_etcd.hpp"
#include "options/options.hpp"
#include "options/value.hpp"

namespace whitewater::etcd {
namespace {

using Words = std::vector<std::string>;
using Variables = std::map<std::string, std::string>;

struct Start {
  options::Options options;
  std::string warnings;
  std::string refusal;
};

Start start_with(const Words& flags, Variables environment = {}) {
  const Translation translation = translate(flags, environment);
  if (!translation.refusal.empty()) return {{}, {}, translation.refusal};
  options::OptionInputs inputs;
  inputs.arguments = {translation.arguments.begin() + 1, translation.arguments.end()};
  environment[options::as_etcd_variable] = "1";
  inputs.environment = std::move(environment);
  const options::LoadedOptions loaded = options::load_options(inputs);
  Start start{loaded.options, options::join_list(translation.warnings, "\n"), {}};
  for (const std::string& warning : loaded.warnings) start.warnings += options::in_etcd_terms(warning) + "\n";
  for (const std::string& error : loaded.errors) start.refusal += options::in_etcd_terms(error) + "\n";
  return start;
}

std::string value_in(const Start& start, std::string_view option) {
  return options::value_text(*std::ranges::find(options::option_table(), option, &options::OptionRow::name),
                             start.options);
}

struct Reading {
  Words flags;
  std::string option;
  std::string value;
  std::string warning;  // a part of it; empty: there is none
};

void check_readings(const std::vector<Reading>& readings) {
  for (const Reading& reading : readings) {
    const Start start = start_with(reading.flags);
    INFO(options::join_list(reading.flags, " ") << ": " << start.refusal << start.warnings);
    CHECK(start.refusal.empty());
    CHECK(value_in(start, reading.option) == reading.value);
    CHECK(start.warnings.empty() == reading.warning.empty());
    CHECK(start.warnings.find(reading.warning) != std::string::npos);
  }
}

TEST_CASE("a number that etcd takes is honoured, or brought into its range with a warning") {
  check_readings({
      {{"--heartbeat-interval=1000", "--election-timeout=10000"}, "request_timeout_ms", "25000", ""},
      {{"--heartbeat-interval=10000", "--election-timeout=50000"}, "request_timeout_ms", "105000", ""},
      {{"--heartbeat-interval=1", "--election-timeout=5"},
       "election_timeout_ms",
       "50",
       "--heartbeat-interval: 1 is raised"},
      {{"--max-request-bytes=33554432"}, "max_request_bytes", "10MiB", "--max-request-bytes: 33554432 is lowered"},
      {{"--max-request-bytes=100"}, "max_request_bytes", "1KiB", "is raised"},
      {{"--max-txn-ops=100000"}, "max_txn_ops", "32768", "is lowered"},
      {{"--max-txn-ops=0"}, "max_txn_ops", "1", "is raised"},
      {{"--max-txn-ops=0x100"}, "max_txn_ops", "256", ""},
      {{"--max-concurrent-streams=100000"}, "max_concurrent_streams", "32768", "is lowered"},
      {{"--max-concurrent-streams=4294967295"}, "max_concurrent_streams", "32768", ""},
      {{"--quota-backend-bytes=8_589_934_592"}, "quota_backend_bytes", "8GiB", ""},
      {{"--quota-backend-bytes=9223372036854775807"}, "quota_backend_bytes", "1024TiB", "is lowered"},
      {{"--auth-token-ttl=0"}, "auth_token_ttl", "300", ""},
      {{"--auth-token-ttl=999999999"}, "auth_token_ttl", "31536000", "is lowered"},
      {{"--bcrypt-cost=0"}, "bcrypt_cost", "10", "--bcrypt-cost: 0 is outside"},
      {{"--bcrypt-cost=12"}, "bcrypt_cost", "12", ""},
      {{"--warning-unary-request-duration=2s"}, "slow_request_ms", "2000", ""},
      {{"--warning-unary-request-duration=2s", "--warning-apply-duration=500ms"}, "slow_request_ms", "500", ""},
      {{"--warning-unary-request-duration=0"}, "slow_request_ms", "100", ""},
      {{"--warning-apply-duration=soon"}, "slow_request_ms", "100", "is ignored"},
      {{"--watch-progress-notify-interval=-1s"}, "watch_progress_interval_ms", "600000", ""},
      {{"--watch-progress-notify-interval=100h"}, "watch_progress_interval_ms", "86400000", "is lowered"},
  });
}

TEST_CASE("a retention that etcd misreads compacts nothing") {
  const std::string option = "auto_compaction_retention";
  const std::string by_revision = "--auto-compaction-mode=revision";
  check_readings({
      {{by_revision, "--auto-compaction-retention=5m"}, option, "0", "nothing is compacted"},
      {{by_revision, "--auto-compaction-retention=0s"}, option, "0", ""},
      {{by_revision, "--auto-compaction-retention=1000000"}, option, "1000000", ""},
      {{"--auto-compaction-retention=1000000"}, option, "0", "nothing is compacted"},
      {{"--auto-compaction-retention=-1h"}, option, "0", "nothing is compacted"},
      {{"--auto-compaction-retention=100000"}, option, "100000", ""},
      {{"--auto-compaction-retention=5us"}, option, "1ms", "is raised"},
  });
}

TEST_CASE("broken cipher suites are left out, and never make room for others") {
  const std::string good = "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256";
  const std::string broken = "TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA";
  check_readings({
      {{"--cipher-suites=" + good + "," + broken}, "cipher_suites", good, broken + " is left out"},
      {{"--cipher-suites=" + broken}, "tls_min_version", "TLS1.3", "clients need TLS 1.3"},
      {{"--cipher-suites=TLS_AES_128_GCM_SHA256"}, "tls_min_version", "TLS1.3", "clients need TLS 1.3"},
      {{"--tls-min-version=TLS1.3"}, "tls_min_version", "TLS1.3", ""},
  });
  CHECK_FALSE(start_with({"--cipher-suites=" + broken, "--tls-max-version=TLS1.2"}).refusal.empty());
}

TEST_CASE("what etcd passes over is named, and stops no start") {
  check_readings({
      {{"--auth-token=simple,ttl=5m"}, "auth_token", "simple", "--auth-token: ttl has no effect"},
      {{"--auth-token=jwt,sign-method=HS256,ttl=,a=b"}, "auth_token", "jwt,sign-method=HS256", "a has no effect"},
      {{"--enable-v2"}, "name", "default", "clients get 404"},
      {{"--enable-v2=false", "--"}, "name", "default", ""},
      {{"-v", "--peer-election-timeout=500", "--name=a"}, "name", "a", "etcd ignores it too"},
      {{"--log-level=warning"}, "log_level", "warn", ""},
      {{"--log-level=trace"}, "log_level", "info", "--log-level: trace"},
      {{"--log-outputs=file:///var/log/etcd.log"}, "log_outputs", "/var/log/etcd.log", ""},
  });
  CHECK(start_with({"--config=etcd.yml"}).refusal.ends_with("did you mean config-file?"));
}

TEST_CASE("the checks for corruption ask for a comparison at the start, or shorten the scrub's interval") {
  const std::string interval = "scrub_interval_ms";
  const std::string usual = value_in(start_with({}), interval);
  const std::string often = "--compact-hash-check-time=2m";
  check_readings({
      {{}, "initial_check", "false", ""},
      {{"--experimental-initial-corrupt-check"}, "initial_check", "true", ""},
      {{"--feature-gates=InitialCorruptCheck=true"}, "initial_check", "true", ""},
      {{"--feature-gates=InitialCorruptCheck=false"}, "initial_check", "false", ""},
      {{"--feature-gates=LeaseCheckpoint=true, InitialCorruptCheck = true"},
       "initial_check",
       "true",
       "LeaseCheckpoint"},
      {{"--feature-gates=InitialCorruptCheck"}, "initial_check", "false", "no effect here: InitialCorruptCheck"},
      {{"--experimental-corrupt-check-time=240m"}, interval, "14400000", ""},
      {{"--corrupt-check-time=23h59m59s"}, interval, "86399000", ""},
      {{"--corrupt-check-time=24h1s"}, interval, usual, ""},
      {{"--corrupt-check-time=0s"}, interval, usual, ""},
      {{"--corrupt-check-time=5ms"}, interval, "1000", "is raised"},
      {{"--corrupt-check-time=soon"}, interval, usual, "is no duration"},
      {{often}, interval, usual, ""},
      {{"--compact-hash-check-enabled"}, interval, usual, ""},
      {{often, "--experimental-compact-hash-check-enabled", "--corrupt-check-time=1h"}, interval, "120000", ""},
      {{often, "--feature-gates=CompactHashCheck=true"}, interval, "120000", ""},
      {{often, "--compact-hash-check-enabled", "--corrupt-check-time=1m"}, interval, "60000", ""},
  });
}

TEST_CASE("TLS flags are dropped only where no URL has TLS") {
  check_readings({
      {{"--client-cert-auth", "--cert-file=gone"}, "cert_file", "", "no effect: --cert-file, --client-cert-auth"},
      {{"--peer-cert-file=a", "--peer-key-file=b"}, "peer_cert_file", "", "no URL for members has TLS"},
      {{"--peer-cert-file=a", "--peer-key-file=b", "--peer-trusted-ca-file=c"}, "peer_cert_file", "a", ""},
  });
  const Words guard = {"--cert-file=a", "--key-file=b", "--trusted-ca-file=ca"};
  for (const std::string flag : {"client", "client-http", "metrics"}) {
    Words flags = guard;
    flags.push_back("--listen-" + flag + "-urls=https://127.0.0.1:1");
    CHECK(start_with(flags).options.trusted_ca_file == Words{"ca"});
  }
  CHECK(start_with(guard, {{"WHITEWATER_LISTEN_METRICS", "https://127.0.0.1:1"}}).options.trusted_ca_file ==
        Words{"ca"});
  for (const std::string flag :
       {"--listen-peer-urls=", "--initial-advertise-peer-urls=", "--initial-cluster=default="}) {
    CHECK_FALSE(start_with({flag + "https://127.0.0.1:1", "--peer-client-cert-auth"}).refusal.empty());
  }
}

TEST_CASE("0.0.0.0 is every address of both families, as in Go") {
  check_readings({
      {{"--listen-client-urls=http://0.0.0.0:2379"}, "listen_client", "http://[::]:2379", ""},
      {{"--listen-peer-urls=http://0.0.0.0:2380/"}, "listen", "http://[::]:2380", ""},
      {{"--listen-metrics-urls=http://0.0.0.0:1,http://[::]:1"}, "listen_metrics", "http://[::]:1", ""},
      {{"--listen-metrics-urls=http://0.0.0.0:1,http://[::1]:1"},
       "listen_metrics",
       "http://0.0.0.0:1,http://[::1]:1",
       ""},
      {{"--listen-metrics-urls=http://10.0.0.0:1,unix://0.0.0.0:1"},
       "listen_metrics",
       "http://10.0.0.0:1,unix://0.0.0.0:1",
       ""},
  });
}

TEST_CASE("a member alone starts with port 0, as test suites give it") {
  const std::string url = "http://127.0.0.1:0";
  check_readings({
      {{"--listen-peer-urls=" + url}, "advertise", "localhost:2380", ""},
      {{"--listen-client-urls=" + url, "--advertise-client-urls=" + url}, "advertise_client_urls", "", "port 0"},
      {{"--listen-peer-urls=" + url, "--initial-advertise-peer-urls=" + url, "--initial-cluster=default=" + url},
       "bootstrap_single",
       "true",
       "port 0"},
  });
  CHECK_FALSE(start_with({"--initial-advertise-peer-urls=" + url, "--initial-cluster=b=http://b:1,default=" + url})
                  .refusal.empty());
}

TEST_CASE("a name that members cannot use is refused with the rule") {
  CHECK(start_with({"--name=etcd@1"}).refusal.starts_with("--initial-cluster: the name \"etcd@1\" may hold only"));
}

TEST_CASE("a discovery flag needs a member's data, and never leads to a new cluster") {
  const Translation translation = translate({"--discovery=http://example.org"}, {});
  CHECK(translation.refusal_without_data.starts_with("--discovery is not supported: "));
  const Start start = start_with({"--discovery=http://example.org"});
  CHECK(start.options.join_only);
  CHECK_FALSE(start.options.bootstrap_single);
}

TEST_CASE("SRV records name the founders of a member without data") {
  const std::string srv = "--discovery-srv=example.org";
  const std::string url = "--initial-advertise-peer-urls=http://a.example.org:2380";
  check_readings({
      {{srv, url}, "service_name", "example.org.", ""},
      {{srv, url}, "service_port_name", "etcd-server", ""},
      {{srv, url}, "srv_lists_founders", "true", ""},
      {{srv, url}, "bootstrap_single", "false", ""},
      {{srv, url}, "join_only", "false", ""},
      {{srv, url, "--initial-cluster-state=existing"}, "join_only", "true", ""},
  });
  const Start with_tls =
      start_with({srv, "--discovery-srv-name=blue", "--peer-auto-tls", "--listen-peer-urls=https://127.0.0.1:2380",
                  "--initial-advertise-peer-urls=https://a.example.org:2380"});
  CHECK(with_tls.options.service_port_name == "etcd-server-ssl-blue");
  CHECK(start_with({srv}).refusal.starts_with("--discovery-srv needs --initial-advertise-peer-urls"));
  CHECK(start_with({srv, url, "--initial-cluster=default=http://a.example.org:2380"})
            .refusal.ends_with("leave one of them out"));
  CHECK(start_with({"--discovery-srv=http://example.org", url}).refusal.ends_with("such as example.com"));
  CHECK(start_with({srv, url, "--discovery-srv-name=a.b"}).refusal.starts_with("--discovery-srv-name: "));
}

TEST_CASE("a member with data asks for no SRV record and founds no cluster") {
  const auto of_member = [](const std::string&, const std::string&) {
    FoundData data;
    data.has_been_member = true;
    return data;
  };
  const Translation translation = translate({"--discovery-srv=example.org"}, {}, {}, of_member);
  CHECK(translation.refusal.empty());
  CHECK(std::ranges::count(translation.arguments, "--join-only=true") == 1);
  CHECK(std::ranges::count(translation.arguments, "--discovery=dns") == 0);
}

TEST_CASE("the limit of requests is lowered to what the memory allows") {
  const Start start = start_with({"--max-request-bytes=10485760"}, {{"WHITEWATER_MEMORY_BYTES", "192MiB"}});
  CHECK(start.refusal.empty());
  CHECK(value_in(start, "max_request_bytes") == "4MiB");
  CHECK(start.warnings.starts_with("--max-request-bytes: the limit is 4MiB, because 10MiB needs 480MiB"));
}

TEST_CASE("a variable of whitewater counts, or is named") {
  CHECK(start_with({}, {{"WHITEWATER_SHUTDOWN_TIMEOUT_MS", "30s"}}).options.shutdown_timeout_ms == 30'000);
  CHECK(start_with({}, {{"WHITEWATER_DATA_DIR", "/d"}}).warnings.starts_with("WHITEWATER_DATA_DIR has no effect"));
  CHECK(start_with({}, {{"WHITEWATER_ZONE", "a"}, {"POD_NAME", "b"}}).warnings.empty());
}

TEST_CASE("every option is named as a flag that etcd has, or as a variable") {
  for (const options::OptionRow& row : options::option_table()) {
    const std::string name = options::in_etcd_terms(options::flag_of(row));
    const Flag* namesake = find_flag(options::flag_of(row).substr(2));
    INFO(row.name << " is " << name);
    if (name == row.environment) {
      CHECK((namesake == nullptr || namesake->effect == Effect::refused));
    } else {
      CHECK(find_flag(name.substr(2, name.find('=') - 2)) != nullptr);
    }
  }
  CHECK(start_with({"--heartbeat-interval=600", "--election-timeout=1000"}).refusal ==
        "--heartbeat-interval: 600 must be less than half of --election-timeout (1000)\n");
  CHECK(options::in_etcd_terms("listen: correct --advertise (WHITEWATER_ADVERTISE), or set peer_secret_file.") ==
        "--listen-peer-urls: correct --initial-advertise-peer-urls, or set WHITEWATER_PEER_SECRET_FILE.");
  const std::string others =
      "peers listen at /etc/cert_file and cert_file.pem; run `whitewater doctor --peer-secret-file F`";
  CHECK(options::in_etcd_terms(others) == others);
}

}  // namespace
}  // namespace whitewater::etcd
