#include "undo/difference.hpp"

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>

#include "base/sha256.hpp"

namespace whitewater::undo {
namespace {

// The keys that may differ, as far as their revisions tell. Only these are sorted.
Differences list_both(const Comparison& comparison, const Selection& selection) {
  struct Ids {
    kv::RecordId from;
    kv::RecordId to;
  };
  boost::unordered_flat_map<std::string, Ids> listed;
  const auto list = [&](const State& state, kv::RecordId Ids::* side) {
    state.list(selection, [&](std::string_view key, kv::RecordId id) {
      const auto found = listed.try_emplace(std::string(key)).first;
      found->second.*side = id;
      if (found->second.from.main == 0 && found->second.to.main == 0) listed.erase(found);
    });
  };
  // In an undo `to` is the past. It may take long to list, and the present is best seen afterwards.
  list(comparison.to, &Ids::to);
  list(comparison.from, &Ids::from);
  const bool has_found_keys = !listed.empty();
  if (comparison.share_revisions)
    erase_if(listed, [](const auto& one) { return one.second.from.main == one.second.to.main; });
  Differences found{{}, has_found_keys};
  found.keys.reserve(listed.size());
  for (const auto& [key, ids] : listed) found.keys.push_back({key, {ids.from}, {ids.to}});
  std::ranges::sort(found.keys, {}, &Difference::key);
  return found;
}

// A key of the live cluster may have gone since it was listed. Then its side stays empty.
void read_side(const Comparison& comparison, const State& state, Side Difference::* side,
               std::vector<Difference>& keys) {
  std::vector<State::Wanted> wanted;
  for (std::size_t i = 0; i < keys.size(); ++i) {
    const Side listed = std::exchange(keys[i].*side, {});
    if (listed.exists()) wanted.push_back({keys[i].key, listed.id, i});
  }
  state.read(std::move(wanted), [&](std::size_t i, kv::RecordId id, const kv::RecordView& record) {
    keys[i].*side = Side::of(id, record);
    keys[i].created = record.create_revision;
    if (comparison.on_value) comparison.on_value(keys[i], keys[i].*side, record.value);
  });
}

}  // namespace

Digest digest_of(std::string_view value) {
  Digest digest{};
  base::sha256(value).copy(digest.data(), digest.size());
  return digest;
}

Side Side::of(kv::RecordId id, const kv::RecordView& record) {
  return {.id = id,
          .digest = digest_of(record.value),
          .value_bytes = static_cast<std::uint32_t>(record.value.size()),
          .is_leased = record.lease != 0};
}

Differences compare(const Comparison& comparison, const Selection& selection) {
  Differences found = list_both(comparison, selection);
  read_side(comparison, comparison.from, &Difference::from, found.keys);
  read_side(comparison, comparison.to, &Difference::to, found.keys);
  std::erase_if(found.keys, [](const Difference& one) { return one.from.has_value_of(one.to); });
  return found;
}

}  // namespace whitewater::undo
