#include "net/tls_review.hpp"

#include <openssl/ssl.h>

#include <map>

#include "net/pem.hpp"

namespace whitewater::net {
namespace {

// Returns a cache key with everything that the verification of a connection depends on: its ALPN protocol and the
// peer's certificate chain. Caching pays off because many clients usually share a few certificates.
std::string proof_of(const SSL* connection) {
  const X509* own = SSL_get0_peer_certificate(connection);
  if (own == nullptr) return {};
  return chosen_protocol(connection) + printed([&](BIO* out) {
           i2d_X509_bio(out, own);
           const auto* others = SSL_get_peer_cert_chain(connection);
           for (int i = 0; i < sk_X509_num(others); ++i) i2d_X509_bio(out, sk_X509_value(others, i));
         });
}

}  // namespace

std::size_t TlsReview::step(const SharedContext& in_force) {
  for (OpenTls& open : withdrawn_) {
    if (++open.steps_withdrawn == grace_steps) open.end();
  }
  std::size_t found = 0;
  std::map<std::string, bool> verdicts;
  for (const SharedContext& context : earlier_) {
    OpenTlsList& waiting = connections_of(context);
    while (!waiting.empty() && verdicts.size() < checks_per_step_max) {
      OpenTls& open = waiting.front();
      waiting.pop_front();
      const auto [verdict, is_new] = verdicts.try_emplace(proof_of(open.connection));
      if (is_new) verdict->second = still_trusts(in_force, open.connection);
      open.is_withdrawn = !verdict->second;
      (open.is_withdrawn ? withdrawn_ : connections_of(in_force)).push_back(open);
      if (!open.is_withdrawn) continue;
      ++found;
      if (open.on_withdrawn) open.on_withdrawn();
    }
  }
  // `earlier_` holds the TLS contexts from before a certificate reload. Drop those that have no connections and no
  // other owner. Another owner could be a handshake that is about to add a connection.
  std::erase_if(earlier_, [](const SharedContext& one) { return one.use_count() == 1 && connections_of(one).empty(); });
  return found;
}

}  // namespace whitewater::net
