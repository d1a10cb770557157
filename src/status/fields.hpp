// Fields: the one JSON writer and reader for reports. A report lists its fields once, in a function `fields(Fields&, Report&)`
// of its own namespace or of this one, and that list serves both directions.
//
// The writer may be of another version. So the reader ignores unknown keys, and leaves a field as it is when its key is
// missing or has a value of another type. Pure, any thread.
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
  // A string, a bool, a number, a report, a list of those, or a function of Fields& for a nested object. An optional without
  // a value is left out. A constant is only written. False: the reader has found no value of this type.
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
  // Left out while it is `absent`.
  template <class T>
  void sparse(std::string_view name, T& value, const T& absent = T()) {
    if (is_reading() || value != absent) (*this)(name, value);
  }
  // An enumerator, by its position in `names`. False for an unknown name, which reads as `unknown`.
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
  // 16 hexadecimal digits.
  bool id(std::string_view name, std::uint64_t& value);
  // In base64; left out while empty.
  void bytes(std::string_view name, std::string& value);
  // `json` is an encoded value, of which only an object is read; left out while empty.
  void raw(std::string_view name, std::string& json);
  void raw(std::string_view name, std::string&& json) { raw(name, json); }
  // Unless it holds, the reader refuses the whole object.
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
      Fields(&out.begin_object(), nullptr).visit(const_cast<T&>(value));  // only the reader changes a field
      out.end_object();
    }
  }

  // False also if a list has an item of another type. That item is left out.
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

// Nothing for a text that is no such report.
template <class T>
[[nodiscard]] std::optional<T> from_json(std::string_view text) {
  boost::system::error_code error;
  std::optional<T> report;
  Fields::read(boost::json::parse(text, error), report);
  return report;
}

}  // namespace whitewater::status
