#include "cli/increment_source.hpp"

#include "api/errors.hpp"
#include "api/restore_state.hpp"
#include "base/json_fields.hpp"
#include "cli/long_work.hpp"
#include "client/login.hpp"

namespace whitewater::cli {
namespace {

// When a member no longer has the changes that the backup requests, each endpoint is tried this many times before the
// changes count as lost. A member forgets its recent lease and auth changes when it restarts, but other members may
// still have them. One try per endpoint is not enough, because an endpoint may be a load balancer in front of several
// members.
constexpr std::size_t gap_rounds = 4;

}  // namespace

IncrementSource::Answer IncrementSource::ask_member(const client::Endpoint& endpoint,
                                                    const backup::Question& question) const {
  auto answer = call_as_user(endpoint, {std::string(api::changes_path), encode(question)}, client_.deadline());
  if (const auto* problem = std::get_if<client::HttpProblem>(&answer)) return Failure{problem->text};
  auto& reply = std::get<client::HttpReply>(answer);
  if (reply.status == 200) return std::move(reply.body);
  if (reply.status == 404)
    return Failure{"it gives no increments: it is an etcd or an earlier version, or serves no JSON", true};
  const client::ServerAnswer judged = client::judge_answer(false, reply.status, reply.body);
  const std::uint64_t code = base::number_of(client::object_in(reply.body), "code");
  if (code == static_cast<std::uint64_t>(api::GrpcCode::out_of_range)) return backup::Gap{judged.message};
  return Failure{judged.message, judged.meaning == client::AnswerMeaning::refused};
}

IncrementSource::Answer IncrementSource::ask(const backup::Question& question) {
  const std::size_t count = client_.endpoints.size();
  Failure all{"", true};
  std::optional<backup::Gap> gap;
  for (std::size_t asked = 0; asked < (gap ? gap_rounds * count : count) && !is_stopped(); ++asked) {
    const client::Endpoint& endpoint = client_.endpoints[current_];
    Answer answer = ask_member(endpoint, question);
    if (std::holds_alternative<std::string>(answer)) return answer;
    if (auto* found = std::get_if<backup::Gap>(&answer)) gap = std::move(*found);
    if (const auto* failure = std::get_if<Failure>(&answer)) {
      all.text += (all.text.empty() ? "" : "; ") + describe(endpoint) + ": " + failure->text;
      all.is_refusal = all.is_refusal && failure->is_refusal;
    }
    current_ = (current_ + 1) % count;
  }
  check_not_stopped();
  return gap ? Answer(std::move(*gap)) : Answer(std::move(all));
}

}  // namespace whitewater::cli
