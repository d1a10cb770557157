#include "cluster/lease_questions.hpp"

namespace whitewater::cluster {
namespace {

using base::Errc;

constexpr base::Duration lease_question_pause = base::milliseconds(50);

LeaseAnswer refuse(boost::system::error_code error) {
  const bool is_own = error.category() == base::error_category();
  return {.refusal = is_own ? static_cast<Errc>(error.value()) : Errc::connection_lost};
}

bool is_worth_asking_again(Errc refusal) {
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
  const base::Instant give_up = net::now() + limit;
  while (true) {
    const base::NodeId leader = replica_.node().leader();
    LeaseAnswer answer{.refusal = Errc::no_leader};
    if (leader == self_) {
      answer = co_await answer_as_leader(question);
    } else if (!leader.is_zero()) {
      answer = co_await ask(leader, question);
    }
    if (!is_worth_asking_again(answer.refusal) || net::now() >= give_up) co_return answer;
    co_await net::sleep_for(lease_question_pause);
  }
}

net::Awaitable<LeaseAnswer> LeaseQuestions::ask(base::NodeId leader, LeaseQuestion question) {
  const core::Member* member = replica_.node().configuration().find(leader);
  if (member == nullptr) co_return LeaseAnswer{.refusal = Errc::no_leader};
  const std::uint16_t version = peers_.version_of(leader);
  if (version == 0) co_return LeaseAnswer{.refusal = Errc::connection_lost};
  // The leader is among the missing. This member may not have met all the others, but the leader cannot tell.
  if (version < net::protocol_version_leases) {
    co_return LeaseAnswer{.refusal = Errc::unsupported_version, .missing = missing_members()};
  }
  auto endpoints = co_await peers_.resolve(*member);
  if (!endpoints) co_return refuse(endpoints.error());
  const auto payload = co_await transport_.exchange_at(std::move(*endpoints), leader, encode(question));
  if (!payload) co_return refuse(payload.error());
  auto answer = decode_lease_answer(*payload);
  if (!answer) co_return LeaseAnswer{.refusal = Errc::connection_lost};
  co_return std::move(*answer);
}

net::Awaitable<LeaseAnswer> LeaseQuestions::answer(net::PeerInfo from, base::ClusterId cluster,
                                                   LeaseQuestion question) {
  if (from.cluster != cluster || !replica_.node().configuration().contains(from.node)) {
    co_return LeaseAnswer{.refusal = Errc::wrong_cluster};
  }
  co_return co_await answer_as_leader(question);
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
