#include "undo/plan.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/utf8.hpp"

namespace whitewater::undo {
namespace {

// Returns true if the key has a lease now, or had one at the revision being restored. `whitewater undo` skips such
// keys, because it must neither restore an old lock nor remove one that is held now.
bool is_leased(const Difference& one) { return one.from.lease != 0 || one.to.lease != 0; }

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

Plan plan_of(std::vector<Difference> keys, const State& present, Scope scope, const SaveValue& save) {
  Plan plan{std::move(keys)};
  const auto is_left = [&](const Difference& one) {
    if (one.from.holds(one.to)) return true;
    if (!is_leased(one) && is_within(scope, one)) return false;
    std::vector<std::string>& outside = one.to.exists() ? plan.changed : plan.added;
    (is_leased(one) ? plan.leased : outside).push_back(one.key);
    return true;
  };
  std::erase_if(plan.steps, is_left);
  // Save the current value of each key that `whitewater undo` will overwrite, so that the user can revert those writes
  // later. The values must be fetched from `present` here, because the earlier comparison kept only their hashes.
  constexpr std::uint64_t not_saved = UINT64_MAX;
  std::vector<State::Wanted> wanted;
  for (std::size_t i = 0; i < plan.steps.size(); ++i) {
    if (!plan.steps[i].from.exists()) continue;
    wanted.push_back({plan.steps[i].key, plan.steps[i].from.id, i});
    plan.steps[i].from.saved_at = not_saved;
  }
  present.read(std::move(wanted), [&](std::size_t i, kv::RecordId id, const kv::RecordView& record) {
    if (id.main == plan.steps[i].from.id.main) plan.steps[i].from.saved_at = save(record.value);
  });
  std::erase_if(plan.steps, [&](const Difference& step) {
    if (step.from.saved_at == not_saved) plan.overtaken.push_back(step.key);
    return step.from.saved_at == not_saved;
  });
  return plan;
}

Plan make_plan(const State& present, const State& past, Lineage lineage, const Selection& selection, Scope scope,
               const SaveValue& save) {
  const auto on_value = [&](const Difference& one, Side& side, std::string_view value) {
    if (&side == &one.to && is_within(scope, one) && !is_leased(one) && !one.from.holds(one.to))
      side.saved_at = save(value);
  };
  // Lineage::presumed assumes that a key is unchanged if it has the same mod revision in the state to restore (`past`)
  // and in the live cluster (`present`). That is wrong if the two come from different cluster histories. So compare all
  // values if the user wants changed keys reverted.
  if (lineage == Lineage::presumed && scope.reverts_changed) lineage = Lineage::unknown;
  Differences found = compare({present, past, lineage, on_value}, selection);
  Plan plan = plan_of(std::move(found.keys), present, scope, save);
  plan.unmatched = std::move(found.unmatched);
  return plan;
}

Plan rest_of(std::vector<Difference> steps, const State& present) {
  std::vector<Difference> now = steps;
  read_sides(present, now, &Difference::from);
  Plan plan;
  for (std::size_t i = 0; i < steps.size(); ++i) {
    if (now[i].from.holds(steps[i].from)) {
      steps[i].from.id = now[i].from.id;
      plan.steps.push_back(std::move(steps[i]));
    } else if (!now[i].from.holds(steps[i].to)) {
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

std::uint64_t added_bytes(const Difference& step) {
  return kv::record_size_bytes(!step.to.exists(), step.key.size(), step.to.value_bytes);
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
