// The messages of etcd that may be long, in the parts of which they are made: the fields before the pairs or events,
// each of those with its size, and the fields behind them. So a message whose size has to be stated first is never in
// memory as a whole. The bytes are those that protobuf makes. Pure; any thread.
#pragma once

#include <cstddef>
#include <string>

#include "api/outline.hpp"
#include "api/range_stream.hpp"
#include "api/response_header.hpp"
#include "api/watch_encoder.hpp"
#include "kv/types.hpp"

namespace whitewater::gateway {

// A range response without its pairs.
struct RangeFrame {
  RangeFrame(const api::ResponseHeader& header, const kv::RangeResponse& response);
  std::string head;
  std::string tail;
};
// A short one.
void append_message(const api::ResponseHeader& header, const kv::RangeResponse& response, std::string& out);
void append_message(const api::ResponseHeader& header, const api::RangeStreamResponse& response, std::string& out);
[[nodiscard]] std::size_t range_pair_bytes(const kv::KeyValue& pair);
void append_range_pair(const kv::KeyValue& pair, std::string& out);

template <class Encoder>
struct Sized {
  Encoder encoder;
  std::size_t size_bytes = 0;
};
// Each refers to its response. The size of a watch's message comes with its first part.
[[nodiscard]] Sized<api::WatchEncoder> protobuf_watch_encoder(const api::ResponseHeader& header,
                                                              const api::WatchResponse& response);
[[nodiscard]] Sized<api::Outline> protobuf_outline(const api::ResponseHeader& header,
                                                   const kv::DeleteRangeResponse& response);
[[nodiscard]] Sized<api::Outline> protobuf_outline(const api::ResponseHeader& header, const kv::TxnResponse& response);
[[nodiscard]] Sized<api::Outline> protobuf_outline(const api::ResponseHeader& header,
                                                   const api::LeaseTimeToLiveResponse& response);

}  // namespace whitewater::gateway
