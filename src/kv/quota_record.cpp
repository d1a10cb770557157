#include "kv/quota_record.hpp"

#include "base/codec.hpp"

namespace whitewater::kv {
namespace {

constexpr std::uint8_t quota_record_kind = 7;

}  // namespace

bool is_quota_record(std::string_view bytes) { return base::ByteReader(bytes).u8() == quota_record_kind; }

std::string encode_quota(const Quota& quota) {
  std::string out;
  base::ByteWriter writer(out);
  writer.u8(quota_record_kind);
  writer.blob(quota.prefix);
  writer.u64(quota.keys_max);
  writer.u64(quota.bytes_max);
  writer.u8(quota.is_warn_only ? 1 : 0);
  return out;
}

base::Result<Quota> decode_quota(std::string_view bytes) {
  base::ByteReader reader(bytes);
  if (reader.u8() != quota_record_kind) return base::Errc::malformed;
  Quota quota{std::string(reader.blob(Quota::prefix_bytes_max))};
  quota.keys_max = reader.u64();
  quota.bytes_max = reader.u64();
  const std::uint8_t is_warn_only = reader.u8();
  quota.is_warn_only = is_warn_only == 1;
  if (!reader.at_end() || is_warn_only > 1 || quota.prefix.empty()) return base::Errc::malformed;
  return quota;
}

}  // namespace whitewater::kv
