#include "cluster/member_messages.hpp"

#include "base/assert.hpp"
#include "base/codec.hpp"
#include "base/crc32c.hpp"
#include "base/url.hpp"
#include "rpc/kinds.hpp"

namespace whitewater::cluster {
namespace {

constexpr std::size_t row_bytes_max =
    32 + core::member_name_bytes_max + 2 * (base::urls_bytes_max + 4 * base::urls_max);
static_assert(16 + attributes_max * row_bytes_max <= attributes_bytes_max);

void write_urls(base::ByteWriter& writer, const std::vector<std::string>& urls) {
  WW_ASSERT(base::fit_url_limits(urls));
  writer.u8(static_cast<std::uint8_t>(urls.size()));
  for (const std::string& url : urls) writer.blob(url);
}

bool read_urls(base::ByteReader& reader, std::vector<std::string>& urls) {
  for (std::size_t left = reader.u8(); left > 0 && reader.ok(); --left) {
    urls.emplace_back(reader.blob(base::urls_bytes_max));
  }
  return base::fit_url_limits(urls);
}

}  // namespace

std::string encode_attributes(const std::vector<MemberAttributes>& rows) {
  WW_ASSERT(rows.size() <= attributes_max);
  std::string out = rpc::attributes.head();
  base::ByteWriter writer(out);
  writer.u16(static_cast<std::uint16_t>(rows.size()));
  for (const MemberAttributes& row : rows) {
    writer.u64(row.id.value);
    writer.u64(row.incarnation.value);
    writer.u32(row.edit);
    writer.u8(row.is_to_vote ? 1 : 0);
    writer.u32(row.request_bytes_max);
    writer.blob(row.name);
    write_urls(writer, row.peer_urls);
    write_urls(writer, row.client_urls);
  }
  return out;
}

base::Result<std::vector<MemberAttributes>> decode_attributes(std::string_view bytes) {
  base::ByteReader reader(bytes);
  if (reader.bytes(2) != rpc::attributes.head()) return base::Errc::malformed;
  const std::size_t count = reader.u16();
  if (count > attributes_max) return base::Errc::malformed;
  std::vector<MemberAttributes> rows(count);
  for (MemberAttributes& row : rows) {
    row.id = base::NodeId(reader.u64());
    row.incarnation = base::Incarnation(reader.u64());
    row.edit = reader.u32();
    row.is_to_vote = reader.u8() != 0;
    row.request_bytes_max = reader.u32();
    row.name = reader.blob(core::member_name_bytes_max);
    const bool has_urls = read_urls(reader, row.peer_urls) && read_urls(reader, row.client_urls);
    if (!has_urls || row.peer_urls.empty() || row.id.is_zero()) return base::Errc::malformed;
  }
  if (!reader.at_end()) return base::Errc::malformed;
  return rows;
}

std::string encode_attributes_file(base::ClusterId cluster, const std::vector<MemberAttributes>& rows) {
  const std::string message = encode_attributes(rows);
  std::string out;
  base::ByteWriter writer(out);
  writer.u64(cluster.value);
  writer.u32(base::crc32c(message));
  return out + message;
}

std::vector<MemberAttributes> decode_attributes_file(base::ClusterId cluster, std::string_view bytes) {
  base::ByteReader reader(bytes);
  const base::ClusterId owner(reader.u64());
  const std::uint32_t checksum = reader.u32();
  const std::string_view message = reader.bytes(reader.remaining_bytes());
  auto rows = decode_attributes(message);
  if (!rows || owner != cluster || checksum != base::crc32c(message)) return {};
  return std::move(*rows);
}

std::string encode_assignment(base::NodeId id) {
  std::string out = rpc::assign.head();
  base::ByteWriter(out).u64(id.value);
  return out;
}

base::Result<base::NodeId> decode_assignment(std::string_view bytes) {
  base::ByteReader reader(bytes);
  if (reader.bytes(2) != rpc::assign.head()) return base::Errc::malformed;
  const base::NodeId id(reader.u64());
  if (!reader.at_end() || id.is_zero()) return base::Errc::malformed;
  return id;
}

}  // namespace whitewater::cluster
