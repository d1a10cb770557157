#include "cluster/member_attributes.hpp"

#include <algorithm>
#include <iterator>
#include <tuple>

#include "base/url.hpp"

namespace whitewater::cluster {
namespace {

auto content_of(const MemberAttributes& row) {
  return std::tie(row.name, row.peer_urls, row.client_urls, row.request_bytes_max);
}

// Returns true if `a` is a newer version than `b`. The content breaks a tie, so that all members pick the same one of
// two concurrent updates.
bool is_newer(const MemberAttributes& a, const MemberAttributes& b) {
  return std::tuple(a.incarnation, a.edit, content_of(a)) > std::tuple(b.incarnation, b.edit, content_of(b));
}

}  // namespace

AttributeTable::AttributeTable(const MemberAttributes& own, const std::vector<MemberAttributes>& stored)
    : self_(own.id), rows_{own} {
  for (const MemberAttributes& row : stored) merge_one(row);
}

bool AttributeTable::merge_one(const MemberAttributes& told) {
  const auto row = std::ranges::find(rows_, told.id, &MemberAttributes::id);
  if (row == rows_.end()) {
    rows_.push_back(told);
    return true;
  }
  const MemberAttributes before = *row;  // NOLINT(performance-unnecessary-copy-initialization): the row changes below
  // If this member was restarted from an older copy of its disk, its restart count (incarnation) has gone backwards. A
  // peer may then hold outdated values of this member's name and URLs that look newer than the current ones. Give the
  // current values a higher incarnation than the peer's, so that they win.
  const bool is_of_forgotten_run =
      told.id == self_ && is_newer(told, before) &&
      (told.incarnation != before.incarnation || told.edit == 0 || told.client_urls != before.client_urls);
  if (is_of_forgotten_run) {
    row->incarnation = told.incarnation.next();
    row->edit = 0;
  } else if (is_newer(told, before)) {
    *row = told;
  }
  row->is_to_vote = before.is_to_vote || told.is_to_vote;
  return is_of_forgotten_run || content_of(*row) != content_of(before) || row->is_to_vote != before.is_to_vote;
}

bool AttributeTable::merge(const std::vector<MemberAttributes>& told, const core::Configuration& configuration) {
  bool has_changed = false;
  for (const MemberAttributes& row : told) has_changed = merge_one(row) || has_changed;
  // Drop the names and URLs of nodes outside `configuration` only when there are more than attributes_max entries. Such
  // a node may well be a current member, because a member that is catching up passes through old configurations.
  while (rows_.size() > attributes_max) {
    const auto oldest = std::ranges::find_if(
        rows_, [&](const MemberAttributes& row) { return row.id != self_ && !configuration.contains(row.id); });
    rows_.erase(oldest == rows_.end() ? std::prev(oldest) : oldest);
  }
  return has_changed;
}

const MemberAttributes* AttributeTable::find(base::NodeId id) const {
  const auto row = std::ranges::find(rows_, id, &MemberAttributes::id);
  return row == rows_.end() ? nullptr : &*row;
}

std::optional<core::Member> AttributeTable::place_kept_at(const std::string& address, const core::Node& node) const {
  for (const core::Member& learner : node.configuration().learners) {
    const MemberAttributes* row = find(learner.id);
    if (row == nullptr || row->has_started() || !base::names_address(row->peer_urls, address)) continue;
    const auto progress = node.progress().find(learner.id);
    if (progress == node.progress().end() || progress->second.match().is_zero()) return learner;
  }
  return std::nullopt;
}

std::set<base::NodeId> AttributeTable::added_as_voters() const {
  std::set<base::NodeId> ids;
  for (const MemberAttributes& row : rows_) {
    if (row.is_to_vote) ids.insert(row.id);
  }
  return ids;
}

}  // namespace whitewater::cluster
