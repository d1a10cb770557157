#include "cluster/membership_history.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>

#include "base/small_file.hpp"
#include "discovery/candidate.hpp"

namespace whitewater::cluster {
namespace {

enum class Standing : std::uint8_t { voter, learner };

std::map<base::NodeId, std::pair<Standing, std::string>> standings(const core::Configuration& configuration) {
  std::map<base::NodeId, std::pair<Standing, std::string>> all;
  for (const core::Member& member : configuration.learners) all[member.id] = {Standing::learner, member.name};
  for (const core::Member& member : configuration.next_learners) all[member.id] = {Standing::learner, member.name};
  for (const core::Member& member : configuration.voters) all[member.id] = {Standing::voter, member.name};
  return all;
}

}  // namespace

std::vector<MembershipEvent> changes_between(const core::Configuration& before, const core::Configuration& after) {
  const auto old_standings = standings(before);
  const auto new_standings = standings(after);
  std::vector<MembershipEvent> events;
  const auto add = [&](const char* kind, base::NodeId id, const std::string& name) {
    MembershipEvent event;
    event.kind = kind;
    event.id = base::to_hex(id);
    event.name = name;
    event.reason = after.reason;
    events.push_back(std::move(event));
  };
  for (const auto& [id, now] : new_standings) {
    const auto was = old_standings.find(id);
    if (was == old_standings.end()) {
      add(before.voters.empty() ? "founded" : "joined", id, now.second);
    } else if (was->second.first != now.first) {
      add(now.first == Standing::voter ? "promoted" : "demoted", id, now.second);
    } else if (was->second.second != now.second) {
      add("address", id, now.second);
    }
  }
  for (const auto& [id, was] : old_standings) {
    if (!new_standings.contains(id)) add("removed", id, was.second);
  }
  return events;
}

MembershipHistory::MembershipHistory(std::string path, Writer writer)
    : path_(std::move(path)), writer_(std::move(writer)) {
  std::ifstream in(path_);
  std::string line;
  for (std::size_t bytes = 0; bytes < history_file_bytes_max && std::getline(in, line); bytes += line.size()) {
    ++lines_in_file_;
    auto event = status::from_json<MembershipEvent>(line);
    if (!event) continue;
    last_index_ = std::max(last_index_, event->index);
    events_.push_back(std::move(*event));
    if (events_.size() > history_events_max) events_.pop_front();
  }
}

std::vector<MembershipEvent> MembershipHistory::on_configuration(const replica::AppliedConfiguration& applied,
                                                                 std::int64_t unix_seconds) {
  if (applied.configuration.is_joint()) return {};
  std::vector<MembershipEvent> events = changes_between(last_, applied.configuration);
  last_ = applied.configuration;
  if (applied.index.value <= last_index_) return {};
  last_index_ = applied.index.value;
  for (MembershipEvent& event : events) {
    event.index = applied.index.value;
    event.term = applied.term.value;
    event.unix_seconds = unix_seconds;
    if (event.reason.empty()) event.reason = event.kind == "founded" ? "the founders of the cluster" : "by request";
    events_.push_back(event);
    if (events_.size() > history_events_max) events_.pop_front();
    append(event);
  }
  return events;
}

std::int64_t MembershipHistory::without_vote_since(std::uint64_t id) const {
  const std::string text = base::to_hex(id);
  const auto newest = std::find_if(events_.rbegin(), events_.rend(), [&](const MembershipEvent& event) {
    return event.id == text && (event.kind == "demoted" || event.kind == "joined");
  });
  return newest == events_.rend() ? 0 : newest->unix_seconds;
}

std::optional<std::uint32_t> MembershipHistory::lowest_ordinal(std::string_view stem) const {
  std::optional<std::uint32_t> lowest;
  const auto consider = [&](const std::string& address) {
    const std::string name = discovery::pod_name_of(address.substr(0, address.rfind(':')));
    const auto ordinal = discovery::ordinal_of(name);
    if (ordinal && discovery::stem_of(name) == stem) lowest = std::min(lowest.value_or(*ordinal), *ordinal);
  };
  for (const MembershipEvent& event : events_) consider(event.name);
  // Also consider the current members. `events_` holds only the recorded membership changes, so it may not mention a
  // member that joined long ago.
  for (const core::Member& member : last_.members()) consider(member.name);
  return lowest;
}

// Appends `event` to the history file. When the file exceeds twice history_events_max lines, it is rewritten with only
// the retained events.
void MembershipHistory::append(const MembershipEvent& event) {
  if (path_.empty()) return;
  if (++lines_in_file_ > 2 * history_events_max) return rewrite();
  writer_([path = path_, line = to_json(event) + '\n'] { std::ofstream(path, std::ios::app) << line; });
}

void MembershipHistory::rewrite() {
  std::string text;
  for (const MembershipEvent& event : events_) text += to_json(event) + '\n';
  lines_in_file_ = events_.size();
  writer_([path = std::filesystem::path(path_), text = std::move(text)] {
    (void)base::replace_file(path.parent_path(), path.filename(), text, base::Sync::no);
  });
}

}  // namespace whitewater::cluster
