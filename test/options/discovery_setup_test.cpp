// What follows from the options for discovery: the address that others get, and when DNS is asked first.
#include "options/discovery_setup.hpp"

#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "catch.hpp"

using namespace whitewater;
using namespace whitewater::options;

namespace {

constexpr auto full_name = "whitewater-1.real-service.default.svc.cluster.local";

// A pod in the mode `dns`, whose hosts file holds `hosts`.
struct Pod {
  explicit Pod(const std::string& hosts) {
    options.name = "whitewater-1";
    options.pod_ip = "10.1.2.3";
    options.listen = "10.1.2.3:8090";
    options.service_name = "other-service";
    options.service_port_name = "raft";
    options.kube_namespace = "default";
    options.cluster_domain = "cluster.local";
    options.kubernetes_api = "10.96.0.1:443";
    options.hosts_file = std::filesystem::temp_directory_path() / ("whitewater-hosts-" + std::to_string(::getpid()));
    std::ofstream(options.hosts_file) << "127.0.0.1 localhost\n" << hosts;
  }
  Pod(const Pod&) = delete;
  Pod& operator=(const Pod&) = delete;
  ~Pod() { std::filesystem::remove(options.hosts_file); }
  Options options;
};

}  // namespace

// SERVICE_NAME may name another service than the StatefulSet's own: a name made from it would not exist.
TEST_CASE("a pod advertises the name that Kubernetes gave it") {
  const Pod pod(std::string("10.1.2.3 ") + full_name + " whitewater-1\n");
  CHECK(advertised_address(pod.options) == std::string(full_name) + ":8090");
}

TEST_CASE("a pod without a name in DNS advertises its address") {
  const Pod pod("10.1.2.3 whitewater-1\n");
  CHECK(advertised_address(pod.options) == "10.1.2.3:8090");
}

TEST_CASE("without POD_IP in the hosts file the ordinal's name in the service is advertised") {
  const Pod pod("10.9.9.9 node\n");
  CHECK(advertised_address(pod.options) == "whitewater-1.other-service.default.svc.cluster.local:8090");
}

TEST_CASE("only a new pod that asks DNS waits for its records before the first question") {
  Pod pod("");
  CHECK(refresh_options(pod.options, true).first_delay > base::seconds(1));
  CHECK(refresh_options(pod.options, false).first_delay == base::Duration(0));
  pod.options.label_selector = "app=whitewater";
  CHECK(refresh_options(pod.options, true).first_delay == base::Duration(0));
  pod.options.label_selector.clear();
  pod.options.kubernetes_api.clear();
  CHECK(refresh_options(pod.options, true).first_delay == base::Duration(0));
}

TEST_CASE("a name that is made from a node id has no ordinal") {
  CHECK(name_of_node(base::NodeId(0x8f3a00c1d2e4b596)) == "ww-8f3a00c1");
  CHECK_FALSE(discovery::ordinal_of(name_of_node(base::NodeId(0x1234567812345678))));
  CHECK_FALSE(discovery::ordinal_of(name_of_node(base::NodeId(1))));
}

TEST_CASE("behind one DNS name a member advertises an address, and guesses it only if no option has one") {
  Pod pod(std::string("10.1.2.3 ") + full_name + "\n");
  Options& options = pod.options;
  options.discovery = DiscoveryMethod::dns_name;
  options.guessed_host = "10.9.9.9";
  options.listen = "10.1.2.4:7000";
  CHECK(advertised_address(options) == "10.1.2.3:7000");
  options.pod_ip.clear();
  CHECK(advertised_address(options) == "10.1.2.4:7000");
  options.listen = "[::]:7000";
  CHECK(advertised_address(options) == "10.9.9.9:7000");
  options.advertise = "stated:1";
  CHECK_FALSE(guesses_own_address(options));
}
