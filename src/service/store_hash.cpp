#include "service/store_hash.hpp"

#include "base/crc32c.hpp"
#include "kv/range_read.hpp"
#include "kv/record.hpp"
#include "service/damage.hpp"
#include "service/kv/read_pacer.hpp"

namespace whitewater::service {
namespace {

constexpr std::uint32_t hash_of_nothing = 1;  // an answer leaves a zero out, and clients look for the field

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
  StoreHash found{hash_of_nothing, request.revision, replica->store().compact_revision()};
  const kv::Store& store = replica->store();  // the read holds it
  kv::RangeRead read(request, {.total_bytes = SIZE_MAX, .caching = kv::Caching::bypass});
  while (true) {
    if (is_given_up(store, *replica)) co_return refuse_for_damage();
    if (const auto refused = store.read_on(read)) co_return api::to_status(*refused);
    for (const kv::KeyValue& pair : read.take_pairs()) found.hash = add(found.hash, pair);
    if (read.is_done()) co_return found;
    // A leader that reads for a second without a break loses its leadership.
    co_await wait_for_read_slice();
  }
}

}  // namespace whitewater::service
