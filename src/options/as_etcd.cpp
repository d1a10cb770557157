#include "options/as_etcd.hpp"

#include <algorithm>
#include <iterator>

#include "options/memory_budget.hpp"
#include "options/options.hpp"
#include "options/value.hpp"

namespace whitewater::options {
namespace {

struct EtcdName {
  std::string_view option;
  std::string_view flag;
};
constexpr EtcdName other_etcd_names[] = {{"listen", "--listen-peer-urls"},
                                         {"listen_peer", "--listen-peer-urls"},
                                         {"listen_client", "--listen-client-urls"},
                                         {"listen_client_http", "--listen-client-http-urls"},
                                         {"listen_metrics", "--listen-metrics-urls"},
                                         {"advertise", "--initial-advertise-peer-urls"},
                                         {"advertise_peer_urls", "--initial-advertise-peer-urls"},
                                         {"peers", "--initial-cluster"},
                                         {"service_name", "--discovery-srv"},
                                         {"service_port_name", "--discovery-srv-name"},
                                         {"bootstrap_expect", "--initial-cluster"},
                                         {"bootstrap_single", "--initial-cluster"},
                                         {"bootstrap_token", "--initial-cluster-token"},
                                         {"join_only", "--initial-cluster-state=existing"},
                                         {"election_timeout_ms", "--election-timeout"},
                                         {"heartbeat_interval_ms", "--heartbeat-interval"},
                                         {"watch_progress_interval_ms", "--watch-progress-notify-interval"},
                                         {"slow_request_ms", "--warning-unary-request-duration"},
                                         {"json_api", "--enable-grpc-gateway"},
                                         {"log_rotation_bytes", "--log-rotation-config-json"},
                                         {"log_rotation_files", "--log-rotation-config-json"}};
constexpr std::string_view same_etcd_names =
    " name data_dir advertise_client_urls cert_file key_file trusted_ca_file client_crl_file tls_min_version"
    " tls_max_version cipher_suites client_cert_allowed_hostname peer_cert_file peer_key_file peer_client_cert_file"
    " peer_client_key_file peer_trusted_ca_file peer_crl_file peer_cert_allowed_cn peer_cert_allowed_hostname"
    " peer_skip_client_san_verification client_cert_auth auth_token auth_token_ttl bcrypt_cost force_new_cluster"
    " strict_reconfig_check quota_backend_bytes auto_compaction_mode auto_compaction_retention max_request_bytes"
    " max_txn_ops max_concurrent_streams log_format log_level log_outputs ";

std::string etcd_name_of(const OptionRow& row) {
  const auto* other = std::ranges::find(other_etcd_names, row.name, &EtcdName::option);
  if (other != std::end(other_etcd_names)) return std::string(other->flag);
  const bool is_same = same_etcd_names.find(" " + std::string(row.name) + " ") != std::string_view::npos;
  return is_same ? flag_of(row) : std::string(row.environment);
}

// Returns the option that `word` refers to, or null if there is none. A bare word such as "listen" or "peers" could be
// plain English, so it counts as an option only if it is the subject of the message, as in "listen: ...".
const OptionRow* option_named(std::string_view word, bool is_subject) {
  const bool is_flag = word.starts_with("--");
  if (!is_flag && !is_subject && word.find('_') == std::string_view::npos) return nullptr;
  const auto row = std::ranges::find_if(
      option_table(), [&](const OptionRow& one) { return is_flag ? flag_of(one) == word : one.name == word; });
  return row == option_table().end() ? nullptr : &*row;
}

}  // namespace

bool is_started_as_etcd(const OptionInputs& inputs) { return inputs.environment.contains(as_etcd_variable); }

void fit_to_etcd(const OptionInputs& inputs, LoadedOptions& loaded) {
  Options& options = loaded.options;
  for (const OptionRow& row : option_table()) {
    if (!row.environment.starts_with("WHITEWATER_") || loaded.sources.at(row.name) != OptionSource::flag) continue;
    const auto variable = inputs.environment.find(std::string(row.environment));
    if (variable == inputs.environment.end() || variable->second.empty()) continue;
    if (variable->second == value_text(row, options)) continue;
    loaded.warnings.push_back(variable->first + " has no effect, because the program `etcd` sets this option itself");
  }
  constexpr std::uint64_t kib = 1024;
  const std::uint64_t allowed =
      std::max(options.memory_bytes / memory_bytes_per_request_byte / kib * kib, ordinary_request_bytes_max);
  if (options.memory_bytes == 0 || options.max_request_bytes <= allowed) return;
  loaded.warnings.push_back("max_request_bytes: the limit is " + format_bytes(allowed) + ", because " +
                            format_bytes(options.max_request_bytes) + " needs " +
                            format_bytes(options.max_request_bytes * memory_bytes_per_request_byte) +
                            " of memory, and this member has " + format_bytes(options.memory_bytes));
  options.max_request_bytes = allowed;
}

std::string in_etcd_terms(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const std::size_t closing = text.starts_with('`') ? text.find('`', 1) : std::string_view::npos;
    std::string_view word =
        text.substr(0, closing != std::string_view::npos ? closing + 1 : text.find_first_of(" (),:;"));
    if (word.ends_with('.')) word.remove_suffix(1);
    if (word.empty()) word = text.substr(0, 1);
    text.remove_prefix(word.size());
    const std::string_view name = word.substr(0, word.find('='));
    const OptionRow* row = option_named(name, out.empty() && text.starts_with(':'));
    if (row == nullptr) {
      out += word;
      continue;
    }
    out.append(etcd_name_of(*row)).append(word.substr(name.size()));
    // Messages may give an option's environment variable after its flag, as in "--advertise (WHITEWATER_ADVERTISE)".
    // The flag has just been translated for etcd users, so drop the variable.
    const std::string variable = " (" + std::string(row->environment) + ")";
    if (text.starts_with(variable)) text.remove_prefix(variable.size());
  }
  return out;
}

}  // namespace whitewater::options
