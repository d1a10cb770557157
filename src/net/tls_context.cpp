#include "net/tls_context.hpp"

#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <utility>

#include "net/certificate_rules.hpp"
#include "net/keys.hpp"
#include "net/revocations.hpp"
#include "net/tls_review.hpp"

namespace whitewater::net {
namespace {

struct ContextOwner {
  std::unique_ptr<SSL_CTX, Freed<SSL_CTX_free>> context;
  std::function<bool(X509_STORE_CTX*)> verify;
  std::vector<Certificate> authorities;
  Revocations revocations;

  bool trusts(X509_STORE_CTX* chain) const {
    if (!verify(chain)) return false;
    if (!revocations.withdraws(X509_STORE_CTX_get0_chain(chain))) return true;
    X509_STORE_CTX_set_error(chain, X509_V_ERR_CERT_REVOKED);
    return false;
  }
};

// The per-thread state of a SharedContext, stored as the shared_ptr's deleter so that std::get_deleter() can find it.
// It lists the thread's open TLS connections. Through `owner` it also keeps alive the SSL_CTX, which all threads share.
struct ThreadsPart {
  void operator()(SSL_CTX* /*context*/) { owner.reset(); }

  std::shared_ptr<ContextOwner> owner;
  OpenTlsList connections{};
};

ThreadsPart& threads_part_of(const SharedContext& context) {
  auto* part = std::get_deleter<ThreadsPart>(context);
  WW_ASSERT(part != nullptr);
  return *part;
}

ContextOwner& owner_of(const SharedContext& context) { return *threads_part_of(context).owner; }

bool is_review(const X509_STORE_CTX* chain) {
  return (X509_VERIFY_PARAM_get_flags(X509_STORE_CTX_get0_param(chain)) & X509_V_FLAG_NO_CHECK_TIME) != 0;
}

int on_verdict(int is_good, X509_STORE_CTX* chain) {
  if (is_good == 1) return 1;
  const auto* connection =
      static_cast<const SSL*>(X509_STORE_CTX_get_ex_data(chain, SSL_get_ex_data_X509_STORE_CTX_idx()));
  return forgive_as_etcd(chain, SSL_is_server(connection) == 1 ? CertificateUse::client : CertificateUse::server) ? 1
                                                                                                                  : 0;
}

std::int64_t expiry_of(const Certificate& certificate) {
  const std::unique_ptr<ASN1_TIME, Freed<ASN1_TIME_free>> epoch(ASN1_TIME_set(nullptr, 0));
  int days = 0;
  int seconds = 0;
  ASN1_TIME_diff(&days, &seconds, epoch.get(), X509_get0_notAfter(certificate.get()));
  return std::int64_t{days} * 86'400 + seconds;
}

// Returns the time at which this side's certificate stops being usable: the earliest expiry in its chain, including the
// CA that issued it. Returns 0 if there is no certificate.
std::int64_t first_expiry(const TlsTexts& texts, const std::vector<Certificate>& authorities) {
  const auto chain = certificates_in(texts.certificates);
  if (chain.empty()) return 0;
  const std::int64_t own = expiry_of(*std::ranges::min_element(chain, {}, expiry_of));
  std::int64_t of_issuer = 0;
  for (const Certificate& authority : authorities) {
    if (X509_check_issued(authority.get(), chain.back().get()) != X509_V_OK) continue;
    of_issuer = std::max(of_issuer, expiry_of(authority));
  }
  return of_issuer == 0 ? own : std::min(own, of_issuer);
}

// use_certificate() installs this side's certificate and key, and use_authorities() installs the trusted CAs. Both
// return an error message, or an empty string on success.
std::string use_certificate(SSL_CTX* context, const TlsTexts& texts) {
  const auto chain = certificates_in(texts.certificates);
  if (chain.empty()) return "the certificate: the file holds none in PEM form, or a damaged one";
  for (const Certificate& one : chain) {
    if (const std::string weakness = weakness_of(one.get()); !weakness.empty())
      return "the certificate: " + weakness + "; issue a new one";
  }
  const Key key = private_key_in(texts.key);
  if (!key) return "the private key: the file holds none in PEM form and without a password";
  if (X509_check_private_key(chain.front().get(), key.get()) != 1)
    return "the private key: it is another certificate's";
  return use_chain(context, chain, key) ? std::string() : "the certificate: " + last_reason();
}

std::string use_authorities(X509_STORE* store, const std::vector<Certificate>& authorities) {
  if (authorities.empty()) return "the authorities: the files hold none in PEM form, or a damaged one";
  trust_each(store, authorities);
  return {};
}

// Returns a warning about the first CA certificate with a weak key, or an empty string. A weak CA is not an error, because a CA
// bundle may still contain an old one that no certificate in use depends on.
std::string warning_about(const std::vector<Certificate>& authorities) {
  for (const Certificate& authority : authorities) {
    const std::string weakness = weakness_of(authority.get());
    if (!weakness.empty()) return "the authority " + weakness + ", and refuses every certificate of it";
  }
  return {};
}

}  // namespace

TlsContext make_context(const TlsTexts& texts, std::function<bool(X509_STORE_CTX*)> verify, bool needs_certificate) {
  const auto owner = std::make_shared<ContextOwner>();
  owner->context.reset(SSL_CTX_new(TLS_method()));
  owner->verify = std::move(verify);
  SSL_CTX* context = owner->context.get();
  WW_ASSERT(context != nullptr);
  // Disable session resumption. A resumed session would skip the check of the peer's certificate, which may have been
  // revoked since.
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_options(context, SSL_OP_NO_TICKET | SSL_OP_NO_RENEGOTIATION | SSL_OP_CIPHER_SERVER_PREFERENCE);
  // Prefer AES-128, as etcd does. It takes less CPU time than AES-256, which OpenSSL prefers by default.
  SSL_CTX_set_ciphersuites(context, "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256");
  SSL_CTX_set_num_tickets(context, 0);
  SSL_CTX_set_mode(context, SSL_MODE_NO_AUTO_CHAIN);
  if (!texts.authorities.empty() || !texts.secrets.empty()) {
    SSL_CTX_set_verify(context, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
  }
  const auto on_chain = [](X509_STORE_CTX* chain, void* of) {
    return static_cast<ContextOwner*>(of)->trusts(chain) ? 1 : 0;
  };
  SSL_CTX_set_cert_verify_callback(context, on_chain, owner.get());

  X509_STORE* store = SSL_CTX_get_cert_store(context);
  owner->authorities = certificates_in(texts.authorities);
  std::string problem;
  if ((needs_certificate && texts.secrets.empty()) || !texts.certificates.empty())
    problem = use_certificate(context, texts);
  if (problem.empty() && !texts.authorities.empty()) problem = use_authorities(store, owner->authorities);
  if (problem.empty() && !texts.revocations.empty())
    problem = owner->revocations.load(texts.revocations, texts.authorities);
  ERR_clear_error();
  if (!problem.empty()) return {.problem = std::move(problem)};
  return {.context = SharedContext(context, ThreadsPart{owner}),
          .expires_unix_s = first_expiry(texts, owner->authorities),
          .warning = warning_about(owner->authorities)};
}

TlsContext make_client_context(const TlsTexts& texts, const std::string& host, bool offers_http2) {
  WW_ASSERT_MSG(!texts.authorities.empty(), "without authorities no certificate would be checked");
  const auto verify = [host](X509_STORE_CTX* chain) {
    return verify_chain(chain, [&](X509* certificate) { return is_valid_for(certificate, {host}); });
  };
  TlsContext made = make_context(texts, verify, false);
  constexpr std::array<unsigned char, 3> http2{2, 'h', '2'};
  if (made.context && offers_http2) SSL_CTX_set_alpn_protos(made.context.get(), http2.data(), http2.size());
  return made;
}

SharedContext for_another_thread(const SharedContext& context) {
  return {context.get(), ThreadsPart{threads_part_of(context).owner}};
}

OpenTlsList& connections_of(const SharedContext& context) { return threads_part_of(context).connections; }

std::vector<X509*> authorities_of(const SharedContext& context) {
  std::vector<X509*> all;
  for (const Certificate& one : owner_of(context).authorities) all.push_back(one.get());
  return all;
}

bool still_trusts(const SharedContext& context, const SSL* connection) {
  if (SSL_CTX_get_verify_mode(context.get()) == SSL_VERIFY_NONE) return true;
  X509* shown = SSL_get0_peer_certificate(connection);
  if (shown == nullptr) return false;
  const std::unique_ptr<X509_STORE_CTX, Freed<X509_STORE_CTX_free>> chain(X509_STORE_CTX_new());
  WW_ASSERT(chain != nullptr);
  X509_STORE_CTX_init(chain.get(), SSL_CTX_get_cert_store(context.get()), shown, SSL_get_peer_cert_chain(connection));
  X509_STORE_CTX_set_ex_data(chain.get(), SSL_get_ex_data_X509_STORE_CTX_idx(), const_cast<SSL*>(connection));
  X509_STORE_CTX_set_flags(chain.get(), X509_V_FLAG_NO_CHECK_TIME);
  const bool is_trusted = owner_of(context).trusts(chain.get());
  ERR_clear_error();
  return is_trusted;
}

bool share_authority(const SharedContext& some, const SharedContext& others) {
  const auto& of_others = owner_of(others).authorities;
  return std::ranges::any_of(owner_of(some).authorities, [&](const Certificate& one) {
    return std::ranges::any_of(of_others, [&](const Certificate& other) {
      if (X509_cmp(one.get(), other.get()) == 0) return true;
      const bool is_issued = X509_check_issued(other.get(), one.get()) == X509_V_OK &&
                             X509_verify(one.get(), X509_get0_pubkey(other.get())) == 1;
      ERR_clear_error();
      return is_issued;
    });
  });
}

bool verify_chain(X509_STORE_CTX* chain, const std::function<bool(X509*)>& is_named) {
  X509_STORE_CTX_set_verify_cb(chain, on_verdict);
  if (X509_verify_cert(chain) != 1) return false;
  if (is_review(chain)) return true;
  if (is_named(X509_STORE_CTX_get0_cert(chain))) return true;
  if (X509_STORE_CTX_get_error(chain) == X509_V_OK) X509_STORE_CTX_set_error(chain, X509_V_ERR_HOSTNAME_MISMATCH);
  return false;
}

bool is_valid_for(X509* certificate, const std::vector<std::string>& hosts) {
  constexpr unsigned flags = X509_CHECK_FLAG_NEVER_CHECK_SUBJECT | X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS;
  return std::ranges::any_of(hosts, [&](std::string host) {
    if (host.ends_with('.')) host.pop_back();
    // Reject a host with a leading dot, because OpenSSL would match it against every name in that domain.
    if (host.empty() || host.starts_with('.')) return false;
    return X509_check_ip_asc(certificate, host.c_str(), 0) == 1 ||
           X509_check_host(certificate, host.data(), host.size(), flags, nullptr) == 1;
  });
}

std::string common_name_of(const X509* certificate) {
  const X509_NAME* subject = X509_get_subject_name(certificate);
  const int at = X509_NAME_get_index_by_NID(subject, NID_commonName, -1);
  if (at < 0 || X509_NAME_get_index_by_NID(subject, NID_commonName, at) >= 0) return {};
  unsigned char* text = nullptr;
  const int size = ASN1_STRING_to_UTF8(&text, X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, at)));
  std::string name(text, text + std::max(size, 0));
  OPENSSL_free(text);
  return name;
}

std::string chosen_protocol(const SSL* connection) {
  const unsigned char* name = nullptr;
  unsigned int size = 0;
  SSL_get0_alpn_selected(connection, &name, &size);
  return {name, name + size};
}

int choose_protocol(std::string_view own, const unsigned char* offered, unsigned int offered_size,
                    const unsigned char** chosen, unsigned char* chosen_size) {
  unsigned char* found = nullptr;
  const int result = SSL_select_next_proto(&found, chosen_size, bytes_of(own), static_cast<unsigned>(own.size()),
                                           offered, offered_size);
  *chosen = found;
  return result == OPENSSL_NPN_NEGOTIATED ? SSL_TLSEXT_ERR_OK : SSL_TLSEXT_ERR_ALERT_FATAL;
}

}  // namespace whitewater::net
