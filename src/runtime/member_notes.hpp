// MemberNotes: what a member remembers about its cluster beside log and store: how far each member has acknowledged,
// which committed entry its own log lacks, the lineage of that log, where its data last ran, and whether it is a copy. Small
// files in the data directory, which earlier versions leave alone. Owned by the server; the replica's thread. Decides nothing.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/acknowledged.hpp"
#include "runtime/whole_file.hpp"

namespace whitewater::runtime {

// Where the data of a member runs: in another namespace the same names are other pods.
struct Place {
  std::string name_space;  // empty: not in Kubernetes, or not known
  std::string host;        // at which the member could be reached there
  bool operator==(const Place&) const = default;
};

// Whether the cluster refuses plain text between members. The store says so too, but it reaches the disk later, and a
// new member hears it from its peers first.
struct ClosureNote {
  base::ClusterId cluster{};
  bool is_closed = false;
  base::Index as_of{};                 // zero: nothing is known
  std::int64_t open_until_unix_s = 0;  // an operator has opened it: it does not close by itself before
  bool operator==(const ClosureNote&) const = default;
};

struct LineageNote {
  base::ClusterId cluster{};  // the data directory may have belonged to another cluster before
  core::Lineage lineage{};
  bool operator==(const LineageNote&) const = default;
};

// Each ends with a checksum of what stands before it. Nothing for damaged text.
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
  // The result is empty if the note was written in another cluster than `cluster`.
  [[nodiscard]] core::Lineage lineage(base::ClusterId cluster) const;
  // Another member has said that this data is a copy whose original runs.
  [[nodiscard]] bool is_copy() const { return is_copy_; }
  [[nodiscard]] std::vector<SmallFile> files() const;

  // Writes what has changed. A power cut may take the newest of `acknowledged` and `closure`; the others are durable
  // on return.
  void store(const std::optional<core::MissingEntry>& missing);
  void store(const Place& place);
  void store(const ClosureNote& closure);
  void store_is_copy(bool is_copy);
  // These two change all the time, so another thread writes them: give end_storing() what the returned work returns. The
  // function is empty if neither has changed.
  [[nodiscard]] std::function<bool()> begin_storing(std::vector<core::Acknowledged> acknowledged, LineageNote lineage);
  void end_storing(bool is_written);
  // What was remembered of the members of a cluster that this one belongs to no more.
  void forget_members();

 private:
  std::string directory_;
  std::vector<core::Acknowledged> acknowledged_;
  std::optional<core::MissingEntry> missing_;
  std::optional<Place> place_;
  ClosureNote closure_;
  bool is_copy_ = false;
  LineageNote lineage_;
  // Meanwhile each of the two files has either its old or its new content.
  std::optional<std::pair<std::vector<core::Acknowledged>, LineageNote>> being_stored_;
  bool is_store_failed_ = false;
};

}  // namespace whitewater::runtime
