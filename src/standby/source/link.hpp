// A standby cluster replicates a source cluster, and Link manages one member's connection to that source. It tries
// every address of every endpoint in turn, logs in, and verifies that the cluster which answers is the one that the
// store's data came from. connect() returns only connections that have passed judge_source(). It runs on the reactor
// thread.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "net/worker_thread.hpp"
#include "options/source.hpp"
#include "standby/source/connection.hpp"
#include "standby/source/waiters.hpp"

namespace whitewater::standby {

struct LinkContext {
  options::Source source;
  net::TaskGroup& tasks;  // This group must outlive every Link.
  std::function<net::Awaitable<base::Result<std::vector<net::Endpoint>>>(base::HostPort)> resolve;
  std::function<Expectation()> expectation;
  // The thread that parses long responses and reads the certificate and password files. It reads the files on every
  // use, so that renewed ones take effect.
  std::shared_ptr<net::WorkerThread> worker = std::make_shared<net::WorkerThread>("standby-link");
  // The client URLs of all members of the source cluster that this standby cluster replicates. They come from the last
  // MemberList response that the standby's leader received.
  std::shared_ptr<std::vector<std::string>> advertised = std::make_shared<std::vector<std::string>>();
};

struct SourceAddress {
  options::SourceEndpoint endpoint;
  net::Endpoint place;
};
[[nodiscard]] std::string describe(const SourceAddress& address);

class Link {
 public:
  // `context` must outlive the Link.
  explicit Link(const LinkContext& context) : context_(context) {}

  // Returns the current connection if it is usable, and otherwise opens a new one.
  net::Awaitable<Connected> connect(base::Instant deadline);
  net::Awaitable<Connected> connect() { return connect(patience_->deadline()); }
  // Runs `work(connection)`, and retries it once if the remote server demands a new login. The retry is safe because
  // the server checks the auth token before it acts. If connecting fails, the Failure has no gRPC status.
  template <class Work, class Result = typename std::invoke_result_t<Work&, Connection*>::value_type>
  net::Awaitable<Result> use(Work work) {
    for (bool is_last = false;; is_last = true) {
      const Connected connection = co_await connect();
      if (!connection)
        co_return Failure{connection.error().kind, connection.error().text, {}, false, connection.error().wants_login};
      Result answer = co_await work(connection->get());
      if (answer || is_last || !answer.error().wants_login) co_return answer;
    }
  }
  // Forwards a client's request to the source cluster that this standby replicates, and reads the response. The request
  // is retried only if the source has certainly not acted on it.
  //
  // The request is sent with the standby's own credentials. It is therefore refused if the source has enabled auth and
  // the standby has not copied that yet, because nobody would check the client's permissions.
  net::Awaitable<Answer<void>> ask(std::string_view method, const Message* request, Message* response,
                                   base::Instant deadline);
  // Drops the current connection. Calls that are in flight on it continue.
  void disconnect() { connection_.reset(); }
  [[nodiscard]] bool has_token() const { return connection_ && connection_->has_token(); }
  // Makes the next request log in again. The response to the login shows whether the remote cluster still has auth
  // enabled, because it is an error if not.
  void ask_for_login() {
    if (connection_) connection_->ask_for_login();
  }
  [[nodiscard]] bool reads_by_range() const { return connection_ && connection_->reads_by_range(); }
  [[nodiscard]] const LinkContext& context() const { return context_; }

  // Resolves an endpoint to its addresses. connect() uses resolve(), tls_for(), dial(), authenticate() and log_in(),
  // and then verifies that it has reached the expected cluster. These steps are public for callers that must reach one
  // particular address without that verification.
  net::Awaitable<Answer<std::vector<SourceAddress>>> resolve(options::SourceEndpoint endpoint) const;
  // Returns the TLS context for `endpoint`, or null if the endpoint does not use TLS.
  net::Awaitable<Answer<net::SharedContext>> tls_for(options::SourceEndpoint endpoint, bool offers_http2) const;
  net::Awaitable<Connected> dial(SourceAddress address) const;
  // Logs in with the configured user and password. Returns the token, or nullopt if the remote cluster does not have
  // auth enabled.
  net::Awaitable<Answer<std::optional<std::string>>> authenticate(Connection* connection) const;
  // Logs in and stores the token in the connection. It does nothing if no password is configured.
  net::Awaitable<Answer<void>> log_in(Connection* connection) const;

 private:
  net::Awaitable<Connected> connect_to(SourceAddress address);
  net::Awaitable<Connected> connect_anew(base::Instant deadline);

  const LinkContext& context_;
  std::shared_ptr<Patience> patience_ = std::make_shared<Patience>();
  std::shared_ptr<Connection> connection_;
  std::size_t next_endpoint_ = 0;
  std::size_t next_address_ = 0;  // The index of the next address to try among those of the endpoint `next_endpoint_`.
  bool is_connecting_ = false;
  Failure last_failure_{Failure::Kind::unreachable, "the source does not answer in time"};
  Waiters connected_;
};

}  // namespace whitewater::standby
