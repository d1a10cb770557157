// PodSet: the pods that match the selector, as the API server told last. A list replaces all of it and yields the
// changes that a watch missed; events change single pods. A name with another uid is another pod: the earlier pod is
// gone, and a late DELETED event for it removes nothing. Pure; owned by the KubernetesWatchFsm.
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
    vanished,  // `pod` is what it was last
    replaced,  // the same name with another uid
  };
  Kind kind = Kind::appeared;
  Pod pod;
  bool operator==(const PodChange&) const = default;
};

// Tells the pods that are never left out when there are too many: the own one, and those of its StatefulSet.
class OwnPods {
 public:
  explicit OwnPods(std::string own_name = {}) : own_name_(std::move(own_name)) {}
  [[nodiscard]] bool include(std::string_view name) const;
  [[nodiscard]] bool are_known() const { return !own_name_.empty(); }

 private:
  std::string own_name_;  // may be empty
};

class PodSet {
 public:
  explicit PodSet(OwnPods own = OwnPods()) : own_(std::move(own)) {}
  // Takes a complete list. Above `kubernetes_pods_max` pods are left out, the own ones last.
  std::vector<PodChange> replace(std::vector<Pod> pods);
  // Added, modified or deleted; others change nothing.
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

// The usable pods, ordered by address, at most `candidates_max`: {pod IP, the named container port or `default_port`}.
// Each address once. Terminating pods are marked, and left out first; the own ones are left out last.
[[nodiscard]] std::vector<Candidate> candidates_of(const PodSet& pods, std::uint16_t default_port);
[[nodiscard]] std::string describe(const PodChange& change);

}  // namespace whitewater::discovery
