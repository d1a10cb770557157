// KeptLeases: whether a promoted cluster may end a lease that has run out. Renewals pass the fence, so a holder that was left at
// the source goes on believing in its lock. The lease therefore ends only when the source says that it has run out there too
// (hazard S125). Pure.
#pragma once

#include <map>
#include <span>
#include <vector>

#include "standby/source_facts.hpp"

namespace whitewater::standby {

class KeptLeases {
 public:
  enum class Contact : std::uint8_t {
    untried,
    answers,
    cut_off,  // the source may serve clients, and cannot be asked
    gone,
  };

  // After each try.
  void set_contact(base::Instant now, Contact contact);
  [[nodiscard]] Contact contact() const { return contact_; }

  // For a lease that the source may have. A refusal is noted, so that the source is asked.
  [[nodiscard]] bool may_end(base::Instant now, const kv::Lease& lease, bool is_inherited);
  [[nodiscard]] std::vector<kv::LeaseId> take_questions(base::Instant now);
  void on_times(std::span<const LeaseTime> times);
  // That have run out here.
  [[nodiscard]] std::size_t count(base::Instant now) const;

 private:
  struct Kept {
    base::Instant wanted_at{};  // when the lessor last asked
    base::Instant ask_at{};
    std::optional<base::Instant> zero_at{};  // since when the source tells less than a second
    std::optional<base::Instant> over_at{};
    bool was_alive = false;  // at the source, when it was last asked
  };

  Contact contact_ = Contact::untried;
  base::Instant since_;
  base::Instant confirmed_at_;
  std::map<kv::LeaseId, Kept> kept_;
};

}  // namespace whitewater::standby
