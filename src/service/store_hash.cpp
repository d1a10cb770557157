#include "service/store_hash.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>

#include "base/crc32c.hpp"
#include "kv/record.hpp"

namespace whitewater::service {
namespace {

constexpr std::size_t piece_bytes = 256UL << 10;  // about
constexpr std::int64_t keys_first = 16;
constexpr std::int64_t keys_max = 1000;
constexpr std::uint32_t hash_of_nothing = 1;  // an answer leaves a zero out, and clients look for the field

// As much of the store as the last piece says that fits into the next one.
std::int64_t next_limit(const kv::RangeResponse& piece) {
  std::size_t bytes = 1;
  for (const kv::KeyValue& pair : piece.kvs) bytes += pair.key.size() + pair.value.size();
  const auto fitting = static_cast<std::int64_t>(piece_bytes * piece.kvs.size() / bytes);
  return std::clamp<std::int64_t>(fitting, 1, keys_max);
}

std::uint32_t add(std::uint32_t hash, const kv::KeyValue& pair) {
  const kv::RecordView record{.tombstone = false,
                              .key = pair.key,
                              .create_revision = pair.create_revision,
                              .version = pair.version,
                              .lease = pair.lease,
                              .value = pair.value};
  const auto name = kv::encode_name({pair.mod_revision, 0});
  return base::crc32c(kv::encode_record(record), base::crc32c({name.data(), name.size()}, hash));
}

}  // namespace

net::Awaitable<boost::system::result<StoreHash, api::Status>> hash_store(ReplicaAccess* replica,
                                                                         kv::Revision revision) {
  kv::RangeRequest request;
  request.key = request.range_end = std::string(1, '\0');
  request.revision = revision > 0 ? revision : replica->store().current_revision();
  request.limit = keys_first;
  StoreHash found{hash_of_nothing, request.revision, replica->store().compact_revision()};
  while (true) {
    kv::RangeResult result = replica->store().range(request);
    if (const auto* refused = std::get_if<kv::ErrorCode>(&result)) co_return api::to_status(*refused);
    const auto& piece = std::get<kv::RangeResponse>(result);
    for (const kv::KeyValue& pair : piece.kvs) found.hash = add(found.hash, pair);
    if (!piece.more) co_return found;
    request.key = piece.kvs.back().key + '\0';
    request.limit = next_limit(piece);
    // A leader that reads for a second without a break loses its leadership.
    co_await boost::asio::post(net::use_awaitable);
  }
}

}  // namespace whitewater::service
