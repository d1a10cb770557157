// What protoc says of the files in src/api/proto. The lite runtime of protobuf keeps no descriptors of its own.
// Read once and constant from then on; any thread.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace whitewater::gateway {

struct DescribedFile {
  std::string name;
  std::string descriptor;
  std::vector<std::string> services;
  std::vector<std::string> types;  // messages and enumerations at the top level
};

struct MessageType {
  // The type of the field with this number; nullptr unless that field holds a message.
  [[nodiscard]] const MessageType* inner(std::uint32_t number) const;

  std::vector<std::pair<std::uint32_t, const MessageType*>> message_fields;
};

[[nodiscard]] const std::vector<DescribedFile>& described_files();
// `name` has its package, as in "etcdserverpb.PutRequest". The type must exist.
[[nodiscard]] const MessageType& message_type(const std::string& name);

}  // namespace whitewater::gateway
