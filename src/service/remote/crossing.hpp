// Crossing: one call that a network thread has passed to the replica's thread. Each member belongs to one of the two, and
// a message in a mailbox is the only way to the other. Whoever lets go of it last destroys it, so what belongs to the replica's thread
// is released there before.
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

  // On the network thread. Begins the call, and tells the other side when its caller has ended.
  class Attendance {
   public:
    explicit Attendance(std::shared_ptr<Crossing> crossing);
    ~Attendance();
    Attendance(Attendance&&) = default;
    Attendance& operator=(Attendance&&) = delete;
    // The other side has left already, which saves the message.
    void end_quietly() { crossing_.reset(); }

   private:
    std::shared_ptr<Crossing> crossing_;
  };

  // On the replica's thread: cancels what runs for it, and releases it when that has ended.
  void leave();
  // On the network thread: requests of this size are on their way to the replica's thread.
  void set_request_bytes(std::size_t bytes) { request_bytes_ = bytes; }

 protected:
  // On the replica's thread, as all that follows.
  virtual void begin() = 0;
  // Destroys what must not be destroyed on another thread.
  virtual void release() {}
  // Runs one task at a time, until it ends or leave() is called. Then on_task_end() follows.
  void run(net::Awaitable<void> task);
  virtual void on_task_end() = 0;

  // On either thread.
  template <auto Function, class Self>
  void tell(net::Mailbox& mailbox, Self* self) {
    mailbox.send<Function>(std::shared_ptr<Self>(shared_from_this(), self));
  }

  Sides& sides_;

 private:
  void arrive();
  net::Awaitable<void> run_task(net::Awaitable<void> task, std::shared_ptr<Crossing> self);

  // While a caller attends, its connection counts the request. Afterwards this does, until the replica's thread has let go of it.
  struct Abandoned {
    Abandoned(Sides& sides, std::size_t bytes);
    base::Counted counted;
    net::MemoryShare::Part memory;
  };

  std::size_t request_bytes_ = 0;
  std::optional<Abandoned> abandoned_;
  std::shared_ptr<Crossing> self_;  // from its arrival until it is released
  bool is_running_ = false;
  bool is_leaving_ = false;
  boost::asio::cancellation_signal* task_ = nullptr;
};

// What the crossings of one network thread share. It outlives both threads' work.
struct Sides {
  // Of the network thread.
  net::Executor network;
  net::Watchdog& watchdog;
  net::Mailbox& to_replica;
  net::MemoryShare& bodies;
  // Of the replica's thread.
  Boundary& services;
  net::TaskGroup& tasks;
  net::Mailbox& to_network;
  boost::intrusive::list<Crossing, boost::intrusive::constant_time_size<false>> arrived{};
  // Of both: messages to the replica's thread that no caller waits for.
  base::SharedCount unattended{};
};

}  // namespace whitewater::service
