// The handshake of members, without sockets: who is trusted, and why the others are not.
#include "net/member_tls.hpp"

#include <openssl/x509v3.h>

#include "catch.hpp"
#include "net/keys.hpp"
#include "net/server_tls.hpp"
#include "net/tls_end.hpp"
#include "net/tls_review.hpp"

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

std::string revocation_of(X509* certificate, const Credential& issuer, bool is_ahead = false) {
  const std::unique_ptr<X509_CRL, Freed<X509_CRL_free>> list(X509_CRL_new());
  X509_CRL_set_issuer_name(list.get(), X509_get_issuer_name(certificate));
  X509_CRL_set1_lastUpdate(list.get(), is_ahead ? X509_getm_notAfter(certificate) : X509_getm_notBefore(certificate));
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

void set_extension(const Credential& own, const Credential& issuer, int kind, const char* value) {
  X509* certificate = own.certificate.get();
  X509_EXTENSION_free(X509_delete_ext(certificate, X509_get_ext_by_NID(certificate, kind, -1)));
  const std::unique_ptr<X509_EXTENSION, Freed<X509_EXTENSION_free>> extension(
      X509V3_EXT_conf_nid(nullptr, nullptr, kind, value));
  X509_add_ext(certificate, extension.get(), -1);
  X509_sign(certificate, issuer.key.get(), EVP_sha256());
}

TlsTexts issued_for(const char* usage, const Credential& issuer) {
  const Credential own = make_certificate({.common_name = "a", .names = {"a"}, .issuer = &issuer});
  set_extension(own, issuer, NID_ext_key_usage, usage);
  return {own.certificate_pem(), own.key_pem(), issuer.certificate_pem()};
}

// At a server with these authorities and lists.
std::string verdict_on_client(TlsTexts client, const std::string& authorities, const std::string& lists = {}) {
  client.authorities.clear();
  TlsTexts own = Issuer().issue("server");
  own.authorities = authorities;
  own.revocations = lists;
  const TlsContext server = make_server_tls(own);
  return server.context ? verdict(make_server_tls(client), server) : server.problem;
}

TEST_CASE("S70: a certificate for clients alone is no member's, unless the operator says so") {
  const Issuer issuer;
  const MemberNames names{.known_hosts = [] { return std::vector<std::string>{"a"}; }};
  const TlsContext client = make_member_tls(issued_for("clientAuth", issuer.root), names);
  CHECK(verdict(client, make_member_tls(issuer.issue("a"), names)).starts_with("its certificate is not for both"));
  CHECK(verdict(client, make_member_tls(issuer.issue("a"), {.takes_any_dialler = true})) != "trusted");
  CHECK(verdict(client, make_member_tls(issuer.issue("a"), {{"a"}})) == "trusted");
  const auto with_two = [&] {
    TlsTexts texts = issued_for("serverAuth", issuer.root);
    const TlsTexts dialling = issued_for("clientAuth", issuer.root);
    texts.dial_certificates = dialling.certificates;
    texts.dial_key = dialling.key;
    return make_member_tls(texts, names);
  };
  CHECK(verdict(with_two(), with_two()) == "trusted");
  const TlsContext unnamed = make_member_tls(issuer.issue("b"), names);
  const TlsContext lenient = make_member_tls(issuer.issue("a"), {.takes_any_dialler = true});
  CHECK(verdict(unnamed, lenient) == "trusted");
  CHECK(verdict(lenient, unnamed) != "trusted");
}

TEST_CASE("an intermediate authority is trusted beside another root, until one above it withdraws it") {
  const Issuer issuer;
  const Credential low = make_certificate({.common_name = "low", .is_authority = true, .issuer = &issuer.middle});
  const TlsTexts client = issued_for("clientAuth", low);
  CHECK(verdict_on_client(client, low.certificate_pem() + Issuer().root.certificate_pem()) == "trusted");
  CHECK(verdict_on_client(issuer.issue("a"), low.certificate_pem()) != "trusted");
  CHECK(verdict_on_client(client, low.certificate_pem() + issuer.middle.certificate_pem(),
                          revocation_of(issuer.middle.certificate.get(), issuer.root))
            .ends_with("revoked"));
}

TEST_CASE("every list withdraws what it names and nothing else, whatever its date and its signer's usage") {
  const Issuer issuer;
  const Issuer namesake;
  set_extension(issuer.root, issuer.root, NID_key_usage, "critical,keyCertSign");
  const TlsTexts good = issued_for("clientAuth", issuer.root);
  const TlsTexts lost = issued_for("clientAuth", issuer.root);
  const TlsTexts stolen = issued_for("clientAuth", issuer.root);
  const auto list_of = [](const TlsTexts& texts, const Issuer& signer, bool is_ahead) {
    return revocation_of(certificates_in(texts.certificates).front().get(), signer.root, is_ahead);
  };
  const std::string lists =
      list_of(lost, issuer, true) + list_of(stolen, issuer, false) + list_of(good, namesake, false);
  const std::string both = good.authorities + namesake.root.certificate_pem();
  CHECK(verdict_on_client(good, both, lists) == "trusted");
  CHECK(verdict_on_client(lost, both, lists).ends_with("revoked"));
  CHECK(verdict_on_client(stolen, both, lists).ends_with("revoked"));
  CHECK(verdict_on_client(good, good.authorities, lists).starts_with("the revocation list: the authority"));
  CHECK(verdict_on_client(good, both, lists.substr(0, lists.size() - 9)).ends_with("a damaged one"));
}

TEST_CASE("the request for a client's certificate names the authorities") {
  const TlsContext context = make_server_tls(Issuer().issue("a"));
  TlsEnd client(context, false);
  TlsEnd server(context, true);
  shake_hands(client, server);
  CHECK(sk_X509_NAME_num(SSL_get0_peer_CA_list(client.ssl.get())) == 1);
}

TEST_CASE("another thread has the same context, for as long as it likes, and a list of connections of its own") {
  TlsContext made = make_server_tls(Issuer().issue("a"));
  const SharedContext other = for_another_thread(made.context);
  CHECK(other.get() == made.context.get());
  CHECK(&connections_of(other) != &connections_of(made.context));
  made.context.reset();
  CHECK(share_authority(other, other));
}

TEST_CASE("S70: a withdrawn authority ends both sides of a connection, also of one whose handshake was under way") {
  const Issuer issuer;
  const bool is_server = GENERATE(false, true);
  const bool is_withdrawn = GENERATE(false, true);
  const TlsContext before = make_member_tls(issuer.issue("a"));
  const TlsContext after = make_member_tls(is_withdrawn ? Issuer().issue("a") : issuer.issue("a"));
  TlsEnd client(before, false);
  TlsEnd server(before, true);
  TlsReview review;
  review.on_replaced(before.context);
  review.step(after.context);
  shake_hands(client, server);
  bool has_ended = false;
  OpenTls open;
  open.connection = (is_server ? server : client).ssl.get();
  open.end = [&] { has_ended = true; };
  connections_of(before.context).push_back(open);
  for (int step = 0; step < TlsReview::grace_steps; ++step) review.step(after.context);
  CHECK(open.is_withdrawn == is_withdrawn);
  CHECK_FALSE(has_ended);
  review.step(after.context);
  CHECK(has_ended == is_withdrawn);
}

}  // namespace
}  // namespace whitewater::net
