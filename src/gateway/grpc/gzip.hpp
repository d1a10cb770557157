// GzipReader decompresses one gzip-compressed gRPC message in steps, so that the caller can limit its size and yield to
// other work in between. The call that reads the message owns the reader.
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
  // The memory that zlib allocates for its window and its tables.
  static constexpr std::size_t state_bytes = 40UL << 10;
  enum class Step : std::uint8_t { more, end, malformed };

  // `compressed` must outlive the reader, and must be smaller than 4 GiB.
  explicit GzipReader(std::string_view compressed);
  ~GzipReader();
  GzipReader(const GzipReader&) = delete;
  GzipReader& operator=(const GzipReader&) = delete;

  // Appends decompressed bytes to `out` until `out` is `size_bytes` long or the message ends. `size_bytes` must be
  // greater than the current size of `out`.
  [[nodiscard]] Step inflate_into(std::string& out, std::size_t size_bytes);

 private:
  std::unique_ptr<z_stream_s> stream_;
};

}  // namespace whitewater::gateway
