#include "client/call.hpp"

#include <utility>
#include <variant>

#include "api/errors.hpp"
#include "client/login.hpp"
#include "status/member_table.hpp"

namespace whitewater::client {
namespace {

bool is_anonymous(const HttpReply& reply) {
  return reply.status == 400 &&
         reply.body.find(api::error_row(api::Error::user_name_empty).message) != std::string::npos;
}

// What may pass is asked of the next endpoint.
Outcome judge(const std::string& place, const Request& request, HttpAnswer answer) {
  if (const auto* failure = std::get_if<HttpProblem>(&answer)) {
    const bool is_unknown = request.is_write && failure->may_have_arrived;
    return {is_unknown ? Fate::unknown : Fate::unreachable, "", place + ": " + failure->text, !is_unknown,
            failure->is_explained};
  }
  auto& reply = std::get<HttpReply>(answer);
  ServerAnswer judged = judge_answer(request.is_write, reply.status, reply.body);
  if (is_anonymous(reply)) judged.message += "; where auth is enabled, a command needs --user";
  if (judged.meaning == AnswerMeaning::success) return {Fate::done, std::move(reply.body)};
  return {judged.meaning == AnswerMeaning::outcome_unknown ? Fate::unknown : Fate::refused, "",
          place + ": " + judged.message, judged.meaning == AnswerMeaning::try_another};
}

}  // namespace

Outcome call(const Target& target, const Request& request, Clock::time_point deadline) {
  Outcome all{Fate::unreachable, "", "", true, true};
  for (const Endpoint& endpoint : target.endpoints) {
    Outcome one = judge(describe(endpoint), request, call_as_user(endpoint, request, deadline));
    if (!one.may_pass) return one;
    if (one.fate != Fate::unreachable) all.fate = one.fate;
    all.problem.append(all.problem.empty() ? "" : "; ").append(one.problem);
    all.is_explained = all.is_explained && one.is_explained;
    if (Clock::now() >= deadline) break;
  }
  return all;
}

Outcome call_beside(const Target& target, const Request& request, Clock::time_point deadline) {
  Outcome row = call(target, {std::string(status::own_row_target)}, deadline);
  if (row.fate == Fate::unreachable) return row;
  const auto members = status::parse_member_table(row.body);
  if (members && members->size() == 1) {
    const status::MemberRow& member = members->front();
    Request as_user = request;
    as_user.token = last_token();
    auto answer = http_call_beside(base::NodeId(member.id), as_user, deadline);
    const auto* failure = std::get_if<HttpProblem>(&answer);
    const bool is_elsewhere = failure != nullptr && !failure->may_have_arrived;
    // That socket has no TLS, so a certificate or the members' secret proves nothing there.
    const bool lacks_user = failure == nullptr && is_anonymous(std::get<HttpReply>(answer));
    if (!is_elsewhere && !lacks_user) return judge(member.name, request, std::move(answer));
  }
  return call(target, request, deadline);
}

}  // namespace whitewater::client
