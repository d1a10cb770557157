// SpaceAlarm: whether a member lists the alarm NOSPACE. Writes are refused by the state of store and volume alone; the list
// behaves as etcd's clients expect it (docs/decisions/0013). Pure; owned by the Host.
#pragma once

#include <optional>

#include "kv/types.hpp"

namespace whitewater::service {

class SpaceAlarm {
 public:
  // etcd's procedure ends with a disarm, which looks for the alarm in the list again. So one that a client has seen stays
  // until then, or until the store has taken a write.
  [[nodiscard]] bool list(bool is_space_used_up, kv::Revision revision) {
    if (is_space_used_up && disarmed_at_ != revision) listed_at_ = revision;
    return listed_at_ == revision;
  }
  // If the space is still used up, the alarm comes back with the next write, refused or not.
  void disarm(kv::Revision revision) {
    disarmed_at_ = revision;
    listed_at_.reset();
  }
  void on_refused_write() { disarmed_at_.reset(); }

 private:
  std::optional<kv::Revision> listed_at_;
  std::optional<kv::Revision> disarmed_at_;
};

}  // namespace whitewater::service
