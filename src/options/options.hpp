// Options: everything about a member that can be set from outside, as one plain struct, with one table row per option
// from which the flags, the environment, the JSON file, --help and `whitewater config` are derived. Precedence: flag >
// environment > JSON file > default. Loading is pure: arguments, environment and the way to read the file come in as
// values (config.hpp gathers them from the process), so every rule is tested without a process. It does not open,
// resolve or create anything that an option names.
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
  // The member's identity.
  std::string name;               // POD_NAME, else the host name
  bool is_named_by_disk = false;  // the name is a placeholder until the node id is known (name_of_node)
  std::string pod_ip;             // POD_IP; empty outside Kubernetes
  std::string pod_uid;            // WHITEWATER_POD_UID; may be empty
  std::string data_dir;

  // What a failure may take away together with this member; empty: not known.
  std::string zone;
  std::string node_name;
  std::string preferred_leader_zone;

  // Where it listens and how others reach it. host:port, IPv6 in brackets.
  std::string listen;              // peers and clients; never empty after loading
  bool is_listen_derived = false;  // not set by the operator: further addresses may belong to it (listen_addresses.hpp)
  std::vector<std::string> listen_client;   // further addresses for clients only
  std::vector<std::string> listen_metrics;  // further addresses for probes and metrics only
  std::vector<std::string> listen_peer;
  std::vector<std::string> listen_client_http;
  bool separate_ports = false;
  std::vector<std::string> advertise_client_urls;
  std::vector<std::string> advertise_peer_urls;
  std::string advertise;     // empty: the server chooses (pod host name if it resolves to POD_IP, else POD_IP)
  std::string guessed_host;  // the interface's address that this run advertises, where it is told none (dns-name)

  // TLS of its clients; PEM files.
  std::string cert_file;  // empty: no TLS
  std::string key_file;
  std::vector<std::string> trusted_ca_file;  // empty: clients need no certificate
  std::string client_crl_file;               // empty: no certificate was withdrawn
  bool refuse_plain_text = false;            // of clients
  bool trust_loopback = true;
  std::string tls_min_version;             // "TLS1.2" or "TLS1.3"
  std::string tls_max_version;             // the same; empty: the newest
  std::vector<std::string> cipher_suites;  // of TLS 1.2; empty: OpenSSL's
  std::vector<std::string> client_cert_allowed_hostname;

  // TLS between members: secrets, a certificate, or both.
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

  // Users.
  bool client_cert_auth = false;
  std::string root_password_file;
  std::string auth_token;            // see auth_token.hpp
  std::uint64_t auth_token_ttl = 0;  // seconds
  std::uint64_t bcrypt_cost = 0;

  // How it finds its peers.
  DiscoveryMethod discovery = DiscoveryMethod::automatic;
  std::vector<std::string> peers;  // name=host:port
  std::string peers_file;          // PEERS_FILE
  std::string label_selector;      // LABEL_SELECTOR, as kubectl -l takes it
  std::string kubernetes_api;      // host:port; empty: not in a cluster
  std::string kubernetes_folder;   // token, ca.crt and namespace of the service account
  std::string service_name;
  std::string service_port_name;
  bool srv_lists_founders = false;
  std::string peers_dns_name;            // host or host:port
  std::string kube_namespace;            // empty: the source finds it
  std::string cluster_domain;            // empty: from the search list of resolv.conf
  std::vector<std::string> dns_servers;  // host:port; empty: resolv.conf
  std::string hosts_file;                // has this host's full name

  // How a cluster is founded.
  std::uint64_t bootstrap_expect = 0;  // 0: inferred
  std::uint64_t bootstrap_first = 0;   // 0: not stated
  std::string bootstrap_token;
  bool bootstrap_single = false;
  bool dev = false;
  bool join_only = false;
  std::uint64_t bootstrap_settle_ms = 0;
  std::uint64_t bootstrap_infer_settle_ms = 0;

  // For data that was copied or moved since it last ran.
  std::string moved_from;  // a namespace; empty: it was not moved
  std::string copy_as;     // the name of the cluster that a copy becomes; empty: this is no copy

  // After a loss, and for a move from etcd.
  bool await_restore = false;
  bool force_new_cluster = false;
  bool import_etcd = false;
  std::uint64_t backup_rate_bytes = 0;

  // The cluster that a standby follows; see source.hpp.
  std::vector<std::string> source_endpoints;
  std::string source_ca_file;
  std::string source_cert_file;
  std::string source_key_file;
  std::string source_user;
  std::string source_password_file;
  bool allow_open_standby = false;

  // How the members change automatically.
  bool manual_membership = false;
  std::uint64_t max_voters = 0;
  std::uint64_t stabilization_ms = 0;
  std::uint64_t replace_after_ms = 0;
  std::uint64_t dead_server_timeout_ms = 0;  // 0: never
  bool rejoin_removed = false;
  bool strict_reconfig_check = false;

  // Raft.
  std::uint64_t election_timeout_ms = 0;
  std::uint64_t heartbeat_interval_ms = 0;
  std::uint64_t disk_stall_ms = 0;
  std::uint64_t proposal_queue_requests = 0;
  std::uint64_t proposal_queue_bytes = 0;
  std::uint64_t snapshot_rate_bytes = 0;
  bool lease_reads = false;
  bool serve_before_catch_up = false;
  bool divert_clients = true;

  // Damage: how it is looked for, and whether it is mended.
  bool auto_repair = false;
  std::uint64_t repairs_per_day_max = 0;
  std::uint64_t scrub_rate_bytes = 0;  // 0: neither a scrub nor a comparison runs by itself
  std::uint64_t scrub_interval_ms = 0;
  bool initial_check = false;

  // The log on disk.
  log::Strategy log_strategy = log::Strategy::automatic;
  std::uint64_t log_segment_bytes = 0;
  std::uint64_t log_budget_bytes = 0;
  bool allow_unsafe_fs = false;

  // The store.
  std::uint64_t quota_backend_bytes = 0;  // 0: what the volume holds
  CompactionMode auto_compaction_mode = CompactionMode::periodic;
  std::string auto_compaction_retention;  // see retention.hpp

  // Requests and connections.
  std::uint64_t max_request_bytes = 0;
  std::uint64_t max_txn_ops = 0;
  std::uint64_t request_timeout_ms = 0;
  std::uint64_t watch_progress_interval_ms = 0;
  std::uint64_t slow_request_ms = 0;
  std::uint64_t max_connections = 0;
  std::uint64_t max_concurrent_streams = 0;
  std::uint64_t grpc_keepalive_interval_ms = 0;  // 0: no pings
  std::uint64_t grpc_keepalive_timeout_ms = 0;
  bool json_api = true;

  // The process.
  std::uint64_t memory_bytes = 0;  // 0: not known, treated as plenty
  std::uint64_t network_threads = 0;
  net::ReactorChoice reactor = net::ReactorChoice::automatic;
  LogFormatChoice log_format = LogFormatChoice::automatic;  // json or text after loading
  base::LogLevel log_level = base::LogLevel::info;
  std::vector<std::string> log_outputs;  // "stderr", "stdout" or files
  std::uint64_t log_rotation_bytes = 0;  // 0: never
  std::uint64_t log_rotation_files = 0;
  std::uint64_t drain_delay_ms = 0;
  std::uint64_t shutdown_timeout_ms = 0;
};

// Rising precedence; `derived` is a default computed from another option or from the machine.
enum class OptionSource : std::uint8_t { builtin, derived, file, environment, flag };
[[nodiscard]] std::string_view describe(OptionSource source);

enum class OptionUnit : std::uint8_t { none, milliseconds, bytes };

// When a change of the JSON file takes effect (config_watch.hpp).
enum class OptionChange : std::uint8_t { at_start, live };

// One option. `name` is its key in the JSON file; the flag is --name with dashes; `environment` the variable.
struct OptionRow {
  using Field =
      std::variant<std::string Options::*, std::vector<std::string> Options::*, std::uint64_t Options::*,
                   bool Options::*, DiscoveryMethod Options::*, log::Strategy Options::*, net::ReactorChoice Options::*,
                   LogFormatChoice Options::*, CompactionMode Options::*, base::LogLevel Options::*>;
  std::string_view name;
  std::string_view environment;
  std::string_view group;  // heading in --help
  Field field;
  std::string_view default_text;  // as a user would write it
  std::string_view help;          // one line
  std::uint64_t minimum = 0;      // for numbers
  std::uint64_t maximum = 0;
  OptionUnit unit = OptionUnit::none;
  OptionChange change = OptionChange::at_start;
};

// Every option, in the order of --help.
[[nodiscard]] const std::vector<OptionRow>& option_table();
// "--data-dir" of "data_dir".
[[nodiscard]] std::string flag_of(const OptionRow& row);
// The value as a user would write it: "1000ms" is 1000, 67108864 bytes are "64MiB", lists are joined by commas.
[[nodiscard]] std::string value_text(const OptionRow& row, const Options& options);
void copy_value(const OptionRow& row, const Options& from, Options& to);
// What values the option takes: "50..60000 ms", "auto|uring|epoll", "host:port,...".
[[nodiscard]] std::string describe_type(const OptionRow& row);

// The process's inputs; gathered by config.hpp, written by hand in tests.
struct OptionInputs {
  using FileText = base::FileText;
  std::vector<std::string> arguments;  // after the subcommand
  std::map<std::string, std::string> environment;
  // Called at most once by load_options, for --config or WHITEWATER_CONFIG.
  std::function<FileText(const std::string& path)> read_file;
  std::string host_name;
  std::uint64_t memory_bytes = 0;  // that this process may use; 0: not known
  std::uint64_t cores = 0;         // that this process may keep busy; 0: not known
  bool stderr_is_terminal = false;
  std::uint64_t open_files = 0;  // that this process may have at most; 0: not known
};

struct LoadedOptions {
  Options options;
  std::map<std::string_view, OptionSource> sources;  // by OptionRow::name; every row is there
  std::string config_path;                           // empty: no file was given
  std::vector<std::string> warnings;                 // one line each: to be logged, never an exit
  std::vector<std::string> errors;  // one line each, all that were found; not empty: do not use `options`, exit 2
  bool help_wanted = false;
};

// Reads flags, environment and file, derives the defaults that depend on others, checks every range and every rule that
// spans options.
[[nodiscard]] LoadedOptions load_options(const OptionInputs& inputs);

inline constexpr std::size_t option_file_bytes_max = 1UL << 20;
inline constexpr std::size_t option_value_bytes_max = 64UL << 10;

// The whole of `whitewater serve --help`.
[[nodiscard]] std::string options_help();

}  // namespace whitewater::options
