// Generated messages as the tests write them: fields("job", 7) is whichever message is wanted, with these values in its
// fields 1 and 2.
#pragma once

#include <google/protobuf/message_lite.h>

#include <concepts>
#include <string>
#include <vector>

#include "api/encoded.hpp"
#include "base/assert.hpp"
#include "base/protobuf.hpp"

namespace whitewater::api::test {

template <std::derived_from<google::protobuf::MessageLite> Message>
Message parsed(const Encoded& encoded) {
  Message message;
  WW_ASSERT(message.ParseFromString(encoded.bytes));
  return message;
}

struct Fields : Encoded {
  template <std::derived_from<google::protobuf::MessageLite> Message>
  operator Message() const {
    return parsed<Message>(*this);
  }
};

template <class Value>
void append_value(std::string& out, std::uint32_t number, const Value& value) {
  if constexpr (std::is_integral_v<Value> || std::is_enum_v<Value>) {
    base::append_field(out, number, static_cast<std::int64_t>(value));
  } else if constexpr (std::convertible_to<Value, std::string_view>) {
    if (!std::string_view(value).empty()) base::append_field(out, number, std::string_view(value));
  } else if constexpr (std::is_same_v<Value, Fields>) {
    base::append_field(out, number, value.bytes);
  } else if constexpr (std::derived_from<Value, google::protobuf::MessageLite>) {
    base::append_field(out, number, value.SerializeAsString());
  } else {
    for (const auto& element : value) append_value(out, number, element);
  }
}

Fields fields(const auto&... values) {
  Fields message;
  [[maybe_unused]] std::uint32_t number = 0;
  (append_value(message.bytes, ++number, values), ...);
  return message;
}

// For the fields behind the header, which is the first of a response.
Fields response_fields(const auto&... values) { return fields(0, values...); }

using Texts = std::vector<std::string>;
Texts texts_of(const auto& list) { return {list.begin(), list.end()}; }

}  // namespace whitewater::api::test
