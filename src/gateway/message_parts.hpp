// The parts that several of etcd's gRPC messages hold. Private to the files that write messages. Pure; any thread.
#pragma once

#include <google/protobuf/io/coded_stream.h>

#include <cstdint>
#include <string_view>
#include <utility>

#include "api/descriptors.hpp"
#include "api/proto/rpc.pb.h"
#include "api/response_header.hpp"
#include "kv/command_codec.hpp"
#include "kv/types.hpp"

namespace whitewater::gateway {

// A transaction in a transaction is two messages deep.
inline constexpr int message_depth_max = 2 * static_cast<int>(kv::txn_depth_max) + 4;

// False when a field is longer than what follows it, in this message or in one within it. Protobuf would take up to 50 MB
// of memory for such a field before it finds out.
[[nodiscard]] bool holds_its_fields(std::string_view bytes, const api::MessageType& type, int depth = 0);

template <class Message>
[[nodiscard]] bool parse_message(std::string_view bytes, Message& message) {
  static const api::MessageType& type = api::message_type(message.GetTypeName());
  if (!holds_its_fields(bytes, type)) return false;
  google::protobuf::io::CodedInputStream input(reinterpret_cast<const std::uint8_t*>(bytes.data()),
                                               static_cast<int>(bytes.size()));
  input.SetRecursionLimit(message_depth_max);
  return message.ParseFromCodedStream(&input) && input.ConsumedEntireMessage();
}

inline void set_header(const api::ResponseHeader& header, std::int64_t revision, etcdserverpb::ResponseHeader& out) {
  out.set_cluster_id(header.cluster_id);
  out.set_member_id(header.member_id);
  out.set_revision(revision);
  out.set_raft_term(header.raft_term);
}

inline void put_pair(kv::KeyValue from, mvccpb::KeyValue& to) {
  to.set_key(std::move(from.key));
  to.set_create_revision(from.create_revision);
  to.set_mod_revision(from.mod_revision);
  to.set_version(from.version);
  to.set_value(std::move(from.value));
  to.set_lease(from.lease);
}

}  // namespace whitewater::gateway
