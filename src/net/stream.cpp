#include "net/stream.hpp"

#include <openssl/ssl.h>
#include <openssl/x509_vfy.h>

#include "net/member_tls.hpp"
#include "net/server_tls.hpp"
#include "net/socket_util.hpp"
#include "net/timeout.hpp"

namespace whitewater::net {

Awaitable<base::Result<void>> Stream::connect_tls(SharedContext context, const std::string& server_name) {
  connection_->tls.emplace(std::move(context), false);
  if (!server_name.empty()) SSL_set_tlsext_host_name(connection_->tls->native(), server_name.c_str());
  return shake_hands();
}

Awaitable<base::Result<void>> Stream::accept_tls(SharedContext context, std::string head, bool prefers_http1) {
  connection_->tls.emplace(std::move(context), true).on_input(head);
  if (prefers_http1) prefer_http1(connection_->tls->native());
  return shake_hands();
}

Awaitable<base::Result<void>> Stream::shake_hands() {
  set_no_delay(socket());  // a handshake must not wait for acknowledgements
  TlsEngine& tls = *connection_->tls;
  while (true) {
    error_code failure;
    const bool is_done = tls.shake_hands(failure);
    // Also after a failure: the alert tells the other side why.
    if (const auto output = tls.take_output(failure); output.size() > 0) {
      const auto [error, size] = co_await asio::async_write(socket(), output, as_result);
      if (!failure) failure = error;
    }
    if (failure) co_return failure;
    if (is_done) break;
    const auto [error, size] = co_await socket().async_read_some(tls.input(), as_result);
    if (error) co_return error;
    tls.on_input(size);
  }
  tls.free_buffers();
  connection_->open.connection = tls.native();
  connection_->open.end = [socket = &socket()] { abort_connection(*socket); };
  connections_of(tls.context()).push_back(connection_->open);
  co_return base::Result<void>{};
}

void Stream::note_origin(bool is_member, bool is_grpc_only) {
  Origin origin{.address = remote_address(socket()),
                .is_encrypted = is_encrypted(),
                .is_member = is_member,
                .is_grpc_only = is_grpc_only,
                .port = remote_port(socket()),
                .opened_at = now()};
  const X509* certificate = is_encrypted() ? SSL_get0_peer_certificate(connection_->tls->native()) : nullptr;
  origin.has_certificate = certificate != nullptr;
  if (certificate != nullptr && !is_member) origin.common_name = common_name_of(certificate);
  connection_->origin = std::make_shared<const Origin>(std::move(origin));
}

std::string Stream::member_problem(error_code error) const {
  return explain_member_failure(connection_->tls->native(), openssl_code_of(error));
}

std::string Stream::certificate_problem() const {
  const long verdict = SSL_get_verify_result(connection_->tls->native());
  return verdict == X509_V_OK ? std::string() : X509_verify_cert_error_string(verdict);
}

Awaitable<void> Stream::end_tls(base::Duration timeout) {
  if (!is_encrypted()) co_return;
  error_code ignored;
  connection_->tls->add_end();
  (void)co_await asio::async_write(socket(), connection_->tls->take_output(ignored), within(timeout));
}

}  // namespace whitewater::net
