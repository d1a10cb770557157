#include "kv/applied_digests.hpp"

#include <algorithm>

#include "base/assert.hpp"
#include "kv/digest.hpp"

namespace whitewater::kv {

void AppliedDigests::Ring::add(Point point) {
  if (points_.size() < points_max) points_.emplace_back();
  points_[count_++ % points_max] = point;
}

const AppliedDigests::Point* AppliedDigests::Ring::find(std::uint64_t number) const {
  WW_ASSERT(number > 0);
  return number <= count_ && count_ - number < points_max ? &points_[(number - 1) % points_max] : nullptr;
}

void AppliedDigests::on_applied(Index index, std::uint64_t effects, std::uint64_t state) {
  WW_ASSERT(index == last_.next());
  last_ = index;
  // Hash the entry's index together with its changes, so that the same changes made by a different log entry give a
  // different `sum_`.
  sum_ += mix(effects + mix(index.value));
  newest_.add({sum_, state});
  if (index.value % lasting_step == 0) lasting_.add({sum_, state});
}

Index AppliedDigests::lasting() const { return std::max(first_, Index(last_.value / lasting_step * lasting_step)); }

const AppliedDigests::Point* AppliedDigests::find(Index index) const {
  if (index <= first_) return index == first_ ? &at_first_ : nullptr;
  if (index.value % lasting_step != 0) return newest_.find(index.value - first_.value);
  return lasting_.find(index.value / lasting_step - first_.value / lasting_step);
}

std::optional<std::uint64_t> AppliedDigests::between(Index after, Index upto) const {
  const Point* begin = find(after);
  const Point* end = find(upto);
  if (begin == nullptr || end == nullptr || after > upto) return std::nullopt;
  return mix(end->sum - begin->sum) ^ end->state;
}

}  // namespace whitewater::kv
