// Reads one HTTP/1.1 response from the bytes of a connection, in pieces of any size (RFC 9112). Pure. It stands in for
// Beast's parser, which is compiled with a reactor's Asio. Of the header it keeps the status and how the body ends.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace whitewater::client {

// Of the header, and of what stands between two chunks.
inline constexpr std::size_t framing_bytes_max = 64UL << 10;

class ResponseParser {
 public:
  // Returns why this is not HTTP; empty while all is well. Bytes behind the response are dropped.
  [[nodiscard]] std::string_view take(std::string_view bytes);
  // The connection has ended, which completes a body without a length.
  void on_end();

  [[nodiscard]] bool has_begun() const { return status_ != 0 || !line_.empty(); }
  [[nodiscard]] bool is_done() const { return part_ == Part::done; }
  [[nodiscard]] unsigned status() const { return status_; }
  // What has arrived of the body. The caller limits its size, and may take from it.
  [[nodiscard]] std::string& body() { return body_; }

 private:
  enum class Part : std::uint8_t { status_line, field, counted, until_end, chunk_size, chunk_end, trailer, done };
  [[nodiscard]] std::string_view on_line(std::string_view line);
  [[nodiscard]] std::string_view on_field(std::string_view line);

  Part part_ = Part::status_line;
  unsigned status_ = 0;
  bool is_chunked_ = false;
  std::optional<std::uint64_t> left_bytes_;  // of the body, or of the chunk
  std::size_t framing_bytes_ = 0;
  std::string line_;
  std::string body_;
};

}  // namespace whitewater::client
