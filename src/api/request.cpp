#include "api/request.hpp"

#include <google/protobuf/io/coded_stream.h>

#include <array>
#include <utility>

#include "api/json/codec.hpp"
#include "api/proto/rpc.pb.h"
#include "api/protobuf_log.hpp"
#include "base/protobuf.hpp"

namespace whitewater::api {
namespace {

namespace pb = ::etcdserverpb;

// The limit on the elements of all repeated fields of a request. It equals the largest allowed --max-txn-ops.
constexpr std::size_t list_elements_max = 32'768;

bool holds_its_fields(const MessageType& type, std::string_view wire, int depth, std::size_t& elements) {
  if (depth > message_depth_max) return false;
  bool do_inner_hold = true;
  const bool holds = base::for_each_field(wire, [&](const base::WireField& found) {
    const FieldType* field = found.type == base::WireType::bytes ? type.field(found.number) : nullptr;
    if (field == nullptr) return;
    if (field->is_repeated) ++elements;
    if (field->message != nullptr && do_inner_hold) {
      do_inner_hold = holds_its_fields(*field->message, found.bytes, depth + 1, elements);
    }
  });
  return holds && do_inner_hold;
}

void take(pb::RangeRequest& from, kv::RangeRequest& to) {
  to.key = std::move(*from.mutable_key());
  to.range_end = std::move(*from.mutable_range_end());
  to.limit = from.limit();
  to.revision = from.revision();
  to.sort_order = static_cast<kv::SortOrder>(from.sort_order());
  to.sort_target = static_cast<kv::SortTarget>(from.sort_target());
  to.serializable = from.serializable();
  to.keys_only = from.keys_only();
  to.count_only = from.count_only();
  to.min_mod_revision = from.min_mod_revision();
  to.max_mod_revision = from.max_mod_revision();
  to.min_create_revision = from.min_create_revision();
  to.max_create_revision = from.max_create_revision();
}

void take(pb::PutRequest& from, kv::PutRequest& to) {
  to.key = std::move(*from.mutable_key());
  to.value = std::move(*from.mutable_value());
  to.lease = from.lease();
  to.prev_kv = from.prev_kv();
  to.ignore_value = from.ignore_value();
  to.ignore_lease = from.ignore_lease();
}

void take(pb::DeleteRangeRequest& from, kv::DeleteRangeRequest& to) {
  to.key = std::move(*from.mutable_key());
  to.range_end = std::move(*from.mutable_range_end());
  to.prev_kv = from.prev_kv();
}

// Converts a Compare. Its operand is used only if it is in the field that matches the compare's target. Otherwise the
// key is compared with zero or with the empty value.
void take(pb::Compare& from, kv::Compare& to) {
  to.result = static_cast<kv::CompareResult>(from.result());
  to.target = static_cast<kv::CompareTarget>(from.target());
  to.key = std::move(*from.mutable_key());
  to.range_end = std::move(*from.mutable_range_end());
  switch (to.target) {
    case kv::CompareTarget::version:
      to.number = from.version();
      break;
    case kv::CompareTarget::create:
      to.number = from.create_revision();
      break;
    case kv::CompareTarget::mod:
      to.number = from.mod_revision();
      break;
    case kv::CompareTarget::value:
      to.value = from.value();
      break;
    case kv::CompareTarget::lease:
      to.number = from.lease();
      break;
  }
}

void take(pb::TxnRequest& from, kv::TxnRequest& to);

void take(pb::RequestOp& from, kv::RequestOp& to) {
  switch (from.request_case()) {
    case pb::RequestOp::kRequestRange:
      return take(*from.mutable_request_range(), to.op.emplace<kv::RangeRequest>());
    case pb::RequestOp::kRequestPut:
      return take(*from.mutable_request_put(), to.op.emplace<kv::PutRequest>());
    case pb::RequestOp::kRequestDeleteRange:
      return take(*from.mutable_request_delete_range(), to.op.emplace<kv::DeleteRangeRequest>());
    case pb::RequestOp::kRequestTxn:
      return take(*from.mutable_request_txn(), to.op.emplace<kv::TxnRequest>());
    case pb::RequestOp::REQUEST_NOT_SET:
      return;
  }
}

template <class From, class To>
void take_list(From& from, std::vector<To>& to) {
  to.resize(static_cast<std::size_t>(from.size()));
  for (std::size_t i = 0; i < to.size(); ++i) take(*from.Mutable(static_cast<int>(i)), to[i]);
}

void take(pb::TxnRequest& from, kv::TxnRequest& to) {
  take_list(*from.mutable_compare(), to.compare);
  take_list(*from.mutable_success(), to.success);
  take_list(*from.mutable_failure(), to.failure);
}

void take(pb::CompactionRequest& from, kv::CompactionRequest& to) { to = {from.revision(), from.physical()}; }

// Converts a WatchCreateRequest. A filter that this version does not know is ignored.
void take(pb::WatchCreateRequest& from, WatchCreateRequest& to) {
  to.key = std::move(*from.mutable_key());
  to.range_end = std::move(*from.mutable_range_end());
  to.start_revision = from.start_revision();
  to.progress_notify = from.progress_notify();
  for (const int filter : from.filters()) {
    if (filter == pb::WatchCreateRequest::NOPUT) to.no_put = true;
    if (filter == pb::WatchCreateRequest::NODELETE) to.no_delete = true;
  }
  to.prev_kv = from.prev_kv();
  to.watch_id = from.watch_id();
  to.fragment = from.fragment();
}

void take(pb::WatchRequest& from, WatchRequest& to) {
  if (from.has_create_request()) take(*from.mutable_create_request(), to.emplace<WatchCreateRequest>());
  if (from.has_cancel_request()) to = WatchCancelRequest{from.cancel_request().watch_id()};
  if (from.has_progress_request()) to = WatchProgressRequest{};
}

using Decode = bool (*)(std::string_view wire, Request& request);

template <class Message, class Struct>
std::pair<const MessageType*, Decode> as_struct() {
  return {&message_type(Message().GetTypeName()), [](std::string_view wire, Request& request) {
            Message message;
            if (!parse_message(wire, message)) return false;
            take(message, request.emplace<Struct>());
            return true;
          }};
}

bool decode_sound(const MessageType& type, std::string_view wire, Request& request) {
  static const std::array structs{as_struct<pb::RangeRequest, kv::RangeRequest>(),
                                  as_struct<pb::PutRequest, kv::PutRequest>(),
                                  as_struct<pb::TxnRequest, kv::TxnRequest>(),
                                  as_struct<pb::DeleteRangeRequest, kv::DeleteRangeRequest>(),
                                  as_struct<pb::CompactionRequest, kv::CompactionRequest>(),
                                  as_struct<pb::WatchRequest, WatchRequest>()};
  for (const auto& [described, decode] : structs) {
    if (described == &type) return decode(wire, request);
  }
  request = Encoded{std::string(wire)};
  return true;
}

}  // namespace

Soundness check_message(const MessageType& type, std::string_view wire) {
  std::size_t elements = 0;
  const bool holds = holds_its_fields(type, wire, 0, elements);
  if (elements > list_elements_max) return Soundness::too_many_elements;
  return holds ? Soundness::sound : Soundness::malformed;
}

bool parse_message(std::string_view wire, google::protobuf::MessageLite& message) {
  silence_protobuf_log();
  google::protobuf::io::CodedInputStream input(reinterpret_cast<const std::uint8_t*>(wire.data()),
                                               static_cast<int>(wire.size()));
  input.SetRecursionLimit(message_depth_max);
  return message.ParseFromCodedStream(&input) && input.ConsumedEntireMessage();
}

RequestOrRefusal decode_request(const Method& method, std::string_view wire) {
  const Soundness soundness = check_message(*method.request, wire);
  if (soundness == Soundness::too_many_elements) return to_status(Error::too_many_operations);
  RequestOrRefusal request;
  if (soundness != Soundness::sound || !decode_sound(*method.request, wire, *request)) {
    request = refuse_unreadable(method);
  }
  return request;
}

RequestOrRefusal decode_json_request(const Method& method, std::string_view json, std::size_t bytes_max) {
  const auto wire = from_json(*method.request, json);
  if (!wire) return wire.error();
  if (wire->size() > bytes_max) return refuse_too_large(wire->size(), bytes_max);
  RequestOrRefusal request;
  // from_json() produces only complete fields and valid strings. Parsing can therefore fail only if transactions are
  // nested too deeply.
  if (!decode_sound(*method.request, *wire, *request)) request = to_status(Error::too_many_operations);
  return request;
}

Status refuse_unreadable(const Method& method) {
  if (method.gives_stream) return {GrpcCode::internal, "grpc: failed to unmarshal the received message"};
  return {GrpcCode::internal, "grpc: error unmarshalling request: this is no " + method.name};
}

Status refuse_too_large(std::size_t size_bytes, std::size_t bytes_max) {
  return {GrpcCode::resource_exhausted, "grpc: received message larger than max (" + std::to_string(size_bytes) +
                                            " vs. " + std::to_string(bytes_max) + ")"};
}

}  // namespace whitewater::api
