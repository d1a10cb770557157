// SendQueue holds the messages that wait to be written to one peer, with limits on their number and size. It has two
// lanes, so that urgent messages (heartbeats, votes, ReadIndex rounds and acknowledgements) overtake appends. Each lane
// is FIFO, because a follower rejects an append that overtakes another.
//
// When the queue is full, it drops the oldest append, which Raft sends again. It never silently drops a forwarded
// proposal to make room, but refuses a new one instead. The class does no I/O; PeerLink writes the messages.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <vector>

#include "base/time.hpp"
#include "core/messages.hpp"

namespace whitewater::net {

struct SendQueueLimits {
  std::size_t urgent_messages_max = 1024;
  std::size_t bulk_messages_max = 4096;
  // The limit on the encoded size of all queued messages, urgent and bulk together.
  std::size_t bytes_max = 24UL << 20;
};

class SendQueue {
 public:
  explicit SendQueue(SendQueueLimits limits) : limits_(limits) {}

  // Queues `message`, and may drop older messages to make room. Returns false if `message` itself had to be dropped.
  bool push(core::Message message, base::Instant now);
  // Moves messages of up to `bytes_max` in total to `out`, urgent ones first. It takes at least one message unless the
  // queue is empty.
  void take_batch(std::size_t bytes_max, std::vector<core::Message>& out);
  // Drops all queued messages, and counts them as dropped.
  void clear();
  // Drops the messages that were queued before `time`. After a long wait for a connection, they are of no use to the
  // receiver.
  void drop_older_than(base::Instant time);

  [[nodiscard]] bool empty() const { return urgent_.empty() && bulk_.empty(); }
  [[nodiscard]] std::size_t message_count() const { return urgent_.size() + bulk_.size(); }
  [[nodiscard]] std::size_t size_bytes() const { return size_bytes_; }
  [[nodiscard]] std::uint64_t dropped_count() const { return dropped_count_; }
  [[nodiscard]] static bool is_urgent(const core::Message& message);

 private:
  struct Item {
    core::Message message;
    std::size_t size_bytes = 0;
    base::Instant queued_at;
  };
  bool make_room(std::size_t size_bytes);
  bool drop_oldest_append();
  void drop(std::deque<Item>& lane, const std::deque<Item>::iterator& item);

  SendQueueLimits limits_;
  std::deque<Item> urgent_;
  std::deque<Item> bulk_;
  std::size_t size_bytes_ = 0;
  std::uint64_t dropped_count_ = 0;
};

}  // namespace whitewater::net
