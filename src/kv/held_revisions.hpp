// HeldRevisions tracks the revisions that long-running reads still need. While a revision is held, no compaction
// removes its records. The Store owns this object and uses it on its thread, and each read owns its Hold. Holds never
// time out, so a read that takes too long must release its hold itself.
#pragma once

#include <algorithm>
#include <limits>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "kv/types.hpp"

namespace whitewater::kv {

class HeldRevisions {
 public:
  class Hold {
   public:
    Hold(std::shared_ptr<HeldRevisions> all, Revision revision)
        : all_(std::move(all)), place_(all_->revisions_.insert(revision)) {}
    ~Hold() { all_->revisions_.erase(place_); }
    Hold(const Hold&) = delete;
    Hold& operator=(const Hold&) = delete;

   private:
    // Keeps the HeldRevisions alive for the destructor, because a cancelled read may destroy its Hold after the store
    // is gone.
    std::shared_ptr<HeldRevisions> all_;
    std::multiset<Revision>::iterator place_;
  };

  // Keeps compactions from removing the records that a read at `revision` needs, for as long as the object behind `pin`
  // exists. That object may be destroyed on any thread.
  void hold_for(std::weak_ptr<const void> pin, Revision revision) {
    std::erase_if(pinned_, [](const Pinned& one) { return one.pin.expired(); });
    pinned_.push_back({std::move(pin), revision});
  }

  [[nodiscard]] bool empty() const { return revisions_.empty() && lowest() == none; }
  [[nodiscard]] Revision lowest() const {
    Revision lowest = revisions_.empty() ? none : *revisions_.begin();
    for (const Pinned& one : pinned_) {
      if (!one.pin.expired()) lowest = std::min(lowest, one.revision);
    }
    return lowest;
  }

 private:
  static constexpr Revision none = std::numeric_limits<Revision>::max();

  struct Pinned {
    std::weak_ptr<const void> pin;
    Revision revision;
  };

  std::multiset<Revision> revisions_;
  std::vector<Pinned> pinned_;
};

}  // namespace whitewater::kv
