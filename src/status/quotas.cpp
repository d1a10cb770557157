#include "status/quotas.hpp"

#include <algorithm>
#include <boost/json/parse.hpp>

#include "api/json/writer.hpp"
#include "base/json_fields.hpp"
#include "base/text.hpp"

namespace whitewater::status {
namespace {

constexpr std::size_t quota_change_bytes_max = 4096;

void write_quota_fields(api::JsonWriter& json, const kv::Quota& quota) {
  json.bytes_field("prefix_base64", quota.prefix);
  if (quota.keys_max != kv::Quota::no_limit) json.key("keys_max").number(quota.keys_max);
  if (quota.bytes_max != kv::Quota::no_limit) json.key("bytes_max").number(quota.bytes_max);
  json.key("warn_only").boolean(quota.is_warn_only);
}

// The prefix is empty if it is missing, or no base64.
kv::Quota quota_in(const boost::json::object& object) {
  kv::Quota quota;
  if (!api::decode_base64(base::text_of(object, "prefix_base64"), quota.prefix)) quota.prefix.clear();
  if (object.contains("keys_max")) quota.keys_max = base::number_of(object, "keys_max");
  if (object.contains("bytes_max")) quota.bytes_max = base::number_of(object, "bytes_max");
  quota.is_warn_only = base::flag_of(object, "warn_only");
  return quota;
}

// A field that is misspelt or of another kind would read as no limit, or as a limit of zero.
bool is_field_of_change(const boost::json::key_value_pair& field) {
  const boost::json::value& value = field.value();
  if (field.key() == "prefix_base64") return value.is_string();
  if (field.key() == "warn_only" || field.key() == "remove") return value.is_bool();
  return (field.key() == "keys_max" || field.key() == "bytes_max") &&
         (value.is_uint64() || (value.is_int64() && value.get_int64() >= 0));
}

api::Status wrong_change(std::string problem) { return {api::GrpcCode::invalid_argument, std::move(problem)}; }

}  // namespace

std::string encode_quotas(std::span<const kv::QuotaUse> quotas) {
  std::string out;
  api::JsonWriter json(out);
  json.begin_array();
  for (const kv::QuotaUse& use : quotas) {
    json.begin_object().key("prefix").string(base::key_text(use.quota.prefix));
    write_quota_fields(json, use.quota);
    json.key("keys").number(static_cast<std::uint64_t>(use.used.keys));
    json.key("bytes").number(static_cast<std::uint64_t>(use.used.bytes));
    json.key("refusals").number(use.refusals).end_object();
  }
  json.end_array();
  return out;
}

std::vector<kv::QuotaUse> quotas_in(const boost::json::value& list) {
  std::vector<kv::QuotaUse> quotas;
  if (!list.is_array()) return quotas;
  for (const boost::json::value& item : list.get_array()) {
    const boost::json::object* object = item.if_object();
    if (object == nullptr) continue;
    const auto count = [&](std::string_view key) { return static_cast<std::int64_t>(base::number_of(*object, key)); };
    quotas.push_back({quota_in(*object), {count("keys"), count("bytes")}, base::number_of(*object, "refusals")});
  }
  return quotas;
}

std::string encode_quota_change(const kv::ChangeQuota& change) {
  std::string out;
  api::JsonWriter json(out);
  json.begin_object();
  write_quota_fields(json, change.quota);
  json.bool_field("remove", change.is_removal);
  json.end_object();
  return out;
}

boost::system::result<kv::ChangeQuota, api::Status> parse_quota_change(std::string_view body) {
  boost::system::error_code error;
  const boost::json::value value = body.size() <= quota_change_bytes_max ? boost::json::parse(body, error) : nullptr;
  if (!value.is_object() || !std::ranges::all_of(value.get_object(), is_field_of_change)) {
    return wrong_change(
        R"(a change of a quota is {"prefix_base64":"...","keys_max":N,"bytes_max":N,"warn_only":false}, )"
        R"(or {"prefix_base64":"...","remove":true})");
  }
  kv::ChangeQuota change{quota_in(value.get_object()), base::flag_of(value.get_object(), "remove")};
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
