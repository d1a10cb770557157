// The standby's members in its simulator: the real MemberFsm with its Raft core, lessor and store, over a log in memory and a
// network that delays and loses. A member can be paused, cut off from the others, and restarted.
#pragma once

#include <array>
#include <deque>

#include "replica/member_fsm.hpp"
#include "sim/standby/world.hpp"

namespace whitewater::sim::standby_world {

class Members {
 public:
  static constexpr std::size_t count = 3;
  using Applied = std::function<void(const base::Result<kv::CommandResponse>&)>;

  Members(Clock& clock, const Source& source) : clock_(clock), source_(source) {}

  // Starts a member, or restarts it. It loses what is not on its disk.
  void start(std::size_t member);
  void pause(std::size_t member, base::Duration time) { members_.at(member).paused_until = clock_.now + time; }
  void isolate(std::size_t member, base::Duration time) { members_.at(member).isolated_until = clock_.now + time; }
  [[nodiscard]] bool can_talk(std::size_t one, std::size_t other) const;
  // Runs `work` in the present run of that member, once it is not paused.
  void after(std::size_t member, base::Duration time, std::function<void()> work);

  // These two run in the member's own time. Neither calls back after a restart, and the second not after a failure.
  void propose(std::size_t member, std::string command, Applied applied, core::Term leader_term = {});
  void barrier(std::size_t member, std::function<void()> passed);

  [[nodiscard]] static core::NodeId id_of(std::size_t member) { return core::NodeId(member + 1); }
  [[nodiscard]] replica::Replica& replica(std::size_t member) { return members_.at(member).fsm->replica(); }
  [[nodiscard]] kv::Store& store(std::size_t member) { return replica(member).store(); }
  [[nodiscard]] std::uint64_t runs(std::size_t member) const { return members_.at(member).runs; }
  // With every entry that some member knows to be committed.
  [[nodiscard]] const kv::Store& newest() const { return newest_; }
  [[nodiscard]] bool are_all_applied();
  void check_all_equal();

  // After each input. `has_applied`: the store has a new revision or state.
  std::function<void(std::size_t member, bool has_applied)> on_step;
  std::function<bool(std::size_t member, kv::LeaseId, bool is_inherited)> may_end;

 private:
  struct Log {
    core::HardState hard_state;
    std::vector<core::Entry> entries;

    void take(const core::Persist& persist);
  };
  struct Member {
    std::shared_ptr<kv::MemoryDisk> disk = std::make_shared<kv::MemoryDisk>();
    Log durable;
    Log written;
    std::deque<core::Persist> unsynced;
    std::unique_ptr<replica::MemberFsm> fsm;
    std::map<replica::Ticket, Applied> proposals;
    std::map<replica::Ticket, std::function<void()>> reads;
    base::Instant paused_until;
    base::Instant isolated_until;
    std::uint64_t runs = 0;
  };
  void run_unless_paused(std::size_t member, std::uint64_t run, const std::function<void()>& work);
  void tick(std::size_t member);
  void step(std::size_t member);
  void perform(std::size_t member, replica::MemberEffects effects);
  void apply_committed(const Member& member);
  void check_newest(kv::StandbyPhase before);

  Clock& clock_;
  const Source& source_;
  kv::Store newest_{std::make_unique<kv::MemoryBackend>()};
  std::array<Member, count> members_;
};

}  // namespace whitewater::sim::standby_world
