// io_uring while the kernel has no memory for another entry, or is slow.
#include <fcntl.h>
#include <liburing.h>
#include <poll.h>
#include <sys/eventfd.h>

#include <cerrno>
#include <thread>

#include "base/error.hpp"
#include "catch.hpp"
#include "log/io_helpers.hpp"
#include "log/raft_log.hpp"
#include "log/temp_dir.hpp"

using namespace whitewater;
using namespace whitewater::log;

namespace {

// A log on the uring strategy whose submissions fail with `error` while it is not 0; nothing where there is no
// io_uring.
struct ShortLog {
  explicit ShortLog(base::Duration shortage_max, Strategy strategy = Strategy::uring) {
    const UniqueFd signal(::eventfd(0, EFD_NONBLOCK));
    ExecutorSetup setup;
    setup.completion_fd = signal.get();
    setup.files_max = 4;
    if (!make_uring_executor(setup)) {
      WARN("skipped: io_uring is refused here");
      return;
    }
    LogOptions options;
    options.dir = dir.path() + "/log";
    options.segment_bytes = log_segment_bytes_min;
    options.budget_bytes = 2ULL * log_segment_bytes_min;
    options.strategy = strategy;
    options.probe = false;
    options.node = NodeId(42);
    options.incarnation = Incarnation(1);
    options.uring.shortage_max = shortage_max;
    options.uring.hands_off_batches = true;
    options.uring.submit = [this](io_uring* ring) {
      is_handed_off = (ring->sq.sqes[(ring->sq.sqe_tail - 1) & ring->sq.ring_mask].flags & IOSQE_ASYNC) != 0;
      std::this_thread::sleep_for(delay);
      return error != 0 ? -error : io_uring_submit(ring);
    };
    log = RaftLog::open(options, no_sink).log;
  }
  void append(std::uint64_t token) const { log->append({token, core::HardState{Term(token), NodeId(7)}, {}, {}}); }
  // Polls when there is something to do, for at most `ms`.
  void poll_for(int ms) const {
    LogEvents events;
    pollfd waiting{log->completion_fd(), POLLIN, 0};
    if (::poll(&waiting, 1, ms) == 1) log->poll(events);
  }
  void wait_durable(std::uint64_t token) const {
    for (int i = 0; i < 50 && log->planner().durable_token() < token; ++i) poll_for(100);
    REQUIRE(log->planner().durable_token() == token);
  }

  const TempDir dir;
  int error = 0;
  base::Duration delay{0};
  bool is_handed_off = false;  // the last write
  std::unique_ptr<RaftLog> log;
};

}  // namespace

TEST_CASE("0019: a kernel worker starts a write of several blocks, and the log's own thread that of one") {
  ShortLog rig(base::seconds(30), Strategy::uring);
  if (!rig.log) return;
  rig.append(1);
  CHECK_FALSE(rig.is_handed_off);
  rig.wait_durable(1);
  const core::Entry entry{Term(1), Index(1), core::EntryType::command, {}, base::SharedBytes(std::string(20'000, 'v'))};
  rig.log->append({2, {}, {entry}, {}});
  CHECK(rig.is_handed_off);
  rig.wait_durable(2);
}

TEST_CASE("0002: the log tries threads when io_uring is slow, and every write on the way there and back is durable") {
  ShortLog slow(base::seconds(30), Strategy::automatic);
  if (!slow.log) return;
  slow.delay = base::milliseconds(5);
  std::vector<Strategy> used{slow.log->stats().strategy};
  std::uint64_t token = 0;
  const auto write = [&] {
    slow.append(++token);
    slow.wait_durable(token);
  };
  while (token < 1000 && used.size() < 3) {
    write();
    if (slow.log->stats().strategy != used.back()) used.push_back(slow.log->stats().strategy);
    std::this_thread::sleep_for(base::milliseconds(20));
  }
  write();
  CHECK(used == std::vector{Strategy::uring, Strategy::thread, Strategy::uring});
  CHECK(slow.log->planner().durable_hard_state().term == Term(token));
}

TEST_CASE("S10 a write that the kernel has no memory to take waits and is submitted again") {
  // Intent: nothing was written, so this is a late write and no failed one.
  for (const int error : {EAGAIN, EBUSY, ENOMEM}) {
    ShortLog shortage(base::seconds(30));
    if (!shortage.log) return;
    shortage.append(1);
    shortage.wait_durable(1);
    shortage.error = error;
    shortage.append(2);
    for (int i = 0; i < 5; ++i) {
      shortage.poll_for(5);
      shortage.log->look_for_space();
    }
    CHECK(shortage.log->planner().durable_token() == 1);
    CHECK(shortage.log->stats().oldest_write_age >= base::milliseconds(5));  // which the disk watchdog looks at
    shortage.error = 0;
    shortage.log->look_for_space();
    shortage.wait_durable(2);
    CHECK(shortage.log->stats().oldest_write_age == base::Duration(0));
  }
}

TEST_CASE("S10 a shortage of memory that lasts too long ends the log") {
  // Intent: the limit; and an error that is no shortage does not wait for it.
  const bool is_shortage = GENERATE(true, false);
  ShortLog shortage(is_shortage ? base::milliseconds(30) : base::seconds(30));
  if (!shortage.log) return;
  shortage.error = is_shortage ? EAGAIN : EBADF;
  const auto wait_for_failure = [&] {
    shortage.append(1);
    for (int i = 0; i < 100; ++i) {
      shortage.poll_for(5);
      shortage.log->look_for_space();
    }
  };
  CHECK_THROWS_AS(wait_for_failure(), base::FatalError);
  CHECK(shortage.log->planner().durable_token() == 0);
}
