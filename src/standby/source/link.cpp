#include "standby/source/link.hpp"

#include <algorithm>

#include "api/proto/auth.pb.h"
#include "api/request.hpp"
#include "base/text.hpp"
#include "options/secret_files.hpp"

namespace whitewater::standby {
namespace {

namespace pb = ::etcdserverpb;
using Kind = Failure::Kind;

// The source checks a password with bcrypt.
constexpr base::Duration login_patience = base::seconds(5);

bool asks_for_login(const api::Status& status) {
  return says(status, api::Error::invalid_auth_token) || says(status, api::Error::old_auth_revision) ||
         says(status, api::Error::user_name_empty);
}

// The source's words reach the log and the terminal.
std::string printable(std::string_view text) {
  return base::hex_escaped(text, [](unsigned char c) { return c >= ' ' && c <= '~'; });
}

std::string refusal_text(const std::string& name, const api::Status& status) {
  const std::string said = " (" + printable(status.message) + ")";
  if (says(status, api::Error::permission_denied)) {
    return "missing permissions: the standby's user needs the role root at the source " + name + said;
  }
  if (says(status, api::Error::authentication_failed)) {
    return "the source " + name + " refuses the login; correct source_user and source_password_file" + said;
  }
  if (asks_for_login(status)) {
    return "missing permissions: the source " + name +
           " needs a user with the role root; set source_password_file, or source_cert_file" + said;
  }
  if (status.code == api::GrpcCode::unimplemented)
    return "wrong endpoint, or an old version: " + name + " lacks a call" + said;
  return "the source " + name + " refuses" + said;
}

Failure unreachable(const options::SourceEndpoint& endpoint, const std::string& why) {
  return {Kind::unreachable, "the source " + describe(endpoint) + " cannot be reached: " + why +
                                 ". source_endpoints names the URLs of its members for clients"};
}

}  // namespace

// With "hasleader" a member without a leader refuses at once, and before it proposes anything.
std::unique_ptr<Connection::Call> Connection::open(std::string_view method,
                                                   std::span<const std::string> messages) const {
  Call::Metadata metadata{{"hasleader", "true"}};
  if (!token_.empty()) metadata.emplace_back("token", token_);
  return std::make_unique<Call>(channel_, method, metadata, messages);
}

std::unique_ptr<Connection::Call> Connection::open(std::string_view method, const Message& request) const {
  const std::string message = request.SerializeAsString();
  return open(method, {&message, 1});
}

Failure Connection::failure_of(const std::optional<net::GrpcEnd>& end) {
  if (!end || !end->code || *end->code == 0 || *end->code >= api::grpc_code_count) {
    is_retired_ = true;
    const std::string why = !end ? "no answer in time" : end->code ? "it has ended the call" : end->message;
    return {!end || end->may_have_arrived ? Kind::unknown : Kind::unreachable,
            "the source " + name_ + " does not answer: " + why,
            api::to_status(end ? api::Error::timed_out_connection_lost : api::Error::timed_out)};
  }
  const api::Status status{static_cast<api::GrpcCode>(*end->code), end->message};
  const bool is_unavailable = status.code == api::GrpcCode::unavailable || status.code == api::GrpcCode::canceled;
  is_retired_ |= is_unavailable || asks_for_login(status);
  if (!is_unavailable) return {Kind::refused, refusal_text(name_, status), status};
  return {says(status, api::Error::no_leader) ? Kind::unreachable : Kind::unknown,
          "the source " + name_ + " does not serve: " + printable(status.message), status};
}

net::Awaitable<Answer<bool>> Connection::poll(Call* call, Message* response, base::Duration time) {
  const auto message = co_await call->next(net::now() + time);
  if (!message && !call->end()) co_return false;
  has_answered_ |= message || call->end()->code;
  if (!message) co_return failure_of(call->end());
  response->Clear();
  if (api::parse_message(*message, *response)) co_return true;
  co_return failure_of(net::GrpcEnd{{}, "its answer is not one of etcd's API"});
}

net::Awaitable<Answer<void>> Connection::read(Call* call, Message* response, base::Instant deadline) {
  const auto has_come = co_await poll(call, response, deadline - net::now());
  if (!has_come) co_return has_come.error();
  if (!*has_come) co_return failure_of(std::nullopt);
  co_return Answer<void>();
}

// It waits for the call's end too, because a client that cancels makes the source log that.
net::Awaitable<Answer<void>> Connection::read_last(Call* call, Message* response, base::Instant deadline) {
  auto answer = co_await read(call, response, deadline);
  if (answer && !call->end()) (void)co_await call->next(deadline);
  co_return answer;
}

net::Awaitable<Answer<void>> Connection::ask(std::string_view method, const Message* request, Message* response,
                                             base::Instant deadline) {
  const auto call = open(method, *request);
  co_return co_await read_last(call.get(), response, deadline);
}

net::Awaitable<Answer<Sighting>> Connection::sight(pb::StatusResponse* status, base::Instant deadline) {
  pb::RangeRequest range;
  range.set_key(std::string(1, '\0'));
  range.set_count_only(true);
  pb::RangeResponse read;
  if (auto asked = co_await ask("/etcdserverpb.KV/Range", &range, &read, deadline); !asked) co_return asked.error();
  Sighting sighting{read.header().cluster_id(), read.header().revision()};
  if (sighting.cluster == 0) co_return failure_of(net::GrpcEnd{{}, "its answer names no cluster"});
  if (status == nullptr) co_return sighting;
  const pb::StatusRequest request;
  if (auto asked = co_await ask("/etcdserverpb.Maintenance/Status", &request, status, deadline); !asked)
    co_return asked.error();
  // A proxy may have asked another member.
  if (status->header().member_id() == read.header().member_id()) sighting.index = status->raftindex();
  co_return sighting;
}

net::Awaitable<Answer<std::optional<std::string>>> log_in(Connection* connection, const options::Source* source) {
  options::SecretReader reader;
  pb::AuthenticateRequest request;
  if (!source->password_file.empty()) {
    request.set_name(source->user);
    request.set_password(reader.read_password(source->password_file));
  }
  if (!reader.problem().empty()) co_return Failure{Kind::refused, "source_password_file: " + reader.problem()};
  pb::AuthenticateResponse response;
  const auto asked =
      co_await connection->ask("/etcdserverpb.Auth/Authenticate", &request, &response, net::now() + login_patience);
  if (asked) co_return response.token();
  if (says(asked.error().status, api::Error::auth_not_enabled)) co_return std::nullopt;
  co_return asked.error();
}

net::Awaitable<Connected> Link::dial(options::SourceEndpoint endpoint, net::SharedContext tls) const {
  const auto addresses = co_await context_.resolve(endpoint.address);
  if (!addresses) co_return unreachable(endpoint, addresses.error().message());
  std::string why = "its name has no address";
  for (const net::Endpoint& address : *addresses) {
    auto channel =
        co_await net::GrpcChannel::connect(&context_.tasks, {address, endpoint.address.host, tls}, source_patience);
    if (channel) co_return std::make_shared<Connection>(std::move(*channel), describe(endpoint));
    why = channel.error();
  }
  co_return unreachable(endpoint, why);
}

// The files are read each time, so renewed ones are used.
net::Awaitable<Connected> Link::connect_to(options::SourceEndpoint endpoint) {
  net::TlsContext tls;
  if (endpoint.has_tls) {
    options::SecretReader reader;
    const net::TlsTexts texts = reader.read(context_.source.tls);
    tls = reader.problem().empty() ? net::make_client_context(texts, endpoint.address.host)
                                   : net::TlsContext{.problem = reader.problem()};
    if (!tls.context) co_return Failure{Kind::refused, "the files of TLS for the source: " + tls.problem};
  }
  Connected connection = co_await dial(endpoint, tls.context);
  if (!connection) co_return connection;
  // Whatever fails here, the caller's own request has not left.
  const auto before_request = [&](Failure failure) {
    if (failure.kind != Kind::unknown) return failure;
    failure.kind = Kind::unreachable;
    if (!(*connection)->has_answered()) failure.text += ". Is it a wrong endpoint, or http:// for https://?";
    return failure;
  };
  if (!context_.source.password_file.empty()) {
    const auto token = co_await log_in(connection->get(), &context_.source);
    if (!token) co_return before_request(token.error());
    (*connection)->set_token(token->value_or(""));
  }
  const Expectation expected = context_.expectation();
  pb::StatusResponse status;
  const auto sighting = co_await (*connection)->sight(&status, net::now() + source_patience);
  if (!sighting && says(sighting.error().status, api::Error::no_leader)) {
    // A standby that follows itself refuses the read in this way. Its status tells who it is.
    const pb::StatusRequest request;
    (void)co_await (*connection)
        ->ask("/etcdserverpb.Maintenance/Status", &request, &status, net::now() + source_patience);
    if (status.header().cluster_id() == expected.own_cluster.value) co_return own_cluster_as_source();
  }
  if (!sighting) co_return before_request(sighting.error());
  if (auto refused = judge_source(*sighting, expected)) co_return std::move(*refused);
  (*connection)->set_cluster(sighting->cluster);
  co_return connection;
}

net::Awaitable<Connected> Link::connect(base::Instant deadline) {
  // A connection from before the first load may lead to another cluster than the one that was loaded.
  const auto is_good = [&] {
    const std::uint64_t followed = connection_ ? context_.expectation().mark.cluster : 0;
    return connection_ && connection_->is_usable() && (followed == 0 || followed == connection_->cluster());
  };
  if (is_connecting_) {
    co_await connected_.wait(Waiters::any_change, deadline);
    if (!is_good()) co_return last_failure_;
  }
  if (is_good()) co_return connection_;
  struct Connecting {
    Link& link;
    ~Connecting() {
      link.is_connecting_ = false;
      link.connected_.wake_all();
    }
  } const connecting{*this};
  is_connecting_ = true;
  connection_.reset();
  const auto& endpoints = context_.source.endpoints;
  std::optional<Failure> worst;
  for (std::size_t tried = 0; tried < endpoints.size() && (tried == 0 || net::now() < deadline); ++tried) {
    Connected connected = co_await connect_to(endpoints[next_endpoint_++ % endpoints.size()]);
    if (connected) co_return connection_ = std::move(*connected);
    if (!worst || connected.error().kind > worst->kind) worst = connected.error();
  }
  co_return last_failure_ = worst.value_or(Failure{
      Kind::unreachable, "this member does not know the source; set source_endpoints on every member of the standby"});
}

net::Awaitable<Answer<void>> Link::ask(std::string_view method, const Message* request, Message* response,
                                       base::Instant deadline) {
  for (bool is_last = false;; is_last = true) {
    const Connected connection = co_await connect(deadline);
    if (!connection) co_return Failure{connection.error().kind, connection.error().text};
    auto answer = co_await (*connection)->ask(method, request, response, deadline);
    if (answer || is_last) co_return answer;
    if (answer.error().kind != Kind::unreachable && !asks_for_login(answer.error().status)) co_return answer;
  }
}

}  // namespace whitewater::standby
