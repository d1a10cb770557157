#include "etcd/translate.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <cstdint>
#include <functional>
#include <iterator>
#include <optional>
#include <set>
#include <sstream>
#include <string_view>
#include <utility>

namespace whitewater::etcd {
namespace {

using Names = std::set<std::string, std::less<>>;

Names words(const std::string& text) {
  std::istringstream stream(text);
  return {std::istream_iterator<std::string>(stream), {}};
}

// Options of ours with the same names and values, and those with other names.
const Names same = words(
    "auth-token auth-token-ttl auto-compaction-mode auto-compaction-retention bcrypt-cost cert-file cipher-suites "
    "client-cert-allowed-hostname client-cert-auth client-crl-file key-file max-request-bytes max-txn-ops "
    "peer-cert-allowed-cn peer-cert-allowed-hostname peer-cert-file peer-crl-file peer-key-file peer-trusted-ca-file "
    "tls-max-version tls-min-version trusted-ca-file");
const std::map<std::string_view, std::string_view> renamed{{"initial-cluster-token", "bootstrap-token"},
                                                           {"heartbeat-interval", "heartbeat-interval-ms"},
                                                           {"election-timeout", "election-timeout-ms"}};

// Looked at by finish().
const Names interpreted = words(
    "auto-tls data-dir initial-advertise-peer-urls initial-cluster initial-cluster-state listen-client-http-urls "
    "listen-client-urls listen-metrics-urls listen-peer-urls log-level name peer-auto-tls quota-backend-bytes "
    "strict-reconfig-check version watch-progress-notify-interval");

// What these ask for is so here in any case, or is about parts of etcd that have no counterpart.
const Names nothing = words(
    "advertise-client-urls backend-batch-interval backend-batch-limit "
    "backend-bbolt-freelist-type bootstrap-defrag-threshold-megabytes client-cert-file client-key-file "
    "compaction-batch-limit "
    "compaction-sleep-interval discovery-cacert discovery-cert discovery-dial-timeout discovery-fallback "
    "discovery-insecure-skip-tls-verify discovery-insecure-transport discovery-keepalive-time "
    "discovery-keepalive-timeout discovery-key discovery-password discovery-proxy discovery-request-timeout "
    "discovery-srv-name discovery-user distributed-tracing-address distributed-tracing-instance-id "
    "distributed-tracing-sampling-rate distributed-tracing-service-name downgrade-check-time enable-grpc-gateway "
    "enable-v2 grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout initial-election-tick-advance "
    "log-format log-outputs log-rotation-config-json logger max-snapshots max-wals metrics peer-client-cert-auth pre-vote "
    "raft-read-timeout raft-write-timeout self-signed-cert-validity snapshot-catchup-entries snapshot-count "
    "socket-reuse-address txn-mode-write-with-shared-buffer "
    "v2-deprecation warning-apply-duration warning-unary-request-duration");

// Have no effect, which their user may want to know.
const Names ineffective = words(
    "compact-hash-check-enabled compact-hash-check-time "
    "corrupt-check-time cors enable-distributed-tracing enable-log-rotation enable-pprof feature-gates "
    "host-whitelist max-concurrent-streams max-learners memory-mlock "
    "peer-skip-client-san-verification socket-reuse-port unsafe-no-fsync wal-dir");

// What they ask for is missing, and to start without it would be wrong.
const Names missing = words(
    "config-file discovery discovery-endpoints discovery-srv discovery-token force-new-cluster peer-client-cert-file "
    "peer-client-key-file");

// May stand without a value, and never take the next argument for one.
const Names switches = words(
    "auto-tls client-cert-auth compact-hash-check-enabled enable-distributed-tracing enable-grpc-gateway "
    "enable-log-rotation enable-pprof enable-v2 force-new-cluster initial-election-tick-advance memory-mlock "
    "peer-auto-tls peer-client-cert-auth peer-skip-client-san-verification pre-vote socket-reuse-address "
    "socket-reuse-port strict-reconfig-check txn-mode-write-with-shared-buffer unsafe-no-fsync version");

constexpr std::size_t token_as_secret_bytes_min = 32;
constexpr std::string_view experimental = "experimental-";

// etcd leaves at once, even when the others cannot go on without it. Its users stop whole clusters, one member after the
// other.
constexpr int shutdown_timeout_ms = 2000;

bool is_known(std::string_view name) {
  return same.contains(name) || renamed.contains(name) || interpreted.contains(name) || nothing.contains(name) ||
         ineffective.contains(name) || missing.contains(name);
}

// etcd keeps the old name of a flag that is an experiment no more.
std::string present_name(std::string_view name) {
  const bool has_new_name = name.starts_with(experimental) && is_known(name.substr(experimental.size()));
  return std::string(has_new_name ? name.substr(experimental.size()) : name);
}

// ETCD_DATA_DIR is --data-dir.
std::string flag_of(std::string_view variable) {
  std::string name;
  for (const char c : variable.substr(std::string_view("ETCD_").size())) {
    name += c == '_' ? '-' : static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  }
  return present_name(name);
}

// "1m30s" as Go writes a duration, in milliseconds.
std::optional<std::uint64_t> milliseconds_of(std::string_view text) {
  constexpr std::array<std::pair<std::string_view, double>, 4> units{{{"ms", 1}, {"h", 3.6e6}, {"m", 6e4}, {"s", 1e3}}};
  double sum = 0;
  while (!text.empty()) {
    double count = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), count, std::chars_format::fixed);
    if (error != std::errc() || count < 0) return std::nullopt;
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    const auto unit = std::ranges::find_if(units, [&](const auto& one) { return text.starts_with(one.first); });
    if (unit == units.end()) return std::nullopt;
    text.remove_prefix(unit->first.size());
    sum += count * unit->second;
  }
  constexpr double year = 365 * 24 * 3.6e6;
  return sum <= year ? std::optional(static_cast<std::uint64_t>(sum)) : std::nullopt;
}

std::vector<std::string> split(std::string_view list) {
  std::vector<std::string> parts;
  while (!list.empty()) {
    const auto end = std::min(list.find(','), list.size());
    if (end > 0) parts.emplace_back(list.substr(0, end));
    list.remove_prefix(std::min(end + 1, list.size()));
  }
  return parts;
}

constexpr std::string_view plain_scheme = "http://";
constexpr std::string_view tls_scheme = "https://";

// "http://127.0.0.1:2380" is 127.0.0.1:2380. Nothing for other schemes.
std::optional<std::string> address_of(std::string_view url) {
  const std::string_view scheme = url.starts_with(tls_scheme) ? tls_scheme : plain_scheme;
  if (!url.starts_with(scheme)) return std::nullopt;
  url.remove_prefix(scheme.size());
  while (url.ends_with('/')) url.remove_suffix(1);
  return std::string(url);
}

class Translator {
 public:
  explicit Translator(const std::map<std::string, std::string>& environment) {
    for (const auto& [variable, value] : environment) {
      // Images name their release in ETCD_VERSION.
      const std::string name = flag_of(variable);
      if (is_known(name) && name != "version") values_[name] = value;
    }
  }

  void read(const std::vector<std::string>& arguments) {
    for (std::size_t i = 0; i < arguments.size() && result_.refusal.empty(); ++i) {
      std::string_view text = arguments[i];
      if (!text.starts_with('-')) return refuse("'" + arguments[i] + "' is not a valid flag");
      text.remove_prefix(text.starts_with("--") ? 2 : 1);
      const auto equals = text.find('=');
      const std::string name = present_name(text.substr(0, equals));
      if (!is_known(name) && !name.starts_with(experimental)) return refuse("flag provided but not defined: -" + name);
      if (equals != std::string_view::npos) {
        values_[name] = text.substr(equals + 1);
      } else if (switches.contains(name)) {
        values_[name] = "true";
      } else if (i + 1 < arguments.size()) {
        values_[name] = arguments[++i];
      } else {
        return refuse("flag needs an argument: -" + name);
      }
    }
  }

  Translation finish() {
    result_.is_version = values_.contains("version");
    if (!result_.refusal.empty() || result_.is_version) return std::move(result_);
    result_.arguments = {"serve"};
    for (const auto& [name, value] : values_) apply(name, value);
    const std::string name = value_of("name", "default");
    add("name", name);
    const std::string data_dir = value_of("data-dir", name + ".etcd");
    add("data-dir", data_dir);
    add("listen", first_address("listen-peer-urls", "http://localhost:2380"));
    const std::string only_http = addresses("listen-client-http-urls", "");
    add("listen-client",
        addresses("listen-client-urls", "http://localhost:2379") + (only_http.empty() ? "" : ",") + only_http);
    if (is_on("listen-metrics-urls")) add("listen-metrics", addresses("listen-metrics-urls", ""));
    add_tls_of_clients(data_dir);
    add_tls_of_members(data_dir);
    add("strict-reconfig-check", value_of("strict-reconfig-check", "true"));
    const std::string own_url = value_of("initial-advertise-peer-urls", "http://localhost:2380");
    add("advertise", first_address("initial-advertise-peer-urls", own_url));
    add_members(value_of("initial-cluster", name + "=" + own_url));
    // Without a quota the volume is the limit. To etcd 0 is the default, and a negative number no quota.
    const std::string quota = value_of("quota-backend-bytes", "0");
    if (quota != "0" && !quota.starts_with('-')) add("quota-backend-bytes", quota);
    add_progress_interval(value_of("watch-progress-notify-interval", "10m"));
    add("shutdown-timeout-ms", std::to_string(shutdown_timeout_ms));
    const std::string level = value_of("log-level", "info");
    const bool is_ours = level == "debug" || level == "info" || level == "warn";
    add("log-level", is_ours ? level : "error");
    return std::move(result_);
  }

 private:
  void refuse(std::string why) {
    if (result_.refusal.empty()) result_.refusal = std::move(why);
  }
  void add(std::string_view option, const std::string& value) {
    result_.arguments.push_back("--" + std::string(option) + "=" + value);
  }
  std::string value_of(const std::string& name, const std::string& otherwise) const {
    const auto value = values_.find(name);
    return value == values_.end() || value->second.empty() ? otherwise : value->second;
  }

  static bool is_off(const std::string& value) { return value.empty() || value == "false" || value == "0"; }
  bool is_on(const std::string& name) const { return !is_off(value_of(name, "")); }

  void apply(const std::string& name, const std::string& value) {
    if (same.contains(name)) {
      add(name, value);
    } else if (const auto ours = renamed.find(name); ours != renamed.end()) {
      add(ours->second, value);
    } else if (missing.contains(name) && !is_off(value)) {
      refuse("--" + name + " asks for what Whitewater does not have yet");
    } else if (!interpreted.contains(name) && !nothing.contains(name) && !is_off(value)) {
      result_.warnings.push_back("--" + name + " has no effect here");
    }
  }

  // Our certificate is for every client port, and etcd's for its https:// URLs. Plain text stays where one URL has it.
  void add_tls_of_clients(const std::string& data_dir) {
    const auto urls = split(value_of("listen-client-urls", "") + "," + value_of("listen-client-http-urls", ""));
    const bool wants_tls = std::ranges::any_of(urls, [](const auto& url) { return url.starts_with(tls_scheme); });
    const bool wants_plain = std::ranges::any_of(urls, [](const auto& url) { return url.starts_with(plain_scheme); });
    if (wants_tls && value_of("cert-file", "").empty()) {
      if (!is_on("auto-tls")) return refuse("an https:// URL needs --cert-file and --key-file");
      result_.self_signed_file = data_dir + "/fixtures/client.pem";
      add("cert-file", result_.self_signed_file);
      add("key-file", result_.self_signed_file);
    }
    if (is_on("client-cert-auth") && value_of("trusted-ca-file", "").empty()) {
      return refuse("--client-cert-auth needs --trusted-ca-file");
    }
    if (wants_tls && !wants_plain) add("refuse-plain-text", "true");
  }

  // etcd's --peer-auto-tls encrypts, and takes any peer. The nearest here is a secret that every member can work out.
  void add_tls_of_members(const std::string& data_dir) {
    const std::string urls = value_of("listen-peer-urls", "") + value_of("initial-advertise-peer-urls", "");
    if (urls.find(tls_scheme) == std::string::npos) return;
    add("peer-refuse-plain-text", "true");
    if (is_on("peer-cert-file")) return;
    if (!is_on("peer-auto-tls")) return refuse("an https:// URL of a peer needs --peer-cert-file and --peer-key-file");
    result_.secret_file = data_dir + "/fixtures/peer-secret";
    result_.secret_seed = value_of("initial-cluster-token", "etcd-cluster");
    // That secret also makes a client an administrator. It may be guessable only while no other machine can be a client.
    const auto is_local = [](const std::string& at) {
      return at.starts_with("localhost:") || at.starts_with("127.") || at.starts_with("[::1]");
    };
    const auto clients = split(addresses("listen-client-urls", "") + "," + addresses("listen-client-http-urls", ""));
    if (result_.secret_seed.size() < token_as_secret_bytes_min && !std::ranges::all_of(clients, is_local)) {
      return refuse(
          "--peer-auto-tls takes --initial-cluster-token as the secret of the members: give one of 32 random characters");
    }
    add("peer-secret-file", result_.secret_file);
    result_.warnings.emplace_back(
        "with --peer-auto-tls, whoever knows --initial-cluster-token counts as a member and an administrator");
  }

  void add_progress_interval(const std::string& text) {
    const auto interval = milliseconds_of(text);
    if (!interval) return refuse("--watch-progress-notify-interval: \"" + text + "\" is no duration, such as 5s");
    add("watch-progress-interval-ms", std::to_string(*interval));
  }

  std::string addresses(const std::string& flag, const std::string& otherwise) {
    std::string list;
    for (const std::string& url : split(value_of(flag, otherwise))) {
      const auto address = address_of(url);
      const bool is_served = address && (flag != "listen-metrics-urls" || url.starts_with(plain_scheme));
      if (!is_served) refuse("--" + flag + ": " + url + " is no URL that is served here");
      if (address) list += (list.empty() ? "" : ",") + *address;
    }
    return list;
  }
  std::string first_address(const std::string& flag, const std::string& otherwise) {
    const std::string list = addresses(flag, otherwise);
    return list.substr(0, list.find(','));
  }

  void add_members(const std::string& cluster) {
    std::string peers;
    std::size_t count = 0;
    for (const std::string& member : split(cluster)) {
      const auto equals = member.find('=');
      const auto address = equals == std::string::npos ? std::nullopt : address_of(member.substr(equals + 1));
      if (!address) return refuse("--initial-cluster: " + member + " is not NAME=http://HOST:PORT");
      peers += (peers.empty() ? "" : ",") + member.substr(0, equals + 1) + *address;
      ++count;
    }
    add("peers", peers);
    if (count > 1) {
      add("bootstrap-expect", std::to_string(count));
    } else {
      add("bootstrap-single", value_of("initial-cluster-state", "new") == "new" ? "true" : "false");
    }
  }

  std::map<std::string, std::string> values_;
  Translation result_;
};

}  // namespace

Translation translate(const std::vector<std::string>& arguments,
                      const std::map<std::string, std::string>& environment) {
  Translator translator(environment);
  translator.read(arguments);
  return translator.finish();
}

}  // namespace whitewater::etcd
