// The bytes of a Command in the Raft log. Pure; called by the API layer (encode) and by Store::apply (decode). Decoding
// takes any bytes without crashing, allocates in proportion to its input and accepts only what encode_command produces
// in layout; it does not repeat check_request.
//
// Layout: u8 format, u8 kind, body. Integers are little-endian.
// - Format 1: 1 put, 2 delete range, 3 txn, 4 compaction. Bodies are flags, length-prefixed byte strings and the optional
//   fields that the flags name (command_codec.cpp).
// - Format 2, for the commands that earlier versions do not know: 5 raise level (u16), 6 grant (u64 id, u64 seconds),
//   7 mark, 9 renew (u32 count, u64 ids), 8 revoke (u64 id, u64 mark), 10 checkpoint (u32 count, {u64 id, u64 seconds,
//   u64 mark}), 11 change auth (u8 kind; user, role, hash, token key; u8 access, key, range end), 13 actor (u8 is member,
//   u64 login revision, user; then a whole command of any other kind).
// - Format 3, which earlier versions skip: 12 close peers (u8).
// - Format 4, whose entry earlier versions refuse: 5 raise level (u16), to level 2.
// - Format 5, the same: 5 raise level (u16), to level 3; 14 change quota (u8 is removal, blob quota_record.hpp).
// - Format 6, the same: 5 raise level (u16), from level 4 on; 15 standby (the rest is standby_steps.hpp).
#pragma once

#include <string>
#include <string_view>

#include "base/error.hpp"
#include "kv/types.hpp"

namespace whitewater::kv {

inline constexpr std::uint8_t command_format_max = base::features.back().command_format;
// Largest encoded command; the log's entry_payload_bytes_max is the same.
inline constexpr std::size_t command_bytes_max = 11UL << 20;
inline constexpr std::size_t ordinary_command_bytes_max = 2UL << 20;
[[nodiscard]] constexpr std::size_t command_bytes_max_at(Level level) {
  return level >= level_large_entries ? command_bytes_max : ordinary_command_bytes_max;
}
// Leases that one command names.
inline constexpr std::size_t lease_list_max = 65536;
// Levels of transactions in transactions. The nested budget of 128 operations allows 129 (check.hpp).
inline constexpr std::size_t txn_depth_max = 129;

// `command` has passed check_request: no empty operation, no list over 65535, no deeper than txn_depth_max.
[[nodiscard]] std::string encode_command(const Command& command);
// Encodes on behalf of `actor`, which needs level_users unless it is anonymous.
[[nodiscard]] std::string encode_command(const Command& command, const Actor& actor);
// Takes the actor off the beginning of `bytes`. Anonymous if there is none; a malformed one stays for decode_command to
// refuse.
[[nodiscard]] Actor take_actor(std::string_view& bytes);
// The key of a put, or of the first compare of a transaction; else empty. A hint: it does not check the command.
[[nodiscard]] std::string_view first_key_of(std::string_view bytes);
// Errors: malformed, limit_exceeded (size, depth), unsupported_version (first byte).
[[nodiscard]] base::Result<Command> decode_command(std::string_view bytes);
// Decodes without a copy of a put's value: the PutRequest has none, and `put_value` points into `bytes`.
[[nodiscard]] base::Result<Command> decode_command(std::string_view bytes, std::string_view& put_value);

}  // namespace whitewater::kv
