// StoreDamage is thrown when data that was written to a store cannot be read back or is inconsistent. It may be thrown
// on any thread, and Store::failure() reports the damage by the time the exception leaves the store. A member that has
// peers catches the exception and repairs the store. A single member continues with what it can still read. If the
// exception is not caught, the process exits with the code `corrupt`. A failed write, or a lack of memory or file
// descriptors, does not count as damage.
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

  // Returns a description of what is damaged and where, including the file if it is known. The text contains no advice
  // and has no final full stop.
  [[nodiscard]] const std::string& sentence() const { return sentence_; }

 private:
  std::string sentence_;
};

}  // namespace whitewater::kv
