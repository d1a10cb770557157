// Mailbox: takes work from one reactor's thread to another's, in order. What is sent while the sender is busy crosses as one batch,
// for one lock and at most one wake-up. It has no bound: its users count what they send.
// Shared with the handlers that it has posted.
#pragma once

#include <memory>
#include <mutex>
#include <utility>
#include <vector>

#include "net/reactor.hpp"

namespace whitewater::net {

class Mailbox : public std::enable_shared_from_this<Mailbox> {
 public:
  Mailbox(Executor from, Executor to) : from_(std::move(from)), to_(std::move(to)) {}

  // On the sender's thread: has the receiver's call this member function. It allocates nothing.
  template <auto Function, class Subject>
  void send(std::shared_ptr<Subject> subject) {
    add({[](void* of) { (static_cast<Subject*>(of)->*Function)(); }, std::move(subject)});
  }
  // The same for any work.
  template <class Work>
  void send(Work work) {
    add({[](void* own) { (*static_cast<Work*>(own))(); }, std::make_shared<Work>(std::move(work))});
  }
  // Once the other thread has ended: drops what is under way, and whatever is sent later.
  void close();

 private:
  struct Message {
    void (*work)(void* subject);
    std::shared_ptr<void> subject;
  };

  void add(Message message);
  void post_look();
  void look();
  void flush();
  void deliver();

  Executor from_;
  Executor to_;
  bool is_closed_ = false;
  std::vector<Message> gathered_;  // the sender's, like the next four
  bool is_look_posted_ = false;
  std::size_t seen_count_ = 0;  // of them, at the last look
  std::size_t quiet_turns_ = 0;
  base::Instant gathering_since_;
  std::mutex mutex_;
  std::vector<Message> crossing_;   // under the lock
  std::vector<Message> delivered_;  // the receiver's
};

}  // namespace whitewater::net
