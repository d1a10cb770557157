#include "cluster/lease_message.hpp"

#include "base/codec.hpp"
#include "rpc/kinds.hpp"

namespace whitewater::cluster {
namespace {

void write_numbers(base::ByteWriter& writer, const std::vector<std::int64_t>& numbers) {
  writer.u16(static_cast<std::uint16_t>(numbers.size()));
  for (const std::int64_t number : numbers) writer.u64(static_cast<std::uint64_t>(number));
}

// Reads a list of numbers that must be the last field of its message. Returns false if the list is too long or
// truncated, or if bytes follow it.
bool read_numbers(base::ByteReader& reader, std::vector<std::int64_t>& numbers) {
  const std::size_t count = reader.u16();
  if (count > renewal_leases_max) return false;
  numbers.resize(count);
  for (std::int64_t& number : numbers) number = static_cast<std::int64_t>(reader.u64());
  return reader.at_end();
}

}  // namespace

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

std::string encode(const Renewal& renewal) {
  std::string out = rpc::renewal.head();
  base::ByteWriter writer(out);
  write_numbers(writer, renewal.leases);
  return out;
}

std::string encode(const RenewalAnswer& answer) {
  std::string out = rpc::renewal.answer_head();
  base::ByteWriter writer(out);
  writer.u16(static_cast<std::uint16_t>(answer.refusal));
  write_numbers(writer, answer.ttl_seconds);
  return out;
}

base::Result<Renewal> decode_renewal(std::string_view bytes) {
  base::ByteReader reader(bytes);
  Renewal renewal;
  if (reader.bytes(2) != rpc::renewal.head() || !read_numbers(reader, renewal.leases)) return base::Errc::malformed;
  return renewal;
}

base::Result<RenewalAnswer> decode_renewal_answer(std::string_view bytes) {
  base::ByteReader reader(bytes);
  if (reader.bytes(2) != rpc::renewal.answer_head()) return base::Errc::malformed;
  const auto refusal = reader.u16();
  RenewalAnswer answer{static_cast<base::Errc>(refusal)};
  if (refusal > base::errc_wire_max || !read_numbers(reader, answer.ttl_seconds)) return base::Errc::malformed;
  return answer;
}

}  // namespace whitewater::cluster
