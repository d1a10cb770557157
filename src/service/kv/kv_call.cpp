#include "service/kv/kv_call.hpp"

#include <algorithm>

#include "service/kv/range_chunks.hpp"
#include "service/kv/read_pacer.hpp"

namespace whitewater::service {
namespace {

// Records the size of each range in a transaction's response in the read statistics. The request no longer exists at
// this point, so each range is attributed to the common prefix of its first and last key.
void sample_ranges(status::CallSamples& samples, const kv::TxnResponse& txn) {
  for (const kv::ResponseOp& response : txn.responses) {
    const auto* range = std::get_if<kv::RangeResponse>(&response.op);
    if (range == nullptr || range->kvs.empty()) continue;
    const std::string& first = range->kvs.front().key;
    samples.on_answer({first.begin(), std::ranges::mismatch(first, range->kvs.back().key).in1}, pairs_bytes(*range));
  }
}

}  // namespace

void KvCall::begin(Listener& listener) {
  listener_ = &listener;
  advance();
  if (auto* propose = std::get_if<action::Propose>(&action_)) {
    return kv_.host.replica()->begin_write(context_.clock.received, std::move(propose->command), *this);
  }
  if (std::holds_alternative<action::AwaitBarrier>(action_)) return kv_.host.replica()->begin_read_barrier(*this);
  listener.on_ready();
}

void KvCall::on_outcome(WriteOutcome&& written) {
  on_written(std::move(written));
  listener_->on_ready();
}

void KvCall::on_outcome(base::Result<void>&& barrier) {
  context_.clock.confirmed = net::now();
  if (!barrier)
    outcome_.emplace(barrier.error() == base::Errc::cancelled ? not_begun() : api::to_status(barrier.error()));
  advance();
  listener_->on_ready();
}

net::Awaitable<void> KvCall::finish() {
  ReplicaAccess& replica = *kv_.host.replica();
  while (!outcome_) {
    if (auto cold = std::exchange(cold_record_, std::nullopt)) {
      co_await kv_.key_reader.load(std::move(cold->pin), std::vector(1, cold->id));
    } else if (auto* ask = std::get_if<action::AskGuard>(&action_)) {
      go_on_unless(co_await kv_.host.guard().admit(&context_.caller, std::move(ask->need)));
    } else if (const auto* measure = std::get_if<action::MeasureAnswer>(&action_)) {
      go_on_unless(co_await kv_.txns.check_write(&replica, measure->write, flow()));
    } else if (const auto* large = std::get_if<action::AllowLargeRequest>(&action_)) {
      go_on_unless(co_await kv_.host.require(base::Feature::large_entries, large->request_bytes));
    } else if (auto* propose = std::get_if<action::Propose>(&action_)) {
      on_written(co_await replica.write(context_.clock.received, std::move(propose->command), flow()));
    } else if (auto* written = std::get_if<action::ReadAnswer>(&action_)) {
      answer(co_await kv_.txns.finish_write(&replica, std::move(written->unread), written->revision, flow()));
    } else if (const auto* range = std::get_if<action::ReadRange>(&action_)) {
      outcome_.emplace(co_await read_range(&kv_, std::move(*range->request), range->form, &context_));
    } else if (const auto* txn = std::get_if<action::ReadTxn>(&action_)) {
      answer(co_await kv_.txns.read(&replica, std::move(*txn->request), flow()));
    } else if (std::holds_alternative<action::AwaitSource>(action_)) {
      go_on_unless(co_await catch_up_with_source(&kv_.host));
    } else if (const auto* forward = std::get_if<action::Forward>(&action_)) {
      auto forwarded = co_await forward_to_source(&kv_.host, forward->write, flow());
      forwarded ? answer(std::move(*forwarded)) : advance();
    } else {
      // AwaitBarrier cannot occur here, because it is always a read's first action and begin() has handled it.
      WW_ASSERT(std::holds_alternative<action::AwaitSlice>(action_));
      co_await wait_for_read_slice(flow());
      advance();
    }
  }
}

void KvCall::advance() {
  while (!outcome_) {
    action_ = std::visit([](auto& fsm) { return fsm.next(); }, fsm_);
    if (auto* refuse = std::get_if<action::Refuse>(&action_)) {
      outcome_.emplace(std::move(refuse->status));
    } else if (const auto* key = std::get_if<action::TryKey>(&action_)) {
      try_key(*key->request);
    } else {
      return;
    }
  }
}

void KvCall::go_on_unless(std::optional<api::Status> refusal) {
  if (refusal) outcome_.emplace(std::move(*refusal));
  advance();
}

void KvCall::on_written(WriteOutcome&& written) {
  context_.clock.logged = {written.times, written.applied};
  if (auto refused = refusal_in(written)) {
    outcome_.emplace(std::move(*refused));
  } else if (written.unread) {
    action_ = action::ReadAnswer{std::move(written.unread), std::get<kv::Done>(*written.response).header_revision};
  } else {
    answer(*written.response);
  }
}

void KvCall::answer(TxnReader::Outcome&& read) {
  if (read) return answer(*read);
  outcome_.emplace(read.error());
}

void KvCall::answer(kv::CommandResponse& response) {
  const auto answer_with = [this](auto& one) {
    outcome_.emplace(Outcome{{make_header(kv_.host, one.header_revision), std::move(one)}});
  };
  if (auto* put = std::get_if<kv::PutResponse>(&response)) return answer_with(*put);
  if (auto* txn = std::get_if<kv::TxnResponse>(&response)) {
    sample_ranges(kv_.samples, *txn);
    return answer_with(*txn);
  }
  if (auto* erased = std::get_if<kv::DeleteRangeResponse>(&response)) return answer_with(*erased);
  answer_with(std::get<kv::CompactionResponse>(response));
}

// The fast path for a single-key read, which sets `outcome_` if it can answer at once. It handles no problems itself:
// on a lack of memory or an error it just returns, and PairReader repeats the read. PairReader then waits, returns an
// error, or shuts the member down cleanly after a system failure.
void KvCall::try_key(const kv::RangeRequest& request) {
  if (kv_.answers.is_exhausted()) return;
  const kv::Store& store = kv_.host.replica()->store();
  kv::RangeRead read(request, {.total_bytes = bytes_per_turn, .leaves_values = true});
  api::EncodedPairs pairs;
  try {
    if (!store.locate_key(read)) return;
    add_located(pairs, store, read.located());
  } catch (const base::FatalError&) {
    return;
  }
  if (pairs.has_unread()) pairs.read_from(store.pin_uncompacted(), kv::Caching::fill);
  if (store.persisted_records()->is_disk_bound() && pairs.needs_backend()) {
    cold_record_ = ColdRecord{pairs.unread().front(), store.pin(read.revision())};
    return;
  }
  if (pairs.size_bytes() > uncounted_answer_bytes && !memory_.try_hold(pairs.size_bytes())) return;
  kv_.samples.on_answer(request.key, pairs.size_bytes());
  const kv::RangeResponse summary = read.summary();
  std::string end;
  api::append_range_end(summary, end);
  pairs.append(end);
  outcome_.emplace(Outcome{{make_header(kv_.host, summary.header_revision), std::move(pairs)}});
}

// Returns true if this member can refuse the request and rely on the client to retry it at another member. Clients do
// that only for Range and for a read-only Txn, not for streams, locks or elections.
//
// A request that requires a leader ("hasleader") is excluded. Its retry might reach a member without a leader, which
// would fail the request at once.
bool KvCall::is_repeated() const {
  const auto* read = std::get_if<ReadFsm>(&fsm_);
  return read != nullptr && read->is_unary_call() && context_.caller.repeats_calls && !context_.requires_leader;
}

Prefetch KvCall::prefetch() const {
  const auto* read = std::get_if<ReadFsm>(&fsm_);
  return {read != nullptr ? read->single_key() : std::string_view(), !context_.is_remote};
}

}  // namespace whitewater::service
