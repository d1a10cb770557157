// This file computes CRC-32C (Castagnoli, RFC 3720 appendix B.4), with the CPU's CRC instruction if there is one and
// with a lookup table otherwise. It is implemented here because neither Debian 12 nor Boost packages a hardware
// implementation (see docs/decisions).
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace whitewater::base {

// Returns the checksum of `bytes`. To continue an earlier checksum, pass it as `crc`. For example, crc32c("123456789")
// is 0xe3069283.
[[nodiscard]] std::uint32_t crc32c(std::string_view bytes, std::uint32_t crc = 0) noexcept;

// Computes the same checksum as crc32c() with a lookup table. It is used on CPUs without a CRC instruction, and by the
// test that compares both implementations.
[[nodiscard]] std::uint32_t crc32c_by_table(std::string_view bytes, std::uint32_t crc = 0) noexcept;

}  // namespace whitewater::base
