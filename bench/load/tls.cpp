#include "load/tls.hpp"

#include <openssl/ssl.h>

namespace whitewater::bench {
namespace {

SSL_CTX* client_context() {
  static SSL_CTX* const context = SSL_CTX_new(TLS_client_method());
  return context;
}

}  // namespace

Tls::Tls() : ssl_(SSL_new(client_context()), SSL_free) {
  SSL_set_bio(ssl_.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
  SSL_set_mode(ssl_.get(), SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  SSL_set_connect_state(ssl_.get());
}

void Tls::seal(std::string& out, std::size_t from) {
  unsent_.append(out, from);
  if (!unsent_.empty() && SSL_write(ssl_.get(), unsent_.data(), static_cast<int>(unsent_.size())) > 0) unsent_.clear();
  BIO* wire = SSL_get_wbio(ssl_.get());
  const std::size_t size = BIO_ctrl_pending(wire);
  out.resize(from + size);
  if (size > 0) BIO_read(wire, out.data() + from, static_cast<int>(size));
}

bool Tls::open(std::string_view& bytes) {
  BIO* wire = SSL_get_rbio(ssl_.get());
  BIO_write(wire, bytes.data(), static_cast<int>(bytes.size()));
  received_.clear();
  int size = 1;
  while (size > 0 && BIO_ctrl_pending(wire) > 0) {
    char record[16384];
    size = SSL_read(ssl_.get(), record, sizeof record);
    if (size > 0) received_.append(record, static_cast<std::size_t>(size));
  }
  bytes = received_;
  return size > 0 || SSL_get_error(ssl_.get(), size) != SSL_ERROR_SSL;
}

}  // namespace whitewater::bench
