// TlsEnd: one side of a TLS connection without a socket, for tests and the fuzzer. Bytes go in, bytes come out.
#pragma once

#include <openssl/ssl.h>

#include <string>
#include <string_view>

#include "net/pem.hpp"
#include "net/tls_context.hpp"

namespace whitewater::net::fixture {

struct TlsEnd {
  TlsEnd(const TlsContext& of, bool is_server) : context(of.context), ssl(SSL_new(context.get())) {
    WW_ASSERT(ssl != nullptr);
    SSL_set_bio(ssl.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
    is_server ? SSL_set_accept_state(ssl.get()) : SSL_set_connect_state(ssl.get());
  }

  // What it sends after these bytes.
  std::string answer(std::string_view bytes) {
    BIO_write(SSL_get_rbio(ssl.get()), bytes.data(), static_cast<int>(bytes.size()));
    ERR_clear_error();
    if (error == 0) is_trusting = SSL_do_handshake(ssl.get()) == 1;
    if (error == 0) error = ERR_peek_error();
    std::string out(BIO_ctrl_pending(SSL_get_wbio(ssl.get())), '\0');
    BIO_read(SSL_get_wbio(ssl.get()), out.data(), static_cast<int>(out.size()));
    sent += out;
    return out;
  }

  SharedContext context;
  std::unique_ptr<SSL, Freed<SSL_free>> ssl;
  std::string sent;
  bool is_trusting = false;
  unsigned long error = 0;
};

inline void shake_hands(TlsEnd& client, TlsEnd& server) {
  std::string bytes;
  for (int flight = 0; flight < 3; ++flight) bytes = server.answer(client.answer(bytes));
}

}  // namespace whitewater::net::fixture
