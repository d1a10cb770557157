// KubernetesWatchFsm tracks the set of pods and chooses the next request to the Kubernetes API (docs/decisions/0005).
// It runs a LIST page by page, and then repeats a WATCH from the list's resource version. It does no I/O, and knows of
// HTTP only what the error statuses mean. KubernetesSource owns it and sends the requests.
//
// A LIST chooses its resource version as follows:
// 1. The first LIST asks for "0", which accepts whatever the server has cached.
// 2. A later LIST asks for at least the newest version seen, so that a lagging server cannot return an older state.
// 3. A LIST asks for no version, which means the newest, if the server could not use the known version (410, 504, or
//    any other refusal that is not caused by load).
// 4. A LIST also asks for no version after a response that was too large. The server then splits the result into pages,
//    which it does not do for version "0".
//
// If a watch stream has delivered a new version when it ends, the next WATCH continues from that version. Otherwise the
// pods are listed again. Resource versions are opaque and are only compared for equality.
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "base/backoff.hpp"
#include "base/rng.hpp"
#include "base/time.hpp"
#include "discovery/kubernetes/pod_set.hpp"

namespace whitewater::discovery {

struct KubernetesWatchOptions {
  // The name of this member's pod, which may be empty. If the Kubernetes API returns more pods than discovery can
  // track, the pods of this member's StatefulSet are kept first.
  std::string own_name;
  base::Duration backoff_min = base::milliseconds(800);
  base::Duration backoff_max = base::seconds(30);
  // A longer Retry-After from the server is reduced to this value.
  base::Duration retry_after_max = base::seconds(300);
  base::Duration healthy_after = base::seconds(2);  // A watch stream that has lasted this long resets the backoff.
  // The timeoutSeconds of a WATCH is `watch_min` plus a random duration of up to `watch_spread`.
  base::Duration watch_min = base::seconds(290);
  base::Duration watch_spread = base::seconds(60);
};

struct PodListRequest {
  std::string resource_version;  // The resource version to ask for. An empty string asks for the newest state.
  std::string continue_token;    // The token for the next page of a list. If it is set, `resource_version` is empty.
};
struct PodWatchRequest {
  std::string resource_version;
  base::Duration timeout{0};
};
struct PodWait {
  base::Duration delay{0};
};
using PodStep = std::variant<PodListRequest, PodWatchRequest, PodWait>;

// The reason why a request to the API server failed, or why a watch stream was abandoned.
struct PodFailure {
  enum class Kind : std::uint8_t {
    lost,       // The connection failed, broke or timed out, or the response was empty or unreadable.
    gone,       // The server returned 410 or 504, because the resource version is too old, or newer than the server's.
    throttled,  // The server returned 429 or 503.
    too_large,  // The response had more pods or bytes than the limits allow.
    refused,    // The server returned any other error status.
  };
  Kind kind = Kind::lost;
  // The delay that the server has requested with a `throttled` failure, or 0 if it requested none.
  base::Duration retry_after{0};
};
[[nodiscard]] PodFailure failure_of_status(int http_status, base::Duration retry_after);

class KubernetesWatchFsm {
 public:
  KubernetesWatchFsm(KubernetesWatchOptions options, base::Rng rng);

  // Returns the next step, which is a LIST request, a WATCH request, or a wait. After a wait (PodWait), call this
  // function again.
  [[nodiscard]] PodStep next_step();
  // Makes the next step a new LIST, and cancels any pending backoff.
  void want_list();
  // Takes the response to a PodListRequest. All changes are returned with the last page of the list. If the list has
  // too many pods, those of this member's StatefulSet are kept, and as many others as fit.
  std::vector<PodChange> on_page(PodPage page);
  // Takes an event from the running watch and returns the changes. After an error event, is_watching() is false and the
  // caller must close the stream.
  std::vector<PodChange> on_event(const WatchEvent& event);
  // Reports that the request from the last next_step() has failed. If a watch stream had already begun, call
  // on_watch_end() instead.
  void on_failure(const PodFailure& failure);
  enum class StreamEnd : std::uint8_t { closed, unreadable };
  // Reports that the watch stream has ended after running for `lived`. It may have timed out, lost its connection, or
  // delivered an error event or an unreadable line. After an unreadable line the pods are listed again, because a
  // resumed watch would deliver the same line.
  void on_watch_end(base::Duration lived, StreamEnd end);

  [[nodiscard]] bool is_watching() const { return state_ == State::watching; }
  // Returns true once at least one LIST has completed.
  [[nodiscard]] bool is_known() const { return is_known_; }
  [[nodiscard]] const PodSet& pods() const { return pods_; }
  [[nodiscard]] std::uint64_t list_count() const { return list_count_; }

 private:
  enum class State : std::uint8_t { listing, watching };
  void restart_list();
  void keep(Pod pod);
  void back_off(base::Duration at_least);

  KubernetesWatchOptions options_;
  base::Rng rng_;
  State state_ = State::listing;
  PodSet pods_;
  bool is_known_ = false;
  bool wants_newest_ = false;  // True if the next LIST must ask for the newest state instead of a resource version.
  // True if the current Kubernetes WATCH has delivered a resource version other than the one from which it started.
  bool has_new_version_ = false;
  std::string version_;  // The newest resource version seen. It is empty before the first LIST has completed.
  std::string continue_token_;
  std::vector<Pod> pages_;  // The pods received so far in the current LIST, except those of this member's StatefulSet.
  // The pods of this member's StatefulSet received so far in the current LIST. This vector and `pages_` together hold
  // at most kubernetes_pods_max pods.
  std::vector<Pod> own_pages_;
  std::uint32_t page_count_ = 0;
  base::Backoff backoff_;
  base::Duration pending_wait_{0};
  std::uint32_t failures_in_a_row_ = 0;
  std::uint64_t list_count_ = 0;
};

}  // namespace whitewater::discovery
