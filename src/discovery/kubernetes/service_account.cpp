#include "discovery/kubernetes/service_account.hpp"

#include "base/outside_file.hpp"
#include "base/text.hpp"
#include "discovery/candidate.hpp"
#include "net/http/message.hpp"

namespace whitewater::discovery {

using base::Errc;
using base::Result;

namespace {

constexpr std::size_t file_bytes_max = 1UL << 20;  // This limit leaves room for a CA bundle with many certificates.

Result<std::string> read_file(const std::string& path) {
  base::FileText file = base::read_outside_file(path, file_bytes_max);
  if (file.text.empty() && !file.problem.empty()) return Errc::not_found;
  if (file.text.size() > file_bytes_max) return Errc::limit_exceeded;
  return std::move(file.text);
}

Result<std::string> read_word(const std::string& path) {
  auto text = read_file(path);
  if (!text) return text;
  const std::string_view word = base::trimmed(*text);
  if (word.empty()) return Errc::not_found;
  return std::string(word);
}

}  // namespace

Result<std::string> ServiceAccount::token(base::Instant now) {
  if (!token_.empty() && now - token_read_at_ < token_kept_max) return token_;
  auto token = read_word(folder_ + "/token");
  if (!token) return token;
  if (!net::is_field_text(*token)) return Errc::malformed;
  token_ = std::move(*token);
  token_read_at_ = now;
  return token_;
}

Result<std::string> ServiceAccount::ca_bundle() const {
  auto text = read_file(folder_ + "/ca.crt");
  if (text && text->find("-----BEGIN CERTIFICATE-----") == std::string::npos) return Errc::malformed;
  return text;
}

Result<std::string> ServiceAccount::name_space() const {
  auto text = read_word(folder_ + "/namespace");
  if (text && !base::is_host_valid(*text)) return Errc::malformed;
  return text;
}

}  // namespace whitewater::discovery
