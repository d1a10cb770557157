// This header has the codecs for the ATTRIBUTES and ASSIGN messages, and for the file that stores the member
// attributes. Members send these messages on the discovery channel from peer protocol 4 on. All sizes are limited.
// docs/internals/wire-protocol.md and docs/data-directory.md describe the byte layouts.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "cluster/member_attributes.hpp"

namespace whitewater::cluster {

inline constexpr std::size_t attributes_bytes_max = 256UL << 10;

// Encodes an ATTRIBUTES message with at most attributes_max rows. The request and its reply have the same format.
[[nodiscard]] std::string encode_attributes(const std::vector<MemberAttributes>& rows);
// Fails with `malformed` unless the bytes are a valid ATTRIBUTES message. It also rejects the other message types of
// the same channel.
[[nodiscard]] base::Result<std::vector<MemberAttributes>> decode_attributes(std::string_view bytes);

[[nodiscard]] std::string encode_attributes_file(base::ClusterId cluster, const std::vector<MemberAttributes>& rows);
// Returns the rows of an attributes file. The result is empty if the file is damaged or belongs to another cluster.
[[nodiscard]] std::vector<MemberAttributes> decode_attributes_file(base::ClusterId cluster, std::string_view bytes);

// Encodes an ASSIGN message, which the leader sends to a process with an empty log. It tells that process to restart
// under `id`, the node id that `member add` has reserved for it.
[[nodiscard]] std::string encode_assignment(base::NodeId id);
[[nodiscard]] base::Result<base::NodeId> decode_assignment(std::string_view bytes);

}  // namespace whitewater::cluster
