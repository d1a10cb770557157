// CountedOutline: a large response on its way to a client, counted among the answers until the client has taken it. Owned
// by the coroutine that writes it, in either codec; reactor thread.
#pragma once

#include <utility>

#include "api/outline.hpp"
#include "net/byte_source.hpp"
#include "net/memory_share.hpp"

namespace whitewater::gateway {

class CountedOutline : public net::ByteSource {
 public:
  // The response exists already, and may be of a write that has taken effect: it counts whether it fits or not.
  CountedOutline(api::Outline outline, std::size_t response_bytes, net::MemoryShare& answers)
      : net::ByteSource([this] { return next(); }),
        outline_(std::move(outline)),
        response_bytes_(response_bytes),
        memory_(answers) {
    memory_.hold(response_bytes_);
  }

 private:
  std::string_view next() {
    const std::string_view bytes = outline_.next();
    memory_.hold(response_bytes_ + outline_.buffer_bytes());
    return bytes;
  }

  api::Outline outline_;
  std::size_t response_bytes_;
  net::MemoryShare::Part memory_;
};

}  // namespace whitewater::gateway
