// The flags that the client commands share, and what they mean. Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/arguments.hpp"

namespace CLI {
class App;
}  // namespace CLI

namespace whitewater::cli {

// As they were typed. They become a part of the CliCommand once the whole line is known to be valid.
struct CommonValues {
  std::vector<std::string> endpoints;
  std::string output;
  std::string write_out;
  std::string timeout = "10s";
  std::string cacert, cert, key, tls_server_name;
  std::string skip_tls_verify;  // "true" for the flag alone
  std::string user, password, password_file;
  std::string peer_secret_file, peer_cert_file, peer_key_file, peer_trusted_ca_file;
};

using Environment = std::map<std::string, std::string>;

void add_common_flags(CLI::App& app, CommonValues& values);
// For the commands that etcdctl has too.
void add_write_out(CLI::App& app, CommonValues& values);

// Each returns what is wrong, with the name of the flag or variable. Endpoints come with what TLS needs.
[[nodiscard]] std::optional<std::string> read_endpoints(const CommonValues& values, const Environment& environment,
                                                        CliCommand& command);
[[nodiscard]] std::optional<std::string> read_output(const CommonValues& values, const Environment& environment,
                                                     CliCommand& command);
[[nodiscard]] std::optional<std::string> read_timeout(const CommonValues& values, CliCommand& command);

// A number of the API, 0 or more.
[[nodiscard]] std::optional<std::int64_t> read_int64(std::string_view text);
// A lease id as etcdctl prints it: up to 16 hexadecimal digits.
[[nodiscard]] std::optional<std::int64_t> read_lease_id(std::string_view text);

// The message on stderr for a line that is wrong.
[[nodiscard]] std::string try_help(const std::string& problem, const std::string& command);

}  // namespace whitewater::cli
