#include "status/quotas.hpp"

#include <algorithm>

#include "base/utf8.hpp"

namespace whitewater::status {
namespace {

constexpr std::size_t quota_change_bytes_max = 4096;

void quota_fields(Fields& io, kv::Quota& quota) {
  io.bytes("prefix_base64", quota.prefix);
  io.sparse("keys_max", quota.keys_max, kv::Quota::no_limit);
  io.sparse("bytes_max", quota.bytes_max, kv::Quota::no_limit);
  io("warn_only", quota.is_warn_only);
}

// Returns true if `field` is a known field of a quota change and has the right type. Without this check, a misspelt or
// mistyped limit would silently be read as no limit.
bool is_field_of_change(const boost::json::key_value_pair& field) {
  const boost::json::value& value = field.value();
  if (field.key() == "prefix_base64") return value.is_string();
  if (field.key() == "warn_only" || field.key() == "remove") return value.is_bool();
  return (field.key() == "keys_max" || field.key() == "bytes_max") &&
         (value.is_uint64() || (value.is_int64() && value.get_int64() >= 0));
}

api::Status wrong_change(std::string problem) { return {api::GrpcCode::invalid_argument, std::move(problem)}; }

}  // namespace

void fields(Fields& io, kv::QuotaUse& use) {
  io("prefix", base::key_text(use.quota.prefix));
  quota_fields(io, use.quota);
  io("keys", use.used.keys);
  io("bytes", use.used.bytes);
  io("refusals", use.refusals);
}

void fields(Fields& io, kv::ChangeQuota& change) {
  quota_fields(io, change.quota);
  io.sparse("remove", change.is_removal);
}

std::string encode_quota_change(const kv::ChangeQuota& change) { return to_json(change); }

boost::system::result<kv::ChangeQuota, api::Status> parse_quota_change(std::string_view body) {
  boost::system::error_code error;
  const boost::json::value value = body.size() <= quota_change_bytes_max ? boost::json::parse(body, error) : nullptr;
  kv::ChangeQuota change;
  if (!Fields::read(value, change) || !std::ranges::all_of(value.get_object(), is_field_of_change)) {
    return wrong_change(
        R"(a change of a quota is {"prefix_base64":"...","keys_max":N,"bytes_max":N,"warn_only":false}, )"
        R"(or {"prefix_base64":"...","remove":true})");
  }
  const kv::Quota& quota = change.quota;
  if (quota.prefix.empty() || quota.prefix.size() > kv::Quota::prefix_bytes_max) {
    return wrong_change("the prefix of a quota has 1 to " + std::to_string(kv::Quota::prefix_bytes_max) + " bytes");
  }
  if (!change.is_removal && quota.keys_max == kv::Quota::no_limit && quota.bytes_max == kv::Quota::no_limit) {
    return wrong_change("a quota needs a limit of keys, of bytes, or both");
  }
  return change;
}

}  // namespace whitewater::status
