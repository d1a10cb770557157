// Options is a plain struct with all of a member's settings. Each option has one row in a table, from which the flags,
// the environment variables, the JSON file's keys, --help and `whitewater config` are derived. The precedence is flag >
// environment > JSON file > default.
//
// Loading does no I/O of its own, so every rule can be tested without starting a process. The arguments, the
// environment and a function that reads the file are passed in, and config.hpp gathers them from the process. Loading
// does not open, resolve or create anything that an option refers to.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/file_text.hpp"
#include "base/log_line.hpp"
#include "log/strategy.hpp"
#include "net/reactor_choice.hpp"

namespace whitewater::options {

enum class DiscoveryMethod : std::uint8_t { automatic, static_list, file, kubernetes, dns, dns_name };
enum class LogFormatChoice : std::uint8_t { automatic, json, text };
enum class CompactionMode : std::uint8_t { periodic, revision };

inline constexpr std::uint64_t max_voters_limit = 31;

struct Options {
  // The member's name. It defaults to POD_NAME, or else to the host name.
  std::string name;
  // True if `name` is only a placeholder, which name_of_node() replaces once the node id is known.
  bool is_named_by_disk = false;
  // The pod's address, from POD_IP. It is empty outside Kubernetes.
  std::string pod_ip;
  // The pod's UID, from WHITEWATER_POD_UID. It may be empty.
  std::string pod_uid;
  std::string data_dir;

  // The member's failure domains: its availability zone and its machine. An empty string means unknown.
  std::string zone;
  std::string node_name;
  std::string preferred_leader_zone;

  // The addresses on which the member listens and at which others reach it. Each is host:port, with IPv6 addresses in
  // brackets.
  std::string listen;  // Serves both peers and clients. It is never empty after loading.
  // True if the operator did not set `listen`. The member may then also listen on the pod's other addresses
  // (listen_addresses.hpp).
  bool is_listen_derived = false;
  std::vector<std::string> listen_client;   // Additional addresses that serve only clients.
  std::vector<std::string> listen_metrics;  // Additional addresses that serve only probes and metrics.
  std::vector<std::string> listen_peer;
  std::vector<std::string> listen_client_http;
  bool separate_ports = false;
  std::vector<std::string> advertise_client_urls;
  std::vector<std::string> advertise_peer_urls;
  // The address at which peers reach this member. If it is empty, the server uses the pod's host name if that resolves
  // to POD_IP, and otherwise POD_IP.
  std::string advertise;
  // An IP address of this machine, detected automatically. With dns-name discovery, it is the address given to peers if
  // no option specifies one.
  std::string guessed_host;

  // The following options configure TLS for client connections. The files are in PEM format.
  std::string cert_file;  // If this is empty, clients cannot use TLS.
  std::string key_file;
  std::vector<std::string> trusted_ca_file;  // If this is empty, clients need no certificate.
  std::string client_crl_file;               // If this is empty, no certificate is revoked.
  bool refuse_plain_text = false;            // Whether clients must use TLS.
  bool trust_loopback = true;
  std::string tls_min_version;             // Either "TLS1.2" or "TLS1.3".
  std::string tls_max_version;             // "TLS1.2", "TLS1.3", or empty for the newest version.
  std::vector<std::string> cipher_suites;  // The TLS 1.2 cipher suites, or empty for OpenSSL's defaults.
  std::vector<std::string> client_cert_allowed_hostname;

  // The following options configure TLS between members. Members authenticate with shared secrets, a certificate, or
  // both.
  std::vector<std::string> peer_secret_file;
  std::string peer_cert_file;
  std::string peer_key_file;
  std::string peer_client_cert_file;
  std::string peer_client_key_file;
  std::vector<std::string> peer_trusted_ca_file;
  std::string peer_crl_file;
  std::vector<std::string> peer_cert_allowed_cn;
  std::vector<std::string> peer_cert_allowed_hostname;
  bool peer_skip_client_san_verification = false;
  bool peer_admin = true;
  bool peer_refuse_plain_text = false;

  // The following options configure how users authenticate.
  bool client_cert_auth = false;
  std::string root_password_file;
  std::string auth_token;            // The token type and its settings (see auth_token.hpp).
  std::uint64_t auth_token_ttl = 0;  // The lifetime of a simple token, in seconds.
  std::uint64_t bcrypt_cost = 0;

  // The following options configure how the member discovers its peers.
  DiscoveryMethod discovery = DiscoveryMethod::automatic;
  std::vector<std::string> peers;  // The static peer list. Each entry is name=host:port.
  std::string peers_file;          // The path of a file that lists the peers (PEERS_FILE).
  std::string label_selector;      // Selects the members' pods (LABEL_SELECTOR), in the syntax of kubectl -l.
  std::string kubernetes_api;      // The API server's host:port. It is empty outside Kubernetes.
  std::string kubernetes_folder;   // The directory with the service account's token, ca.crt and namespace.
  std::string service_name;
  std::string service_port_name;
  bool srv_lists_founders = false;
  std::string peers_dns_name;            // A DNS name that resolves to the members, as host or host:port.
  std::string kube_namespace;            // If this is empty, the discovery method detects the namespace.
  std::string cluster_domain;            // If this is empty, it is taken from resolv.conf's search list.
  std::vector<std::string> dns_servers;  // Each entry is host:port. If empty, resolv.conf is used.
  std::string hosts_file;                // The hosts file, which contains this host's fully qualified name.

  // The following options configure the bootstrap of a new cluster.
  std::uint64_t bootstrap_expect = 0;  // The number of initial members, or 0 to infer it from the peers.
  std::uint64_t bootstrap_first = 0;   // The ordinal of the first initial member, or 0 if it is not set.
  std::string bootstrap_token;
  bool bootstrap_single = false;
  bool dev = false;
  bool join_only = false;
  std::uint64_t bootstrap_settle_ms = 0;
  std::uint64_t bootstrap_infer_settle_ms = 0;

  // The following options are for a data directory that was copied or moved since it was last used.
  std::string moved_from;  // The Kubernetes namespace that the data was moved from, or empty if it was not moved.
  // Set this to start a separate cluster from copies of another cluster's data directories. The value is a name for the
  // new cluster.
  std::string copy_as;

  // The following options are for disaster recovery and for migrating from etcd.
  bool await_restore = false;
  bool force_new_cluster = false;
  bool import_etcd = false;
  std::uint64_t backup_rate_bytes = 0;

  // The following options configure how a standby connects to the source cluster that it replicates (see source.hpp).
  std::vector<std::string> source_endpoints;
  std::string source_ca_file;
  std::string source_cert_file;
  std::string source_key_file;
  std::string source_user;
  std::string source_password_file;
  bool allow_open_standby = false;

  // The following options configure automatic membership changes.
  bool manual_membership = false;
  std::uint64_t max_voters = 0;
  std::uint64_t stabilization_ms = 0;
  std::uint64_t replace_after_ms = 0;
  std::uint64_t dead_server_timeout_ms = 0;  // If this is 0, unreachable members are never removed.
  bool rejoin_removed = false;
  bool strict_reconfig_check = false;

  // The following options configure Raft.
  std::uint64_t election_timeout_ms = 0;
  std::uint64_t heartbeat_interval_ms = 0;
  std::uint64_t disk_stall_ms = 0;
  std::uint64_t proposal_queue_requests = 0;
  std::uint64_t proposal_queue_bytes = 0;
  std::uint64_t snapshot_rate_bytes = 0;
  bool lease_reads = false;
  bool serve_before_catch_up = false;
  bool divert_clients = true;

  // The following options configure how damaged data is detected and repaired.
  bool auto_repair = false;
  std::uint64_t repairs_per_day_max = 0;
  // The read rate of the background checks, in bytes per second. If it is 0, neither the disk scrub nor the comparison
  // with other members runs automatically.
  std::uint64_t scrub_rate_bytes = 0;
  std::uint64_t scrub_interval_ms = 0;
  bool initial_check = false;

  // The following options configure the Raft log on disk.
  log::Strategy log_strategy = log::Strategy::automatic;
  std::uint64_t log_segment_bytes = 0;
  std::uint64_t log_budget_bytes = 0;
  bool allow_unsafe_fs = false;

  // The following options configure the key-value store.
  std::uint64_t quota_backend_bytes = 0;  // If this is 0, only the size of the volume limits the store.
  CompactionMode auto_compaction_mode = CompactionMode::periodic;
  std::string auto_compaction_retention;  // How much history auto-compaction keeps (see retention.hpp).

  // The following options set the limits and timeouts for client requests and connections.
  std::uint64_t max_request_bytes = 0;
  std::uint64_t max_txn_ops = 0;
  std::uint64_t request_timeout_ms = 0;
  std::uint64_t watch_progress_interval_ms = 0;
  std::uint64_t slow_request_ms = 0;
  std::uint64_t max_connections = 0;
  std::uint64_t max_concurrent_streams = 0;
  std::uint64_t grpc_keepalive_interval_ms = 0;  // If this is 0, the member sends no keepalive pings.
  std::uint64_t grpc_keepalive_timeout_ms = 0;
  bool json_api = true;

  // The following options configure the process: its resources, logging and shutdown.
  std::uint64_t memory_bytes = 0;  // The memory limit. 0 means unknown, and is treated as plenty.
  std::uint64_t network_threads = 0;
  net::ReactorChoice reactor = net::ReactorChoice::automatic;
  LogFormatChoice log_format = LogFormatChoice::automatic;  // After loading, this is always json or text.
  base::LogLevel log_level = base::LogLevel::info;
  std::vector<std::string> log_outputs;  // Each entry is "stderr", "stdout" or a file path.
  std::uint64_t log_rotation_bytes = 0;  // If this is 0, log files are never rotated.
  std::uint64_t log_rotation_files = 0;
  std::uint64_t drain_delay_ms = 0;
  std::uint64_t shutdown_timeout_ms = 0;
};

// Where an option's value came from, in order of increasing precedence. `derived` is a default that was computed from
// another option or from the machine.
enum class OptionSource : std::uint8_t { builtin, derived, file, environment, flag };
[[nodiscard]] std::string_view describe(OptionSource source);

enum class OptionUnit : std::uint8_t { none, milliseconds, bytes };

// Whether a change to an option in the JSON file takes effect at the next start or immediately (config_watch.hpp).
enum class OptionChange : std::uint8_t { at_start, live };

// Describes one option. `name` is its key in the JSON file, and its flag is --name with dashes for underscores.
// `environment` is the name of its environment variable.
struct OptionRow {
  using Field =
      std::variant<std::string Options::*, std::vector<std::string> Options::*, std::uint64_t Options::*,
                   bool Options::*, DiscoveryMethod Options::*, log::Strategy Options::*, net::ReactorChoice Options::*,
                   LogFormatChoice Options::*, CompactionMode Options::*, base::LogLevel Options::*>;
  std::string_view name;
  std::string_view environment;
  std::string_view group;  // The heading under which --help lists the option.
  Field field;
  std::string_view default_text;  // The default value, as a user would write it.
  std::string_view help;          // A one-line description for --help.
  std::uint64_t minimum = 0;      // The lower bound of a numeric option.
  std::uint64_t maximum = 0;
  OptionUnit unit = OptionUnit::none;
  OptionChange change = OptionChange::at_start;
};

// Returns all options, in the order in which --help lists them.
[[nodiscard]] const std::vector<OptionRow>& option_table();
// Returns the option's flag, such as "--data-dir" for "data_dir".
[[nodiscard]] std::string flag_of(const OptionRow& row);
// Returns the option's value as a user would write it. Milliseconds are a plain number, 67108864 bytes become "64MiB",
// and lists are joined with commas.
[[nodiscard]] std::string value_text(const OptionRow& row, const Options& options);
void copy_value(const OptionRow& row, const Options& from, Options& to);
// Returns a description of the values that the option accepts, such as "50..60000 ms", "auto|uring|epoll" or
// "TEXT,...".
[[nodiscard]] std::string describe_type(const OptionRow& row);

// Everything that load_options() needs from the process. config.hpp gathers these inputs, and tests fill them in by
// hand.
struct OptionInputs {
  using FileText = base::FileText;
  std::vector<std::string> arguments;  // The command-line arguments after the subcommand.
  std::map<std::string, std::string> environment;
  // Reads the options file given by --config or WHITEWATER_CONFIG. load_options() calls it at most once.
  std::function<FileText(const std::string& path)> read_file;
  std::string host_name;
  std::uint64_t memory_bytes = 0;  // The memory that this process may use, or 0 if unknown.
  std::uint64_t cores = 0;         // The number of cores that this process may use, or 0 if unknown.
  bool stderr_is_terminal = false;
  std::uint64_t open_files = 0;  // The limit on this process's open files, or 0 if unknown.
};

struct LoadedOptions {
  Options options;
  // The source of each option's value, keyed by OptionRow::name. Every option has an entry.
  std::map<std::string_view, OptionSource> sources;
  // The path of the options file, or empty if none was given.
  std::string config_path;
  // One-line warnings for the caller to log. They never prevent the start.
  std::vector<std::string> warnings;
  // All errors that were found, one line each. If there are any, the caller must not use `options`, and exits with code
  // 2.
  std::vector<std::string> errors;
  bool help_wanted = false;
};

// Reads the flags, the environment and the options file, and derives the defaults that depend on other options. Then
// checks the range of each value and every rule that involves several options.
[[nodiscard]] LoadedOptions load_options(const OptionInputs& inputs);

inline constexpr std::size_t option_file_bytes_max = 1UL << 20;
inline constexpr std::size_t option_value_bytes_max = 64UL << 10;

// Returns the full text of `whitewater serve --help`.
[[nodiscard]] std::string options_help();

}  // namespace whitewater::options
