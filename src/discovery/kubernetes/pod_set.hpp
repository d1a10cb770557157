// PodSet holds the pods that match the label selector, as last reported by the API server. A full list replaces the
// whole set and yields the changes that a watch has missed. A watch event changes a single pod. Pods with the same name
// but different uids are different pods, so a late DELETED event for the earlier pod removes nothing. The class does no
// I/O, and KubernetesWatchFsm owns it.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "discovery/kubernetes/objects.hpp"

namespace whitewater::discovery {

struct PodChange {
  enum class Kind : std::uint8_t {
    appeared,
    changed,
    vanished,  // The pod no longer exists. `pod` holds its last known state.
    replaced,  // A new pod with a different uid has taken over the name.
  };
  Kind kind = Kind::appeared;
  Pod pod;
  bool operator==(const PodChange&) const = default;
};

// OwnPods recognizes this member's own pod and the other pods of its StatefulSet by their names. These pods have
// priority if there are too many pods to keep.
class OwnPods {
 public:
  explicit OwnPods(std::string own_name = {}) : own_name_(std::move(own_name)) {}
  [[nodiscard]] bool include(std::string_view name) const;
  [[nodiscard]] bool are_known() const { return !own_name_.empty(); }

 private:
  std::string own_name_;  // The name of this member's pod. It is empty if the name is unknown.
};

class PodSet {
 public:
  explicit PodSet(OwnPods own = OwnPods()) : own_(std::move(own)) {}
  // Replaces the set with a complete list of pods and returns the changes. At most `kubernetes_pods_max` pods are kept,
  // and the pods of this member's StatefulSet have priority.
  std::vector<PodChange> replace(std::vector<Pod> pods);
  // Applies an `added`, `modified` or `deleted` watch event and returns the changes. Other events change nothing.
  std::vector<PodChange> apply(const WatchEvent& event);

  [[nodiscard]] const Pod* find(std::string_view name) const;
  [[nodiscard]] const std::map<std::string, Pod, std::less<>>& pods() const { return pods_; }
  [[nodiscard]] const OwnPods& own() const { return own_; }

 private:
  void put(Pod pod, std::vector<PodChange>& changes);
  bool make_room(std::vector<PodChange>& changes);

  OwnPods own_;
  std::map<std::string, Pod, std::less<>> pods_;
};

// Returns a candidate for each usable pod, sorted by address and without duplicate addresses. The address is the pod's
// IP with its named container port, or else with `default_port`. Terminating pods are marked as such. If there are more
// than `candidates_max` pods, terminating pods are dropped first, and the pods of this member's StatefulSet last.
[[nodiscard]] std::vector<Candidate> candidates_of(const PodSet& pods, std::uint16_t default_port);
[[nodiscard]] std::string describe(const PodChange& change);

}  // namespace whitewater::discovery
