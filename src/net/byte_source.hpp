// ByteSource produces the bytes of a message on demand, as the client receives them, so that no full copy of the
// message is kept for a slow client. It does no I/O and is independent of the encoding. The coroutine that writes the
// message owns it.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

namespace whitewater::net {

class ByteSource {
 public:
  // A function that returns the next bytes of the message, which stay valid until its next call. After the end of the
  // message, every call returns an empty view.
  using Next = std::function<std::string_view()>;
  explicit ByteSource(Next next) : next_(std::move(next)) {}

  [[nodiscard]] bool has_more() {
    if (rest_.empty()) rest_ = next_();
    return !rest_.empty();
  }
  // Copies the next `size_bytes` of the message to `to`, and returns how many bytes it copied. It copies fewer only at
  // the end of the message.
  std::size_t read(char* to, std::size_t size_bytes) {
    std::size_t copied = 0;
    while (copied < size_bytes && has_more())
      copied += take(size_bytes - copied).copy(to + copied, size_bytes - copied);
    return copied;
  }
  // Appends bytes to `out` until `out` is `size_bytes` long or the message ends.
  void fill(std::string& out, std::size_t size_bytes) {
    while (out.size() < size_bytes && has_more()) out.append(take(size_bytes - out.size()));
  }

 private:
  std::string_view take(std::size_t bytes_max) {
    const std::string_view bytes = rest_.substr(0, bytes_max);
    rest_.remove_prefix(bytes.size());
    return bytes;
  }

  Next next_;
  std::string_view rest_;
};

}  // namespace whitewater::net
