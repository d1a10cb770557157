// Nemesis: brings the faults of a run, each at its own random times, until heal(). Owned by the cluster.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "sim/member.hpp"

namespace whitewater::sim {

class Nemesis {
 public:
  Nemesis(SimWorld& world, std::vector<std::unique_ptr<SimMember>>& members, base::Rng rng);

  void start();
  // No more faults; what is down comes up, what is cut is joined.
  void heal();
  // It starts again on its own time.
  void crash(std::size_t member);
  // It takes part: tells both ends of every pair with it that a connection is there.
  void on_up(std::size_t member);
  // It has learned that it was removed. It ends, and joins again with an empty disk as a new member.
  void end_removed(std::size_t member);
  // The same for a member that has lost its vote.
  void rejoin(std::size_t member);
  // All members at once, as a power cut does; each comes back on its own time.
  void crash_all();
  [[nodiscard]] std::uint64_t faults() const { return faults_; }
  [[nodiscard]] std::uint64_t damages() const { return damages_; }
  // Members that lost their disk.
  [[nodiscard]] std::uint64_t lost() const;
  // Another member has the place of this one, with another disk.
  [[nodiscard]] bool is_replaced(std::size_t member) const {
    return !members_[holder_of(members_[member]->place())]->is_lost();
  }
  // Of the newest term.
  [[nodiscard]] std::optional<std::size_t> leader() const;

 private:
  struct Rollout {
    bool wipes = false;
    bool waits_until_ready = false;
  };

  void repeat(std::uint64_t interval_ms, void (Nemesis::*fault)());
  void crash_one();
  void crash_leader();
  void maybe_give_evidence(std::size_t member, std::size_t about);
  void restart_later(std::size_t member);
  void damage();
  void cut_log();
  void edit_value();
  void join_anew(std::size_t lost);
  void partition();
  void pause_one();
  void slow_one_disk();
  void slow_links();
  void narrow_links();
  void jump_clocks();
  void disconnect_two();
  void transfer();
  void change_members();
  void roll_out();
  void restart_place(std::size_t place, Rollout how);
  void return_disk();
  void call_as_copy();
  void stop_for_rollout(std::size_t member, Rollout how);
  void replace_disk(std::size_t lost);
  // Waits until `done` or the limit, then calls `then`; after heal() it does not.
  void wait_until(base::Duration limit, std::function<bool()> done, std::function<void()> then);
  [[nodiscard]] std::size_t holder_of(std::size_t place) const;
  [[nodiscard]] bool may_leave(std::size_t member) const;
  [[nodiscard]] bool is_ready(std::size_t place) const;
  // The other members have a quorum, with the disks that are left.
  [[nodiscard]] bool can_lose(std::size_t member) const;
  [[nodiscard]] bool has_new_disk() const { return next_disk() < members_.size(); }
  [[nodiscard]] std::size_t next_disk() const { return place_count(world_.options) + disks_replaced_; }
  [[nodiscard]] std::size_t draw_member() { return rng_.in_range(0, members_.size() - 1); }

  SimWorld& world_;
  std::vector<std::unique_ptr<SimMember>>& members_;
  base::Rng rng_;
  base::Rng evidence_rng_;  // a stream of its own, so that the faults of a seed do not depend on it
  bool is_healed_ = false;
  bool is_rolling_out_ = false;
  std::optional<std::size_t> leaving_;  // it has said good-bye, and must not go on without a restart
  std::size_t disks_replaced_ = 0;
  std::uint64_t copies_started_ = 0;
  std::uint64_t faults_ = 0;
  std::uint64_t damages_ = 0;
};

}  // namespace whitewater::sim
