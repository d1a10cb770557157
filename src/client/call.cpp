#include "client/call.hpp"

#include <optional>
#include <utility>
#include <variant>

#include "api/errors.hpp"
#include "client/login.hpp"
#include "status/door.hpp"
#include "status/member_table.hpp"

namespace whitewater::client {
namespace {

bool is_anonymous(const HttpReply& reply) { return reply.error() == api::Error::user_name_empty; }

bool is_success(const HttpAnswer& answer) {
  const auto* reply = std::get_if<HttpReply>(&answer);
  return reply != nullptr && reply->status == 200;
}

// Parses a member's description of its local Unix socket. Returns nullopt if the request failed, as it does for a
// member of an earlier version.
std::optional<status::Door> door_in(const HttpAnswer& answer) {
  return is_success(answer) ? status::parse_door(std::get<HttpReply>(answer).body) : std::nullopt;
}

// Reads `path` through the member's local Unix socket, for use while the member cannot process logins. Returns nullopt
// if the member does accept logins, runs on another machine, or runs as another user.
std::optional<HttpAnswer> ask_without_login(const Endpoint& endpoint, const std::string& path,
                                            Clock::time_point deadline) {
  HttpAnswer told = http_call(endpoint, {std::string(status::door_path)}, deadline);
  if (const auto* problem = std::get_if<HttpProblem>(&told); problem != nullptr && !problem->may_have_arrived)
    return told;
  const auto door = door_in(told);
  if (!door || door->takes_logins) return std::nullopt;
  HttpAnswer answer = http_call_beside(door->member, {path}, deadline);
  if (!is_success(answer)) return std::nullopt;
  return answer;
}

HttpAnswer ask_endpoint(const Endpoint& endpoint, const Request& request, Clock::time_point deadline) {
  if (request.path_beside.empty()) return call_as_user(endpoint, request, deadline);
  // Try the local socket first, because on a member without a leader a login would block until the deadline.
  if (endpoint.login) {
    auto beside = ask_without_login(endpoint, request.path_beside, deadline);
    return beside ? std::move(*beside) : call_as_user(endpoint, request, deadline);
  }
  HttpAnswer answer = call_as_user(endpoint, request, deadline);
  const auto* reply = std::get_if<HttpReply>(&answer);
  // Fall back to the member's Unix socket in two cases: the request was rejected as unauthenticated, or the member
  // returned 503 because it has not caught up enough to check permissions. While a member cannot process logins, that
  // socket serves status requests without one.
  if (reply == nullptr || (!is_anonymous(*reply) && reply->status != 503)) return answer;
  auto beside = ask_without_login(endpoint, request.path_beside, deadline);
  return beside && is_success(*beside) ? std::move(*beside) : std::move(answer);
}

// Converts one endpoint's response into an Outcome. If the outcome is retryable, the caller tries the next endpoint.
Outcome judge(const std::string& place, const Request& request, HttpAnswer answer) {
  if (const auto* failure = std::get_if<HttpProblem>(&answer)) {
    const bool is_unknown = request.is_write && failure->may_have_arrived;
    return {is_unknown ? Fate::unknown : Fate::unreachable, "", place + ": " + failure->text, !is_unknown,
            failure->is_explained};
  }
  auto& reply = std::get<HttpReply>(answer);
  ServerAnswer judged = judge_answer(request.is_write, reply.status, reply.body);
  if (judged.error == api::Error::user_name_empty) judged.message += "; where auth is enabled, a command needs --user";
  if (judged.meaning == AnswerMeaning::success) return {Fate::done, std::move(reply.body)};
  return {judged.meaning == AnswerMeaning::outcome_unknown ? Fate::unknown : Fate::refused,
          "",
          place + ": " + judged.message,
          judged.meaning == AnswerMeaning::try_another,
          false,
          judged.error,
          judged.is_unknown_path};
}

}  // namespace

Outcome call(const Target& target, const Request& request, Clock::time_point deadline) {
  Outcome all{Fate::unreachable, "", "", true, true};
  for (const Endpoint& endpoint : target.endpoints) {
    Outcome one = judge(describe(endpoint), request, ask_endpoint(endpoint, request, deadline));
    if (!one.is_retryable) return one;
    if (one.fate != Fate::unreachable) all.fate = one.fate;
    all.problem.append(all.problem.empty() ? "" : "; ").append(one.problem);
    all.error = one.error;
    all.is_explained = all.is_explained && one.is_explained;
    if (Clock::now() >= deadline) break;
  }
  return all;
}

Outcome call_in_either_protocol(Endpoint& endpoint, const Request& request, Clock::time_point deadline) {
  const auto is_from_api = [](const Outcome& outcome) {
    return outcome.is_done() || outcome.problem.find("etcdserver: ") != std::string::npos;
  };
  Outcome as_json = call({{endpoint}}, request, deadline);
  if (is_from_api(as_json) || Clock::now() >= deadline) return as_json;
  endpoint.speaks_grpc = true;
  Outcome by_grpc = call({{endpoint}}, request, deadline);
  endpoint.speaks_grpc = is_from_api(by_grpc);
  return endpoint.speaks_grpc ? std::move(by_grpc) : std::move(as_json);
}

Outcome call_beside(const Target& target, const Request& request, Clock::time_point deadline) {
  Outcome row = call(target, {std::string(status::own_row_target)}, deadline);
  if (row.fate == Fate::unreachable) return row;
  Request over_network = request;
  const auto members = status::parse_member_table(row.body);
  if (members && members->size() == 1) {
    const status::MemberRow& member = members->front();
    Request as_user = request;
    as_user.token = last_token();
    auto answer = http_call_beside(base::NodeId(member.id), as_user, deadline);
    const auto* failure = std::get_if<HttpProblem>(&answer);
    const bool is_elsewhere = failure != nullptr && !failure->may_have_arrived;
    // The member's Unix socket has no TLS, so credentials that are presented in the TLS handshake do not work there. A
    // caller that relies on a certificate or on --peer-secret-file is rejected as anonymous.
    const bool lacks_user = failure == nullptr && is_anonymous(std::get<HttpReply>(answer));
    if (!is_elsewhere && !lacks_user) return judge(member.name, request, std::move(answer));
    if (lacks_user && target.endpoints.front().tls) {
      const auto door = door_in(http_call_beside(base::NodeId(member.id), {std::string(status::door_path)}, deadline));
      if (door) over_network.path += "&pass=" + door->pass;
    }
  }
  return call(target, over_network, deadline);
}

}  // namespace whitewater::client
