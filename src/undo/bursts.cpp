#include "undo/bursts.hpp"

#include <algorithm>
#include <cmath>

namespace whitewater::undo {
namespace {

// Key creations, updates and deletions are each counted in a list with one element (a tick) per revision. When a list
// reaches this length, adjacent elements are merged in pairs to bound the memory.
constexpr std::size_t ticks_max = 1UL << 16;
constexpr std::size_t first_key_bytes_max = 200;
// The maximum number of bursts (periods of unusually frequent changes) to report. It applies separately to added,
// changed and deleted keys.
constexpr int bursts_max = 5;
// The search for bursts looks for periods in which the rate of key changes exceeds a threshold. It tries this many
// thresholds, starting at the average rate and doubling each time.
constexpr int thresholds = 40;
constexpr double burst_changes_min = 10;
constexpr double density_ratio_min = 3;
// A period counts as a burst of changes only if the log-likelihood ratio of "the rate was higher here" to "the rate was
// constant" reaches this value. Random variation stays below it even over millions of changes.
constexpr double evidence_min = 20;
// A burst of key changes is reported only if the rest of the history is at least this fraction of the burst's length.
// Otherwise there is too little data to estimate the normal rate of changes.
constexpr double rest_length_min = 0.1;
// These limits decide whether a key change just outside a burst of changes is added to the burst. The change must be
// within `neighbour_ms_max` of the burst, or within `neighbour_revisions_max` if there are no timestamps. Also, the
// probability that ordinary traffic produces a change so close must be at most `neighbour_chance_max`.
constexpr std::int64_t neighbour_ms_max = 10'000;
constexpr kv::Revision neighbour_revisions_max = 100;
constexpr double neighbour_chance_max = 0.05;

// Finds bursts: periods in which keys were added, changed or deleted much faster than in the rest of the history. It
// picks the burst that is least likely to be chance, and then repeats the search without it.
class BurstSearch {
 public:
  // `ticks` holds the number of key changes per revision. The history has `revisions` revisions and ends at `last`.
  //
  // The search measures the length of a period both in revisions and in time. The constructor scales the two measures
  // so that they have equal weight in distance(). A revision without a timestamp is assumed to take the average time.
  BurstSearch(const std::vector<Stretch>& ticks, kv::Revision revisions, const Stretch::End& last)
      : ticks_(ticks),
        is_taken_(ticks.size()),
        continues_(ticks.size()),
        per_revision_(1 / static_cast<double>(revisions)),
        per_ms_((1 - static_cast<double>(last.untimed) * per_revision_) /
                static_cast<double>(std::max<std::int64_t>(last.elapsed_ms, 1))),
        length_(distance({last.revision - revisions}, last)) {
    for (const Stretch& tick : ticks) count_ += static_cast<double>(tick.count);
  }

  std::vector<Stretch> find() {
    for (int left = bursts_max; left > 0 && take_burst();) --left;
    // Extend each burst of changes to the nearby changes on both sides. An accidental mass delete, for example, may
    // begin slowly, and a user who reverts only its fastest part would miss the first keys.
    for (std::size_t i = 1; i < ticks_.size(); ++i) {
      if (is_taken_[i - 1] && is_near_previous(i)) is_taken_[i] = continues_[i] = true;
    }
    for (std::size_t i = ticks_.size(); i-- > 1;) {
      if (is_taken_[i] && is_near_previous(i)) is_taken_[i - 1] = continues_[i] = true;
    }
    std::vector<Stretch> bursts;
    for (std::size_t i = 0; i < ticks_.size(); ++i) {
      if (is_taken_[i]) (continues_[i] ? bursts.back() : bursts.emplace_back()).append(ticks_[i]);
    }
    return bursts;
  }

 private:
  struct Run {
    std::size_t first = 0;
    std::size_t last = 0;
    double count = 0;
  };

  [[nodiscard]] double distance(const Stretch::End& from, const Stretch::End& to) const {
    return static_cast<double>(to.revision - from.revision + to.untimed - from.untimed) * per_revision_ +
           static_cast<double>(to.elapsed_ms - from.elapsed_ms) * per_ms_;
  }
  [[nodiscard]] double length_of(const Run& run) const {
    return distance(ticks_[run.first].first, ticks_[run.last].last) + per_revision_;
  }
  [[nodiscard]] double density_beside(const Run& run) const {
    return (count_ - run.count + 0.5) / (length_ - length_of(run));
  }

  // Returns the period that has the largest surplus of key changes over the number expected at the rate `density`. This
  // is a maximum-subarray search (Kadane's algorithm) over the per-revision counts in `ticks_`.
  [[nodiscard]] Run densest(double density) const {
    const auto surplus_of = [&](const Run& run) {
      return run.count == 0 ? -HUGE_VAL : run.count - density * length_of(run);
    };
    Run best;
    Run open;
    for (std::size_t i = 0; i < ticks_.size(); ++i) {
      const Run alone{i, i, is_taken_[i] ? 0 : static_cast<double>(ticks_[i].count)};
      const Run joined{open.first, i, open.count + alone.count};
      open = open.count > 0 && alone.count > 0 && surplus_of(joined) >= surplus_of(alone) ? joined : alone;
      if (surplus_of(open) > surplus_of(best)) best = open;
    }
    return best;
  }

  [[nodiscard]] double evidence_of(const Run& run) const {
    if (run.count < burst_changes_min || length_of(run) * (1 + rest_length_min) > length_) return 0;
    const double expected = count_ * length_of(run) / length_;
    if (run.count <= expected || run.count / length_of(run) < density_ratio_min * density_beside(run)) return 0;
    const double rest = count_ - run.count;
    return run.count * std::log(run.count / expected) + (rest > 0 ? rest * std::log(rest / (count_ - expected)) : 0);
  }

  bool take_burst() {
    Run best;
    for (int power = 0; power < thresholds; ++power) {
      const Run run = densest(std::ldexp(count_ / length_, power));
      if (evidence_of(run) > evidence_of(best)) best = run;
    }
    if (evidence_of(best) < evidence_min) return false;
    count_ -= best.count;
    length_ -= length_of(best);
    for (std::size_t i = best.first; i <= best.last; ++i) {
      is_taken_[i] = true;
      continues_[i] = i > best.first;
    }
    return true;
  }

  [[nodiscard]] bool is_near_previous(std::size_t i) const {
    const Stretch::End& from = ticks_[i - 1].last;
    const Stretch::End& to = ticks_[i].first;
    const bool is_near = from.time && to.time ? to.elapsed_ms - from.elapsed_ms <= neighbour_ms_max
                                              : to.revision - from.revision <= neighbour_revisions_max;
    return is_near && distance(from, to) * count_ / length_ <= neighbour_chance_max;
  }

  const std::vector<Stretch>& ticks_;
  // For each element of `ticks_`, whether it has been assigned to a burst (a period of unusually frequent key changes).
  std::vector<bool> is_taken_;
  // For each element of `ticks_`, whether it is in the same burst of changes as the previous element.
  std::vector<bool> continues_;
  double per_revision_;
  double per_ms_;
  // The combined length of the periods with a normal rate of key changes, as measured by distance(). It starts as the
  // length of the whole history, and each detected burst is subtracted.
  double length_;
  // The number of key changes outside the bursts found so far. Divided by `length_`, it gives the normal rate of
  // changes.
  double count_ = 0;
};

void join_neighbours(std::vector<Stretch>& ticks) {
  std::vector<Stretch> joined((ticks.size() + 1) / 2);
  for (std::size_t i = 0; i < ticks.size(); ++i) joined[i / 2].append(ticks[i]);
  ticks = std::move(joined);
}

}  // namespace

void Stretch::append(const Stretch& later) {
  if (count == 0) {
    *this = later;
    return;
  }
  count += later.count;
  last = later.last;
}

void Tally::add(const Change& change) {
  if (first_revision_ == 0) first_revision_ = change.revision;
  const std::optional<backup::Time> time = change.is_late ? std::nullopt : change.time;
  if (time && latest_.time) {
    latest_.elapsed_ms += std::max<std::int64_t>((*time - *latest_.time).count(), 0);
  } else if (latest_.revision != 0) {
    latest_.untimed += change.revision - latest_.revision;
  }
  latest_.revision = change.revision;
  latest_.time = time;

  std::vector<Stretch>& ticks = ticks_.at(static_cast<std::size_t>(change.kind));
  if (!ticks.empty() && ticks.back().last.revision == change.revision) {
    ticks.back().append({.count = 1, .last = latest_});
    return;
  }
  if (ticks.size() == ticks_max) join_neighbours(ticks);
  ticks.push_back({change.kind, 1, latest_, latest_, std::string(change.key.substr(0, first_key_bytes_max))});
}

std::vector<Stretch> Tally::totals() const {
  std::vector<Stretch> totals;
  for (const std::vector<Stretch>& ticks : ticks_) {
    if (!ticks.empty()) totals.emplace_back();
    for (const Stretch& tick : ticks) totals.back().append(tick);
  }
  return totals;
}

std::vector<Stretch> Tally::bursts() const {
  std::vector<Stretch> bursts;
  for (const std::vector<Stretch>& ticks : ticks_) {
    const kv::Revision revisions = latest_.revision - first_revision_ + 1;
    for (Stretch& burst : BurstSearch(ticks, revisions, latest_).find()) bursts.push_back(std::move(burst));
  }
  std::ranges::sort(bursts, {}, [](const Stretch& burst) { return std::pair(burst.first.revision, burst.kind); });
  return bursts;
}

}  // namespace whitewater::undo
