#include "discovery/kubernetes/client.hpp"

#include <utility>

#include "discovery/candidate.hpp"
#include "discovery/kubernetes/objects.hpp"
#include "discovery/kubernetes/request.hpp"
#include "net/timeout.hpp"

namespace whitewater::discovery {

using base::Errc;
using base::Result;

namespace {

constexpr std::string_view mount_step = "let the pod mount one (automountServiceAccountToken)";
constexpr std::string_view unreachable_api_step =
    "does a network policy allow this pod the API server's address and port? (networkPolicy.apiServerPorts in the "
    "chart)";
constexpr base::Duration user_timeout = base::seconds(30);  // or a half-open watch hangs for hours
constexpr int attempts_max = 3;  // one more for a connection that the server had closed, one more for a 401

KubernetesClientOptions without_brackets(KubernetesClientOptions options) {
  if (options.host.starts_with('[') && options.host.ends_with(']')) {
    options.host = options.host.substr(1, options.host.size() - 2);
  }
  return options;
}

}  // namespace

KubernetesClient::KubernetesClient(net::Executor executor, KubernetesClientOptions options, ServiceAccount& account,
                                   Resolver& resolver)
    : options_(without_brackets(std::move(options))),
      account_(account),
      resolver_(resolver),
      connection_(executor,
                  {.host = describe(base::HostPort{options_.host, options_.port}), .user_timeout = user_timeout}) {}

void KubernetesClient::explain(std::string error_text, std::string next_step) {
  error_text_ = std::move(error_text);
  next_step_ = std::move(next_step);
}

// What a failed connection to the API server means, and what to do about it.
void KubernetesClient::explain_connect(const std::string& host) {
  using Stage = net::HttpConnectionFailure::Stage;
  const net::HttpConnectionFailure& failure = connection_.failure();
  std::string next_step;
  if (failure.stage == Stage::connect) next_step = unreachable_api_step;
  if (failure.stage == Stage::tls) {
    next_step =
        "ca.crt of the service account must hold an authority of the API server's certificate, and that certificate "
        "must name " +
        host;
  }
  explain(failure.text, std::move(next_step));
}

Result<net::HttpCall> KubernetesClient::request(const std::string& method, const std::string& target,
                                                const std::string& body) {
  const auto token = account_.token(net::now());
  if (!token) {
    explain("no usable service account token in " + account_.folder(), std::string(mount_step));
    return token.error();
  }
  net::HttpCall call{
      .method = method,
      .target = target,
      .body = body,
      .headers = {
          {"User-Agent", options_.user_agent}, {"Accept", "application/json"}, {"Authorization", "Bearer " + *token}}};
  if (!body.empty()) {
    call.headers.emplace_back("Content-Type", method == "PATCH" ? "application/merge-patch+json" : "application/json");
  }
  return call;
}

net::Awaitable<Result<void>> KubernetesClient::connect() {
  auto ca_bundle = account_.ca_bundle();
  if (!ca_bundle) {
    explain("no usable CA bundle " + account_.folder() + "/ca.crt", std::string(mount_step));
    co_return ca_bundle.error();
  }
  const auto connected = co_await net::with_timeout(connect_any(std::move(*ca_bundle)), options_.connect_timeout);
  if (!connected && connected.error() == Errc::timed_out) {
    connection_.close();
    explain("no connection to " + describe(base::HostPort{options_.host, options_.port}) + " in time",
            std::string(unreachable_api_step));
  }
  co_return connected;
}

net::Awaitable<Result<void>> KubernetesClient::connect_any(std::string ca_bundle) {
  const auto endpoints = co_await resolver_.resolve(options_.host, options_.port);
  if (!endpoints) {
    if (options_.host.empty()) {
      explain("no address of an API server (KUBERNETES_SERVICE_HOST is not set)", {});
    } else {
      explain("the API server's name " + options_.host + " does not resolve (" + endpoints.error().message() + ")",
              resolver_.trouble().next_step);
    }
    co_return Errc::not_found;
  }
  // Certificates have names without the root's dot.
  const auto name = options_.host.ends_with('.') ? options_.host.substr(0, options_.host.size() - 1) : options_.host;
  Result<void> connected = Errc::not_found;
  for (const auto& endpoint : *endpoints) {
    connected = co_await connection_.connect(endpoint, net::TlsServer{name, ca_bundle});
    if (connected || net::is_cancelled(connected.error())) break;
    explain_connect(name);
    connected = Errc::connection_lost;
  }
  co_return connected;
}

// Reads all of the answer, or only its head where lines follow.
net::Awaitable<Result<void>> KubernetesClient::exchange(net::HttpCall request, bool is_stream) {
  const auto body_max = is_stream ? 2 * kubernetes_line_bytes_max : kubernetes_body_bytes_max;
  const auto asked = co_await connection_.ask(std::move(request), body_max);
  if (!asked || is_stream) co_return asked;
  co_return co_await connection_.read_body();
}

net::Awaitable<Result<KubernetesAnswer>> KubernetesClient::ask(std::string method, std::string target, std::string body,
                                                               bool is_stream) {
  bool was_refused = false;
  for (int i = 0; i < attempts_max; ++i) {
    const bool is_reused = connection_.is_connected();
    if (!is_reused) {
      if (const auto connected = co_await connect(); !connected) co_return connected.error();
    }
    auto call = request(method, target, body);
    if (!call) co_return call.error();
    const auto done = co_await net::with_timeout(exchange(std::move(*call), is_stream), options_.request_timeout);
    if (!done) {
      connection_.close();
      explain(done.error() == Errc::timed_out ? "no answer in time" : connection_.failure().text, {});
      // Every request here only reads, or sets a fixed state, so sending it twice does no harm.
      if (is_reused && !connection_.has_received() && done.error() == Errc::connection_lost) continue;
      co_return done.error();
    }
    KubernetesAnswer answer;
    answer.status = connection_.status();
    answer.retry_after = parse_retry_after(connection_.headers().get("Retry-After"));
    if (is_stream && answer.status == 200) co_return answer;
    if (is_stream) {
      connection_.close();  // the status is enough, and the rest of the answer may be slow
    } else {
      answer.body = connection_.take_reply().body;
    }
    if (answer.status == 401 && !std::exchange(was_refused, true)) {
      account_.forget_token();
      continue;
    }
    co_return answer;
  }
  co_return Errc::connection_lost;
}

net::Awaitable<Result<KubernetesAnswer>> KubernetesClient::call(std::string method, std::string target,
                                                                std::string body) {
  return ask(std::move(method), std::move(target), std::move(body), false);
}

net::Awaitable<Result<KubernetesAnswer>> KubernetesClient::open_stream(std::string target) {
  connection_.close();  // the last stream may have stopped in the middle of an answer
  return ask("GET", std::move(target), "", true);
}

net::Awaitable<Result<std::optional<std::string>>> KubernetesClient::next_line(base::Duration limit) {
  auto line = co_await net::with_timeout(connection_.read_line(), limit);
  if (!line) {
    connection_.close();
    explain(line.error() == Errc::timed_out ? "the stream fell silent" : connection_.failure().text, {});
  }
  co_return line;
}

}  // namespace whitewater::discovery
