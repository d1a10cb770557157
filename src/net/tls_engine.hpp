// TlsEngine: one side of a TLS connection without its socket. Unlike Asio's ssl::stream it takes all records that one read
// has brought, and makes all records of a write at once: a batch costs one turn of the reactor, as it does in plain text.
// OpenSSL reads from its buffers and writes into them, through a BIO of its own. Owned by a Stream.
#pragma once

#include <openssl/types.h>

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

#include "net/reactor.hpp"
#include "net/tls_context.hpp"

namespace whitewater::net {

class TlsEngine {
 public:
  TlsEngine(SharedContext context, bool is_server);
  TlsEngine(const TlsEngine&) = delete;
  TlsEngine& operator=(const TlsEngine&) = delete;

  // Where the socket's next bytes may be read to. Only after shake_hands() or decrypt() has asked for more input.
  [[nodiscard]] asio::mutable_buffer input();
  void on_input(std::size_t size);
  // For bytes that were read elsewhere.
  void on_input(std::string_view bytes);
  // False without an error: more input is needed. Either way there may be output.
  [[nodiscard]] bool shake_hands(error_code& error);
  // Zero without an error: more input is needed. eof: the other side has said that no more comes.
  [[nodiscard]] std::size_t decrypt(asio::mutable_buffer into, error_code& error);

  // The next output may hold so many bytes, instead of 32 KiB. buffer_bytes() counts them from now on.
  void expect_write(std::size_t bytes);
  // Takes as much as fits into the next output; returns how much. The bytes must stay valid until take_output().
  std::size_t add(asio::const_buffer bytes);
  void add_end();
  // What is to be sent. It lasts until the next call.
  [[nodiscard]] asio::const_buffer take_output(error_code& error);

  // Frees the buffers that a burst has grown. Not while a write is under way.
  void trim();
  // The same for all that are empty, also those of the handshake. Not while a read is under way either.
  void free_buffers();
  // Whether the buffer for input may become larger.
  void set_may_grow(bool may_grow) { may_grow_ = may_grow; }
  [[nodiscard]] std::size_t buffer_bytes() const;

  [[nodiscard]] const SharedContext& context() const { return context_; }
  [[nodiscard]] SSL* native() { return ssl_.get(); }
  [[nodiscard]] const SSL* native() const { return ssl_.get(); }

 private:
  struct Bio;

  // Nothing when the call only lacks input.
  [[nodiscard]] error_code error_of(int result);
  void free_output();

  SharedContext context_;
  std::unique_ptr<SSL, void (*)(SSL*)> ssl_;
  std::string input_;
  std::string_view unread_;  // the part of input_ that OpenSSL has yet to take
  std::string_view added_;   // the caller's own bytes if add() was called once, and else gathered_
  std::string gathered_;
  std::string output_;
  // What TLS sends by itself waits here, because the socket may still be sending output_.
  std::string own_output_;
  bool is_taking_output_ = false;
  std::size_t long_write_bytes_ = 0;
  bool may_grow_ = true;
  error_code read_error_;  // waits until what came before it has been taken
};

// OpenSSL's code of an error of TLS; 0 for any other error.
[[nodiscard]] unsigned long openssl_code_of(error_code error);

}  // namespace whitewater::net
