#include "api/grpc_timeout.hpp"

#include <charconv>
#include <cstdint>

namespace whitewater::api {
namespace {

constexpr std::size_t digits_max = 8;

base::Duration unit_of(char letter) {
  switch (letter) {
    case 'H':
      return std::chrono::hours(1);
    case 'M':
      return std::chrono::minutes(1);
    case 'S':
      return base::seconds(1);
    case 'm':
      return base::milliseconds(1);
    case 'u':
      return base::microseconds(1);
    case 'n':
      return base::Duration(1);
    default:
      return base::Duration{0};
  }
}

}  // namespace

base::Duration parse_grpc_timeout(std::string_view text) {
  if (text.size() < 2 || text.size() > digits_max + 1) return base::Duration{0};
  const base::Duration unit = unit_of(text.back());
  const char* end = text.data() + text.size() - 1;
  std::uint32_t count = 0;
  const auto [stop, error] = std::from_chars(text.data(), end, count);
  if (error != std::errc{} || stop != end || unit == base::Duration{0}) return base::Duration{0};
  return count > grpc_timeout_max / unit ? grpc_timeout_max : count * unit;
}

}  // namespace whitewater::api
