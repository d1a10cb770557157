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

#include "etcd/listeners.hpp"
#include "etcd/members.hpp"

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
    "peer-client-cert-file peer-client-key-file tls-max-version tls-min-version trusted-ca-file");
const std::map<std::string_view, std::string_view> renamed{{"heartbeat-interval", "heartbeat-interval-ms"},
                                                           {"election-timeout", "election-timeout-ms"}};

// Looked at by finish().
const Names interpreted = words(
    "auto-tls data-dir initial-advertise-peer-urls initial-cluster initial-cluster-state "
    "initial-cluster-token listen-client-http-urls "
    "listen-client-urls listen-metrics-urls listen-peer-urls log-level name peer-auto-tls quota-backend-bytes "
    "advertise-client-urls peer-client-cert-auth peer-skip-client-san-verification self-signed-cert-validity "
    "strict-reconfig-check version watch-progress-notify-interval");

// What these ask for is so here in any case, or is about parts of etcd that have no counterpart.
const Names nothing = words(
    "backend-batch-interval backend-batch-limit "
    "backend-bbolt-freelist-type bootstrap-defrag-threshold-megabytes client-cert-file client-key-file "
    "compaction-batch-limit "
    "compaction-sleep-interval discovery-cacert discovery-cert discovery-dial-timeout discovery-fallback "
    "discovery-insecure-skip-tls-verify discovery-insecure-transport discovery-keepalive-time "
    "discovery-keepalive-timeout discovery-key discovery-password discovery-proxy discovery-request-timeout "
    "discovery-srv-name discovery-user distributed-tracing-address distributed-tracing-instance-id "
    "distributed-tracing-sampling-rate distributed-tracing-service-name downgrade-check-time enable-grpc-gateway "
    "enable-v2 grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout initial-election-tick-advance "
    "log-format log-outputs log-rotation-config-json logger max-snapshots max-wals metrics pre-vote "
    "raft-read-timeout raft-write-timeout snapshot-catchup-entries snapshot-count "
    "socket-reuse-address txn-mode-write-with-shared-buffer "
    "v2-deprecation warning-apply-duration warning-unary-request-duration");

// Have no effect, which their user may want to know.
const Names ineffective = words(
    "compact-hash-check-enabled compact-hash-check-time "
    "corrupt-check-time cors enable-distributed-tracing enable-log-rotation enable-pprof feature-gates "
    "host-whitelist max-concurrent-streams max-learners memory-mlock "
    "socket-reuse-port unsafe-no-fsync wal-dir");

// What they ask for is missing, and to start without it would be wrong.
const Names missing =
    words("config-file discovery discovery-endpoints discovery-srv discovery-token force-new-cluster");

// May stand without a value, and never take the next argument for one.
const Names switches = words(
    "auto-tls client-cert-auth compact-hash-check-enabled enable-distributed-tracing enable-grpc-gateway "
    "enable-log-rotation enable-pprof enable-v2 force-new-cluster initial-election-tick-advance memory-mlock "
    "peer-auto-tls peer-client-cert-auth peer-skip-client-san-verification pre-vote socket-reuse-address "
    "socket-reuse-port strict-reconfig-check txn-mode-write-with-shared-buffer unsafe-no-fsync version");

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

class Translator {
 public:
  explicit Translator(const std::map<std::string, std::string>& environment) {
    for (const auto& [variable, value] : environment) {
      // Images name their release in ETCD_VERSION.
      const std::string name = flag_of(variable);
      if (is_known(name) && name != "version") settings_.values[name] = value;
    }
  }

  void read(const std::vector<std::string>& arguments) {
    for (std::size_t i = 0; i < arguments.size() && result_.refusal.empty(); ++i) {
      std::string_view text = arguments[i];
      if (!text.starts_with('-')) return result_.refuse("'" + arguments[i] + "' is not a valid flag");
      text.remove_prefix(text.starts_with("--") ? 2 : 1);
      const auto equals = text.find('=');
      const std::string name = present_name(text.substr(0, equals));
      if (!is_known(name) && !name.starts_with(experimental))
        return result_.refuse("flag provided but not defined: -" + name);
      if (equals != std::string_view::npos) {
        settings_.values[name] = text.substr(equals + 1);
      } else if (switches.contains(name)) {
        settings_.values[name] = "true";
      } else if (i + 1 < arguments.size()) {
        settings_.values[name] = arguments[++i];
      } else {
        return result_.refuse("flag needs an argument: -" + name);
      }
    }
  }

  Translation finish() {
    result_.is_version = settings_.values.contains("version");
    if (!result_.refusal.empty() || result_.is_version) return std::move(result_);
    result_.arguments = {"serve"};
    for (const auto& [name, value] : settings_.values) apply(name, value);
    result_.add("name", settings_.name());
    result_.data_dir = settings_.data_dir();
    result_.add("data-dir", result_.data_dir);
    add_listeners(settings_, result_);
    add_members(settings_, result_);
    // Without a quota the volume is the limit. To etcd 0 is the default, and a negative number no quota.
    const std::string quota = settings_.value_of("quota-backend-bytes", "0");
    if (quota != "0" && !quota.starts_with('-')) result_.add("quota-backend-bytes", quota);
    add_progress_interval(settings_.value_of("watch-progress-notify-interval", "10m"));
    result_.add("shutdown-timeout-ms", std::to_string(shutdown_timeout_ms));
    const std::string level = settings_.value_of("log-level", "info");
    const bool is_ours = level == "debug" || level == "info" || level == "warn";
    result_.add("log-level", is_ours ? level : "error");
    return std::move(result_);
  }

 private:
  void apply(const std::string& name, const std::string& value) {
    if (same.contains(name)) {
      result_.add(name, value);
    } else if (const auto ours = renamed.find(name); ours != renamed.end()) {
      result_.add(ours->second, value);
    } else if (missing.contains(name) && settings_.is_on(name)) {
      result_.refuse("--" + name + " asks for what Whitewater does not have yet");
    } else if (!interpreted.contains(name) && !nothing.contains(name) && settings_.is_on(name)) {
      result_.warnings.push_back("--" + name + " has no effect here");
    }
  }

  void add_progress_interval(const std::string& text) {
    const auto interval = milliseconds_of(text);
    if (!interval)
      return result_.refuse("--watch-progress-notify-interval: \"" + text + "\" is no duration, such as 5s");
    result_.add("watch-progress-interval-ms", std::to_string(*interval));
  }

  Settings settings_;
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
