// Recognizes the files of a real etcd in a data directory, so that no empty cluster takes that etcd's place, and no
// restore of etcd's is passed over. Reads names and times only, and changes nothing. docs/moving.md has the states.
#pragma once

#include <string>

namespace whitewater::log {

// etcd's folder. Where a member has run, a file has this name and keeps etcd out.
inline constexpr const char* etcd_folder_name = "member";
// etcd's folder after its import.
inline constexpr const char* imported_folder_name = "member.imported";
// Holds the fingerprint of etcd's files at the time of their import.
inline constexpr const char* imported_name = "imported";
// Exists once etcd was kept out: a folder of etcd that is found beside it came later, whatever its times say. Not empty
// during the run that found the file `member` deleted.
inline constexpr const char* without_etcd_name = "without_etcd";

[[nodiscard]] bool holds_etcd_data(const std::string& data_dir);
[[nodiscard]] bool was_imported(const std::string& data_dir);
// It holds etcd's data and none of a member, or what an interrupted import has left.
[[nodiscard]] bool awaits_import(const std::string& data_dir);
// The directory's member belongs to a cluster, or did.
[[nodiscard]] bool has_been_member(const std::string& data_dir);
// A restore or an import has made its store, which has not founded its cluster yet.
[[nodiscard]] bool awaits_founding(const std::string& data_dir);
// Somebody has deleted `member`, which wipes an etcd. True until the second start after that, because a member may need
// the first to learn that it was removed.
[[nodiscard]] bool was_wiped_like_etcd(const std::string& data_dir);
// Why no member may start in this directory, with the way out; empty if one may.
[[nodiscard]] std::string refusal_of_etcd_data(const std::string& data_dir);

}  // namespace whitewater::log
