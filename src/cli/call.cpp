#include "cli/call.hpp"

#include <utility>
#include <variant>

#include "api/errors.hpp"
#include "base/ids.hpp"
#include "cli/login.hpp"
#include "status/member_table.hpp"

namespace whitewater::cli {
namespace {

struct Judged {
  CallOutcome outcome;
  bool is_final = true;  // false: another endpoint may be asked for the same
};

bool is_anonymous(const HttpReply& reply) {
  return reply.status == 400 &&
         reply.body.find(api::error_row(api::Error::user_name_empty).message) != std::string::npos;
}

Judged judge(const std::string& place, const CliRequest& request, std::variant<HttpReply, HttpProblem> answer) {
  if (const auto* failure = std::get_if<HttpProblem>(&answer)) {
    const bool is_unknown = request.is_write && failure->may_have_arrived;
    return {{is_unknown ? CliExit::outcome_unknown : CliExit::unreachable, "", place + ": " + failure->text, false,
             failure->is_explained},
            is_unknown};
  }
  auto& reply = std::get<HttpReply>(answer);
  ServerAnswer judged = judge_answer(request.is_write, reply.status, reply.body);
  if (is_anonymous(reply)) judged.message += "; where auth is enabled, a command needs --user";
  if (judged.meaning == AnswerMeaning::success) return {{CliExit::ok, std::move(reply.body), ""}};
  const bool is_unknown = judged.meaning == AnswerMeaning::outcome_unknown;
  return {{is_unknown ? CliExit::outcome_unknown : CliExit::refused, "", place + ": " + judged.message},
          is_unknown || judged.meaning == AnswerMeaning::refused};
}

}  // namespace

std::string advice_on_silence(const CallOutcome& outcome) {
  if (outcome.exit != CliExit::unreachable || outcome.is_explained) return {};
  return "\n  Is a member running there? --endpoints or WHITEWATER_ENDPOINTS names others.";
}

CallOutcome call_endpoints(const CliCommand& command, const CliRequest& request, CliClock::time_point deadline) {
  CallOutcome outcome{CliExit::unreachable, "", "", true, true};
  for (const CliEndpoint& endpoint : command.endpoints) {
    Judged judged = judge(describe(endpoint), request, call_as_user(endpoint, request, deadline));
    if (judged.is_final) return std::move(judged.outcome);
    if (judged.outcome.exit != CliExit::unreachable) outcome.exit = judged.outcome.exit;
    outcome.problem.append(outcome.problem.empty() ? "" : "; ").append(judged.outcome.problem);
    outcome.is_explained = outcome.is_explained && judged.outcome.is_explained;
    if (CliClock::now() >= deadline) break;
  }
  return outcome;
}

CallOutcome call_beside(const CliCommand& command, const CliRequest& request, CliClock::time_point deadline) {
  CallOutcome row = call_endpoints(command, {std::string(status::own_row_target), "", false}, deadline);
  if (row.exit == CliExit::unreachable) return row;
  const auto members = status::parse_member_table(row.body);
  if (members && members->size() == 1) {
    const status::MemberRow& member = members->front();
    CliRequest as_user = request;
    as_user.token = last_token();
    auto answer = http_call_beside(base::to_hex(member.id), as_user, deadline);
    const auto* failure = std::get_if<HttpProblem>(&answer);
    const bool is_elsewhere = failure != nullptr && !failure->may_have_arrived;
    // That socket has no TLS, so a certificate or the members' secret proves nothing there.
    const bool lacks_user = failure == nullptr && is_anonymous(std::get<HttpReply>(answer));
    if (!is_elsewhere && !lacks_user) return judge(member.name, request, std::move(answer)).outcome;
  }
  return call_endpoints(command, request, deadline);
}

}  // namespace whitewater::cli
