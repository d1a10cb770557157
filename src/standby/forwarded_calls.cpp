#include "standby/forwarded_calls.hpp"

#include <algorithm>

#include "kv/leases.hpp"

namespace whitewater::standby {
namespace {

constexpr std::size_t forwarded_writes_max = 1'000'000;

}  // namespace

void ForwardedCalls::on_write(base::Instant now, kv::Revision revision) {
  writes_.push_back({now, revision, writes_.empty() ? revision : std::max(revision, writes_.back().highest)});
  while (now - writes_.front().at > memory || writes_.size() > forwarded_writes_max) writes_.pop_front();
}

void ForwardedCalls::forget_ended_leases(base::Instant now, const kv::Store& store) {
  std::erase_if(renewals_, [&](const auto& lease) {
    return now - lease.second > memory && store.leases().find(lease.first) == nullptr;
  });
}

ForwardedAnswer ForwardedCalls::answer(base::Instant now, const ForwardedQuestion& question) const {
  ForwardedAnswer answer{std::vector<bool>(question.revision_count)};
  // `writes_` lists the writes that this member has forwarded to the source cluster, and can be long. Use a binary
  // search to skip those up to the revision `question.after`, because a full scan would hold up the replica's thread.
  auto write = question.revision_count == 0 ? writes_.end()
                                            : std::ranges::upper_bound(writes_, question.after, {}, &Write::highest);
  for (; write != writes_.end(); ++write) {
    const auto place = static_cast<std::size_t>(write->revision - question.after - 1);
    if (write->revision > question.after && place < question.revision_count) answer.revisions[place] = true;
  }
  for (const kv::LeaseId id : question.leases) {
    const auto found = renewals_.find(id);
    answer.renewed_ago.push_back(found == renewals_.end() ? std::nullopt : std::optional(now - found->second));
  }
  return answer;
}

}  // namespace whitewater::standby
