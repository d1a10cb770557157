// The limits by prefix as JSON: GET /whitewater/quotas lists them, and a POST changes one. Pure, any thread.
#pragma once

#include <string>
#include <string_view>

#include "api/errors.hpp"
#include "base/result.hpp"
#include "kv/prefix_use.hpp"
#include "status/fields.hpp"

namespace whitewater::status {

inline constexpr std::string_view quotas_path = "/whitewater/quotas";

// The prefix is given as text, and in base64.
void fields(Fields& io, kv::QuotaUse& use);

[[nodiscard]] std::string encode_quota_change(const kv::ChangeQuota& change);
// A refusal says what is wrong.
[[nodiscard]] boost::system::result<kv::ChangeQuota, api::Status> parse_quota_change(std::string_view body);

}  // namespace whitewater::status
