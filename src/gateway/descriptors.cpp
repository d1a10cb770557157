#include "gateway/descriptors.hpp"

#include <map>
#include <string_view>

#include "api/proto/descriptor_names.pb.h"
#include "base/assert.hpp"

// The descriptors of src/api/proto, as protoc writes them.
extern const std::string_view whitewater_proto_descriptors;

namespace whitewater::gateway {
namespace {

constexpr std::uint32_t field_type_message = 11;

struct Described {
  Described();

  std::vector<DescribedFile> files;
  std::map<std::string, MessageType> messages;
};

Described::Described() {
  descriptors::FileSet set;
  WW_ASSERT(
      set.ParseFromArray(whitewater_proto_descriptors.data(), static_cast<int>(whitewater_proto_descriptors.size())));
  std::vector<std::pair<MessageType*, descriptors::Field>> fields;
  for (const std::string& descriptor : set.file()) {
    descriptors::File names;
    WW_ASSERT(names.ParseFromString(descriptor));
    DescribedFile& file = files.emplace_back(DescribedFile{names.name(), descriptor, {}, {}});
    const std::string scope = names.package() + '.';
    for (const auto& service : names.service()) file.services.push_back(scope + service.name());
    for (const auto& type : names.enum_type()) file.types.push_back(scope + type.name());
    for (const auto& type : names.message_type()) {
      MessageType& message = messages[file.types.emplace_back(scope + type.name())];
      for (const auto& field : type.field()) fields.emplace_back(&message, field);
    }
  }
  // A field may name a type that is described after it.
  for (const auto& [message, field] : fields) {
    if (field.type() != field_type_message) continue;
    const auto inner = messages.find(field.type_name().substr(1));
    WW_ASSERT_MSG(inner != messages.end(), "every message is declared at the top level of its file");
    message->message_fields.emplace_back(field.number(), &inner->second);
  }
}

const Described& described() {
  static const Described all;
  return all;
}

}  // namespace

const MessageType* MessageType::inner(std::uint32_t number) const {
  for (const auto& [field, type] : message_fields) {
    if (field == number) return type;
  }
  return nullptr;
}

const std::vector<DescribedFile>& described_files() { return described().files; }

const MessageType& message_type(const std::string& name) {
  const auto type = described().messages.find(name);
  WW_ASSERT(type != described().messages.end());
  return type->second;
}

}  // namespace whitewater::gateway
