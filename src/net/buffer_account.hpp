// BufferAccount: counts the buffers of a client's connection, those of TLS included, in the share of the clients, and says
// whether they may grow. Owned by the handler of the connection; the connection's thread.
#pragma once

#include "net/client_share.hpp"
#include "net/stream.hpp"

namespace whitewater::net {

class BufferAccount {
 public:
  // Both outlive it; `share` may be null.
  BufferAccount(ClientShare* share, Stream& stream)
      : share_(share), tls_(stream.tls()), memory_(share, stream.origin(), ClientShare::Use::connection) {}

  [[nodiscard]] bool may_grow() const { return share_ == nullptr || share_->has_spare_room(); }
  // For the parts of the connection's calls.
  [[nodiscard]] const ClientShare::Part& part() const { return memory_; }
  // `own_bytes`: what the handler's buffers take now.
  void count(std::size_t own_bytes) {
    memory_.hold(own_bytes + (tls_ != nullptr ? tls_->buffer_bytes() : 0));
    if (tls_ != nullptr) tls_->set_may_grow(may_grow());
  }
  // After the last write of a burst: frees what the burst has grown, `output` too.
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
