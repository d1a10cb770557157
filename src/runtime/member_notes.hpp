// MemberNotes keeps small state files in the data directory, next to the log and the store. They record:
// - the last entry that each member has acknowledged;
// - an entry that is known to be committed but is missing from this member's log, if there is one;
// - a summary of the terms in this member's log (its lineage);
// - the host and Kubernetes namespace in which this data directory was last used;
// - whether the directory is a copy of another member's;
// - whether the cluster rejects plaintext connections between members.
//
// Earlier versions ignore these files. The server owns the object, and it runs on the replica's thread. It only stores
// data and makes no decisions.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/acknowledged.hpp"
#include "runtime/whole_file.hpp"

namespace whitewater::runtime {

// The host and Kubernetes namespace in which a member's data directory was last used. The namespace matters because
// pods in different namespaces can have the same name.
struct Place {
  std::string name_space;  // The Kubernetes namespace, or empty if it is unknown or there is none.
  std::string host;        // The host name or address at which the member was reachable.
  bool operator==(const Place&) const = default;
};

// A state file that records whether the cluster is "closed", which means that it rejects plaintext connections between
// members. The store holds the same setting, but may not have flushed it before a restart. Also, a new member learns
// the setting from its peers before its store has it.
struct ClosureNote {
  base::ClusterId cluster{};
  bool is_closed = false;
  // The log index at which `is_closed` is known to have been the cluster's setting, or zero if the setting is unknown.
  base::Index as_of{};
  // If an operator has re-enabled plaintext between members, the cluster does not disable it automatically before this
  // time.
  std::int64_t open_until_unix_s = 0;
  bool operator==(const ClosureNote&) const = default;
};

struct LineageNote {
  // The id of the cluster that this member belonged to when it saved `lineage`. The saved value is ignored if the
  // member now belongs to another cluster.
  base::ClusterId cluster{};
  core::Lineage lineage{};
  bool operator==(const LineageNote&) const = default;
};

// These functions encode and decode the state files. Each encoding ends with a checksum of the preceding bytes. A
// decoder returns an empty result if the text is damaged.
[[nodiscard]] std::string encode(const std::vector<core::Acknowledged>& acknowledged);
[[nodiscard]] std::vector<core::Acknowledged> decode_acknowledged(std::string_view text);
[[nodiscard]] std::string encode(const core::MissingEntry& missing);
[[nodiscard]] std::optional<core::MissingEntry> decode_missing(std::string_view text);
[[nodiscard]] std::string encode(const Place& place);
[[nodiscard]] std::optional<Place> decode_place(std::string_view text);
[[nodiscard]] std::string encode(const ClosureNote& closure);
[[nodiscard]] ClosureNote decode_closure(std::string_view text);
[[nodiscard]] std::string encode(const LineageNote& note);
[[nodiscard]] LineageNote decode_lineage_note(std::string_view text);

class MemberNotes {
 public:
  explicit MemberNotes(std::string directory);

  [[nodiscard]] const std::vector<core::Acknowledged>& acknowledged() const { return acknowledged_; }
  [[nodiscard]] const std::optional<core::MissingEntry>& missing() const { return missing_; }
  [[nodiscard]] const std::optional<Place>& place() const { return place_; }
  [[nodiscard]] const ClosureNote& closure() const { return closure_; }
  // Returns the saved summary of which terms this member's log has held, which is used to detect diverged logs. Returns
  // an empty summary if the saved one belongs to a cluster other than `cluster`.
  [[nodiscard]] core::Lineage lineage(base::ClusterId cluster) const;
  // Returns true if this data directory was copied from another member that is still running, as a peer has reported.
  [[nodiscard]] bool is_copy() const { return is_copy_; }
  [[nodiscard]] std::vector<SmallFile> files() const;

  // These functions write a state file if its value has changed. The file is durable on return, except that a
  // ClosureNote is not synced and may be lost in a power failure.
  void store(const std::optional<core::MissingEntry>& missing);
  void store(const Place& place);
  void store(const ClosureNote& closure);
  void store_is_copy(bool is_copy);
  // Returns a function that writes `acknowledged` and `lineage` to disk, or an empty function if neither has changed.
  // These values change constantly, so the caller runs the function on another thread and passes its result to
  // end_storing().
  [[nodiscard]] std::function<bool()> begin_storing(std::vector<core::Acknowledged> acknowledged, LineageNote lineage);
  void end_storing(bool is_written);
  // Deletes the state files `acknowledged`, `missing` and `lineage`. Call this when the member's data moves to a new
  // cluster, because these files refer to positions in the old cluster's Raft log.
  void forget_members();

 private:
  std::string directory_;
  std::vector<core::Acknowledged> acknowledged_;
  std::optional<core::MissingEntry> missing_;
  std::optional<Place> place_;
  ClosureNote closure_;
  bool is_copy_ = false;
  LineageNote lineage_;
  // The contents that another thread is writing to the state files `acknowledged` and `lineage`, between
  // begin_storing() and end_storing(). During that time, each file has either its old or its new content.
  std::optional<std::pair<std::vector<core::Acknowledged>, LineageNote>> being_stored_;
  bool is_store_failed_ = false;
};

}  // namespace whitewater::runtime
