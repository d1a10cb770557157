// ReadRounds batches linearizable reads on the leader (ReadIndex, thesis §6.4). Every broadcast of heartbeats is a
// round with a unique id. A read is confirmed when a quorum answers a round that was sent after the read was queued.
// Responses to earlier rounds never confirm it (hazard S50). Several batches may be in flight, and they are confirmed
// in order.
#pragma once

#include <deque>
#include <map>
#include <vector>

#include "core/types.hpp"

namespace whitewater::core {

struct ReadRequest {
  NodeId origin;          // The member whose clients wait for this read. It may be the leader itself.
  std::uint64_t tag = 0;  // The id that the `origin` member gave to this read.
};
struct ConfirmedRead {
  ReadRequest request;
  Index index;  // The read index. The requesting member serves the read once it has applied this index.
};

class ReadRounds {
 public:
  void add(ReadRequest request) { waiting_.push_back(request); }
  [[nodiscard]] bool is_idle() const { return waiting_.empty() && running_.empty(); }
  [[nodiscard]] bool is_running() const { return !running_.empty(); }
  [[nodiscard]] std::size_t running_count() const { return running_.size(); }
  [[nodiscard]] std::size_t waiting_count() const { return waiting_.size(); }
  [[nodiscard]] std::uint64_t round() const { return round_; }

  // Returns the id for a new broadcast of heartbeats. Call it for every broadcast, whether or not reads are waiting.
  std::uint64_t next_round() { return ++round_; }
  // Moves the waiting reads into a new batch with the read index `index`. Only the next heartbeat round or a later one
  // can confirm the batch. At least one read must be waiting.
  void start(Index index);
  // Records that member `id` has answered a heartbeat of `round`. Returns true if the response counts towards the
  // quorum that the oldest batch of linearizable reads is waiting for.
  bool on_ack(NodeId id, std::uint64_t round);
  // Returns true if member `id` has confirmed this leader for the oldest batch of linearizable reads, by answering a
  // heartbeat that was sent after the batch began.
  [[nodiscard]] bool has_ack(NodeId id) const;
  // Removes the oldest batch of linearizable reads and returns its reads. Call it once a quorum has confirmed the
  // leadership for that batch.
  std::vector<ConfirmedRead> finish();
  // Removes and returns all reads, both waiting and in flight. It is called when the leadership is lost.
  std::vector<ReadRequest> take_all();

 private:
  struct Batch {
    // The first heartbeat round whose responses confirm the leadership for this batch of linearizable reads.
    std::uint64_t round;
    Index index;
    std::vector<ReadRequest> reads;
  };

  std::uint64_t round_ = 0;  // The id of the newest broadcast of heartbeats.
  std::vector<ReadRequest> waiting_;
  std::deque<Batch> running_;
  std::map<NodeId, std::uint64_t> acks_;  // The newest heartbeat round that each member has answered.
};

}  // namespace whitewater::core
