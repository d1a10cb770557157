#include "watch/client_watches.hpp"

#include <algorithm>
#include <utility>

#include "api/errors.hpp"
#include "base/assert.hpp"

namespace whitewater::watch {
namespace {

constexpr std::int64_t no_watch = -1;  // the id in a refusal, and in the progress of all watches together
// A revision is given to the watches one after the other when it has more events for each of them, beyond a piece.
constexpr std::size_t events_per_watch = 2;
constexpr std::size_t removals_per_turn = 500;
// Of the groups that catch up, the oldest has the other turns.
constexpr std::uint64_t turns_per_turn_of_second = 4;
// Protobuf's libraries take no message of 2 GiB.
constexpr std::size_t message_bytes_max = 1UL << 30;

constexpr std::string_view id_taken = "mvcc: duplicate watch ID provided on the WatchStream";
constexpr std::string_view empty_range = "mvcc: watcher range is empty";

bool is_empty(const kv::KeyRange& range) {
  return !range.is_single() && !range.is_open() && range.end() <= range.begin();
}

}  // namespace

ClientWatches::ClientWatches(Hub& hub, ClientOptions options, std::function<void()> on_news)
    : hub_(hub), options_(options), on_news_(std::move(on_news)), in_step_(hub.options().seed) {
  ++hub_.counts().clients;
}

ClientWatches::~ClientWatches() {
  while (remove_some()) {
  }
  WW_ASSERT(watches_bytes_ == 0);
  hub_.pool().lent_bytes() -= lists_bytes_;
  --hub_.counts().clients;
}

bool ClientWatches::remove_some() {
  drop_look(in_step_);
  for (Group& group : in_past_) drop_look(group);
  for (std::size_t i = 0; i < removals_per_turn && !watches_.empty(); ++i) remove(watches_.begin()->second);
  return !watches_.empty();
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
  watch.serial = ++last_serial_;
  watch.next = request.start_revision == 0 ? current + 1 : request.start_revision;
  watch.resumes_at = request.start_revision == 0 ? current : request.start_revision;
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
  if (watch.next > hub_.revision()) {
    watch.group = &in_step_;
    hub_.follow(watch.range(), this);
  } else {
    watch.group = &group_in_past(watch.next);
    ++hub_.counts().behind;
  }
  watch.group->watches.add(watch.range(), &watch);
}

// The oldest group that has yet to read this revision. Only a group that has not begun goes back for it.
ClientWatches::Group& ClientWatches::group_in_past(kv::Revision next) {
  std::erase_if(in_past_, [](const Group& group) { return !group.position; });
  for (Group& group : in_past_) {
    if (!group.has_begun) group.position = std::min(*group.position, next);
    if (group.look ? group.look->piece.upto < next : *group.position <= next) return group;
  }
  in_past_.emplace_back(hub_.options().seed).position = next;
  return in_past_.back();
}

void ClientWatches::remove(Watch& watch) {
  Group& group = *watch.group;
  if (&group == &in_step_) {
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
    group.look.reset();
  }
  watches_.erase(watch.id);
}

bool ClientWatches::read_in_past(const kv::Store& store, bool has_room) {
  std::erase_if(in_past_, [](const Group& group) { return !group.position; });
  if (in_past_.empty()) return false;
  const bool is_for_second = in_past_.size() > 1 && ++turns_in_past_ % turns_per_turn_of_second == 0;
  Group& group = *std::next(in_past_.begin(), is_for_second ? 1 : 0);
  const bool has_read = read_on(store, group, has_room);
  group.has_begun |= has_read;
  if (group.position && *group.position > hub_.revision()) join_those_in_step(group);
  return has_read;
}

bool ClientWatches::read_on(const kv::Store& store, Group& group, bool has_room) {
  if (!group.look) {
    auto read = hub_.read(store, *group.position, has_room);
    auto* piece = std::get_if<std::optional<Piece>>(&read);
    if (piece == nullptr) {
      cancel_compacted(store, group);
    } else if (!*piece) {
      return false;
    } else if ((*piece)->is_long) {
      select_from_long(group, (*piece)->upto);
    } else {
      group.look.emplace(std::move(**piece));
    }
  }
  if (group.look) look_on(group);
  return true;
}

void ClientWatches::look_on(Group& group) {
  Look& look = *group.look;
  const std::size_t piece_events = options_.piece_events;
  const std::size_t turn_end = look.next + options_.changes_per_turn;
  const std::size_t turn_events = look.events + piece_events;
  for (; look.next < look.piece.changes.size(); ++look.next) {
    const api::SharedEvent& change = look.piece.changes[look.next];
    if (look.events >= piece_events && change->kv.mod_revision > look.upto) break;
    if (look.events >= piece_events + events_per_watch * group.watches.count()) {
      const kv::Revision revision = change->kv.mod_revision;
      end_look(group, revision - 1);
      return select_from_long(group, revision);
    }
    if (look.next == turn_end || look.events >= turn_events) return;
    group.watches.for_each(change->kv.key, [&](Watch& watch) {
      if (!watch.wants(*change)) return;
      if (watch.changes.empty()) look.concerned.push_back(&watch);
      watch.changes.push_back(change);
      ++look.events;
    });
    if (look.events >= piece_events) look.upto = change->kv.mod_revision;
  }
  end_look(group, look.upto);
}

void ClientWatches::end_look(Group& group, kv::Revision upto) {
  std::vector<Watch*> concerned = std::move(group.look->concerned);
  group.look.reset();
  std::sort(concerned.begin(), concerned.end(), [](const Watch* a, const Watch* b) { return a->id < b->id; });
  for (Watch* watch : concerned) {
    Events events = std::exchange(watch->changes, {});
    while (!events.empty() && events.back()->kv.mod_revision > upto) events.pop_back();
    if (events.empty()) continue;
    watch->has_had_events = true;
    watch->resumes_at = events.back()->kv.mod_revision + 1;
    respond_with_events(*watch, upto, std::move(events));
  }
  group.position = upto + 1;
}

void ClientWatches::select_from_long(Group& group, kv::Revision revision) {
  const std::shared_ptr<LongRevision> slices = hub_.long_revision(revision);
  for (const auto& [id, watch] : watches_) {
    if (watch.group != &group || watch.next > revision) continue;
    respond_with_events(watch, revision, {});
    waiting_.back().selection = std::make_unique<Selection>(Selection{slices, watch.request});
  }
  group.position = revision + 1;
}

void ClientWatches::respond_with_events(const Watch& watch, kv::Revision upto, Events events) {
  hub_.counts().events += events.size();
  waiting_events_ += events.size();
  waiting_.push_back({.outgoing = {upto, {.watch_id = watch.id, .events = std::move(events)}},
                      .wants_previous = watch.request.prev_kv,
                      .wants_fragments = watch.request.fragment,
                      .serial = watch.serial});
}

void ClientWatches::drop_look(Group& group) {
  if (!group.look) return;
  for (Watch* watch : group.look->concerned) watch->changes.clear();
  group.look.reset();
}

void ClientWatches::cancel_compacted(const kv::Store& store, Group& group) {
  const kv::Revision start = store.history_start();
  for (auto next = watches_.begin(); next != watches_.end();) {
    Watch& watch = (next++)->second;
    if (watch.group != &group || std::max(watch.next, *group.position) >= start) continue;
    respond(0, {.watch_id = watch.id, .is_canceled = true, .compact_revision = store.compact_revision()});
    remove(watch);
    if (!group.position) return;  // that was the last one
  }
  group.position = start;
}

void ClientWatches::join_those_in_step(Group& group) {
  for (auto& [id, watch] : watches_) {
    if (watch.group != &group) continue;
    group.watches.remove(watch.range(), &watch);
    --hub_.counts().behind;
    watch.next = std::max(watch.next, *group.position);
    add(watch);
    WW_ASSERT(watch.group == &in_step_);
  }
  group.position.reset();
}

bool ClientWatches::is_in_step(const Watch& watch) const {
  return watch.group == &in_step_ && hub_.revision() >= watch.request.start_revision;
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

void ClientWatches::prepare_to_resume(const kv::Store& store) {
  const auto is_compacted = [&](const auto& one) { return one.second.resumes_at < store.compact_revision(); };
  if (std::ranges::any_of(watches_, is_compacted)) on_request(store, api::WatchProgressRequest{});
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

bool ClientWatches::has_work() const {
  return !waiting_.empty() || in_step_.position ||
         std::ranges::any_of(in_past_, [](const Group& group) { return group.position.has_value(); });
}

std::optional<Outgoing> ClientWatches::take(const kv::Store& store, Room room) {
  WW_ASSERT(!is_broken_);
  lacks_room_ = false;
  if (waiting_.empty()) {
    WW_ASSERT(waiting_events_ == 0);
    hub_.catch_up(store);
    bool has_read = in_step_.position && read_on(store, in_step_, room.for_piece);
    if (in_step_.position && *in_step_.position > hub_.revision()) in_step_.position.reset();
    has_read |= read_in_past(store, room.for_piece);
    maybe_tell_progress();
    lacks_room_ = !has_read && waiting_.empty() && has_work();
  }
  std::optional<Outgoing> outgoing = waiting_.empty() ? std::nullopt : take_waiting(store, room.for_part);
  if (outgoing) outgoing->is_followed = !waiting_.empty() && waiting_.front().is_ready();
  count_lists(outgoing ? outgoing->response.events.capacity() + outgoing->response.previous.capacity() : 0);
  return outgoing;
}

void ClientWatches::count_lists(std::size_t handed_out) {
  std::size_t count = handed_out + waiting_events_;
  const auto add_look = [&count](const Group& group) {
    if (group.look) count += group.look->piece.changes.size() + group.look->events;
  };
  add_look(in_step_);
  std::ranges::for_each(in_past_, add_look);
  hub_.pool().lent_bytes() -= std::exchange(lists_bytes_, count * sizeof(api::SharedEvent));
  hub_.pool().lent_bytes() += lists_bytes_;
}

std::optional<Outgoing> ClientWatches::take_waiting(const kv::Store& store, bool has_room) {
  Waiting& first = waiting_.front();
  if (first.is_ready()) return pop_waiting();
  if (!delivery_) {
    const std::size_t whole_bytes = first.wants_previous ? options_.whole_bytes : message_bytes_max;
    const std::size_t bytes_max = first.wants_fragments ? options_.fragment_bytes : whole_bytes;
    delivery_.emplace(hub_.pool(), first.outgoing.response.events, first.selection.get(),
                      DeliveryOptions{first.wants_previous, bytes_max, options_.part_bytes});
  }
  Delivery::Step step = delivery_->step(store, has_room);
  std::optional<Outgoing> outgoing;
  if (auto* part = std::get_if<api::WatchResponse>(&step)) {
    if (first.selection) {
      hub_.counts().events += part->events.size();
      if (Watch* watch = watch_of(first)) watch->has_had_events = true;
    }
    part->watch_id = first.outgoing.response.watch_id;
    outgoing = {first.outgoing.header_revision, std::move(*part), delivery_->has_taken_room()};
  } else {
    const Delivery::Pause pause = std::get<Delivery::Pause>(step);
    if (pause == Delivery::Pause::compacted) return cancel_waiting(store);
    lacks_room_ = pause == Delivery::Pause::lacks_room;
    is_broken_ = pause == Delivery::Pause::broken;
  }
  if (delivery_->is_done()) (void)pop_waiting();
  return outgoing;
}

Outgoing ClientWatches::pop_waiting() {
  delivery_.reset();
  Outgoing outgoing = std::move(waiting_.front().outgoing);
  waiting_.pop_front();
  waiting_events_ -= outgoing.response.events.size();
  return outgoing;
}

ClientWatches::Watch* ClientWatches::watch_of(const Waiting& waiting) {
  const auto found = watches_.find(waiting.outgoing.response.watch_id);
  return found != watches_.end() && found->second.serial == waiting.serial ? &found->second : nullptr;
}

// The watch ends in the place of its lost events, before any progress that waits behind them.
Outgoing ClientWatches::cancel_waiting(const kv::Store& store) {
  Watch* watch = watch_of(waiting_.front());
  const std::int64_t id = pop_waiting().response.watch_id;
  if (watch != nullptr) {
    remove(*watch);
  } else {
    // The client has cancelled it meanwhile, and is told of its end once.
    const auto answer = std::ranges::find_if(waiting_, [&](const Waiting& one) {
      return one.outgoing.response.watch_id == id && one.outgoing.response.is_canceled;
    });
    WW_ASSERT(answer != waiting_.end());
    waiting_.erase(answer);
  }
  return {0, {.watch_id = id, .is_canceled = true, .compact_revision = store.compact_revision()}};
}

}  // namespace whitewater::watch
