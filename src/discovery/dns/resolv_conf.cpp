#include "discovery/dns/resolv_conf.hpp"

#include <algorithm>
#include <charconv>

#include "base/text.hpp"
#include "discovery/candidate.hpp"

namespace whitewater::discovery {

namespace {

constexpr std::size_t search_entries_max = 64;
constexpr std::uint32_t ndots_max = 15;  // libc caps ndots at the same value.
constexpr std::uint16_t dns_port = 53;

std::vector<std::string_view> fields_of(std::string_view line) {
  constexpr std::string_view blanks = " \t\r";
  std::vector<std::string_view> words;
  while (true) {
    const auto first = line.find_first_not_of(blanks);
    if (first == std::string_view::npos) return words;
    line.remove_prefix(first);
    const auto end = std::min(line.find_first_of(blanks), line.size());
    words.push_back(line.substr(0, end));
    line.remove_prefix(end);
  }
}

std::string_view take_line(std::string_view& text) {
  const auto end = std::min(text.find('\n'), text.size());
  const auto line = text.substr(0, end);
  text.remove_prefix(std::min(end + 1, text.size()));
  return line;
}

void take_options(const std::vector<std::string_view>& words, ResolvConf& conf) {
  constexpr std::string_view key = "ndots:";
  for (const auto word : words) {
    if (!word.starts_with(key)) continue;
    std::uint32_t value = 0;
    const auto digits = word.substr(key.size());
    const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
    if (error == std::errc() && end != digits.data()) conf.ndots = std::min(value, ndots_max);
  }
}

// Returns true if `host` is already fully qualified. The resolver must not append a search domain to such a name,
// because a wildcard record in that domain could then answer for a pod that is down.
bool is_complete(std::string_view host, const ResolvConf& conf) {
  // A Kubernetes name that contains ".svc." already ends in the cluster's domain.
  if (host.find(".svc.") != std::string_view::npos) return true;
  return std::any_of(conf.search.begin(), conf.search.end(), [&](const std::string& domain) {
    return domain.find('.') != std::string::npos && host.ends_with("." + domain);
  });
}

}  // namespace

ResolvConf parse_resolv_conf(std::string_view text, std::string_view host_name) {
  ResolvConf conf;
  bool has_search = false;
  text = text.substr(0, resolv_conf_bytes_max);
  while (!text.empty()) {
    const auto words = fields_of(take_line(text));
    if (words.size() < 2) continue;
    // A link-local server address has an interface suffix, as in fe80::1%eth0, which the validity check must ignore.
    const bool is_server = words[0] == "nameserver" && base::is_ip_literal(words[1].substr(0, words[1].find('%')));
    if (is_server && conf.servers.size() < name_servers_max) {
      conf.servers.push_back(describe(base::HostPort{std::string(words[1]), dns_port}));
    } else if (words[0] == "options") {
      take_options(words, conf);
    } else if (words[0] == "search" || words[0] == "domain") {
      has_search = true;
      conf.search.clear();
      for (std::size_t i = 1; i < words.size() && conf.search.size() < search_entries_max; ++i) {
        const auto name = base::without_root(words[i]);
        if (base::is_host_valid(name)) conf.search.emplace_back(name);
      }
    }
  }
  const auto dot = host_name.find('.');
  if (!has_search && dot != std::string_view::npos && base::is_host_valid(host_name.substr(dot + 1))) {
    conf.search.emplace_back(host_name.substr(dot + 1));
  }
  return conf;
}

std::vector<std::string> names_to_ask(std::string_view host, const ResolvConf& conf) {
  const bool is_absolute = host.ends_with('.');
  host = base::without_root(host);
  if (is_absolute || is_complete(host, conf)) return {std::string(host)};
  std::vector<std::string> names;
  for (const auto& domain : conf.search) {
    auto name = std::string(host) + "." + domain;
    if (base::is_host_valid(name)) names.push_back(std::move(name));
  }
  const auto dots = static_cast<std::uint32_t>(std::count(host.begin(), host.end(), '.'));
  names.emplace(dots >= conf.ndots ? names.begin() : names.end(), host);
  return names;
}

std::vector<std::string> addresses_in_hosts(std::string_view hosts_file, std::string_view host) {
  std::vector<std::string> addresses;
  host = base::without_root(host);
  while (!hosts_file.empty() && addresses.size() < addresses_per_candidate_max) {
    auto line = take_line(hosts_file);
    line = line.substr(0, line.find('#'));
    // To save time, skip lines that are too short to contain the name.
    if (line.size() <= host.size()) continue;
    const auto words = fields_of(line);
    if (words.size() < 2 || !base::is_ip_literal(words[0])) continue;
    const bool is_named = std::any_of(words.begin() + 1, words.end(), [host](std::string_view word) {
      return base::equals_ignoring_case(base::without_root(word), host);
    });
    const bool is_known = std::find(addresses.begin(), addresses.end(), words[0]) != addresses.end();
    if (is_named && !is_known) addresses.emplace_back(words[0]);
  }
  return addresses;
}

std::string_view missing_dns_policy(const ResolvConf& conf, std::string_view hosts_file) {
  // The kubelet begins the hosts file with a line such as "# Kubernetes-managed hosts file (host network)."
  const auto first = take_line(hosts_file);
  if (first.find("Kubernetes-managed hosts file") == std::string_view::npos) return {};
  const bool names_cluster = std::any_of(conf.search.begin(), conf.search.end(), [](const std::string& domain) {
    return domain.starts_with("svc.") || domain.find(".svc.") != std::string::npos;
  });
  if (names_cluster) return {};
  return first.find("host network") == std::string_view::npos ? "ClusterFirst" : "ClusterFirstWithHostNet";
}

}  // namespace whitewater::discovery
