#include "standby/source/link.hpp"

#include <algorithm>
#include <boost/scope/scope_exit.hpp>

#include "api/proto/auth.pb.h"
#include "base/host_port.hpp"
#include "net/socket_util.hpp"
#include "options/secret_files.hpp"

namespace whitewater::standby {
namespace {

namespace pb = ::etcdserverpb;
using Kind = Failure::Kind;

// The extra time that a login may take, because the remote server checks the password with bcrypt.
constexpr base::Duration login_patience = base::seconds(3);

Failure unreachable(const std::string& name, const std::string& why, bool is_absent) {
  return {Kind::unreachable,
          "the source " + name + " cannot be reached: " + why +
              ". source_endpoints names the URLs of its members for clients",
          {},
          is_absent};
}

}  // namespace

std::string describe(const SourceAddress& address) {
  const bool is_named = !base::is_ip_literal(address.endpoint.address.host);
  return describe(address.endpoint) + (is_named ? " (" + address.place.address().to_string() + ")" : "");
}

net::Awaitable<Answer<std::vector<SourceAddress>>> Link::resolve(options::SourceEndpoint endpoint) const {
  const auto places = co_await context_.resolve(endpoint.address);
  if (!places)
    co_return unreachable(describe(endpoint), places.error().message(), places.error() == base::Errc::dns_no_name);
  if (places->empty()) co_return unreachable(describe(endpoint), "its name has no address", true);
  std::vector<SourceAddress> addresses;
  for (const net::Endpoint& place : *places) addresses.push_back({endpoint, place});
  // Sort the addresses, because DNS rotates them. connect_anew() steps through this list by index across lookups, and
  // could otherwise land on the address that has just failed.
  std::ranges::sort(addresses, std::less(), &SourceAddress::place);
  co_return addresses;
}

net::Awaitable<Answer<net::SharedContext>> Link::tls_for(options::SourceEndpoint endpoint, bool offers_http2) const {
  if (!endpoint.has_tls) co_return net::SharedContext();
  const net::TlsContext tls = co_await context_.worker->run([&] {
    options::SecretReader reader;
    const net::TlsTexts texts = reader.read(context_.source.tls);
    return reader.problem().empty() ? net::make_client_context(texts, endpoint.address.host, offers_http2)
                                    : net::TlsContext{.problem = reader.problem()};
  });
  if (!tls.context) co_return Failure{Kind::refused, "the files of TLS for the source: " + tls.problem};
  co_return tls.context;
}

net::Awaitable<Connected> Link::dial(SourceAddress address) const {
  const auto tls = co_await tls_for(address.endpoint, true);
  if (!tls) co_return tls.error();
  auto channel = co_await net::GrpcChannel::connect(
      &context_.tasks, {address.place, address.endpoint.address.host, *tls}, patience_->deadline() - net::now());
  if (!channel) co_return unreachable(describe(address), channel.error().sentence, channel.error().is_refused);
  co_return std::make_shared<Connection>(std::move(*channel), describe(address), patience_);
}

net::Awaitable<Answer<std::optional<std::string>>> Link::authenticate(Connection* connection) const {
  const options::Source& source = context_.source;
  options::SecretReader reader;
  pb::AuthenticateRequest request;
  if (!source.password_file.empty()) {
    request.set_name(source.user);
    request.set_password(co_await context_.worker->run([&] { return reader.read_password(source.password_file); }));
  }
  if (!reader.problem().empty()) co_return Failure{Kind::refused, "source_password_file: " + reader.problem()};
  pb::AuthenticateResponse response;
  const auto asked = co_await connection->ask("/etcdserverpb.Auth/Authenticate", &request, &response,
                                              connection->soon() + login_patience);
  if (asked) co_return response.token();
  if (says(asked.error().status, api::Error::auth_not_enabled)) co_return std::nullopt;
  Failure failure = asked.error();
  failure.wants_login |= says(failure.status, api::Error::authentication_failed);
  co_return failure;
}

net::Awaitable<Answer<void>> Link::log_in(Connection* connection) const {
  if (context_.source.password_file.empty()) co_return Answer<void>();
  const auto token = co_await authenticate(connection);
  if (!token) co_return token.error();
  connection->set_token(token->value_or(""));
  co_return Answer<void>();
}

net::Awaitable<Connected> Link::connect_to(SourceAddress address) {
  Connected connected = co_await dial(std::move(address));
  if (!connected) co_return connected;
  Connection* connection = connected->get();
  // Converts a failure of kind `unknown` during connection setup into `unreachable`, which means that a retry is safe.
  // It is safe because the caller's actual request has not been sent yet.
  const auto before_request = [&](Failure failure) {
    if (failure.kind != Kind::unknown) return failure;
    failure.kind = Kind::unreachable;
    if (!connection->has_answered()) failure.text += ". Is it a wrong endpoint, or http:// for https://?";
    return failure;
  };
  if (const auto login = co_await log_in(connection); !login) co_return before_request(login.error());
  const Expectation expected = context_.expectation();
  pb::StatusResponse status;
  const auto sighting = co_await connection->sight(&status, connection->soon());
  if (!sighting && says(sighting.error().status, api::Error::no_leader)) {
    // The operator may have configured this standby's own address as its source cluster. An empty standby answers reads
    // with "no leader", so that error may be due to this mistake. Status requests work without a leader, so use one to
    // compare the cluster ids.
    (void)co_await connection->ask_status(&status, connection->soon());
    if (status.header().cluster_id() == expected.own_cluster.value) co_return own_cluster_as_source();
  }
  if (!sighting) co_return before_request(sighting.error());
  if (auto refused = judge_source(*sighting, expected)) co_return std::move(*refused);
  connection->set_cluster(sighting->cluster);
  co_return connected;
}

// Tries the addresses of the standby's source cluster in turn, until one works or the deadline passes. The next call
// resumes where this one stopped, so that every address is tried eventually.
net::Awaitable<Connected> Link::connect_anew(base::Instant deadline) {
  const auto& endpoints = context_.source.endpoints;
  std::optional<Failure> worst;
  const auto note = [&](const Failure& failure) {
    if (!worst || failure.kind > worst->kind) worst = failure;
  };
  const std::size_t count = endpoints.size() + (next_address_ > 0 ? 1 : 0);
  for (std::size_t tried = 0; tried < count; ++tried, ++next_endpoint_, next_address_ = 0) {
    const auto addresses = co_await resolve(endpoints[next_endpoint_ % endpoints.size()]);
    if (!addresses) note(addresses.error());
    while (addresses && next_address_ < addresses->size()) {
      if (worst && net::now() >= deadline) co_return *worst;
      Connected connected = co_await connect_to((*addresses)[next_address_++]);
      if (connected) co_return connected;
      note(connected.error());
    }
  }
  co_return worst.value_or(Failure{
      Kind::unreachable, "this member does not know the source; set source_endpoints on every member of the standby"});
}

net::Awaitable<Connected> Link::connect(base::Instant deadline) {
  // Reuse the existing connection only if it leads to the cluster that the standby replicates now. An empty standby
  // connects to any cluster, and it may since have loaded the snapshot of a different one.
  const auto is_good = [&] {
    const std::uint64_t followed = connection_ ? context_.expectation().mark.cluster : 0;
    return connection_ && connection_->is_usable() && (followed == 0 || followed == connection_->cluster());
  };
  while (is_connecting_) {
    co_await connected_.wait(Waiters::any_change, deadline);
    if (is_connecting_ && net::now() >= deadline)
      co_return Failure{Kind::unreachable, "the source does not answer in time"};
    if (!is_connecting_ && !is_good()) co_return last_failure_;
  }
  if (is_good() && !connection_->wants_login()) co_return connection_;
  is_connecting_ = true;
  const boost::scope::scope_exit connected([this] {
    is_connecting_ = false;
    connected_.wake_all();
  });
  // Log in again on the existing connection if possible, so that the watch and the calls in flight can keep using it.
  if (const auto kept = is_good() ? connection_ : nullptr; kept && !context_.source.password_file.empty()) {
    if (co_await log_in(kept.get())) co_return kept;
  }
  connection_.reset();
  Connected made = co_await connect_anew(deadline);
  if (!made) co_return last_failure_ = made.error();
  co_return connection_ = std::move(*made);
}

net::Awaitable<Answer<void>> Link::ask(std::string_view method, const Message* request, Message* response,
                                       base::Instant deadline) {
  for (bool is_last = false;; is_last = true) {
    const Connected connection = co_await connect(deadline);
    if (!connection) co_return Failure{connection.error().kind, connection.error().text};
    if ((*connection)->has_token() && !context_.expectation().has_auth)
      co_return Failure{Kind::refused, "the source has just enabled auth"};
    auto answer = co_await (*connection)->ask(method, request, response, deadline);
    if (answer || is_last) co_return answer;
    if (answer.error().kind != Kind::unreachable && !answer.error().wants_login) co_return answer;
  }
}

}  // namespace whitewater::standby
