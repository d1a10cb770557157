// Records that the Helm chart's `restore.*` values have been used. The record is a ConfigMap, so it survives the loss
// of the members' volumes and the deletion of the chart's restore Job.
//
// The chart renders a second ConfigMap only while the values are set. That ConfigMap owns the record, so Kubernetes
// deletes the record when the values are removed.
//
// This code blocks the calling thread.
#pragma once

#include <optional>
#include <string>

namespace whitewater::cli {

[[nodiscard]] inline std::string restore_record_name(const std::string& owner) { return owner + "-done"; }

// Marks a restore as done by creating the ConfigMap `<owner>-done`, unless it already exists. The new ConfigMap holds
// `restore`, the command line of the restore. It is owned by the ConfigMap `owner`, so Kubernetes deletes the two
// together. Returns an error message on failure.
[[nodiscard]] std::optional<std::string> record_restore(const std::string& owner, const std::string& restore);

}  // namespace whitewater::cli
