// These functions encode and decode big-endian integers, for keys that must sort in numeric order and for external
// formats. They are pure and may be called from any thread.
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

// Decodes a big-endian integer from the start of `in`, which must have at least sizeof(T) bytes.
template <std::unsigned_integral T>
[[nodiscard]] T get_big_endian(std::string_view in) {
  T value = 0;
  std::memcpy(&value, in.data(), sizeof value);
  return boost::endian::big_to_native(value);
}

}  // namespace whitewater::base
