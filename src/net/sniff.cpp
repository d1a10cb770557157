#include "net/sniff.hpp"

#include <algorithm>
#include <array>

namespace whitewater::net {
namespace {

constexpr std::string_view http2_preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
constexpr std::array<std::string_view, 9> http1_methods = {"GET ",     "POST ",  "HEAD ",  "PUT ",    "DELETE ",
                                                           "OPTIONS ", "PATCH ", "TRACE ", "CONNECT "};
constexpr std::string_view tls_handshake{"\x16\x03", 2};

enum class Match { no, partly, whole };

Match match(std::string_view head, std::string_view pattern) {
  const auto shown = std::min(head.size(), pattern.size());
  if (head.substr(0, shown) != pattern.substr(0, shown)) return Match::no;
  return shown == pattern.size() ? Match::whole : Match::partly;
}

}  // namespace

Protocol sniff(std::string_view head) {
  bool is_open = false;
  const auto is_whole = [&](std::string_view pattern) {
    const auto found = match(head, pattern);
    is_open = is_open || found == Match::partly;
    return found == Match::whole;
  };
  if (is_whole(frame_magic)) return Protocol::peer;
  if (is_whole(http2_preface)) return Protocol::http2;
  if (is_whole(tls_handshake)) return Protocol::tls;
  for (const auto method : http1_methods) {
    if (is_whole(method)) return Protocol::http1;
  }
  return is_open ? Protocol::need_more : Protocol::unknown;
}

bool has_client_hello(std::string_view head) {
  constexpr std::size_t header_bytes = 5;
  if (head.size() < header_bytes) return false;
  const std::size_t record_bytes = 256U * static_cast<unsigned char>(head[3]) + static_cast<unsigned char>(head[4]);
  return head.size() >= std::min(header_bytes + record_bytes, head_bytes_max);
}

bool offers_member_tls(std::string_view head) { return head.find(member_protocol_prefix) != std::string_view::npos; }

}  // namespace whitewater::net
