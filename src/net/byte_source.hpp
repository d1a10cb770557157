// ByteSource: a message that is made as its client takes it, so that a slow client holds no copy of it. Pure; owned by
// the coroutine that writes the message. Knows no encoding.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

namespace whitewater::net {

class ByteSource {
 public:
  // Returns the next bytes, valid until its next call; none at the end, however often it is called.
  using Next = std::function<std::string_view()>;
  explicit ByteSource(Next next) : next_(std::move(next)) {}

  [[nodiscard]] bool has_more() {
    if (rest_.empty()) rest_ = next_();
    return !rest_.empty();
  }
  // Copies up to `size_bytes`; fewer only at the end.
  std::size_t read(char* to, std::size_t size_bytes) {
    std::size_t copied = 0;
    while (copied < size_bytes && has_more())
      copied += take(size_bytes - copied).copy(to + copied, size_bytes - copied);
    return copied;
  }
  // Appends until `out` has `size_bytes`, or the source ends.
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
