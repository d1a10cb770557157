#include "etcd/listeners.hpp"

#include <algorithm>

namespace whitewater::etcd {
namespace {

constexpr std::size_t token_as_secret_bytes_min = 32;

std::string addresses(const Settings& settings, Translation& out, const std::string& flag,
                      const std::string& otherwise) {
  std::string list;
  for (const std::string& url : split(settings.value_of(flag, otherwise))) {
    const auto address = address_of(url);
    const bool is_served = address && (flag != "listen-metrics-urls" || url.starts_with(plain_scheme));
    if (!is_served) out.refuse("--" + flag + ": " + url + " is no URL that is served here");
    if (address) list += (list.empty() ? "" : ",") + *address;
  }
  return list;
}

// Our certificate is for every client port, and etcd's for its https:// URLs. Plain text stays where one URL has it.
void add_tls_of_clients(const Settings& settings, Translation& out) {
  const auto urls =
      split(settings.value_of("listen-client-urls", "") + "," + settings.value_of("listen-client-http-urls", ""));
  const bool wants_tls = std::ranges::any_of(urls, [](const auto& url) { return url.starts_with(tls_scheme); });
  const bool wants_plain = std::ranges::any_of(urls, [](const auto& url) { return url.starts_with(plain_scheme); });
  if (wants_tls && settings.value_of("cert-file", "").empty()) {
    if (!settings.is_on("auto-tls")) return out.refuse("an https:// URL needs --cert-file and --key-file");
    out.self_signed_file = settings.data_dir() + "/fixtures/client.pem";
    out.add("cert-file", out.self_signed_file);
    out.add("key-file", out.self_signed_file);
  }
  if (settings.is_on("client-cert-auth") && settings.value_of("trusted-ca-file", "").empty()) {
    return out.refuse("--client-cert-auth needs --trusted-ca-file");
  }
  if (wants_tls && !wants_plain) out.add("refuse-plain-text", "true");
}

// etcd's --peer-auto-tls encrypts, and takes any peer. The nearest here is a secret that every member can work out.
void add_tls_of_members(const Settings& settings, Translation& out) {
  const std::string urls =
      settings.value_of("listen-peer-urls", "") + settings.value_of("initial-advertise-peer-urls", "");
  if (urls.find(tls_scheme) == std::string::npos) return;
  out.add("peer-refuse-plain-text", "true");
  if (settings.is_on("peer-cert-file")) return;
  if (!settings.is_on("peer-auto-tls"))
    return out.refuse("an https:// URL of a peer needs --peer-cert-file and --peer-key-file");
  out.secret_file = settings.data_dir() + "/fixtures/peer-secret";
  out.secret_seed = settings.value_of("initial-cluster-token", "etcd-cluster");
  // That secret also makes a client an administrator. It may be guessable only while no other machine can be a client.
  const auto is_local = [](const std::string& at) {
    return at.starts_with("localhost:") || at.starts_with("127.") || at.starts_with("[::1]");
  };
  const auto clients = split(addresses(settings, out, "listen-client-urls", "") + "," +
                             addresses(settings, out, "listen-client-http-urls", ""));
  if (out.secret_seed.size() < token_as_secret_bytes_min && !std::ranges::all_of(clients, is_local)) {
    return out.refuse(
        "--peer-auto-tls takes --initial-cluster-token as the secret of the members: give one of 32 random characters");
  }
  out.add("peer-secret-file", out.secret_file);
  out.warnings.emplace_back(
      "with --peer-auto-tls, whoever knows --initial-cluster-token counts as a member and an administrator");
}

}  // namespace

void add_listeners(const Settings& settings, Translation& out) {
  const std::string of_peers = addresses(settings, out, "listen-peer-urls", "http://localhost:2380");
  out.add("listen", of_peers.substr(0, of_peers.find(',')));
  const std::string only_http = addresses(settings, out, "listen-client-http-urls", "");
  out.add("listen-client", addresses(settings, out, "listen-client-urls", "http://localhost:2379") +
                               (only_http.empty() ? "" : ",") + only_http);
  if (settings.is_on("listen-metrics-urls"))
    out.add("listen-metrics", addresses(settings, out, "listen-metrics-urls", ""));
  add_tls_of_clients(settings, out);
  add_tls_of_members(settings, out);
}

}  // namespace whitewater::etcd
