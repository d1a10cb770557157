#include "net/server_tls.hpp"

#include <openssl/ssl.h>

#include <string_view>

#include "net/pem.hpp"

namespace whitewater::net {
namespace {

int choose_http(SSL* connection, const unsigned char** chosen, unsigned char* chosen_size, const unsigned char* offered,
                unsigned int offered_size, void*) {
  const std::string_view protocols =
      SSL_get_app_data(connection) != nullptr ? "\x08http/1.1\x02h2" : "\x02h2\x08http/1.1";
  return choose_protocol(protocols, offered, offered_size, chosen, chosen_size);
}

int version_of(std::string_view text) {
  if (text.empty()) return 0;  // OpenSSL treats 0 as "no limit".
  return text == "TLS1.3" ? TLS1_3_VERSION : TLS1_2_VERSION;
}

// Makes the server send the names of its trusted CAs in the handshake, so that a client with several certificates can
// choose the right one. If the names would not fit into the handshake, none are sent, and a client then presents its
// first certificate.
void name_authorities(const SharedContext& context) {
  constexpr int names_bytes_max = 24 << 10;
  const auto authorities = authorities_of(context);
  int bytes = 0;
  for (const X509* one : authorities) bytes += 2 + i2d_X509_NAME(X509_get_subject_name(one), nullptr);
  if (bytes > names_bytes_max) return;
  for (X509* one : authorities) SSL_CTX_add_client_CA(context.get(), one);
}

// Applies the TLS versions and cipher suites of `rules` to `context`. Returns an error message, or an empty string on
// success.
std::string apply_rules(SSL_CTX* context, const ServerTlsRules& rules) {
  SSL_CTX_set_min_proto_version(context, version_of(rules.version_min));
  SSL_CTX_set_max_proto_version(context, version_of(rules.version_max));
  std::string list;
  for (const std::string& suite : rules.cipher_suites) {
    std::string name = OPENSSL_cipher_name(suite.c_str());
    // Go, and therefore etcd, also accepts cipher suite names without the trailing hash, so try again with "_SHA256"
    // appended.
    if (name == "(NONE)") name = OPENSSL_cipher_name((suite + "_SHA256").c_str());
    if (name == "(NONE)") return "cipher_suites: there is no " + suite;
    list.append(list.empty() ? "" : ":").append(name);
  }
  if (list.empty() || SSL_CTX_set_cipher_list(context, list.c_str()) == 1) return {};
  ERR_clear_error();
  return "cipher_suites: none of them is usable here";
}

}  // namespace

TlsContext make_server_tls(const TlsTexts& texts, const ServerTlsRules& rules) {
  TlsContext made = make_context(texts, [hosts = rules.client_hosts](X509_STORE_CTX* chain) {
    return verify_chain(chain, [&](X509* certificate) { return hosts.empty() || is_valid_for(certificate, hosts); });
  });
  if (!made.context) return made;
  if (std::string problem = apply_rules(made.context.get(), rules); !problem.empty()) return {.problem = problem};
  name_authorities(made.context);
  SSL_CTX_set_alpn_select_cb(made.context.get(), choose_http, nullptr);
  return made;
}

void prefer_http1(SSL* connection) { SSL_set_app_data(connection, connection); }

}  // namespace whitewater::net
