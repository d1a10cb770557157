// This header decodes the JSON responses of the Kubernetes API: a page of a pod list, a watch event, a Status, the
// result of an access review, and a StatefulSet's replicas. Every value is checked against a size limit before it is
// kept, and unknown fields are ignored. The code does no I/O. request.hpp builds the requests, and client.hpp sends
// them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "discovery/candidate.hpp"

namespace whitewater::discovery {

// The size limit of one response body, such as one page of a list.
inline constexpr std::size_t kubernetes_body_bytes_max = 16UL << 20;
// The size limit of one event in a Kubernetes watch on pods. It is below the 1.5 MiB that the API server allows for an
// object, but a real pod takes only a few kilobytes.
inline constexpr std::size_t kubernetes_line_bytes_max = 1UL << 20;
// The maximum number of pods that discovery tracks, including finished pods and pods without an address.
inline constexpr std::size_t kubernetes_pods_max = 4 * candidates_max;
// The length limit of a resource version, a uid or a status message.
inline constexpr std::size_t kubernetes_text_bytes_max = 512;
inline constexpr std::size_t kubernetes_continue_bytes_max = 8UL << 10;

enum class PodPhase : std::uint8_t { pending, running, succeeded, failed, unknown };

struct Pod {
  std::string name;
  std::string uid;  // The pod's uid, which distinguishes pods of the same name.
  std::string ip;   // The pod's IP address. It is empty until the pod has one.
  PodPhase phase = PodPhase::unknown;
  bool is_terminating = false;  // True if the pod has a deletionTimestamp.
  // The pod's Ready condition. It is only informational, because peers are dialled whether or not they are ready.
  bool is_ready = false;
  // The number of the container port that has the peer port's name, or 0 if the pod has no such port.
  std::uint16_t port = 0;
  std::string stateful_set = {};  // The name of the StatefulSet that controls the pod. It is empty if none does.
  bool operator==(const Pod&) const = default;
};
// Returns true if the pod is worth connecting to, because it has an IP address and has neither succeeded nor failed.
[[nodiscard]] bool is_usable(const Pod& pod);

struct PodPage {
  std::string resource_version;  // The list's resource version. It is opaque and is only compared for equality.
  std::string continue_token;    // The token that requests the next page. It is empty on the last page.
  std::vector<Pod> pods;
};

// An error that the API server reports, either as the body of a response or as an event in a watch stream.
struct KubernetesStatus {
  int code = 0;
  std::string reason;   // The machine-readable reason, such as "Expired" or "Forbidden".
  std::string message;  // The server's message, truncated to kubernetes_text_bytes_max.
};

struct WatchEvent {
  enum class Type : std::uint8_t { added, modified, deleted, bookmark, error };
  Type type = Type::error;
  Pod pod;                       // The pod of an `added`, `modified` or `deleted` event.
  std::string resource_version;  // The resource version, which every event except `error` has.
  KubernetesStatus status;       // The details of an `error` event.
};

// Each decoder fails with `malformed` if its input is not the expected object, and with `limit_exceeded` if it exceeds
// a size limit. `port_name` is the name of the container port on which peers listen.
[[nodiscard]] base::Result<PodPage> decode_pod_page(std::string_view body, std::string_view port_name);
[[nodiscard]] base::Result<WatchEvent> decode_watch_event(std::string_view line, std::string_view port_name);
[[nodiscard]] base::Result<KubernetesStatus> decode_status(std::string_view body);
// Returns whether the response to a SelfSubjectAccessReview allows the access.
[[nodiscard]] base::Result<bool> decode_access_review(std::string_view body);
// Returns the replica count and the first ordinal from a StatefulSet object.
[[nodiscard]] base::Result<Replicas> decode_replicas(std::string_view body);
[[nodiscard]] std::string_view describe(PodPhase phase);
[[nodiscard]] std::string describe(const Pod& pod);
[[nodiscard]] std::string describe(const KubernetesStatus& status);

}  // namespace whitewater::discovery
