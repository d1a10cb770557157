#include "log/uring_executor.hpp"

#include <liburing.h>
#include <sys/eventfd.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstring>
#include <optional>

#include "base/assert.hpp"
#include "log/format.hpp"

namespace whitewater::log {
namespace {

// The ring's size, which exceeds the number of batch writes, header writes and reads that can be in flight together.
constexpr unsigned ring_entries = 32;
constexpr std::uint64_t read_flag = 1ULL << 63;

class UringExecutor final : public LogExecutor {
 public:
  explicit UringExecutor(UringOptions options) : options_(std::move(options)) {
    if (!options_.submit) options_.submit = io_uring_submit;
  }
  UringExecutor(const UringExecutor&) = delete;
  UringExecutor& operator=(const UringExecutor&) = delete;
  // Waits for all completions, because the kernel uses the buffers until then. Operations that the kernel never
  // accepted will not complete, so it does not wait for them.
  ~UringExecutor() override {
    if (!is_open_) return;
    in_flight_ -= waiting_.size();
    waiting_.clear();
    std::vector<Completion> rest;
    reap(rest);
    while (in_flight_ > 0) {
      io_uring_cqe* cqe = nullptr;
      (void)io_uring_wait_cqe(&ring_, &cqe);
      reap(rest);
    }
    io_uring_queue_exit(&ring_);
  }

  // Sets up the ring. Returns 0 or an errno.
  int open(const ExecutorSetup& setup) {
    // Do not add IORING_SETUP_DEFER_TASKRUN: with that flag, Linux 6.18 loses notifications on the eventfd.
    const unsigned modern = IORING_SETUP_SINGLE_ISSUER | IORING_SETUP_COOP_TASKRUN;
    int error = io_uring_queue_init(ring_entries, &ring_, modern);
    // Linux before 6.0 rejects these flags, so retry without them.
    if (error == -EINVAL) error = io_uring_queue_init(ring_entries, &ring_, 0);
    if (error != 0) return -error;
    is_open_ = true;
    // Test io_uring_enter, because a seccomp filter may allow creating a ring and still block its use.
    if (::syscall(__NR_io_uring_enter, ring_.ring_fd, 0U, 0U, 0U, nullptr, 0UL) < 0) return errno;
    (void)io_uring_register_ring_fd(&ring_);
    error = io_uring_register_eventfd(&ring_, setup.completion_fd);
    if (error != 0) return -error;
    completion_fd_ = setup.completion_fd;
    files_ = setup.files;
    // No buffers are registered. They would count 1.5 MiB against the locked memory that all processes of a user share,
    // and would save only about 1 µs for each write.
    register_files(setup.files_max);
    return 0;
  }

  void submit(const WriteOp& op) override {
    io_uring_sqe* sqe = next_sqe();
    io_uring_prep_write(sqe, target(op.slot), op.bytes.data(), static_cast<unsigned>(op.bytes.size()), op.offset_bytes);
    sqe->rw_flags = RWF_DSYNC;
    if (options_.hands_off_batches && op.bytes.size() > block_bytes) sqe->flags |= IOSQE_ASYNC;
    enter(sqe, op.id);
  }

  void submit(const ReadOp& op) override {
    io_uring_sqe* sqe = next_sqe();
    io_uring_prep_read(sqe, target(op.slot), op.to, op.size_bytes, op.offset_bytes);
    enter(sqe, op.id | read_flag);
  }

  void reap(std::vector<Completion>& out) override {
    submit_again();
    io_uring_cqe* cqe = nullptr;
    unsigned head = 0;
    unsigned count = 0;
    io_uring_for_each_cqe(&ring_, head, cqe) {
      const std::uint64_t data = cqe->user_data;
      out.push_back({data & ~read_flag, (data & read_flag) != 0, cqe->res});
      ++count;
    }
    io_uring_cq_advance(&ring_, count);
    WW_ASSERT(count + refused_.size() <= in_flight_);
    in_flight_ -= count + refused_.size();
    out.insert(out.end(), refused_.begin(), refused_.end());
    refused_.clear();
  }

  void set_file(Slot slot, int fd) override {
    WW_ASSERT(slot <= files_.size());
    if (slot == files_.size()) files_.emplace_back();
    files_[slot] = fd;
    if (has_files_ && io_uring_register_files_update(&ring_, slot, &files_[slot], 1) != 1) has_files_ = false;
  }
  void submit_again() override {
    if (!waiting_.empty()) submit_waiting();
  }
  [[nodiscard]] std::size_t in_flight() const override { return in_flight_; }
  [[nodiscard]] Strategy strategy() const override { return Strategy::uring; }

 private:
  void register_files(std::uint32_t files_max) {
    if (io_uring_register_files_sparse(&ring_, files_max) != 0) return;
    has_files_ = io_uring_register_files_update(&ring_, 0, files_.data(), static_cast<unsigned>(files_.size())) ==
                 static_cast<int>(files_.size());
  }
  [[nodiscard]] int target(Slot slot) const { return has_files_ ? static_cast<int>(slot) : files_.at(slot); }
  io_uring_sqe* next_sqe() {
    io_uring_sqe* sqe = io_uring_get_sqe(&ring_);
    WW_ASSERT_MSG(sqe != nullptr, "more in flight than the ring holds");
    return sqe;
  }
  void enter(io_uring_sqe* sqe, std::uint64_t data) {
    if (has_files_) sqe->flags |= IOSQE_FIXED_FILE;
    sqe->user_data = data;
    ++in_flight_;
    waiting_.push_back(data);
    submit_waiting();
  }
  // Submits the waiting operations to the kernel. Those that the kernel did not accept earlier are still in the ring
  // and have written nothing, so submitting them again does not write twice.
  void submit_waiting() {
    if (failure_ == 0) {
      int result = 0;
      do {
        result = options_.submit(&ring_);
      } while (result == -EINTR || (result > 0 && io_uring_sq_ready(&ring_) > 0));
      const std::size_t left = io_uring_sq_ready(&ring_);
      WW_ASSERT(left <= waiting_.size());
      const bool has_taken_some = left < waiting_.size();
      waiting_.erase(waiting_.begin(), waiting_.end() - static_cast<std::ptrdiff_t>(left));
      if (waiting_.empty()) return shortage_end_.reset();
      const auto now = std::chrono::steady_clock::now();
      if (!shortage_end_ || has_taken_some) shortage_end_ = now + options_.shortage_max;
      const bool is_shortage = result == -EAGAIN || result == -EBUSY || result == -ENOMEM;
      if (is_shortage && now < *shortage_end_) return;
      failure_ = result < 0 ? result : -EIO;
    }
    // Report the waiting operations as failed. They stay in the ring, which is safe because this error stops the
    // process and the ring is never submitted again.
    for (const std::uint64_t data : waiting_)
      refused_.push_back({data & ~read_flag, (data & read_flag) != 0, failure_});
    waiting_.clear();
    (void)::eventfd_write(completion_fd_, 1);
  }

  UringOptions options_;
  io_uring ring_{};
  bool is_open_ = false;
  bool has_files_ = false;
  int completion_fd_ = -1;
  std::vector<int> files_;
  std::size_t in_flight_ = 0;  // The number of operations not yet reaped, including those in waiting_ and refused_.
  // The user_data of the operations that are in the ring but that the kernel has not accepted yet, in order.
  std::vector<std::uint64_t> waiting_;
  std::vector<Completion> refused_;
  // The deadline after which the kernel's current memory shortage counts as a failure.
  std::optional<std::chrono::steady_clock::time_point> shortage_end_;
  int failure_ = 0;  // The negative errno with which submission has failed permanently, or 0.
};

}  // namespace

base::Result<std::unique_ptr<LogExecutor>> make_uring_executor(const ExecutorSetup& setup, UringOptions options) {
  auto executor = std::make_unique<UringExecutor>(std::move(options));
  if (const int error = executor->open(setup); error != 0)
    return boost::system::error_code(error, boost::system::system_category());
  return std::unique_ptr<LogExecutor>(std::move(executor));
}

std::string describe_uring_refusal(int error) {
  switch (error) {
    case EPERM:
    case EACCES:
      return "io_uring is refused: the container's seccomp profile or the sysctl kernel.io_uring_disabled blocks it";
    case ENOSYS:
      return "io_uring is not there: the kernel has none, or a seccomp profile hides it";
    case ENOMEM:
      return "io_uring got no memory: the memory lock limit (RLIMIT_MEMLOCK) is short";
    default:
      return std::string("io_uring does not start: ") + std::strerror(error);
  }
}

}  // namespace whitewater::log
