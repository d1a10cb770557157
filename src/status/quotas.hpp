// The JSON encoding of the quotas on key prefixes. GET /whitewater/quotas lists the quotas, and a POST changes one. The
// functions do no I/O and may run on any thread.
#pragma once

#include <string>
#include <string_view>

#include "api/errors.hpp"
#include "base/result.hpp"
#include "kv/prefix_use.hpp"
#include "status/fields.hpp"

namespace whitewater::status {

inline constexpr std::string_view quotas_path = "/whitewater/quotas";

// Lists the JSON fields of a quota and its usage. The prefix is written twice: as readable text and in base64.
void fields(Fields& io, kv::QuotaUse& use);

[[nodiscard]] std::string encode_quota_change(const kv::ChangeQuota& change);
// Parses the JSON body of a request to change a quota. If the body is invalid, it returns a status that explains what
// is wrong.
[[nodiscard]] boost::system::result<kv::ChangeQuota, api::Status> parse_quota_change(std::string_view body);

}  // namespace whitewater::status
