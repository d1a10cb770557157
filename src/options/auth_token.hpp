// The option auth_token, as etcd writes it: "simple", or "jwt" and its settings. Pure; reads no key.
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

// The error says what is wrong.
[[nodiscard]] boost::system::result<AuthToken, std::string> parse_auth_token(std::string_view text);

}  // namespace whitewater::options
