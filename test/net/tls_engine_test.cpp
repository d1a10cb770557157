// How much TLS seals for one write.
#include "net/tls_engine.hpp"

#include "catch.hpp"
#include "net/member_tls.hpp"

namespace whitewater::net {
namespace {

void pass(TlsEngine& from, TlsEngine& to) {
  error_code error;
  const asio::const_buffer output = from.take_output(error);
  REQUIRE_FALSE(error);
  to.on_input({static_cast<const char*>(output.data()), output.size()});
}

void shake_hands(TlsEngine& writer, TlsEngine& reader) {
  error_code error;
  for (int flight = 0; flight < 3; ++flight) {
    (void)writer.shake_hands(error);
    pass(writer, reader);
    (void)reader.shake_hands(error);
    pass(reader, writer);
  }
  REQUIRE(writer.shake_hands(error));
}

TEST_CASE("TLS gathers several buffers into one write, and waits for the rest of a record that has come in part") {
  const TlsContext tls = make_member_tls({.secrets = std::string(32, 'a')});
  TlsEngine writer(tls.context, false);
  TlsEngine reader(tls.context, true);
  shake_hands(writer, reader);
  for (const std::string_view piece : {"one ", "", "two ", "three"})
    CHECK(writer.add(asio::buffer(piece)) == piece.size());
  error_code error;
  const asio::const_buffer output = writer.take_output(error);
  std::string received(100, '\0');
  for (const char byte : std::string_view(static_cast<const char*>(output.data()), output.size())) {
    REQUIRE(reader.decrypt(asio::buffer(received), error) == 0);
    REQUIRE_FALSE(error);
    *static_cast<char*>(reader.input().data()) = byte;
    reader.on_input(std::size_t{1});
  }
  received.resize(reader.decrypt(asio::buffer(received), error));
  CHECK(received == "one two three");

  writer.add_end();
  pass(writer, reader);
  CHECK(reader.decrypt(asio::buffer(received), error) == 0);
  CHECK(error == asio::error::eof);
}

TEST_CASE("0019: TLS seals an expected long write in one piece, and counts its memory before") {
  const TlsContext tls = make_member_tls({.secrets = std::string(32, 'a')});
  TlsEngine writer(tls.context, false);
  TlsEngine reader(tls.context, true);
  shake_hands(writer, reader);
  error_code error;
  const std::string events(200'000, 'e');
  writer.expect_write(events.size());
  CHECK(writer.buffer_bytes() >= 2 * events.size());
  CHECK(writer.add(asio::buffer(events)) == events.size());
  pass(writer, reader);
  std::string received(events.size(), '\0');
  CHECK(reader.decrypt(asio::buffer(received), error) == events.size());
  CHECK((received == events));

  writer.trim();
  writer.expect_write(0);
  CHECK(writer.buffer_bytes() < 32UL << 10);
  CHECK(writer.add(asio::buffer(events)) == 32UL << 10);
}

}  // namespace
}  // namespace whitewater::net
