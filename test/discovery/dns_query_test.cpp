// Names, servers and their failures as a program of a pod meets them, against DNS servers of the test's own.
#include "discovery/dns/query.hpp"

#include <unistd.h>

#include <fstream>

#include "catch.hpp"
#include "discovery/static_source.hpp"
#include "responder_env.hpp"

using namespace whitewater;
using namespace whitewater::discovery;
using base::Errc;
using base::milliseconds;

using Names = std::vector<std::string>;

namespace {

// resolv.conf and a hosts file of the test's own. The servers' ports are given by option, as resolv.conf has none.
class System {
 public:
  explicit System(const std::string& resolv_conf, const std::string& hosts = "") {
    char folder[] = "/tmp/whitewater-names-XXXXXX";
    REQUIRE(mkdtemp(folder) != nullptr);
    folder_ = folder;
    std::ofstream(folder_ + "/resolv.conf") << resolv_conf;
    std::ofstream(folder_ + "/hosts") << hosts;
  }
  ~System() {
    for (const auto* name : {"/resolv.conf", "/hosts"}) unlink((folder_ + name).c_str());
    rmdir(folder_.c_str());
  }
  System(const System&) = delete;
  System& operator=(const System&) = delete;
  [[nodiscard]] ResolverOptions options(Names servers) const {
    ResolverOptions options;
    options.servers = std::move(servers);
    options.resolv_conf_path = folder_ + "/resolv.conf";
    options.hosts_path = folder_ + "/hosts";
    return options;
  }

 private:
  std::string folder_;
};

const std::string pod_conf = "search default.svc.cluster.local svc.cluster.local cluster.local\noptions ndots:5\n";

// The names that were asked for, each once, in order.
Names names_asked(const DnsResponder& responder) {
  Names names;
  for (const auto& question : responder.asked) {
    auto name = question.substr(question.rfind(' ') + 1);
    if (names.empty() || names.back() != name) names.push_back(std::move(name));
  }
  return names;
}

}  // namespace

TEST_CASE("a short name is found by the search list with one question for each family", "[dns]") {
  with_responder([](net::Executor executor, DnsResponder& responder) -> net::Awaitable<void> {
    responder.add(responder_host(1), "127.8.90.2");
    const System pod(pod_conf);
    const auto options = pod.options({responder.server()});
    const auto found = co_await query_addresses(executor, options, "whitewater-1.whitewater-headless");
    REQUIRE(found.value() == Names{"127.8.90.2"});
    REQUIRE(responder.asked.size() == 2);
    const auto with_namespace = co_await query_addresses(executor, options, "whitewater-1.whitewater-headless.default");
    REQUIRE(with_namespace.value() == Names{"127.8.90.2"});
    // The pod's name alone, where its service's domain is searched.
    const System own("search whitewater-headless.default.svc.cluster.local\n");
    REQUIRE((co_await query_addresses(executor, own.options({responder.server()}), "whitewater-1")).has_value());
  });
}

TEST_CASE("ndots decides whether a name is first asked for as it stands", "[dns]") {
  with_responder([](net::Executor executor, DnsResponder& responder) -> net::Awaitable<void> {
    responder.add("db.example", "127.8.90.1");
    responder.add("db.example.lan.test", "127.8.90.66");
    const System few("search lan.test\noptions ndots:1\n");
    REQUIRE((co_await query_addresses(executor, few.options({responder.server()}), "db.example")).value() ==
            Names{"127.8.90.1"});
    const System many("search lan.test\noptions ndots:5\n");
    REQUIRE((co_await query_addresses(executor, many.options({responder.server()}), "db.example")).value() ==
            Names{"127.8.90.66"});
    REQUIRE((co_await query_addresses(executor, many.options({responder.server()}), "db.example.")).value() ==
            Names{"127.8.90.1"});
  });
}

TEST_CASE("a full name that is denied is not looked for elsewhere", "[dns]") {
  with_responder([](net::Executor executor, DnsResponder& responder) -> net::Awaitable<void> {
    // As a wildcard record of the search domain would answer it.
    responder.add(responder_host(1) + ".corp.test", "127.8.90.66");
    const System pod("search corp.test\noptions ndots:1\n");
    const auto options = pod.options({responder.server()});
    REQUIRE((co_await query_addresses(executor, options, responder_host(1))).error() == Errc::not_found);
    REQUIRE(names_asked(responder) == Names{responder_host(1)});
    responder.asked.clear();
    REQUIRE((co_await query_addresses(executor, options, "nobody.ww")).error() == Errc::not_found);
    REQUIRE(names_asked(responder) == Names{"nobody.ww", "nobody.ww.corp.test"});
  });
}

TEST_CASE("a name in the hosts file is answered without a DNS question", "[dns]") {
  with_responder([](net::Executor executor, DnsResponder& responder) -> net::Awaitable<void> {
    const System machine("search lan.test\n", "10.1.0.1 node-1.example.com node-1\nfd00::1 node-1\n");
    const auto options = machine.options({responder.server()});
    const auto addresses = co_await query_addresses(executor, options, "node-1");
    REQUIRE(addresses.value() == Names{"10.1.0.1", "fd00::1"});
    REQUIRE((co_await query_addresses(executor, options, "node-1.example.com")).value() == Names{"10.1.0.1"});
    REQUIRE(responder.asked.empty());
  });
}

namespace {

// Runs two more servers beside the body's own.
net::Awaitable<void> with_two_more(net::Executor executor, DnsResponder& last,
                                   net::Awaitable<void> (*body)(net::Executor, Names, DnsResponder&, DnsResponder&)) {
  DnsResponder first(executor);
  DnsResponder second(executor);
  net::TaskGroup tasks(executor);
  tasks.spawn(first.run());
  tasks.spawn(second.run());
  std::exception_ptr failure;
  try {
    co_await body(executor, {first.server(), second.server(), last.server()}, first, second);
  } catch (...) {
    failure = std::current_exception();
  }
  first.stop();
  second.stop();
  co_await tasks.join();
  if (failure) std::rethrow_exception(failure);
}

}  // namespace

// With the times that a member uses, and a short name whose first domain is another one.
TEST_CASE("after two silent servers the third one is asked in time, also with a search list", "[dns]") {
  with_responder([](net::Executor executor, DnsResponder& responder) -> net::Awaitable<void> {
    responder.add(responder_host(1), "127.8.90.2");
    co_await with_two_more(
        executor, responder,
        [](net::Executor executor, Names servers, DnsResponder& first, DnsResponder& second) -> net::Awaitable<void> {
          first.knobs.drops_udp = second.knobs.drops_udp = true;
          const System pod("search cluster.local svc.cluster.local default.svc.cluster.local\noptions ndots:5\n");
          const auto found =
              co_await query_addresses(executor, pod.options(servers), "whitewater-1.whitewater-headless");
          REQUIRE(found.value() == Names{"127.8.90.2"});
          REQUIRE(first.asked.size() == 2);  // silence costs its time once, not for each name
        });
  });
}

TEST_CASE("a server that refuses or fails hands the question to the next at once", "[dns]") {
  with_responder([](net::Executor executor, DnsResponder& responder) -> net::Awaitable<void> {
    responder.add(responder_host(1), "127.8.90.2");
    co_await with_two_more(
        executor, responder,
        [](net::Executor executor, Names servers, DnsResponder& first, DnsResponder& second) -> net::Awaitable<void> {
          first.knobs.rcode = 5;
          second.knobs.rcode = 2;
          const System pod(pod_conf);
          const auto begin = net::now();
          REQUIRE((co_await query_addresses(executor, pod.options(servers), responder_host(1))).has_value());
          REQUIRE(net::now() - begin < milliseconds(350));  // nobody's share of the time was waited for
          servers.pop_back();
          ServerFailures failures;
          const auto failed = co_await query_addresses(executor, pod.options(servers), responder_host(1), &failures);
          REQUIRE(failed.error() == Errc::dns_failed);
          REQUIRE(failures == ServerFailures{{servers[0], Errc::dns_refused}, {servers[1], Errc::dns_failed}});
          servers.pop_back();
          const auto refused = co_await query_addresses(executor, pod.options(servers), responder_host(1));
          REQUIRE(refused.error() == Errc::dns_refused);
          REQUIRE(refused.error().message().find("REFUSED") != std::string::npos);
        });
  });
}

TEST_CASE("a server failure for one search domain does not end the search, silence does", "[dns]") {
  with_responder([](net::Executor executor, DnsResponder& responder) -> net::Awaitable<void> {
    responder.add("ww-1.second.test", "127.8.90.2");
    responder.knobs.rcode_of["ww-1.first.test"] = 2;
    const System machine("search first.test second.test\n");
    auto options = machine.options({responder.server()});
    REQUIRE((co_await query_addresses(executor, options, "ww-1")).value() == Names{"127.8.90.2"});
    REQUIRE((co_await query_addresses(executor, options, "ww-1.first.test")).error() == Errc::dns_failed);
    responder.asked.clear();
    responder.knobs.drops_udp = true;
    options.total_timeout = milliseconds(1500);  // the second name needs a share of it, also on a busy machine
    REQUIRE((co_await query_addresses(executor, options, "ww-1")).error() == Errc::dns_silent);
    REQUIRE(names_asked(responder) == Names{"ww-1.first.test", "ww-1"});  // and the name as it stands
  });
}

TEST_CASE("a static source reports that DNS is silent, and stops when it answers", "[dns]") {
  with_responder([](net::Executor executor, DnsResponder& responder) -> net::Awaitable<void> {
    const System pod(pod_conf);
    auto options = pod.options({responder.server()});
    options.total_timeout = milliseconds(100);
    StaticSource source(executor, {make_candidate("ww-1", {"ww-1.ww", 8090})}, options);
    REQUIRE((co_await source.resolve("ww-1.ww", 8090)).error() == Errc::dns_no_name);
    REQUIRE((co_await source.discover())->last_error.empty());  // a pod that is not there yet is no trouble
    responder.knobs.drops_udp = true;
    REQUIRE((co_await source.resolve("ww-1.ww", 8090)).error() == Errc::dns_silent);
    const auto set = co_await source.discover();
    REQUIRE(set->last_error ==
            "no address for ww-1.ww: the DNS server " + responder.server() + " gives no answer in time");
    REQUIRE(set->next_step.find("network policy") != std::string::npos);
    responder.knobs.drops_udp = false;
    responder.add("ww-1.ww.default.svc.cluster.local", "127.8.90.2");
    REQUIRE((co_await source.resolve("ww-1.ww", 8090)).has_value());
    REQUIRE((co_await source.discover())->last_error.empty());
  });
}

TEST_CASE("a pod on its node's network without a DNS policy is told which one it needs", "[dns]") {
  with_responder([](net::Executor executor, DnsResponder& responder) -> net::Awaitable<void> {
    const System pod("nameserver 172.18.0.1\noptions ndots:0\n",
                     "# Kubernetes-managed hosts file (host network).\n127.0.0.1 localhost\n");
    StaticSource source(executor, {make_candidate("ww-1", {"ww-1.ww", 8090})}, pod.options({responder.server()}));
    REQUIRE((co_await source.resolve("ww-1.ww", 8090)).error() == Errc::dns_no_name);
    const auto set = co_await source.discover();
    REQUIRE(set->next_step == "set dnsPolicy: ClusterFirstWithHostNet in the pod's spec");
  });
}
