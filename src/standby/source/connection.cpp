#include "standby/source/connection.hpp"

#include <algorithm>

#include "api/proto/rpc.pb.h"
#include "api/request.hpp"
#include "base/text.hpp"

namespace whitewater::standby {
namespace {

namespace pb = ::etcdserverpb;
using Kind = Failure::Kind;

constexpr base::Duration raised_patience_time = base::seconds(60);
constexpr std::array login_errors{api::Error::invalid_auth_token, api::Error::old_auth_revision,
                                  api::Error::user_name_empty};

bool asks_for_login(const api::Status& status) {
  return std::ranges::any_of(login_errors, [&](api::Error error) { return says(status, error); });
}

// Escapes unprintable bytes, because error messages from a remote cluster end up in the log and on the operator's
// terminal.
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

}  // namespace

void Patience::on_wait(base::Duration waited) {
  if (waited * 2 <= shortest) return;
  raised_ = std::clamp(waited * 2, time(), longest);
  raised_until_ = net::now() + raised_patience_time;
}

void Connection::set_token(std::string token) {
  token_ = std::move(token);
  wants_login_ = false;
}

// The "hasleader" metadata makes a member without a leader refuse the call at once, before it proposes anything.
std::unique_ptr<Connection::Call> Connection::open(std::string_view method, std::span<const std::string> messages,
                                                   Call::Form form) const {
  Call::Metadata metadata{{"hasleader", "true"}};
  // Authenticate is sent without the token, because older etcd releases refuse a login that carries an expired one.
  if (!token_.empty() && !method.ends_with("/Authenticate")) metadata.emplace_back("token", token_);
  return std::make_unique<Call>(channel_, method, metadata, messages, form);
}

std::unique_ptr<Connection::Call> Connection::open(std::string_view method, const Message& request,
                                                   Call::Form form) const {
  const std::string message = request.SerializeAsString();
  return open(method, {&message, 1}, form);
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
  is_retired_ |= is_unavailable;
  wants_login_ |= asks_for_login(status);
  if (asks_for_login(status) && !token_.empty())
    return {Kind::refused, "the source " + name_ + " lets the standby's tokens expire too soon", status, false, true};
  if (!is_unavailable) return {Kind::refused, refusal_text(name_, status), status, false, asks_for_login(status)};
  return {says(status, api::Error::no_leader) ? Kind::unreachable : Kind::unknown,
          "the source " + name_ + " does not serve: " + printable(status.message), status};
}

// Classifies the reason for which the remote server cancelled a watch. The reason is an error message, possibly
// prefixed with its code. After an error about the auth token, the connection logs in again before the next watch.
Failure Connection::failure_of_watch(const std::string& cancel_reason) {
  const auto is_cause = [&](api::Error error) { return cancel_reason.ends_with(api::error_row(error).message); };
  if (!token_.empty() && std::ranges::any_of(login_errors, is_cause)) {
    wants_login_ = true;
    return {Kind::out_of_step, {}, {}, false, true};
  }
  return {Kind::refused, "the source has cancelled the watch: " + printable(cancel_reason.substr(0, 200))};
}

Failure Connection::malformed_answer() { return failure_of(net::GrpcEnd{{}, "its answer is not one of etcd's API"}); }

net::Awaitable<Answer<bool>> Connection::poll(Call* call, Message* response, base::Duration time) {
  const auto message = co_await call->next(net::now() + time);
  if (!message && !call->end()) co_return false;
  has_answered_ |= message || call->end()->code;
  if (!message) co_return failure_of(call->end());
  response->Clear();
  if (api::parse_message(*message, *response)) co_return true;
  co_return malformed_answer();
}

net::Awaitable<Answer<void>> Connection::read(Call* call, Message* response, base::Instant deadline) {
  const auto has_come = co_await poll(call, response, deadline - net::now());
  if (!has_come) co_return has_come.error();
  if (!*has_come) co_return failure_of(std::nullopt);
  co_return Answer<void>();
}

// After the response has arrived, this waits for the server to end the gRPC call. Dropping the call earlier would
// cancel it, and the server would log a message about that.
net::Awaitable<Answer<std::string>> Connection::read_last(Call* call, Message* response, base::Instant deadline) {
  const base::Instant began = net::now();
  auto message = co_await call->next(deadline);
  patience_->on_wait(net::now() - began);
  has_answered_ |= message || (call->end() && call->end()->code);
  if (!message) co_return failure_of(call->end());
  if (!call->end()) (void)co_await call->next(deadline);
  if (response == nullptr) co_return std::move(*message);
  response->Clear();
  if (!api::parse_message(*message, *response)) co_return malformed_answer();
  co_return std::string();
}

net::Awaitable<Answer<void>> Connection::ask(std::string_view method, const Message* request, Message* response,
                                             base::Instant deadline) {
  const auto call = open(method, *request);
  if (const auto read = co_await read_last(call.get(), response, deadline); !read) co_return read.error();
  co_return Answer<void>();
}

net::Awaitable<Answer<void>> Connection::ask(std::string_view method, const Message* request, Message* response) {
  return ask(method, request, response, soon());
}

net::Awaitable<Answer<void>> Connection::range(const pb::RangeRequest* request, pb::RangeResponse* response,
                                               base::Instant deadline) {
  if (!reads_by_range_) {
    pb::TxnRequest txn;
    *txn.add_success()->mutable_request_range() = *request;
    pb::TxnResponse done;
    auto asked = co_await ask("/etcdserverpb.KV/Txn", &txn, &done, deadline);
    if (asked && done.responses_size() != 1) co_return malformed_answer();
    if (asked) {
      response->Swap(done.mutable_responses(0)->mutable_response_range());
      *response->mutable_header() = done.header();
    }
    if (asked || !says(asked.error().status, api::Error::no_space)) co_return asked;
    reads_by_range_ = true;
  }
  co_return co_await ask("/etcdserverpb.KV/Range", request, response, deadline);
}

net::Awaitable<Answer<Sighting>> Connection::sight(pb::StatusResponse* status, base::Instant deadline) {
  pb::RangeRequest nothing;
  nothing.set_key(std::string(1, '\0'));
  nothing.set_count_only(true);
  pb::RangeResponse read;
  if (auto asked = co_await range(&nothing, &read, deadline); !asked) co_return asked.error();
  Sighting sighting{read.header().cluster_id(), read.header().revision()};
  if (sighting.cluster == 0) co_return failure_of(net::GrpcEnd{{}, "its answer names no cluster"});
  if (status == nullptr) co_return sighting;
  if (auto asked = co_await ask_status(status, std::max(deadline, soon())); !asked) co_return asked.error();
  // Use the Raft index from the Status response only if it comes from the member that reported the revision in `read`.
  // A proxy may have sent the two requests to different members.
  if (status->header().member_id() == read.header().member_id()) sighting.index = status->raftindex();
  co_return sighting;
}

net::Awaitable<Answer<void>> Connection::ask_status(pb::StatusResponse* status, base::Instant deadline) {
  Call::Metadata metadata;
  if (!token_.empty()) metadata.emplace_back("token", token_);
  const std::string request;
  Call call(channel_, "/etcdserverpb.Maintenance/Status", metadata, {&request, 1});
  if (const auto read = co_await read_last(&call, status, deadline); !read) co_return read.error();
  co_return Answer<void>();
}

}  // namespace whitewater::standby
