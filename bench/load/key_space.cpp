#include "load/key_space.hpp"

#include <algorithm>
#include <array>
#include <charconv>

namespace whitewater::bench {
namespace {

constexpr std::size_t slice_places_min = 1UL << 20;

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

RandomValues::RandomValues(std::size_t value_bytes, std::size_t slice_places, std::uint64_t seed)
    : value_bytes_(value_bytes), rng_(seed), text_(slice_places + value_bytes, '\0') {}

RandomValues RandomValues::hexadecimal(std::size_t value_bytes, std::uint64_t seed) {
  constexpr std::string_view digits = "0123456789abcdef";
  RandomValues values(value_bytes, slice_places_min, seed);
  for (char& digit : values.text_) digit = digits[values.rng_.next() % digits.size()];
  return values;
}

RandomValues RandomValues::like_pods(std::size_t value_bytes, std::uint64_t seed) {
  // In each period, the bytes after the random ones repeat these.
  constexpr std::size_t period_bytes = 280;
  constexpr std::size_t random_bytes = 100;
  // The text is so long that two values within a compressor's window seldom overlap.
  constexpr std::size_t slice_places_max = 16UL << 20;
  RandomValues values(value_bytes, std::clamp(value_bytes * 2000, slice_places_min, slice_places_max), seed);
  std::string& text = values.text_;
  for (std::size_t i = 0; i < text.size(); ++i) {
    text[i] = i % period_bytes < random_bytes ? static_cast<char>(values.rng_.next()) : text[i - random_bytes];
  }
  return values;
}

std::string_view RandomValues::draw() {
  return std::string_view(text_).substr(rng_.next() % (text_.size() - value_bytes_), value_bytes_);
}

}  // namespace whitewater::bench
