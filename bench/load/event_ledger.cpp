#include "load/event_ledger.hpp"

#include <algorithm>

#include "load/requests.hpp"

namespace whitewater::bench {

void EventLedger::on_response(std::size_t watcher, std::string_view watch_response) {
  Watcher& own = watchers_.at(watcher);
  const std::uint64_t count_before = own.seen.count;
  std::string_view rest = watch_response;
  while (const auto field = base::take_field(rest)) {
    if (field->number == wire::watch_events) {
      const std::int64_t revision = integer_in(field_in(field->bytes, wire::event_pair).bytes, wire::pair_mod_revision);
      if (revision <= own.last_revision) own.is_disordered = true;
      own.last_revision = revision;
      own.seen.add(revision);
      event_bytes_ += field->bytes.size();
    } else if (field->number == wire::watch_created && field->integer != 0) {
      ++created_count_;
    } else if (field->number == wire::watch_canceled && field->integer != 0) {
      const std::string_view reason = field_in(watch_response, wire::watch_cancel_reason).bytes;
      on_error("a watch was cancelled: " + std::string(reason.empty() ? "its revision is compacted" : reason));
    }
  }
  if (!rest.empty()) on_error("a watch response is no protobuf message");
  if (own.seen.count > count_before) ++response_count_;
}

void EventLedger::on_error(std::string_view text) {
  if (error_.empty()) error_ = text;
}

std::uint64_t EventLedger::lag() const {
  std::uint64_t fewest = written_.count;
  for (const Watcher& watcher : watchers_) fewest = std::min(fewest, watcher.seen.count);
  return written_.count - fewest;
}

WatchResult EventLedger::result() const {
  WatchResult result{
      .watchers = watchers_.size(), .event_bytes = event_bytes_, .responses = response_count_, .first_error = error_};
  for (const Watcher& watcher : watchers_) {
    result.events += watcher.seen.count;
    result.missing += written_.count - std::min(written_.count, watcher.seen.count);
    const bool has_others = watcher.seen.count > written_.count ||
                            (watcher.seen.count == written_.count && watcher.seen.sum != written_.sum);
    if (watcher.is_disordered || has_others) ++result.wrong_watchers;
  }
  return result;
}

}  // namespace whitewater::bench
