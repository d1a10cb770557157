// Link: the connection of a standby's member to its source. It tries every address of every endpoint in turn, logs in, and makes
// sure that the source is the one that the store has followed. No call goes over a connection of connect() that has not passed
// judge_source(). Reactor thread.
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
  net::TaskGroup& tasks;  // outlives every Link
  std::function<net::Awaitable<base::Result<std::vector<net::Endpoint>>>(base::HostPort)> resolve;
  std::function<Expectation()> expectation;
  // Reads the files of the options, each time anew so that renewed ones are used, and parses long answers.
  std::shared_ptr<net::WorkerThread> worker = std::make_shared<net::WorkerThread>("standby-link");
  // The client URLs of all members of the source, as it has last listed them to a leader.
  std::shared_ptr<std::vector<std::string>> advertised = std::make_shared<std::vector<std::string>>();
};

struct SourceAddress {
  options::SourceEndpoint endpoint;
  net::Endpoint place;
};
[[nodiscard]] std::string describe(const SourceAddress& address);

class Link {
 public:
  // `context` outlives it.
  explicit Link(const LinkContext& context) : context_(context) {}

  // The one that is usable, or a new one.
  net::Awaitable<Connected> connect(base::Instant deadline);
  net::Awaitable<Connected> connect() { return connect(patience_->deadline()); }
  // Runs `work(connection)`, and once more if the source has asked for a new login, which it does before it does anything.
  // A failure to connect has no status.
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
  // A client's request and its answer. It is sent again only if the source has certainly done nothing with it. It is refused
  // if it would get the standby's login although the client has needed none.
  net::Awaitable<Answer<void>> ask(std::string_view method, const Message* request, Message* response,
                                   base::Instant deadline);
  // Calls that are under way go on.
  void disconnect() { connection_.reset(); }
  [[nodiscard]] bool has_token() const { return connection_ && connection_->has_token(); }
  // The next call finds out whether the source still has auth enabled.
  void ask_for_login() {
    if (connection_) connection_->ask_for_login();
  }
  [[nodiscard]] bool reads_by_range() const { return connection_ && connection_->reads_by_range(); }
  [[nodiscard]] const LinkContext& context() const { return context_; }

  // The steps of connect(), for those who want one member of the source, whatever it holds.
  net::Awaitable<Answer<std::vector<SourceAddress>>> resolve(options::SourceEndpoint endpoint) const;
  // Null for an endpoint without TLS.
  net::Awaitable<Answer<net::SharedContext>> tls_for(options::SourceEndpoint endpoint, bool offers_http2) const;
  net::Awaitable<Connected> dial(SourceAddress address) const;
  // With the options' password. Nothing: auth is not enabled at the source.
  net::Awaitable<Answer<std::optional<std::string>>> authenticate(Connection* connection) const;
  // Does nothing without a password.
  net::Awaitable<Answer<void>> log_in(Connection* connection) const;

 private:
  net::Awaitable<Connected> connect_to(SourceAddress address);
  net::Awaitable<Connected> connect_anew(base::Instant deadline);

  const LinkContext& context_;
  std::shared_ptr<Patience> patience_ = std::make_shared<Patience>();
  std::shared_ptr<Connection> connection_;
  std::size_t next_endpoint_ = 0;
  std::size_t next_address_ = 0;  // of that endpoint
  bool is_connecting_ = false;
  Failure last_failure_{Failure::Kind::unreachable, "the source does not answer in time"};
  Waiters connected_;
};

}  // namespace whitewater::standby
