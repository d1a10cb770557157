// Reads the certificate, key, secret and password files that options refer to, for both members and client commands.
// The reads block. The certificates and keys are not validated here.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "net/tls_context.hpp"

namespace whitewater::options {

// The paths of the TLS files. Their contents go into the matching fields of net::TlsTexts.
struct TlsFiles {
  std::string certificates{};
  std::string key{};
  std::vector<std::string> authorities{};
  std::string revocations{};
  std::vector<std::string> secrets{};
  std::string dial_certificates{};
  std::string dial_key{};
  [[nodiscard]] bool empty() const { return certificates.empty() && secrets.empty(); }
};

// Extracts a password from the content of a file or of standard input. The password is the first line, including any
// spaces, in any encoding that editors commonly save. Returns nullopt if anything other than blank lines follows.
[[nodiscard]] std::optional<std::string> password_in(std::string_view text);
inline constexpr std::string_view one_line_rule = "it has more than one line; put the password alone into the first";

class SecretReader {
 public:
  // These functions return an empty result for an empty path, which callers treat as "not configured". A file that
  // exists but is empty is reported through problem(). Otherwise it could silently turn off TLS or authentication.
  [[nodiscard]] std::string read(const std::string& path);
  [[nodiscard]] net::TlsTexts read(const TlsFiles& files);
  [[nodiscard]] std::string read_password(const std::string& path);
  // Returns the error of the first file that could not be read, or an empty string if all reads succeeded.
  [[nodiscard]] const std::string& problem() const { return problem_; }

 private:
  std::string problem_;
};

}  // namespace whitewater::options
