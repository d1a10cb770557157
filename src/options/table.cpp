#include <array>
#include <type_traits>
#include <utility>

#include "options/choices.hpp"
#include "options/options.hpp"
#include "options/value.hpp"

namespace whitewater::options {
namespace {

constexpr std::uint64_t kib = 1024;
constexpr std::uint64_t mib = 1024 * kib;
constexpr std::uint64_t gib = 1024 * mib;

std::vector<OptionRow> make_table() {
  using O = Options;
  constexpr auto ms = OptionUnit::milliseconds;
  constexpr auto bytes = OptionUnit::bytes;
  constexpr auto none = OptionUnit::none;
  constexpr auto live = OptionChange::live;
  return {
      {"name", "POD_NAME", "Identity", &O::name, "",
       "name of this member (default: the host name; with peers_dns_name one made from its id)"},
      {"pod_ip", "POD_IP", "Identity", &O::pod_ip, "", "address of this pod, from the downward API"},
      {"pod_uid", "WHITEWATER_POD_UID", "Identity", &O::pod_uid, "",
       "uid of this pod, from the downward API; with it only another pod rejoins (rejoin_removed)"},
      {"data_dir", "WHITEWATER_DATA_DIR", "Identity", &O::data_dir, "/var/lib/whitewater",
       "folder of the log, the store and the member's identity; never shared between members"},

      {"zone", "WHITEWATER_ZONE", "Placement", &O::zone, "",
       "zone (availability zone) in which this member runs, as the pod's label topology.kubernetes.io/zone says"},
      {"node_name", "WHITEWATER_NODE_NAME", "Placement", &O::node_name, "",
       "machine on which this member runs: the name of the Kubernetes node"},
      {"preferred_leader_zone", "WHITEWATER_PREFERRED_LEADER_ZONE", "Placement", &O::preferred_leader_zone, "",
       "zone whose members lead while one of them can; the same on every member", 0, 0, none, live},

      {"listen", "WHITEWATER_LISTEN", "Addresses", &O::listen, "",
       "host:port for peers and clients; \":8090\" is every address (default: port 8090 of POD_IP and of what belongs "
       "to it, the pod's other addresses and its loopback; without POD_IP of every address)"},
      {"listen_client", "WHITEWATER_LISTEN_CLIENT", "Addresses", &O::listen_client, "",
       "further host:port list for clients only, for example :2379; each may begin with https:// (TLS only), "
       "http:// (plain text only), unix:// or unixs:// (a socket file)"},
      {"listen_client_http", "WHITEWATER_LISTEN_CLIENT_HTTP", "Addresses", &O::listen_client_http, "",
       "the same for JSON and the pages only; listen_client then serves gRPC only"},
      {"listen_metrics", "WHITEWATER_LISTEN_METRICS", "Addresses", &O::listen_metrics, "",
       "further host:port list for /metrics and the probes only, for example :2381; plain text, or TLS behind https://"},
      {"listen_peer", "WHITEWATER_LISTEN_PEER", "Addresses", &O::listen_peer, "",
       "further host:port list for members only"},
      {"separate_ports", "WHITEWATER_SEPARATE_PORTS", "Addresses", &O::separate_ports, "false",
       "listen serves members alone, and listen_client takes no member's credential"},
      {"advertise_client_urls", "WHITEWATER_ADVERTISE_CLIENT_URLS", "Addresses", &O::advertise_client_urls, "",
       "URLs that the list of members gives to clients (default: the advertised host, at a port for clients)"},
      {"advertise_peer_urls", "WHITEWATER_ADVERTISE_PEER_URLS", "Addresses", &O::advertise_peer_urls, "",
       "peer URLs in the list of members (default: advertise, with the scheme that members use)"},
      {"advertise", "WHITEWATER_ADVERTISE", "Addresses", &O::advertise, "",
       "host:port under which the other members reach this one (default: found at start)"},

      {"cert_file", "WHITEWATER_CERT_FILE", "TLS of clients", &O::cert_file, "",
       "certificate that clients see, PEM, with the authorities between it and the root after it; with it clients may "
       "use TLS on every port; it and the files below are read again when they change"},
      {"key_file", "WHITEWATER_KEY_FILE", "TLS of clients", &O::key_file, "", "its private key, PEM"},
      {"trusted_ca_file", "WHITEWATER_TRUSTED_CA_FILE", "TLS of clients", &O::trusted_ca_file, "",
       "files of authorities, PEM; a client that uses TLS then needs a certificate of one of them"},
      {"client_crl_file", "WHITEWATER_CLIENT_CRL_FILE", "TLS of clients", &O::client_crl_file, "",
       "certificates that these authorities have withdrawn, PEM or DER"},
      {"tls_min_version", "WHITEWATER_TLS_MIN_VERSION", "TLS of clients", &O::tls_min_version, "TLS1.2",
       "oldest version, TLS1.2 or TLS1.3"},
      {"tls_max_version", "WHITEWATER_TLS_MAX_VERSION", "TLS of clients", &O::tls_max_version, "",
       "newest version; empty: no limit"},
      {"cipher_suites", "WHITEWATER_CIPHER_SUITES", "TLS of clients", &O::cipher_suites, "",
       "cipher suites of TLS 1.2 by their standard names, as etcd's --cipher-suites (default: OpenSSL's choice); those of "
       "TLS 1.3 are always on"},
      {"refuse_plain_text", "WHITEWATER_REFUSE_PLAIN_TEXT", "TLS of clients", &O::refuse_plain_text, "false",
       "clients must use TLS; probes, /metrics and this machine's own processes need not"},
      {"trust_loopback", "WHITEWATER_TRUST_LOOPBACK", "TLS of clients", &O::trust_loopback, "true",
       "with refuse_plain_text, this machine's own processes may still use plain text"},
      {"client_cert_allowed_hostname", "WHITEWATER_CLIENT_CERT_ALLOWED_HOSTNAME", "TLS of clients",
       &O::client_cert_allowed_hostname, "", "names; a client's certificate must be valid for one of them"},

      {"peer_secret_file", "WHITEWATER_PEER_SECRET_FILE", "TLS between members", &O::peer_secret_file, "",
       "files with secrets, one of at least 32 characters on each line; members that share one trust each other; these "
       "files and those below are read again when they change"},
      {"peer_cert_file", "WHITEWATER_PEER_CERT_FILE", "TLS between members", &O::peer_cert_file, "",
       "certificate of this member, PEM, for servers and clients; instead of a secret, or beside it"},
      {"peer_key_file", "WHITEWATER_PEER_KEY_FILE", "TLS between members", &O::peer_key_file, "",
       "its private key, PEM"},
      {"peer_client_cert_file", "WHITEWATER_PEER_CLIENT_CERT_FILE", "TLS between members", &O::peer_client_cert_file,
       "", "certificate that this member shows when it dials, PEM (default: peer_cert_file)"},
      {"peer_client_key_file", "WHITEWATER_PEER_CLIENT_KEY_FILE", "TLS between members", &O::peer_client_key_file, "",
       "its private key, PEM"},
      {"peer_trusted_ca_file", "WHITEWATER_PEER_TRUSTED_CA_FILE", "TLS between members", &O::peer_trusted_ca_file, "",
       "files of the authorities of the members' certificates, PEM"},
      {"peer_crl_file", "WHITEWATER_PEER_CRL_FILE", "TLS between members", &O::peer_crl_file, "",
       "certificates that these authorities have withdrawn, PEM or DER"},
      {"peer_cert_allowed_cn", "WHITEWATER_PEER_CERT_ALLOWED_CN", "TLS between members", &O::peer_cert_allowed_cn, "",
       "common names that a member's certificate may have"},
      {"peer_cert_allowed_hostname", "WHITEWATER_PEER_CERT_ALLOWED_HOSTNAME", "TLS between members",
       &O::peer_cert_allowed_hostname, "",
       "names that a member's certificate may be valid for (default, without either list: the hosts of the members)"},
      {"peer_skip_client_san_verification", "WHITEWATER_PEER_SKIP_CLIENT_SAN_VERIFICATION", "TLS between members",
       &O::peer_skip_client_san_verification, "false",
       "the certificate of a member that dials need not be valid for a member's host"},
      {"peer_admin", "WHITEWATER_PEER_ADMIN", "TLS between members", &O::peer_admin, "true",
       "the members' secret or certificate opens the client API, as an administrator"},
      {"peer_refuse_plain_text", "WHITEWATER_PEER_REFUSE_PLAIN_TEXT", "TLS between members", &O::peer_refuse_plain_text,
       "false", "members must use TLS from the start, not only once all of them have"},

      {"client_cert_auth", "WHITEWATER_CLIENT_CERT_AUTH", "Users", &O::client_cert_auth, "false",
       "the common name of a client's certificate is its user"},
      {"root_password_file", "WHITEWATER_ROOT_PASSWORD_FILE", "Users", &O::root_password_file, "",
       "if auth has never been enabled, make the user root with the password in this file, and enable it"},
      {"auth_token", "WHITEWATER_AUTH_TOKEN", "Users", &O::auth_token, "simple",
       "simple, or as in etcd jwt,sign-method=RS256,priv-key=FILE,pub-key=FILE,ttl=5m; the same on every member"},
      {"auth_token_ttl", "WHITEWATER_AUTH_TOKEN_TTL", "Users", &O::auth_token_ttl, "300",
       "seconds for which a simple token lasts after its last use", 1, 31'536'000},
      {"bcrypt_cost", "WHITEWATER_BCRYPT_COST", "Users", &O::bcrypt_cost, "10",
       "work for the hash of a password; each step doubles it", 4, 31},

      {"discovery", "WHITEWATER_DISCOVERY", "Discovery", &O::discovery, "auto",
       "how peers are found; auto takes the first of: static when peers are listed, file when PEERS_FILE is set, "
       "kubernetes when LABEL_SELECTOR is set, dns when SERVICE_NAME is set, dns-name when peers_dns_name is set"},
      {"peers", "WHITEWATER_PEERS", "Discovery", &O::peers, "",
       "name=host:port list of all members, for static discovery"},
      {"peers_file", "PEERS_FILE", "Discovery", &O::peers_file, "",
       "JSON file {\"peers\":[\"host:port\",...]} that is read again and again; may appear later"},
      {"label_selector", "LABEL_SELECTOR", "Discovery", &O::label_selector, "",
       "labels of the members' pods, as kubectl -l takes them, for the Kubernetes API"},
      {"kubernetes_api", "WHITEWATER_KUBERNETES_API", "Discovery", &O::kubernetes_api, "",
       "host:port of the API server (default: KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT)"},
      {"kubernetes_folder", "WHITEWATER_KUBERNETES_FOLDER", "Discovery", &O::kubernetes_folder,
       "/var/run/secrets/kubernetes.io/serviceaccount",
       "folder with token, ca.crt and namespace of the service account"},
      {"service_name", "SERVICE_NAME", "Discovery", &O::service_name, "",
       "headless service whose SRV records name the members"},
      {"service_port_name", "SERVICE_PORT_NAME", "Discovery", &O::service_port_name, "raft",
       "name of that service's port, the first label of the SRV record"},
      {"srv_lists_founders", "WHITEWATER_SRV_LISTS_FOUNDERS", "Discovery", &O::srv_lists_founders, "false",
       "the SRV records are complete from the start, and all members in them found the cluster, as with etcd's --discovery-srv"},
      {"peers_dns_name", "WHITEWATER_PEERS_DNS_NAME", "Discovery", &O::peers_dns_name, "",
       "HOST or HOST:PORT of a DNS name with an A or AAAA record for each member, such as a service of Docker Compose; needs bootstrap_expect or join_only"},
      {"namespace", "NAMESPACE", "Discovery", &O::kube_namespace, "",
       "namespace of that service or of the pods (default: from resolv.conf or the service account)"},
      {"cluster_domain", "WHITEWATER_CLUSTER_DOMAIN", "Discovery", &O::cluster_domain, "",
       "domain of the Kubernetes cluster (default: from the search list of resolv.conf)"},
      {"dns_servers", "WHITEWATER_DNS_SERVERS", "Discovery", &O::dns_servers, "",
       "address:port list of DNS servers (default: those of resolv.conf)"},
      {"hosts_file", "WHITEWATER_HOSTS_FILE", "Discovery", &O::hosts_file, "/etc/hosts",
       "names and addresses that DNS is not asked for, and the full name that Kubernetes gave this pod"},

      {"bootstrap_expect", "WHITEWATER_BOOTSTRAP_EXPECT", "Founding a cluster", &O::bootstrap_expect, "0",
       "members that must agree before a new cluster is founded; 0: inferred from the peers that are found, at least 3",
       0, 64, none, live},
      {"bootstrap_first", "WHITEWATER_BOOTSTRAP_FIRST", "Founding a cluster", &O::bootstrap_first, "0",
       "number in the name of the first founder, where a StatefulSet does not begin at 0 (spec.ordinals.start)", 0,
       999'999},
      {"bootstrap_token", "WHITEWATER_BOOTSTRAP_TOKEN", "Founding a cluster", &O::bootstrap_token, "",
       "members found a cluster only with members that hold the same token"},
      {"bootstrap_single", "WHITEWATER_BOOTSTRAP_SINGLE", "Founding a cluster", &O::bootstrap_single, "false",
       "allow bootstrap_expect=1: a cluster of this member alone", 0, 0, none, live},
      {"dev", "WHITEWATER_DEV", "Founding a cluster", &O::dev, "false",
       "for trying and developing: a cluster of one on 127.0.0.1, with its data in ~/.local/state/whitewater/dev"},
      {"join_only", "WHITEWATER_JOIN_ONLY", "Founding a cluster", &O::join_only, "false",
       "never found a cluster: wait for one that exists"},
      {"bootstrap_settle_ms", "WHITEWATER_BOOTSTRAP_SETTLE_MS", "Founding a cluster", &O::bootstrap_settle_ms, "1000",
       "time between the two rounds in which the founders must give the same answers", 50, 60'000, ms},
      {"bootstrap_infer_settle_ms", "WHITEWATER_BOOTSTRAP_INFER_SETTLE_MS", "Founding a cluster",
       &O::bootstrap_infer_settle_ms, "10000",
       "time for which the peers must stay the same before they found a cluster of inferred size", 1000, 600'000, ms},

      {"moved_from", "WHITEWATER_MOVED_FROM", "Copied and moved data", &O::moved_from, "",
       "namespace in which this data last ran, when its cluster was moved here and the original is gone for good; "
       "other values have no effect"},
      {"copy_as", "WHITEWATER_COPY_AS", "Copied and moved data", &O::copy_as, "",
       "the data directory holds a copy of another cluster: make it a cluster of its own of this name, with new ids "
       "and all keys; the same on all its members; remembered, so that it may stay set"},

      {"backup_rate_bytes", "WHITEWATER_BACKUP_RATE_BYTES", "Backup and restore", &O::backup_rate_bytes, "64MiB",
       "bytes a second at most of all snapshots that clients save; 0 does not limit", 0, 512 * gib, bytes, live},
      {"await_restore", "WHITEWATER_AWAIT_RESTORE", "Backup and restore", &O::await_restore, "false",
       "never found an empty cluster: join one that exists, or wait for `whitewater snapshot restore --into-members`"},
      {"import_etcd", "WHITEWATER_IMPORT_ETCD", "Backup and restore", &O::import_etcd, "false",
       "take over the data of an etcd that the data directory holds, if no write can be missing from it"},
      {"force_new_cluster", "WHITEWATER_FORCE_NEW_CLUSTER", "Backup and restore", &O::force_new_cluster, "false",
       "the majority is gone for good: this member becomes a new cluster with its data; for one member only; takes "
       "effect once, however long it stays set"},

      {"source_endpoints", "WHITEWATER_SOURCE_ENDPOINTS", "Standby", &O::source_endpoints, "",
       "client URLs of the members of an etcd or a Whitewater; an empty cluster becomes its standby"},
      {"source_ca_file", "WHITEWATER_SOURCE_CA_FILE", "Standby", &O::source_ca_file, "",
       "authorities of the source's certificates, PEM; this and the files below are read at each new connection"},
      {"source_cert_file", "WHITEWATER_SOURCE_CERT_FILE", "Standby", &O::source_cert_file, "",
       "client certificate that the source sees, PEM"},
      {"source_key_file", "WHITEWATER_SOURCE_KEY_FILE", "Standby", &O::source_key_file, "", "its private key, PEM"},
      {"source_user", "WHITEWATER_SOURCE_USER", "Standby", &O::source_user, "root",
       "user at the source, who needs the role root"},
      {"source_password_file", "WHITEWATER_SOURCE_PASSWORD_FILE", "Standby", &O::source_password_file, "",
       "file with that user's password; without it the standby does not log in"},
      {"allow_open_standby", "WHITEWATER_ALLOW_OPEN_STANDBY", "Standby", &O::allow_open_standby, "false",
       "serve clients without a certificate, although source_cert_file says that the source asks for one"},

      {"manual_membership", "WHITEWATER_MANUAL_MEMBERSHIP", "Membership", &O::manual_membership, "false",
       "as in etcd, only commands add, promote and remove members; the same on every member"},
      {"max_voters", "WHITEWATER_MAX_VOTERS", "Membership", &O::max_voters, "7",
       "voters at most; their number is kept odd, and further members hold the data without a vote", 1,
       max_voters_limit},
      {"stabilization_ms", "WHITEWATER_STABILIZATION_MS", "Membership", &O::stabilization_ms, "10000",
       "time that a new member must keep up before it votes, and between two automatic removals", 100, 600'000, ms},
      {"replace_after_ms", "WHITEWATER_REPLACE_AFTER_MS", "Membership", &O::replace_after_ms, "10000",
       "silence of a member after which one with the same name and a new disk takes its place; unless given, at least two election timeouts",
       100, 3'600'000, ms},
      {"dead_server_timeout_ms", "WHITEWATER_DEAD_SERVER_TIMEOUT_MS", "Membership", &O::dead_server_timeout_ms,
       "600000", "silence of a member after which it may be removed; 0: never", 0, 604'800'000, ms},
      {"strict_reconfig_check", "WHITEWATER_STRICT_RECONFIG_CHECK", "Membership", &O::strict_reconfig_check, "false",
       "as etcd does, refuse to add or remove a member by command until the voters have been connected for 5 s"},
      {"rejoin_removed", "WHITEWATER_REJOIN_REMOVED", "Membership", &O::rejoin_removed, "false",
       "a member that was removed sets its data aside and joins again as a new one"},

      {"election_timeout_ms", "WHITEWATER_ELECTION_TIMEOUT_MS", "Raft", &O::election_timeout_ms, "1000",
       "silence of the leader after which a follower asks for an election", 50, 60'000, ms},
      {"heartbeat_interval_ms", "WHITEWATER_HEARTBEAT_INTERVAL_MS", "Raft", &O::heartbeat_interval_ms, "100",
       "interval between the leader's heartbeats; less than half the election timeout, and where only one of the two is given and does not fit, the other follows it",
       5, 10'000, ms},
      {"disk_stall_ms", "WHITEWATER_DISK_STALL_MS", "Raft", &O::disk_stall_ms, "5000",
       "time that a write of the log may take before a leader hands over and a member is not ready any more; unless given, at least the election timeout",
       50, 600'000, ms},
      {"proposal_queue_requests", "WHITEWATER_PROPOSAL_QUEUE_REQUESTS", "Raft", &O::proposal_queue_requests, "4096",
       "writes that wait for commit at most; further ones wait for their turn", 1, 1'000'000, none, live},
      {"proposal_queue_bytes", "WHITEWATER_PROPOSAL_QUEUE_BYTES", "Raft", &O::proposal_queue_bytes, "64MiB",
       "bytes that wait for commit at most; further writes wait for their turn", 2 * mib, 4 * gib, bytes, live},
      {"snapshot_rate_bytes", "WHITEWATER_SNAPSHOT_RATE_BYTES", "Raft", &O::snapshot_rate_bytes, "64MiB",
       "bytes a second of a compressed snapshot that is sent to a member, from the next one on; it is exceeded when "
       "the log would move on first; 0 does not limit",
       0, 1024 * gib, bytes, live},
      {"lease_reads", "WHITEWATER_LEASE_READS", "Raft", &O::lease_reads, "false",
       "answer linearizable reads on the leader's lease instead of asking a majority each time; trusts that clocks run "
       "at the same speed within a tenth; the same on every member, changed only while all are stopped"},

      {"auto_repair", "WHITEWATER_AUTO_REPAIR", "Damage", &O::auto_repair, "true",
       "a member with damaged data mends it from the other members; false: it stays up, not ready, until a person acts",
       0, 0, none, live},
      {"repairs_per_day_max", "WHITEWATER_REPAIRS_PER_DAY_MAX", "Damage", &O::repairs_per_day_max, "5",
       "after so many repairs within 24 hours the disk counts as worn, and the next damage is not mended", 1, 1000,
       none, live},
      {"scrub_rate_bytes", "WHITEWATER_SCRUB_RATE_BYTES", "Damage", &O::scrub_rate_bytes, "1MiB",
       "bytes a second that the scrub reads from the disk, and as many for the comparison with other members; 0: only "
       "`whitewater check`, a backup or a new member starts them",
       0, 1024 * gib, bytes, live},
      {"scrub_interval_ms", "WHITEWATER_SCRUB_INTERVAL_MS", "Damage", &O::scrub_interval_ms, "86400000",
       "a whole scrub and a whole comparison end at least this often: they read faster than scrub_rate_bytes if need be",
       1000, 365ULL * 86400000, ms, live},
      {"initial_check", "WHITEWATER_INITIAL_CHECK", "Damage", &O::initial_check, "false",
       "after a start, serve no client until the store has been compared with the members that answer"},

      {"log_strategy", "WHITEWATER_LOG_STRATEGY", "Log", &O::log_strategy, "auto",
       "how the log is written; auto takes the fastest way that is allowed here"},
      {"log_segment_bytes", "WHITEWATER_LOG_SEGMENT_BYTES", "Log", &O::log_segment_bytes, "16MiB",
       "size of one file of the log; fixed when the data directory is created", 4 * mib, gib, bytes},
      {"log_budget_bytes", "WHITEWATER_LOG_BUDGET_BYTES", "Log", &O::log_budget_bytes, "4GiB",
       "size of the log at which writes are refused until space is free, and at most half of the volume; a full log "
       "grows further only to commit what it holds, and a leader's for a member that is catching up",
       8 * mib, 1024 * gib, bytes},
      {"allow_unsafe_fs", "WHITEWATER_ALLOW_UNSAFE_FS", "Log", &O::allow_unsafe_fs, "false",
       "accept a data directory on a network file system or an unknown one of FUSE, which may lose acknowledged "
       "writes"},

      {"quota_backend_bytes", "WHITEWATER_QUOTA_BACKEND_BYTES", "Store", &O::quota_backend_bytes, "0",
       "size of the keys and their history at which writes are refused with \"database space exceeded\", as etcd's "
       "--quota-backend-bytes; the same on every member; 0: what the volume holds",
       0, 1024 * 1024 * gib, bytes},
      {"auto_compaction_mode", "WHITEWATER_AUTO_COMPACTION_MODE", "Store", &O::auto_compaction_mode, "periodic",
       "whether auto_compaction_retention is a time or a number of revisions"},
      {"auto_compaction_retention", "WHITEWATER_AUTO_COMPACTION_RETENTION", "Store", &O::auto_compaction_retention, "0",
       "history that the leader keeps when it compacts automatically: 72h, 30m, a number of hours, or in mode revision "
       "a number of revisions; 0: nothing is compacted automatically"},

      {"max_request_bytes", "WHITEWATER_MAX_REQUEST_BYTES", "Requests", &O::max_request_bytes, "1536KiB",
       "largest write request, as etcd's --max-request-bytes; one over 1984KiB needs 48 times as much memory, and this limit on every member",
       kib, 10 * mib, bytes},
      {"max_txn_ops", "WHITEWATER_MAX_TXN_OPS", "Requests", &O::max_txn_ops, "128",
       "operations in one transaction, as etcd's --max-txn-ops", 1, 32'768, none, live},
      {"request_timeout_ms", "WHITEWATER_REQUEST_TIMEOUT_MS", "Requests", &O::request_timeout_ms, "7000",
       "time after which a request is answered with \"timed out\"; its outcome is then unknown; unless given, at least 5 s and two election timeouts",
       100, 600'000, ms},
      {"watch_progress_interval_ms", "WHITEWATER_WATCH_PROGRESS_INTERVAL_MS", "Requests",
       &O::watch_progress_interval_ms, "600000",
       "time after which a watch without events is told its revision, if its client wants that, as etcd's "
       "--watch-progress-notify-interval; up to a tenth longer",
       100, 86'400'000, ms},
      {"slow_request_ms", "WHITEWATER_SLOW_REQUEST_MS", "Requests", &O::slow_request_ms, "100",
       "a request that takes this long is logged with its stages, and shown by `whitewater top`; 0 turns that off", 0,
       86'400'000, ms, live},
      {"serve_before_catch_up", "WHITEWATER_SERVE_BEFORE_CATCH_UP", "Requests", &O::serve_before_catch_up, "false",
       "to save the keys when the majority is gone for good: serve serializable reads without having heard a leader "
       "since the start; keys, users and permissions may be old",
       0, 0, none, live},
      {"divert_clients", "WHITEWATER_DIVERT_CLIENTS", "Requests", &O::divert_clients, "true",
       "while this member is sick, send the clients that have other endpoints there; turn it off for clients of etcd's Go "
       "library that have one endpoint and repeat no call",
       0, 0, none, live},
      {"max_connections", "WHITEWATER_MAX_CONNECTIONS", "Requests", &O::max_connections, "8192",
       "client connections at once; further ones are refused. Unless given, more where the memory allows; never more than the limit of open files leaves",
       16, 1'000'000, none, live},
      {"max_concurrent_streams", "WHITEWATER_MAX_CONCURRENT_STREAMS", "Requests", &O::max_concurrent_streams, "32768",
       "calls at once on one HTTP/2 connection; a client waits with further ones", 1, 32'768},
      {"grpc_keepalive_interval_ms", "WHITEWATER_GRPC_KEEPALIVE_INTERVAL_MS", "Requests",
       &O::grpc_keepalive_interval_ms, "0",
       "an HTTP/2 client that is silent for so long gets a ping, as by etcd's --grpc-keepalive-interval; 0: none, and TCP finds dead clients",
       0, 86'400'000, ms},
      {"grpc_keepalive_timeout_ms", "WHITEWATER_GRPC_KEEPALIVE_TIMEOUT_MS", "Requests", &O::grpc_keepalive_timeout_ms,
       "20000", "its connection is closed if it does not answer that ping in this time", 1, 86'400'000, ms},
      {"json_api", "WHITEWATER_JSON_API", "Requests", &O::json_api, "true",
       "serve etcd's API in JSON below /v3/, which the client commands of whitewater need"},

      {"memory_bytes", "WHITEWATER_MEMORY_BYTES", "Process", &O::memory_bytes, "0",
       "memory that this member may use, of which requests, log and store get their shares; 0: the container's limit, "
       "else the machine's",
       0, 1024 * 1024 * gib, bytes},
      {"network_threads", "WHITEWATER_NETWORK_THREADS", "Process", &O::network_threads, "0",
       "threads that serve the clients' connections beside the replica's thread; unless given: half of the cores that this member may use, and none up to two cores",
       0, 64},
      {"reactor", "WHITEWATER_REACTOR", "Process", &O::reactor, "auto",
       "event loop; auto takes io_uring where the kernel and the container allow it"},
      {"log_format", "WHITEWATER_LOG_FORMAT", "Process", &O::log_format, "auto",
       "form of the log lines; auto is text on a terminal and JSON elsewhere"},
      {"log_level", "WHITEWATER_LOG_LEVEL", "Process", &O::log_level, "info", "lowest severity that is logged", 0, 0,
       none, live},
      {"log_outputs", "WHITEWATER_LOG_OUTPUTS", "Process", &O::log_outputs, "stderr",
       "where log lines go: stderr, stdout, or files that are appended to"},
      {"log_rotation_bytes", "WHITEWATER_LOG_ROTATION_BYTES", "Process", &O::log_rotation_bytes, "0",
       "size at which a file of log_outputs is renamed and begun anew; 0: never", 0, 1024 * gib, bytes},
      {"log_rotation_files", "WHITEWATER_LOG_ROTATION_FILES", "Process", &O::log_rotation_files, "10",
       "renamed files that are kept", 1, 1000},
      {"drain_delay_ms", "WHITEWATER_DRAIN_DELAY_MS", "Process", &O::drain_delay_ms, "0",
       "time between not being ready and closing the door after SIGTERM, for load balancers to notice", 0, 120'000, ms},
      {"shutdown_timeout_ms", "WHITEWATER_SHUTDOWN_TIMEOUT_MS", "Process", &O::shutdown_timeout_ms, "10000",
       "longest time from SIGTERM to exit, drain delay not counted", 100, 600'000, ms},
  };
}

}  // namespace

std::string_view describe(OptionSource source) {
  switch (source) {
    case OptionSource::builtin:
      return "default";
    case OptionSource::derived:
      return "derived";
    case OptionSource::file:
      return "file";
    case OptionSource::environment:
      return "environment";
    case OptionSource::flag:
      return "flag";
  }
  return "?";
}

const std::vector<OptionRow>& option_table() {
  static const std::vector<OptionRow> table = make_table();
  return table;
}

std::string flag_of(const OptionRow& row) {
  std::string flag = "--" + std::string(row.name);
  for (char& c : flag) {
    if (c == '_') c = '-';
  }
  return flag;
}

std::string value_text(const OptionRow& row, const Options& options) {
  return std::visit(
      [&](auto member) -> std::string {
        const auto& value = options.*member;
        using T = std::remove_cvref_t<decltype(value)>;
        if constexpr (std::is_same_v<T, std::string>) {
          return value;
        } else if constexpr (std::is_same_v<T, std::vector<std::string>>) {
          return join_list(value);
        } else if constexpr (std::is_same_v<T, std::uint64_t>) {
          return row.unit == OptionUnit::bytes ? format_bytes(value) : std::to_string(value);
        } else if constexpr (std::is_same_v<T, bool>) {
          return value ? "true" : "false";
        } else {
          return std::string(choice_name(value));
        }
      },
      row.field);
}

void copy_value(const OptionRow& row, const Options& from, Options& to) {
  std::visit([&](auto member) { to.*member = from.*member; }, row.field);
}

std::string describe_type(const OptionRow& row) {
  return std::visit(
      [&](auto member) -> std::string {
        using T = std::remove_cvref_t<decltype(std::declval<Options>().*member)>;
        if constexpr (std::is_same_v<T, std::string>) {
          return "TEXT";
        } else if constexpr (std::is_same_v<T, std::vector<std::string>>) {
          return "TEXT,...";
        } else if constexpr (std::is_same_v<T, std::uint64_t>) {
          if (row.unit == OptionUnit::bytes) return format_bytes(row.minimum) + ".." + format_bytes(row.maximum);
          const std::string range = std::to_string(row.minimum) + ".." + std::to_string(row.maximum);
          return row.unit == OptionUnit::milliseconds ? range + " ms" : range;
        } else if constexpr (std::is_same_v<T, bool>) {
          return "true|false";
        } else {
          std::string names;
          for (const auto& [name, value] : choice_names<T>()) names.append(names.empty() ? "" : "|").append(name);
          return names;
        }
      },
      row.field);
}

}  // namespace whitewater::options
