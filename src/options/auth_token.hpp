// Parses the auth_token option, which has etcd's syntax: "simple", or "jwt" followed by its settings. The parser does
// no I/O and does not read the key files.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.hpp"

namespace whitewater::options {

struct AuthToken {
  bool is_jwt = false;
  std::string sign_method;
  std::string private_key_file;
  std::string public_key_file;
  std::int64_t ttl_seconds = 300;
};

// Parses the value of the auth_token option. On failure, returns a message that explains what is wrong.
[[nodiscard]] boost::system::result<AuthToken, std::string> parse_auth_token(std::string_view text);

}  // namespace whitewater::options
