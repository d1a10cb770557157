// StoreDamage: what was written to a store cannot be read back, or makes no sense. Thrown on any thread by whoever finds
// it, after Store::failure() has been told. A member that has peers catches it and mends the store; one that is alone
// goes on with what it can read. Uncaught, it ends the process with exit code `corrupt`. An error of a write and a lack of
// memory or descriptors are no damage.
#pragma once

#include <string>

#include "base/advice.hpp"
#include "base/error.hpp"

namespace whitewater::kv {

class StoreDamage : public base::FatalError {
 public:
  explicit StoreDamage(const std::string& sentence)
      : FatalError(base::ExitCode::corrupt, "store: " + sentence + ". " + base::replace_disk_advice),
        sentence_(sentence) {}

  // What is damaged and where, with the file if that is known. It has no advice and no full stop.
  [[nodiscard]] const std::string& sentence() const { return sentence_; }

 private:
  std::string sentence_;
};

}  // namespace whitewater::kv
