#include "cluster/lease_questions.hpp"

namespace whitewater::cluster {
namespace {

using base::Errc;

LeaseAnswer refuse(boost::system::error_code error) { return {.refusal = base::errc_of(error)}; }

LeaseAnswer lease_answer_of(const rpc::Answer& answer) {
  if (!answer) return refuse(answer.error());
  return decode_lease_answer(*answer) | refuse(Errc::connection_lost);
}

bool is_worth_asking_again(const rpc::Answer& answer) {
  const Errc refusal = lease_answer_of(answer).refusal;
  return refusal == Errc::no_leader || refusal == Errc::not_leader || refusal == Errc::connection_lost ||
         refusal == Errc::timed_out || refusal == Errc::dropped;
}

}  // namespace

net::Awaitable<boost::system::result<void, api::Status>> LeaseQuestions::enable(std::string_view feature,
                                                                                base::Duration limit) {
  const LeaseAnswer answer = co_await ask_leader({.step = LeaseStep::enable}, limit);
  if (!answer.missing.empty()) {
    co_return api::Status{api::GrpcCode::failed_precondition,
                          "etcdserver: " + std::string(feature) +
                              " can be used once every member knows them; still missing: " + answer.missing};
  }
  if (answer.refusal != Errc{}) co_return api::to_status(answer.refusal);
  // The leader has applied it, this member perhaps not.
  const auto barrier = co_await replica_.read_barrier();
  if (!barrier) co_return api::to_status(barrier.error());
  co_return boost::system::result<void, api::Status>();
}

net::Awaitable<base::Result<std::int64_t>> LeaseQuestions::remaining_seconds(std::int64_t lease, base::Duration limit) {
  const LeaseAnswer answer = co_await ask_leader({.step = LeaseStep::remaining, .lease = lease}, limit);
  if (answer.refusal != Errc{}) co_return answer.refusal;
  co_return answer.seconds;
}

net::Awaitable<LeaseAnswer> LeaseQuestions::ask_leader(LeaseQuestion question, base::Duration limit) {
  LeaseAnswer answer = lease_answer_of(co_await rpc_.call_leader(rpc::lease, &replica_.node(), encode(question),
                                                                 net::now() + limit, is_worth_asking_again));
  // The leader is among the missing. This member may not have met all the others, but the leader cannot tell.
  if (answer.refusal == Errc::unsupported_version && answer.missing.empty()) answer.missing = missing_members();
  co_return answer;
}

net::Awaitable<std::string> LeaseQuestions::answer(rpc::Request request) {
  const auto question = decode_lease_question(request.bytes);
  if (!question) co_return std::string();
  co_return encode(co_await answer_as_leader(*question));
}

std::string LeaseQuestions::missing_members() const {
  std::string names;
  for (const core::Member& member : replica_.node().configuration().members()) {
    if (member.id == self_ || peers_.last_version_of(member.id) >= net::protocol_version_leases) continue;
    names += (names.empty() ? "" : ", ") + member.name;
  }
  return names;
}

net::Awaitable<LeaseAnswer> LeaseQuestions::answer_as_leader(LeaseQuestion question) {
  if (!replica_.replica().is_leader()) co_return LeaseAnswer{.refusal = Errc::not_leader};
  if (question.step == LeaseStep::remaining) {
    // The asking member may have applied a grant or a renewal before this one (docs/decisions/0023).
    if (const auto barrier = co_await replica_.read_barrier(); !barrier) co_return refuse(barrier.error());
    if (!replica_.replica().is_leader()) co_return LeaseAnswer{.refusal = Errc::not_leader};
    if (!replica_.has_lease(question.lease)) co_return LeaseAnswer{.refusal = Errc::not_found};
    co_return LeaseAnswer{
        .seconds = replica_.fsm().lessor().remaining_seconds(replica_.replica().store().leases(), question.lease)};
  }
  if (replica_.uses_leases()) co_return LeaseAnswer{};
  if (std::string missing = missing_members(); !missing.empty()) {
    co_return LeaseAnswer{.refusal = Errc::unsupported_version, .missing = std::move(missing)};
  }
  // Nothing is awaited between the look at the members and the proposal.
  const auto raised = co_await replica_.use_leases();
  co_return raised ? LeaseAnswer{} : refuse(raised.error());
}

}  // namespace whitewater::cluster
