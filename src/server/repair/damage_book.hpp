// DamageBook: the one place where damage and repairs are counted, noted on the disk and told to the log. It keeps the parts
// of the member's repair::Report that do not come from a state machine. The replica's thread.
#pragma once

#include <optional>
#include <string>

#include "repair/policy.hpp"
#include "server/context.hpp"
#include "server/disk.hpp"

namespace whitewater::server {

class DamageBook {
 public:
  // Takes over what the opening of the disk has found and mended. Both outlive it.
  DamageBook(Context& context, Disk& disk);

  void on_found(repair::Part part, const std::string& sentence);
  void on_mended(repair::Part part, const std::string& sentence);
  // Logs it if the condition or the remedy has changed.
  void on_standing(repair::Standing standing);

  [[nodiscard]] repair::Policy policy() const;
  // The one that probes and pages show.
  [[nodiscard]] repair::Report& report();

 private:
  Context& context_;
  Disk& disk_;
  repair::Standing told_{repair::Condition::whole, {}};
  std::optional<base::Instant> stuck_since_;
};

}  // namespace whitewater::server
