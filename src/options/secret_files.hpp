// The files of certificates, keys, secrets and passwords that options name, for members and for client commands. Reads
// them, blocking; does not judge what they hold.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "net/tls_context.hpp"

namespace whitewater::options {

// Paths, for the fields of net::TlsTexts.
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

// The password in a file or on standard input: its one line, blanks included, in any encoding that editors save. Blank
// lines may follow. Nothing if there is more.
[[nodiscard]] std::optional<std::string> password_in(std::string_view text);
inline constexpr std::string_view one_line_rule = "it has more than one line; put the password alone into the first";

class SecretReader {
 public:
  // Each returns nothing for an empty path. An empty file is a problem: it must not switch a check off.
  [[nodiscard]] std::string read(const std::string& path);
  [[nodiscard]] net::TlsTexts read(const TlsFiles& files);
  [[nodiscard]] std::string read_password(const std::string& path);
  // Of the first file that could not be read; empty: none.
  [[nodiscard]] const std::string& problem() const { return problem_; }

 private:
  std::string problem_;
};

}  // namespace whitewater::options
