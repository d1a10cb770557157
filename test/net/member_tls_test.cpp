// The handshake of members, without sockets: who is trusted, and why the others are not.
#include "net/member_tls.hpp"

#include "catch.hpp"
#include "net/keys.hpp"
#include "net/server_tls.hpp"
#include "net/tls_end.hpp"

namespace whitewater::net {
namespace {

using fixture::TlsEnd;

const std::string first_secret(32, 'a');
const std::string second_secret(32, 'b');

TlsContext with_secrets(const std::string& text) { return make_member_tls({.secrets = text}); }

// "trusted", or why the acceptor does not.
std::string verdict(const TlsContext& dialler, const TlsContext& acceptor) {
  TlsEnd client(dialler, false);
  TlsEnd server(acceptor, true);
  shake_hands(client, server);
  return server.is_trusting ? "trusted" : explain_member_failure(server.ssl.get(), server.error);
}

struct Issuer {
  Credential root = make_certificate({.common_name = "root", .is_authority = true});
  Credential middle = make_certificate({.common_name = "middle", .is_authority = true, .issuer = &root});

  [[nodiscard]] TlsTexts issue(const std::string& name, int days = 30) const {
    const Credential own = make_certificate({.common_name = name, .names = {name}, .days = days, .issuer = &middle});
    return {own.certificate_pem() + middle.certificate_pem(), own.key_pem(), root.certificate_pem()};
  }
};

std::string revocation_of(X509* certificate, const Credential& issuer) {
  const std::unique_ptr<X509_CRL, Freed<X509_CRL_free>> list(X509_CRL_new());
  X509_CRL_set_issuer_name(list.get(), X509_get_issuer_name(certificate));
  X509_CRL_set1_lastUpdate(list.get(), X509_getm_notBefore(certificate));
  X509_REVOKED* entry = X509_REVOKED_new();
  X509_REVOKED_set_serialNumber(entry, X509_get_serialNumber(certificate));
  X509_REVOKED_set_revocationDate(entry, X509_getm_notBefore(certificate));
  X509_CRL_add0_revoked(list.get(), entry);
  X509_CRL_sign(list.get(), issuer.key.get(), EVP_sha256());
  return printed([&](BIO* out) { i2d_X509_CRL_bio(out, list.get()); });
}

TEST_CASE("S70: members trust each other while they share a secret, however its file was saved") {
  const TlsContext both = with_secrets("\xef\xbb\xbf" + first_secret + " \r\n\r\n" + second_secret);
  for (const std::string& secret : {first_secret, second_secret}) {
    CHECK(verdict(with_secrets(secret), both) == "trusted");
    CHECK(verdict(both, with_secrets(secret + "\n")) == "trusted");
  }
  CHECK(verdict(with_secrets(first_secret), with_secrets(second_secret)).starts_with("no secret in common"));
  CHECK_FALSE(with_secrets("short").context);
  CHECK_FALSE(with_secrets("\n").context);
}

TEST_CASE("S70: the name of a secret, which every handshake shows, is no proof of it") {
  const TlsContext member = with_secrets(first_secret);
  const std::string hello = TlsEnd(member, false).answer("");
  const auto at = hello.find("whitewater-member/");
  const std::string protocol = hello.substr(at - 1, 1 + static_cast<std::size_t>(hello[at - 1]));
  const TlsContext impostor = make_context(Issuer().issue("a"), [](X509_STORE_CTX*) { return true; });
  CHECK(verdict(impostor, member) != "trusted");
  SSL_CTX_set_alpn_protos(impostor.context.get(), bytes_of(protocol), static_cast<unsigned>(protocol.size()));
  CHECK(verdict(impostor, member) == "it does not hold the secret that it has named");

  TlsEnd dialler(member, false);
  TlsEnd acceptor(impostor, true);
  shake_hands(dialler, acceptor);
  CHECK_FALSE(dialler.is_trusting);
}

TEST_CASE("S70: a replayed handshake is refused by either side") {
  const TlsContext member = with_secrets(first_secret);
  TlsEnd client(member, false);
  TlsEnd server(member, true);
  shake_hands(client, server);
  REQUIRE(server.is_trusting);
  CHECK(SSL_version(server.ssl.get()) == TLS1_3_VERSION);
  for (const bool is_server : {false, true}) {
    TlsEnd again(member, is_server);
    again.answer(is_server ? client.sent : server.sent);
    CHECK_FALSE(again.is_trusting);
    CHECK(again.error != 0);
  }
}

TEST_CASE("S70: a member's certificate must be valid, of the authority, and have a member's name") {
  const Issuer issuer;
  const MemberNames names{.known_hosts = [] { return std::vector<std::string>{"a.ww.test.", "10.0.0.2"}; }};
  const TlsContext own = make_member_tls(issuer.issue("a.ww.test"), names);
  const auto of = [&](const TlsTexts& texts) { return verdict(make_member_tls(texts, names), own); };
  CHECK(of(issuer.issue("10.0.0.2")) == "trusted");
  CHECK(of(issuer.issue("*.ww.test")) == "trusted");
  CHECK(of(issuer.issue("client.ww.test")).starts_with("its certificate has no name of a member"));
  CHECK(of(issuer.issue("10.0.0.2", -1)) == "its certificate: certificate has expired");
  TlsTexts foreign = Issuer().issue("10.0.0.2");
  foreign.authorities = issuer.root.certificate_pem();
  CHECK(of(foreign).starts_with("its certificate: unable to get"));
  CHECK(verdict(own, make_member_tls(issuer.issue("10.0.0.2"), {{"a.ww.test"}})) == "trusted");
  CHECK(verdict(own, make_member_tls(issuer.issue("10.0.0.2"), {{"other"}, {}, names.known_hosts})) != "trusted");

  // On the way from a secret to certificates a member has both.
  TlsTexts both = issuer.issue("10.0.0.2");
  both.secrets = first_secret;
  CHECK(of(both) == "trusted");
  CHECK(verdict(with_secrets(first_secret), make_member_tls(both)) == "trusted");
}

TEST_CASE("S70 (GHSA-3wh4-j44w-pg92): a revocation counts for the whole chain, of members and of clients") {
  const Issuer issuer;
  const TlsTexts other = issuer.issue("a");
  const MemberNames names{{"a"}};
  for (const std::string& list : {revocation_of(issuer.middle.certificate.get(), issuer.root),
                                  revocation_of(certificates_in(other.certificates).front().get(), issuer.middle)}) {
    TlsTexts own = issuer.issue("a");
    own.revocations = list;
    CHECK(verdict(make_member_tls(other, names), make_member_tls(own, names)) ==
          "its certificate: certificate revoked");
    CHECK(verdict(make_server_tls(other), make_server_tls(own)) == "its certificate: certificate revoked");
  }
}

}  // namespace
}  // namespace whitewater::net
