// GzipReader: inflates one message of gRPC's coding "gzip" step by step, so that its caller can bound the size and let
// others run in between. Owned by the call that reads the message.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

struct z_stream_s;

namespace whitewater::gateway {

class GzipReader {
 public:
  // What zlib holds for its window and its tables.
  static constexpr std::size_t state_bytes = 40UL << 10;
  enum class Step : std::uint8_t { more, end, malformed };

  // `compressed` outlives it, and has less than 4 GiB.
  explicit GzipReader(std::string_view compressed);
  ~GzipReader();
  GzipReader(const GzipReader&) = delete;
  GzipReader& operator=(const GzipReader&) = delete;

  // Appends to `out` until that has `size_bytes`, which is more than it has, or until the message ends.
  [[nodiscard]] Step inflate_into(std::string& out, std::size_t size_bytes);

 private:
  std::unique_ptr<z_stream_s> stream_;
};

}  // namespace whitewater::gateway
