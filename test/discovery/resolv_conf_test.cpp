// Names as libc completes them, and what a pod's files tell about its DNS.
#include "discovery/dns/resolv_conf.hpp"

#include "catch.hpp"
#include "discovery/dns/trouble.hpp"

using namespace whitewater;
using namespace whitewater::discovery;

using Names = std::vector<std::string>;

namespace {

constexpr std::string_view pod_conf =
    "nameserver 10.96.0.10\nsearch default.svc.cluster.local svc.cluster.local cluster.local\noptions ndots:5\n";

}  // namespace

TEST_CASE("resolv.conf is read as the resolver does", "[discovery]") {
  const auto search_of = [](std::string_view text) { return parse_resolv_conf(text).search; };
  REQUIRE(search_of("").empty());
  REQUIRE(search_of(pod_conf) == Names{"default.svc.cluster.local", "svc.cluster.local", "cluster.local"});
  REQUIRE(search_of("search a.b\n# search c.d\nsearch  e.f. \t g\r") == Names{"e.f", "g"});
  REQUIRE(search_of("domain one.two") == Names{"one.two"});
  REQUIRE(search_of("search b\xc3\xa4"
                    "d ok")
              .size() == 1);
  REQUIRE(parse_resolv_conf(pod_conf).ndots == 5);
  REQUIRE(parse_resolv_conf("options timeout:2 ndots:3 rotate\noptions ndots:x").ndots == 3);
  REQUIRE(parse_resolv_conf("options ndots:99").ndots == 15);
  REQUIRE(parse_resolv_conf("nameserver 10.0.0.1\nnameserver fe80::1%eth0\nnameserver nobody\nnameserver").servers ==
          Names{"10.0.0.1:53", "[fe80::1%eth0]:53"});
  // A machine without a search list has the domain of its own name.
  REQUIRE(parse_resolv_conf("nameserver 10.0.0.1", "node-1.example.com").search == Names{"example.com"});
  REQUIRE(parse_resolv_conf("search a.b", "node-1.example.com").search == Names{"a.b"});
  REQUIRE(parse_resolv_conf("", "node-1").search.empty());
}

TEST_CASE("a name is completed by the search list, in the order that ndots gives", "[discovery]") {
  auto conf = parse_resolv_conf(pod_conf);
  REQUIRE(names_to_ask("ww-0.ww", conf) ==
          Names{"ww-0.ww.default.svc.cluster.local", "ww-0.ww.svc.cluster.local", "ww-0.ww.cluster.local", "ww-0.ww"});
  REQUIRE(names_to_ask("db.example.com", conf).back() == "db.example.com");
  conf.ndots = 1;
  REQUIRE(names_to_ask("ww-0.ww", conf).front() == "ww-0.ww");
  REQUIRE(names_to_ask("ww-0.ww", conf).size() == 4);
  REQUIRE(names_to_ask("ww-0", conf).front() == "ww-0.default.svc.cluster.local");
  conf.search.clear();
  REQUIRE(names_to_ask("ww-0", conf) == Names{"ww-0"});
}

TEST_CASE("a name that is complete is asked for as it stands, and nothing else", "[discovery]") {
  const auto conf = parse_resolv_conf(pod_conf);
  REQUIRE(names_to_ask("ww-0.ww.", conf) == Names{"ww-0.ww"});
  REQUIRE(names_to_ask("ww-0.ww.default.svc.cluster.local", conf) == Names{"ww-0.ww.default.svc.cluster.local"});
  REQUIRE(names_to_ask("ww-0.ww.default.svc.other", conf) == Names{"ww-0.ww.default.svc.other"});
  REQUIRE(names_to_ask("ww-0.ww.default.svc", conf)[2] == "ww-0.ww.default.svc.cluster.local");
  const auto lan = parse_resolv_conf("search corp.example lan\noptions ndots:4");
  REQUIRE(names_to_ask("node-1.corp.example", lan) == Names{"node-1.corp.example"});
  // One label says too little: "lan" may stand in the middle of a name.
  REQUIRE(names_to_ask("node-1.lan", lan) == Names{"node-1.lan.corp.example", "node-1.lan.lan", "node-1.lan"});
}

TEST_CASE("the hosts file is read by every name of a line, whatever its case", "[discovery]") {
  constexpr std::string_view hosts =
      "127.0.0.1\tlocalhost\n10.0.0.1 Node-1.example.com node-1 # node-9\n#10.0.0.2 node-1\nfd00::1 node-1\r\n"
      "10.0.0.1 node-1\nbad node-1\n10.0.0.3";
  REQUIRE(addresses_in_hosts(hosts, "node-1") == Names{"10.0.0.1", "fd00::1"});
  REQUIRE(addresses_in_hosts(hosts, "NODE-1.example.com.") == Names{"10.0.0.1"});
  REQUIRE(addresses_in_hosts(hosts, "node-9").empty());
  REQUIRE(addresses_in_hosts("", "node-1").empty());
}

TEST_CASE("a pod with its node's resolv.conf lacks a DNS policy", "[discovery]") {
  const auto node = parse_resolv_conf("nameserver 172.18.0.1\noptions ndots:0\nsearch lan\n");
  const std::string_view host_network = "# Kubernetes-managed hosts file (host network).\n127.0.0.1 localhost\n";
  const std::string_view pod_network = "# Kubernetes-managed hosts file.\n127.0.0.1 localhost\n";
  REQUIRE(missing_dns_policy(node, host_network) == "ClusterFirstWithHostNet");
  REQUIRE(missing_dns_policy(node, pod_network) == "ClusterFirst");
  REQUIRE(missing_dns_policy(node, "127.0.0.1 localhost\n").empty());  // no pod
  REQUIRE(missing_dns_policy(parse_resolv_conf(pod_conf), host_network).empty());
}

TEST_CASE("an error of DNS says what each server did, with a next step", "[discovery]") {
  using base::Errc;
  const ServerFailures failures = {{"10.96.0.10:53", Errc::dns_silent}, {"10.96.0.11:53", Errc::dns_refused}};
  REQUIRE(reason_of(failures) == Errc::dns_refused);
  REQUIRE(reason_of({failures[0]}) == Errc::dns_silent);
  auto trouble = explain_trouble("address for ww-0", reason_of(failures), failures, "");
  REQUIRE(trouble.text ==
          "no address for ww-0: the DNS server 10.96.0.10:53 gives no answer in time, 10.96.0.11:53 "
          "refuses the question (REFUSED)");
  REQUIRE(trouble.next_step.find("--dns-servers") != std::string::npos);
  REQUIRE(explain_trouble("x", Errc::dns_silent, {failures[0]}, "").next_step.find("5353") != std::string::npos);
  trouble = explain_trouble("SRV record for x", Errc::not_found, {}, "");
  REQUIRE(trouble.text == "no SRV record for x");
  REQUIRE(trouble.next_step.empty());
  trouble = explain_trouble("SRV record for x", Errc::not_found, {}, "ClusterFirstWithHostNet");
  REQUIRE(trouble.next_step == "set dnsPolicy: ClusterFirstWithHostNet in the pod's spec");
}
