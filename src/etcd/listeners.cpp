#include "etcd/listeners.hpp"

#include <algorithm>
#include <initializer_list>

#include "options/value.hpp"

namespace whitewater::etcd {
namespace {

constexpr std::size_t token_as_secret_bytes_min = 32;
constexpr std::uint64_t self_signed_years_max = 1000;

using Urls = std::vector<std::string>;

bool is_tls_url(const std::string& url) { return url.starts_with("https://") || url.starts_with("unixs://"); }

Urls urls_of(const Settings& settings, std::initializer_list<const char*> flags) {
  std::string lists;
  for (const char* flag : flags) lists += settings.value_of(flag, "") + ",";
  return options::split_list(lists);
}

// Replaces the host 0.0.0.0 in `url` with "[::]". With 0.0.0.0, etcd listens on both IPv4 and IPv6, whereas Whitewater
// needs "[::]" for that. "[::]" also works on a machine without IPv6. The URL stays unchanged if another URL listens on
// the same port at a specific IPv6 address, because the two would conflict.
void widen_wildcard(const Settings& settings, std::string& url) {
  constexpr std::string_view wildcard = "0.0.0.0";
  const std::size_t host = url.find("://") + 3;
  if (!url.starts_with("http") || url.substr(host, url.rfind(':') - host) != wildcard) return;
  const std::string ipv6_end = "]" + url.substr(url.rfind(':'));
  const Urls all =
      urls_of(settings, {"listen-client-urls", "listen-client-http-urls", "listen-metrics-urls", "listen-peer-urls"});
  const bool overlaps = std::ranges::any_of(all, [&](const std::string& other) {
    return address_of(other).value_or("").ends_with(ipv6_end) && address_of(other) != "[::" + ipv6_end;
  });
  if (!overlaps) url.replace(host, wildcard.size(), "[::]");
}

Urls listen_urls(const Settings& settings, Translation& out, const std::string& flag, const std::string& otherwise) {
  Urls urls;
  for (std::string url : options::split_list(settings.value_of(flag, otherwise))) {
    url.erase(url.find_last_not_of('/') + 1);
    const std::string scheme = url.substr(0, url.find(":/"));
    if (scheme == url || (scheme != "http" && scheme != "https" && scheme != "unix" && scheme != "unixs")) {
      out.refuse(std::string("--").append(flag).append(": ").append(url).append(
          " is no URL with http://, https://, unix:// or unixs://"));
      continue;
    }
    // Normalize a URL such as unix:/run/etcd.sock to unix:///run/etcd.sock.
    if (!url.starts_with(scheme + "://")) url.insert(scheme.size() + 1, "//");
    widen_wildcard(settings, url);
    if (std::ranges::count(urls, url) == 0) urls.push_back(url);
  }
  if (urls.empty() && !otherwise.empty()) out.refuse("--" + flag + " names no URL");
  return urls;
}

// Merges an address that is listed with both http:// and https:// into one entry without a scheme. Whitewater serves
// both plain text and TLS at such an address, as etcd does.
Urls merge_schemes(const Urls& urls) {
  Urls merged;
  for (const std::string& url : urls) {
    const std::string place = url.substr(url.find("://") + 3);
    const bool has_both = url.starts_with("http") && std::ranges::count(urls, "http://" + place) > 0 &&
                          std::ranges::count(urls, "https://" + place) > 0;
    if (!has_both || is_tls_url(url)) merged.push_back(has_both ? place : url);
  }
  return merged;
}

void add_urls(Translation& out, std::string_view option, const Urls& urls) {
  if (!urls.empty()) out.add(option, options::join_list(urls));
}

void warn_of_plain_urls(const Settings& settings, Translation& out, const std::string& guard, const Urls& urls) {
  if (!settings.is_on(guard)) return;
  for (const std::string& url : urls) {
    if (is_tls_url(url)) continue;
    out.warnings.push_back(std::string(url).append(" has no TLS, so --").append(guard).append(" does not guard it"));
  }
}

void add_self_signed(const Settings& settings, Translation& out) {
  if (!settings.is_on("auto-tls")) return out.refuse("an https:// URL needs --cert-file and --key-file");
  const std::string years = settings.value_of("self-signed-cert-validity", "10");
  const auto number = options::parse_count(years);
  if (!number) return out.refuse("--self-signed-cert-validity: \"" + years + "\" is no number of years");
  // In etcd's configuration file, a validity of 0 means one year.
  out.self_signed_years = static_cast<int>(std::clamp<std::uint64_t>(*number, 1, self_signed_years_max));
  out.self_signed_file = settings.data_dir() + "/fixtures/client.pem";
  out.add("cert-file", out.self_signed_file);
  out.add("key-file", out.self_signed_file);
}

void add_client_listeners(const Settings& settings, Translation& out) {
  Urls urls = listen_urls(settings, out, "listen-client-urls", "http://localhost:2379");
  const Urls of_http = listen_urls(settings, out, "listen-client-http-urls", "");
  const Urls of_metrics = listen_urls(settings, out, "listen-metrics-urls", "");
  add_urls(out, "listen-client", merge_schemes(urls));
  add_urls(out, "listen-client-http", merge_schemes(of_http));
  add_urls(out, "listen-metrics", of_metrics);
  urls.insert(urls.end(), of_http.begin(), of_http.end());
  const bool wants_tls = std::ranges::any_of(urls, is_tls_url) || std::ranges::any_of(of_metrics, is_tls_url);
  if (wants_tls && settings.value_of("cert-file", "").empty()) add_self_signed(settings, out);
  if (settings.is_on("client-cert-auth") && settings.value_of("trusted-ca-file", "").empty()) {
    return out.refuse("--client-cert-auth needs --trusted-ca-file");
  }
  warn_of_plain_urls(settings, out, "client-cert-auth", urls);
}

// Emulates etcd's --peer-auto-tls, which encrypts the traffic but accepts any peer. Whitewater uses a shared peer
// secret derived from --initial-cluster-token instead. It also accepts a secret derived from etcd's public default
// token, so that members can join without a token. If --initial-cluster-token is long enough to be a real secret, the
// default is not accepted, because anybody could use it.
void add_automatic_secret(const Settings& settings, Translation& out) {
  if (!settings.is_on("peer-auto-tls")) {
    return out.refuse("an https:// URL of a peer needs --peer-cert-file and --peer-key-file");
  }
  const std::string token = settings.value_of("initial-cluster-token", "");
  const bool is_secret = token.size() >= token_as_secret_bytes_min;
  out.secret_file = settings.data_dir() + "/fixtures/peer-secret";
  out.replaces_secret = !token.empty();
  if (!token.empty()) out.secret_seeds.push_back(token);
  if (!is_secret) out.secret_seeds.emplace_back("etcd-cluster");
  out.add("peer-secret-file", out.secret_file);
  out.warnings.emplace_back(
      is_secret ? "with --peer-auto-tls, --initial-cluster-token is the secret of the members: a joiner needs it too"
                : "--peer-auto-tls takes any peer, unless --initial-cluster-token has 32 or more random characters");
}

void add_peer_listeners(const Settings& settings, Translation& out) {
  const Urls urls = listen_urls(settings, out, "listen-peer-urls", "http://localhost:2380");
  if (urls.empty()) return;
  out.add("listen", urls.front());
  // No address to advertise can be derived from port 0 or a Unix socket, so use etcd's default.
  const bool has_port = urls.front().starts_with("http") && !urls.front().ends_with(":0");
  if (!has_port && settings.value_of("initial-advertise-peer-urls", "").empty()) out.add("advertise", "localhost:2380");
  add_urls(out, "listen-peer", {urls.begin() + 1, urls.end()});
  if (settings.is_on("peer-skip-client-san-verification")) out.add("peer-skip-client-san-verification", "true");
  const bool wants_tls =
      std::ranges::any_of(urls, is_tls_url) ||
      std::ranges::any_of(options::split_list(settings.value_of("initial-advertise-peer-urls", "")), is_tls_url);
  if (wants_tls) {
    out.add("peer-refuse-plain-text", "true");
    if (settings.value_of("peer-cert-file", "").empty()) add_automatic_secret(settings, out);
  } else {
    warn_of_plain_urls(settings, out, "peer-client-cert-auth", urls);
  }
  if (settings.is_on("peer-client-cert-auth") && settings.value_of("peer-trusted-ca-file", "").empty()) {
    out.refuse("--peer-client-cert-auth needs --peer-trusted-ca-file, --peer-cert-file and --peer-key-file");
  }
}

void drop_flags(Settings& settings, std::initializer_list<const char*> flags, const std::string& side,
                Translation& out) {
  std::vector<std::string> dropped;
  for (const std::string flag : flags) {
    if (settings.asks_for(*find_flag(flag))) dropped.push_back("--" + flag);
    settings.values.erase(flag);
  }
  if (dropped.empty()) return;
  out.warnings.push_back("no URL for " + side +
                         " has TLS, so these have no effect: " + options::join_list(dropped, ", "));
}

}  // namespace

void drop_unused_tls(Settings& settings, const std::map<std::string, std::string>& environment, Translation& out) {
  // Do not drop any TLS flag as unused if a WHITEWATER_ environment variable may configure another listener or a file
  // such as a certificate. The flags could then have an effect.
  for (const auto& [name, value] : environment) {
    const bool may_add = name.starts_with("WHITEWATER_LISTEN_") || name.ends_with("_FILE") ||
                         name.ends_with("_CONFIG") || name.ends_with("_PLAIN_TEXT");
    if (name.starts_with("WHITEWATER_") && may_add && !value.empty()) return;
  }
  if (std::ranges::none_of(urls_of(settings, {"listen-client-urls", "listen-client-http-urls", "listen-metrics-urls"}),
                           is_tls_url)) {
    drop_flags(settings,
               {"cert-file", "key-file", "trusted-ca-file", "client-cert-auth", "client-crl-file",
                "client-cert-allowed-hostname"},
               "clients", out);
  }
  // With both a peer certificate and a CA file, this member can connect to others over TLS, even if its own URLs do not
  // use TLS.
  const bool is_whole =
      !settings.value_of("peer-cert-file", "").empty() && !settings.value_of("peer-trusted-ca-file", "").empty();
  const bool has_tls_peer =
      std::ranges::any_of(urls_of(settings, {"listen-peer-urls", "initial-advertise-peer-urls"}), is_tls_url) ||
      settings.value_of("initial-cluster", "").find(tls_scheme) != std::string::npos;
  if (is_whole || has_tls_peer) return;
  drop_flags(
      settings,
      {"peer-cert-file", "peer-key-file", "peer-client-cert-file", "peer-client-key-file", "peer-trusted-ca-file",
       "peer-client-cert-auth", "peer-crl-file", "peer-cert-allowed-cn", "peer-cert-allowed-hostname"},
      "members", out);
}

void drop_undialable_urls(Settings& settings, Translation& out) {
  const std::string cluster = settings.value_of("initial-cluster", "");
  const bool is_alone =
      cluster.empty() || cluster == settings.name() + "=" + settings.value_of("initial-advertise-peer-urls", "");
  for (const std::string flag : {"advertise-client-urls", "initial-advertise-peer-urls"}) {
    const bool is_of_peers = flag == "initial-advertise-peer-urls";
    if (is_of_peers && !is_alone) continue;
    Urls urls = options::split_list(settings.value_of(flag, ""));
    if (std::erase_if(urls, [](const std::string& url) { return address_of(url).value_or("").ends_with(":0"); }) == 0)
      continue;
    out.warnings.push_back("--" + flag + ": a URL with port 0 is left out, because nobody can dial it");
    settings.values[flag] = options::join_list(urls);
    if (is_of_peers) settings.values.erase("initial-cluster");
  }
}

void add_listeners(const Settings& settings, Translation& out) {
  out.add("separate-ports", "true");
  out.add("peer-admin", "false");
  out.add("trust-loopback", "false");
  add_client_listeners(settings, out);
  add_peer_listeners(settings, out);
}

}  // namespace whitewater::etcd
