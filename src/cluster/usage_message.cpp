#include "cluster/usage_message.hpp"

#include <array>

#include "base/codec.hpp"
#include "status/call_samples.hpp"

namespace whitewater::cluster {
namespace {

constexpr std::size_t client_address_bytes_max = 64;
// The limit on the total size of all keys in a reply, which must fit into a frame of 256 KiB. If there are many keys,
// the long ones are truncated.
constexpr std::size_t keys_bytes_max = 128UL << 10;

template <class Counts>
auto numbers_of(Counts& counts) {
  return std::array{&counts.calls.reads,    &counts.calls.writes, &counts.calls.others, &counts.refusals,
                    &counts.received_bytes, &counts.sent_bytes,   &counts.connections,  &counts.watches};
}

}  // namespace

std::string encode(rpc::Kind kind, const status::MemberUsage& usage) {
  std::string out = kind.answer_head();
  base::ByteWriter writer(out);
  writer.u16(static_cast<std::uint16_t>(usage.clients.size()));
  for (const status::ClientLoad& client : usage.clients) {
    writer.blob(client.who.name);
    writer.blob(std::string_view(client.who.address).substr(0, client_address_bytes_max));
    writer.u16(client.who.port);
    for (const std::uint64_t* number : numbers_of(client.counts)) writer.u64(*number);
  }
  writer.u16(static_cast<std::uint16_t>(usage.loads.size()));
  for (const kv::KeyLoad& load : usage.loads) {
    writer.blob(std::string_view(load.key).substr(0, keys_bytes_max / usage.loads.size()));
    writer.u64(load.per_minute.reads);
    if (kind == rpc::usage) continue;
    writer.u64(load.per_minute.tried_writes);
    writer.u64(load.per_minute.bytes);
  }
  return out;
}

base::Result<status::MemberUsage> decode_usage(std::string_view bytes) {
  const rpc::Kind kind = bytes.starts_with(rpc::load.answer_head()) ? rpc::load : rpc::usage;
  const std::string head = kind.answer_head();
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
    kv::KeyLoad& load = usage.loads.emplace_back();
    load.key = reader.blob(status::CallSamples::key_bytes_max);
    load.per_minute.reads = reader.u64();
    if (kind == rpc::usage) continue;
    load.per_minute.tried_writes = reader.u64();
    load.per_minute.bytes = reader.u64();
  }
  if (!reader.at_end()) return base::Errc::malformed;
  return usage;
}

}  // namespace whitewater::cluster
