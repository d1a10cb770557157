#include "etcd/flags.hpp"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "options/value.hpp"

namespace whitewater::etcd {
namespace {

// A group of flags that share an effect and a help text. A suffix on a name describes the flag: "?" marks a boolean
// switch, "?*" a switch that accepts any value, and "!" a security setting.
struct Group {
  Effect effect;
  std::string_view names;  // The names of the flags, separated by commas.
  std::string_view text;
  std::string_view neutral = {};
};

using enum Effect;
constexpr Group groups[] = {
    {interpreted, "help?, version?", "print this text, or the version of etcd's API that is served"},
    {interpreted, "config-file", "etcd's YAML file. As in etcd, flags and variables then do not count"},
    {interpreted, "name, data-dir", "the member's name (default), and its data directory (NAME.etcd)"},
    {interpreted, "listen-client-urls, listen-client-http-urls, listen-metrics-urls",
     "http://, https://, unix:// or unixs://: for clients (http://localhost:2379), for their HTTP alone, for monitoring"},
    {interpreted, "listen-peer-urls", "for members alone (http://localhost:2380)"},
    {interpreted, "advertise-client-urls, initial-advertise-peer-urls", "what the list of members says of this one"},
    {interpreted, "initial-cluster, initial-cluster-token", "NAME=URL,... of the founders, all of which must start"},
    {interpreted, "discovery-srv, discovery-srv-name",
     "the domain whose SRV records name the founders instead, and a suffix of their service"},
    {interpreted, "initial-cluster-state",
     "new, or existing: join after `etcdctl member add`, and never found a cluster"},
    {passed_on, "force-new-cluster?",
     "the majority is gone for good: go on alone with this member's data; takes effect once while it stays set"},
    {interpreted, "strict-reconfig-check?", "refuse a change of members while too few are connected (true)"},
    {interpreted, "heartbeat-interval, election-timeout",
     "in milliseconds (100, 1000); a request may take 5 s and two election timeouts"},
    {passed_on, "cert-file!, key-file!", "TLS of clients; read again when they change"},
    {passed_on, "trusted-ca-file!, client-crl-file!, client-cert-allowed-hostname!", "which clients get in"},
    {passed_on, "client-cert-auth?!", "a certificate's common name is its user"},
    {passed_on, "tls-max-version", "for clients; members always use TLS 1.3"},
    {interpreted, "tls-min-version!, cipher-suites!", "the same; suites with RC4 or 3DES are left out"},
    {passed_on, "peer-cert-file!, peer-key-file!, peer-client-cert-file, peer-client-key-file",
     "TLS between members; the last two for dialling"},
    {passed_on, "peer-trusted-ca-file!, peer-crl-file!, peer-cert-allowed-cn!, peer-cert-allowed-hostname!",
     "which members get in"},
    {interpreted, "peer-client-cert-auth?!, peer-skip-client-san-verification?",
     "a member shows a certificate, which names its host unless the second is given"},
    {interpreted, "auto-tls?, peer-auto-tls?, self-signed-cert-validity", "TLS without a CA; the validity in years"},
    {interpreted, "auth-token, auth-token-ttl, bcrypt-cost",
     "simple or jwt,...; seconds (300); work for a password (10)"},
    {passed_on, "auto-compaction-mode", "periodic or revision"},
    {interpreted, "auto-compaction-retention", "how much history is kept: a time, or a number of hours or revisions"},
    {interpreted, "quota-backend-bytes", "what keys, values and history may take (the volume)"},
    {interpreted, "max-request-bytes, max-txn-ops", "up to 10 MiB (1.5 MiB); up to 32768 (128)"},
    {interpreted, "max-concurrent-streams", "of one connection, at most 32768"},
    {interpreted, "grpc-keepalive-interval, grpc-keepalive-timeout",
     "if one is given: ping a silent client (2h), and close its connection without an answer (20s); 0: no pings"},
    {interpreted, "watch-progress-notify-interval", "as 5s or 1m30s (10m)"},
    {interpreted, "warning-apply-duration, warning-unary-request-duration",
     "a request that takes as long as the shorter of those given is logged (100ms)"},
    {interpreted, "initial-corrupt-check?",
     "after a start, serve no client until the store has been compared with the others"},
    {interpreted, "corrupt-check-time, compact-hash-check-enabled?, compact-hash-check-time",
     "all data is read and compared at least this often (24h); the last counts only with the second"},
    {interpreted, "feature-gates",
     "InitialCorruptCheck and CompactHashCheck, as their flags; others are named in a warning"},
    {interpreted, "enable-grpc-gateway?", "the API in JSON below /v3/ (true)"},
    {interpreted, "log-level, log-format", "debug, info, warn or error; json or console"},
    {interpreted, "log-outputs", "stderr, stdout or files; default and systemd/journal mean stderr"},
    {interpreted, "enable-log-rotation?, log-rotation-config-json", "of these files, by maxsize and maxbackups"},

    {harmless,
     "pre-vote?, initial-election-tick-advance?, socket-reuse-address?, metrics, enable-lease-checkpoint?, "
     "enable-lease-checkpoint-persist?",
     "always on"},
    {harmless, "grpc-keepalive-min-time", "clients may ping as often as they like"},
    {harmless,
     "backend-batch-interval, backend-batch-limit, backend-bbolt-freelist-type, bootstrap-defrag-threshold-megabytes, "
     "compaction-batch-limit, compaction-sleep-interval, max-snapshots, max-wals, snapshot-count, "
     "snapshot-catchup-entries, snapshot-catch-up-entries, stop-grpc-service-on-defrag?, "
     "txn-mode-write-with-shared-buffer?",
     "tune etcd's storage"},
    {harmless,
     "client-cert-file, client-key-file, downgrade-check-time, v2-deprecation, logger, raft-read-timeout, "
     "raft-write-timeout",
     "are about parts of etcd that do not exist here"},
    {harmless,
     "discovery-cacert, discovery-cert, discovery-dial-timeout, discovery-fallback, discovery-insecure-skip-tls-verify?, "
     "discovery-insecure-transport?, discovery-keepalive-time, discovery-keepalive-timeout, discovery-key, "
     "discovery-password, discovery-proxy, discovery-request-timeout, discovery-user, "
     "distributed-tracing-address, distributed-tracing-instance-id, distributed-tracing-sampling-rate, "
     "distributed-tracing-service-name, proxy-dial-timeout, proxy-failure-wait, proxy-read-timeout, "
     "proxy-refresh-interval, proxy-write-timeout",
     "mean nothing without discovery, tracing or the proxy"},

    {warned, "wal-dir", "the Raft log is in the data directory; mount a second disk at its folder `log`"},
    {warned, "enable-v2?, enable-v2v3", "there is no v2 API, so its clients get 404, and v2 keys are not imported"},
    {warned, "unsafe-no-fsync?", "every write is synced"},
    {warned, "debug?, log-output, log-package-levels", "use --log-level and --log-outputs"},
    {warned, "enable-distributed-tracing?, enable-pprof?, max-learners, memory-mlock?, socket-reuse-port?",
     "Whitewater does not have it"},
    // The following flags are ones that etcd ignores. --config is deliberately missing, so that Whitewater rejects it
    // as a typo for --config-file. Otherwise the member would start with default settings and bootstrap a new, empty
    // cluster.
    {warned,
     "cluster-active-size?*, cluster-remove-delay?*, cluster-sync-interval?*, force?*, max-result-buffer?*, "
     "max-retry-attempts?*, peer-election-timeout?*, peer-heartbeat-interval?*, retry-interval?*, snapshot?*, v?*, vv?*",
     "etcd ignores it too"},

    {refused, "cors!, host-whitelist!",
     "every origin and every Host is served. Require client certificates or a user instead, and leave it out", "*"},
    {refused, "discovery, discovery-endpoints, discovery-token",
     "a member without data needs the members in --initial-cluster, or --discovery-srv"},
    {refused, "proxy", "there is no v2 proxy; `etcd grpc-proxy` of the real etcd works in front of Whitewater", "off"},
};

std::vector<Flag> flags_of(const Group& group) {
  std::vector<Flag> flags;
  for (std::string_view rest = group.names; !rest.empty();) {
    const std::string_view word = rest.substr(0, rest.find(", "));
    rest.remove_prefix(std::min(word.size() + 2, rest.size()));
    flags.push_back({.name = word.substr(0, word.find_first_of("?!")),
                     .effect = group.effect,
                     .text = group.text,
                     .is_switch = word.find('?') != std::string_view::npos,
                     .takes_any_value = word.ends_with('*'),
                     .is_guard = word.ends_with('!'),
                     .neutral = group.neutral});
  }
  return flags;
}

const std::vector<Flag>& all_flags() {
  static const std::vector<Flag> all = [] {
    std::vector<Flag> flags;
    for (const Group& group : groups) std::ranges::copy(flags_of(group), std::back_inserter(flags));
    return flags;
  }();
  return all;
}

std::string_view heading_of(Effect effect) {
  if (effect == harmless) return "Accepted, and not needed";
  if (effect == warned) return "Without effect, and named in a warning";
  return effect == refused ? "Refused" : "Honoured";
}

}  // namespace

const Flag* find_flag(std::string_view name) {
  if (name.starts_with(experimental_prefix)) name.remove_prefix(experimental_prefix.size());
  const auto found = std::ranges::find(all_flags(), name, &Flag::name);
  return found == all_flags().end() ? nullptr : &*found;
}

std::string suggest_flag(std::string_view name) {
  std::vector<std::string> names;
  names.reserve(all_flags().size());
  for (const Flag& flag : all_flags()) names.emplace_back(flag.name);
  const auto nearest = options::nearest_name(name, names);
  return nearest ? "; did you mean " + *nearest + "?" : "";
}

std::string help_text() {
  constexpr std::size_t line_bytes_max = 116;
  std::string text =
      "Usage: etcd [--flag value]...\n"
      "       etcd --config-file FILE\n\n"
      "Runs a member of a Whitewater cluster with etcd's settings. ETCD_DATA_DIR stands for --data-dir, and so on; a flag\n"
      "outweighs its variable. An empty value counts as none. A switch takes a value only behind =, as in\n"
      "--auto-tls=false. Defaults are in parentheses. The variables of `whitewater serve --help` set all else.\n";
  std::string_view heading;
  for (const Group& group : groups) {
    if (heading_of(group.effect) != heading) {
      heading = heading_of(group.effect);
      text.append("\n").append(heading).append(":\n");
    }
    std::string line = " ";
    for (const Flag& flag : flags_of(group)) {
      if (line.size() + flag.name.size() > line_bytes_max) text.append(std::exchange(line, " ")).append("\n");
      line.append(" --").append(flag.name);
    }
    text.append(line).append("\n      ").append(group.text).append("\n");
  }
  return text;
}

}  // namespace whitewater::etcd
