#include "base/crc32c.hpp"

#include <array>
#include <cstring>

#if defined(__x86_64__)
#include <nmmintrin.h>
#elif defined(__aarch64__)
#include <arm_acle.h>
#include <asm/hwcap.h>
#include <sys/auxv.h>
#endif

namespace whitewater::base {
namespace {

constexpr std::uint32_t polynomial_reflected = 0x82f63b78U;

constexpr std::array<std::uint32_t, 256> make_table() {
  std::array<std::uint32_t, 256> table{};
  for (std::uint32_t i = 0; i < 256; ++i) {
    std::uint32_t crc = i;
    for (int bit = 0; bit < 8; ++bit) crc = (crc >> 1) ^ ((crc & 1) != 0 ? polynomial_reflected : 0);
    table[i] = crc;
  }
  return table;
}
constexpr auto table = make_table();

#if defined(__x86_64__) || defined(__aarch64__)
#if defined(__x86_64__)
#define WW_CRC_TARGET __attribute__((target("sse4.2")))
WW_CRC_TARGET std::uint32_t add_byte(std::uint32_t state, std::uint8_t byte) { return _mm_crc32_u8(state, byte); }
WW_CRC_TARGET std::uint32_t add_word(std::uint32_t state, std::uint64_t word) {
  return static_cast<std::uint32_t>(_mm_crc32_u64(state, word));
}
bool has_instruction() noexcept { return __builtin_cpu_supports("sse4.2"); }
#else
#define WW_CRC_TARGET __attribute__((target("+crc")))
WW_CRC_TARGET std::uint32_t add_byte(std::uint32_t state, std::uint8_t byte) { return __crc32cb(state, byte); }
WW_CRC_TARGET std::uint32_t add_word(std::uint32_t state, std::uint64_t word) { return __crc32cd(state, word); }
bool has_instruction() noexcept { return (getauxval(AT_HWCAP) & HWCAP_CRC32) != 0; }
#endif

// The input is processed in three interleaved stripes of this size, because the CRC instruction has a latency of three
// cycles but can be issued in every cycle.
constexpr std::size_t stripe_bytes = 256;

// Builds tables that advance a CRC state over one stripe of zero bytes, with one table for each byte of the state.
// Because a CRC is linear, they allow the CRCs of two adjacent stripes to be combined.
constexpr std::array<std::array<std::uint32_t, 256>, 4> make_stripe_tables() {
  std::array<std::array<std::uint32_t, 256>, 4> tables{};
  for (std::uint32_t bit = 0; bit < 32; ++bit) {
    std::uint32_t state = 1U << bit;
    for (std::size_t i = 0; i < stripe_bytes; ++i) state = table[state & 0xff] ^ (state >> 8);
    for (std::uint32_t byte = 0; byte < 256; ++byte) {
      if ((byte >> (bit % 8) & 1) != 0) tables[bit / 8][byte] ^= state;
    }
  }
  return tables;
}
constexpr auto stripe_tables = make_stripe_tables();

std::uint32_t past_stripe(std::uint32_t state) {
  return stripe_tables[0][state & 0xff] ^ stripe_tables[1][state >> 8 & 0xff] ^ stripe_tables[2][state >> 16 & 0xff] ^
         stripe_tables[3][state >> 24];
}

std::uint64_t word_at(const char* bytes) {
  std::uint64_t word = 0;
  std::memcpy(&word, bytes, sizeof word);
  return word;
}

WW_CRC_TARGET std::uint32_t by_instruction(std::string_view bytes, std::uint32_t crc) noexcept {
  std::uint32_t state = ~crc;
  const char* p = bytes.data();
  std::size_t n = bytes.size();
  for (; n >= 3 * stripe_bytes; n -= 3 * stripe_bytes, p += 3 * stripe_bytes) {
    std::uint32_t second = 0;
    std::uint32_t third = 0;
    for (std::size_t i = 0; i < stripe_bytes; i += 8) {
      state = add_word(state, word_at(p + i));
      second = add_word(second, word_at(p + stripe_bytes + i));
      third = add_word(third, word_at(p + 2 * stripe_bytes + i));
    }
    state = past_stripe(past_stripe(state) ^ second) ^ third;
  }
  for (; n >= 8; n -= 8, p += 8) state = add_word(state, word_at(p));
  for (; n > 0; --n, ++p) state = add_byte(state, static_cast<std::uint8_t>(*p));
  return ~state;
}
#else
std::uint32_t by_instruction(std::string_view bytes, std::uint32_t crc) noexcept { return crc32c_by_table(bytes, crc); }
bool has_instruction() noexcept { return false; }
#endif

}  // namespace

std::uint32_t crc32c_by_table(std::string_view bytes, std::uint32_t crc) noexcept {
  std::uint32_t state = ~crc;
  for (const char c : bytes) state = table[(state ^ static_cast<std::uint8_t>(c)) & 0xff] ^ (state >> 8);
  return ~state;
}

std::uint32_t crc32c(std::string_view bytes, std::uint32_t crc) noexcept {
  static const bool fast = has_instruction();
  return fast ? by_instruction(bytes, crc) : crc32c_by_table(bytes, crc);
}

}  // namespace whitewater::base
