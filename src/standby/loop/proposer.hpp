// Proposer appends the commands of a standby's leader to the Raft log in order, with several in flight. A command is
// appended only if this member still leads in the term that was passed to the constructor. After any call has failed,
// discard the Proposer. It runs on the replica's thread.
#pragma once

#include <deque>
#include <memory>
#include <string>

#include "service/awaited.hpp"
#include "standby/loop/context.hpp"

namespace whitewater::standby {

class Proposer {
 public:
  Proposer(const MemberContext& context, base::Term term) : context_(context), term_(term) {}

  // Proposes a command without waiting for it to be applied. It first waits if too many commands or bytes are in
  // flight. A returned failure may belong to an earlier command.
  net::Awaitable<Answer<void>> add(std::string command);
  // Waits until all commands in flight are applied.
  net::Awaitable<Answer<void>> finish();
  // Proposes a single command and waits until it is applied. It retries while the log has no room for the command.
  net::Awaitable<Answer<void>> propose(std::string command);
  // Returns whether the standby's store has rejected a replicated revision because its changes are inconsistent with
  // the keys that the store holds.
  [[nodiscard]] bool has_met_contradiction() const { return has_met_contradiction_; }

 private:
  struct Pending {
    std::unique_ptr<service::Awaited<service::WriteOutcome>> outcome;
    std::size_t size_bytes = 0;
  };
  net::Awaitable<Answer<void>> finish_oldest();

  const MemberContext& context_;
  base::Term term_;
  std::deque<Pending> pending_;
  std::size_t pending_bytes_ = 0;
  bool has_lacked_room_ = false;
  bool has_met_contradiction_ = false;
};

// Carries out action::Settle: waits until every earlier proposal is either applied or will never be applied.
net::Awaitable<Answer<void>> settle(const MemberContext* context, base::Term term);

}  // namespace whitewater::standby
