// A request on its way from a gateway to the services: a value that owns its bytes. Requests of KV and Watch are decoded
// into the store's own structs, so the replica's thread has no codec to run for them. Pure, any thread. The meaning of a
// request is judged by the services.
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

// The largest request, as protobuf counts it: etcd's default --max-request-bytes for a proposal, unless an option says
// otherwise, and that plus 512 KiB for a gRPC message.
inline constexpr std::size_t proposal_bytes_max = 1'572'864;
[[nodiscard]] constexpr std::size_t message_bytes_for(std::size_t max_request_bytes) {
  return std::max(max_request_bytes, proposal_bytes_max) + 512 * 1024;
}
inline constexpr std::size_t message_bytes_max = message_bytes_for(proposal_bytes_max);
// Where the HTTP server stops reading a body: room for base64 (4/3) of the largest message, its names and some escapes.
[[nodiscard]] constexpr std::size_t http_body_bytes_for(std::size_t message_bytes) { return 2 * message_bytes; }

// A transaction in a transaction is two messages deep.
inline constexpr int message_depth_max = 2 * static_cast<int>(kv::txn_depth_max) + 4;

using Request = std::variant<Encoded, kv::RangeRequest, kv::PutRequest, kv::DeleteRangeRequest, kv::TxnRequest,
                             kv::CompactionRequest, WatchRequest>;
using RequestOrRefusal = boost::system::result<Request, Status>;

// Unknown fields are ignored.
[[nodiscard]] RequestOrRefusal decode_request(const Method& method, std::string_view wire);
// `bytes_max` is measured as protobuf, as in etcd.
[[nodiscard]] RequestOrRefusal decode_json_request(const Method& method, std::string_view json,
                                                   std::size_t bytes_max = message_bytes_max);

// Call it before protobuf sees a client's bytes. Protobuf takes up to 50 MB of memory for a field before it finds that
// the field is longer than its message, and two hundred bytes for an operation of two.
enum class Soundness : std::uint8_t { sound, malformed, too_many_elements };
[[nodiscard]] Soundness check_message(const MessageType& type, std::string_view wire);
// `wire` is sound. False when it holds a string that is no UTF-8, for example.
[[nodiscard]] bool parse_message(std::string_view wire, google::protobuf::MessageLite& message);

// In gRPC's words.
[[nodiscard]] Status refuse_unreadable(const Method& method);
[[nodiscard]] Status refuse_too_large(std::size_t size_bytes, std::size_t bytes_max);

}  // namespace whitewater::api
