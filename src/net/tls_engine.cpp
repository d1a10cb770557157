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
constexpr std::size_t record_bytes_max = 16UL << 10;
constexpr std::size_t record_overhead_bytes = 32;  // a header and a tag

}  // namespace

struct TlsEngine::Bio {
  static TlsEngine& engine_of(BIO* bio) { return *static_cast<TlsEngine*>(BIO_get_data(bio)); }

  // Without input it returns -1, because OpenSSL would pass a zero on as the end of the connection.
  static int read(BIO* bio, char* to, int size) {
    std::string_view& unread = engine_of(bio).unread_;
    BIO_clear_retry_flags(bio);
    if (unread.empty()) {
      BIO_set_retry_read(bio);
      return -1;
    }
    const std::size_t taken = unread.copy(to, static_cast<std::size_t>(size));
    unread.remove_prefix(taken);
    return static_cast<int>(taken);
  }
  static int write(BIO* bio, const char* from, std::size_t size, std::size_t* taken) {
    TlsEngine& engine = engine_of(bio);
    (engine.is_taking_output_ ? engine.output_ : engine.own_output_).append(from, size);
    *taken = size;
    return 1;
  }
  static long control(BIO* /*bio*/, int command, long /*number*/, void* /*pointer*/) {
    return command == BIO_CTRL_FLUSH ? 1 : 0;
  }

  static BIO* make(TlsEngine& engine) {
    static const BIO_METHOD* const method = [] {
      BIO_METHOD* made = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "whitewater");
      WW_ASSERT(made != nullptr);
      BIO_meth_set_read(made, read);
      BIO_meth_set_write_ex(made, write);
      BIO_meth_set_ctrl(made, control);
      return made;
    }();
    BIO* bio = BIO_new(method);
    WW_ASSERT(bio != nullptr);
    BIO_set_data(bio, &engine);
    BIO_set_init(bio, 1);
    return bio;
  }
};

TlsEngine::TlsEngine(SharedContext context, bool is_server)
    : context_(std::move(context)), ssl_(SSL_new(context_.get()), SSL_free), input_(tls_input_bytes_min, '\0') {
  WW_ASSERT(ssl_ != nullptr);
  BIO* bio = Bio::make(*this);
  SSL_set_bio(ssl_.get(), bio, bio);
  SSL_set_mode(ssl_.get(), SSL_MODE_RELEASE_BUFFERS);  // most connections are idle
  is_server ? SSL_set_accept_state(ssl_.get()) : SSL_set_connect_state(ssl_.get());
}

asio::mutable_buffer TlsEngine::input() {
  WW_ASSERT(unread_.empty());
  return asio::buffer(input_);
}

void TlsEngine::on_input(std::size_t size) {
  if (may_grow_ && size == input_.size() && size < tls_piece_bytes_max) {
    input_.resize(std::min(2 * size, tls_piece_bytes_max));
  }
  unread_ = std::string_view(input_).substr(0, size);
}

void TlsEngine::on_input(std::string_view bytes) {
  std::string joined = std::string(unread_).append(bytes);
  const std::size_t size = joined.size();
  joined.resize(std::max(size, tls_input_bytes_min));
  input_.swap(joined);
  unread_ = std::string_view(input_).substr(0, size);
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
  const auto has_input = [&] { return SSL_pending(ssl_.get()) > 0 || !unread_.empty(); };
  const std::size_t room = into.size();
  while (!read_error_ && into.size() > 0 && has_input()) {
    const int size = SSL_read(ssl_.get(), into.data(), static_cast<int>(std::min(into.size(), tls_piece_bytes_max)));
    read_error_ = error_of(size);
    if (size <= 0) break;
    into += static_cast<std::size_t>(size);
  }
  // What TLS itself answers leaves with the next write. A client must not pile that up.
  if (own_output_.size() > tls_piece_bytes_max) read_error_ = base::Errc::limit_exceeded;
  if (into.size() == room) error = read_error_;
  return room - into.size();
}

void TlsEngine::expect_write(std::size_t bytes) { long_write_bytes_ = bytes > tls_piece_bytes_max ? bytes : 0; }

std::size_t TlsEngine::buffer_bytes() const {
  // OpenSSL holds a record that has not arrived completely, which is at most as large as the input.
  return 2 * input_.capacity() + std::max(gathered_.capacity() + output_.capacity(), 2 * long_write_bytes_);
}

std::size_t TlsEngine::add(asio::const_buffer bytes) {
  const std::size_t size = std::min(bytes.size(), std::max(long_write_bytes_, tls_piece_bytes_max) - added_.size());
  const std::string_view taken(static_cast<const char*>(bytes.data()), size);
  if (added_.empty()) {
    added_ = taken;
  } else if (size > 0) {
    if (gathered_.empty()) gathered_ = added_;
    added_ = gathered_.append(taken);
  }
  return size;
}

void TlsEngine::add_end() {
  if (SSL_shutdown(ssl_.get()) < 0) ERR_clear_error();
}

asio::const_buffer TlsEngine::take_output(error_code& error) {
  output_.clear();
  output_.reserve(own_output_.size() + added_.size() + (added_.size() / record_bytes_max + 1) * record_overhead_bytes);
  output_ += std::exchange(own_output_, {});
  is_taking_output_ = true;
  if (!added_.empty() && SSL_write(ssl_.get(), added_.data(), static_cast<int>(added_.size())) <= 0) {
    ERR_clear_error();
    error = asio::error::broken_pipe;
  }
  is_taking_output_ = false;
  added_ = {};
  gathered_.clear();
  return asio::buffer(output_);
}

void TlsEngine::trim() {
  if (output_.capacity() > tls_kept_bytes_max) free_output();
}

void TlsEngine::free_buffers() {
  free_output();
  on_input(std::string_view());  // moves what is unread into a buffer of the smallest size
}

void TlsEngine::free_output() {
  std::string().swap(gathered_);
  std::string().swap(output_);
}

unsigned long openssl_code_of(error_code error) {
  return error.category() == asio::error::get_ssl_category() ? static_cast<unsigned>(error.value()) : 0;
}

}  // namespace whitewater::net
