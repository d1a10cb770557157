// LoneDamage: damage in the store of a member that has nobody to mend it from. A disk may fail for a moment, so the scrub
// reads everything again: at once, then at growing intervals, and for each `whitewater check`. A pass that began after the
// last finding and has found nothing refutes it. Pure; owned by Repairs from the first finding until then.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "base/backoff.hpp"
#include "repair/report.hpp"

namespace whitewater::server {

class LoneDamage {
 public:
  enum class Step : std::uint8_t { wait, read_again, refuted };

  // `pass` is the number of the scrub's pass that runs, or ran last.
  LoneDamage(std::string sentence, std::uint64_t pass) : sentence_(std::move(sentence)), found_in_(pass) {}

  void on_found(std::uint64_t pass) { found_in_ = pass; }
  // Somebody waits for the verdict of the pass that has just begun.
  void on_check() { is_in_doubt_ = true; }

  [[nodiscard]] Step next(base::Instant now, const repair::PassReport& scrub) {
    if (!std::exchange(has_begun_, true)) return Step::read_again;
    if (scrub.is_running) return Step::wait;
    if (scrub.number > found_in_) return Step::refuted;
    is_in_doubt_ = false;
    if (std::exchange(judged_, scrub.number) != scrub.number) again_at_ = now + pauses_.take_wait();
    return now >= again_at_ ? Step::read_again : Step::wait;
  }

  [[nodiscard]] const std::string& sentence() const { return sentence_; }
  // A pass is under way whose verdict nobody should anticipate.
  [[nodiscard]] bool is_in_doubt() const { return is_in_doubt_; }

 private:
  std::string sentence_;
  std::uint64_t found_in_;
  std::uint64_t judged_ = 0;  // the last pass that has ended with a finding
  bool has_begun_ = false;
  bool is_in_doubt_ = true;
  base::Backoff pauses_{base::seconds(2), base::seconds(86400)};
  base::Instant again_at_;
};

}  // namespace whitewater::server
