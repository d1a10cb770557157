// Digests of records, which members compare (applied_digests.hpp). They find accidents and no forgeries. Members of
// different versions compare them, so these functions must not change. Pure; any thread.
#pragma once

#include <cstdint>
#include <string_view>

#include "base/crc32c.hpp"
#include "kv/record.hpp"

namespace whitewater::kv {

// Sebastiano Vigna's SplitMix64 finaliser: spreads every bit over all 64.
[[nodiscard]] constexpr std::uint64_t mix(std::uint64_t z) {
  z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9ULL;
  z = (z ^ (z >> 27)) * 0x94d049bb133111ebULL;
  return z ^ (z >> 31);
}

// Of a record's name together with a number that stands for its content. Digests of several records are added up.
[[nodiscard]] constexpr std::uint64_t digest_of(RecordId id, std::uint64_t content) {
  return mix(mix(mix(static_cast<std::uint64_t>(id.main)) + id.sub) ^ content);
}

// The processor sums the two halves side by side.
[[nodiscard]] inline std::uint64_t content_of(std::string_view bytes) {
  const std::size_t half = bytes.size() / 16 * 8;
  const std::uint64_t first = base::crc32c(bytes.substr(0, half));
  return first << 32 | base::crc32c(bytes.substr(half));
}

}  // namespace whitewater::kv
