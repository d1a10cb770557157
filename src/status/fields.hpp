// Fields writes and reads the JSON of all reports. A report type lists its fields once, in a function `fields(Fields&,
// Report&)` in its own namespace or in this one. That function is used for both writing and reading.
//
// The JSON may come from another version of the program. The reader therefore ignores unknown keys, and leaves a field
// unchanged if its key is missing or its value has another type. The class does no I/O and may be used on any thread.
#pragma once

#include <algorithm>
#include <boost/json/parse.hpp>
#include <functional>
#include <optional>
#include <span>
#include <string>

#include "api/json/writer.hpp"

namespace whitewater::status {

class Fields {
 public:
  // Writes or reads the field `name`. `value` may be a string, a bool, a number, a report, a list of these, or a
  // function that takes Fields& and describes a nested object. An empty optional is not written, and a const value is
  // never read. Returns false if the reader finds no value of the right type.
  template <class T>
  bool operator()(std::string_view name, T&& value) {  // NOLINT(cppcoreguidelines-missing-std-forward): never moved
    if (out_ == nullptr) return in_->contains(name) && read(in_->at(name), value);
    if constexpr (requires { value.has_value(); }) {
      if (value) write(out_->key(name), *value);
    } else {
      write(out_->key(name), value);
    }
    return true;
  }
  // Writes or reads the field `name`, but omits it from the output if `value` equals `absent`.
  template <class T>
  void sparse(std::string_view name, T& value, const T& absent = T()) {
    if (is_reading() || value != absent) (*this)(name, value);
  }
  // Writes or reads an enumerator as its name in `names`, which is indexed by enumerator value. If the reader finds a
  // name that is not listed, it sets `value` to `unknown` and returns false.
  template <class Enum>
  bool choice(std::string_view name, Enum& value, std::span<const std::string_view> names, Enum unknown = Enum()) {
    const auto position = static_cast<std::size_t>(value);
    if (!is_reading()) return (*this)(name, position < names.size() ? names[position] : "unknown");
    std::string text;
    (*this)(name, text);
    const auto found = std::ranges::find(names, text);
    value = found != names.end() ? static_cast<Enum>(found - names.begin()) : unknown;
    return found != names.end();
  }
  // Writes or reads an id as a string of 16 hexadecimal digits.
  bool id(std::string_view name, std::uint64_t& value);
  // Writes or reads binary data as base64. An empty value is omitted from the output.
  void bytes(std::string_view name, std::string& value);
  // Writes or reads the field `name` as JSON text that is already encoded. When writing, it omits the field if `json`
  // is empty. When reading, it sets `json` only if the field's value is an object.
  void raw(std::string_view name, std::string& json);
  void raw(std::string_view name, std::string&& json) { raw(name, json); }
  // Makes the reader reject the whole object if `holds` is false.
  void require(bool holds) { is_valid_ &= holds; }
  [[nodiscard]] bool is_reading() const { return out_ == nullptr; }

  template <class T>
  static void write(api::JsonWriter& out, const T& value) {
    if constexpr (std::is_same_v<T, bool>) {
      out.boolean(value);
    } else if constexpr (std::is_integral_v<T>) {
      out.raw(std::to_string(value));
    } else if constexpr (std::is_convertible_v<T, std::string_view>) {
      out.string(value);
    } else if constexpr (std::ranges::range<T>) {
      out.begin_array();
      for (const auto& item : value) write(out, item);
      out.end_array();
    } else {
      // The const_cast is safe, because a Fields object that writes JSON never modifies `value`.
      Fields(&out.begin_object(), nullptr).visit(const_cast<T&>(value));
      out.end_object();
    }
  }

  // Reads the JSON value `in` into `value`, and returns false if it has the wrong type. If an item of a list has the
  // wrong type, that item is skipped and the result is also false.
  template <class T>
  static bool read(const boost::json::value& in, T& value) {
    if constexpr (std::is_const_v<T> || std::ranges::borrowed_range<T>) {
      return false;
    } else if constexpr (std::is_same_v<T, bool>) {
      return take(in.if_bool(), value);
    } else if constexpr (std::is_integral_v<T>) {
      return take(in.try_to_number<T>(), value);
    } else if constexpr (std::is_same_v<T, std::string>) {
      return take(in.if_string(), value);
    } else if constexpr (requires { value.has_value(); }) {
      if (!read(in, value.emplace())) value.reset();
      return value.has_value();
    } else if constexpr (std::ranges::range<T>) {
      if (!in.is_array()) return false;
      for (const boost::json::value& item : in.get_array()) {
        if (!read(item, value.emplace_back())) value.pop_back();
      }
      return value.size() == in.get_array().size();
    } else {
      return in.is_object() && Fields(nullptr, &in.get_object()).visit(value);
    }
  }

 private:
  Fields(api::JsonWriter* out, const boost::json::object* in) : out_(out), in_(in) {}
  static bool take(const auto& found, auto& value) {
    if (found) value = *found;
    return static_cast<bool>(found);
  }
  template <class T>
  bool visit(T& value) {
    if constexpr (std::is_invocable_v<T&, Fields&>) {
      value(*this);
    } else {
      fields(*this, value);
    }
    return is_valid_;
  }

  api::JsonWriter* out_;
  const boost::json::object* in_;
  bool is_valid_ = true;
};

template <class T>
[[nodiscard]] std::string to_json(const T& report) {
  std::string text;
  api::JsonWriter out(text);
  Fields::write(out, report);
  return text;
}

// Parses `text` as a report of type T. Returns nullopt if it is not valid JSON for that type.
template <class T>
[[nodiscard]] std::optional<T> from_json(std::string_view text) {
  boost::system::error_code error;
  std::optional<T> report;
  Fields::read(boost::json::parse(text, error), report);
  return report;
}

}  // namespace whitewater::status
