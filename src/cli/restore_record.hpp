// The record that the chart's values restore.* have been used: a ConfigMap in the pod's namespace. It outlasts the
// members' volumes and the Job. Its owner is a ConfigMap that the chart renders while the values are set, so Kubernetes
// deletes it when they are removed. Blocks the calling thread.
#pragma once

#include <optional>
#include <string>

namespace whitewater::cli {

[[nodiscard]] inline std::string restore_record_name(const std::string& owner) { return owner + "-done"; }

// `restore` says what was asked for. Returns why the record could not be made. One that exists stays as it is.
[[nodiscard]] std::optional<std::string> record_restore(const std::string& owner, const std::string& restore);

}  // namespace whitewater::cli
