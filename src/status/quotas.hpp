// The limits by prefix as JSON: GET /whitewater/quotas lists them, and a POST changes one. Pure, any thread.
#pragma once

#include <boost/json/value.hpp>
#include <boost/system/result.hpp>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "api/errors.hpp"
#include "kv/prefix_use.hpp"

namespace whitewater::status {

inline constexpr std::string_view quotas_path = "/whitewater/quotas";

// A list. Each prefix stands there as text, and in base64.
[[nodiscard]] std::string encode_quotas(std::span<const kv::QuotaUse> quotas);
// Leaves out what is no quota.
[[nodiscard]] std::vector<kv::QuotaUse> quotas_in(const boost::json::value& list);

[[nodiscard]] std::string encode_quota_change(const kv::ChangeQuota& change);
// A refusal says what is wrong.
[[nodiscard]] boost::system::result<kv::ChangeQuota, api::Status> parse_quota_change(std::string_view body);

}  // namespace whitewater::status
