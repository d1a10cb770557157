// HttpAnswer is a complete HTTP/1.1 response as a plain value. Every function of this layer that responds to a client
// returns one. The server layer writes it to the socket, and adds the headers that belong to the connection
// (Content-Length, Connection and cors_headers()).
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace whitewater::api {

struct HttpHeader {
  std::string_view name;  // The header's name. It always points to a string literal.
  std::string value;
  bool operator==(const HttpHeader&) const = default;
};

inline constexpr std::string_view content_type_json = "application/json";
inline constexpr std::string_view content_type_text = "text/plain; charset=utf-8";
inline constexpr std::string_view content_type_html = "text/html; charset=utf-8";
inline constexpr std::string_view content_type_metrics = "text/plain; version=0.0.4; charset=utf-8";

struct HttpAnswer {
  int status = 200;
  // The value of the Content-Type header. If it is empty, the header is not sent.
  std::string_view content_type = content_type_text;
  std::string body;
  std::vector<HttpHeader> headers;  // Additional headers. Responses on the hot path have none.
};

// Returns the CORS headers that etcd adds to every response on its client port when its list of allowed origins is the
// default, "*".
[[nodiscard]] std::span<const HttpHeader> cors_headers();

}  // namespace whitewater::api
