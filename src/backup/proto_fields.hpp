// The fields of a small protobuf message, on libprotobuf's coded streams. etcd keeps its records in this form. Generated
// classes would copy each value, and would need a description of every request that a WAL may hold. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace whitewater::backup {

struct ProtoField {
  int number = 0;
  std::uint64_t integer = 0;  // zero in a field of another type
  std::string_view bytes{};   // within the message; empty in a field of another type
};

// False when the bytes are no message.
[[nodiscard]] bool for_each_field(std::string_view message, const std::function<void(const ProtoField&)>& visit);

// Leaves out a zero, as protobuf does.
void append_field(std::string& message, int number, std::int64_t integer);
// Also writes what is empty, which may be a message.
void append_field(std::string& message, int number, std::string_view bytes);

}  // namespace whitewater::backup
