// Computes the size that a request has as a protobuf message, without encoding it. The services need this size because
// etcd's limits are defined in terms of it. The functions do only arithmetic, and any thread may call them.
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

// Returns the size that a request of `message_bytes` would have in etcd's Raft log. etcd adds a header with a ten-byte
// request id, and the tag and length of the field that holds the request.
[[nodiscard]] std::size_t proposal_size_bytes(std::size_t message_bytes);

// These functions return the encoded size of a KeyValue or Event message, without an enclosing tag and length.
// `previous` may be null.
[[nodiscard]] std::size_t message_size_bytes(const kv::KeyValue& pair);
[[nodiscard]] std::size_t message_size_bytes(const kv::PairHead& pair);
[[nodiscard]] std::size_t message_size_bytes(const HeldEvent& event, const HeldEvent* previous);
// Returns the size of a key-value pair as a field of a RangeResponse, including its tag and length.
[[nodiscard]] std::size_t range_pair_bytes(const kv::KeyValue& pair);
[[nodiscard]] std::size_t range_pair_bytes(const kv::PairHead& pair);
// Returns the size of an event as a field of a WatchResponse, including its tag and length.
[[nodiscard]] std::size_t event_size_bytes(const HeldEvent& event, const HeldEvent* previous);

}  // namespace whitewater::api
