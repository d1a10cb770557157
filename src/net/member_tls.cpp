#include "net/member_tls.hpp"

#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <map>
#include <utility>

#include "net/certificate_rules.hpp"
#include "net/keys.hpp"
#include "net/sniff.hpp"

namespace whitewater::net {
namespace {

std::string certificate_protocol() { return std::string(member_protocol_prefix) + "x509"; }

bool is_for_servers(X509* certificate) { return is_usable_as(certificate, CertificateUse::server); }

// Returns the secrets in `text`, one per non-empty line. It strips what editors may add: white space, LF or CRLF line
// endings, and a byte order mark.
std::vector<std::string_view> secrets_in(std::string_view text) {
  constexpr std::string_view mark = "\xef\xbb\xbf";
  constexpr std::string_view space = " \t\r";
  std::vector<std::string_view> secrets;
  while (!text.empty()) {
    std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (line.starts_with(mark)) line.remove_prefix(mark.size());
    line = line.substr(0, line.find_last_not_of(space) + 1);
    if (!line.empty()) secrets.push_back(line.substr(line.find_first_not_of(space)));
  }
  return secrets;
}

struct MemberCredentials {
  // The key and certificate derived from each shared secret. The map's key is a name that is also derived from the
  // secret. Members offer these names as ALPN protocols to find a secret that both have.
  std::map<std::string, Credential> of_secrets;
  // This member's certificate from a CA, or null if it has none.
  Certificate certificate;
  // The TLS context with the certificate for outgoing peer connections (peer_client_cert_file). It is null if this
  // member uses one certificate in both directions.
  SharedContext dialling;
  MemberNames names;
  // The ALPN protocol list that this member offers, in wire format. Members use ALPN to agree on how to authenticate,
  // so it has one name for each shared secret, and one for a certificate from a CA.
  std::string protocols;

  void offer(const std::string& protocol) { protocols.append(1, static_cast<char>(protocol.size())).append(protocol); }

  void add_secret(std::string_view secret) {
    const std::string seed = derive(secret, "whitewater member key");
    Key key(EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, nullptr, bytes_of(seed), seed.size()));
    WW_ASSERT(key != nullptr);
    const std::string name = hexadecimal(derive(secret, "whitewater member name").substr(0, 8));
    const std::string protocol = std::string(member_protocol_prefix) + name;
    if (of_secrets.emplace(protocol, make_certificate({"whitewater member"}, std::move(key))).second) offer(protocol);
  }

  // Selects the certificate that this side presents, according to the negotiated ALPN protocol. The context's default
  // is the certificate from a CA. A connection that uses a shared secret presents the certificate derived from that
  // secret instead.
  bool show(SSL* connection) const {
    const auto secret = of_secrets.find(chosen_protocol(connection));
    if (secret == of_secrets.end()) return uses_certificates(connection) && show_certificate(connection);
    SSL_certs_clear(connection);
    const Credential& own = secret->second;
    return SSL_use_cert_and_key(connection, own.certificate.get(), own.key.get(), nullptr, 1) == 1;
  }

  bool show_certificate(SSL* connection) const {
    if (!dialling || SSL_is_server(connection) == 1) return true;
    STACK_OF(X509)* chain = nullptr;
    SSL_CTX_get0_chain_certs(dialling.get(), &chain);
    SSL_certs_clear(connection);
    return SSL_use_cert_and_key(connection, dial_certificate(), SSL_CTX_get0_privatekey(dialling.get()), chain, 1) == 1;
  }

  [[nodiscard]] X509* dial_certificate() const {
    return dialling ? SSL_CTX_get0_certificate(dialling.get()) : certificate.get();
  }

  bool uses_certificates(const SSL* connection) const {
    return certificate != nullptr && chosen_protocol(connection) == certificate_protocol();
  }

  bool is_of_a_member(X509* other, bool is_dialler, X509_STORE_CTX* chain) const {
    if (X509_cmp(other, certificate.get()) == 0 || X509_cmp(other, dial_certificate()) == 0) return true;
    if (std::ranges::count(names.allowed_common_names, common_name_of(other)) > 0) return true;
    // Require that the peer's certificate is valid for TLS servers. An ordinary client on a member's machine may have a
    // certificate for the same host name as the member, so only the extended key usage tells them apart. The check is
    // skipped if members themselves dial with client-only certificates.
    const bool dials_as_client = dialling && !is_for_servers(dial_certificate());
    if (!is_for_servers(other) && !dials_as_client) {
      X509_STORE_CTX_set_error(chain, X509_V_ERR_INVALID_PURPOSE);
      return false;
    }
    if (!names.allowed_common_names.empty() || !names.allowed_hosts.empty())
      return is_valid_for(other, names.allowed_hosts);
    return (is_dialler && names.takes_any_dialler) || (names.known_hosts && is_valid_for(other, names.known_hosts()));
  }

  // Returns true if the peer's certificate belongs to a member. TLS itself checks that the peer holds the certificate's
  // private key.
  bool verify(X509_STORE_CTX* chain) const {
    const auto* connection =
        static_cast<const SSL*>(X509_STORE_CTX_get_ex_data(chain, SSL_get_ex_data_X509_STORE_CTX_idx()));
    if (uses_certificates(connection)) {
      return verify_chain(chain,
                          [&](X509* other) { return is_of_a_member(other, SSL_is_server(connection) == 1, chain); });
    }
    const auto secret = of_secrets.find(chosen_protocol(connection));
    const EVP_PKEY* shown = X509_get0_pubkey(X509_STORE_CTX_get0_cert(chain));
    if (secret != of_secrets.end() && shown != nullptr && EVP_PKEY_eq(shown, secret->second.key.get()) == 1)
      return true;
    X509_STORE_CTX_set_error(chain, X509_V_ERR_CERT_REJECTED);
    return false;
  }
};

int choose_credential(SSL*, const unsigned char** chosen, unsigned char* chosen_size, const unsigned char* offered,
                      unsigned int offered_size, void* of) {
  return choose_protocol(static_cast<MemberCredentials*>(of)->protocols, offered, offered_size, chosen, chosen_size);
}

int show_credential(SSL* connection, void* of) { return static_cast<MemberCredentials*>(of)->show(connection) ? 1 : 0; }

}  // namespace

TlsContext make_member_tls(const TlsTexts& texts, MemberNames names) {
  const auto own = std::make_shared<MemberCredentials>();
  own->names = std::move(names);
  const auto secrets = secrets_in(texts.secrets);
  const auto is_short = [](std::string_view secret) { return secret.size() < member_secret_bytes_min; };
  if ((secrets.empty() && !texts.secrets.empty()) || std::ranges::any_of(secrets, is_short)) {
    return {.problem = "a secret is one line of at least 32 characters; `openssl rand -hex 32` makes one"};
  }
  if (secrets.size() > member_secrets_max) return {.problem = "there are more than 8 secrets; each line is one"};
  for (const std::string_view secret : secrets) own->add_secret(secret);
  if (auto chain = certificates_in(texts.certificates); !chain.empty()) {
    if (texts.authorities.empty()) return {.problem = "a member's certificate needs the authorities of the others"};
    own->certificate = std::move(chain.front());
    own->offer(certificate_protocol());
  }
  TlsContext made = make_context(texts, [own](X509_STORE_CTX* chain) { return own->verify(chain); });
  SSL_CTX* context = made.context.get();
  if (context == nullptr) return made;
  if (!texts.dial_certificates.empty()) {
    const TlsContext dialling = make_context({texts.dial_certificates, texts.dial_key, texts.authorities}, {});
    if (!dialling.context) return {.problem = "peer_client_cert_file: " + dialling.problem};
    own->dialling = dialling.context;
    made.expires_unix_s = std::min(made.expires_unix_s, dialling.expires_unix_s);
  }
  SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION);
  SSL_CTX_set_alpn_protos(context, bytes_of(own->protocols), static_cast<unsigned>(own->protocols.size()));
  SSL_CTX_set_alpn_select_cb(context, choose_credential, own.get());
  SSL_CTX_set_cert_cb(context, show_credential, own.get());
  return made;
}

std::string explain_member_failure(const SSL* connection, unsigned long error) {
  const long verdict = SSL_get_verify_result(connection);
  if (verdict == X509_V_ERR_CERT_REJECTED) return "it does not hold the secret that it has named";
  if (verdict == X509_V_ERR_HOSTNAME_MISMATCH) {
    return "its certificate has no name of a member; see peer_cert_allowed_hostname and peer_cert_allowed_cn";
  }
  if (verdict == X509_V_ERR_INVALID_PURPOSE) {
    return "its certificate is not for both servers and clients; see peer_client_cert_file and peer_cert_allowed_cn";
  }
  if (verdict != X509_V_OK) return std::string("its certificate: ") + X509_verify_cert_error_string(verdict);
  const int reason = ERR_GET_REASON(error);
  if (reason == SSL_R_NO_APPLICATION_PROTOCOL || reason == SSL_AD_REASON_OFFSET + SSL_AD_NO_APPLICATION_PROTOCOL) {
    return "no secret in common, and not both with a certificate";
  }
  if (reason == SSL_R_WRONG_VERSION_NUMBER)
    return "it has neither a secret nor a certificate of members, or this port is not for members";
  if (reason > SSL_AD_REASON_OFFSET && reason < SSL_AD_REASON_OFFSET + 256) {
    return std::string("it refuses this side: ") + SSL_alert_desc_string_long(reason - SSL_AD_REASON_OFFSET);
  }
  const char* text = ERR_reason_error_string(error);
  return text != nullptr ? text : "the connection ended during the handshake";
}

}  // namespace whitewater::net
