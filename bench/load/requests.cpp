#include "load/requests.hpp"

#include <boost/endian/conversion.hpp>
#include <charconv>

#include "api/json/base64.hpp"
#include "api/proto/rpc.pb.h"

namespace whitewater::bench {
namespace {

constexpr std::size_t grpc_prefix_bytes = 5;  // a flag and the length

template <class Message>
std::string to_grpc(const Message& message) {
  std::string body(grpc_prefix_bytes, '\0');
  message.AppendToString(&body);
  boost::endian::store_big_u32(reinterpret_cast<unsigned char*>(body.data()) + 1,
                               static_cast<std::uint32_t>(body.size() - grpc_prefix_bytes));
  return body;
}

std::int64_t revision_in_json(std::string_view body) {
  static constexpr std::string_view name = R"("revision":")";
  const std::size_t at = body.find(name);
  std::int64_t revision = 0;
  if (at != std::string_view::npos)
    std::from_chars(body.data() + at + name.size(), body.data() + body.size(), revision);
  return revision;
}

std::int64_t revision_in_grpc(std::string_view body) {
  etcdserverpb::PutResponse response;
  if (body.size() < grpc_prefix_bytes) return 0;
  body.remove_prefix(grpc_prefix_bytes);
  return response.ParseFromArray(body.data(), static_cast<int>(body.size())) ? response.header().revision() : 0;
}

}  // namespace

Requests::Requests(Protocol protocol, Operation operation, const Writes& writes)
    : protocol_(protocol), operation_(operation), writes_(writes) {
  if (protocol == Protocol::json) {
    api::append_base64(tail_, writes.tail());
  } else {
    tail_ = writes.tail();
  }
}

std::string_view Requests::path() const {
  const bool is_put = operation_ == Operation::put;
  if (protocol_ == Protocol::json) return is_put ? "/v3/kv/put" : "/v3/kv/range";
  return is_put ? "/etcdserverpb.KV/Put" : "/etcdserverpb.KV/Range";
}

std::string Requests::body(std::string_view key, std::uint64_t number) const {
  return protocol_ == Protocol::json ? json_body(key, number) : grpc_body(key, number);
}

std::string Requests::json_body(std::string_view key, std::uint64_t number) const {
  std::string body = R"({"key":")";
  api::append_base64(body, key);
  if (operation_ == Operation::put) {
    body += R"(","value":")";
    api::append_base64(body, writes_.head_of(number));
    body += tail_;
  }
  body += operation_ == Operation::serializable_range ? R"(","serializable":true})" : "\"}";
  return body;
}

std::string Requests::grpc_body(std::string_view key, std::uint64_t number) const {
  if (operation_ == Operation::put) {
    etcdserverpb::PutRequest request;
    request.set_key(key.data(), key.size());
    request.set_value(writes_.head_of(number) + tail_);
    return to_grpc(request);
  }
  etcdserverpb::RangeRequest request;
  request.set_key(key.data(), key.size());
  request.set_serializable(operation_ == Operation::serializable_range);
  return to_grpc(request);
}

std::int64_t revision_in(Protocol protocol, std::string_view body) {
  return protocol == Protocol::json ? revision_in_json(body) : revision_in_grpc(body);
}

}  // namespace whitewater::bench
