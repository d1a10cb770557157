// The keys and values of the loads. All loads name their keys alike, so that one reads what another has written. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/rng.hpp"
#include "load/options.hpp"

namespace whitewater::bench {

// Key number i, from 0, is the prefix and then i + 1 in decimal.
class KeySpace {
 public:
  explicit KeySpace(const LoadOptions& options);

  [[nodiscard]] std::uint64_t count() const { return count_; }
  [[nodiscard]] std::uint64_t draw(base::Rng& rng) const { return rng.in_range(0, count_ - 1); }
  [[nodiscard]] std::string_view name_of(std::uint64_t index);  // valid until the next call
  [[nodiscard]] std::optional<std::uint64_t> index_of(std::string_view key);

 private:
  std::uint64_t count_;
  std::size_t prefix_bytes_;
  std::size_t digits_;
  std::string name_;  // always begins with the prefix
};

// Each value is a random slice of one long text: that costs nothing for each request, and the values in one block of a
// store still differ.
class RandomValues {
 public:
  // Hexadecimal text, which compresses to about a half.
  [[nodiscard]] static RandomValues hexadecimal(std::size_t value_bytes, std::uint64_t seed);
  // Bytes that LZ4 shrinks about 2.6-fold, as it does a pod. Several values together shrink no better than one.
  [[nodiscard]] static RandomValues like_pods(std::size_t value_bytes, std::uint64_t seed);

  [[nodiscard]] std::string_view draw();

 private:
  RandomValues(std::size_t value_bytes, std::size_t slice_places, std::uint64_t seed);

  std::size_t value_bytes_;
  base::Rng rng_;
  std::string text_;
};

}  // namespace whitewater::bench
