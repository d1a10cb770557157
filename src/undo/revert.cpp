#include "undo/revert.hpp"

namespace whitewater::undo {

bool Revert::add(const Change& change) {
  Trace& trace = traces_[std::string(change.key)];
  Version next{{}, change.created};
  if (change.kind != Kind::deleted) {
    next.side = Side::of(change.revision, change.value, change.lease);
    if (change.lease == 0) next.side.saved_at = save_(change.value);
  }
  const bool is_taken_back = !only_ || change.kind == *only_;
  if (is_taken_back && (!trace.is_latest_taken_back || change.kind == Kind::deleted)) trace.target = trace.latest;
  if (is_taken_back) trace.result = next.side;
  trace.latest = next;
  trace.is_latest_taken_back = is_taken_back;
  return is_taken_back;
}

Plan Revert::finish(const State& before, const State& present) && {
  std::vector<Difference> keys;
  std::vector<std::string> written_before_delete;
  for (const auto& [key, trace] : traces_) {
    if (!trace.result) continue;
    const Version target = trace.target.value_or(Version());
    keys.push_back({key, {}, target.side, target.created});
    if (target.side.exists() && target.side.lease == 0 && !trace.result->exists()) written_before_delete.push_back(key);
  }
  const auto save = [&](const Difference&, Side& side, std::string_view value) { side.saved_at = save_(value); };
  read_sides(before, keys, &Difference::to, save, [&](const Difference& one) { return !traces_.at(one.key).target; });
  read_sides(present, keys, &Difference::from);

  std::vector<std::string> overtaken;
  std::erase_if(keys, [&](const Difference& one) {
    const bool is_overtaken = !one.from.holds(traces_.at(one.key).result.value()) && !one.from.holds(one.to);
    if (is_overtaken) overtaken.push_back(one.key);
    return is_overtaken;
  });
  traces_.clear();
  Plan plan = plan_of(std::move(keys), present, {.reverts_changed = true, .deletes_added = true}, save_);
  plan.overtaken.insert(plan.overtaken.end(), overtaken.begin(), overtaken.end());
  plan.written_before_delete = std::move(written_before_delete);
  return plan;
}

}  // namespace whitewater::undo
