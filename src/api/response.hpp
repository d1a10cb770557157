// A response on its way from the services to a gateway, and its protobuf. Responses of KV and Watch are the store's own
// structs. They are written here and not by generated code, which would copy each value once more and cannot write a
// message in parts. The bytes are those that protobuf makes. Pure; any thread.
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

// The only message of a short answer to RangeStream, which etcd's clients from 3.7 on can ask for.
struct RangeStreamResponse {
  kv::RangeResponse part;
};

// An Encoded lacks its header. So do EncodedPairs, which have to be read before they are encoded.
using Response = std::variant<Encoded, EncodedPairs, kv::RangeResponse, kv::PutResponse, kv::DeleteRangeResponse,
                              kv::TxnResponse, kv::CompactionResponse, RangeStreamResponse, WatchResponse>;

// The answer to a unary call that takes more memory is sent by its outline.
inline constexpr std::size_t plain_response_bytes_max = 64UL << 10;
// Of its keys and values.
[[nodiscard]] std::size_t memory_bytes(const Response& response);

// A long message of a watch comes in several responses.
struct MessagePart {
  bool is_first = true;
  std::size_t later_bytes = 0;  // in the responses to come
};
[[nodiscard]] MessagePart part_of(const Response& response);

// A response of KV has its own revision in the header. An Encoded gets no header that is all zero: etcd sends some
// responses without one.
void append_response(const ResponseHeader& header, const Response& response, std::string& out);
// The same bytes.
[[nodiscard]] Outline outline_of(const ResponseHeader& header, const Response& response);

// Of WatchResponse.
inline constexpr std::uint32_t events_field = 11;
// One Event as a message of its own; `previous` may be null.
[[nodiscard]] std::string encode_event(const HeldEvent& event, const HeldEvent* previous);

// A range response whose pairs are never in memory together is its header, each pair, and its end.
void append_header(const ResponseHeader& header, std::string& out);
// `to` has room for range_pair_bytes(pair); `value` has the size that `pair` states.
void put_range_pair(char* to, const kv::PairHead& pair, std::string_view value);
void append_range_end(const kv::RangeResponse& response, std::string& out);

}  // namespace whitewater::api
