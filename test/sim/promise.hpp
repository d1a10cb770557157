// Promise: the oracle of the repair. It sees what the disks really hold, and checks both halves of the promise in
// docs/decisions/0022. If all that was committed is whole somewhere and a majority knows its votes, the cluster has to
// recover. Otherwise it may stop, but has to say so. In neither case may a repair destroy a last copy. Owned by the
// cluster; throws Failure.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "kv/memory_backend.hpp"
#include "sim/cluster_checker.hpp"
#include "sim/scheduler.hpp"

namespace whitewater::sim {

class SimMember;

// What one member holds.
struct Copies {
  bool knows_vote = false;
  bool is_mending_log = false;
  std::vector<log::EntrySpan> spans;   // its whole entries
  std::optional<kv::StoreMeta> store;  // nothing: unreadable, or with a wrong value
  std::vector<kv::MemoryHole> holes;
  bool has_unknown_damage = false;  // the member may still offer it as whole
  base::Duration news_at{0};        // when damage last came or was found
};

class Promise {
 public:
  // Ends a run that cannot go on, and is not to blame for it.
  struct Stopped {};

  Promise(const ClusterChecker& checker, std::vector<std::unique_ptr<SimMember>>& members, const Scheduler& scheduler)
      : checker_(checker), members_(members), scheduler_(scheduler) {}

  // Runs a step of a repair that deletes data. It is judged unless the others' damage is news to it: the member knows
  // only what they said from `surveyed_at` on.
  void on_deleting(std::size_t member, base::Duration surveyed_at, const char* what, const std::function<void()>& step);
  // A snapshot or a repair has made it.
  void on_new_store(std::size_t member, const kv::Store& store) const;
  // A member with a wrong value has vouched for its store, because no other member could compare it.
  void on_unproven_store() { has_unproven_store_ = true; }
  // A repair begins to copy. No proof covers a combined store, nor a value that has gone wrong since `surveyed_at`.
  void on_copy_begins(bool is_combining, base::Duration surveyed_at);
  // After all faults have ended. Throws Stopped if the cluster need not recover, and its members say that they do not.
  void end_if_rightly_stopped() const;
  // Throws Stopped if a committed entry is whole nowhere, and a member whose disk went back denies that it had it.
  void end_if_lost_unnoticed() const;
  // Throws Stopped if a disk went back. For a committed entry that no member which answers has offered.
  void end_if_a_disk_forgot() const;

  // It has the content that the committed entries make.
  [[nodiscard]] bool is_right(const kv::Store& store) const;
  [[nodiscard]] bool is_a_member_alone() const;
  [[nodiscard]] std::uint64_t repairs() const { return repairs_; }

 private:
  using AllCopies = std::vector<Copies>;

  [[nodiscard]] AllCopies all_copies() const;
  [[nodiscard]] bool is_all_whole_somewhere(const AllCopies& all) const;
  [[nodiscard]] bool can_fill_holes(const AllCopies& all, const Copies& base, core::Index lacking) const;
  [[nodiscard]] bool has_forgotten_the_members(std::size_t member) const;
  [[nodiscard]] bool can_mend_log(const AllCopies& all, std::size_t member) const;
  [[nodiscard]] bool must_recover() const;
  [[nodiscard]] std::uint64_t right_hash(core::Index applied) const;

  const ClusterChecker& checker_;
  std::vector<std::unique_ptr<SimMember>>& members_;
  const Scheduler& scheduler_;
  mutable std::map<core::Index, std::uint64_t> right_hashes_;
  bool has_unproven_store_ = false;
  std::uint64_t repairs_ = 0;
};

}  // namespace whitewater::sim
