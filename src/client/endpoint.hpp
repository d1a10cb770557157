// The connection settings of a client: the addresses, the TLS files and the user. These are plain values, and no file
// is read here.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "base/host_port.hpp"
#include "options/secret_files.hpp"

namespace whitewater::client {

using Clock = std::chrono::steady_clock;

// The TLS settings of a client. All files are in PEM format.
struct TlsSettings {
  std::string ca_file;           // The file of trusted CAs. If it is empty, the system's CAs are used.
  std::string certificate_file;  // The client certificate, whose key is in `key_file`. Empty if there is none.
  std::string key_file;
  // The name that the server's certificate must contain. If it is empty, the endpoint's host is used.
  std::string server_name;
  bool skips_verification = false;
  bool operator==(const TlsSettings&) const = default;
};
// The members' shared secret or peer certificate. A command that presents these credentials acts as an administrator.
struct MemberSettings {
  options::TlsFiles files;
  std::vector<std::string> allowed_common_names;
  std::vector<std::string> allowed_hosts;
  // True if these credentials were not given as flags but found in the environment, as when the CLI runs in a member's
  // pod. If the TLS handshake with them fails, the CLI then connects without them.
  bool are_optional = false;
};

struct Login {
  std::string user;
  // The password. If it is unset, it must be read from `password_file` or prompted for.
  std::optional<std::string> password;
  std::string password_file;
};

struct Endpoint {
  base::HostPort address;
  std::optional<TlsSettings> tls;  // The TLS settings. If this and `member` are unset, the connection is plaintext.
  std::optional<MemberSettings> member{};  // The members' credentials. If set, they are used instead of `tls`.
  std::optional<Login> login{};
  // Whether API methods are called over gRPC instead of JSON. If so, the body of a successful response is protobuf.
  bool speaks_grpc = false;
};
[[nodiscard]] inline std::string describe(const Endpoint& endpoint) { return describe(endpoint.address); }

// The members that a request may be sent to, in the order in which they are tried.
struct Target {
  std::vector<Endpoint> endpoints;
  std::chrono::milliseconds timeout{0};  // The timeout of one request, including all failovers to other endpoints.

  [[nodiscard]] Clock::time_point deadline() const { return Clock::now() + timeout; }
};

}  // namespace whitewater::client
