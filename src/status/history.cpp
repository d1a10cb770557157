#include "status/history.hpp"

#include <algorithm>

namespace whitewater::status {
namespace {

constexpr std::uint64_t bytes_min = 256UL << 20;
constexpr std::uint64_t revisions_per_key = 4;
constexpr std::int64_t uncompacted_ms_min = 48 * 3600 * 1000;

}  // namespace

bool is_unattended(const History& history) {
  if (history.is_automatic || history.bytes < bytes_min) return false;
  const auto revisions = static_cast<std::uint64_t>(std::max<std::int64_t>(history.revisions, 0));
  if (revisions / revisions_per_key < history.keys) return false;
  return !history.was_ever_compacted || history.uncompacted_ms >= uncompacted_ms_min;
}

}  // namespace whitewater::status
