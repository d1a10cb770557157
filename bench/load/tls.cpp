#include "load/tls.hpp"

#include <openssl/ssl.h>

#include <array>
#include <stdexcept>

namespace whitewater::bench {

TlsContext make_tls_context(const std::string& certificate_file, const std::string& key_file) {
  TlsContext context(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
  // This is the order in which Go, and so etcd's own client, offers the ciphers.
  SSL_CTX_set_ciphersuites(context.get(), "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256");
  if (certificate_file.empty() && key_file.empty()) return context;
  if (SSL_CTX_use_certificate_chain_file(context.get(), certificate_file.c_str()) != 1) {
    throw std::runtime_error("--cert " + certificate_file + ": cannot read a certificate in PEM format");
  }
  if (SSL_CTX_use_PrivateKey_file(context.get(), key_file.c_str(), SSL_FILETYPE_PEM) != 1) {
    throw std::runtime_error("--key " + key_file + ": cannot read the certificate's key in PEM format");
  }
  return context;
}

Tls::Tls(const TlsContext& context, bool asks_for_http2) : ssl_(SSL_new(context.get()), SSL_free) {
  constexpr std::array<unsigned char, 3> http2{2, 'h', '2'};
  if (asks_for_http2) SSL_set_alpn_protos(ssl_.get(), http2.data(), http2.size());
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
