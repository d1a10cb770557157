// ATTRIBUTES and ASSIGN, which members send on the discovery channel from peer protocol 4 on, and the file that keeps
// the attributes. Bounded codecs; docs/internals/wire-protocol.md and docs/data-directory.md have the bytes. Decides
// nothing.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "cluster/member_attributes.hpp"

namespace whitewater::cluster {

inline constexpr std::size_t attributes_bytes_max = 256UL << 10;

// The question and its answer are the same message. At most attributes_max rows.
[[nodiscard]] std::string encode_attributes(const std::vector<MemberAttributes>& rows);
// malformed for whatever is no such message, other messages of the channel included.
[[nodiscard]] base::Result<std::vector<MemberAttributes>> decode_attributes(std::string_view bytes);

[[nodiscard]] std::string encode_attributes_file(base::ClusterId cluster, const std::vector<MemberAttributes>& rows);
// No rows for a damaged file, or for that of another cluster.
[[nodiscard]] std::vector<MemberAttributes> decode_attributes_file(base::ClusterId cluster, std::string_view bytes);

// From the leader to a process that holds no entry: start again as the member that `member add` has given this id.
[[nodiscard]] std::string encode_assignment(base::NodeId id);
[[nodiscard]] base::Result<base::NodeId> decode_assignment(std::string_view bytes);

}  // namespace whitewater::cluster
