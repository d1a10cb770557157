// A Crossing is one call that a network thread has passed to the replica's thread. Each of its fields belongs to one of
// the two threads, which communicate only through mailbox messages. Either thread may drop the last reference and
// destroy the object. Everything that belongs to the replica's thread is therefore released on that thread beforehand.
#pragma once

#include <boost/intrusive/list.hpp>
#include <memory>
#include <optional>

#include "base/shared_count.hpp"
#include "net/mailbox.hpp"
#include "net/memory_share.hpp"
#include "net/task_group.hpp"
#include "net/watchdog.hpp"
#include "service/call/boundary.hpp"

namespace whitewater::service {

struct Sides;

class Crossing : public std::enable_shared_from_this<Crossing>,
                 public boost::intrusive::list_base_hook<boost::intrusive::link_mode<boost::intrusive::auto_unlink>> {
 public:
  explicit Crossing(Sides& sides);
  virtual ~Crossing() = default;
  Crossing(const Crossing&) = delete;
  Crossing& operator=(const Crossing&) = delete;

  // A scope guard that the caller holds on the network thread. The constructor starts the call on the replica's thread.
  // The destructor notifies the replica's thread that the caller no longer waits.
  class Attendance {
   public:
    explicit Attendance(std::shared_ptr<Crossing> crossing);
    ~Attendance();
    Attendance(Attendance&&) = default;
    Attendance& operator=(Attendance&&) = delete;
    // Disarms this guard, so that its destructor sends no message to the replica's thread. Use this to save a
    // cross-thread message when the replica's thread has already finished with the call.
    void end_quietly() { crossing_.reset(); }

   private:
    std::shared_ptr<Crossing> crossing_;
  };

  // Cancels the call's running task, if any, and releases the call once that task has ended. Call this on the replica's
  // thread.
  void leave();
  // Records the size of the request data that is in flight to the replica's thread. Call this on the network thread.
  void set_request_bytes(std::size_t bytes) { request_bytes_ = bytes; }

 protected:
  // Starts the call. This function and the next three run on the replica's thread.
  virtual void begin() = 0;
  // Destroys the fields that must not be destroyed on any thread but the replica's.
  virtual void release() {}
  // Runs `task`, and calls on_task_end() when it ends. If leave() is called first, the task is cancelled, and release()
  // is called in place of on_task_end(). Only one task may run at a time.
  void run(net::Awaitable<void> task);
  virtual void on_task_end() = 0;

  // Sends a message through `mailbox` that makes the other thread call `Function` on `self`. Either thread may use
  // this.
  template <auto Function, class Self>
  void tell(net::Mailbox& mailbox, Self* self) {
    mailbox.send<Function>(std::shared_ptr<Self>(shared_from_this(), self));
  }

  Sides& sides_;

 private:
  void arrive();
  net::Awaitable<void> run_task(net::Awaitable<void> task, std::shared_ptr<Crossing> self);

  // Charges a request to the memory budget from the moment its caller stops waiting until the replica's thread frees
  // it. Before that moment, the request is charged to the client's connection.
  struct Abandoned {
    Abandoned(Sides& sides, std::size_t bytes);
    base::Counted counted;
    net::MemoryShare::Part memory;
  };

  std::size_t request_bytes_ = 0;
  std::optional<Abandoned> abandoned_;
  // Keeps this object alive from its arrival on the replica's thread until it is released.
  std::shared_ptr<Crossing> self_;
  bool is_running_ = false;
  bool is_leaving_ = false;
  boost::asio::cancellation_signal* task_ = nullptr;
};

// The state that is shared by all calls which one network thread passes to the replica's thread. It must outlive the
// work of both threads.
struct Sides {
  // The next four fields belong to the network thread.
  net::Executor network;
  net::Watchdog& watchdog;
  net::Mailbox& to_replica;
  net::MemoryShare& bodies;
  // The next four fields belong to the replica's thread.
  Boundary& services;
  net::TaskGroup& tasks;
  net::Mailbox& to_network;
  boost::intrusive::list<Crossing, boost::intrusive::constant_time_size<false>> arrived{};
  // Counts two kinds of messages that are queued for the replica's thread: notices that a caller no longer waits, and
  // reports of refused calls. Both the network thread and the replica's thread update it.
  base::SharedCount unattended{};
};

}  // namespace whitewater::service
