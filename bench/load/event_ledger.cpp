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
  std::uint64_t most = 0;
  for (std::size_t prefix = 0; prefix < written_.size(); ++prefix) {
    std::uint64_t fewest = written_[prefix].count;
    for (std::size_t i = prefix; i < watchers_.size(); i += written_.size()) {
      fewest = std::min(fewest, watchers_[i].seen.count);
    }
    most = std::max(most, written_[prefix].count - fewest);
  }
  return most;
}

WatchResult EventLedger::result() const {
  WatchResult result{
      .watchers = watchers_.size(), .event_bytes = event_bytes_, .responses = response_count_, .first_error = error_};
  for (std::size_t i = 0; i < watchers_.size(); ++i) {
    const Watcher& watcher = watchers_[i];
    const Tally& written = written_[prefix_of(i)];
    result.events += watcher.seen.count;
    result.missing += written.count - std::min(written.count, watcher.seen.count);
    const bool has_others =
        watcher.seen.count > written.count || (watcher.seen.count == written.count && watcher.seen.sum != written.sum);
    if (watcher.is_disordered || has_others) ++result.wrong_watchers;
  }
  return result;
}

}  // namespace whitewater::bench
