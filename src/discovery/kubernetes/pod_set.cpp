#include "discovery/kubernetes/pod_set.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

namespace whitewater::discovery {

bool OwnPods::include(std::string_view name) const {
  if (own_name_.empty()) return false;
  return name == own_name_ || (ordinal_of(own_name_) && ordinal_of(name) && stem_of(name) == stem_of(own_name_));
}

// Makes room when `pods_` has reached its size limit, by removing a pod that does not belong to this member's
// StatefulSet. Returns false if there is no such pod.
bool PodSet::make_room(std::vector<PodChange>& changes) {
  const auto other =
      std::find_if(pods_.rbegin(), pods_.rend(), [this](const auto& item) { return !own_.include(item.first); });
  if (other == pods_.rend()) return false;
  changes.push_back({PodChange::Kind::vanished, std::move(other->second)});
  pods_.erase(std::next(other).base());
  return true;
}

void PodSet::put(Pod pod, std::vector<PodChange>& changes) {
  const auto it = pods_.find(pod.name);
  if (it == pods_.end()) {
    const bool is_full = pods_.size() == kubernetes_pods_max;
    if (is_full && (!own_.include(pod.name) || !make_room(changes))) return;
    changes.push_back({PodChange::Kind::appeared, pod});
    auto name = pod.name;
    pods_.emplace(std::move(name), std::move(pod));
    return;
  }
  if (it->second == pod) return;
  changes.push_back({it->second.uid == pod.uid ? PodChange::Kind::changed : PodChange::Kind::replaced, pod});
  it->second = std::move(pod);
}

std::vector<PodChange> PodSet::replace(std::vector<Pod> pods) {
  std::vector<PodChange> changes;
  std::set<std::string> listed;
  for (const auto& pod : pods) listed.insert(pod.name);
  // Remove the pods that are missing from the new list before adding any, so that the new pods fit within the size
  // limit.
  for (auto it = pods_.begin(); it != pods_.end();) {
    if (listed.contains(it->first)) {
      ++it;
      continue;
    }
    changes.push_back({PodChange::Kind::vanished, std::move(it->second)});
    it = pods_.erase(it);
  }
  for (auto& pod : pods) put(std::move(pod), changes);
  return changes;
}

std::vector<PodChange> PodSet::apply(const WatchEvent& event) {
  std::vector<PodChange> changes;
  if (event.type == WatchEvent::Type::added || event.type == WatchEvent::Type::modified) put(event.pod, changes);
  if (event.type == WatchEvent::Type::deleted) {
    const auto it = pods_.find(event.pod.name);
    if (it == pods_.end() || it->second.uid != event.pod.uid) return changes;
    changes.push_back({PodChange::Kind::vanished, std::move(it->second)});
    pods_.erase(it);
  }
  return changes;
}

const Pod* PodSet::find(std::string_view name) const {
  const auto it = pods_.find(name);
  return it == pods_.end() ? nullptr : &it->second;
}

std::vector<Candidate> candidates_of(const PodSet& pods, std::uint16_t default_port) {
  std::vector<Candidate> candidates;
  // Two pods can have the same address, because an IP may be reassigned before the old pod's object is deleted. Each
  // address is used only once.
  std::set<base::HostPort> taken;
  for (const auto& [is_terminating, is_own] :
       {std::pair(false, true), std::pair(false, false), std::pair(true, true), std::pair(true, false)}) {
    for (const auto& [name, pod] : pods.pods()) {
      if (!is_usable(pod) || candidates.size() == candidates_max) continue;
      if (pod.is_terminating != is_terminating || pods.own().include(name) != is_own) continue;
      auto candidate = make_candidate(name, {pod.ip, pod.port != 0 ? pod.port : default_port}, {pod.ip});
      if (!taken.insert(candidate.address).second) continue;
      candidate.uid = pod.uid;
      candidate.is_terminating = is_terminating;
      candidates.push_back(std::move(candidate));
    }
  }
  std::sort(candidates.begin(), candidates.end(),
            [](const Candidate& a, const Candidate& b) { return a.address < b.address; });
  return candidates;
}

std::string describe(const PodChange& change) {
  switch (change.kind) {
    case PodChange::Kind::appeared:
      return "pod " + describe(change.pod) + " appeared";
    case PodChange::Kind::changed:
      return "pod " + describe(change.pod) + " changed";
    case PodChange::Kind::vanished:
      return "pod " + change.pod.name + " is gone";
    case PodChange::Kind::replaced:
      return "pod " + describe(change.pod) + " is a new incarnation under the same name";
  }
  return {};
}

}  // namespace whitewater::discovery
