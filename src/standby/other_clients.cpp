#include "standby/other_clients.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/text.hpp"
#include "kv/leases.hpp"

namespace whitewater::standby {
namespace {

// Longer than a check takes.
constexpr base::Duration forwarded_memory = base::seconds(60);
constexpr std::size_t forwarded_writes_max = 1'000'000;
// A lease's time is told in whole seconds, and a while after it was read.
constexpr base::Duration lease_time_error = base::milliseconds(1500);
constexpr std::int64_t lease_seconds_max = 1'000'000'000;
constexpr std::size_t examples_max = 3;
constexpr std::size_t example_bytes_max = 120;

std::string key_example(std::string_view key) { return '"' + base::key_text(key.substr(0, example_bytes_max)) + '"'; }

void add_example(std::vector<std::string>& examples, std::string example) {
  if (examples.size() < examples_max && std::ranges::count(examples, example) == 0)
    examples.push_back(std::move(example));
}

// The first key that a client has changed at this revision. Nothing if the source did that itself, as a lease ended.
std::optional<std::string> client_key_at(const kv::Store& store, kv::Revision revision) {
  if (revision <= store.compact_revision()) return "(compacted)";
  std::string key;
  bool is_delete = false;
  store.for_each_change_after({revision - 1, kv::record_sub_meta}, [&](kv::RecordId, std::string_view bytes) {
    const kv::RecordView record = kv::decode_own_record(bytes);
    key = record.key;
    is_delete = record.tombstone;
    return false;
  });
  const auto before = is_delete ? store.pair_before(key, revision) : std::nullopt;
  const bool has_lease_ended = before && before->lease != 0 && store.leases().find(before->lease) == nullptr;
  return has_lease_ended ? std::nullopt : std::optional(key);
}

}  // namespace

void ForwardedCalls::on_write(base::Instant now, kv::Revision revision) {
  writes_.emplace_back(now, revision);
  while (now - writes_.front().first > forwarded_memory || writes_.size() > forwarded_writes_max) writes_.pop_front();
}

void ForwardedCalls::forget_ended_leases(base::Instant now, const kv::Store& store) {
  std::erase_if(renewals_, [&](const auto& lease) {
    return now - lease.second > forwarded_memory && store.leases().find(lease.first) == nullptr;
  });
}

ForwardedAnswer ForwardedCalls::answer(base::Instant now, const ForwardedQuestion& question) const {
  ForwardedAnswer answer{std::vector<bool>(question.revision_count)};
  for (const auto& [time, revision] : writes_) {
    const auto place = static_cast<std::size_t>(revision - question.after - 1);
    if (revision > question.after && place < question.revision_count) answer.revisions[place] = true;
  }
  for (const kv::LeaseId id : question.leases) {
    const auto found = renewals_.find(id);
    answer.renewed_ago.push_back(found == renewals_.end() ? std::nullopt : std::optional(now - found->second));
  }
  return answer;
}

// A new leader of etcd gives every lease its whole time, which is no renewal.
void OtherClients::on_view(const SourceView& view) {
  if (std::exchange(term_, view.term) != view.term) leases_.clear();
  std::erase_if(leases_, [&](const auto& lease) { return !std::ranges::binary_search(view.leases, lease.first); });
}

// Clients renew a lease after a third of its time.
void OtherClients::on_times(std::span<const LeaseTime> times) {
  for (const LeaseTime& time : times) {
    if (time.ttl_seconds <= 0) continue;
    const base::Duration ttl = base::seconds(std::min(time.ttl_seconds, lease_seconds_max));
    const base::Duration passed =
        base::seconds(std::clamp<std::int64_t>(time.ttl_seconds - time.remaining_seconds, 0, lease_seconds_max));
    const base::Instant end = time.at + (ttl - passed);
    Seen& seen = leases_.emplace(time.id, Seen{end}).first->second;
    const bool is_held = end > seen.first_end + lease_time_error && passed <= ttl / 2 + base::seconds(1);
    seen.renewed_at = is_held ? std::optional(time.at - passed) : std::nullopt;
  }
}

ForwardedQuestion OtherClients::question(kv::Revision after, kv::Revision upto) const {
  const auto count =
      std::min(static_cast<std::size_t>(std::max<kv::Revision>(upto - after, 0)), ForwardedQuestion::revisions_max);
  ForwardedQuestion question{after, count};
  for (const auto& [id, seen] : leases_) {
    if (seen.renewed_at && question.leases.size() < ForwardedQuestion::leases_max) question.leases.push_back(id);
  }
  return question;
}

std::vector<std::string> OtherClients::findings(base::Instant now, const kv::Store& store,
                                                const ForwardedQuestion& question,
                                                std::span<const ForwardedAnswer> answers) const {
  constexpr std::size_t counted_max = 1000;
  std::vector<std::string> findings;
  std::vector<std::string> examples;
  std::size_t count = 0;
  for (std::size_t i = 0; i < question.revision_count && count < counted_max; ++i) {
    if (std::ranges::any_of(answers, [&](const ForwardedAnswer& one) { return one.revisions.at(i); })) continue;
    const auto key = client_key_at(store, question.after + 1 + static_cast<kv::Revision>(i));
    if (!key) continue;
    ++count;
    add_example(examples, key_example(*key));
  }
  if (count > 0) {
    findings.push_back(fmt::format("writes that did not come through this standby: {}{}, such as to {}", count,
                                   count == counted_max ? " or more" : "", fmt::join(examples, ", ")));
  }
  examples.clear();
  count = 0;
  for (std::size_t i = 0; i < question.leases.size(); ++i) {
    const auto seen = leases_.find(question.leases[i]);
    if (seen == leases_.end() || !seen->second.renewed_at) continue;
    const auto has_renewed = [&](const ForwardedAnswer& one) {
      return one.renewed_ago.at(i) && now - *one.renewed_ago[i] + lease_time_error >= *seen->second.renewed_at;
    };
    if (std::ranges::any_of(answers, has_renewed)) continue;
    ++count;
    const kv::LeaseTable::Entry* entry = store.leases().find(seen->first);
    const bool has_key = entry != nullptr && !entry->keys.empty();
    add_example(examples, fmt::format("{:016x}{}", static_cast<std::uint64_t>(seen->first),
                                      has_key ? " with " + key_example(*entry->keys.begin()) : ""));
  }
  if (count > 0) {
    findings.push_back(fmt::format("leases that were last renewed at the source itself: {}, such as {}", count,
                                   fmt::join(examples, ", ")));
  }
  return findings;
}

}  // namespace whitewater::standby
