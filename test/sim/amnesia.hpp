// Amnesia: the oracle for a member whose disk went back, or whose log lost its end (docs/decisions/0011). It knows what the
// member has forgotten, and which witnesses it has heard since its start. When the member acts against its forgotten word,
// the run ends. It fails if a witness had told the member better. Otherwise no protocol could have helped, and it is
// Promise::Stopped. Owned by the member.
#pragma once

#include <map>
#include <set>

#include "core/node.hpp"
#include "sim/cluster_checker.hpp"

namespace whitewater::sim {

class Amnesia {
 public:
  // What a member's disk really holds when it speaks, whatever it says.
  struct Witness {
    core::Term term;
    core::EntryId last;
  };

  Amnesia(std::size_t member, const ClusterChecker& checker) : member_(member), checker_(checker) {}

  // Before the disk goes back.
  void forget(const Witness& own);
  [[nodiscard]] bool has_forgotten_more_than(core::EntryId last) const { return core::is_older(last, forgotten_.last); }

  // No witness has been heard yet.
  void on_start();
  void on_handshake(std::size_t member, const Witness& witness);
  void on_survey(std::size_t member, core::EntryId last);
  // It has not answered a round of surveys.
  void on_silent(std::size_t member);
  void on_gone(std::size_t member);

  // Before and after each input of the member's replica. `message` is the input, if that is one.
  void before(const core::Node& node, const core::Message* message);
  // `may_be_counted`: a running member may still count what this one has forgotten.
  void after(const core::Node& node, const core::Message* message, bool may_be_counted) const;

 private:
  void check_log(core::EntryId elected, bool may_be_counted) const;

  std::size_t member_;
  const ClusterChecker& checker_;
  Witness forgotten_;
  core::Term told_term_;
  std::map<std::size_t, core::EntryId> answering_;
  std::set<std::size_t> silent_;
  core::HardState before_;
};

}  // namespace whitewater::sim
