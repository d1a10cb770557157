// Reads one HTTP/1.1 response from the bytes of a connection, in pieces of any size, by Beast's parser. No socket here.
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

// Of the header, and of what stands between two chunks.
inline constexpr std::uint32_t framing_bytes_max = 64U << 10;

class ResponseParser {
 public:
  ResponseParser();
  ~ResponseParser();
  ResponseParser(ResponseParser&&) noexcept;
  ResponseParser& operator=(ResponseParser&&) noexcept;

  // Returns why this is not HTTP; empty while all is well. Bytes behind the response are dropped.
  [[nodiscard]] std::string take(std::string_view bytes);
  // The connection has ended, which completes a body without a length.
  void on_end();

  [[nodiscard]] bool has_begun() const;
  [[nodiscard]] bool is_done() const;
  [[nodiscard]] unsigned status() const;
  // What has arrived of the body. The caller limits its size, and may take from it.
  [[nodiscard]] std::string& body();

 private:
  std::unique_ptr<net::HttpParser<false>> parser_;
  std::string pending_;  // that Beast has not taken yet
};

}  // namespace whitewater::client
