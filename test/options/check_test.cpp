#include "options/check.hpp"

#include "catch.hpp"
#include "options/options_env.hpp"

using namespace whitewater::options;
using whitewater::options::test::mentions;
using whitewater::options::test::Setting;

namespace {

std::vector<std::string> errors_with(std::vector<std::string> arguments) {
  Setting setting;
  setting.arguments = std::move(arguments);
  return setting.load().errors;
}

}  // namespace

TEST_CASE("name, listen address and log format are derived where nobody gives them") {
  Setting setting;
  setting.environment = {{"SERVICE_NAME", "whitewater-headless"}, {"POD_IP", "10.1.2.3"}};
  auto loaded = setting.load();
  CHECK(loaded.options.name == "machine");
  CHECK(loaded.sources.at("name") == OptionSource::derived);
  CHECK(loaded.options.listen == "10.1.2.3:8090");
  CHECK(loaded.options.log_format == LogFormatChoice::json);
  CHECK(loaded.options.advertise.empty());

  setting.environment["POD_IP"] = "fd00::1";
  setting.environment["POD_NAME"] = "whitewater-4";
  setting.terminal = true;
  loaded = setting.load();
  CHECK(loaded.options.name == "whitewater-4");
  CHECK(loaded.options.listen == "[fd00::1]:8090");
  CHECK(loaded.options.log_format == LogFormatChoice::text);
}

TEST_CASE("the queue of writes follows the memory, where nobody sets it") {
  constexpr std::uint64_t mib = 1UL << 20;
  Setting setting;
  CHECK(setting.load().options.proposal_queue_bytes == 64 * mib);
  setting.memory_bytes = 256 * mib;
  CHECK(setting.load().options.memory_bytes == 256 * mib);
  CHECK(setting.load().options.proposal_queue_bytes == 8 * mib);
  CHECK(setting.load().sources.at("proposal_queue_bytes") == OptionSource::derived);
  setting.arguments = {"--memory-bytes", "512MiB"};
  CHECK(setting.load().options.proposal_queue_bytes == 16 * mib);
  setting.arguments = {"--proposal-queue-bytes", "100MiB"};
  CHECK(setting.load().options.proposal_queue_bytes == 100 * mib);
  setting.arguments.clear();
  setting.memory_bytes = 100'000 * mib;
  CHECK(setting.load().options.proposal_queue_bytes == 64 * mib);
  CHECK(setting.load().sources.at("proposal_queue_bytes") == OptionSource::builtin);
}

TEST_CASE("an address to listen on without a host is every address of both families") {
  Setting setting;
  setting.arguments = {"--listen", ":9000", "--listen-client", ":2379,127.0.0.1:2380"};
  const auto loaded = setting.load();
  CHECK(loaded.errors.empty());
  CHECK(loaded.options.listen == "[::]:9000");
  CHECK(loaded.options.listen_client == std::vector<std::string>{"[::]:2379", "127.0.0.1:2380"});
}

TEST_CASE("the method of discovery follows from what is set") {
  Setting setting;
  CHECK(effective_discovery(setting.load().options) == DiscoveryMethod::dns);
  setting.arguments = {"--peers", "whitewater-0=10.0.0.1:8090,b=10.0.0.2:8090,c=10.0.0.3"};
  CHECK(effective_discovery(setting.load().options) == DiscoveryMethod::static_list);
  setting.arguments.insert(setting.arguments.end(), {"--discovery", "dns"});
  CHECK(effective_discovery(setting.load().options) == DiscoveryMethod::dns);
}

TEST_CASE("each usual environment implies its method, and the first of several wins") {
  Setting setting;
  setting.environment = {{"POD_NAME", "whitewater-0"}, {"POD_IP", "10.244.0.5"}};  // option 3: no NAMESPACE, no service
  setting.environment["PEERS_FILE"] = "/config/peers.json";
  auto loaded = setting.load();
  CHECK(loaded.errors.empty());
  CHECK(loaded.options.peers_file == "/config/peers.json");
  CHECK(effective_discovery(loaded.options) == DiscoveryMethod::file);
  CHECK(reason_of_method(loaded.options) == "PEERS_FILE is set");
  CHECK(loaded.options.bootstrap_expect == 0);
  CHECK(loaded.options.bootstrap_infer_settle_ms == 10'000);

  setting.environment.erase("PEERS_FILE");  // option 2: no SERVICE_NAME
  setting.environment.insert({{"NAMESPACE", "default"},
                              {"LABEL_SELECTOR", "app=whitewater"},
                              {"KUBERNETES_SERVICE_HOST", "10.96.0.1"},
                              {"KUBERNETES_SERVICE_PORT", "443"}});
  loaded = setting.load();
  CHECK(loaded.errors.empty());
  CHECK(loaded.warnings.empty());
  CHECK(effective_discovery(loaded.options) == DiscoveryMethod::kubernetes);
  CHECK(loaded.options.label_selector == "app=whitewater");
  CHECK(loaded.options.kubernetes_api == "10.96.0.1:443");
  CHECK(loaded.sources.at("kubernetes_api") == OptionSource::derived);

  setting.environment["SERVICE_NAME"] = "whitewater-headless";
  setting.environment["PEERS_FILE"] = "/config/peers.json";
  loaded = setting.load();
  CHECK(reason_of_method(loaded.options) == "PEERS_FILE is set; not used: kubernetes, dns (--discovery chooses)");
  setting.arguments = {"--discovery", "dns"};
  loaded = setting.load();
  CHECK(effective_discovery(loaded.options) == DiscoveryMethod::dns);
  CHECK(reason_of_method(loaded.options) == "discovery is set to dns");
  setting.arguments = {"--peers", "whitewater-0=10.0.0.1:8090"};
  CHECK(effective_discovery(setting.load().options) == DiscoveryMethod::static_list);
}

TEST_CASE("the address of the API server comes from the pod's environment, IPv6 in brackets") {
  Setting setting;
  setting.environment["KUBERNETES_SERVICE_HOST"] = "fd00:10:96::1";
  CHECK(setting.load().options.kubernetes_api == "[fd00:10:96::1]:443");
  setting.environment["KUBERNETES_SERVICE_PORT"] = "6443";
  CHECK(setting.load().options.kubernetes_api == "[fd00:10:96::1]:6443");
  setting.arguments = {"--kubernetes-api", "127.0.0.1:8443"};
  CHECK(setting.load().options.kubernetes_api == "127.0.0.1:8443");
}

TEST_CASE("a method that lacks what it needs says what to set") {
  CHECK(mentions(errors_with({"--discovery", "file"}), "file needs PEERS_FILE"));
  CHECK(mentions(errors_with({"--discovery", "kubernetes"}), "kubernetes needs LABEL_SELECTOR"));
  CHECK(mentions(errors_with({"--label-selector", "app=whitewater"}), "KUBERNETES_SERVICE_HOST is not set"));
  CHECK(mentions(errors_with({"--namespace", "a.b"}), "namespace: \"a.b\" is not a DNS label"));
  CHECK(mentions(errors_with({"--kubernetes-api", "nothing"}), "kubernetes_api: \"nothing\" is not host:port"));
}

TEST_CASE("an option of TLS that lacks another says which") {
  CHECK(errors_with({"--bootstrap-single", "--cert-file", "a", "--key-file", "b", "--refuse-plain-text"}).empty());
  CHECK(mentions(errors_with({"--cert-file", "a"}), "cert_file: needs key_file"));
  CHECK(mentions(errors_with({"--key-file", "a"}), "key_file: needs cert_file"));
  CHECK(mentions(errors_with({"--trusted-ca-file", "a"}), "trusted_ca_file: needs cert_file"));
  CHECK(mentions(errors_with({"--client-crl-file", "a"}), "client_crl_file: needs trusted_ca_file"));
  CHECK(mentions(errors_with({"--refuse-plain-text"}), "refuse_plain_text: needs cert_file"));
  CHECK(mentions(errors_with({"--tls-min-version", "1.2"}), "tls_min_version: \"1.2\" is not TLS1.2 or TLS1.3"));
  CHECK(mentions(errors_with({"--tls-max-version", "TLS1.1"}), "tls_max_version: \"TLS1.1\" is not"));
  CHECK(mentions(errors_with({"--tls-min-version", "TLS1.3", "--tls-max-version", "TLS1.2"}), "no version is left"));
  CHECK(
      mentions(errors_with({"--tls-min-version", "TLS1.3", "--cipher-suites", "A"}), "cipher_suites: are for TLS1.2"));
}

TEST_CASE("a moved or copied cluster is named by a DNS label") {
  for (const std::string option : {"moved_from", "copy_as"}) {
    const std::string flag = option == "copy_as" ? "--copy-as" : "--moved-from";
    CHECK(errors_with({"--bootstrap-single", flag, "staging"}).empty());
    CHECK(mentions(errors_with({"--bootstrap-single", flag, "a.b"}), option + ": \"a.b\" is not a DNS label"));
    CHECK(mentions(errors_with({"--bootstrap-single", flag, std::string(64, 'a')}), option));
  }
}

TEST_CASE("without a way to find peers a member does not start") {
  Setting setting;
  setting.environment.clear();
  CHECK(mentions(setting.load().errors, "no way to find peers"));
  setting.arguments = {"--bootstrap-single"};
  const auto loaded = setting.load();
  CHECK(loaded.errors.empty());
  CHECK(loaded.options.bootstrap_expect == 1);
  CHECK(effective_discovery(loaded.options) == DiscoveryMethod::automatic);
  setting.arguments = {"--discovery", "dns"};
  CHECK(mentions(setting.load().errors, "dns needs SERVICE_NAME"));
  setting.arguments = {"--discovery", "static"};
  CHECK(mentions(setting.load().errors, "static needs peers"));
}

TEST_CASE("a static list of peers is checked and gives the number of founders") {
  Setting setting;
  setting.arguments = {"--peers", "whitewater-0=10.0.0.1:8090,b=10.0.0.2:8090,c=[fd00::3]:8090"};
  const auto loaded = setting.load();
  CHECK(loaded.errors.empty());
  CHECK(loaded.options.bootstrap_expect == 3);
  CHECK(loaded.sources.at("bootstrap_expect") == OptionSource::derived);
  CHECK(mentions(errors_with({"--peers", "b=10.0.0.2:8090,c=10.0.0.3:8090"}),
                 "own name \"whitewater-0\" is not in the list"));
  CHECK(mentions(errors_with({"--peers", "whitewater-0=10.0.0.1:8090,whitewater-0=10.0.0.2:8090"}), "listed twice"));
  CHECK(mentions(errors_with({"--peers", "10.0.0.1:8090"}), "is not name=host:port"));
  CHECK(mentions(errors_with({"--peers", "whitewater-0=:8090"}), "is not name=host:port"));
  CHECK(mentions(errors_with({"--peers", "whitewater-0=a:1,b=b:1", "--bootstrap-expect", "3"}),
                 "3 members can never agree when 2 peers are listed"));
  // A count of zero that somebody gave on purpose stays: such a member only joins.
  CHECK(errors_with({"--peers", "whitewater-0=a:1,b=b:1", "--bootstrap-expect", "0"}).empty());
}

TEST_CASE("a cluster of one member needs bootstrap_single") {
  CHECK(mentions(errors_with({"--bootstrap-expect", "1"}), "add --bootstrap-single"));
  CHECK(mentions(errors_with({"--bootstrap-expect", "3", "--bootstrap-single"}), "contradicts bootstrap_expect=3"));
  CHECK(errors_with({"--bootstrap-expect", "1", "--bootstrap-single"}).empty());
  Setting setting;
  setting.arguments = {"--bootstrap-expect", "2"};
  CHECK(mentions(setting.load().warnings, "2 members survive no failure"));
}

TEST_CASE("times that are given must fit each other") {
  CHECK(mentions(errors_with({"--heartbeat-interval-ms", "500", "--election-timeout-ms", "1000"}),
                 "must be less than half of election_timeout_ms (1000)"));
  CHECK(mentions(errors_with({"--request-timeout-ms", "900", "--election-timeout-ms", "1000"}),
                 "must not be less than election_timeout_ms"));
  CHECK(mentions(errors_with({"--request-timeout-ms", "900", "--heartbeat-interval-ms", "450"}),
                 "must be less than half of request_timeout_ms (900)"));
}

TEST_CASE("times that are not given follow those that are") {
  // Heartbeat, election, request, disk stall, replacement.
  using Times = std::vector<std::uint64_t>;
  const std::pair<std::vector<std::string>, Times> cases[] = {
      {{}, {100, 1000, 7000, 5000, 10'000}},
      {{"--election-timeout-ms=60s"}, {100, 60'000, 125'000, 60'000, 120'000}},
      {{"--election-timeout-ms=10s", "--request-timeout-ms=11s", "--disk-stall-ms=1s"},
       {100, 10'000, 11'000, 1000, 20'000}},
      {{"--election-timeout-ms=201"}, {100, 201, 7000, 5000, 10'000}},
      {{"--election-timeout-ms=50"}, {5, 50, 7000, 5000, 10'000}},
      {{"--heartbeat-interval-ms=499"}, {499, 1000, 7000, 5000, 10'000}},
      {{"--heartbeat-interval-ms=500"}, {500, 5000, 15'000, 5000, 10'000}},
      {{"--heartbeat-interval-ms=10s"}, {10'000, 60'000, 125'000, 60'000, 120'000}},
      {{"--heartbeat-interval-ms=1s", "--request-timeout-ms=3s"}, {1000, 3000, 3000, 5000, 10'000}},
      {{"--request-timeout-ms=100"}, {10, 100, 100, 5000, 10'000}}};
  for (const auto& [arguments, times] : cases) {
    Setting setting;
    setting.arguments = arguments;
    const LoadedOptions loaded = setting.load();
    const Options& got = loaded.options;
    CHECK(loaded.errors.empty());
    CHECK(Times{got.heartbeat_interval_ms, got.election_timeout_ms, got.request_timeout_ms, got.disk_stall_ms,
                got.replace_after_ms} == times);
    CHECK(mentions(loaded.warnings, "election_timeout_ms: is") ==
          (loaded.sources.at("election_timeout_ms") == OptionSource::derived));
  }
}

TEST_CASE("sizes must fit each other") {
  CHECK(mentions(errors_with({"--log-segment-bytes", "4194305"}), "not a multiple of 4KiB"));
  CHECK(mentions(errors_with({"--log-budget-bytes", "16MiB"}), "at least two segments of 16MiB"));
  CHECK(mentions(errors_with({"--proposal-queue-bytes", "1MiB"}), "2MiB..4GiB"));
}

TEST_CASE("addresses and labels are checked before anything starts") {
  CHECK(mentions(errors_with({"--listen", "8090"}), "listen: \"8090\" is not host:port"));
  CHECK(mentions(errors_with({"--listen-client", "0.0.0.0"}), "listen_client: \"0.0.0.0\" is not host:port"));
  const std::string listen_port = "takes the port of the listen address";
  for (const auto& [listen, client] :
       {std::pair("0.0.0.0:8090", "0.0.0.0:8090"), std::pair(":8090", "[::]:8090"), std::pair("10.0.0.1:2379", ":2379"),
        std::pair("0.0.0.0:8090", "10.0.0.1:8090"), std::pair("[fd00::1]:8090", ":8090")}) {
    INFO(listen << " " << client);
    CHECK(mentions(errors_with({"--listen", listen, "--listen-client", client}), listen_port));
  }
  for (const char* client : {"10.0.0.2:8090", "10.0.0.1:8091", "[::1]:8090,0.0.0.0:2379"}) {
    INFO(client);
    CHECK(errors_with({"--listen", "10.0.0.1:8090", "--listen-client", client}).empty());
  }
  CHECK(mentions(errors_with({"--listen-client", "10.0.0.1:1,10.0.0.1:1"}), "takes the port of another of them"));
  CHECK(mentions(errors_with({"--listen", "::1:8090"}), "listen: \"::1:8090\" is not host:port"));
  CHECK(mentions(errors_with({"--advertise", "host:99999"}), "advertise"));
  std::string long_host(249, 'a');
  for (std::size_t i = 50; i < long_host.size(); i += 50) long_host[i] = '.';
  CHECK(errors_with({"--advertise", long_host + ":809"}).empty());
  CHECK(mentions(errors_with({"--advertise", long_host + ":8090"}), "advertise: longer than 253 bytes"));
  CHECK(mentions(errors_with({"--dns-servers", "10.0.0.1:x"}), "dns_servers"));
  for (const std::string good : {"whitewater-headless.prod", "whitewater-headless.prod.svc.cluster.local."}) {
    CHECK(errors_with({"--service-name", good}).empty());
  }
  for (const std::string bad : {".prod", "a..b", "a b", "a.b..", "."}) {
    CHECK(mentions(errors_with({"--service-name", bad}), "service_name: \"" + bad + "\" is not a DNS name"));
  }
  CHECK(mentions(errors_with({"--service-port-name", "a.b"}), "service_port_name: \"a.b\" is not a DNS label"));
  CHECK(mentions(errors_with({"--namespace", "my space"}), "namespace"));
  CHECK(mentions(errors_with({"--name", "a b"}), "holds a blank"));
  CHECK(mentions(errors_with({"--name", std::string(254, 'a')}), "longer than 253"));
  Setting setting;
  setting.arguments = {"--data-dir", ""};
  CHECK_FALSE(setting.load().errors.empty());
}

TEST_CASE("a member for development needs no option, and the variables of other programs do not open it") {
  Setting setting;
  setting.arguments = {"--dev"};
  setting.environment = {{"HOME", "/home/a"}, {"POD_IP", "10.1.2.3"}, {"SERVICE_NAME", "shop"}};
  auto loaded = setting.load();
  CHECK(loaded.errors.empty());
  CHECK(loaded.options.listen == "127.0.0.1:8090");
  CHECK(loaded.options.bootstrap_expect == 1);
  CHECK(usable_methods(loaded.options).empty());
  CHECK(loaded.options.data_dir == "/home/a/.local/state/whitewater/dev");

  setting.environment["XDG_STATE_HOME"] = "/state";
  CHECK(setting.load().options.data_dir == "/state/whitewater/dev");
  setting.arguments = {"--dev", "--listen", "127.0.0.2:9000", "--data-dir", "here"};
  loaded = setting.load();
  CHECK(loaded.options.listen == "127.0.0.2:9000");
  CHECK(loaded.options.pod_ip.empty());
  CHECK(loaded.options.data_dir == "here");
  CHECK(mentions(errors_with({"--dev", "--peers", "dev=a:1,b=b:1"}), "one member alone"));
  CHECK(mentions(errors_with({"--dev", "--discovery", "dns", "--service-name", "a"}), "one member alone"));
}

TEST_CASE("peers beside the bootstrap_single of the package's options get a warning") {
  Setting setting;
  setting.arguments = {"--bootstrap-single", "--peers", "machine=a:1,b=b:1,c=c:1"};
  CHECK(mentions(setting.load().warnings, "a cluster of its own"));
}

TEST_CASE("one DNS name for all members needs a count of at least two, or join_only") {
  const auto load = [](std::vector<std::string> arguments) {
    Setting setting;
    setting.environment = {{"WHITEWATER_PEERS_DNS_NAME", "ww"}};
    setting.arguments = std::move(arguments);
    return setting.load();
  };
  CHECK(mentions(load({}).errors, "Set --bootstrap-expect 3"));
  CHECK(mentions(load({"--bootstrap-expect=1"}).errors, "Set --bootstrap-expect 3"));
  CHECK_FALSE(mentions(load({"--bootstrap-expect=1"}).errors, "add --bootstrap-single"));
  CHECK(mentions(load({"--bootstrap-single", "--join-only"}).errors, "could found a cluster of its own"));
  CHECK(mentions(load({"--join-only", "--peers-dns-name=10.0.0.1"}).errors, "is not one DNS name"));
  CHECK(mentions(load({"--join-only", "--peers-dns-name=a,b"}).errors, "is not one DNS name"));
  CHECK(mentions(errors_with({"--join-only", "--discovery=dns-name"}), "needs --peers-dns-name"));
  CHECK(load({"--join-only", "--peers-dns-name=ww.example.org.:7000"}).errors.empty());
  CHECK(load({"--bootstrap-expect=3"}).errors.empty());
  CHECK(load({"--bootstrap-expect=3"}).options.is_named_by_disk);
  CHECK_FALSE(load({"--bootstrap-expect=3", "--name=a"}).options.is_named_by_disk);
  CHECK(effective_discovery(load({"--service-name=headless"}).options) == DiscoveryMethod::dns);
}
