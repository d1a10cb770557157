// LoneDamage tracks damage in the store of a single-member cluster, which has no peer to repair it from. A disk error
// may be transient, so the scrub reads all data again: at once, then at growing intervals, and for each `whitewater
// check`. The store counts as intact again after one complete scrub pass without an error (Step::refuted).
//
// The class Repairs keeps a LoneDamage for as long as the store counts as damaged. LoneDamage does no I/O.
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

  // `sentence` describes the damage. `pass` is the number of the scrub pass that is running, or that ran last.
  LoneDamage(std::string sentence, std::uint64_t pass) : sentence_(std::move(sentence)), found_in_(pass) {}

  void on_found(std::uint64_t pass) { found_in_ = pass; }
  // Notes that `whitewater check` has just started a scrub pass and is waiting for its result.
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
  // Returns true while the scrub is rereading the store to find out whether a disk error was transient. Until that
  // ends, the store is not reported as permanently damaged.
  [[nodiscard]] bool is_in_doubt() const { return is_in_doubt_; }

 private:
  std::string sentence_;
  std::uint64_t found_in_;
  std::uint64_t judged_ = 0;  // The number of the last scrub pass that ended with damage found.
  bool has_begun_ = false;
  bool is_in_doubt_ = true;
  base::Backoff pauses_{base::seconds(2), base::seconds(86400)};
  base::Instant again_at_;
};

}  // namespace whitewater::server
