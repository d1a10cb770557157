// SegmentGrower creates segment files on a helper thread, one at a time, both to grow the log and to replace damaged
// files. It throttles its writes so that they do not stall the log's writes. RaftLog owns it and calls `request` and
// `take_results` from one thread. Results are signalled on the same eventfd as I/O completions. A failure to create a
// file is not fatal: the log continues with the segments that it has.
#pragma once

#include <condition_variable>
#include <deque>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "log/executor.hpp"

namespace whitewater::log {

inline constexpr std::uint64_t background_fill_bytes_per_second = 256ULL << 20;

struct GrownSegment {
  Slot slot = 0;
  UniqueFd file;  // The new segment file. It is not open if the creation failed.
  int error = 0;  // The errno if the creation failed, and otherwise 0.
  std::uint32_t room_to_grow = 0;
};

// Returns how many more segment files the log can expect to fit on the volume. Half of the spare space is left to the
// store, which grows at the same time.
[[nodiscard]] std::uint32_t room_to_grow(const std::string& dir, std::uint32_t segment_bytes);

class SegmentGrower {
 public:
  SegmentGrower(std::string dir, std::uint32_t segment_bytes, bool direct_io, int completion_fd);
  ~SegmentGrower();  // Cancels a file creation in progress after its current write, and joins the thread.
  SegmentGrower(const SegmentGrower&) = delete;
  SegmentGrower& operator=(const SegmentGrower&) = delete;

  void request(Slot slot, bool replaces);
  // Queues a call of remove_segments() for the slots in [first, end). It produces no result, and finishes before any
  // later request starts.
  void request_removal(Slot first, Slot end);
  void take_results(std::vector<GrownSegment>& out);

 private:
  struct Request {
    Slot slot;
    bool replaces;
    // If this is non-zero, the request deletes the files in [slot, removal_end) instead of creating a file.
    Slot removal_end = 0;
  };
  void push(Request request);
  [[nodiscard]] bool is_stopping();
  void run();
  [[nodiscard]] GrownSegment make(Request request);

  const std::string dir_;
  const std::uint32_t segment_bytes_;
  const bool direct_io_;
  const int completion_fd_;
  std::mutex mutex_;
  std::condition_variable wake_;
  std::deque<Request> requests_;
  std::vector<GrownSegment> results_;
  bool stopping_ = false;
  std::thread thread_;  // The helper thread, which the first request starts.
};

}  // namespace whitewater::log
