// Proposer: puts the commands of one term's leader into the log, in their order, with several under way. A command is appended by
// that leader or by none. The first failure ends it. The replica's thread.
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

  // Waits while too much is under way. A failure may be that of an earlier command.
  net::Awaitable<Answer<void>> add(std::string command);
  // Until all are applied.
  net::Awaitable<Answer<void>> finish();
  // One command by itself. While the log has no room for it, it is proposed again.
  net::Awaitable<Answer<void>> propose(std::string command);
  // A revision has not followed from the keys.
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

// Of action::Settle.
net::Awaitable<Answer<void>> settle(const MemberContext* context, base::Term term);

}  // namespace whitewater::standby
