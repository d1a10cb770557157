// etcd's JSON gateway as pure functions: find_method tells what an HTTP request asks for, decode_body reads its
// message, encode_response writes the answer's. Rules: etcd's v3 API. Called by the gateway on the reactor's thread; no
// state, no I/O. Does not judge the meaning of a request: the services do that.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "api/admin.hpp"
#include "api/auth.hpp"
#include "api/errors.hpp"
#include "api/gateway_paths.hpp"
#include "api/http_answer.hpp"
#include "api/json/codec.hpp"
#include "api/json/writer.hpp"
#include "api/lease.hpp"
#include "api/lock.hpp"
#include "api/outline.hpp"
#include "api/response_header.hpp"
#include "api/watch_encoder.hpp"
#include "kv/types.hpp"

namespace whitewater::api {

// The largest request, as protobuf counts it: etcd's default --max-request-bytes for a proposal, unless an option says
// otherwise, and that plus 512 KiB for a gRPC message. Requests come as JSON here, so their protobuf size is computed
// without making the message.
inline constexpr std::size_t proposal_bytes_max = 1'572'864;
[[nodiscard]] constexpr std::size_t message_bytes_for(std::size_t max_request_bytes) {
  return std::max(max_request_bytes, proposal_bytes_max) + 512 * 1024;
}
inline constexpr std::size_t message_bytes_max = message_bytes_for(proposal_bytes_max);
// Where the HTTP server stops reading a body: room for base64 (4/3) of the largest message, its names and some escapes.
// A longer one is answered by body_too_large() without being read.
[[nodiscard]] constexpr std::size_t http_body_bytes_for(std::size_t message_bytes) { return 2 * message_bytes; }

// The method that a request asks for, which is served, or an answer that needs none. `target` is the request line's
// (origin or absolute form). Covers every path: what is not the gateway's is answered "404 page not found", OPTIONS
// 200, unclean paths 307, methods of etcd that are not served 501.
using MethodOrAnswer = std::variant<const GatewayPath*, HttpAnswer>;
[[nodiscard]] MethodOrAnswer find_method(std::string_view method, std::string_view target);

// Why nobody serves this method, "/service/method": as etcd says it, for one that it would not know either.
[[nodiscard]] Status refuse_unserved(std::string_view rpc);

// A request of one of these methods: its body, or the refusal of one that is no such message or too large.
template <class Request>
[[nodiscard]] std::variant<Request, HttpAnswer> decode_body(std::string_view body,
                                                            std::size_t bytes_max = message_bytes_max);

// 429 as for a gRPC message that is too large; `size_bytes` is what the client announced or sent so far.
[[nodiscard]] HttpAnswer body_too_large(std::size_t size_bytes, std::size_t bytes_max = message_bytes_max);

// The body of a 200. The header's revision is the response's own header_revision.
[[nodiscard]] std::string encode_response(const ResponseHeader& header, const kv::RangeResponse& response);
[[nodiscard]] std::string encode_response(const ResponseHeader& header, const kv::PutResponse& response);
[[nodiscard]] std::string encode_response(const ResponseHeader& header, const kv::DeleteRangeResponse& response);
[[nodiscard]] std::string encode_response(const ResponseHeader& header, const kv::TxnResponse& response);
[[nodiscard]] std::string encode_response(const ResponseHeader& header, const kv::CompactionResponse& response);
[[nodiscard]] std::string encode_response(const ResponseHeader& header, const MemberListResponse& response);
[[nodiscard]] std::string encode_response(const ResponseHeader& header, const MemberAddResponse& response);
[[nodiscard]] std::string encode_response(const ResponseHeader& header, const StatusResponse& response);
[[nodiscard]] std::string encode_response(const ResponseHeader& header, const AlarmResponse& response);
[[nodiscard]] std::string encode_response(const ResponseHeader& header, const HashResponse& response);
[[nodiscard]] std::string encode_response(const ResponseHeader& header, const HashKvResponse& response);
[[nodiscard]] std::string encode_response(const ResponseHeader& header, const MoveLeaderResponse& response);
[[nodiscard]] std::string encode_response(const ResponseHeader& header, const DefragmentResponse& response);
[[nodiscard]] std::string encode_response(const ResponseHeader& header, const SnapshotResponse& response);
[[nodiscard]] std::string encode_response(const ResponseHeader& header, const DowngradeResponse& response);
[[nodiscard]] std::string encode_response(const ResponseHeader& header, const WatchResponse& response);
[[nodiscard]] std::string encode_response(const ResponseHeader& header, const LeaseGrantResponse& response);
[[nodiscard]] std::string encode_response(const ResponseHeader& header, const LeaseRevokeResponse& response);
[[nodiscard]] std::string encode_response(const ResponseHeader& header, const LeaseKeepAliveResponse& response);
[[nodiscard]] std::string encode_response(const ResponseHeader& header, const LeaseTimeToLiveResponse& response);
[[nodiscard]] std::string encode_response(const ResponseHeader& header, const LeaseLeasesResponse& response);
[[nodiscard]] std::string encode_response(const ResponseHeader& header, const LockResponse& response);
[[nodiscard]] std::string encode_response(const ResponseHeader& header, const UnlockResponse& response);
[[nodiscard]] std::string encode_response(const ResponseHeader& header, const CampaignResponse& response);
[[nodiscard]] std::string encode_response(const ResponseHeader& header, const ProclaimResponse& response);
[[nodiscard]] std::string encode_response(const ResponseHeader& header, const LeaderResponse& response);
[[nodiscard]] std::string encode_response(const ResponseHeader& header, const ResignResponse& response);
[[nodiscard]] std::string encode_response(const ResponseHeader& header, const AuthResponse& response);

// The same bytes for a large response.
[[nodiscard]] Outline json_outline(const ResponseHeader& header, const kv::DeleteRangeResponse& response);
[[nodiscard]] Outline json_outline(const ResponseHeader& header, const kv::TxnResponse& response);
[[nodiscard]] Outline json_outline(const ResponseHeader& header, const LeaseTimeToLiveResponse& response);

// The body of a range response that may be long, in parts: its pairs are added one by one.
class RangeEncoder {
 public:
  // `response` without its pairs.
  RangeEncoder(const ResponseHeader& header, const kv::RangeResponse& response);
  RangeEncoder(const RangeEncoder&) = delete;
  RangeEncoder& operator=(const RangeEncoder&) = delete;

  void add(const kv::KeyValue& pair);
  // Behind the last pair. `more` is needed only now.
  void end(const kv::RangeResponse& response);
  // What was encoded since the last call.
  [[nodiscard]] std::string take() { return std::exchange(out_, {}); }

 private:
  std::string out_;
  JsonWriter json_{out_};
  bool has_pairs_ = false;
};

// A response of a watch, or a part of one, between `before` and `after`, which stand around the whole message.
[[nodiscard]] WatchEncoder json_watch_encoder(const ResponseHeader& header, const WatchResponse& response,
                                              std::string_view before, std::string_view after);

// A 200 with this body, e.g. of encode_status.
[[nodiscard]] HttpAnswer to_answer(std::string body);

}  // namespace whitewater::api
