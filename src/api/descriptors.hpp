// Describes the messages, fields and methods that the files in src/api/proto define. Protobuf's lite runtime keeps no
// descriptors, so the descriptors that protoc generates are built into the program. They are parsed once and never
// change afterwards, so any thread may use them.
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
  // The field types that the API uses. Their numbers are those of google/protobuf/descriptor.proto.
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
  // The JSON text that precedes the field's value. For a repeated field, it precedes the first element.
  std::string json_prefix;
  std::uint32_t number = 0;
  Kind kind = Kind::bytes;
  bool is_repeated = false;
  // The name of the oneof that the field belongs to, or empty if it belongs to none.
  std::string_view oneof;
  // The field's message type, if `kind` is Kind::message.
  const MessageType* message = nullptr;
  // The values of the field's enum type, if `kind` is Kind::enumeration.
  std::span<const EnumValue> values;
};

struct MessageType {
  // Returns the field with this number, or null if this version does not know the number.
  [[nodiscard]] const FieldType* field(std::uint32_t number) const {
    // Try a direct lookup first, because most messages number their fields 1, 2, 3 and so on.
    if (number - 1 < fields.size() && fields[number - 1].number == number) return &fields[number - 1];
    for (const FieldType& one : fields) {
      if (one.number == number) return &one;
    }
    return nullptr;
  }

  std::string_view name;  // The full name, including the package, such as "etcdserverpb.PutRequest".
  std::vector<FieldType> fields;
};

struct Method {
  // The method's name as it appears in gRPC, metrics and log lines, such as "/etcdserverpb.KV/Range".
  std::string name;
  // The HTTP paths at which the method is served as JSON.
  std::vector<std::string_view> http_paths;
  const MessageType* request = nullptr;
  const MessageType* response = nullptr;
  bool takes_stream = false;   // Whether the client may send a stream of messages.
  bool gives_stream = false;   // Whether the server may send a stream of messages.
  bool may_wait_long = false;  // Whether a call may wait for other clients without a time limit.
  // Whether this is the login method. An overloaded member rejects a login with a generic retryable error instead of
  // one that etcd defines. After an etcd-defined login error, etcd's Go client would abandon its watch for good.
  bool is_login = false;
  std::size_t index = 0;  // The position of this method in methods().
};

struct DescribedFile {
  std::string_view name;
  std::string_view descriptor;
  std::vector<std::string> services;
  std::vector<std::string> types;  // The full names of the messages and enums that the file defines.
};

[[nodiscard]] std::span<const DescribedFile> described_files();
// Returns the message type with this full name. The type must exist.
[[nodiscard]] const MessageType& message_type(std::string_view name);

[[nodiscard]] std::span<const Method> methods();
// These two functions look up a method by its gRPC name or by its HTTP path. They return null if no method matches.
[[nodiscard]] const Method* find_method(std::string_view name);
[[nodiscard]] const Method* find_method_at(std::string_view http_path);

}  // namespace whitewater::api
