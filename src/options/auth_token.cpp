#include "options/auth_token.hpp"

#include "options/value.hpp"

namespace whitewater::options {

boost::system::result<AuthToken, std::string> parse_auth_token(std::string_view text) {
  AuthToken token;
  const std::vector<std::string> parts = split_list(text);
  if (parts.empty() || parts == std::vector<std::string>{"simple"}) return token;
  if (parts.front() != "jwt") return std::string("is not simple, nor like jwt,sign-method=RS256,priv-key=FILE");
  token.is_jwt = true;
  for (std::size_t i = 1; i < parts.size(); ++i) {
    const std::string name = parts[i].substr(0, parts[i].find('=') + 1);
    const std::string value = parts[i].substr(name.size());
    if (name == "sign-method=") {
      token.sign_method = value;
    } else if (name == "priv-key=") {
      token.private_key_file = value;
    } else if (name == "pub-key=") {
      token.public_key_file = value;
    } else if (name == "ttl=") {
      const auto ttl = parse_duration(value);
      if (!ttl || ttl->count() <= 0) return "ttl \"" + value + "\" is no duration, such as 5m";
      token.ttl_seconds = std::chrono::ceil<std::chrono::seconds>(*ttl).count();
    } else {
      return "\"" + parts[i] + "\" is not sign-method=, priv-key=, pub-key= or ttl= with a value";
    }
  }
  if (token.sign_method.empty()) return std::string("jwt needs sign-method=, such as RS256");
  return token;
}

}  // namespace whitewater::options
