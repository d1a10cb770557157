// JsonReader is a pull parser for one JSON text in memory. It is as strict as protobuf's JSON mapping in Go. It lives
// on the caller's stack for one parse, and knows no message types, which decoder.cpp handles.
//
// A packaged parser does not fit. A DOM drops duplicate names and the spelling of numbers, and both matter here. A push
// parser makes nested transactions awkward to decode. The tests use Boost.JSON as their oracle.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace whitewater::api {

// Returns the value of a JSON number that is mathematically a 64-bit integer, such as 5, 5.0, 1e2 or 50e-1. Returns
// nullopt for any other number. Like protobuf, it also rejects a number that has more than 20 digits when its exponent
// is written out.
[[nodiscard]] std::optional<std::int64_t> integer_of_number(std::string_view number);
// Returns the length of the JSON number at the start of `text`, or 0 if `text` does not start with a number.
[[nodiscard]] std::size_t number_length(std::string_view text);

class JsonReader {
 public:
  enum class Kind : std::uint8_t { object, array, string, number, boolean, null, end, invalid };

  JsonReader(std::string_view text, std::size_t depth_max) : text_(text), depth_max_(depth_max) {}

  // Skips white space and returns the kind of the next value, judging by its first character.
  [[nodiscard]] Kind peek();

  // The following functions return false on failure. error() then describes the problem and its position, and the
  // caller must not read any further.
  [[nodiscard]] bool begin_object();
  // Reads the name of the object's next member into `name`, which is valid until the next read. Returns false both on
  // failure and at the end of the object. Use has_failed() to distinguish the two.
  [[nodiscard]] bool next_member(std::string_view& name);
  [[nodiscard]] bool begin_array();
  // Advances to the array's next element. Returns false both on failure and at the end of the array.
  [[nodiscard]] bool next_element();
  // Reads a string into `value`, unescaped and checked to be UTF-8. The view is valid until the next read.
  [[nodiscard]] bool read_string(std::string_view& value);
  [[nodiscard]] bool read_number(std::string_view& text);
  [[nodiscard]] bool read_boolean(bool& value);
  [[nodiscard]] bool skip_value();
  // If the next value is null, consumes it and returns true. Any other value makes it return false, but is not a
  // failure.
  [[nodiscard]] bool take_null();

  // Records a failure at the position where the latest value began, unless a failure is already recorded. Always
  // returns false, so that callers can write `return fail(…)`.
  bool fail(std::string_view what);
  [[nodiscard]] bool has_failed() const { return has_failed_; }
  // Returns the message of the first failure, such as "invalid JSON at byte 17: duplicate field key".
  [[nodiscard]] const std::string& error() const { return error_; }

 private:
  void skip_space();
  bool begin_container(char open);
  // Skips the comma before the next member or element. Returns false at the end of the object or array.
  bool next_in_container(char close);
  bool read_literal(std::string_view literal);
  bool read_string_slowly(std::size_t from, std::string_view& value);
  bool append_escape();
  bool append_utf8_sequence();
  bool read_hex4(std::uint32_t& unit);

  std::string_view text_;
  std::size_t depth_max_;
  std::size_t at_ = 0;
  std::size_t value_at_ = 0;  // The offset at which the value that is being read begins.
  std::size_t depth_ = 0;
  bool is_first_ = false;  // Whether the innermost object or array has had no member or element yet.
  bool has_failed_ = false;
  std::string scratch_;
  std::string error_;
};

}  // namespace whitewater::api
