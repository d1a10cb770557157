// Mailbox passes work from one reactor thread to another, in order. Messages that are sent while the sending thread is
// busy are delivered as one batch, which costs one lock and at most one wake-up. The queue is unbounded, so its users
// must keep count of what they send. The handlers that a Mailbox posts share its ownership.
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

  // Makes the receiving thread call the member function `Function` on `subject`. Call this on the sending thread. It
  // allocates no memory for the message.
  template <auto Function, class Subject>
  void send(std::shared_ptr<Subject> subject) {
    add({[](void* of) { (static_cast<Subject*>(of)->*Function)(); }, std::move(subject)});
  }
  // Makes the receiving thread run the callable `work`. Call this on the sending thread.
  template <class Work>
  void send(Work work) {
    add({[](void* own) { (*static_cast<Work*>(own))(); }, std::make_shared<Work>(std::move(work))});
  }
  // Drops all undelivered messages, and every message that is sent later. Call this only after the other thread has
  // exited.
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
  // The messages of the batch that is being collected. Only the sending thread uses this field and the next four.
  std::vector<Message> gathered_;
  bool is_look_posted_ = false;
  // The size of `gathered_` when look() last checked it.
  std::size_t seen_count_ = 0;
  std::size_t quiet_turns_ = 0;
  base::Instant gathering_since_;
  std::mutex mutex_;
  // The messages that were flushed but not yet picked up by the receiving thread. `mutex_` protects them.
  std::vector<Message> crossing_;
  // The messages that are being executed. Only the receiving thread uses this field.
  std::vector<Message> delivered_;
};

}  // namespace whitewater::net
