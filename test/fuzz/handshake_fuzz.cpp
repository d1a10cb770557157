// The handshake of members, and the tokens of clients: no bytes earn trust without the secret. The first byte chooses
// the side that gets the rest, or lets two true members talk while the input damages what they send.
#include "auth/jwt.hpp"
#include "fuzz/fuzz.hpp"
#include "net/member_tls.hpp"
#include "net/sniff.hpp"
#include "net/tls_end.hpp"

namespace whitewater::fuzz {
namespace {

using net::fixture::TlsEnd;
enum Target : char { acceptor, dialler, damaged, token, target_count };

const net::TlsContext& member() {
  static const net::TlsContext context = net::make_member_tls({.secrets = std::string(32, 's')});
  return context;
}

void damage_handshake(Choices choices) {
  TlsEnd client(member(), false);
  TlsEnd server(member(), true);
  std::string bytes;
  bool is_damaged = false;
  for (TlsEnd* end : {&client, &server, &client, &server}) {
    const std::size_t at = choices.u16();
    const std::uint8_t bits = choices.u8();
    if (at < bytes.size() && bits != 0) {
      bytes[at] = static_cast<char>(bytes[at] ^ bits);
      is_damaged = true;
    }
    bytes = end->answer(bytes);
  }
  WW_ASSERT(is_damaged || server.is_trusting);
  WW_ASSERT(!server.is_trusting || client.is_trusting);
}

}  // namespace

void fuzz_one(std::string_view input) {
  Choices choices(input);
  const int target = choices.u8() % target_count;
  if (target == damaged) return damage_handshake(choices);
  if (target == token) {
    static const auth::JwtKey key = auth::JwtKey::of_secret("the key");
    WW_ASSERT(!key.verify(choices.rest()));
    return;
  }
  if (net::has_client_hello(choices.rest())) (void)net::offers_member_tls(choices.rest());
  TlsEnd end(member(), target == acceptor);
  end.answer(choices.rest());
  WW_ASSERT(!end.is_trusting);
  WW_ASSERT(!net::explain_member_failure(end.ssl.get(), end.error).empty());
}

std::vector<std::string> fuzz_seeds() {
  TlsEnd client(member(), false);
  TlsEnd server(member(), true);
  shake_hands(client, server);
  return {char{acceptor} + client.sent, char{dialler} + server.sent, char{damaged} + std::string(12, '\0'),
          char{token} + auth::JwtKey::of_secret("another key").sign({"root", 1, 1})};
}

}  // namespace whitewater::fuzz
