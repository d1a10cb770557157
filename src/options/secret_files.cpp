#include "options/secret_files.hpp"

#include "discovery/small_file.hpp"

namespace whitewater::options {

std::string SecretReader::read(const std::string& path) {
  constexpr std::size_t bytes_max = 1UL << 20;
  if (path.empty()) return {};
  discovery::FileText file = discovery::read_small_file(path, bytes_max);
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

std::string password_in(std::string text) {
  constexpr std::string_view mark = "\xef\xbb\xbf";
  if (text.starts_with(mark)) text.erase(0, mark.size());
  text.erase(text.find_last_not_of("\r\n") + 1);
  return text;
}

}  // namespace whitewater::options
