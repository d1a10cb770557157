// These functions detect the files of a real etcd in a data directory. Without this check, a member could start an
// empty cluster in place of that etcd. It could also ignore data that was restored with etcd's tools. The functions
// look only at the names and times of etcd's files, and change nothing. docs/moving.md lists the possible states.
#pragma once

#include <string>

namespace whitewater::log {

// The name of etcd's data subdirectory. A Whitewater member creates a regular file of this name, so that etcd cannot
// start in its data directory.
inline constexpr const char* etcd_folder_name = "member";
// The name that etcd's `member` directory gets after it has been imported.
inline constexpr const char* imported_folder_name = "member.imported";
// The name of the file that holds the fingerprint that etcd's files had when they were imported.
inline constexpr const char* imported_name = "imported";
// The name of a marker file. Whitewater creates it after making sure that etcd cannot start in the data directory. Any
// etcd data beside the marker must have been copied in afterwards.
//
// The file is normally empty. If it is not, the last start found that an operator had tried to wipe this member (see
// was_wiped_like_etcd()).
inline constexpr const char* without_etcd_name = "without_etcd";

[[nodiscard]] bool holds_etcd_data(const std::string& data_dir);
[[nodiscard]] bool was_imported(const std::string& data_dir);
// Returns whether the directory holds etcd data that has to be imported. That is the case if it has no Whitewater data,
// or only the remains of an interrupted import.
[[nodiscard]] bool awaits_import(const std::string& data_dir);
// Returns whether the member that owns the directory belongs to a cluster or has ever belonged to one.
[[nodiscard]] bool has_been_member(const std::string& data_dir);
// Returns whether a restore or an import has created a store in the directory, and the member has not bootstrapped its
// cluster yet.
[[nodiscard]] bool awaits_founding(const std::string& data_dir);
// Returns whether an operator has deleted `member` from the data directory, which is how etcd members are wiped before
// they rejoin. Whitewater keeps a placeholder file of that name in order to notice this.
//
// The next start recreates the placeholder, but the result stays true until the start after that. A removed member may
// need both starts: one to learn of its removal, and one to rejoin.
[[nodiscard]] bool was_wiped_like_etcd(const std::string& data_dir);
// Returns an error message, with advice, if etcd data in this directory prevents a member from starting. Otherwise
// returns an empty string.
[[nodiscard]] std::string refusal_of_etcd_data(const std::string& data_dir);

}  // namespace whitewater::log
