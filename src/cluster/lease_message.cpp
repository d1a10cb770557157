#include "cluster/lease_message.hpp"

#include "base/codec.hpp"
#include "rpc/kinds.hpp"

namespace whitewater::cluster {

std::string encode(const LeaseQuestion& question) {
  std::string out = rpc::lease.head();
  base::ByteWriter writer(out);
  writer.u8(static_cast<std::uint8_t>(question.step));
  writer.u64(static_cast<std::uint64_t>(question.lease));
  return out;
}

std::string encode(const LeaseAnswer& answer) {
  std::string out = rpc::lease.answer_head();
  base::ByteWriter writer(out);
  writer.u16(static_cast<std::uint16_t>(answer.refusal));
  writer.u64(static_cast<std::uint64_t>(answer.seconds));
  writer.blob(std::string_view(answer.missing).substr(0, missing_bytes_max));
  return out;
}

base::Result<LeaseQuestion> decode_lease_question(std::string_view bytes) {
  base::ByteReader reader(bytes);
  if (reader.bytes(2) != rpc::lease.head()) return base::Errc::malformed;
  const auto step = reader.u8();
  LeaseQuestion question;
  question.lease = static_cast<std::int64_t>(reader.u64());
  const bool is_step = step >= 1 && step <= static_cast<std::uint8_t>(LeaseStep::remaining);
  if (!reader.at_end() || !is_step) return base::Errc::malformed;
  question.step = static_cast<LeaseStep>(step);
  return question;
}

base::Result<LeaseAnswer> decode_lease_answer(std::string_view bytes) {
  base::ByteReader reader(bytes);
  if (reader.bytes(2) != rpc::lease.answer_head()) return base::Errc::malformed;
  const auto refusal = reader.u16();
  LeaseAnswer answer;
  answer.seconds = static_cast<std::int64_t>(reader.u64());
  answer.missing = reader.blob(missing_bytes_max);
  if (!reader.at_end() || refusal > base::errc_wire_max) return base::Errc::malformed;
  answer.refusal = static_cast<base::Errc>(refusal);
  return answer;
}

}  // namespace whitewater::cluster
