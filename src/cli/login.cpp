#include "cli/login.hpp"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <mutex>

#include "api/errors.hpp"
#include "base/json_fields.hpp"
#include "cli/api_json.hpp"
#include "cli/input.hpp"
#include "cli/tls.hpp"

namespace whitewater::cli {
namespace {

// A lock renews its lease on another thread.
std::mutex token_mutex;
std::string kept_token;

bool is_refusal(const std::variant<HttpReply, HttpProblem>& answer, api::Error error) {
  const auto* reply = std::get_if<HttpReply>(&answer);
  return reply != nullptr && reply->status != 200 &&
         reply->body.find(api::error_row(error).message) != std::string::npos;
}

std::optional<std::string> read_password(CliCommand& command) {
  std::optional<Login> login = command.endpoints.front().login;
  if (!login || login->password) return std::nullopt;
  options::SecretReader reader;
  login->password =
      login->password_file.empty() ? ask_hidden("Password: ") : reader.read_password(login->password_file);
  if (!reader.problem().empty()) return "--password-file: " + reader.problem();
  if (!login->password)
    return "--user needs a password, and there is no terminal to ask: --password-file or WHITEWATER_PASSWORD";
  for (CliEndpoint& endpoint : command.endpoints) endpoint.login = login;
  return std::nullopt;
}

}  // namespace

// The endpoints with TLS share their settings.
std::optional<std::string> prepare_client(CliCommand& command) {
  const auto with_tls =
      std::ranges::find_if(command.endpoints, [](const auto& endpoint) { return endpoint.tls.has_value(); });
  const auto problem = with_tls != command.endpoints.end() ? check_tls_files(*with_tls->tls) : std::nullopt;
  return problem ? problem : read_password(command);
}

std::string last_token() {
  const std::scoped_lock lock(token_mutex);
  return kept_token;
}

std::optional<std::variant<HttpReply, HttpProblem>> log_in(const CliEndpoint& endpoint, CliRequest& request,
                                                           CliClock::time_point deadline) {
  if (!endpoint.login) return std::nullopt;
  const boost::json::object body{{"name", endpoint.login->user}, {"password", endpoint.login->password.value_or("")}};
  auto answer = http_call(endpoint, {"/v3/auth/authenticate", serialize(body), false}, deadline);
  // Whatever became of the login, the request itself was not sent.
  if (const auto* problem = std::get_if<HttpProblem>(&answer))
    return HttpProblem{false, problem->text, problem->is_explained};
  if (is_refusal(answer, api::Error::auth_not_enabled)) return std::nullopt;
  if (is_refusal(answer, api::Error::authentication_failed)) return answer;
  const HttpReply& reply = std::get<HttpReply>(answer);
  if (reply.status != 200)
    return HttpProblem{false, "no login: " + judge_answer(false, reply.status, reply.body).message, true};
  request.token = base::text_of(parse_json_object(reply.body).value_or(boost::json::object()), "token");
  const std::scoped_lock lock(token_mutex);
  kept_token = request.token;
  return std::nullopt;
}

std::variant<HttpReply, HttpProblem> call_as_user(const CliEndpoint& endpoint, CliRequest request,
                                                  CliClock::time_point deadline) {
  if (endpoint.login) request.token = last_token();
  if (!request.token.empty()) {
    auto answer = http_call(endpoint, request, deadline);
    if (!is_refusal(answer, api::Error::invalid_auth_token) && !is_refusal(answer, api::Error::old_auth_revision))
      return answer;
  }
  if (auto refused = log_in(endpoint, request, deadline)) return std::move(*refused);
  return http_call(endpoint, request, deadline);
}

}  // namespace whitewater::cli
