// Big-endian numbers, for bytes that must sort as their numbers do, and for formats of others. Pure, any thread.
#pragma once

#include <boost/endian/conversion.hpp>
#include <concepts>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

namespace whitewater::base {

template <std::unsigned_integral T>
void put_big_endian(char* out, T value) {
  boost::endian::native_to_big_inplace(value);
  std::memcpy(out, &value, sizeof value);
}

[[nodiscard]] inline std::string to_big_endian(std::uint64_t value) {
  std::string bytes(sizeof value, '\0');
  put_big_endian(bytes.data(), value);
  return bytes;
}

// `in` has at least the size of T.
template <std::unsigned_integral T>
[[nodiscard]] T get_big_endian(std::string_view in) {
  T value = 0;
  std::memcpy(&value, in.data(), sizeof value);
  return boost::endian::big_to_native(value);
}

}  // namespace whitewater::base
