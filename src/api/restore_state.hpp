// The response of a member to GET /whitewater/restore. It is one line of text that states whether the member accepts
// restored data. This code does no I/O.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace whitewater::api {

inline constexpr std::string_view restore_path = "/whitewater/restore";
inline constexpr std::string_view changes_path = "/whitewater/changes";
// A member that was started with --await-restore waits for a client to POST restored data to restore_path. Posting this
// body tells the member to stop waiting and to start with an empty store. Restored data never begins with these bytes.
inline constexpr std::string_view start_empty_body = "start empty\n";

struct RestoreState {
  enum class Phase : std::uint8_t { not_waiting, waiting, restored, member };
  Phase phase = Phase::not_waiting;
  std::string origin;  // The hash that identifies the restored data.
  // The number of initial members that must be present before this member bootstraps a cluster, or zero if no number is
  // configured. `GET /whitewater/restore?founders=1` returns only this number.
  std::uint64_t founders = 0;
};

inline constexpr std::array<std::string_view, 4> restore_phase_names{"not-waiting", "waiting", "restored", "member"};

[[nodiscard]] inline std::string encode(const RestoreState& state) {
  return std::string(restore_phase_names.at(static_cast<std::size_t>(state.phase))) + " " + state.origin + "\n";
}

[[nodiscard]] inline std::optional<RestoreState> decode_restore_state(std::string_view line) {
  const std::size_t blank = line.find(' ');
  const auto* name = std::ranges::find(restore_phase_names, line.substr(0, blank));
  if (name == restore_phase_names.end() || !line.ends_with('\n')) return std::nullopt;
  return RestoreState{static_cast<RestoreState::Phase>(name - restore_phase_names.begin()),
                      std::string(line.substr(blank + 1, line.size() - blank - 2))};
}

}  // namespace whitewater::api
