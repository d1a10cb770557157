// These functions build the URL paths and bodies of requests to the Kubernetes API, and describe failed responses. They
// send nothing and never handle the service account's token.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "discovery/kubernetes/watch_fsm.hpp"

namespace whitewater::discovery {

// The number of pods that a LIST requests per page. With large pods, such a page takes about two megabytes.
inline constexpr std::uint32_t kubernetes_page_pods = 100;

// The permission that an access review checks: one verb on one kind of object, in one namespace.
struct AccessQuestion {
  std::string verb;      // The API verb, such as "list".
  std::string group;     // The API group. An empty string means the core group.
  std::string resource;  // The resource type, such as "pods".
  std::string name;      // The name of a single object. If it is empty, the check covers all objects of the type.
};

// Percent-encodes every byte of `text` except the unreserved characters of RFC 3986.
[[nodiscard]] std::string url_encoded(std::string_view text);
[[nodiscard]] std::string target_of(const PodListRequest& list, std::string_view name_space, std::string_view selector);
[[nodiscard]] std::string target_of(const PodWatchRequest& watch, std::string_view name_space,
                                    std::string_view selector);
[[nodiscard]] std::string stateful_set_target(std::string_view name_space, std::string_view name);
[[nodiscard]] std::string pod_target(std::string_view name_space, std::string_view name);
// The pod label that holds the member's role, "leader" or "follower". A Kubernetes service can use it to select the
// leader.
inline constexpr std::string_view role_label = "whitewater.io/role";
// Returns a JSON merge patch (RFC 7386) that sets a pod's role label. The patch contains the pod's uid, so the server
// rejects it with 422 if another pod has taken over the name.
[[nodiscard]] std::string role_patch(std::string_view uid, std::string_view role);
inline constexpr std::string_view access_review_target = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";
[[nodiscard]] std::string access_review_body(const AccessQuestion& question, std::string_view name_space);

// Returns a text such as "list pods" or "get statefulsets.apps whitewater".
[[nodiscard]] std::string describe(const AccessQuestion& question);
// Parses a Retry-After header that holds a number of seconds. Returns 0 for a date or any other value.
[[nodiscard]] base::Duration parse_retry_after(std::string_view field);
// Describes a response whose HTTP status is not 2xx, for example as "403 Forbidden: pods is forbidden…". It uses the
// Status object in `body` if there is one.
[[nodiscard]] std::string describe_failure(unsigned http_status, std::string_view body);

}  // namespace whitewater::discovery
