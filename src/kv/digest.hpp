// These functions compute the record digests that members compare with each other (applied_digests.hpp). The digests
// detect accidental differences, but not deliberate forgery. Members of different versions compare them, so the
// functions must never change. They are pure, and any thread may call them.
#pragma once

#include <cstdint>
#include <string_view>

#include "base/crc32c.hpp"
#include "kv/record.hpp"

namespace whitewater::kv {

// Spreads every input bit over all 64 output bits. This is the finaliser of Sebastiano Vigna's SplitMix64.
[[nodiscard]] constexpr std::uint64_t mix(std::uint64_t z) {
  z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9ULL;
  z = (z ^ (z >> 27)) * 0x94d049bb133111ebULL;
  return z ^ (z >> 31);
}

// Returns the digest of a record from its id and `content`, a hash of its bytes. The digest of several records is the
// sum of their digests.
[[nodiscard]] constexpr std::uint64_t digest_of(RecordId id, std::uint64_t content) {
  return mix(mix(mix(static_cast<std::uint64_t>(id.main)) + id.sub) ^ content);
}

// Returns a 64-bit hash of `bytes`, made of the CRC-32C of each half. The processor can compute the two CRCs in
// parallel.
[[nodiscard]] inline std::uint64_t content_of(std::string_view bytes) {
  const std::size_t half = bytes.size() / 16 * 8;
  const std::uint64_t first = base::crc32c(bytes.substr(0, half));
  return first << 32 | base::crc32c(bytes.substr(half));
}

}  // namespace whitewater::kv
