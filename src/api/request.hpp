// Decodes the requests that a gateway passes to the services. A Request is a value that owns its bytes. KV and Watch
// requests are decoded into the store's own structs, so that the replica's thread does not have to decode them. The
// services validate what a request means. These functions do no I/O, and any thread may call them.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <variant>

#include "api/descriptors.hpp"
#include "api/encoded.hpp"
#include "api/errors.hpp"
#include "api/watch.hpp"
#include "base/result.hpp"
#include "kv/command_codec.hpp"
#include "kv/types.hpp"

namespace google::protobuf {
class MessageLite;
}

namespace whitewater::api {

// The limits on the size of a request in protobuf encoding. The default limit for a write is the same as etcd's default
// for --max-request-bytes. The limit for a gRPC message is 512 KiB higher than that for a write.
inline constexpr std::size_t proposal_bytes_max = 1'572'864;
[[nodiscard]] constexpr std::size_t message_bytes_for(std::size_t max_request_bytes) {
  return std::max(max_request_bytes, proposal_bytes_max) + 512 * 1024;
}
inline constexpr std::size_t message_bytes_max = message_bytes_for(proposal_bytes_max);
// Returns the limit on the size of an HTTP body. It leaves room for the largest message in base64 (4/3 of its size),
// the JSON field names and some escapes.
[[nodiscard]] constexpr std::size_t http_body_bytes_for(std::size_t message_bytes) { return 2 * message_bytes; }

// The limit on the nesting depth of protobuf messages. Each nested transaction adds two levels.
inline constexpr int message_depth_max = 2 * static_cast<int>(kv::txn_depth_max) + 4;

using Request = std::variant<Encoded, kv::RangeRequest, kv::PutRequest, kv::DeleteRangeRequest, kv::TxnRequest,
                             kv::CompactionRequest, WatchRequest>;
using RequestOrRefusal = boost::system::result<Request, Status>;

// Decodes a request from protobuf's wire format. Unknown fields are ignored.
[[nodiscard]] RequestOrRefusal decode_request(const Method& method, std::string_view wire);
// Decodes a request from JSON. As in etcd, `bytes_max` applies to the size of the request in protobuf encoding.
[[nodiscard]] RequestOrRefusal decode_json_request(const Method& method, std::string_view json,
                                                   std::size_t bytes_max = message_bytes_max);

// check_message() validates the structure of an encoded message. Call it before protobuf parses bytes from a client.
// Protobuf allocates up to 50 MB for a field before it notices that the field is longer than its message. It also
// allocates two hundred bytes for an operation that takes two bytes on the wire.
enum class Soundness : std::uint8_t { sound, malformed, too_many_elements };
[[nodiscard]] Soundness check_message(const MessageType& type, std::string_view wire);
// Parses `wire`, which must have passed check_message(). Returns false if parsing still fails, for example because a
// string is not valid UTF-8.
[[nodiscard]] bool parse_message(std::string_view wire, google::protobuf::MessageLite& message);

// These two functions return the errors for a request that cannot be parsed or is too large, worded as gRPC words them.
[[nodiscard]] Status refuse_unreadable(const Method& method);
[[nodiscard]] Status refuse_too_large(std::size_t size_bytes, std::size_t bytes_max);

}  // namespace whitewater::api
