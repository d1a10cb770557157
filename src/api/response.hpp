// Defines the responses that the services pass to a gateway, and encodes them as protobuf. KV and Watch responses are
// the store's own structs. They are encoded by hand, because generated code would copy each value once more and cannot
// write a message in parts. The bytes are the same as protobuf's. These functions do no I/O, and any thread may call
// them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <variant>

#include "api/encoded.hpp"
#include "api/encoded_pairs.hpp"
#include "api/outline.hpp"
#include "api/response_header.hpp"
#include "api/watch.hpp"
#include "kv/types.hpp"

namespace whitewater::api {

// A response to RangeStream that is short enough to be a single message. etcd's clients can call RangeStream since 3.7.
struct RangeStreamResponse {
  kv::RangeResponse part;
};

// The response to any method of etcd's API. Encoded and EncodedPairs hold protobuf bytes without the response header.
// An EncodedPairs may still lack values, so call its read() before passing the response to an encoder.
using Response = std::variant<Encoded, EncodedPairs, kv::RangeResponse, kv::PutResponse, kv::DeleteRangeResponse,
                              kv::TxnResponse, kv::CompactionResponse, RangeStreamResponse, WatchResponse>;

// A unary response that takes more memory than this is encoded piece by piece, through an Outline.
inline constexpr std::size_t plain_response_bytes_max = 64UL << 10;
// Returns how much memory the keys and values of the response take.
[[nodiscard]] std::size_t memory_bytes(const Response& response);

// The position of one Response within a message. A long watch message is passed to the gateway as several Responses.
struct MessagePart {
  bool is_first = true;
  std::size_t later_bytes = 0;  // The encoded size of the parts of this message that are still to come.
};
[[nodiscard]] MessagePart part_of(const Response& response);

// Appends the protobuf encoding of `header` and `response` to `out`. A response of the KV service, such as
// kv::PutResponse, replaces `header.revision` with its `header_revision`. If the response is of type Encoded and
// `header` is all zero, the header is omitted, because etcd sends some responses without one.
void append_response(const ResponseHeader& header, const Response& response, std::string& out);
// Returns an Outline that produces the same bytes as append_response(), piece by piece.
[[nodiscard]] Outline outline_of(const ResponseHeader& header, const Response& response);

// The number of the field `events` in the WatchResponse message.
inline constexpr std::uint32_t events_field = 11;
// Encodes one Event as a standalone message. `previous` may be null.
[[nodiscard]] std::string encode_event(const HeldEvent& event, const HeldEvent* previous);

// Appends the response header. To encode a range response without holding all its pairs in memory, call
// append_header(), then put_range_pair() for each pair, then append_range_end().
void append_header(const ResponseHeader& header, std::string& out);
// Writes one pair of a range response to `to`, which must have room for range_pair_bytes(pair). `value` must have the
// size that `pair` states.
void put_range_pair(char* to, const kv::PairHead& pair, std::string_view value);
void append_range_end(const kv::RangeResponse& response, std::string& out);

}  // namespace whitewater::api
