#include "cluster/lease_questions.hpp"

#include <span>

#include "kv/command_codec.hpp"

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

net::Awaitable<base::Result<std::int64_t>> LeaseQuestions::remaining_seconds(std::int64_t lease, base::Duration limit) {
  const LeaseAnswer answer = co_await ask_leader({.step = LeaseStep::remaining, .lease = lease}, limit);
  if (answer.refusal != Errc{}) co_return answer.refusal;
  co_return answer.seconds;
}

net::Awaitable<LeaseAnswer> LeaseQuestions::ask_leader(LeaseQuestion question, base::Duration limit) {
  co_return lease_answer_of(co_await rpc_.call_leader(rpc::lease, &replica_.node(), encode(question),
                                                      net::now() + limit, is_worth_asking_again));
}

net::Awaitable<base::Result<std::vector<std::int64_t>>> LeaseQuestions::renew(std::vector<std::int64_t> leases) {
  std::vector<std::int64_t> ttl_seconds;
  while (ttl_seconds.size() < leases.size()) {
    const auto rest = std::span(leases).subspan(ttl_seconds.size());
    const auto part = rest.first(std::min(rest.size(), renewal_leases_max));
    std::string request = encode(Renewal{{part.begin(), part.end()}});
    const rpc::Answer bytes = co_await rpc_.call_leader(rpc::renewal, &replica_.node(), std::move(request));
    const auto answer = bytes ? decode_renewal_answer(*bytes) : bytes.error();
    if (!answer) co_return answer.error();
    if (answer->refusal != Errc{}) co_return answer->refusal;
    if (answer->ttl_seconds.size() != part.size()) co_return Errc::malformed;
    ttl_seconds.insert(ttl_seconds.end(), answer->ttl_seconds.begin(), answer->ttl_seconds.end());
  }
  co_return ttl_seconds;
}

net::Awaitable<RenewalAnswer> LeaseQuestions::renew_as_leader(Renewal renewal) {
  if (!replica_.replica().is_leader()) co_return RenewalAnswer{Errc::not_leader};
  // No command of leases may enter the log of a cluster that does not use them.
  if (replica_.store().level() < kv::level_leases) co_return RenewalAnswer{Errc::not_found};
  service::WriteOutcome written =
      co_await replica_.write(net::now(), kv::encode_command(kv::RenewLeases{std::move(renewal.leases)}));
  if (!written.response) co_return RenewalAnswer{base::errc_of(written.response.error())};
  auto* renewed = std::get_if<kv::LeaseResponse>(&*written.response);
  if (renewed == nullptr) co_return RenewalAnswer{Errc::not_found};
  co_return RenewalAnswer{.ttl_seconds = std::move(renewed->ttl_seconds)};
}

net::Awaitable<std::string> LeaseQuestions::answer(rpc::Request request) {
  if (auto renewal = decode_renewal(request.bytes)) co_return encode(co_await renew_as_leader(std::move(*renewal)));
  const auto question = decode_lease_question(request.bytes);
  if (!question) co_return std::string();
  co_return encode(co_await answer_as_leader(*question));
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
  co_return co_await features_.enable(base::Feature::leases);
}

}  // namespace whitewater::cluster
