// BufferAccount charges the buffers of one client connection, including its TLS buffers, to the memory budget of all
// clients (ClientShare). It also reports whether the buffers may grow. The connection's handler owns it and uses it on
// the connection's thread.
#pragma once

#include "net/client_share.hpp"
#include "net/stream.hpp"

namespace whitewater::net {

class BufferAccount {
 public:
  // `share` and `stream` must outlive this object. `share` may be null.
  BufferAccount(ClientShare* share, Stream& stream)
      : share_(share), tls_(stream.tls()), memory_(share, stream.origin(), ClientShare::Use::connection) {}

  [[nodiscard]] bool may_grow() const { return share_ == nullptr || share_->has_spare_room(); }
  // Returns the connection's memory reservation, from which the reservations of its requests are constructed.
  [[nodiscard]] const ClientShare::Part& part() const { return memory_; }
  // Updates the memory that is charged to this connection. `own_bytes` is the current size of the handler's buffers, to
  // which the function adds the TLS buffers.
  void count(std::size_t own_bytes) {
    memory_.hold(own_bytes + (tls_ != nullptr ? tls_->buffer_bytes() : 0));
    if (tls_ != nullptr) tls_->set_may_grow(may_grow());
  }
  // Frees the memory by which `output` and the TLS buffers have grown during a burst of writes. Call it after the last
  // write of the burst.
  void trim(std::string& output) {
    if (output.capacity() > kept_output_bytes_max) std::string().swap(output);
    if (tls_ != nullptr) tls_->trim();
  }

 private:
  static constexpr std::size_t kept_output_bytes_max = 4UL << 10;

  ClientShare* share_;
  TlsEngine* tls_;
  ClientShare::Part memory_;
};

}  // namespace whitewater::net
