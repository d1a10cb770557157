#include "cluster/removal_message.hpp"

#include "base/assert.hpp"
#include "base/codec.hpp"
#include "rpc/kinds.hpp"

namespace whitewater::cluster {

std::string encode(const Removal& removal) {
  WW_ASSERT(removal.limit >= base::Duration{0});
  WW_ASSERT(removal.limit <= removal_limit_max);
  std::string out = rpc::removal.head();
  base::ByteWriter writer(out);
  writer.u8(static_cast<std::uint8_t>(removal.step));
  writer.u64(removal.node.value);
  writer.u32(static_cast<std::uint32_t>(removal.limit / base::milliseconds(1)));
  return out;
}

std::string encode(const RemovalReply& reply) {
  std::string out = rpc::removal.answer_head();
  base::ByteWriter writer(out);
  writer.u16(static_cast<std::uint16_t>(reply.refusal));
  return out;
}

base::Result<Removal> decode_removal(std::string_view bytes) {
  base::ByteReader reader(bytes);
  if (reader.bytes(2) != rpc::removal.head()) return base::Errc::malformed;
  const auto step = reader.u8();
  Removal removal;
  removal.node = base::NodeId(reader.u64());
  removal.limit = base::milliseconds(reader.u32());
  const bool is_step = step >= 1 && step <= static_cast<std::uint8_t>(RemovalStep::remove);
  if (!reader.at_end() || !is_step || removal.node.is_zero()) return base::Errc::malformed;
  if (removal.limit > removal_limit_max) return base::Errc::limit_exceeded;
  removal.step = static_cast<RemovalStep>(step);
  return removal;
}

base::Result<RemovalReply> decode_removal_reply(std::string_view bytes) {
  base::ByteReader reader(bytes);
  if (reader.bytes(2) != rpc::removal.answer_head()) return base::Errc::malformed;
  const auto refusal = reader.u16();
  if (!reader.at_end() || refusal > base::errc_wire_max) return base::Errc::malformed;
  return RemovalReply{static_cast<base::Errc>(refusal)};
}

}  // namespace whitewater::cluster
