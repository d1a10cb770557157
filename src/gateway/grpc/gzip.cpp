#include "gateway/grpc/gzip.hpp"

#include <zlib.h>

#include "base/assert.hpp"

namespace whitewater::gateway {

GzipReader::GzipReader(std::string_view compressed) : stream_(std::make_unique<z_stream>()) {
  // Adding 16 to zlib's window size parameter makes it accept only the gzip format.
  constexpr int gzip_only = 16;
  // The const_cast is safe: zlib declares its input as mutable but does not modify it.
  stream_->next_in = const_cast<Bytef*>(reinterpret_cast<const Bytef*>(compressed.data()));
  stream_->avail_in = static_cast<uInt>(compressed.size());
  WW_ASSERT(inflateInit2(stream_.get(), gzip_only + MAX_WBITS) == Z_OK);
}

GzipReader::~GzipReader() { inflateEnd(stream_.get()); }

GzipReader::Step GzipReader::inflate_into(std::string& out, std::size_t size_bytes) {
  const std::size_t before = out.size();
  WW_ASSERT(size_bytes > before);
  out.resize(size_bytes);
  stream_->next_out = reinterpret_cast<Bytef*>(out.data() + before);
  stream_->avail_out = static_cast<uInt>(size_bytes - before);
  const int result = inflate(stream_.get(), Z_NO_FLUSH);
  out.resize(size_bytes - stream_->avail_out);
  if (result == Z_STREAM_END) return stream_->avail_in == 0 ? Step::end : Step::malformed;
  return result == Z_OK && stream_->avail_out == 0 ? Step::more : Step::malformed;
}

}  // namespace whitewater::gateway
