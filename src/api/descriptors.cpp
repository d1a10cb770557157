#include "api/descriptors.hpp"

#include <map>
#include <unordered_map>

#include "base/assert.hpp"
#include "base/protobuf.hpp"

// The serialized FileDescriptorSet that protoc generates from src/api/proto.
extern const std::string_view whitewater_proto_descriptors;

namespace whitewater::api {
namespace {

// A view of one encoded message of google/protobuf/descriptor.proto. Fields are looked up by the numbers that they have
// in that file.
class Descriptor {
 public:
  explicit Descriptor(std::string_view message) : bytes(message) {}

  [[nodiscard]] std::vector<base::WireField> fields(std::uint32_t number) const {
    std::vector<base::WireField> found;
    const bool is_whole = base::for_each_field(bytes, [&](const base::WireField& field) {
      if (field.number == number) found.push_back(field);
    });
    WW_ASSERT(is_whole);
    return found;
  }
  [[nodiscard]] std::vector<Descriptor> list(std::uint32_t number) const {
    std::vector<Descriptor> found;
    for (const base::WireField& field : fields(number)) found.emplace_back(field.bytes);
    return found;
  }
  [[nodiscard]] base::WireField operator[](std::uint32_t number) const {
    const auto found = fields(number);
    return found.empty() ? base::WireField{} : found.back();
  }
  [[nodiscard]] std::string_view name() const { return (*this)[1].bytes; }

  std::string_view bytes;
};

enum InFile : std::uint8_t { file_package = 2, file_messages = 4, file_enums = 5, file_services = 6 };
enum InMessage : std::uint8_t { message_fields = 2, message_messages = 3, message_enums = 4, message_oneofs = 8 };
enum InField : std::uint8_t {
  field_number = 3,
  field_label = 4,
  field_kind = 5,
  field_type_name = 6,
  field_oneof = 9,
  field_json_name = 10
};
enum InMethod : std::uint8_t {
  method_request = 2,
  method_response = 3,
  method_options = 4,
  method_takes_stream = 5,
  method_gives_stream = 6
};
enum InOptionsProto : std::uint16_t { option_http = 50001, option_may_wait_long = 50002, option_is_login = 50003 };
constexpr std::uint32_t enum_values = 2;
constexpr std::uint32_t enum_value_number = 2;
constexpr std::uint32_t service_methods = 2;
constexpr std::uint64_t label_repeated = 3;

struct Described {
  Described();
  void add_enum(const std::string& scope, const Descriptor& type);
  void add_message(const std::string& scope, const Descriptor& type);
  void add_service(const std::string& scope, const Descriptor& service);
  // Returns the message type that `reference` names, and creates an empty entry if the type has not been described yet.
  // A type reference begins with a dot, which is not part of the name.
  MessageType* message_named(std::string_view reference) { return &messages[std::string(reference.substr(1))]; }

  std::vector<DescribedFile> files;
  std::map<std::string, std::vector<EnumValue>, std::less<>> enums;
  std::map<std::string, MessageType, std::less<>> messages;
  std::vector<Method> methods;
  std::unordered_map<std::string_view, const Method*> by_name;
  std::unordered_map<std::string_view, const Method*> by_path;
};

// Parses the embedded descriptors of the API's .proto files. protoc puts each file after the files that it imports, so
// one pass is enough.
Described::Described() {
  for (const Descriptor& file : Descriptor(whitewater_proto_descriptors).list(1)) {
    files.push_back({file.name(), file.bytes, {}, {}});
    // Do not parse the imported google/protobuf/descriptor.proto. It is kept in `files` only for clients that use gRPC
    // reflection.
    if (file.name().starts_with("google/")) continue;
    const std::string scope = std::string(file[file_package].bytes) + '.';
    for (const Descriptor& type : file.list(file_enums)) add_enum(scope, type);
    for (const Descriptor& type : file.list(file_messages)) add_message(scope, type);
    for (const Descriptor& service : file.list(file_services)) add_service(scope, service);
  }
  for (auto& [name, type] : messages) type.name = name;
  for (const Method& method : methods) {
    by_name.emplace(method.name, &method);
    for (const std::string_view path : method.http_paths) {
      const bool is_new = by_path.emplace(path, &method).second;
      WW_ASSERT_MSG(is_new, "two methods have one HTTP path");
    }
  }
}

void Described::add_enum(const std::string& scope, const Descriptor& type) {
  auto& values = enums[files.back().types.emplace_back(scope + std::string(type.name()))];
  for (const Descriptor& value : type.list(enum_values)) {
    values.push_back({value.name(), static_cast<std::int32_t>(value[enum_value_number].integer)});
  }
}

void Described::add_message(const std::string& scope, const Descriptor& type) {
  const std::string name = files.back().types.emplace_back(scope + std::string(type.name()));
  for (const Descriptor& inner : type.list(message_enums)) add_enum(name + '.', inner);
  for (const Descriptor& inner : type.list(message_messages)) add_message(name + '.', inner);
  MessageType& message = messages[name];
  for (const Descriptor& from : type.list(message_fields)) {
    FieldType& field = message.fields.emplace_back();
    field.name = from.name();
    field.json_name = from[field_json_name].bytes;
    field.number = static_cast<std::uint32_t>(from[field_number].integer);
    field.kind = static_cast<FieldType::Kind>(from[field_kind].integer);
    field.is_repeated = from[field_label].integer == label_repeated;
    field.json_prefix = '"' + std::string(field.name) + (field.is_repeated ? "\":[" : "\":");
    for (const auto& oneof : from.fields(field_oneof)) field.oneof = type.list(message_oneofs).at(oneof.integer).name();
    const std::string_view type_name = from[field_type_name].bytes;
    if (field.kind == FieldType::Kind::message) field.message = message_named(type_name);
    if (field.kind != FieldType::Kind::enumeration) continue;
    const auto values = enums.find(type_name.substr(1));
    WW_ASSERT_MSG(values != enums.end(), "an enumeration is declared before the messages that use it");
    field.values = values->second;
  }
}

void Described::add_service(const std::string& scope, const Descriptor& service) {
  const std::string name = files.back().services.emplace_back(scope + std::string(service.name()));
  for (const Descriptor& from : service.list(service_methods)) {
    const Descriptor options(from[method_options].bytes);
    Method& method = methods.emplace_back();
    method.name = '/' + name + '/' + std::string(from.name());
    for (const base::WireField& path : options.fields(option_http)) method.http_paths.push_back(path.bytes);
    method.request = message_named(from[method_request].bytes);
    method.response = message_named(from[method_response].bytes);
    method.takes_stream = from[method_takes_stream].integer != 0;
    method.gives_stream = from[method_gives_stream].integer != 0;
    method.may_wait_long = options[option_may_wait_long].integer != 0;
    method.is_login = options[option_is_login].integer != 0;
    method.index = methods.size() - 1;
  }
}

const Described& described() {
  static const Described all;
  return all;
}

const Method* find_in(const std::unordered_map<std::string_view, const Method*>& table, std::string_view key) {
  const auto found = table.find(key);
  return found == table.end() ? nullptr : found->second;
}

}  // namespace

std::span<const DescribedFile> described_files() { return described().files; }

const MessageType& message_type(std::string_view name) {
  const auto type = described().messages.find(name);
  WW_ASSERT(type != described().messages.end());
  return type->second;
}

std::span<const Method> methods() { return described().methods; }
const Method* find_method(std::string_view name) { return find_in(described().by_name, name); }
const Method* find_method_at(std::string_view http_path) { return find_in(described().by_path, http_path); }

}  // namespace whitewater::api
