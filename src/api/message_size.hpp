// The size that a request has as a protobuf message. etcd's limits are stated in that form, so the services measure it,
// without making the message. Pure arithmetic, any thread.
#pragma once

#include <cstddef>

#include "kv/types.hpp"

namespace whitewater::api {

class HeldEvent;

[[nodiscard]] std::size_t message_size_bytes(const kv::RangeRequest& request);
[[nodiscard]] std::size_t message_size_bytes(const kv::PutRequest& request);
[[nodiscard]] std::size_t message_size_bytes(const kv::DeleteRangeRequest& request);
[[nodiscard]] std::size_t message_size_bytes(const kv::TxnRequest& request);
[[nodiscard]] std::size_t message_size_bytes(const kv::CompactionRequest& request);

// What etcd wraps around a request of `message_bytes` before it goes into the log: a header with a request id of ten
// bytes, the field's tag and its length.
[[nodiscard]] std::size_t proposal_size_bytes(std::size_t message_bytes);

// The content of a KeyValue, and of an Event; `previous` may be null.
[[nodiscard]] std::size_t message_size_bytes(const kv::KeyValue& pair);
[[nodiscard]] std::size_t message_size_bytes(const kv::PairHead& pair);
[[nodiscard]] std::size_t message_size_bytes(const HeldEvent& event, const HeldEvent* previous);
// A pair as a field of a RangeResponse.
[[nodiscard]] std::size_t range_pair_bytes(const kv::KeyValue& pair);
[[nodiscard]] std::size_t range_pair_bytes(const kv::PairHead& pair);
// An event as a field of a WatchResponse.
[[nodiscard]] std::size_t event_size_bytes(const HeldEvent& event, const HeldEvent* previous);

}  // namespace whitewater::api
