// What the files in src/api/proto say: messages, their fields, and the methods. The lite runtime of protobuf keeps no
// descriptors, so protoc's are built into the program. Read once and constant from then on; any thread.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace whitewater::api {

struct MessageType;

struct EnumValue {
  std::string_view name;
  std::int32_t number = 0;
};

struct FieldType {
  // The types that the API uses, with the numbers of google/protobuf/descriptor.proto.
  enum class Kind : std::uint8_t {
    int64 = 3,
    uint64 = 4,
    int32 = 5,
    boolean = 8,
    string = 9,
    message = 11,
    bytes = 12,
    uint32 = 13,
    enumeration = 14,
  };

  std::string_view name;
  std::string_view json_name;
  std::string json_prefix;  // what stands before its value, or before the first element of its list
  std::uint32_t number = 0;
  Kind kind = Kind::bytes;
  bool is_repeated = false;
  std::string_view oneof;                // empty: the field is in none
  const MessageType* message = nullptr;  // of Kind::message
  std::span<const EnumValue> values;     // of Kind::enumeration
};

struct MessageType {
  // Null for a number that this version does not know.
  [[nodiscard]] const FieldType* field(std::uint32_t number) const {
    // Most fields are numbered in their order.
    if (number - 1 < fields.size() && fields[number - 1].number == number) return &fields[number - 1];
    for (const FieldType& one : fields) {
      if (one.number == number) return &one;
    }
    return nullptr;
  }

  std::string_view name;  // with its package: "etcdserverpb.PutRequest"
  std::vector<FieldType> fields;
};

struct Method {
  std::string name;                          // "/etcdserverpb.KV/Range", as gRPC, metrics and log lines call it
  std::vector<std::string_view> http_paths;  // where it is served in JSON
  const MessageType* request = nullptr;
  const MessageType* response = nullptr;
  bool takes_stream = false;   // the client may send many messages
  bool gives_stream = false;   // the server may
  bool may_wait_long = false;  // for other clients, without a limit
  bool is_login = false;       // clients call it before they resume a watch
  std::size_t index = 0;       // in methods()
};

struct DescribedFile {
  std::string_view name;
  std::string_view descriptor;
  std::vector<std::string> services;
  std::vector<std::string> types;  // messages and enumerations
};

[[nodiscard]] std::span<const DescribedFile> described_files();
// The type must exist.
[[nodiscard]] const MessageType& message_type(std::string_view name);

[[nodiscard]] std::span<const Method> methods();
// Both return null when there is none.
[[nodiscard]] const Method* find_method(std::string_view name);
[[nodiscard]] const Method* find_method_at(std::string_view http_path);

}  // namespace whitewater::api
