#include "watch/model.hpp"

#include <algorithm>

#include "catch.hpp"

namespace whitewater::watch::test {

namespace {

std::string show(const kv::Change& change) {
  return change.kv.key + (change.is_delete ? " deleted" : "") + " @" + std::to_string(change.kv.mod_revision);
}

}  // namespace

void History::apply(const std::vector<Write>& writes) {
  const kv::Revision revision = revision_ + 1;
  for (const Write& write : writes) {
    const auto found = now_.find(write.key);
    ModelChange made;
    if (found != now_.end()) made.previous = found->second;
    made.change.is_delete = write.value.empty();
    made.change.kv.key = write.key;
    made.change.kv.mod_revision = revision;
    if (write.value.empty()) {
      if (found == now_.end()) continue;
      now_.erase(found);
    } else {
      made.change.kv.create_revision = made.previous ? made.previous->create_revision : revision;
      made.change.kv.version = made.previous ? made.previous->version + 1 : 1;
      made.change.kv.value = write.value;
      now_[write.key] = made.change.kv;
    }
    changes_.push_back(std::move(made));
    revision_ = revision;
  }
}

void CheckedClient::on_request(const api::WatchRequest& request, kv::Revision current) {
  const auto* wanted = std::get_if<api::WatchCreateRequest>(&request);
  if (wanted == nullptr) return;
  asked_.push_back(*wanted);
  asked_at_.push_back(current);
}

bool CheckedClient::wants(const Watch& watch, const ModelChange& change) const {
  const std::string& key = change.change.kv.key;
  const std::string& end = watch.request.range_end;
  if (change.change.is_delete ? watch.request.no_delete : watch.request.no_put) return false;
  if (end.empty()) return key == watch.request.key;
  return key >= watch.request.key && (end == std::string(1, '\0') || key < end);
}

void CheckedClient::on_response(const Outgoing& outgoing, kv::Revision compacted) {
  const api::WatchResponse& response = outgoing.response;
  if (response.is_created) {
    REQUIRE_FALSE(asked_.empty());
    REQUIRE(response.events.empty());
    const api::WatchCreateRequest request = asked_.front();
    const kv::Revision current = asked_at_.front();
    asked_.erase(asked_.begin());
    asked_at_.erase(asked_at_.begin());
    REQUIRE(outgoing.header_revision == current);
    if (response.is_canceled) {
      REQUIRE(response.watch_id == -1);
      return;
    }
    REQUIRE_FALSE(watches_.contains(response.watch_id));
    if (request.watch_id != 0) REQUIRE(response.watch_id == request.watch_id);
    watches_[response.watch_id] = {request, request.start_revision == 0 ? current + 1 : request.start_revision};
    return;
  }
  if (response.watch_id == -1) {
    REQUIRE(response.events.empty());
    check_complete(outgoing.header_revision);
    for (const auto& [id, watch] : watches_) REQUIRE(watch.request.start_revision <= outgoing.header_revision);
    ++counts_.progress;
    return;
  }
  REQUIRE(watches_.contains(response.watch_id));
  Watch& watch = watches_[response.watch_id];
  if (response.is_canceled) {
    REQUIRE(response.events.empty());
    if (response.compact_revision != 0) {
      REQUIRE(outgoing.header_revision == 0);
      REQUIRE(response.compact_revision <= compacted);
      REQUIRE(watch.next < response.compact_revision);
      ++counts_.compacted;
    }
    watches_.erase(response.watch_id);
    return;
  }
  check_events(watch, outgoing, compacted);
}

void CheckedClient::check_events(Watch& watch, const Outgoing& outgoing, kv::Revision compacted) {
  const api::WatchResponse& response = outgoing.response;
  const auto& all = history_.changes();
  REQUIRE_FALSE(response.events.empty());
  REQUIRE(response.previous.size() == (watch.request.prev_kv ? response.events.size() : 0));
  const bool may_be_fragment = watch.request.fragment || !response.is_fragment;
  REQUIRE(may_be_fragment);
  const kv::Revision last = response.events.back()->kv.mod_revision;
  REQUIRE(outgoing.header_revision >= last);

  auto expected = std::find_if(all.begin(), all.end(),
                               [&](const ModelChange& one) { return one.change.kv.mod_revision >= watch.next; });
  const auto skip_unwanted = [&] {
    while (expected != all.end() && !wants(watch, *expected)) ++expected;
  };
  for (std::size_t skipped = 0; skipped < watch.in_revision; ++skipped, ++expected) skip_unwanted();
  std::size_t in_last = 0;
  for (std::size_t i = 0; i < response.events.size(); ++i, ++expected) {
    skip_unwanted();
    REQUIRE(expected != all.end());
    INFO("watch " << response.watch_id << ", event " << show(*response.events[i]) << ", expected "
                  << show(expected->change) << ", next " << watch.next);
    REQUIRE(*response.events[i] == expected->change);
    if (response.events[i]->kv.mod_revision == last) ++in_last;
    // The value before may be compacted by the time at which the client takes the event.
    const bool is_kept = last - 1 >= compacted && response.events[i]->kv.mod_revision - 1 >= compacted;
    if (watch.request.prev_kv && (is_kept || response.previous[i])) {
      REQUIRE((response.previous[i] ? std::optional(response.previous[i]->kv) : std::nullopt) == expected->previous);
    }
  }
  counts_.events += static_cast<int>(response.events.size());
  if (response.is_fragment) {
    ++counts_.fragments;
    watch.in_revision = last == watch.next ? watch.in_revision + in_last : in_last;
    watch.next = last;
    return;
  }
  // Whole revisions, and everything up to the header's revision.
  skip_unwanted();
  const bool is_whole = expected == all.end() || expected->change.kv.mod_revision > outgoing.header_revision;
  REQUIRE(is_whole);
  watch.in_revision = 0;
  watch.next = outgoing.header_revision + 1;
}

void CheckedClient::check_complete(kv::Revision revision) const {
  for (const auto& [id, watch] : watches_) {
    REQUIRE(watch.in_revision == 0);
    for (const ModelChange& one : history_.changes()) {
      const kv::Revision made = one.change.kv.mod_revision;
      const bool is_missing = made >= watch.next && made <= revision && wants(watch, one);
      REQUIRE_FALSE(is_missing);
    }
  }
}

std::vector<std::int64_t> CheckedClient::watches() const {
  std::vector<std::int64_t> ids;
  for (const auto& [id, watch] : watches_) ids.push_back(id);
  return ids;
}

}  // namespace whitewater::watch::test
