#include "etcd/listeners.hpp"

#include <algorithm>

#include "base/number.hpp"
#include "options/value.hpp"

namespace whitewater::etcd {
namespace {

constexpr std::size_t token_as_secret_bytes_min = 32;
constexpr int self_signed_years_max = 1000;

using Urls = std::vector<std::string>;

bool is_tls_url(const std::string& url) { return url.starts_with("https://") || url.starts_with("unixs://"); }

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
    // unix:/run/etcd.sock is unix:///run/etcd.sock.
    if (!url.starts_with(scheme + "://")) url.insert(scheme.size() + 1, "//");
    if (std::ranges::count(urls, url) == 0) urls.push_back(url);
  }
  if (urls.empty() && !otherwise.empty()) out.refuse("--" + flag + " names no URL");
  return urls;
}

// An address that is named with http:// and with https:// serves both, as ours does without a scheme.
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
  out.self_signed_years = base::parse_number<int>(years).value_or(0);
  if (out.self_signed_years < 1 || out.self_signed_years > self_signed_years_max) {
    return out.refuse("--self-signed-cert-validity: \"" + years + "\" is no number of years from 1 to 1000");
  }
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

// etcd's --peer-auto-tls encrypts, and takes any peer. The nearest here is a secret that every member can work out: that
// of the default token, which a joiner without a token has too. A token that is long enough to be a secret stands alone.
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

}  // namespace

void add_listeners(const Settings& settings, Translation& out) {
  out.add("separate-ports", "true");
  out.add("peer-admin", "false");
  out.add("trust-loopback", "false");
  add_client_listeners(settings, out);
  add_peer_listeners(settings, out);
}

}  // namespace whitewater::etcd
