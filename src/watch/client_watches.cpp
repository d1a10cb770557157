#include "watch/client_watches.hpp"

#include <algorithm>
#include <utility>

#include "api/errors.hpp"
#include "base/assert.hpp"

namespace whitewater::watch {
namespace {

constexpr std::int64_t no_watch = -1;  // the id in a refusal, and in the progress of all watches together
// Events that one piece of work makes of changes: many watches may want the same change.
constexpr std::size_t piece_events = 10'000;
// Previous values read for one response without a break.
constexpr std::size_t lookups_per_take = 500;
// About what an event takes in protobuf beside its keys and values.
constexpr std::size_t event_overhead_bytes = 32;

constexpr std::string_view id_taken = "mvcc: duplicate watch ID provided on the WatchStream";
constexpr std::string_view empty_range = "mvcc: watcher range is empty";

bool is_empty(const kv::KeyRange& range) {
  return !range.is_single() && !range.is_open() && range.end() <= range.begin();
}

// The pair that the change has replaced or deleted, unless that revision is compacted.
std::optional<kv::KeyValue> previous_of(const kv::Store& store, const kv::Change& change) {
  if (!change.is_delete && change.kv.create_revision == change.kv.mod_revision) return std::nullopt;
  kv::RangeRequest request;
  request.key = change.kv.key;
  request.revision = change.kv.mod_revision - 1;
  kv::RangeResult found = store.range(request);
  auto* response = std::get_if<kv::RangeResponse>(&found);
  if (response == nullptr || response->kvs.empty()) return std::nullopt;
  return std::move(response->kvs.front());
}

std::size_t event_bytes(const kv::Change& change, const std::optional<kv::KeyValue>& previous) {
  const auto content_bytes = [](const kv::KeyValue& kv) {
    return event_overhead_bytes + kv.key.size() + kv.value.size();
  };
  return content_bytes(change.kv) + (previous ? content_bytes(*previous) : 0);
}

}  // namespace

ClientWatches::ClientWatches(Hub& hub, ClientOptions options, std::function<void()> on_news)
    : hub_(hub),
      options_(options),
      on_news_(std::move(on_news)),
      in_step_(hub.options().seed),
      in_past_(hub.options().seed) {
  ++hub_.counts().clients;
}

ClientWatches::~ClientWatches() {
  while (!watches_.empty()) remove(watches_.begin()->second);
  --hub_.counts().clients;
}

void ClientWatches::on_change(kv::Revision revision) {
  if (in_step_.position) return;
  in_step_.position = revision;
  on_news_();
}

void ClientWatches::on_request(const kv::Store& store, const api::WatchRequest& request) {
  hub_.catch_up(store);
  if (const auto* wanted = std::get_if<api::WatchCreateRequest>(&request)) create(store, *wanted);
  if (const auto* unwanted = std::get_if<api::WatchCancelRequest>(&request)) cancel(store, unwanted->watch_id);
  if (std::holds_alternative<api::WatchProgressRequest>(request)) {
    // As in etcd, the client asks again when some watch is not that far.
    is_progress_wanted_ = are_in_step();
    maybe_tell_progress();
  }
  on_news_();
}

void ClientWatches::create(const kv::Store& store, const api::WatchCreateRequest& request) {
  const kv::Revision current = store.current_revision();
  Watch watch;
  watch.request = request;
  if (watch.request.key.empty()) watch.request.key = std::string(1, '\0');
  if (request.start_revision < 0) return refuse(current, std::string(api::error_row(api::Error::compacted).message));
  if (is_empty(watch.range())) return refuse(current, std::string(empty_range));
  if (request.watch_id != 0 && watches_.contains(request.watch_id)) return refuse(current, std::string(id_taken));

  if (!options_.hold(watches_bytes_ + watch.size_bytes())) {
    return refuse(current, std::string(api::error_row(api::Error::too_many_requests).message));
  }

  watch.id = choose_id(request.watch_id);
  watch.next = request.start_revision == 0 ? current + 1 : request.start_revision;
  respond(current, {.watch_id = watch.id, .is_created = true});
  if (watch.next < store.compact_revision()) {
    respond(0, {.watch_id = watch.id, .is_canceled = true, .compact_revision = store.compact_revision()});
    (void)options_.hold(watches_bytes_);
    return;
  }
  // After a failure many clients come back at once, and most have missed nothing.
  if (watch.next <= hub_.revision()) {
    watch.next = store.first_change(watch.request.key, watch.request.range_end, watch.next).value_or(current + 1);
  }
  ++hub_.counts().watches;
  watches_bytes_ += watch.size_bytes();
  add(watches_.emplace(watch.id, std::move(watch)).first->second);
}

std::int64_t ClientWatches::choose_id(std::int64_t wanted) {
  if (wanted != 0) return wanted;
  while (watches_.contains(next_id_)) ++next_id_;
  return next_id_++;
}

void ClientWatches::refuse(kv::Revision revision, std::string reason) {
  respond(revision,
          {.watch_id = no_watch, .is_created = true, .is_canceled = true, .cancel_reason = std::move(reason)});
}

bool ClientWatches::all_of(const std::function<bool(const api::WatchCreateRequest&)>& predicate) const {
  return std::ranges::all_of(watches_, [&](const auto& entry) { return predicate(entry.second.request); });
}

void ClientWatches::cancel(const kv::Store& store, std::int64_t id) {
  const auto watch = watches_.find(id);
  if (watch == watches_.end()) return;
  remove(watch->second);
  respond(store.current_revision(), {.watch_id = id, .is_canceled = true});
}

void ClientWatches::respond(kv::Revision header_revision, api::WatchResponse response) {
  waiting_.push_back({.outgoing = {header_revision, std::move(response)}});
}

void ClientWatches::add(Watch& watch) {
  watch.is_in_step = watch.next > hub_.revision();
  if (watch.is_in_step) {
    in_step_.watches.add(watch.range(), &watch);
    hub_.follow(watch.range(), this);
    return;
  }
  ++hub_.counts().behind;
  in_past_.watches.add(watch.range(), &watch);
  look_again(in_past_);
  if (in_past_.position && *in_past_.position <= watch.next) return;
  // The others read what they know already once more, and leave it out.
  if (in_past_.position) {
    for (auto& [id, other] : watches_) {
      if (!other.is_in_step && &other != &watch) other.next = std::max(other.next, *in_past_.position);
    }
  }
  in_past_.position = watch.next;
  in_past_.unfinished.reset();
}

void ClientWatches::remove(Watch& watch) {
  Group& group = watch.is_in_step ? in_step_ : in_past_;
  if (watch.is_in_step) {
    hub_.unfollow(watch.range(), this);
  } else {
    --hub_.counts().behind;
  }
  --hub_.counts().watches;
  watches_bytes_ -= watch.size_bytes();
  (void)options_.hold(watches_bytes_);
  group.watches.remove(watch.range(), &watch);
  if (group.look) std::erase(group.look->concerned, &watch);
  if (group.watches.count() == 0) {
    group.position.reset();
    group.unfinished.reset();
    group.look.reset();
  }
  watches_.erase(watch.id);
}

void ClientWatches::read_on(const kv::Store& store, Group& group) {
  if (group.look) return look_on(group);
  auto read = hub_.read(store, *group.position, &group.unfinished);
  if (std::holds_alternative<kv::ErrorCode>(read)) {
    cancel_compacted(store, group);
  } else if (auto& piece = std::get<std::optional<Piece>>(read)) {
    group.look.emplace(std::move(*piece));
    look_on(group);
  }
}

void ClientWatches::look_on(Group& group) {
  Look& look = *group.look;
  const std::size_t turn_end = look.next + options_.changes_per_turn;
  const std::size_t turn_events = look.events + piece_events;
  for (; look.next < look.piece.changes.size(); ++look.next) {
    const kv::SharedChange& change = look.piece.changes[look.next];
    if (look.events >= piece_events && change->kv.mod_revision > look.upto) break;
    if (look.next == turn_end || look.events >= turn_events) return;
    group.watches.for_each(change->kv.key, [&](Watch& watch) {
      if (!watch.wants(*change)) return;
      if (watch.changes.empty()) look.concerned.push_back(&watch);
      watch.changes.push_back(change);
      ++look.events;
    });
    if (look.events >= piece_events) look.upto = change->kv.mod_revision;
  }
  std::vector<Watch*> concerned = std::move(look.concerned);
  const kv::Revision upto = look.upto;
  group.look.reset();
  std::sort(concerned.begin(), concerned.end(), [](const Watch* a, const Watch* b) { return a->id < b->id; });
  for (Watch* watch : concerned) {
    watch->has_had_events = true;
    hub_.counts().events += watch->changes.size();
    respond(upto, {.watch_id = watch->id, .events = std::exchange(watch->changes, {})});
    waiting_.back().wants_previous = watch->request.prev_kv;
    waiting_.back().wants_fragments = watch->request.fragment;
  }
  group.position = upto + 1;
}

// A new watch may want a change that was looked at already.
void ClientWatches::look_again(Group& group) {
  if (!group.look) return;
  for (Watch* watch : group.look->concerned) watch->changes.clear();
  group.look.reset();
}

void ClientWatches::cancel_compacted(const kv::Store& store, Group& group) {
  const kv::Revision start = store.history_start();
  for (auto next = watches_.begin(); next != watches_.end();) {
    Watch& watch = (next++)->second;
    if (watch.is_in_step != (&group == &in_step_) || std::max(watch.next, *group.position) >= start) continue;
    respond(0, {.watch_id = watch.id, .is_canceled = true, .compact_revision = store.compact_revision()});
    remove(watch);
    if (!group.position) return;  // that was the last one
  }
  group.position = start;
}

void ClientWatches::join_those_in_step() {
  for (auto& [id, watch] : watches_) {
    if (watch.is_in_step) continue;
    in_past_.watches.remove(watch.range(), &watch);
    --hub_.counts().behind;
    watch.next = std::max(watch.next, *in_past_.position);
    add(watch);
    WW_ASSERT(watch.is_in_step);
  }
  in_past_.position.reset();
}

bool ClientWatches::is_in_step(const Watch& watch) const {
  return watch.is_in_step && hub_.revision() >= watch.request.start_revision;
}

bool ClientWatches::are_in_step() const {
  return !watches_.empty() &&
         std::all_of(watches_.begin(), watches_.end(), [&](const auto& one) { return is_in_step(one.second); });
}

// Behind the events that are still to be read.
void ClientWatches::maybe_tell_progress() {
  if (!is_progress_wanted_ || in_step_.position) return;
  is_progress_wanted_ = false;
  if (are_in_step()) respond(hub_.revision(), {.watch_id = no_watch});
}

void ClientWatches::on_progress_time() {
  const bool is_slow = !waiting_.empty() || in_step_.position;
  for (auto& [id, watch] : watches_) {
    const bool has_had_events = std::exchange(watch.has_had_events, false);
    if (is_slow || has_had_events || !watch.request.progress_notify || !is_in_step(watch)) continue;
    respond(hub_.revision(), {.watch_id = id});
  }
  on_news_();
}

bool ClientWatches::has_work() const { return !waiting_.empty() || in_step_.position || in_past_.position; }

std::optional<Outgoing> ClientWatches::take(const kv::Store& store) {
  if (waiting_.empty()) {
    hub_.catch_up(store);
    if (in_step_.position) read_on(store, in_step_);
    if (in_step_.position && *in_step_.position > hub_.revision()) in_step_.position.reset();
    if (in_past_.position) read_on(store, in_past_);
    if (in_past_.position && *in_past_.position > hub_.revision()) join_those_in_step();
    maybe_tell_progress();
  }
  return waiting_.empty() ? std::nullopt : take_waiting(store);
}

std::optional<Outgoing> ClientWatches::take_waiting(const kv::Store& store) {
  Waiting& first = waiting_.front();
  api::WatchResponse& response = first.outgoing.response;
  const auto& events = response.events;
  const std::size_t bytes_max = first.wants_fragments ? options_.fragment_bytes : options_.whole_bytes;
  for (std::size_t lookups = 0;
       (first.wants_previous || first.wants_fragments) && first.taken + first.ready < events.size();) {
    if (lookups == lookups_per_take) return std::nullopt;
    const kv::Change& change = *events[first.taken + first.ready];
    std::optional<kv::KeyValue> previous;
    if (first.wants_previous) {
      previous = previous_of(store, change);
      ++lookups;
    }
    const std::size_t bytes = event_bytes(change, previous);
    if (first.ready > 0 && first.ready_bytes + bytes >= bytes_max) break;
    if (first.wants_previous) response.previous.push_back(std::move(previous));
    ++first.ready;
    first.ready_bytes += bytes;
  }
  const bool is_whole = first.taken == 0 && (first.ready == 0 || first.ready == events.size());
  if (is_whole) {
    Outgoing whole = std::move(first.outgoing);
    waiting_.pop_front();
    return whole;
  }
  Outgoing fragment{first.outgoing.header_revision, {.watch_id = response.watch_id}};
  const auto begin = events.begin() + static_cast<std::ptrdiff_t>(first.taken);
  fragment.response.events.assign(begin, begin + static_cast<std::ptrdiff_t>(first.ready));
  fragment.response.previous = std::exchange(response.previous, {});
  first.taken += std::exchange(first.ready, 0);
  first.ready_bytes = 0;
  fragment.response.is_fragment = first.taken < events.size();
  if (!fragment.response.is_fragment) waiting_.pop_front();
  return fragment;
}

}  // namespace whitewater::watch
