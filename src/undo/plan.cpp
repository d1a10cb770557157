#include "undo/plan.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/utf8.hpp"

namespace whitewater::undo {
namespace {

// A lock must not come back, and one that is held now is not taken away.
bool is_leased(const Difference& one) { return one.from.is_leased || one.to.is_leased; }

bool is_within(Scope scope, const Difference& one) {
  return !one.from.exists() || (one.to.exists() ? scope.reverts_changed : scope.deletes_added);
}

kv::KeyUsage growth_of(const Difference& step) {
  kv::KeyUsage growth;
  if (step.to.exists()) growth += kv::KeyUsage::of_pair(step.key.size(), step.to.value_bytes);
  if (step.from.exists()) growth -= kv::KeyUsage::of_pair(step.key.size(), step.from.value_bytes);
  return growth;
}

}  // namespace

Plan make_plan(const State& present, const State& past, bool share_revisions, const Selection& selection, Scope scope,
               const SaveValue& save) {
  // The present value is saved before the past one is known, so the file may hold some that no step needs.
  const auto on_value = [&](const Difference& one, Side& side, std::string_view value) {
    if (is_within(scope, one) && !is_leased(one) && !one.from.has_value_of(one.to)) side.saved_at = save(value);
  };
  Differences found = compare({present, past, share_revisions, on_value}, selection);
  Plan plan{.steps = std::move(found.keys), .has_found_keys = found.has_found_keys};
  std::erase_if(plan.steps, [&](const Difference& one) {
    if (!is_leased(one) && is_within(scope, one)) return false;
    std::uint64_t& outside = one.to.exists() ? plan.changed : plan.added;
    ++(is_leased(one) ? plan.leased : outside);
    return true;
  });
  return plan;
}

std::vector<Side> read_sides(const State& present, std::span<const Difference* const> steps) {
  std::vector<State::Wanted> wanted;
  wanted.reserve(steps.size());
  for (const Difference* step : steps) wanted.push_back({step->key, {}, wanted.size()});
  std::vector<Side> sides(steps.size());
  present.read(std::move(wanted),
               [&](std::size_t i, kv::RecordId id, const kv::RecordView& record) { sides[i] = Side::of(id, record); });
  return sides;
}

Plan rest_of(std::vector<Difference> steps, const State& present) {
  std::vector<const Difference*> all(steps.size());
  std::ranges::transform(steps, all.begin(), [](const Difference& step) { return &step; });
  const std::vector<Side> sides = read_sides(present, all);
  Plan plan;
  for (std::size_t i = 0; i < steps.size(); ++i) {
    if (holds(sides[i], steps[i].from)) {
      steps[i].from.id = sides[i].id;
      plan.steps.push_back(std::move(steps[i]));
    } else if (!holds(sides[i], steps[i].to)) {
      plan.overtaken.push_back(std::move(steps[i].key));
    }
  }
  return plan;
}

std::vector<const Difference*> write_order(const std::vector<Difference>& steps) {
  std::vector<const Difference*> order(steps.size());
  std::ranges::transform(steps, order.begin(), [](const Difference& step) { return &step; });
  std::ranges::sort(
      order, {}, [](const Difference* step) { return std::tuple(growth_of(*step).bytes >= 0, step->created, step); });
  return order;
}

std::uint64_t added_bytes(const std::vector<Difference>& steps) {
  std::uint64_t bytes = 0;
  for (const Difference& step : steps)
    bytes += kv::record_size_bytes(!step.to.exists(), step.key.size(), step.to.value_bytes);
  return bytes;
}

std::string excess_over(const kv::QuotaUse& use, const std::vector<Difference>& steps) {
  kv::KeyUsage after = use.used;
  bool adds_keys = false;
  bool adds_bytes = false;
  for (auto step = std::ranges::lower_bound(steps, use.quota.prefix, {}, &Difference::key);
       step != steps.end() && step->key.starts_with(use.quota.prefix); ++step) {
    const kv::KeyUsage growth = growth_of(*step);
    after += growth;
    adds_keys = adds_keys || growth.keys > 0;
    adds_bytes = adds_bytes || growth.bytes > 0;
  }
  const bool is_over_keys = adds_keys && std::cmp_greater(after.keys, use.quota.keys_max);
  const bool is_over_bytes = adds_bytes && std::cmp_greater(after.bytes, use.quota.bytes_max);
  if (use.quota.is_warn_only || (!is_over_keys && !is_over_bytes)) return {};
  return fmt::format("the prefix {} would hold {} {}, and its quota is {}", base::key_text(use.quota.prefix),
                     is_over_keys ? after.keys : after.bytes, is_over_keys ? "keys" : "bytes",
                     is_over_keys ? use.quota.keys_max : use.quota.bytes_max);
}

}  // namespace whitewater::undo
