// RemedyKind lists the repair situations for which `doctor` and `check` give specific advice. The code does no I/O.
//
// A repair::Report has no field for the kind on the wire or in JSON. Instead, the remedy's text contains the kind's
// marker, and the two decoders of a report recover the kind from it. Members of all versions rely on these markers, so
// they are part of the peer protocol and must not be reworded.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace whitewater::repair {

enum class RemedyKind : std::uint8_t {
  other,
  volume_full,    // The repair waits for free space.
  reads_again,    // A single member reads all its data again, to see whether a read error persists.
  alone,          // The damage persists, and the cluster has no other member to repair it from.
  log_file,       // A log file is damaged, but the member still serves and reports the condition `whole`.
  needs_restart,  // The data of a single member is intact, but its disk has failed too often.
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
