// DamageBook is the only place where damage and repairs are counted, recorded on disk and logged. It maintains the
// parts of the member's repair::Report that do not come from a state machine. It runs on the replica's thread.
#pragma once

#include <optional>
#include <string>

#include "repair/policy.hpp"
#include "server/context.hpp"
#include "server/disk.hpp"

namespace whitewater::server {

class DamageBook {
 public:
  // Records the damage that was found, and possibly repaired, while the disk was opened. `context` and `disk` must
  // outlive this object.
  DamageBook(Context& context, Disk& disk);

  void on_found(repair::Part part, const std::string& sentence);
  void on_mended(repair::Part part, const std::string& sentence);
  // Copies `standing` into this member's damage report. `standing` says whether the member's data is intact or under
  // repair, and what is being done about any damage. Logs a message if either has changed.
  void on_standing(repair::Standing standing);

  [[nodiscard]] repair::Policy policy() const;
  // Returns this member's damage report, which the probes and the operator pages show.
  [[nodiscard]] repair::Report& report();

 private:
  Context& context_;
  Disk& disk_;
  repair::Standing told_{repair::Condition::whole, {}};
  std::optional<base::Instant> stuck_since_;
};

}  // namespace whitewater::server
