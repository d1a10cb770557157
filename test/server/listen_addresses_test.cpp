// Which addresses a member takes beside the one that it is told: all of its own pod's, and no others.
#include "server/frontend/listen_addresses.hpp"

#include "catch.hpp"
#include "net/reactor_fixture.hpp"

using namespace whitewater;
using options::Options;
using server::listen_addresses;

namespace {

// As the kubelet writes it into a pod with two address families.
const std::string own_network =
    "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\n"
    "fe00::0\tip6-localnet\n10.244.1.7\twhitewater-0.ww.default.svc.cluster.local\twhitewater-0\n"
    "fd00:10:244:1::7\twhitewater-0.ww.default.svc.cluster.local\twhitewater-0\n"
    "\n# Entries added by HostAliases.\n10.9.9.9\tdatabase\n";
const std::string host_network =
    "# Kubernetes-managed hosts file (host network).\n" + own_network;  // a node that is a pod itself

Options with_pod_ip(std::string address) {
  Options options;
  options.pod_ip = std::move(address);
  options.listen =
      (options.pod_ip.find(':') == std::string::npos ? options.pod_ip : "[" + options.pod_ip + "]") + ":8090";
  options.is_listen_derived = true;
  return options;
}

// "address", followed by "?" where it is optional and by "c" where it is for clients alone.
std::vector<std::string> places(const Options& options, std::string_view hosts_file) {
  std::vector<std::string> texts;
  for (const auto& [endpoint, policy, is_optional, socket_file] : listen_addresses(options, hosts_file)) {
    texts.push_back(net::describe(endpoint) + (is_optional ? "?" : "") + (policy.serves_peers ? "" : "c"));
  }
  return texts;
}

using Texts = std::vector<std::string>;

}  // namespace

TEST_CASE("a pod with a network of its own is served at each of its addresses, and on its loopback for clients") {
  CHECK(places(with_pod_ip("10.244.1.7"), own_network) == Texts{"10.244.1.7:8090", "[fd00:10:244:1::7]:8090?",
                                                                "10.244.1.7:2379?c", "[fd00:10:244:1::7]:2379?c",
                                                                "127.0.0.1:8090?c", "[::1]:8090?c"});
  CHECK(places(with_pod_ip("fd00:10:244:1::7"), own_network) == Texts{"[fd00:10:244:1::7]:8090", "10.244.1.7:8090?",
                                                                      "10.244.1.7:2379?c", "[fd00:10:244:1::7]:2379?c",
                                                                      "127.0.0.1:8090?c", "[::1]:8090?c"});
}

TEST_CASE("an address that is stated is the only one") {
  Options options = with_pod_ip("10.244.1.7");
  options.is_listen_derived = false;
  options.listen_client = {"[::]:2379"};
  CHECK(places(options, own_network) == Texts{"10.244.1.7:8090", "[::]:2379c"});
  options.is_listen_derived = true;
  options.listen_client = {"127.0.0.1:8090", "10.244.1.7:2379"};
  CHECK(places(options, own_network) ==
        Texts{"10.244.1.7:8090", "127.0.0.1:8090c", "10.244.1.7:2379c", "[fd00:10:244:1::7]:8090?", "[::1]:8090?c"});
}

TEST_CASE("a member that shares its network with others does not listen on the loopback") {
  CHECK(places(with_pod_ip("10.244.1.7"), host_network) == Texts{"10.244.1.7:8090"});
  CHECK(places(with_pod_ip("10.244.1.7"), "") == Texts{"10.244.1.7:8090"});
  CHECK(places(with_pod_ip("10.244.1.7"), own_network.substr(own_network.find('\n') + 1)) == Texts{"10.244.1.7:8090"});
  // Members that a person starts by hand inside a pod.
  CHECK(places(with_pod_ip("10.244.1.8"), own_network) == Texts{"10.244.1.8:8090"});
  for (const std::string address : {"127.8.90.1", "127.8.90.2"}) {
    CHECK(places(with_pod_ip(address), own_network) == Texts{address + ":8090", address + ":2379?c"});
  }
}

TEST_CASE("a standby leaves etcd's port on the loopback to its source") {
  Options options = with_pod_ip("127.8.90.1");
  options.source_endpoints = {"http://127.8.90.1:2379"};
  CHECK(places(options, "") == Texts{"127.8.90.1:8090"});
}

TEST_CASE("localhost is one place with an address in each family") {
  CHECK(places(with_pod_ip("::1"), "") == Texts{"[::1]:8090", "[::1]:2379?c", "127.0.0.1:8090?"});
  CHECK(places(with_pod_ip("127.0.0.1"), "") == Texts{"127.0.0.1:8090", "127.0.0.1:2379?c", "[::1]:8090?"});
  CHECK(places(with_pod_ip("127.0.0.2"), "") == Texts{"127.0.0.2:8090", "127.0.0.2:2379?c"});
}

TEST_CASE("without POD_IP a member listens on every address already") {
  Options options;
  options.listen = "[::]:8090";
  options.is_listen_derived = true;
  CHECK(places(options, own_network) == Texts{"[::]:8090"});
}

TEST_CASE("the log and doctor say whether etcd's port is open, and why not") {
  net::fixture::run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    base::NullLogSink sink;
    const auto place = boost::asio::ip::make_address("127.8.99.1");
    const std::vector<net::ListenAddress> addresses{{{place, 0}}, {{place, 2379}, {}, true}};
    const net::Listener first(executor, addresses, {}, sink);
    CHECK(server::report_listener(first, sink).open_at == "127.8.99.1:2379");
    const net::Listener second(executor, addresses, {}, sink);
    CHECK(server::report_listener(second, sink).open_at.empty());
    CHECK(server::report_listener(second, sink).reason == "127.8.99.1:2379: Address already in use");
    co_return;
  });
}

TEST_CASE("an address beside the own one that is taken brings one warning, one that this machine lacks brings none") {
  net::fixture::run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    struct Warnings final : base::LogSink {
      [[nodiscard]] bool is_enabled(base::LogLevel) const override { return true; }
      void write(base::LogLine line) override {
        if (line.level == base::LogLevel::warn) texts.push_back(std::move(line.message));
      }
      std::vector<std::string> texts;
    } sink;
    const net::Listener owner(executor, {{net::fixture::loopback()}}, {}, sink);
    const net::Endpoint taken = owner.endpoints().front();
    const net::Endpoint foreign(boost::asio::ip::make_address("203.0.113.7"), 8090);
    (void)server::report_listener(
        net::Listener(executor, {{net::fixture::loopback()}, {.endpoint = foreign, .is_optional = true}}, {}, sink),
        sink);
    CHECK(sink.texts.empty());
    (void)server::report_listener(
        net::Listener(executor, {{net::fixture::loopback()}, {.endpoint = taken, .is_optional = true}}, {}, sink),
        sink);
    REQUIRE(sink.texts.size() == 1);
    CHECK(sink.texts[0].find(net::describe(taken)) != std::string::npos);
    co_return;
  });
}
