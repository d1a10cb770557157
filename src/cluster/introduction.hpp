// Introduction: the first thing that a member of a formed cluster does after its start. It asks the others what they
// know of it, before it votes or acknowledges anything: its disk may be an older one (cluster/introduction_fsm.hpp), or
// a copy whose original runs (net/peer/run_table.hpp). Owned by the server while it lasts; reactor thread.
#pragma once

#include <functional>
#include <vector>

#include "base/log_line.hpp"
#include "cluster/introduction_fsm.hpp"
#include "net/peer/peer_dial.hpp"
#include "net/task_group.hpp"

namespace whitewater::cluster {

class Introduction {
 public:
  // Dials the member for a question of discovery; `on_refused` hears of each refusal.
  using Dial = std::function<net::Awaitable<base::Result<net::PeerInfo>>(
      core::Member member, std::function<void(const net::Refusal&)> on_refused)>;

  // `limit`: for those who do not answer.
  Introduction(net::Executor executor, std::vector<core::Member> others, base::Duration limit, Dial dial);

  // Ends when all have answered, or when the limit has passed and no peer is still finding out which of two processes
  // is this member.
  net::Awaitable<void> run();
  // Any handshake meanwhile, in either direction, counts as an answer if it has a testimony.
  void on_met(const net::PeerInfo& peer);

  [[nodiscard]] const IntroductionFsm& fsm() const { return fsm_; }
  // The newest incarnation that anybody has heard of an earlier run of this member.
  [[nodiscard]] base::Incarnation known_incarnation() const { return known_incarnation_; }

 private:
  net::Awaitable<void> ask(core::Member member);
  [[nodiscard]] bool is_over(base::Instant now) const;

  net::Executor executor_;
  std::vector<core::Member> others_;
  Dial dial_;
  IntroductionFsm fsm_;
  base::Incarnation known_incarnation_;
  base::Instant undecided_until_;
};

}  // namespace whitewater::cluster
