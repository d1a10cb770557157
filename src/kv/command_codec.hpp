// These functions encode and decode a Command for the Raft log. The API layer encodes, and Store::apply decodes. The
// decoder never crashes on any input, and its allocations are proportional to the input's size. It accepts only the
// layout that encode_command produces, but it does not repeat the checks of check_request.
//
// Layout: u8 format, u8 kind, body. Integers are little-endian.
// - Format 1: 1 put, 2 delete range, 3 txn, 4 compaction. Bodies are flags, length-prefixed byte strings and the optional
//   fields that the flags name (command_codec.cpp).
// - Format 2, for the commands that earlier versions do not know: 5 raise level (u16), 6 grant (u64 id, u64 seconds),
//   7 mark, 9 renew (u32 count, u64 ids), 8 revoke (u64 id, u64 mark), 10 checkpoint (u32 count, {u64 id, u64 seconds,
//   u64 mark}), 11 change auth (u8 kind; user, role, hash, token key; u8 access, key, range end), 13 actor (u8 is member,
//   u64 login revision, user; then a whole command of any other kind).
// - Format 3 adds 12 close peers (u8). Earlier versions skip this command.
// - Format 4 is used for 5 raise level (u16) to level 2. Earlier versions refuse an entry of format 4, 5 or 6.
// - Format 5 is used for 5 raise level (u16) to level 3, and 14 change quota (u8 is removal, blob quota_record.hpp).
// - Format 6 is used for 5 raise level (u16) to level 4 or higher, and 15 standby (see standby_steps.hpp for the body).
#pragma once

#include <string>
#include <string_view>

#include "base/error.hpp"
#include "kv/types.hpp"

namespace whitewater::kv {

inline constexpr std::uint8_t command_format_max = base::features.back().command_format;
// The maximum size of an encoded command. It equals the log's entry_payload_bytes_max.
inline constexpr std::size_t command_bytes_max = 11UL << 20;
inline constexpr std::size_t ordinary_command_bytes_max = 2UL << 20;
[[nodiscard]] constexpr std::size_t command_bytes_max_at(Level level) {
  return level >= level_large_entries ? command_bytes_max : ordinary_command_bytes_max;
}
// The maximum number of leases that one command may list.
inline constexpr std::size_t lease_list_max = 65536;
// The maximum nesting depth of transactions. Each nested transaction uses up at least one of the 128 operations that a
// request may have (check.hpp). That allows 128 nested levels plus the outermost one.
inline constexpr std::size_t txn_depth_max = 129;

// Encodes `command`, which must have passed check_request. It must have no empty operation, no list of more than 65535
// elements, and no nesting deeper than txn_depth_max.
[[nodiscard]] std::string encode_command(const Command& command);
// Encodes `command` together with `actor`, the user on whose behalf it runs. Unless the actor is anonymous, the
// cluster's feature level must be at least level_users.
[[nodiscard]] std::string encode_command(const Command& command, const Actor& actor);
// Decodes the actor (the user who issued the command) at the start of `bytes`, and removes it from `bytes`. Returns an
// anonymous actor if there is none. A malformed actor is left in place, so that decode_command rejects it.
[[nodiscard]] Actor take_actor(std::string_view& bytes);
// Returns the key of an encoded put, or the key of the first compare of an encoded transaction. Returns an empty view
// for anything else. The result is only a hint, because the command is not validated.
[[nodiscard]] std::string_view first_key_of(std::string_view bytes);
// Decodes a command. Fails with limit_exceeded if it is too large or nested too deeply, with unsupported_version if the
// format in its first byte is unknown, and with malformed for any other invalid input.
[[nodiscard]] base::Result<Command> decode_command(std::string_view bytes);
// Decodes a command without copying the value of a put. The value in the returned PutRequest stays empty, and
// `put_value` is set to point into `bytes` instead.
[[nodiscard]] base::Result<Command> decode_command(std::string_view bytes, std::string_view& put_value);

}  // namespace whitewater::kv
