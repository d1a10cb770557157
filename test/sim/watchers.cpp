#include "sim/watchers.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/failure.hpp"
#include "sim/revision_check.hpp"

namespace whitewater::sim {
namespace {

constexpr std::uint64_t tick_us_max = 20'000;
constexpr std::uint64_t takes_max = 6;

ChangeOfKey seen_change(const kv::Change& change) {
  return {change.kv.mod_revision, change.kv.key, change.is_delete ? absent : value_of_text(change.kv.value)};
}

std::string describe_change(const ChangeOfKey& change) {
  return fmt::format("revision {}, {} = {}", change.revision, change.key, change.value);
}

}  // namespace

struct Watchers::Watch {
  std::string key;  // empty: all keys
  kv::Revision first = 0;
  kv::Revision next = 0;  // everything below is seen; zero: not created yet
  std::vector<ChangeOfKey> seen;
  // From and up to these revisions a compaction was faster than the watch.
  std::vector<std::pair<kv::Revision, kv::Revision>> missed;

  [[nodiscard]] bool must_see(const ChangeOfKey& change) const {
    if (change.revision < first || change.revision >= next || (!key.empty() && change.key != key)) return false;
    return std::none_of(missed.begin(), missed.end(),
                        [&](const auto& gap) { return change.revision >= gap.first && change.revision < gap.second; });
  }
};

struct Watchers::Watcher {
  std::size_t number;
  std::vector<Watch> watches;  // the id of each is its position and one
  std::size_t member = 0;
  std::unique_ptr<watch::ClientWatches> stream;  // none: not connected
};

Watchers::Watchers(SimWorld& world, std::vector<std::unique_ptr<SimMember>>& members, base::Rng rng, std::size_t count)
    : world_(world), members_(members), rng_(rng) {
  for (std::size_t i = 0; i < count; ++i) {
    auto watcher = std::make_unique<Watcher>();
    watcher->number = i + 1;
    watcher->watches.resize(rng_.in_range(1, 3));
    for (Watch& watch : watcher->watches) {
      if (rng_.chance(1, 2)) watch.key = key_name(static_cast<std::uint32_t>(rng_.in_range(1, world.options.keys)));
    }
    watchers_.push_back(std::move(watcher));
  }
}

Watchers::~Watchers() = default;

void Watchers::start() {
  for (const auto& watcher : watchers_) tick(*watcher);
}

void Watchers::on_process_gone(std::size_t member) {
  for (const auto& watcher : watchers_) {
    if (watcher->member == member) watcher->stream.reset();
  }
}

void Watchers::tick(Watcher& watcher) {
  world_.scheduler.after(base::microseconds(rng_.in_range(1, tick_us_max)), [this, &watcher] { tick(watcher); });
  try {
    follow(watcher);
  } catch (const kv::StoreDamage&) {
    watcher.stream.reset();
  }
}

void Watchers::follow(Watcher& watcher) {
  if (watcher.stream && !members_[watcher.member]->has_usable_store()) watcher.stream.reset();
  if (!watcher.stream || rng_.chance(1, 100)) connect(watcher);
  if (!watcher.stream || members_[watcher.member]->is_paused()) return;
  watch::Hub& hub = members_[watcher.member]->hub();
  if (rng_.chance(1, 5)) {
    watcher.stream->on_request(members_[watcher.member]->replica().store(), api::WatchProgressRequest{});
  }
  for (std::uint64_t takes = rng_.in_range(0, takes_max); takes > 0 && watcher.stream; --takes) {
    const kv::Store& store = members_[watcher.member]->replica().store();
    if (hub.has_news()) hub.advance(store);
    if (const auto outgoing = watcher.stream->take(store)) take(watcher, *outgoing);
  }
}

void Watchers::connect(Watcher& watcher) {
  watcher.stream.reset();
  watcher.member =
      kept_to_.empty() ? rng_.in_range(0, members_.size() - 1) : kept_to_[rng_.in_range(0, kept_to_.size() - 1)];
  SimMember& member = *members_[watcher.member];
  if (!member.has_usable_store() || member.is_paused()) return;
  watcher.stream = std::make_unique<watch::ClientWatches>(member.hub(), watch::ClientOptions{}, [] {});
  for (std::size_t i = 0; i < watcher.watches.size(); ++i) {
    api::WatchCreateRequest request;
    request.watch_id = static_cast<std::int64_t>(i) + 1;
    request.key = watcher.watches[i].key;
    if (request.key.empty()) request.range_end = std::string(1, '\0');
    request.start_revision = watcher.watches[i].next;
    // Behind the newest revision is where a watch begins anyway. Asked for by name, it would keep back the progress.
    if (request.start_revision == member.replica().store().current_revision() + 1) request.start_revision = 0;
    watcher.stream->on_request(member.replica().store(), request);
  }
}

void Watchers::take(Watcher& watcher, const watch::Outgoing& outgoing) {
  const api::WatchResponse& response = outgoing.response;
  if (response.watch_id == -1) {
    for (Watch& watch : watcher.watches) watch.next = std::max(watch.next, outgoing.header_revision + 1);
    return;
  }
  Watch& watch = watcher.watches.at(static_cast<std::size_t>(response.watch_id) - 1);
  if (response.is_created) {
    if (watch.next == 0) watch.first = watch.next = outgoing.header_revision + 1;
  } else if (response.is_canceled) {
    require(response.compact_revision > watch.next, [&] {
      return fmt::format("watcher {}: cancelled at {} for a compaction up to {}", watcher.number, watch.next,
                         response.compact_revision);
    });
    watch.missed.emplace_back(watch.next, response.compact_revision);
    watch.next = response.compact_revision;
    watcher.stream.reset();
  } else {
    take_events(watcher, watch, outgoing);
  }
}

void Watchers::take_events(Watcher& watcher, Watch& watch, const watch::Outgoing& outgoing) {
  for (const auto& event : outgoing.response.events) {
    const ChangeOfKey change = seen_change(*event);
    require(change.revision >= watch.next && (watch.seen.empty() || change.revision > watch.seen.back().revision), [&] {
      return fmt::format("watcher {} on member {}: an event of revision {} behind revision {}", watcher.number,
                         watcher.member + 1, change.revision, watch.next - 1);
    });
    watch.seen.push_back(change);
    ++events_;
  }
  watch.next = outgoing.header_revision + 1;
}

bool Watchers::have_seen(kv::Revision revision) const {
  return std::all_of(watchers_.begin(), watchers_.end(), [&](const auto& watcher) {
    return std::all_of(watcher->watches.begin(), watcher->watches.end(),
                       [&](const Watch& watch) { return watch.next > revision; });
  });
}

void Watchers::check(const std::vector<core::Entry>& committed) const {
  const std::vector<ChangeOfKey> changes = all_changes(committed);
  for (const auto& watcher : watchers_) {
    for (const Watch& watch : watcher->watches) {
      std::vector<ChangeOfKey> expected;
      std::copy_if(changes.begin(), changes.end(), std::back_inserter(expected),
                   [&](const ChangeOfKey& change) { return watch.must_see(change); });
      const auto [missing, seen] =
          std::mismatch(expected.begin(), expected.end(), watch.seen.begin(), watch.seen.end());
      require(missing == expected.end() && seen == watch.seen.end(), [&] {
        return fmt::format("watcher {}, {}: the committed log has {} where it saw {}", watcher->number,
                           watch.key.empty() ? "all keys" : watch.key,
                           missing == expected.end() ? "nothing" : describe_change(*missing),
                           seen == watch.seen.end() ? "nothing" : describe_change(*seen));
      });
    }
  }
}

}  // namespace whitewater::sim
