#include "kv/standby_record.hpp"

#include <array>

namespace whitewater::kv {
namespace {

constexpr std::uint8_t standby_record_kind = 8;
// StandbyState::promotion() looks for this text at the end of StandbyState::reason. Existing stores and logs contain
// it, so it is part of the on-disk format and must not be reworded.
constexpr std::string_view forced_then_fenced_marker = ". The source has come back, and was fenced";

struct StandbyFlag {
  enum : std::uint8_t { is_loading = 1, was_whole = 2, forwards = 4, all = 7 };
};

}  // namespace

Promotion StandbyState::promotion() const {
  if (phase == StandbyPhase::forced) return Promotion::forced_without_fence;
  if (phase != StandbyPhase::promoted) return Promotion::none;
  if (reason.empty()) return Promotion::planned;
  return reason.ends_with(forced_then_fenced_marker) ? Promotion::forced_then_fenced : Promotion::forced_from_diverged;
}

std::string encode_forced_then_fenced(std::string_view reason) {
  const std::string_view kept = reason.substr(0, StandbyState::reason_bytes_max - forced_then_fenced_marker.size());
  return std::string(kept).append(forced_then_fenced_marker);
}

std::string_view describe(StandbyPhase phase) {
  constexpr std::array<std::string_view, 8> names{"none",    "following", "holding", "fenced",
                                                  "undoing", "diverged",  "forced",  "promoted"};
  return names.at(static_cast<std::size_t>(phase));
}

void write_mark(base::ByteWriter& writer, const SourceMark& mark) {
  writer.u64(mark.cluster);
  writer.u64(mark.index);
  writer.u64(static_cast<std::uint64_t>(mark.revision));
}

SourceMark read_mark(base::ByteReader& reader) {
  return {reader.u64(), reader.u64(), static_cast<Revision>(reader.u64())};
}

bool is_standby_record(std::string_view bytes) { return base::ByteReader(bytes).u8() == standby_record_kind; }

std::string encode_standby(const StandbyState& state) {
  std::string out;
  base::ByteWriter writer(out);
  writer.u8(standby_record_kind);
  writer.u8(static_cast<std::uint8_t>(state.phase));
  writer.u8(static_cast<std::uint8_t>((state.is_loading ? StandbyFlag::is_loading : 0) |
                                      (state.was_whole ? StandbyFlag::was_whole : 0) |
                                      (state.forwards ? StandbyFlag::forwards : 0)));
  write_mark(writer, state.source);
  writer.u32(state.restarts);
  writer.u64(static_cast<std::uint64_t>(state.load_revision));
  writer.blob(state.load_reason);
  writer.u32(state.attempts);
  writer.u64(static_cast<std::uint64_t>(state.revision));
  writer.blob(state.reason);
  for (const std::uint64_t fence : state.fences) writer.u64(fence);
  return out;
}

base::Result<StandbyState> decode_standby(std::string_view bytes) {
  base::ByteReader reader(bytes);
  if (reader.u8() != standby_record_kind) return base::Errc::malformed;
  StandbyState state{.phase = static_cast<StandbyPhase>(reader.u8())};
  const std::uint8_t flags = reader.u8();
  state.is_loading = (flags & StandbyFlag::is_loading) != 0;
  state.was_whole = (flags & StandbyFlag::was_whole) != 0;
  state.forwards = (flags & StandbyFlag::forwards) != 0;
  state.source = read_mark(reader);
  state.restarts = reader.u32();
  state.load_revision = static_cast<Revision>(reader.u64());
  state.load_reason = reader.blob(StandbyState::reason_bytes_max);
  state.attempts = reader.u32();
  state.revision = static_cast<Revision>(reader.u64());
  state.reason = reader.blob(StandbyState::reason_bytes_max);
  for (std::size_t i = 0; i < StandbyState::fences_max && reader.ok() && !reader.at_end(); ++i) {
    state.fences.insert(reader.u64());
  }
  if (!reader.at_end() || flags > StandbyFlag::all || state.phase > StandbyPhase::promoted)
    return base::Errc::malformed;
  return state;
}

}  // namespace whitewater::kv
