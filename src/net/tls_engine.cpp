#include "net/tls_engine.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <algorithm>
#include <boost/asio/ssl/error.hpp>
#include <utility>

#include "base/assert.hpp"

namespace whitewater::net {
namespace {

constexpr std::size_t tls_input_bytes_min = 2UL << 10;   // it grows while reads fill it
constexpr std::size_t tls_piece_bytes_max = 32UL << 10;  // of a read, and of a write unless expect_write() says more
constexpr std::size_t tls_kept_bytes_max = 8UL << 10;

}  // namespace

TlsEngine::TlsEngine(SharedContext context, bool is_server)
    : context_(std::move(context)), ssl_(SSL_new(context_.get()), SSL_free), input_(tls_input_bytes_min, '\0') {
  WW_ASSERT(ssl_ != nullptr);
  SSL_set_bio(ssl_.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
  SSL_set_mode(ssl_.get(), SSL_MODE_RELEASE_BUFFERS);  // most connections are idle
  is_server ? SSL_set_accept_state(ssl_.get()) : SSL_set_connect_state(ssl_.get());
}

void TlsEngine::on_input(std::string_view bytes) {
  BIO_write(SSL_get_rbio(ssl_.get()), bytes.data(), static_cast<int>(bytes.size()));
  if (may_grow_ && bytes.size() == input_.size()) input_.resize(std::min(2 * input_.size(), tls_piece_bytes_max));
}

// Not by SSL_get_error: that needs an empty queue of errors before each call, and emptying it is slow.
error_code TlsEngine::error_of(int result) {
  if (result > 0 || (result < 0 && BIO_should_read(SSL_get_rbio(ssl_.get())) != 0)) return {};
  const unsigned long code = ERR_peek_last_error();
  ERR_clear_error();
  if (code == 0) return asio::error::eof;
  return {static_cast<int>(code), asio::error::get_ssl_category()};
}

bool TlsEngine::shake_hands(error_code& error) {
  const int result = SSL_do_handshake(ssl_.get());
  error = error_of(result);
  return result == 1;
}

std::size_t TlsEngine::decrypt(asio::mutable_buffer into, error_code& error) {
  const auto has_input = [&] { return SSL_pending(ssl_.get()) > 0 || BIO_ctrl_pending(SSL_get_rbio(ssl_.get())) > 0; };
  const std::size_t room = into.size();
  while (!read_error_ && into.size() > 0 && has_input()) {
    const int size = SSL_read(ssl_.get(), into.data(), static_cast<int>(std::min(into.size(), tls_piece_bytes_max)));
    read_error_ = error_of(size);
    if (size <= 0) break;
    into += static_cast<std::size_t>(size);
  }
  // What TLS itself answers leaves with the next write. A client must not pile that up.
  if (BIO_ctrl_pending(SSL_get_wbio(ssl_.get())) > tls_piece_bytes_max) read_error_ = base::Errc::limit_exceeded;
  if (into.size() == room) error = read_error_;
  return room - into.size();
}

void TlsEngine::expect_write(std::size_t bytes) { long_write_bytes_ = bytes > tls_piece_bytes_max ? bytes : 0; }

std::size_t TlsEngine::buffer_bytes() const {
  // OpenSSL has a copy of the input and of the output.
  return 2 * input_.capacity() + std::max(unsealed_.capacity() + 2 * output_.capacity(), 3 * long_write_bytes_);
}

std::size_t TlsEngine::add(asio::const_buffer bytes) {
  const std::size_t size = std::min(bytes.size(), std::max(long_write_bytes_, tls_piece_bytes_max) - unsealed_.size());
  unsealed_.append(static_cast<const char*>(bytes.data()), size);
  return size;
}

void TlsEngine::add_end() {
  if (SSL_shutdown(ssl_.get()) < 0) ERR_clear_error();
}

asio::const_buffer TlsEngine::take_output(error_code& error) {
  if (!unsealed_.empty() && SSL_write(ssl_.get(), unsealed_.data(), static_cast<int>(unsealed_.size())) <= 0) {
    ERR_clear_error();
    error = asio::error::broken_pipe;
  }
  unsealed_.clear();
  BIO* sealed = SSL_get_wbio(ssl_.get());
  output_.resize(BIO_ctrl_pending(sealed));
  BIO_read(sealed, output_.data(), static_cast<int>(output_.size()));
  return asio::buffer(output_);
}

void TlsEngine::trim() {
  if (output_.capacity() > tls_kept_bytes_max) free_output();
}

void TlsEngine::free_buffers() {
  free_output();
  std::string(tls_input_bytes_min, '\0').swap(input_);
  if (BIO_ctrl_pending(SSL_get_rbio(ssl_.get())) == 0) SSL_set0_rbio(ssl_.get(), BIO_new(BIO_s_mem()));
}

void TlsEngine::free_output() {
  if (BIO_ctrl_pending(SSL_get_wbio(ssl_.get())) > 0) return;
  unsealed_.shrink_to_fit();
  std::string().swap(output_);
  SSL_set0_wbio(ssl_.get(), BIO_new(BIO_s_mem()));
}

unsigned long openssl_code_of(error_code error) {
  return error.category() == asio::error::get_ssl_category() ? static_cast<unsigned>(error.value()) : 0;
}

}  // namespace whitewater::net
