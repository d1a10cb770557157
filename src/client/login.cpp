#include "client/login.hpp"

#include <mutex>

#include "api/errors.hpp"
#include "api/proto/auth.pb.h"
#include "client/messages.hpp"

namespace whitewater::client {
namespace {

// Protects `kept_token`. It is needed because the `lock` command renews its lease on a second thread.
std::mutex token_mutex;
std::string kept_token;

bool is_refusal(const HttpAnswer& answer, api::Error error) {
  const auto* reply = std::get_if<HttpReply>(&answer);
  return reply != nullptr && reply->error() == error;
}

}  // namespace

std::string last_token() {
  const std::scoped_lock lock(token_mutex);
  return kept_token;
}

std::optional<HttpAnswer> log_in(const Endpoint& endpoint, Request& request, Clock::time_point deadline) {
  if (!endpoint.login) return std::nullopt;
  etcdserverpb::AuthenticateRequest login;
  login.set_name(endpoint.login->user);
  login.set_password(endpoint.login->password.value_or(""));
  auto answer = http_call(endpoint, request_of(reading("/etcdserverpb.Auth/Authenticate"), login), deadline);
  // Report a failed login with may_have_arrived = false, because the caller's actual request has not been sent.
  if (const auto* problem = std::get_if<HttpProblem>(&answer))
    return HttpProblem{false, problem->text, problem->is_explained};
  if (is_refusal(answer, api::Error::auth_not_enabled)) return std::nullopt;
  if (is_refusal(answer, api::Error::authentication_failed)) return answer;
  const HttpReply& reply = std::get<HttpReply>(answer);
  if (reply.status != 200)
    return HttpProblem{false, "no login: " + judge_answer(false, reply.status, reply.body).message, true};
  const auto response = answer_in<etcdserverpb::AuthenticateResponse>(endpoint, reply.body);
  request.token = response ? response->token() : "";
  const std::scoped_lock lock(token_mutex);
  kept_token = request.token;
  return std::nullopt;
}

HttpAnswer call_as_user(const Endpoint& endpoint, Request request, Clock::time_point deadline) {
  if (endpoint.login) request.token = last_token();
  if (!request.token.empty()) {
    auto answer = http_call(endpoint, request, deadline);
    if (!is_refusal(answer, api::Error::invalid_auth_token) && !is_refusal(answer, api::Error::old_auth_revision))
      return answer;
  }
  if (auto refused = log_in(endpoint, request, deadline)) return std::move(*refused);
  return http_call(endpoint, request, deadline);
}

}  // namespace whitewater::client
