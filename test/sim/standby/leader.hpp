// One term of a standby's leader in the simulator: it carries out the actions of the real LeaderFsm, as the server's LeaderLoop
// does. A deposed one goes on with the source until its member notices.
#pragma once

#include <deque>
#include <memory>

#include "sim/standby/members.hpp"
#include "standby/leader_fsm.hpp"

namespace whitewater::sim::standby_world {

class Leader : public std::enable_shared_from_this<Leader> {
 public:
  // What each member has forwarded in its present run.
  using Forwarded = std::array<standby::ForwardedCalls, Members::count>;

  Leader(Clock& clock, Source& source, Members& members, const Forwarded& forwarded, std::size_t member);

  void go_on();
  void inquire();
  // Ends a Wait.
  void wake();
  [[nodiscard]] const kv::Store& store() const { return members_.store(member); }

  std::size_t member;
  core::Term term;
  standby::LeaderFsm fsm;
  bool has_ended = false;

 private:
  using Done = std::function<void(standby::ActionResult)>;

  // Nothing happens once this term has ended.
  template <class... Arguments>
  std::function<void(Arguments...)> while_running(std::function<void(Arguments...)> work);
  void later(base::Duration time, std::function<void()> work);
  void finish(standby::ActionResult result);
  void ask(std::function<standby::ActionResult()> serve);
  void propose(std::string command, const std::function<void(std::optional<standby::Failure>, bool contradicts)>& done);
  void propose_in_turn(std::deque<std::string> commands);
  void watch(std::uint64_t number, kv::Revision next);
  void on_changes(std::uint64_t number, std::vector<kv::Change> changes, bool is_fragment);
  [[nodiscard]] standby::Survey survey() const;
  void end_watch(std::uint64_t number, const standby::LeaderFsm::WatchEnd& end);

  void perform(const standby::action::Wait& wait);
  void perform(const standby::action::Settle&);
  void perform(const standby::action::Propose& propose);
  void perform(const standby::action::StartWatch&);
  void perform(const standby::action::StopWatch&);
  void perform(const standby::action::Look& look);
  void perform(const standby::action::LookAtFence& look);
  void perform(const standby::action::AskLeases& ask);
  void perform(const standby::action::Load& load);
  void perform(const standby::action::FetchUsers&);
  void perform(const standby::action::Fence& fence);
  void perform(const standby::action::LiftFence& lift);
  void perform(const standby::action::AskMembers& ask);

  Clock& clock_;
  Source& source_;
  Members& members_;
  const Forwarded& forwarded_;
  std::uint64_t wait_number_ = 0;
  bool is_waiting_ = false;
  std::uint64_t watch_number_ = 0;
  std::optional<standby::FollowFsm> follow_;
};

}  // namespace whitewater::sim::standby_world
