// A Symptom is the reason why a running member serves its clients much worse than the other members do
// (docs/decisions/0026).
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace whitewater::base {

// The numeric values are sent in the peer protocol, so they must not change.
enum class Symptom : std::uint8_t { none, cut_off, slow, slow_link, disk_stalled, behind, entries_lost };

struct SymptomRow {
  Symptom symptom;
  std::string_view name;  // The symptom's name in metrics and JSON.
  std::string_view text;  // A description that is printed after the member's name to form a sentence.
  // Whether a member keeps reporting this symptom for a while after it was last observed. A member with a symptom
  // redirects its clients, which may remove the load that caused the symptom. Without this delay, the clients would
  // come straight back and overload the member again.
  bool lingers;
};

// One row per Symptom, in the order of the enum.
inline constexpr auto symptoms = std::to_array<SymptomRow>({
    {Symptom::none, "", "is well", false},
    {Symptom::cut_off, "cut_off", "is cut off from the majority or from its leader", false},
    {Symptom::slow, "slow", "answers the other members much later than they answer each other", true},
    {Symptom::slow_link, "slow_link", "has a much slower link to the leader than the other members have", true},
    {Symptom::disk_stalled, "disk_stalled", "has a disk that stands still while those of the others write", false},
    {Symptom::behind, "behind", "applies the writes much later than the other members do", false},
    {Symptom::entries_lost, "entries_lost",
     "has stepped down as the leader, because its heartbeats arrived and its entries did not", false},
});

[[nodiscard]] constexpr const SymptomRow& row_of(Symptom symptom) {
  return symptoms.at(static_cast<std::size_t>(symptom));
}

}  // namespace whitewater::base
