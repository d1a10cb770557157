#include "standby/loop/proposer.hpp"

#include "kv/command_codec.hpp"

namespace whitewater::standby {
namespace {

// The limits on the number and the total size of the Raft proposals that a standby's leader has in flight. The replica
// has its own limits, beyond which it rejects proposals as "too many requests". These values stay below those limits
// even with the smallest memory setting.
constexpr std::size_t proposals_under_way_max = 2048;
constexpr std::size_t proposal_bytes_under_way_max = 2UL << 20;
// A standby copies each write of another cluster into its own Raft log. The log entry can be up to this many bytes
// larger than the client's original request.
constexpr std::size_t step_overhead_bytes = 128;
constexpr base::Duration room_patience = base::seconds(60);
constexpr base::Duration room_pause = base::milliseconds(20);

Failure own_log_failure(const std::string& why) {
  return {Failure::Kind::local, "the standby's own log does not take an entry: " + why};
}

}  // namespace

net::Awaitable<Answer<void>> Proposer::add(std::string command) {
  if (command.size() > kv::ordinary_command_bytes_max) {
    if (const auto refused =
            co_await context_.features.require(base::Feature::large_entries, command.size() - step_overhead_bytes)) {
      co_return Failure{Failure::Kind::local, "the source has a key and value of " + std::to_string(command.size()) +
                                                  " bytes. Give every member of the standby the source's "
                                                  "--max-request-bytes (" +
                                                  refused->message + ")"};
    }
  }
  while (!pending_.empty() && (pending_.front().outcome->is_there() || pending_.size() == proposals_under_way_max ||
                               pending_bytes_ + command.size() > proposal_bytes_under_way_max)) {
    if (auto finished = co_await finish_oldest(); !finished) co_return finished;
  }
  pending_bytes_ += command.size();
  pending_.push_back(
      {std::make_unique<service::Awaited<service::WriteOutcome>>(context_.link.tasks.executor()), command.size()});
  context_.replica.begin_write_as_leader(term_, std::move(command), *pending_.back().outcome);
  co_return Answer<void>();
}

net::Awaitable<Answer<void>> Proposer::finish_oldest() {
  const service::WriteOutcome outcome = co_await pending_.front().outcome->take();
  WW_ASSERT(pending_bytes_ >= pending_.front().size_bytes);
  pending_bytes_ -= pending_.front().size_bytes;
  pending_.pop_front();
  has_lacked_room_ = !outcome.response && outcome.response.error() == base::Errc::too_many_requests;
  if (!outcome.response) co_return own_log_failure(outcome.response.error().message());
  const auto* refused = std::get_if<kv::ErrorCode>(&*outcome.response);
  if (refused == nullptr) co_return Answer<void>();
  has_met_contradiction_ = *refused == kv::ErrorCode::contradicts_keys;
  if (*refused != kv::ErrorCode::malformed_command)
    co_return Failure{Failure::Kind::out_of_step, api::to_status(*refused).message};
  co_return Failure{Failure::Kind::local,
                    "the source has a change that the standby cannot hold, such as a key of 2 MiB or more"};
}

net::Awaitable<Answer<void>> Proposer::finish() {
  while (!pending_.empty()) {
    if (auto finished = co_await finish_oldest(); !finished) co_return finished;
  }
  co_return Answer<void>();
}

net::Awaitable<Answer<void>> Proposer::propose(std::string command) {
  for (const base::Instant give_up = net::now() + room_patience;; co_await net::sleep_for(room_pause)) {
    Answer<void> answer = co_await add(command);
    if (answer) answer = co_await finish();
    if (answer || !has_lacked_room_ || net::now() >= give_up) co_return answer;
  }
}

// Proposes a no-op and waits for it. Entries are applied in order, so every earlier proposal has then been applied or
// never will be. The no-op is an empty transaction, which every version can decode, and it does not matter if the store
// refuses it.
net::Awaitable<Answer<void>> settle(const MemberContext* context, base::Term term) {
  Proposer proposer(*context, term);
  auto answer = co_await proposer.propose(kv::encode_command(kv::TxnRequest{}));
  co_return answer || answer.error().kind == Failure::Kind::out_of_step ? Answer<void>() : answer;
}

}  // namespace whitewater::standby
