// Parses one HTTP/1.1 response with Boost.Beast, from pieces of any size. The caller reads the bytes from the socket.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace whitewater::net {
template <bool is_request>
class HttpParser;
}

namespace whitewater::client {

// The size limit for the response header, and for the framing between two chunks of a chunked body.
inline constexpr std::uint32_t framing_bytes_max = 64U << 10;

class ResponseParser {
 public:
  ResponseParser();
  ~ResponseParser();
  ResponseParser(ResponseParser&&) noexcept;
  ResponseParser& operator=(ResponseParser&&) noexcept;

  // Parses the next bytes of the response. Returns an error message if they are not valid HTTP, and otherwise an empty
  // string. Bytes after the end of the response are ignored.
  [[nodiscard]] std::string take(std::string_view bytes);
  // Tells the parser that the connection was closed. This completes a body that has no declared length.
  void on_end();

  [[nodiscard]] bool has_begun() const;
  [[nodiscard]] bool is_done() const;
  [[nodiscard]] unsigned status() const;
  // Returns the part of the body that has arrived so far. The caller must limit its size, and may remove bytes from it.
  [[nodiscard]] std::string& body();

 private:
  std::unique_ptr<net::HttpParser<false>> parser_;
  std::string pending_;  // The received bytes that Beast has not consumed yet.
};

}  // namespace whitewater::client
