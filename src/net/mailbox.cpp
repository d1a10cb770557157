#include "net/mailbox.hpp"

#include <boost/asio/post.hpp>
#include <iterator>

namespace whitewater::net {
namespace {

// A batch is flushed as soon as it has this many messages, so that the receiver can start on them while the sender
// produces more.
constexpr std::size_t batch_messages_max = 64;
constexpr base::Duration gathering_time_max = base::milliseconds(1);
// Pending messages are sent to the other thread once this many event loop iterations have added no new one. A shorter
// wait would split batches, because io_uring can take two iterations to deliver the next request.
constexpr std::size_t quiet_turns_max = 3;
constexpr std::size_t line_bytes = 64;
// The number of bytes to prefetch at each message's `subject` pointer before the message is handled. It is about the
// size of one request's state.
constexpr std::size_t subject_bytes = 1024;

}  // namespace

void Mailbox::add(Message message) {
  if (is_closed_) return;
  assert_thread(from_);
  if (gathered_.empty()) gathering_since_ = now();
  gathered_.push_back(std::move(message));
  if (gathered_.size() == batch_messages_max) flush();
  if (!std::exchange(is_look_posted_, true)) post_look();
}

void Mailbox::post_look() {
  asio::post(from_, [self = shared_from_this()] { self->look(); });
}

// Flushes the batch once several event loop iterations have added nothing to it, or once it is too old. On an idle
// thread, each iteration takes about a microsecond.
void Mailbox::look() {
  const bool is_growing = std::exchange(seen_count_, gathered_.size()) < gathered_.size();
  quiet_turns_ = is_growing ? 0 : quiet_turns_ + 1;
  if (quiet_turns_ < quiet_turns_max && now() - gathering_since_ < gathering_time_max) return post_look();
  is_look_posted_ = false;
  if (!gathered_.empty()) flush();
}

void Mailbox::flush() {
  seen_count_ = 0;
  bool is_first = false;
  {
    const std::scoped_lock lock(mutex_);
    is_first = crossing_.empty();
    crossing_.insert(crossing_.end(), std::move_iterator(gathered_.begin()), std::move_iterator(gathered_.end()));
  }
  gathered_.clear();
  if (is_first) asio::post(to_, [self = shared_from_this()] { self->deliver(); });
}

void Mailbox::deliver() {
  {
    const std::scoped_lock lock(mutex_);
    delivered_.swap(crossing_);
  }
  // The sending thread wrote these objects last, on another CPU core, so reading them causes cache misses. Prefetching
  // all of them first lets the misses overlap.
  for (const Message& message : delivered_) {
    const auto* subject = static_cast<const char*>(message.subject.get());
    for (std::size_t at = 0; at < subject_bytes; at += line_bytes) __builtin_prefetch(subject + at, 1);
  }
  for (Message& message : delivered_) message.work(std::exchange(message.subject, nullptr).get());
  delivered_.clear();
}

void Mailbox::close() {
  is_closed_ = true;
  gathered_.clear();
  crossing_.clear();
  delivered_.clear();
}

}  // namespace whitewater::net
