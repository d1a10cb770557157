#include "cluster/usage_message.hpp"

#include <array>

#include "base/codec.hpp"
#include "rpc/kinds.hpp"
#include "status/read_samples.hpp"

namespace whitewater::cluster {
namespace {

constexpr std::size_t client_address_bytes_max = 64;

template <class Counts>
auto numbers_of(Counts& counts) {
  return std::array{&counts.calls.reads,    &counts.calls.writes, &counts.calls.others, &counts.refusals,
                    &counts.received_bytes, &counts.sent_bytes,   &counts.connections,  &counts.watches};
}

}  // namespace

std::string encode(const status::MemberUsage& usage) {
  std::string out = rpc::usage.answer_head();
  base::ByteWriter writer(out);
  writer.u16(static_cast<std::uint16_t>(usage.clients.size()));
  for (const status::ClientLoad& client : usage.clients) {
    writer.blob(client.who.name);
    writer.blob(std::string_view(client.who.address).substr(0, client_address_bytes_max));
    writer.u16(client.who.port);
    for (const std::uint64_t* number : numbers_of(client.counts)) writer.u64(*number);
  }
  writer.u16(static_cast<std::uint16_t>(usage.reads.size()));
  for (const kv::KeyReads& reads : usage.reads) {
    writer.blob(reads.key);
    writer.u64(reads.per_minute);
  }
  return out;
}

base::Result<status::MemberUsage> decode_usage(std::string_view bytes) {
  const std::string head = rpc::usage.answer_head();
  if (!bytes.starts_with(head)) return base::Errc::malformed;
  base::ByteReader reader(bytes.substr(head.size()));
  status::MemberUsage usage;
  for (std::size_t left = reader.u16(); left > 0 && reader.ok(); --left) {
    status::ClientLoad& client = usage.clients.emplace_back();
    client.who.name = reader.blob(status::ClientName::text_bytes_max);
    client.who.address = reader.blob(client_address_bytes_max);
    client.who.port = reader.u16();
    for (std::uint64_t* number : numbers_of(client.counts)) *number = reader.u64();
  }
  for (std::size_t left = reader.u16(); left > 0 && reader.ok(); --left) {
    kv::KeyReads& reads = usage.reads.emplace_back();
    reads.key = reader.blob(status::ReadSamples::key_bytes_max);
    reads.per_minute = reader.u64();
  }
  if (!reader.at_end()) return base::Errc::malformed;
  return usage;
}

}  // namespace whitewater::cluster
