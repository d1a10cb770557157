#include "undo/difference.hpp"

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>

#include "base/sha256.hpp"

namespace whitewater::undo {
namespace {

// Reading the values of this many keys takes about a second.
constexpr std::size_t quickly_read_keys_max = 10'000;

// Lists the selected keys in `comparison.from` and `comparison.to`, and returns those that may differ, judging only by
// their revisions. Keys that are known to be equal are dropped before sorting.
Differences list_both(const Comparison& comparison, const Selection& selection) {
  struct Ids {
    kv::RecordId from;
    kv::RecordId to;
  };
  boost::unordered_flat_map<std::string, Ids> listed;
  Coverage coverage(selection);
  const auto list = [&](const State& state, kv::RecordId Ids::* side) {
    state.list({selection.included}, [&](std::string_view key, kv::RecordId id) {
      if (!coverage.see(key)) return;
      const auto found = listed.try_emplace(std::string(key)).first;
      found->second.*side = id;
      if (found->second.from.main == 0 && found->second.to.main == 0) listed.erase(found);
    });
  };
  // List the keys of `to` first. For `whitewater undo`, `to` may be a backup that is slow to scan, and `from` is the
  // live cluster. Reading the cluster last keeps its listing as fresh as possible.
  list(comparison.to, &Ids::to);
  list(comparison.from, &Ids::from);
  const bool relies_on_presumption = comparison.lineage == Lineage::presumed && listed.size() > quickly_read_keys_max;
  if (comparison.lineage == Lineage::same || relies_on_presumption)
    erase_if(listed, [](const auto& one) { return one.second.from.main == one.second.to.main; });
  Differences found{{}, coverage.unmatched()};
  found.keys.reserve(listed.size());
  for (const auto& [key, ids] : listed) found.keys.push_back({key, {ids.from}, {ids.to}});
  std::ranges::sort(found.keys, {}, &Difference::key);
  return found;
}

}  // namespace

Digest digest_of(std::string_view value) {
  Digest digest{};
  base::sha256(value).copy(digest.data(), digest.size());
  return digest;
}

Side Side::of(kv::Revision revision, std::string_view value, kv::LeaseId lease) {
  return {{revision, 0}, digest_of(value), 0, lease, static_cast<std::uint32_t>(value.size())};
}

void read_sides(const State& state, std::vector<Difference>& keys, Side Difference::* side, const VisitValue& on_value,
                const std::function<bool(const Difference&)>& is_wanted) {
  std::vector<State::Wanted> wanted;
  for (std::size_t i = 0; i < keys.size(); ++i) {
    if (!is_wanted || is_wanted(keys[i])) wanted.push_back({keys[i].key, std::exchange(keys[i].*side, {}).id, i});
  }
  state.read(std::move(wanted), [&](std::size_t i, kv::RecordId id, const kv::RecordView& record) {
    keys[i].*side = Side::of(id.main, record.value, record.lease);
    (keys[i].*side).id = id;
    if (side == &Difference::to || keys[i].created == 0) keys[i].created = record.create_revision;
    if (on_value) on_value(keys[i], keys[i].*side, record.value);
  });
}

Differences compare(const Comparison& comparison, const Selection& selection) {
  Differences found = list_both(comparison, selection);
  for (const auto& [state, side] :
       {std::pair{&comparison.from, &Difference::from}, {&comparison.to, &Difference::to}}) {
    const auto is_listed = [side](const Difference& one) { return (one.*side).exists(); };
    read_sides(*state, found.keys, side, comparison.on_value, is_listed);
  }
  std::erase_if(found.keys, [](const Difference& one) { return one.from.holds(one.to); });
  return found;
}

}  // namespace whitewater::undo
