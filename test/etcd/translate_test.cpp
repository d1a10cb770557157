// etcd's command lines, and what `whitewater serve` is told instead.
#include "etcd/translate.hpp"

#include <algorithm>

#include "catch.hpp"

namespace whitewater::etcd {
namespace {

bool has(const Translation& translation, const std::string& argument) {
  return std::ranges::find(translation.arguments, argument) != translation.arguments.end();
}

TEST_CASE("etcd without flags is one member on localhost") {
  const Translation translation = translate({}, {});
  CHECK(translation.refusal.empty());
  CHECK(translation.arguments.front() == "serve");
  for (const std::string argument :
       {"--name=default", "--data-dir=default.etcd", "--listen=http://localhost:2380",
        "--listen-client=http://localhost:2379", "--peers=default=localhost:2380", "--bootstrap-single=true"}) {
    INFO(argument);
    CHECK(has(translation, argument));
  }
}

TEST_CASE("a member of three is told of the others, in both forms of a flag") {
  const Translation translation =
      translate({"--name=b", "--data-dir", "/tmp/b", "--listen-peer-urls=http://127.0.0.2:2380/", "-listen-client-urls",
                 "http://127.0.0.2:2379,http://127.0.0.3:2379", "--initial-advertise-peer-urls=http://127.0.0.2:2380",
                 "--initial-cluster=a=http://127.0.0.1:2380,b=http://127.0.0.2:2380,c=http://127.0.0.3:2380",
                 "--initial-cluster-token=t", "--initial-cluster-state=new", "--strict-reconfig-check=false",
                 "--pre-vote", "--heartbeat-interval=50"},
                {});
  CHECK(translation.refusal.empty());
  CHECK(translation.warnings.empty());
  for (const std::string argument : {"--name=b", "--data-dir=/tmp/b", "--listen=http://127.0.0.2:2380",
                                     "--listen-client=http://127.0.0.2:2379,http://127.0.0.3:2379",
                                     "--peers=a=127.0.0.1:2380,b=127.0.0.2:2380,c=127.0.0.3:2380",
                                     "--bootstrap-expect=3", "--bootstrap-token=t", "--heartbeat-interval-ms=50"}) {
    INFO(argument);
    CHECK(has(translation, argument));
  }
}

TEST_CASE("a flag outweighs its variable") {
  const std::map<std::string, std::string> environment{{"ETCD_NAME", "x"}, {"ETCD_DATA_DIR", "/d"}};
  CHECK(has(translate({}, environment), "--name=x"));
  CHECK(has(translate({"--name=y"}, environment), "--name=y"));
  CHECK(has(translate({"--name=y"}, environment), "--data-dir=/d"));
}

TEST_CASE("the quota and the automatic compaction are taken over as they are") {
  const Translation translation = translate(
      {"--quota-backend-bytes=8589934592", "--auto-compaction-mode=periodic", "--auto-compaction-retention=1h30m"}, {});
  CHECK(translation.warnings.empty());
  for (const std::string argument :
       {"--quota-backend-bytes=8589934592", "--auto-compaction-mode=periodic", "--auto-compaction-retention=1h30m"}) {
    INFO(argument);
    CHECK(has(translation, argument));
  }
  const auto has_quota = [](const std::string& value) {
    const auto arguments = translate({"--quota-backend-bytes=" + value}, {}).arguments;
    return std::ranges::any_of(arguments, [](const std::string& one) { return one.starts_with("--quota"); });
  };
  CHECK(has_quota("1"));
  CHECK_FALSE(has_quota("0"));
  CHECK_FALSE(has_quota("-1"));
}

TEST_CASE("a flag that was an experiment is known by both names") {
  CHECK(has(translate({"--watch-progress-notify-interval=1m30s"}, {}), "--watch-progress-interval-ms=90000"));
  CHECK(has(translate({"--experimental-watch-progress-notify-interval", "500ms"}, {}),
            "--watch-progress-interval-ms=500"));
  CHECK(has(translate({}, {{"ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL", "5s"}}),
            "--watch-progress-interval-ms=5000"));
  CHECK(has(translate({}, {}), "--watch-progress-interval-ms=600000"));
  for (const std::string wrong : {"5", "s", "5 s", "1e9h", "999999999h", "1s2"}) {
    INFO(wrong);
    CHECK(translate({"--watch-progress-notify-interval=" + wrong}, {}).refusal.find(wrong) != std::string::npos);
  }
}

TEST_CASE("the interval of a corruption check is read from a file, and never lengthens that of the environment") {
  const auto file = [](const std::string&) {
    return ConfigFile{"experimental-corrupt-check-time: 7200000000000\n", ""};
  };
  CHECK(has(translate({"--config-file=f"}, {}, file), "--scrub-interval-ms=7200000"));
  const std::string variable = "WHITEWATER_SCRUB_INTERVAL_MS";
  CHECK_FALSE(has(translate({"--corrupt-check-time=2h"}, {{variable, "1h"}}), "--scrub-interval-ms=7200000"));
  CHECK(has(translate({"--corrupt-check-time=48h"}, {{variable, "72h"}}), "--scrub-interval-ms=172800000"));
}

TEST_CASE("the release that an image names in its environment is no question for the version") {
  CHECK_FALSE(translate({}, {{"ETCD_VERSION", "3.6.1"}}).is_version);
}

TEST_CASE("a switch does not take the next argument for its value") {
  CHECK(has(translate({"--socket-reuse-port", "--name=a"}, {}), "--name=a"));
  CHECK(translate({"--pre-vote", "true"}, {}).refusal == "'true' is not a valid flag");
}

TEST_CASE("etcd's keep-alive flags turn pings on, each with the other's default, and a zero turns them off") {
  const auto interval = translate({"--grpc-keepalive-interval=1m", "--grpc-keepalive-min-time=1s"}, {});
  CHECK(has(interval, "--grpc-keepalive-interval-ms=60000"));
  CHECK(has(interval, "--grpc-keepalive-timeout-ms=20000"));
  CHECK(interval.warnings.empty());
  CHECK(has(translate({"--grpc-keepalive-timeout=5s"}, {}), "--grpc-keepalive-interval-ms=7200000"));
  CHECK(has(translate({"--grpc-keepalive-interval=1ms"}, {}), "--grpc-keepalive-interval-ms=1000"));
  CHECK_FALSE(has(translate({"--grpc-keepalive-interval=1m", "--grpc-keepalive-timeout=0"}, {}),
                  "--grpc-keepalive-interval-ms=60000"));
  CHECK(translate({"--grpc-keepalive-interval=soon"}, {}).refusal.starts_with("--grpc-keepalive-interval: "));
}

TEST_CASE("what has no effect is told, and what would be missing is refused") {
  CHECK(translate({"--experimental-x=1", "--wal-dir=a"}, {}).warnings.size() == 2);
  CHECK(translate({"--auto-tls=false"}, {}).refusal.empty());
  CHECK(has(translate({"--peer-client-cert-file=a.pem", "--listen-peer-urls=https://a:1"}, {}),
            "--peer-client-cert-file=a.pem"));
  CHECK(translate({"--enable-pprof"}, {{"ETCD_NAEM", "a"}, {"ETCD_SERVICE_HOST", "a"}}).warnings.size() == 2);
  for (const std::string flag : {"--cors", "--host-whitelist", "--proxy"}) {
    CHECK(translate({flag, "on"}, {}).refusal.starts_with(flag + " is not supported: "));
  }
  CHECK(translate({"--cors=*", "--host-whitelist=*", "--proxy=off", "--force-new-cluster=False"}, {}).refusal.empty());
  CHECK(translate({"--data-dri=a"}, {}).refusal.ends_with("did you mean data-dir?"));
  CHECK(translate({"--listen-peer-urls=https://a:1"}, {}).refusal.find("needs --peer-cert-file") != std::string::npos);
  CHECK(translate({"--nonsense"}, {}).refusal == "flag provided but not defined: -nonsense");
  CHECK(translate({"--name"}, {}).refusal == "flag needs an argument: -name");
  CHECK(translate({"status"}, {}).refusal == "'status' is not a valid flag");
  CHECK(translate({"--initial-cluster=a"}, {}).refusal == "--initial-cluster: a is not NAME=http://HOST:PORT");
  CHECK(translate({"--version"}, {}).is_version);
}

TEST_CASE("no flag swallows the next one") {
  const std::string guard = "--trusted-ca-file=ca";
  for (const std::string before : {"--experimental-initial-corrupt-check", "--experimental-of-tomorrow",
                                   "--tls-min-version=", "--discovery-insecure-transport"}) {
    INFO(before);
    const Translation translation = translate({before, guard, "--auto-tls", "--listen-client-urls=https://a:1"}, {});
    CHECK(translation.refusal.empty());
    CHECK(has(translation, guard));
    CHECK(std::ranges::none_of(translation.arguments, [](const std::string& one) { return one.ends_with('='); }));
  }
  CHECK(translate({"--name", guard}, {}).refusal == "flag needs an argument: -name");
  CHECK(translate({"--name", guard.substr(1)}, {}).refusal == "flag needs an argument: -name");
  CHECK(translate({"--quota-backend-bytes", "-1", "--experimental-of-tomorrow", "5"}, {}).refusal.empty());
}

TEST_CASE("an empty variable is not set, and a switch is read as Go reads it") {
  const Translation empty =
      translate({}, {{"ETCD_CERT_FILE", ""}, {"ETCD_CLIENT_CERT_AUTH", ""}, {"ETCD_CONFIG_FILE", ""}});
  CHECK(empty.arguments == translate({}, {}).arguments);
  for (const std::string on : {"1", "t", "T", "true", "True", "TRUE"}) {
    CHECK(has(translate({"--trusted-ca-file=a", "--listen-client-urls=https://a:1"}, {{"ETCD_CLIENT_CERT_AUTH", on}}),
              "--client-cert-auth=true"));
  }
  for (const std::string off : {"0", "f", "F", "false", "False", "FALSE"}) {
    const Translation translation = translate({"--enable-grpc-gateway=" + off}, {{"ETCD_CLIENT_CERT_AUTH", off}});
    CHECK(translation.refusal.empty());
    CHECK(has(translation, "--json-api=false"));
  }
  CHECK(translate({"--client-cert-auth="}, {}).refusal == "--client-cert-auth: \"\" is not true or false");
  CHECK(translate({}, {{"ETCD_PEER_CLIENT_CERT_AUTH", "ture"}}).refusal.starts_with("ETCD_PEER_CLIENT_CERT_AUTH: "));
}

TEST_CASE("the log goes where etcd would write it") {
  const Translation translation =
      translate({"--log-outputs=systemd/journal,/l", "--log-format=console", "--enable-log-rotation",
                 R"(--log-rotation-config-json={"maxsize": 5, "maxage": 7, "maxbackups": 3, "compress": false})"},
                {});
  for (const std::string argument :
       {"--log-outputs=stderr,/l", "--log-format=text", "--log-rotation-bytes=5MiB", "--log-rotation-files=3"}) {
    INFO(argument);
    CHECK(has(translation, argument));
  }
  CHECK(translation.warnings == std::vector<std::string>{"--log-rotation-config-json: maxage has no effect here"});
  for (const std::string wrong : {"[", "5", R"({"maxsize": "5"})"}) {
    CHECK_FALSE(translate({"--enable-log-rotation", "--log-rotation-config-json=" + wrong}, {}).refusal.empty());
  }
}

}  // namespace
}  // namespace whitewater::etcd
