// The encoding of a quota, both as a record of the store and inside a command. A quota record gets its id in the same
// way as a lease record (record.hpp). This file only encodes and decodes; QuotaTable implements the rules.
//
// Layout: u8 kind (7), blob prefix, u64 key limit, u64 byte limit, u8 warn-only flag. A limit with all bits set means
// that there is no limit.
#pragma once

#include <string>
#include <string_view>

#include "base/error.hpp"
#include "kv/types.hpp"

namespace whitewater::kv {

inline constexpr std::size_t quota_record_bytes_max = Quota::prefix_bytes_max + 32;

[[nodiscard]] bool is_quota_record(std::string_view bytes);
[[nodiscard]] std::string encode_quota(const Quota& quota);
// Returns Errc::malformed if `bytes` is not a valid quota record.
[[nodiscard]] base::Result<Quota> decode_quota(std::string_view bytes);

}  // namespace whitewater::kv
