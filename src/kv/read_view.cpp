#include "kv/read_view.hpp"

#include <algorithm>
#include <limits>
#include <span>
#include <utility>

#include "base/assert.hpp"

namespace whitewater::kv {
namespace {

// Records read with one call of the backend: enough to be worth the call, and few enough if large ones follow on small
// ones.
constexpr std::size_t batch_records_max = 16;

bool is_key_order(const RangeRequest& request) {
  return request.sort_order == SortOrder::none ||
         (request.sort_order == SortOrder::ascend && request.sort_target == SortTarget::key);
}

bool has_filters(const RangeRequest& request) {
  return request.min_mod_revision != 0 || request.max_mod_revision != 0 || request.min_create_revision != 0 ||
         request.max_create_revision != 0;
}

// Whether the read may stop after the first limit + 1 pairs in key order; the last one only tells that there are more.
// As in etcd, a sort target without an order is cut in key order before it is sorted.
bool is_cut_in_key_order(const RangeRequest& request) {
  if (request.limit <= 0) return false;
  const bool is_sorted_later = request.sort_target != SortTarget::key;
  return is_key_order(request) && !(is_sorted_later && has_filters(request));
}

bool is_within(std::int64_t revision, Revision min, Revision max) {
  return (min == 0 || revision >= min) && (max == 0 || revision <= max);
}

int three_way(std::int64_t a, std::int64_t b) { return a < b ? -1 : a > b ? 1 : 0; }

int compare_by(SortTarget target, const KeyValue& a, const KeyValue& b) {
  switch (target) {
    case SortTarget::key:
      return a.key.compare(b.key);
    case SortTarget::version:
      return three_way(a.version, b.version);
    case SortTarget::create:
      return three_way(a.create_revision, b.create_revision);
    case SortTarget::mod:
      return three_way(a.mod_revision, b.mod_revision);
    case SortTarget::value:
      return a.value.compare(b.value);
  }
  return 0;
}

// Pairs that tie stay in key order.
void sort_pairs(const RangeRequest& request, std::vector<KeyValue>& kvs) {
  const bool is_descending = request.sort_order == SortOrder::descend;
  if (request.sort_target == SortTarget::key) {
    if (is_descending) std::reverse(kvs.begin(), kvs.end());
    return;
  }
  std::sort(kvs.begin(), kvs.end(), [&](const KeyValue& a, const KeyValue& b) {
    const int difference = compare_by(request.sort_target, a, b);
    if (difference == 0) return a.key < b.key;
    return is_descending ? difference > 0 : difference < 0;
  });
}

bool is_satisfied(CompareResult wanted, int order) {
  switch (wanted) {
    case CompareResult::equal:
      return order == 0;
    case CompareResult::greater:
      return order > 0;
    case CompareResult::less:
      return order < 0;
    case CompareResult::not_equal:
      return order != 0;
  }
  return true;  // an undeclared result holds, as in etcd
}

}  // namespace

bool is_read_in_order(const RangeRequest& request) {
  return is_key_order(request) && request.sort_target == SortTarget::key;
}

RangeResult ReadView::range(const RangeRequest& request) const {
  constexpr auto unlimited = std::numeric_limits<std::size_t>::max();
  RangeRead read(request, {.keys = unlimited, .bytes = unlimited, .total_bytes = unlimited});
  while (!read.is_done()) {
    if (const auto refusal = read.step(*this)) return *refusal;
  }
  return read.take_response();
}

RangeRead::RangeRead(const RangeRequest& request, PieceLimits limits)
    : request_(request),
      limits_(limits),
      pairs_wanted_(request.limit > 0 ? static_cast<std::size_t>(request.limit) + 1
                                      : std::numeric_limits<std::size_t>::max()) {}

std::optional<ErrorCode> RangeRead::step(const ReadView& view) {
  WW_ASSERT(!is_done_);
  if (at_ == 0) {
    const Revision wanted = request_.revision <= 0 ? view.current_ : request_.revision;
    if (wanted > view.current_) return ErrorCode::future_revision;
    if (wanted < view.compacted_) return ErrorCode::compacted;
    at_ = wanted;
    cursor_ = request_.key;
    response_.header_revision = view.current_;
  }
  if (request_.count_only) {
    response_.count = static_cast<std::int64_t>(view.index_.count({request_.key, request_.range_end}, at_));
    is_done_ = true;
    return std::nullopt;
  }
  const bool has_more = read_piece(view);
  const bool is_enough = is_cut_in_key_order(request_) && count_read() >= pairs_wanted_;
  is_done_ = !has_more || is_enough;
  const bool is_wasteful = response_.kvs.size() / 2 >= pairs_wanted_ && held_bytes_ > limits_.whole_bytes;
  const bool is_much = is_wasteful || held_bytes_ > limits_.total_bytes;
  if (!is_enough && is_much && response_.kvs.size() > pairs_wanted_) keep_first();
  if (held_bytes_ > limits_.total_bytes) return ErrorCode::response_too_large;
  if (is_done_) finish();
  return std::nullopt;
}

bool RangeRead::read_piece(const ReadView& view) {
  const KeyRange range(request_.key, request_.range_end);
  auto& kvs = response_.kvs;
  const bool is_limited = is_cut_in_key_order(request_) && !has_filters(request_);
  std::vector<RecordId> ids;
  bool has_more = view.index_.collect(cursor_, range, at_, is_limited ? pairs_wanted_ - count_read() : limits_.keys,
                                      limits_.keys, ids);
  // The index can count at a held revision only until it is compacted.
  if (!std::exchange(is_counted_, true)) {
    response_.count = static_cast<std::int64_t>(has_more ? view.index_.count(range, at_) : ids.size());
  }
  // The key that only tells that there are more need not be read, unless it takes part in a sort.
  if (is_limited && request_.sort_target == SortTarget::key && count_read() + ids.size() == pairs_wanted_) {
    ids.pop_back();
    response_.more = true;
    has_more = false;
  }
  std::erase_if(ids,
                [&](RecordId id) { return !is_within(id.main, request_.min_mod_revision, request_.max_mod_revision); });

  const std::size_t first = kvs.size();
  std::size_t piece_bytes = 0;
  for (std::span<const RecordId> left(ids); !left.empty();) {
    if (piece_bytes >= limits_.bytes) {
      cursor_ = kvs.back().key + '\0';
      has_more = true;
      break;
    }
    const auto batch = left.first(std::min(left.size(), batch_records_));
    const std::size_t begin = kvs.size();
    const std::size_t bytes_before = piece_bytes;
    kvs.resize(begin + batch.size());
    view.records_.read(batch, [&](std::size_t i, std::string_view bytes) {
      auto record = decode_record(bytes);
      if (!record) throw base::FatalError(base::ExitCode::corrupt, "a record of the store does not decode");
      if (request_.keys_only && request_.sort_target != SortTarget::value) record->value = {};
      kvs[begin + i] = to_key_value(batch[i], *record);
      piece_bytes += size_bytes(kvs[begin + i]);
    });
    left = left.subspan(batch.size());
    const std::size_t pair_bytes = (piece_bytes - bytes_before) / batch.size();
    batch_records_ = std::clamp<std::size_t>(limits_.bytes / pair_bytes, 1, batch_records_max);
  }
  const auto is_unwanted = [&](const KeyValue& kv) {
    return !is_within(kv.create_revision, request_.min_create_revision, request_.max_create_revision);
  };
  kvs.erase(std::remove_if(kvs.begin() + static_cast<std::ptrdiff_t>(first), kvs.end(), is_unwanted), kvs.end());
  for (std::size_t i = first; i < kvs.size(); ++i) held_bytes_ += size_bytes(kvs[i]);
  return has_more;
}

// A large result that has to be sorted keeps only the pairs that can be in the answer.
void RangeRead::keep_first() {
  auto& kvs = response_.kvs;
  if (request_.sort_target == SortTarget::key) {
    kvs.erase(kvs.begin(), kvs.end() - static_cast<std::ptrdiff_t>(pairs_wanted_));  // they end up in reverse
  } else {
    sort_pairs(request_, kvs);
    kvs.resize(pairs_wanted_);
  }
  held_bytes_ = 0;
  for (const KeyValue& kv : kvs) held_bytes_ += size_bytes(kv);
}

void RangeRead::finish() {
  auto& kvs = response_.kvs;
  sort_pairs(request_, kvs);
  if (count_read() >= pairs_wanted_) {
    kvs.resize(pairs_wanted_ - 1 - taken_);
    response_.more = true;
  }
  if (request_.keys_only) {
    for (auto& kv : kvs) kv.value.clear();
  }
}

RangeResponse RangeRead::take_response() {
  WW_ASSERT(is_done_);
  hold_.reset();
  return std::move(response_);
}

void RangeRead::hold(const std::shared_ptr<HeldRevisions>& all) {
  WW_ASSERT(at_ != 0);
  if (!hold_) hold_.emplace(all, at_);
}

std::vector<KeyValue> RangeRead::take_pairs() {
  WW_ASSERT(is_done_ || is_read_in_order(request_));
  if (is_done_) hold_.reset();
  held_bytes_ = 0;
  taken_ += response_.kvs.size();
  return std::exchange(response_.kvs, {});
}

RangeResponse RangeRead::summary() const {
  return {.header_revision = response_.header_revision, .kvs = {}, .more = response_.more, .count = response_.count};
}

void RangeRead::rewind() {
  WW_ASSERT(is_read_in_order(request_));
  WW_ASSERT(hold_.has_value());
  cursor_ = request_.key;
  response_.kvs.clear();
  response_.more = false;
  held_bytes_ = taken_ = 0;
  is_done_ = false;
}

bool ReadView::holds_for(const Compare& compare, const IndexEntry& entry) const {
  switch (compare.target) {
    case CompareTarget::version:
      return is_satisfied(compare.result, three_way(entry.version, compare.number));
    case CompareTarget::create:
      return is_satisfied(compare.result, three_way(entry.create_revision, compare.number));
    case CompareTarget::mod:
      return is_satisfied(compare.result, three_way(entry.main, compare.number));
    case CompareTarget::value:
      return is_satisfied(compare.result, records_.read_key_value(entry.newest()).value.compare(compare.value));
    case CompareTarget::lease:
      return is_satisfied(compare.result, three_way(records_.read_key_value(entry.newest()).lease, compare.number));
  }
  return is_satisfied(compare.result, 0);  // an undeclared target compares as equal, as in etcd
}

bool ReadView::holds(const Compare& compare) const {
  const KeyRange range(compare.key, compare.range_end);
  // Every number of a key that does not exist is 0; no value is equal or unequal to a missing one.
  const auto holds_without_keys = [&] {
    if (compare.target == CompareTarget::value) return false;
    const bool is_declared = compare.target >= CompareTarget::version && compare.target <= CompareTarget::lease;
    return is_satisfied(compare.result, is_declared ? three_way(0, compare.number) : 0);
  };
  if (range.is_single()) {
    const IndexEntry* entry = index_.find_alive(compare.key);
    return entry != nullptr ? holds_for(compare, *entry) : holds_without_keys();
  }
  const auto entries = index_.collect_alive(range);
  if (entries.empty()) return holds_without_keys();
  return std::all_of(entries.begin(), entries.end(),
                     [&](const IndexEntry* entry) { return holds_for(compare, *entry); });
}

}  // namespace whitewater::kv
