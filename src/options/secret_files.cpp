#include "options/secret_files.hpp"

#include "base/json_text.hpp"
#include "base/outside_file.hpp"
#include "base/text.hpp"

namespace whitewater::options {

std::string SecretReader::read(const std::string& path) {
  constexpr std::size_t bytes_max = 1UL << 20;
  if (path.empty()) return {};
  base::FileText file = base::read_outside_file(path, bytes_max, base::worker_patience);
  if (file.problem.empty() && file.text.empty()) file.problem = "the file is empty";
  if (problem_.empty() && !file.problem.empty()) problem_ = path + ": " + file.problem;
  return std::move(file.text);
}

net::TlsTexts SecretReader::read(const TlsFiles& files) {
  const auto read_all = [&](const std::vector<std::string>& paths) {
    std::string text;
    for (const std::string& path : paths) text += read(path) + '\n';
    return text;
  };
  return {read(files.certificates), read(files.key),         read_all(files.authorities),
          read(files.revocations),  read_all(files.secrets), read(files.dial_certificates),
          read(files.dial_key)};
}

std::string SecretReader::read_password(const std::string& path) {
  const auto password = password_in(read(path));
  if (problem_.empty() && !password) problem_ = path + ": " + std::string(one_line_rule);
  return password.value_or("");
}

std::optional<std::string> password_in(std::string_view text) {
  const std::string lines = base::to_utf8(text);
  const std::size_t end = std::min(lines.find_first_of("\r\n"), lines.size());
  if (!base::trimmed(std::string_view(lines).substr(end)).empty()) return std::nullopt;
  return lines.substr(0, end);
}

}  // namespace whitewater::options
