#include "standby/census/writers.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace whitewater::standby {
namespace {

constexpr std::size_t unjudged_max = 16'384;
constexpr std::size_t rhythms_max = 2048;
constexpr std::size_t recalled_max = 64;
// A key may be deleted by a client or by the expiry of its lease. Telling the two apart costs a read from the store, so
// at most this many deletions are examined in one batch.
constexpr std::size_t deletions_judged_max = 64;
constexpr base::Duration visit_gap = base::seconds(5);
// The longest gap at which two bursts of writes to a key already count as periodic. A longer gap may be a coincidence,
// so it takes a third burst after a similar gap.
constexpr base::Duration short_period_max = base::seconds(120);
// The upper bound for durations that another member reports, so that no sum overflows.
constexpr std::uint64_t recalled_ms_max = 365ULL * 24 * 3600 * 1000;

base::Duration recalled_time(std::uint64_t ms) {
  return base::milliseconds(static_cast<std::int64_t>(std::min(ms, recalled_ms_max)));
}

// Returns whether `key` may have been deleted at `revision` because its lease ended. A cluster makes such deletions by
// itself, so they are no evidence that a client still writes to it.
bool is_end_of_lease(const kv::Store& store, const std::vector<kv::LeaseId>& leases, const std::string& key,
                     kv::Revision revision) {
  const auto before = revision > store.compact_revision() ? store.pair_before(key, revision) : std::nullopt;
  return !before || (before->lease != 0 && !std::ranges::binary_search(leases, before->lease));
}

}  // namespace

base::Instant Writers::Rhythm::overdue_at() const { return last + period * 3 / 2 + visit_gap; }

bool Writers::Rhythm::is_regular() const {
  return period > base::Duration(0) &&
         (period <= short_period_max || std::chrono::abs(period - period_before) <= period / 4);
}

void Writers::begin(base::Instant now, const status::SourceWriters& earlier) {
  began_ = now - recalled_time(earlier.watched_ms);
  if (earlier.last) last_ = Write{0, now - recalled_time(earlier.last->ago_ms), earlier.last->key};
  for (const status::SourceWriter& one : earlier.recent) {
    const base::Instant at = now - recalled_time(one.ago_ms);
    table_of(one.key)[one.key] = {at, at, recalled_time(one.period_ms), recalled_time(one.period_before_ms)};
  }
}

// Returns the keys and key prefixes that clients write directly to the standby's source cluster. The standby's leader
// sends this list to its followers, so that the information survives a leader change. The list has a size limit. It
// prefers entries that were written repeatedly, and then prefixes over keys.
status::SourceWriters Writers::recall(base::Instant now) const {
  status::SourceWriters all{base::whole_ms(now - began_)};
  if (last_) all.last = {last_->key, base::whole_ms(now - last_->at)};
  for (const bool has_come_back : {true, false}) {
    for (const Rhythms* table : {&directories_, &keys_}) {
      for (const auto& [name, one] : *table) {
        const bool is_wanted =
            has_come_back ? one.period > base::Duration(0) && now < one.overdue_at() : one.period == base::Duration(0);
        if (is_wanted && all.recent.size() < recalled_max)
          all.recent.push_back(
              {name, base::whole_ms(now - one.last), base::whole_ms(one.period), base::whole_ms(one.period_before)});
      }
    }
  }
  return all;
}

void Writers::on_change(base::Instant now, const kv::Change& change) {
  if (!unjudged_.empty() && change.kv.mod_revision <= unjudged_.back().revision) return;
  if (unjudged_.size() == unjudged_max) unjudged_.pop_front();
  unjudged_.push_back({change.kv.mod_revision, now, change.kv.key.substr(0, example_bytes_max), change.is_delete});
}

void Writers::ask(base::Instant now, kv::Revision upto, ForwardedQuestion& question) {
  while (!unjudged_.empty() && now - unjudged_.front().at > ForwardedCalls::memory / 2) unjudged_.pop_front();
  if (unjudged_.empty()) return;
  question.after = unjudged_.front().revision - 1;
  for (const Write& write : unjudged_) {
    const auto count = static_cast<std::size_t>(write.revision - question.after);
    if (write.revision > upto || now - write.at < answer_time || count > ForwardedQuestion::revisions_max) break;
    question.revision_count = count;
  }
}

void Writers::on_answers(const kv::Store& store, const std::vector<kv::LeaseId>& leases,
                         const ForwardedQuestion& question, std::span<const ForwardedAnswer> answers) {
  const kv::Revision last = question.after + static_cast<kv::Revision>(question.revision_count);
  for (std::size_t deletions = 0; !unjudged_.empty() && unjudged_.front().revision <= last; unjudged_.pop_front()) {
    const Write& write = unjudged_.front();
    const auto place = static_cast<std::size_t>(write.revision - question.after - 1);
    const bool is_forwarded =
        std::ranges::any_of(answers, [&](const ForwardedAnswer& one) { return one.revisions.at(place); });
    const bool may_be_no_client =
        !is_forwarded && write.is_delete &&
        (++deletions > deletions_judged_max || is_end_of_lease(store, leases, write.key, write.revision));
    if (!may_be_no_client) on_write(write, is_forwarded);
  }
}

void Writers::on_write(const Write& write, bool is_forwarded) {
  if (!is_forwarded) last_ = write;
  const std::string_view key = write.key;
  for (const std::string_view name : {key, key.substr(0, key.rfind('/') + 1)}) {
    Rhythms& table = table_of(name);
    const auto found = table.find(name);
    if (is_forwarded) {
      if (found != table.end()) table.erase(found);
    } else if (found != table.end()) {
      Rhythm& rhythm = found->second;
      if (write.at - std::exchange(rhythm.last, write.at) < visit_gap) continue;
      rhythm.period_before = std::exchange(rhythm.period, write.at - rhythm.visit_began);
      rhythm.visit_began = write.at;
    } else if (!name.empty()) {
      if (table.size() >= rhythms_max) make_room(table);
      table.emplace(name, Rhythm{write.at, write.at});
    }
  }
}

// Evicts half of the keys or key prefixes whose write times `table` tracks. Those with only one burst of writes so far
// go first, and then the least recently written.
void Writers::make_room(Rhythms& table) {
  const auto worth = [](const Rhythm& one) { return std::pair(one.period > base::Duration(0), one.last); };
  std::vector<std::pair<bool, base::Instant>> worths;
  for (const auto& [name, one] : table) worths.push_back(worth(one));
  const auto middle = worths.begin() + std::ssize(worths) / 2;
  std::ranges::nth_element(worths, middle);
  std::erase_if(table, [&](const auto& one) { return worth(one.second) <= *middle; });
}

void Writers::add_findings(base::Instant now, Findings& findings) const {
  Finding regular;
  Finding irregular;
  for (const Rhythms* table : {&keys_, &directories_}) {
    for (const auto& [name, one] : *table) {
      if (one.period == base::Duration(0) || now >= one.overdue_at()) continue;
      Finding& finding = one.is_regular() ? regular : irregular;
      finding.add_example(fmt::format("{} after {}", key_example(name), describe_time(one.period)));
      finding.until = std::max(finding.until, one.overdue_at());
    }
  }
  if (last_ && now < last_->at + quiet_time) {
    findings.clients.push_back(
        {fmt::format("a write did not come through this standby, {} ago", describe_time(now - last_->at)),
         {key_example(last_->key)},
         last_->at + quiet_time});
  } else if (last_) {
    findings.caveats.push_back(
        {fmt::format(
             "the last write that did not come through this standby was {} ago; make sure that its client has moved",
             describe_time(now - last_->at)),
         {key_example(last_->key)}});
  }
  if (!regular.examples.empty()) {
    regular.text = fmt::format(
        "keys are written at the source again and again; they count until they are written here, or for {} more",
        describe_time(regular.until - now));
    findings.clients.push_back(std::move(regular));
  }
  if (!irregular.examples.empty()) {
    irregular.text =
        fmt::format("keys were written at the source more than once, far apart; wait {} to see whether that goes on",
                    describe_time(irregular.until - now));
    findings.caveats.push_back(std::move(irregular));
  }
  findings.caveats.push_back(
      {fmt::format("writes have been watched for {}; to see a job that runs more seldom, wait for its next run",
                   describe_time(now - began_))});
}

}  // namespace whitewater::standby
