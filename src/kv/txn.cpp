#include "kv/txn.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "base/assert.hpp"
#include "kv/store.hpp"

namespace whitewater::kv {
namespace {

// The fixed WorkBudget cost of a compare or an operation, each of which starts with a search of the index tree.
constexpr std::size_t operation_units = 8;

// Checks the revision of a range inside a transaction. Unlike in a plain range request, a negative revision is taken
// literally and does not mean "current".
std::optional<ErrorCode> check_range(const RangeRequest& range, const ReadView& view) {
  if (range.revision == 0) return std::nullopt;
  if (range.revision > view.current()) return ErrorCode::future_revision;
  if (range.revision < view.compacted()) return ErrorCode::compacted;
  return std::nullopt;
}

bool wants_pairs(const RequestOp& operation) {
  if (const auto* put = std::get_if<PutRequest>(&operation.op)) return put->prev_kv;
  if (const auto* erase = std::get_if<DeleteRangeRequest>(&operation.op)) return erase->prev_kv;
  return true;
}

// Returns the oldest revision that either branch of the transaction may read.
Revision oldest_revision(const TxnRequest& request, const ReadView& view) {
  Revision oldest = view.current();
  for (const auto* branch : {&request.success, &request.failure}) {
    for (const RequestOp& operation : *branch) {
      const auto* range = std::get_if<RangeRequest>(&operation.op);
      const auto* nested = std::get_if<TxnRequest>(&operation.op);
      if (range != nullptr && range->revision > 0) oldest = std::min(oldest, range->revision);
      if (nested != nullptr) oldest = std::min(oldest, oldest_revision(*nested, view));
    }
  }
  return std::max(oldest, view.compacted());
}

}  // namespace

Txn::Txn(Command command, const ReadView& before, std::shared_ptr<HeldRevisions> held, StoreCounters& counters)
    : is_single_operation_(!std::holds_alternative<TxnRequest>(command)),
      before_(before),
      held_(std::move(held)),
      counters_(counters) {
  if (auto* put = std::get_if<PutRequest>(&command)) {
    request_.success.push_back({std::move(*put)});
  } else if (auto* erase = std::get_if<DeleteRangeRequest>(&command)) {
    request_.success.push_back({std::move(*erase)});
  } else {
    request_ = std::get<TxnRequest>(std::move(command));
  }
  response_.header_revision = before_.current();
  branches_.push_back({&request_, &response_});
}

bool Txn::decide_some(const WriteTxn* writer, WorkBudget& budget) {
  if (branches_.empty()) return true;
  while (!branches_.empty() && !refusal_) {
    Branch& branch = branches_.back();
    if (branch.operations != nullptr && branch.response->responses.size() == branch.operations->size()) {
      branches_.pop_back();
      continue;
    }
    if (budget.is_spent()) return false;
    if (branch.operations == nullptr) {
      compare_some(branch, budget);
    } else {
      add_operation(branch, writer, budget);
    }
    budget.spend(operation_units);
  }
  // A put with ignore_value or ignore_lease fails if the same transaction has deleted its key. Any other error takes
  // precedence, as in etcd, which finds this one only after all its other checks.
  if (!refusal_ && keeps_deleted_key_) refusal_ = ErrorCode::key_not_found;
  if (refusal_) steps_.clear();
  if (!refusal_ && !is_single_operation_) ++counters_.txns;
  for (const Step& step : steps_) counters_.ranges += std::holds_alternative<RangeRequest>(step.request->op) ? 1 : 0;
  return true;
}

void Txn::compare_some(Branch& branch, WorkBudget& budget) {
  const std::vector<Compare>& compares = branch.request->compare;
  if (!compares.empty()) {
    const Compare& compare = compares[branch.compares_held];
    if (!comparing_) comparing_ = {.cursor = compare.key};
    const std::optional<bool> holds = before_.holds(compare, *comparing_, budget);
    if (!holds.has_value()) return;
    comparing_.reset();
    if (*holds) ++branch.compares_held;
    if (*holds && branch.compares_held < compares.size()) return;
  }
  branch.response->succeeded = branch.compares_held == compares.size();
  branch.operations = branch.response->succeeded ? &branch.request->success : &branch.request->failure;
  // Reserve now so that the responses never move, because `steps_` and `branches_` point into them.
  branch.response->responses.reserve(branch.operations->size());
}

void Txn::add_operation(Branch& branch, const WriteTxn* writer, WorkBudget& budget) {
  const RequestOp& operation = (*branch.operations)[branch.response->responses.size()];
  ResponseOp& response = branch.response->responses.emplace_back();
  if (const auto* nested = std::get_if<TxnRequest>(&operation.op)) {
    branches_.push_back({nested, &response.op.emplace<TxnResponse>()});
    return;
  }
  if (const auto* range = std::get_if<RangeRequest>(&operation.op)) {
    refusal_ = check_range(*range, before_);
  } else {
    WW_ASSERT_MSG(writer != nullptr, "a write in a read-only transaction");
  }
  if (const auto* put = std::get_if<PutRequest>(&operation.op)) {
    if (writer->lacks_key_for(*put)) {
      refusal_ = ErrorCode::key_not_found;
    } else if (!writer->is_lease_known(put->lease)) {
      refusal_ = ErrorCode::lease_not_found;
    } else if ((put->ignore_value || put->ignore_lease) && has_deleted(put->key, budget)) {
      keeps_deleted_key_ = true;
    }
  }
  steps_.push_back({&operation, &response, before_.point()});
}

// Returns whether the most recent step that writes `key` is a deletion.
bool Txn::has_deleted(std::string_view key, WorkBudget& budget) const {
  budget.spend(steps_.size());
  for (const Step& step : std::views::reverse(steps_)) {
    const auto* put = std::get_if<PutRequest>(&step.request->op);
    const auto* erase = std::get_if<DeleteRangeRequest>(&step.request->op);
    if (put != nullptr && put->key == key) return false;
    if (erase != nullptr && KeyRange(erase->key, erase->range_end).contains(key)) return true;
  }
  return false;
}

bool Txn::apply_some(WriteTxn& writer, WorkBudget& budget) {
  if (!decide_some(&writer, budget)) return false;
  if (writer.has_quotas() && !check_quotas_some(writer, budget)) return false;
  for (; next_write_ < steps_.size(); ++next_write_) {
    if (budget.is_spent() || !write_some(steps_[next_write_], writer, budget)) return false;
  }
  response_.header_revision = writer.revision();
  // An operation that follows the transaction's last write sees all of the transaction's changes. So let it read at the
  // transaction's revision, and not at a position between two writes. The result is the same, but the key index counts
  // keys faster that way.
  for (Step& step : steps_) {
    if (step.point.next == writer.point().next) step.point = writer.revision();
  }
  skip_to_read();
  hold_revisions();
  return true;
}

bool Txn::check_quotas_some(const WriteTxn& writer, WorkBudget& budget) {
  if (!quota_check_) {
    quota_check_ = writer.begin_quota_check();
    for (const Step& step : steps_) {
      if (const auto* put = std::get_if<PutRequest>(&step.request->op)) quota_check_->add(*put);
      if (const auto* erase = std::get_if<DeleteRangeRequest>(&step.request->op)) quota_check_->add(*erase);
    }
  }
  if (!quota_check_->check_some(budget)) return false;
  if (quota_check_->refusal()) steps_.clear();
  return true;
}

bool Txn::write_some(Step& step, WriteTxn& writer, WorkBudget& budget) {
  if (!delete_cursor_) step.point = writer.point();
  if (const auto* put = std::get_if<PutRequest>(&step.request->op)) {
    writer.put(*put, put->value, budget);
    step.response->op = PutResponse{writer.revision(), std::nullopt};
  } else if (const auto* erase = std::get_if<DeleteRangeRequest>(&step.request->op)) {
    if (!delete_cursor_) delete_cursor_ = erase->key;
    if (!writer.delete_some(*delete_cursor_, {erase->key, erase->range_end}, budget)) return false;
    delete_cursor_.reset();
    budget.spend(operation_units);
    step.response->op = DeleteRangeResponse{writer.revision(), writer.point().next.sub - step.point.next.sub, {}};
  }
  return true;
}

void Txn::hold_revisions() {
  if (is_done()) {
    hold_.reset();
  } else if (!hold_) {
    hold_.emplace(held_, oldest_revision(request_, before_));
  }
}

void Txn::skip_to_read() {
  while (next_read_ < steps_.size() && !wants_pairs(*steps_[next_read_].request)) ++next_read_;
}

void Txn::read_some(PieceLimits limits) {
  WW_ASSERT(!is_done());
  WorkBudget budget(limits.keys * WorkBudget::read_units);
  const std::size_t bytes_before = held_bytes();
  const bool is_decided = decide_some(nullptr, budget);
  while (is_decided && !is_done() && !budget.is_spent() && held_bytes() < bytes_before + limits.bytes) {
    const Step& step = steps_[next_read_];
    if (!read_) begin_read(step, limits);
    refusal_ = read_->step(before_.at(step.point), budget);
    if (!refusal_ && read_->is_done()) finish_read(step);
    budget.spend(operation_units);
  }
  hold_revisions();
}

void Txn::rewind() {
  WW_ASSERT(!refusal_);
  for (const Step& step : steps_) {
    if (auto* put = std::get_if<PutResponse>(&step.response->op)) put->prev_kv.reset();
    if (auto* erase = std::get_if<DeleteRangeResponse>(&step.response->op)) erase->prev_kvs = std::vector<KeyValue>();
    if (auto* range = std::get_if<RangeResponse>(&step.response->op)) *range = RangeResponse();
  }
  read_.reset();
  read_bytes_ = next_read_ = 0;
  skip_to_read();
  hold_revisions();
}

void Txn::begin_read(const Step& step, PieceLimits limits) {
  limits.total_bytes -= std::min(read_bytes_, limits.total_bytes);
  const auto* range = std::get_if<RangeRequest>(&step.request->op);
  if (const auto* put = std::get_if<PutRequest>(&step.request->op)) previous_ = {put->key, {}};
  if (const auto* erase = std::get_if<DeleteRangeRequest>(&step.request->op))
    previous_ = {erase->key, erase->range_end};
  read_.emplace(range != nullptr ? *range : previous_, limits);
}

void Txn::finish_read(const Step& step) {
  read_bytes_ += read_->held_bytes();
  RangeResponse found = read_->take_response();
  read_.reset();
  if (auto* put = std::get_if<PutResponse>(&step.response->op)) {
    if (!found.kvs.empty()) put->prev_kv = std::move(found.kvs.front());
  } else if (auto* erase = std::get_if<DeleteRangeResponse>(&step.response->op)) {
    WW_ASSERT(found.count == erase->deleted);
    erase->prev_kvs = std::move(found.kvs);
  } else {
    step.response->op = std::move(found);
  }
  ++next_read_;
  skip_to_read();
}

CommandResponse Txn::take_response() {
  WW_ASSERT(is_done());
  if (refusal_) return *refusal_;
  if (quota_check_ && quota_check_->refusal()) return *quota_check_->refusal();
  if (!is_single_operation_) return std::move(response_);
  auto& only = response_.responses.front().op;
  if (auto* put = std::get_if<PutResponse>(&only)) return std::move(*put);
  return std::get<DeleteRangeResponse>(std::move(only));
}

CommandResponse Txn::read_all(PieceLimits limits) {
  while (!is_done()) read_some(limits);
  return take_response();
}

}  // namespace whitewater::kv
