// What becomes of the log's writes when the page cache cannot write them back.
#include <sys/eventfd.h>

#include <cstring>

#include "base/error.hpp"
#include "catch.hpp"
#include "log/data_dir.hpp"
#include "log/failing_disk.hpp"
#include "log/io_helpers.hpp"
#include "log/raft_log.hpp"
#include "log/temp_dir.hpp"
#include "log/thread_executor.hpp"
#include "log/with_mounts.hpp"

using namespace whitewater;
using namespace whitewater::log;

namespace {

constexpr std::uint32_t batch_bytes = 256U << 10;
constexpr std::uint64_t batches_max = 4;

// Full batches, all in flight together.
std::vector<Completion> write_batches(int file, Strategy strategy) {
  const UniqueFd signal(::eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC));
  const AlignedBytes batch = allocate_aligned(batch_bytes);
  std::memset(batch.get(), 'b', batch_bytes);
  ThreadExecutor executor({{file}, 1, signal.get(), batches_max}, strategy);
  for (std::uint32_t i = 1; i <= batches_max; ++i) {
    executor.submit(WriteOp{i, 0, i * batch_bytes, {batch.get(), batch_bytes}});
  }
  std::vector<Completion> done;
  while (done.size() < batches_max && wait_readable(signal.get())) executor.reap(done);
  return done;
}

LogOptions options_on(const FailingDisk& disk, std::uint64_t start) {
  LogOptions options;
  options.dir = disk.path() + "/log";
  options.segment_bytes = log_segment_bytes_min;
  options.budget_bytes = 2ULL * log_segment_bytes_min;
  options.direct_io = false;
  options.node = NodeId(42);
  options.incarnation = Incarnation(start);
  return options;
}
// Whether the entry became durable.
bool append(RaftLog& log, std::uint64_t index) {
  core::Entry entry;
  entry.index = Index(index);
  entry.term = Term(1);
  entry.type = core::EntryType::command;
  entry.payload = core::SharedBytes(std::string(100'000, 'e'));
  LogEvents events;
  try {
    log.append({index, {}, {entry}, {}});
    while (log.planner().durable_token() < index && wait_readable(log.completion_fd())) log.poll(events);
  } catch (const base::FatalError& error) {
    return !expect(error.code() == base::ExitCode::disk, error.what());
  }
  return log.planner().durable_token() == index;
}

}  // namespace

TEST_CASE("S10 every buffered write that a failed write-back may concern fails", "[system]") {
  // Intent: Linux tells one sync of an open file about the failure. The other batch in flight must not pass for
  // durable.
  const TempDir dir;
  const FailingDisk disk(dir.path());
  check_with_mounts([&] { return disk.mount(); },
                    [&] {
                      const auto made = make_segment({disk.path(), 0, log_segment_bytes_min, false, 0, nullptr});
                      if (!expect(made.has_value() && disk.start_failing(), "the disk fails")) return false;
                      const std::string path = disk.path() + "/segment-000000.wwlog";
                      for (int round = 0; round < 20; ++round) {
                        const UniqueFd file(::open(path.c_str(), O_RDWR | O_CLOEXEC));
                        const auto done = write_batches(file.get(), Strategy::buffered);
                        if (!expect(done.size() == batches_max, "all writes complete")) return false;
                        for (const Completion& completion : done) {
                          if (!expect(completion.result < 0, "every write fails")) return false;
                        }
                      }
                      return true;
                    });
}

TEST_CASE("S10 on btrfs a write that is reported as done is on the disk", "[system]") {
  // Intent: the same where O_DIRECT is accepted and then goes through the page cache, so that it must not be used.
  const TempDir dir;
  const FailingDisk disk(dir.path());
  check_with_mounts([&] { return disk.mount("mkfs.btrfs -q -m single"); },
                    [&] {
                      DataDirOptions options;
                      options.path = disk.path();
                      const bool direct_io = DataDir::open(options).has_direct_io();
                      // With O_DIRECT a lost write shows only now and then, so the choice itself is checked.
                      if (!expect(!direct_io, "O_DIRECT is not used")) return false;
                      const auto made = make_segment({disk.path(), 0, log_segment_bytes_min, direct_io, 0, nullptr});
                      if (!expect(made.has_value() && disk.start_failing(), "the disk fails")) return false;
                      const auto done = write_batches(made->get(), Strategy::buffered);
                      if (!expect(done.size() == batches_max, "the writes complete")) return false;
                      ::posix_fadvise(made->get(), 0, 0, POSIX_FADV_DONTNEED);
                      const AlignedBytes block = allocate_aligned(block_bytes);
                      for (const Completion& completion : done) {
                        if (completion.result < 0) continue;
                        const auto at = static_cast<off_t>(completion.id * batch_bytes);
                        const bool is_there =
                            ::pread(made->get(), block.get(), block_bytes, at) == block_bytes && block.get()[0] == 'b';
                        if (!expect(is_there, "a write that was reported as done is on the disk")) return false;
                      }
                      return true;
                    });
}

TEST_CASE("S10 what could not be written back is not read from the page cache after a restart", "[system]") {
  // Intent: the page stays in memory, marked as clean and with good checksums. A member that counts it as durable loses
  // it with the next power cut.
  const TempDir dir;
  const FailingDisk disk(dir.path());
  check_with_mounts([&] { return disk.mount(); },
                    [&] {
                      {
                        const auto opened = RaftLog::open(options_on(disk, 1), no_sink);
                        for (std::uint64_t i = 1; i <= 3; ++i) {
                          if (!expect(append(*opened.log, i), "the disk works at first")) return false;
                        }
                        if (!expect(disk.start_failing(), "the disk fails")) return false;
                        if (!expect(!append(*opened.log, 4), "the write fails")) return false;
                      }
                      if (!expect(disk.end_failing(), "the disk works again")) return false;
                      const auto opened = RaftLog::open(options_on(disk, 2), no_sink);
                      return expect(opened.recovered.last_index == Index(3), "the log ends where the disk does") &&
                             expect(append(*opened.log, 4), "the log goes on");
                    });
}
