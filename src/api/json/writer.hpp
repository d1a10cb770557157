// JsonWriter appends compact JSON to a string. Its *_field functions follow protobuf's JSON mapping, in which bytes are
// base64 and zero values are omitted. Numbers are printed independently of the locale. The writer lives on the caller's
// stack and knows no message types.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "api/json/base64.hpp"

namespace whitewater::api {

class JsonWriter {
 public:
  explicit JsonWriter(std::string& out) : out_(out) {}

  JsonWriter& begin_object() { return open('{'); }
  JsonWriter& end_object() { return close('}'); }
  JsonWriter& begin_array() { return open('['); }
  JsonWriter& end_array() { return close(']'); }
  // Writes the name of an object member. `name` must be a literal that needs no escaping.
  JsonWriter& key(std::string_view name) {
    separate();
    out_ += '"';
    out_ += name;
    out_ += "\":";
    needs_comma_ = false;
    return *this;
  }
  // Writes an escaped string. Bytes that are not valid UTF-8 are replaced by U+FFFD.
  JsonWriter& string(std::string_view text);
  JsonWriter& boolean(bool value) { return raw(value ? "true" : "false"); }
  JsonWriter& number(std::uint64_t value);
  // Writes `text` unchanged. It must already be a JSON value.
  JsonWriter& raw(std::string_view text) {
    separate();
    out_ += text;
    return *this;
  }

  // These functions write a field of a protobuf message. They write nothing if the value is its type's zero value.
  void bool_field(std::string_view name, bool value) {
    if (value) key(name).raw("true");
  }
  void bytes_field(std::string_view name, std::string_view value);
  void string_field(std::string_view name, std::string_view value) {
    if (!value.empty()) key(name).string(value);
  }

 private:
  void separate() {
    if (needs_comma_) out_ += ',';
    needs_comma_ = true;
  }
  JsonWriter& open(char c) {
    separate();
    out_ += c;
    needs_comma_ = false;
    return *this;
  }
  JsonWriter& close(char c) {
    out_ += c;
    needs_comma_ = true;
    return *this;
  }

  std::string& out_;
  bool needs_comma_ = false;
};

}  // namespace whitewater::api
