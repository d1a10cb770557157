// Whom a client talks to, and as whom: addresses, the files of TLS, the user. Plain values; nothing is read here.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "base/host_port.hpp"
#include "options/secret_files.hpp"

namespace whitewater::client {

using Clock = std::chrono::steady_clock;

// The files hold PEM.
struct TlsSettings {
  std::string ca_file;           // "": the CAs that the system trusts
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

struct Endpoint {
  base::HostPort address;
  std::optional<TlsSettings> tls;          // nullopt: plain
  std::optional<MemberSettings> member{};  // in place of `tls`
  std::optional<Login> login{};
  // The methods of the API are called by gRPC, and not as JSON. The body of a successful answer is then protobuf.
  bool speaks_grpc = false;
};
[[nodiscard]] inline std::string describe(const Endpoint& endpoint) { return describe(endpoint.address); }

// The members that a call may go to, in this order.
struct Target {
  std::vector<Endpoint> endpoints;
  std::chrono::milliseconds timeout{0};  // of one call, over all endpoints

  [[nodiscard]] Clock::time_point deadline() const { return Clock::now() + timeout; }
};

}  // namespace whitewater::client
