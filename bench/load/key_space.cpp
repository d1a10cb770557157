#include "load/key_space.hpp"

#include <array>
#include <charconv>

namespace whitewater::bench {
namespace {

constexpr std::size_t slice_places = 1UL << 20;

}  // namespace

KeySpace::KeySpace(const LoadOptions& options)
    : count_(options.keys),
      prefix_bytes_(options.key_prefix.size()),
      digits_(options.key_digits),
      name_(options.key_prefix) {}

std::string_view KeySpace::name_of(std::uint64_t index) {
  std::array<char, 20> number{};
  const auto size =
      static_cast<std::size_t>(std::to_chars(number.begin(), number.end(), index + 1).ptr - number.data());
  name_.resize(prefix_bytes_);
  if (size < digits_) name_.append(digits_ - size, '0');
  return name_.append(number.data(), size);
}

std::optional<std::uint64_t> KeySpace::index_of(std::string_view key) {
  if (key.size() <= prefix_bytes_) return std::nullopt;
  std::uint64_t number = 0;
  std::from_chars(key.data() + prefix_bytes_, key.data() + key.size(), number);
  if (number == 0 || number > count_ || name_of(number - 1) != key) return std::nullopt;
  return number - 1;
}

HexValues::HexValues(std::size_t value_bytes, std::uint64_t seed)
    : value_bytes_(value_bytes), rng_(seed), text_(slice_places + value_bytes, '\0') {
  constexpr std::string_view digits = "0123456789abcdef";
  for (char& digit : text_) digit = digits[rng_.next() % digits.size()];
}

std::string_view HexValues::draw() { return std::string_view(text_).substr(rng_.next() % slice_places, value_bytes_); }

}  // namespace whitewater::bench
