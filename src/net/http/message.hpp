// This file defines HTTP requests and responses as plain values, so that handlers need not deal with sockets. It also
// formats a response's status line and header fields. It does no I/O: the parser is in net/http/parser.hpp, and the
// server is in net/http/server.hpp.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "net/origin.hpp"

namespace whitewater::net {

// HttpHeaders stores the text of all header fields in one string, so that a request typically needs only two
// allocations for all its fields.
class HttpHeaders {
 public:
  void add(std::string_view name, std::string_view value);
  // Returns the value of the first field with this name, ignoring case. Returns an empty view if there is no such
  // field.
  [[nodiscard]] std::string_view get(std::string_view name) const;
  [[nodiscard]] bool contains(std::string_view name) const;
  [[nodiscard]] std::size_t count() const { return fields_.size(); }
  [[nodiscard]] std::pair<std::string_view, std::string_view> at(std::size_t position) const;

 private:
  struct Field {
    std::uint32_t offset = 0;
    std::uint32_t name_bytes = 0;
    std::uint32_t value_bytes = 0;
  };
  [[nodiscard]] const Field* find(std::string_view name) const;
  std::string text_;
  std::vector<Field> fields_;
};

struct HttpRequest {
  std::string method;  // The method as the client sent it, such as "GET" or "POST".
  std::string target;  // The path and query as the client sent them.
  HttpHeaders headers;
  std::string body;
  // True if the body exceeds the server's limit and was not read. In that case `body` is empty, `content_length` is the
  // declared length, and the connection closes after the response. etcd responds to such a request with HTTP 429 and
  // gRPC code 8.
  bool is_body_too_large = false;
  std::optional<std::uint64_t> content_length;
  base::Instant received_at;  // The time at which the request's last byte was read.
  // True if the request arrived on the member's local Unix socket (LocalDoor). It then comes directly from a process on
  // this machine or in this pod, and not through a proxy.
  bool is_local = false;
  // The remote end of the connection, or null if the request arrived on the member's local Unix socket (LocalDoor).
  std::shared_ptr<const Origin> origin;
  // The file descriptor of the request's socket, or -1 for HTTP/2. It stays open until the response is written. A
  // handler may only inspect it.
  int connection = -1;

  // Returns the part of the target before '?'.
  [[nodiscard]] std::string_view path() const;
  // Returns the part of the target after '?', or an empty view if there is no query.
  [[nodiscard]] std::string_view query() const;
};

class HttpBody;

struct HttpResponse {
  unsigned status = 200;
  // The value of the Content-Type field. If it is empty, the field is omitted.
  std::string content_type = "application/json";
  std::string body = {};
  std::vector<std::pair<std::string, std::string>> headers = {};
  // If true, the server closes the connection after this response.
  bool close = false;
  // If set, this object streams the body in parts (net/http/body.hpp), and `body` stays empty.
  std::shared_ptr<HttpBody> parts = {};
  // True if the body is an unbounded stream that continues until the client or the server stops it.
  bool is_endless = false;
};

struct FramingProblem {
  unsigned status = 400;
  std::string_view text;  // A one-line error message for the client.
};
// Returns the reason to reject a request with these header fields, or nullopt if they are acceptable. A request is
// rejected if a proxy in front of this server could disagree with the server about its host or about where its body
// ends (RFC 9112 §3.2, §6.1 and §6.3). `version` is 10 for HTTP/1.0 or 11 for HTTP/1.1.
[[nodiscard]] std::optional<FramingProblem> check_framing(const HttpHeaders& headers, unsigned version);

// Returns the reason phrase of an HTTP status, such as "OK" or "Not Found". Returns an empty view for an unknown
// status.
[[nodiscard]] std::string_view reason_phrase(unsigned status);
// True for the responses that never carry a body (1xx, 204, 304).
[[nodiscard]] bool is_bodiless(unsigned status);
// Returns true if `value` is allowed in a header field, which means that it contains no CR, LF or NUL.
[[nodiscard]] bool is_field_text(std::string_view value);

// The way in which the client detects the end of a response body.
enum class BodyFraming : std::uint8_t { length, chunked, until_close };

struct ResponseHead {
  unsigned version = 11;  // The HTTP version of the request: 10 for HTTP/1.0, 11 for HTTP/1.1.
  bool keep_alive = true;
  std::string_view date;  // The Date field in IMF-fixdate format, or empty to omit the field.
  BodyFraming framing = BodyFraming::length;
};
// Appends the status line, the header fields and the final empty line to `out`. It omits any field whose name or value
// would break the framing.
void append_head(const HttpResponse& response, const ResponseHead& head, std::string& out);
// Formats a time as an HTTP date, such as "Sun, 06 Nov 1994 08:49:37 GMT".
[[nodiscard]] std::string format_http_date(std::int64_t seconds_since_epoch);

}  // namespace whitewater::net
