// LeaveFsm: the order in which a member leaves that is removed by command (docs/decisions/0009). Its clients come
// first: it refuses no connection before the leader agrees to the removal, and leaves the configuration only when every
// request is answered, because a removed member gets no results for proposals that it forwarded. Pure: time and answers
// come in, the next step comes out, and the loop around it (server/ending.cpp) carries it out. The replica's thread.
#pragma once

#include <cstdint>
#include <string_view>

#include "base/error.hpp"
#include "base/time.hpp"

namespace whitewater::cluster {

enum class LeaveStep : std::uint8_t {
  turn_away,  // fail the readiness probe; each answer tells its client to connect elsewhere. Lasts at least `limit`
  hand_over,  // the leadership, if this member has it
  check,      // ask the leader whether it would still remove this member
  stay,       // it would not: serve again. The last step
  finish,     // accept no connection any more, and answer the requests that run
  remove,     // ask the leader to remove this member
  end,        // removed, and every request is answered. The last step
  give_up,    // no leader has removed this member in time. The last step
};

struct LeaveAction {
  LeaveStep step = LeaveStep::turn_away;
  base::Duration limit{0};    // for the step; at least 1 ms
  base::Duration longest{0};  // turn_away: at most this, if clients still come
};

class LeaveFsm {
 public:
  // `limit`: of the command, for everything until the removal. `drain_delay`: until clients stop coming.
  LeaveFsm(base::Instant now, base::Duration limit, base::Duration drain_delay);

  // What to do now. Called again when that is done.
  [[nodiscard]] LeaveAction next(base::Instant now);
  // Of the leader, to `check` or `remove`. A leader that was not heard has refused nothing.
  void on_answer(const base::Result<void>& answer);
  // This member is removed, at its own request or without it.
  void on_removed() { is_removed_ = true; }

 private:
  [[nodiscard]] LeaveStep after(LeaveStep done, base::Instant now) const;
  [[nodiscard]] base::Duration remaining(base::Instant now) const;

  base::Instant give_up_;
  base::Duration drain_delay_;
  LeaveStep step_ = LeaveStep::turn_away;
  bool has_begun_ = false;
  bool is_refused_ = false;
  bool is_finished_ = false;  // no client is connected any more
  bool is_removed_ = false;
};

// The leader was not asked, or has not answered: it is away, or of a version that does not know the question.
[[nodiscard]] bool is_unheard(boost::system::error_code refusal);

// How long a member that accepts no connection any more goes on asking for its removal after its time is over.
inline constexpr base::Duration last_news_time = base::seconds(5);

}  // namespace whitewater::cluster
