// KubernetesClient: requests to the Kubernetes API with the service account's token, over one connection that is kept.
// The CA bundle is read at every connection, so a TLS failure after its rotation heals with the next attempt; the token
// is read again after a 401, and the request then repeated once. Owned by a coroutine of the KubernetesSource, reactor
// thread. Does not decide when to try again: KubernetesWatchFsm does.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/error.hpp"
#include "discovery/dns/resolver.hpp"
#include "discovery/kubernetes/service_account.hpp"
#include "net/http/client_connection.hpp"

namespace whitewater::discovery {

struct KubernetesClientOptions {
  std::string host;          // KUBERNETES_SERVICE_HOST: an address, with or without brackets, or a name
  std::uint16_t port = 443;  // KUBERNETES_SERVICE_PORT
  base::Duration connect_timeout = base::seconds(5);   // TCP and TLS together
  base::Duration request_timeout = base::seconds(15);  // from the first byte sent to the last received
  std::string user_agent = "whitewater";
};

struct KubernetesAnswer {
  unsigned status = 0;
  base::Duration retry_after{0};
  std::string body;  // of a stream: of a failure only
};

class KubernetesClient {
 public:
  // `account` and `resolver` outlive the client.
  KubernetesClient(net::Executor executor, KubernetesClientOptions options, ServiceAccount& account,
                   Resolver& resolver);

  // An answer of any status. Errors: timed_out, connection_lost, not_found (no token, no CA bundle, no address),
  // malformed, limit_exceeded; error_text() says it in words.
  net::Awaitable<base::Result<KubernetesAnswer>> call(std::string method, std::string target, std::string body = {});
  // The same for an answer that does not end: status 200 means that lines follow.
  net::Awaitable<base::Result<KubernetesAnswer>> open_stream(std::string target);
  // The next line; empty when the stream ended as it should. timed_out after `limit`; then the stream is closed.
  net::Awaitable<base::Result<std::optional<std::string>>> next_line(base::Duration limit);
  void close() { connection_.close(); }

  [[nodiscard]] const std::string& error_text() const { return error_text_; }
  // What to do about that error; empty where it is not known.
  [[nodiscard]] const std::string& next_step() const { return next_step_; }

 private:
  net::Awaitable<base::Result<KubernetesAnswer>> ask(std::string method, std::string target, std::string body,
                                                     bool is_stream);
  void explain(std::string error_text, std::string next_step);
  void explain_connect(const std::string& host);
  net::Awaitable<base::Result<void>> connect();
  net::Awaitable<base::Result<void>> connect_any(std::string ca_bundle);
  [[nodiscard]] base::Result<net::HttpCall> request(const std::string& method, const std::string& target,
                                                    const std::string& body);
  net::Awaitable<base::Result<void>> exchange(net::HttpCall request, bool is_stream);

  KubernetesClientOptions options_;
  ServiceAccount& account_;
  Resolver& resolver_;
  net::HttpClientConnection connection_;
  std::string error_text_;
  std::string next_step_;
};

}  // namespace whitewater::discovery
