// RemedyKind lists the repair situations for which `doctor` and `check` give specific advice. The code does no I/O.
//
// The serialized forms of repair::Report have no field for the kind. The receiver derives it from the report's `remedy`
// text, which contains a fixed phrase for each kind (marker_of()). These phrases are therefore part of the peer
// protocol, and must not be reworded.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace whitewater::repair {

enum class RemedyKind : std::uint8_t {
  other,
  volume_full,  // The repair waits for free space.
  reads_again,  // The cluster's only member reads all its data again, to see whether a read error persists.
  alone,        // The damage persists, and the cluster has no other member to repair it from.
  // A log file is damaged. The member keeps serving, and recreates the file once its store holds the file's entries.
  log_file,
  needs_restart,  // The cluster has only one member. Its data is intact, but its disk has failed too often.
};

[[nodiscard]] constexpr std::string_view marker_of(RemedyKind kind) {
  constexpr std::array<std::string_view, 6> markers{"",
                                                    "its volume is almost full",
                                                    "reading all data again, to see whether the error lasts",
                                                    "there is no other member to mend it from",
                                                    "it makes that log file anew once its store holds the entries",
                                                    "all data reads back whole, but its disk fails too often"};
  return markers.at(static_cast<std::size_t>(kind));
}

[[nodiscard]] constexpr RemedyKind decode_remedy_kind(std::string_view remedy) {
  using enum RemedyKind;
  for (const RemedyKind kind : {volume_full, reads_again, alone, log_file, needs_restart}) {
    if (remedy.find(marker_of(kind)) != std::string_view::npos) return kind;
  }
  return other;
}

}  // namespace whitewater::repair
