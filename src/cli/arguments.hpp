// The client commands' line taken apart into one plain value, with the help texts. Pure: arguments and environment come
// in, nothing is read or printed. The commands themselves are in client_commands.cpp, membership.cpp and doctor.cpp.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "api/auth.hpp"
#include "discovery/candidate.hpp"
#include "options/secret_files.hpp"

namespace whitewater::cli {

enum class CliVerb : std::uint8_t {
  put,
  get,
  del,
  members,
  member_add,
  member_remove,
  member_promote,
  membership_history,
  scale,
  drain,
  status,
  doctor,
  version,
  watch,
  txn,
  compaction,
  alarm_list,
  alarm_disarm,
  lease_grant,
  lease_revoke,
  lease_time_to_live,
  lease_list,
  lease_keep_alive,
  lock,
  elect,
  auth,  // also user and role
  peers_status,
  peers_open,
  peers_close,
};
// json is the API's own answer; etcd_json and fields are what etcdctl makes of it.
enum class CliOutput : std::uint8_t { simple, table, json, etcd_json, fields };

inline constexpr std::size_t cli_endpoints_max = 64;
inline constexpr std::string_view cli_endpoints_variable = "WHITEWATER_ENDPOINTS";
inline constexpr std::string_view cli_output_variable = "WHITEWATER_OUTPUT";
inline constexpr std::string_view cli_endpoint_default = "127.0.0.1:8090";
inline constexpr std::string_view cli_cacert_variable = "WHITEWATER_CACERT";
inline constexpr std::string_view cli_cert_variable = "WHITEWATER_CERT";
inline constexpr std::string_view cli_key_variable = "WHITEWATER_KEY";
inline constexpr std::string_view cli_skip_verify_variable = "WHITEWATER_INSECURE_SKIP_TLS_VERIFY";
inline constexpr std::string_view cli_server_name_variable = "WHITEWATER_TLS_SERVER_NAME";
inline constexpr std::int64_t elect_ttl_seconds = 60;  // that of the sessions of etcd's clients

// The files hold PEM.
struct TlsSettings {
  std::string ca_file;           // "": the authorities that the system trusts
  std::string certificate_file;  // of this client, together with key_file; "": none
  std::string key_file;
  std::string server_name;  // that the server's certificate must have; "": the endpoint's host
  bool skips_verification = false;
  bool operator==(const TlsSettings&) const = default;
};
// The secret or the certificate of the members, which makes a command an administrator's.
struct MemberSettings {
  options::TlsFiles files;
  std::vector<std::string> allowed_common_names;
  std::vector<std::string> allowed_hosts;
  // They come from the environment, which a command in a pod shares with its member: where they do not fit, it goes on
  // without.
  bool are_optional = false;
};

struct Login {
  std::string user;
  std::optional<std::string> password;  // none: it is in the file, or has to be asked for
  std::string password_file;
};

struct CliEndpoint {
  base::HostPort address;
  std::optional<TlsSettings> tls;          // nullopt: plain
  std::optional<MemberSettings> member{};  // in place of `tls`
  std::optional<Login> login{};
};
[[nodiscard]] inline std::string describe(const CliEndpoint& endpoint) { return describe(endpoint.address); }

struct CliCommand {
  CliVerb verb = CliVerb::version;
  std::vector<CliEndpoint> endpoints;
  CliOutput output = CliOutput::simple;
  std::chrono::milliseconds timeout{0};

  std::string key;
  std::string value;  // put: "-" stands for standard input; elect: the proposal; alarm_disarm: the alarm
  std::optional<std::string> range_end;
  bool prefix = false;
  bool from_key = false;
  bool is_range = false;  // RANGE_END was meant
  bool prev_kv = false;
  bool ignore_value = false;
  bool ignore_lease = false;
  bool keys_only = false;
  bool values_only = false;
  bool count_only = false;
  bool serializable = false;
  std::int64_t revision = 0;
  std::int64_t limit = 0;
  std::int64_t lease = 0;
  std::int64_t mod_revision_min = 0, mod_revision_max = 0;
  std::int64_t create_revision_min = 0, create_revision_max = 0;
  std::string sort_order, sort_by;  // etcdctl's words in small letters; "": as the server has them

  bool is_interactive = false;     // watch, txn, user: commands or prompts on the terminal
  bool progress_notify = false;    // watch
  bool is_physical = false;        // compaction
  bool with_keys = false;          // lease timetolive, user get
  bool is_once = false;            // lease keep-alive
  bool is_listening = false;       // elect
  std::int64_t ttl_seconds = 0;    // lease grant, lock, elect
  std::vector<std::string> child;  // watch, lock: the command to run

  api::AuthRequest auth;

  std::string member;           // member_*: an address, a name or an id, as it was given
  std::uint64_t member_id = 0;  // the id that `member` stands for, once the cluster was asked; alarm_disarm
  std::uint32_t scale_to = 0;
  std::uint32_t members_wanted = 0;           // doctor; 0: any number is fine
  std::optional<std::string> value_expected;  // get
};

// Answered without a command: help was asked for (exit 0), or the line is wrong (exit 2).
struct CliText {
  bool is_error = false;
  std::string text;
  int exit = 2;  // of an error. The commands that etcdctl has use its codes
};

// `arguments` without the program's name. The subcommands `serve` and `config` are not known here.
[[nodiscard]] std::variant<CliCommand, CliText> parse_cli(const std::vector<std::string>& arguments,
                                                          const std::map<std::string, std::string>& environment);
// The text of `whitewater --help`.
[[nodiscard]] std::string cli_help();

}  // namespace whitewater::cli
