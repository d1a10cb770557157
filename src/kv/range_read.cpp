#include "kv/range_read.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "base/assert.hpp"

namespace whitewater::kv {
namespace {

constexpr std::size_t no_limit = std::numeric_limits<std::size_t>::max();
// The approximate encoded size of a key-value pair in a response, not counting its key and value.
constexpr std::size_t encoded_head_bytes = 24;

bool has_filters(const RangeRequest& request) {
  return request.min_mod_revision != 0 || request.max_mod_revision != 0 || request.min_create_revision != 0 ||
         request.max_create_revision != 0;
}

// Returns whether the range is truncated before it is sorted. As in etcd, a request with a sort target but no sort
// order sorts only the first limit + 1 pairs in key order.
bool is_cut_before_sort(const RangeRequest& request) {
  return request.limit > 0 && request.sort_order == SortOrder::none && !has_filters(request);
}

bool is_within(std::int64_t revision, Revision min, Revision max) {
  return (min == 0 || revision >= min) && (max == 0 || revision <= max);
}

std::uint32_t estimate_pair_bytes(const IndexEntry& entry, const RecordMark& mark, bool has_value) {
  const std::size_t value_bytes = has_value ? ValueSize::decode(mark.value_size) : 0;
  return static_cast<std::uint32_t>(sizeof(KeyValue) + entry.key().size() + value_bytes);
}

}  // namespace

bool is_read_in_order(const RangeRequest& request) {
  return request.sort_target == SortTarget::key && request.sort_order != SortOrder::descend;
}

RangeRead::RangeRead(const RangeRequest& request, PieceLimits limits)
    : request_(request),
      limits_(limits),
      pairs_max_(request.limit > 0 ? static_cast<std::size_t>(request.limit) : no_limit) {}

std::optional<ErrorCode> RangeRead::step(const ReadView& view) {
  WorkBudget budget(limits_.keys * WorkBudget::read_units);
  return step(view, budget);
}

std::optional<ErrorCode> RangeRead::step(const ReadView& view, WorkBudget& budget) {
  WW_ASSERT(!is_done());
  located_.clear();
  if (phase_ == Phase::new_read) {
    if (const auto refusal = begin(view, budget)) return refusal;
  }
  if (phase_ == Phase::counting) count_some(view, budget);
  if (phase_ == Phase::ranking) rank_some(view, budget);
  if (phase_ == Phase::reading && ranking_) read_ranked(view, budget);
  if (phase_ == Phase::reading && !ranking_) read_in_order(view, budget);
  if (held_bytes() > limits_.total_bytes) return ErrorCode::response_too_large;
  return std::nullopt;
}

std::optional<ErrorCode> RangeRead::begin(const ReadView& view, WorkBudget& budget) {
  if (request_.revision > view.current()) return ErrorCode::future_revision;
  if (request_.revision > 0 && request_.revision < view.compacted()) return ErrorCode::compacted;
  at_ = request_.revision > 0 ? ReadPoint(request_.revision) : view.point();
  response_.header_revision = view.current();
  if (!request_.count_only && range().is_single()) return read_one(view, budget);
  cursor_ = request_.key;
  // A sorted range needs a full scan anyway, so that scan also counts its keys.
  if (!request_.count_only && !is_read_in_order(request_)) {
    ranking_.emplace(request_.sort_order == SortOrder::descend, pairs_max_);
    phase_ = Phase::ranking;
  } else if (const auto count = view.index().count(range(), at_, budget)) {
    response_.count = static_cast<std::int64_t>(*count);
    on_counted();
  } else {
    phase_ = Phase::counting;
  }
  return std::nullopt;
}

void RangeRead::count_some(const ReadView& view, WorkBudget& budget) {
  const bool is_scanned = view.index().scan(cursor_, range(), budget, [&](const IndexEntry& entry) {
    if (entry.alive_at(at_)) ++response_.count;
    return true;
  });
  if (is_scanned) on_counted();
}

void RangeRead::on_counted() {
  cursor_ = request_.key;
  phase_ = request_.count_only || response_.count == 0 ? Phase::done : Phase::reading;
  // Reserve `response_.kvs` now, because growing a vector of a million pairs later would block the event loop. Skip
  // this if the response is not collected in that vector, or if filters may shrink it.
  if (is_done() || limits_.total_bytes == no_limit || limits_.leaves_values || has_filters(request_)) return;
  response_.kvs.reserve(
      std::min({static_cast<std::size_t>(response_.count), pairs_max_, limits_.total_bytes / sizeof(KeyValue)}));
}

bool RangeRead::passes_filters(const ReadView& view, const IndexEntry& entry, RecordId id, WorkBudget& budget) const {
  if (!is_within(id.main, request_.min_mod_revision, request_.max_mod_revision)) return false;
  if (request_.min_create_revision == 0 && request_.max_create_revision == 0) return true;
  const Revision created = view.outcome_of(entry, id, budget).create_revision;
  return is_within(created, request_.min_create_revision, request_.max_create_revision);
}

void RangeRead::rank_some(const ReadView& view, WorkBudget& budget) {
  const SortTarget target = request_.sort_target;
  const std::size_t found_max = is_cut_before_sort(request_) ? pairs_max_ + 1 : no_limit;
  const bool is_scanned = view.index().scan(cursor_, range(), budget, [&](const IndexEntry& entry) {
    const auto mark = entry.alive_at(at_);
    if (!mark) return true;
    ++response_.count;
    const RecordId id = mark->id();
    if (found_ == found_max || !passes_filters(view, entry, id, budget)) return true;
    ++found_;
    std::int64_t number = 0;
    if (target == SortTarget::key) number = response_.count;
    if (target == SortTarget::version) number = view.outcome_of(entry, id, budget).version;
    if (target == SortTarget::create) number = view.outcome_of(entry, id, budget).create_revision;
    if (target == SortTarget::mod) number = id.main;
    if (ranking_->rules_out(number)) return true;
    Ranking::Candidate candidate;
    candidate.number = number;
    candidate.key_position = response_.count;
    candidate.record = id;
    candidate.record_bytes = estimate_pair_bytes(entry, *mark, true);
    candidate.pair_bytes = estimate_pair_bytes(entry, *mark, !request_.keys_only || target == SortTarget::value);
    if (target == SortTarget::value) candidate.value = view.read(id, budget).value;
    ranking_->offer(std::move(candidate), budget);
    return true;
  });
  if (!is_scanned) return;
  response_.more = found_ > pairs_max_;
  response_.kvs.reserve(ranking_->count());
  phase_ = Phase::reading;
}

void RangeRead::read_ranked(const ReadView& view, WorkBudget& budget) {
  if (!ranking_->sort_some(budget)) return;
  std::vector<RecordId> ids;
  for (std::size_t bytes = 0; ranking_->count() > 0 && bytes < limits_.bytes && !budget.is_spent();) {
    const Ranking::Candidate next = ranking_->take_first();
    ids.push_back(next.record);
    bytes += next.pair_bytes;
    budget.on_record_read(next.record_bytes);
  }
  append(view, ids);
  if (ranking_->count() == 0) phase_ = Phase::done;
}

std::optional<ErrorCode> RangeRead::read_one(const ReadView& view, WorkBudget& budget) {
  phase_ = Phase::done;
  const IndexEntry* entry = view.index().find(request_.key);
  const auto mark = entry != nullptr ? entry->alive_at(at_) : std::nullopt;
  if (!mark) return std::nullopt;
  response_.count = 1;
  const RecordId id = mark->id();
  if (!passes_filters(view, *entry, id, budget)) return std::nullopt;
  if (request_.keys_only) {
    locate(view, *entry, id, budget);
    if (!limits_.leaves_values) read_located(view);
    return std::nullopt;
  }
  // Refuse a value that exceeds the response size limit without reading it. This is safe because estimate_pair_bytes()
  // never overestimates.
  const std::size_t pair_bytes = estimate_pair_bytes(*entry, *mark, true);
  if (pair_bytes > limits_.total_bytes) return ErrorCode::response_too_large;
  if (limits_.leaves_values) {
    locate(view, *entry, id, budget);
  } else {
    budget.on_record_read(pair_bytes);
    append(view, {&id, 1});
  }
  return std::nullopt;
}

void RangeRead::read_in_order(const ReadView& view, WorkBudget& budget) {
  const bool locates = request_.keys_only || limits_.leaves_values;
  std::vector<RecordId> ids;
  std::size_t bytes = 0;
  const bool is_scanned = view.index().scan(cursor_, range(), budget, [&](const IndexEntry& entry) {
    const auto mark = entry.alive_at(at_);
    if (!mark || !passes_filters(view, entry, mark->id(), budget)) return true;
    response_.more = found_ == pairs_max_;
    if (response_.more || bytes >= limits_.bytes) return false;
    ++found_;
    if (locates) {
      bytes += locate(view, entry, mark->id(), budget);
      return true;
    }
    ids.push_back(mark->id());
    bytes += estimate_pair_bytes(entry, *mark, true);
    budget.on_record_read(estimate_pair_bytes(entry, *mark, true));
    return true;
  });
  if (!locates) append(view, ids);
  if (locates && !limits_.leaves_values) read_located(view);
  if (is_scanned || response_.more) phase_ = Phase::done;
}

// Appends the metadata and record id of one key-value pair to `located_`, without reading its value. Returns the
// approximate number of bytes that the pair adds to the response.
std::size_t RangeRead::locate(const ReadView& view, const IndexEntry& entry, RecordId id, WorkBudget& budget) {
  PairHead head = view.head_of(entry, id, budget);
  // The value is read later, all at once and without a work budget. Charge for it now, so that one step does not select
  // more values than can be read quickly.
  if (!request_.keys_only) budget.on_record_read(head.value_bytes);
  if (request_.keys_only) head.value_bytes = 0;
  located_.push_back({head, id});
  return (limits_.leaves_values ? encoded_head_bytes : sizeof(KeyValue)) + head.key.size() + head.value_bytes;
}

void RangeRead::read_located(const ReadView& view) {
  std::vector<RecordId> ids;
  for (const auto& [head, record] : located_) {
    if (!request_.keys_only) {
      ids.push_back(record);
      continue;
    }
    response_.kvs.push_back(
        {std::string(head.key), head.create_revision, head.mod_revision, head.version, {}, head.lease});
    held_bytes_ += size_bytes(response_.kvs.back());
  }
  located_.clear();
  append(view, ids);
}

void RangeRead::append(const ReadView& view, std::span<const RecordId> ids) {
  if (ids.empty()) return;
  response_.kvs.resize(response_.kvs.size() + ids.size());
  // The lambda has only two captures, so that std::function stores it without an allocation.
  view.records().read(ids, limits_.caching, [this, &ids](std::size_t i, std::string_view bytes) {
    RecordView record = decode_own_record(bytes);
    if (request_.keys_only) record.value = {};
    KeyValue& pair = response_.kvs[response_.kvs.size() - ids.size() + i];
    pair = to_key_value(ids[i], record);
    held_bytes_ += size_bytes(pair);
  });
}

RangeResponse RangeRead::take_response() {
  WW_ASSERT(is_done());
  hold_.reset();
  return std::move(response_);
}

void RangeRead::hold(const std::shared_ptr<HeldRevisions>& all) {
  WW_ASSERT(revision() != 0);
  if (!hold_) hold_.emplace(all, revision());
}

std::vector<KeyValue> RangeRead::take_pairs() {
  WW_ASSERT(is_done() || is_read_in_order(request_));
  if (is_done()) hold_.reset();
  held_bytes_ = 0;
  return std::exchange(response_.kvs, {});
}

RangeResponse RangeRead::summary() const {
  return {.header_revision = response_.header_revision, .kvs = {}, .more = response_.more, .count = response_.count};
}

void RangeRead::rewind() {
  WW_ASSERT(is_read_in_order(request_));
  WW_ASSERT(hold_.has_value());
  WW_ASSERT(is_counted());
  cursor_ = request_.key;
  response_.kvs.clear();
  located_.clear();
  response_.more = false;
  held_bytes_ = found_ = 0;
  phase_ = Phase::reading;
}

}  // namespace whitewater::kv
