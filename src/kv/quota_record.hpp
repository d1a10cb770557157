// A quota as a record of the store, and within a command. It is named as leases are (record.hpp). Pure encoding; the rules
// are QuotaTable's.
//
// Bytes: u8 kind (7), blob prefix, u64 keys, u64 bytes, u8 whether it only warns. All ones: no limit.
#pragma once

#include <string>
#include <string_view>

#include "base/error.hpp"
#include "kv/types.hpp"

namespace whitewater::kv {

inline constexpr std::size_t quota_record_bytes_max = Quota::prefix_bytes_max + 32;

[[nodiscard]] bool is_quota_record(std::string_view bytes);
[[nodiscard]] std::string encode_quota(const Quota& quota);
// Errors: malformed.
[[nodiscard]] base::Result<Quota> decode_quota(std::string_view bytes);

}  // namespace whitewater::kv
