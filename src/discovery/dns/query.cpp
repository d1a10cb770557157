// Needed by ares_parse_a_reply and ares_parse_aaaa_reply: deprecated in Debian 13's c-ares, but Debian 12's has nothing
// else.
#define CARES_NO_DEPRECATED
#include "discovery/dns/query.hpp"

#include <ares.h>
#include <arpa/inet.h>
#include <netdb.h>
#include <netinet/in.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <boost/asio/this_coro.hpp>
#include <memory>
#include <optional>
#include <utility>

#include "base/assert.hpp"
#include "base/outside_file.hpp"
#include "discovery/candidate.hpp"
#include "net/timer.hpp"

namespace whitewater::discovery {

using base::Errc;
using base::Result;
namespace asio = boost::asio;

namespace {

constexpr std::size_t hosts_bytes_max = 1UL << 20;
constexpr auto system_hosts_path = "/etc/hosts";
constexpr auto local_server = "127.0.0.1:53";  // libc's, where resolv.conf names none

std::vector<std::string> addresses_of(const std::string& message, DnsType type, std::size_t limit) {
  std::vector<std::string> addresses;
  hostent* host = nullptr;
  const auto* bytes = reinterpret_cast<const unsigned char*>(message.data());
  const auto size = static_cast<int>(message.size());
  const int status = type == DnsType::a ? ares_parse_a_reply(bytes, size, &host, nullptr, nullptr)
                                        : ares_parse_aaaa_reply(bytes, size, &host, nullptr, nullptr);
  if (status != ARES_SUCCESS || host == nullptr) return addresses;
  const std::unique_ptr<hostent, decltype(&ares_free_hostent)> owner(host, &ares_free_hostent);
  for (char** address = host->h_addr_list; *address != nullptr; ++address) {
    std::array<char, INET6_ADDRSTRLEN> text{};
    if (addresses.size() == limit) break;
    if (inet_ntop(host->h_addrtype, *address, text.data(), text.size()) != nullptr) addresses.emplace_back(text.data());
  }
  return addresses;
}

// Asks the servers for one name, for one or two record types at once. Each question has a socket of its own, because
// two packets on one socket can race in the kernel's connection tracking and one is lost. The next server is asked when
// the ones before it have failed or have used their share of the time; their late answers still count.
class Round {
 public:
  Round(net::Executor executor, const ResolverOptions& options, std::vector<DnsQuestion> questions)
      : executor_(executor), options_(options), news_(std::make_shared<net::Timer>(executor)) {
    for (auto& question : questions) topics_.push_back({std::move(question), {}, std::nullopt});
  }
  ~Round() {
    for (const auto& topic : topics_) {
      for (const auto& lookup : topic.lookups) {
        if (lookup) lookup->close();
      }
    }
  }
  Round(const Round&) = delete;
  Round& operator=(const Round&) = delete;

  // Ends at `end` at the latest. Moves the servers that did not answer to the end of `servers`.
  net::Awaitable<void> run(std::vector<std::string>& servers, base::Instant end);

  // Empty while there is no answer.
  [[nodiscard]] const std::string& message(std::size_t topic) const {
    static const std::string none;
    const auto& answered = topics_[topic].answered;
    return answered ? topics_[topic].lookups[*answered]->message() : none;
  }
  // The addresses of both families, A first.
  [[nodiscard]] std::vector<std::string> addresses() const {
    std::vector<std::string> all;
    for (std::size_t i = 0; i < topics_.size(); ++i) {
      if (!topics_[i].answered) continue;
      auto some = addresses_of(message(i), topics_[i].question.type, addresses_per_candidate_max);
      all.insert(all.end(), some.begin(), some.end());
    }
    return all;
  }
  // Returns the addresses of `family`, or those of the other family if a server has said that `family` has none.
  [[nodiscard]] std::vector<std::string> addresses_preferring(DnsType family) const {
    const std::size_t preferred = topics_.front().question.type == family ? 0 : 1;
    for (const std::size_t i : {preferred, 1 - preferred}) {
      if (!topics_[i].answered) break;
      if (auto some = addresses_of(message(i), topics_[i].question.type, candidates_max); !some.empty()) return some;
    }
    return {};
  }
  [[nodiscard]] bool is_answered() const {
    return std::all_of(topics_.begin(), topics_.end(), [](const Topic& topic) { return topic.answered.has_value(); });
  }
  [[nodiscard]] const ServerFailures& failures() const { return failures_; }

 private:
  struct Topic {
    DnsQuestion question;
    std::vector<std::shared_ptr<DnsLookup>> lookups;  // one a server, null where it was not asked
    std::optional<std::size_t> answered;              // by which server
  };
  void ask(const std::string& server);
  void take_answers();
  [[nodiscard]] bool has_failed() const;
  void judge(std::vector<std::string>& servers);

  net::Executor executor_;
  const ResolverOptions& options_;
  std::shared_ptr<net::Timer> news_;  // cancelled by each lookup that ends
  std::vector<Topic> topics_;
  ServerFailures failures_;
};

void Round::ask(const std::string& server) {
  for (auto& topic : topics_) {
    if (topic.answered) {
      topic.lookups.push_back(nullptr);
      continue;
    }
    const DnsPatience patience{options_.try_timeout, options_.tries};
    topic.lookups.push_back(std::make_shared<DnsLookup>(executor_, patience, [news = news_] { news->cancel(); }));
    topic.lookups.back()->start(server, topic.question);
  }
}

void Round::take_answers() {
  for (auto& topic : topics_) {
    for (std::size_t i = 0; i < topic.lookups.size() && !topic.answered; ++i) {
      const auto& lookup = topic.lookups[i];
      if (lookup && lookup->is_done() && lookup->error() == Errc{}) topic.answered = i;
    }
  }
}

// Whether some question is open that none of the servers asked so far will answer.
bool Round::has_failed() const {
  return std::any_of(topics_.begin(), topics_.end(), [](const Topic& topic) {
    return !topic.answered && std::all_of(topic.lookups.begin(), topic.lookups.end(),
                                          [](const auto& lookup) { return !lookup || lookup->is_done(); });
  });
}

net::Awaitable<void> Round::run(std::vector<std::string>& servers, base::Instant end) {
  const auto begin = net::now();
  const auto share =
      std::min<base::Duration>(options_.try_timeout, (end - begin) / static_cast<std::int64_t>(servers.size() + 1));
  auto next_at = begin;
  bool has_addresses = false;
  std::size_t asked = 0;
  while (true) {
    take_answers();
    if (is_answered()) break;
    const auto time = net::now();
    // The addresses of one family are enough. The other family gets a moment more.
    if (!has_addresses && topics_.size() > 1 && !addresses().empty()) {
      has_addresses = true;
      end = std::min(end, time + options_.second_family_grace);
    }
    if (time >= end) break;
    const bool is_next = asked < servers.size();
    if (is_next && (time >= next_at || has_failed())) {
      ask(servers[asked++]);
      next_at = time + share;
      continue;
    }
    if (!is_next && has_failed()) break;
    const auto wake_at = is_next ? std::min(next_at, end) : end;
    news_->expires_after(wake_at - time);
    co_await news_->async_wait(net::as_result);
    const auto state = co_await asio::this_coro::cancellation_state;
    if (state.cancelled() != asio::cancellation_type::none) {
      net::throw_cancelled();
    }
  }
  judge(servers);
}

void Round::judge(std::vector<std::string>& servers) {
  std::vector<std::string> good;
  std::vector<std::string> bad;
  // No server was asked: the names before this one have used up the time.
  const bool is_late = topics_.front().lookups.empty();
  for (std::size_t i = 0; i < servers.size(); ++i) {
    bool has_answered = false;
    std::optional<Errc> reason;
    if (is_late) reason = Errc::dns_silent;
    for (const auto& topic : topics_) {
      if (i >= topic.lookups.size() || !topic.lookups[i]) continue;
      const auto& lookup = *topic.lookups[i];
      if (!lookup.is_done()) {
        reason = reason.value_or(Errc::dns_silent);
      } else if (lookup.error() == Errc{}) {
        has_answered = true;
      } else {
        reason = lookup.error();
      }
    }
    if (reason) failures_.push_back({servers[i], *reason});
    (reason && !has_answered ? bad : good).push_back(servers[i]);
  }
  servers = std::move(good);
  servers.insert(servers.end(), bad.begin(), bad.end());
}

std::vector<std::string> servers_of(const ResolverOptions& options, const ResolvConf& conf) {
  if (!options.servers.empty()) return options.servers;
  return conf.servers.empty() ? std::vector<std::string>{local_server} : conf.servers;
}

std::vector<std::string> find_in_hosts_files(const ResolverOptions& options, const std::string& host) {
  auto addresses = addresses_in_hosts(base::read_outside_file(options.hosts_path, hosts_bytes_max).text, host);
  if (!addresses.empty() || options.hosts_path == system_hosts_path) return addresses;
  return addresses_in_hosts(base::read_outside_file(system_hosts_path, hosts_bytes_max).text, host);
}

// Asks DNS for each name that `host` may mean. Without a `family`, both count.
net::Awaitable<Result<std::vector<std::string>>> search_addresses(net::Executor executor, ResolverOptions options,
                                                                  std::string host, std::optional<DnsType> family,
                                                                  ServerFailures* failures) {
  const auto end = net::now() + options.total_timeout;
  const auto conf = read_resolv_conf(options);
  auto servers = servers_of(options, conf);
  boost::system::error_code error = Errc::not_found;
  const auto names = names_to_ask(host, conf);
  bool is_search_over = false;
  for (const auto& name : names) {
    const bool is_as_it_stands = name == host;
    if (is_search_over && !is_as_it_stands) continue;
    // Keeps half of the remaining time for the name as it stands, in case the servers are silent about a search domain.
    const auto begin = net::now();
    const bool is_before_it = !is_as_it_stands && &name != &names.back();
    const auto name_end = is_before_it ? begin + (end - begin) / 2 : end;
    Round round(executor, options, {{name, DnsType::a}, {name, DnsType::aaaa}});
    co_await round.run(servers, name_end);
    auto addresses = family ? round.addresses_preferring(*family) : round.addresses();
    if (!addresses.empty()) co_return addresses;
    if (round.is_answered()) continue;
    // If one family gets "no such name" and the other no answer, the name may exist.
    if (failures != nullptr) *failures = round.failures();
    error = reason_of(round.failures());
    // As in libc, the search goes on only after a server failure for this one domain. After silence it ends, because
    // the name may exist here and a further domain may have the same name for something else. The name as it stands is
    // still asked.
    if (error != Errc::dns_failed) is_search_over = true;
  }
  co_return error;
}

}  // namespace

ResolvConf read_resolv_conf(const ResolverOptions& options) {
  std::array<char, 256> host_name{};
  if (::gethostname(host_name.data(), host_name.size() - 1) != 0) host_name[0] = '\0';
  return parse_resolv_conf(base::read_outside_file(options.resolv_conf_path, resolv_conf_bytes_max).text,
                           host_name.data());
}

DnsTrouble explain_trouble(const ResolverOptions& options, const std::string& record, boost::system::error_code error,
                           const ServerFailures& failures) {
  const auto hosts = base::read_outside_file(options.hosts_path, hosts_bytes_max);
  return explain_trouble(record, error, failures, missing_dns_policy(read_resolv_conf(options), hosts.text));
}

net::Awaitable<Result<std::string>> query_srv(net::Executor executor, ResolverOptions options, std::string name,
                                              DnsTransport transport, ServerFailures* failures) {
  auto servers = servers_of(options, read_resolv_conf(options));
  Round round(executor, options, {{std::move(name), DnsType::srv, transport}});
  co_await round.run(servers, net::now() + options.total_timeout);
  if (round.is_answered()) co_return round.message(0);
  if (failures != nullptr) *failures = round.failures();
  co_return reason_of(round.failures());
}

net::Awaitable<Result<std::vector<std::string>>> query_addresses(net::Executor executor, ResolverOptions options,
                                                                 std::string host, ServerFailures* failures) {
  if (auto addresses = find_in_hosts_files(options, host); !addresses.empty()) co_return addresses;
  co_return co_await search_addresses(executor, std::move(options), std::move(host), std::nullopt, failures);
}

net::Awaitable<Result<std::vector<std::string>>> query_one_family(net::Executor executor, ResolverOptions options,
                                                                  std::string host, DnsType family,
                                                                  ServerFailures* failures) {
  // The answer of the other family does not shorten the wait for this one.
  options.second_family_grace = options.total_timeout;
  return search_addresses(executor, std::move(options), std::move(host), family, failures);
}

net::Awaitable<Result<bool>> does_name_exist(net::Executor executor, ResolverOptions options, std::string name) {
  constexpr std::size_t header_bytes = 12;
  constexpr unsigned rcode_ok = 0;
  const auto message = co_await query_srv(executor, std::move(options), std::move(name), DnsTransport::udp);
  if (!message) co_return message.error();
  if (message->size() < header_bytes) co_return Errc::malformed;
  co_return (static_cast<unsigned char>((*message)[3]) & 0x0fU) == rcode_ok;
}

}  // namespace whitewater::discovery
