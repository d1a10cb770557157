// ReadRounds: the leader's batched linearizable reads (thesis §6.4). Every broadcast of heartbeats has a round id,
// never reused; a quorum's answers to a round that left after a read was queued confirm it, and no older answer can
// (hazard S50). Several batches may be under way; they are confirmed in order.
#pragma once

#include <deque>
#include <map>
#include <vector>

#include "core/types.hpp"

namespace whitewater::core {

struct ReadRequest {
  NodeId origin;          // the member whose clients wait; may be the leader itself
  std::uint64_t tag = 0;  // the origin's own
};
struct ConfirmedRead {
  ReadRequest request;
  Index index;  // the origin serves the read once it has applied this
};

class ReadRounds {
 public:
  void add(ReadRequest request) { waiting_.push_back(request); }
  [[nodiscard]] bool is_idle() const { return waiting_.empty() && running_.empty(); }
  [[nodiscard]] bool is_running() const { return !running_.empty(); }
  [[nodiscard]] std::size_t running_count() const { return running_.size(); }
  [[nodiscard]] std::size_t waiting_count() const { return waiting_.size(); }
  [[nodiscard]] std::uint64_t round() const { return round_; }

  // Called for each broadcast of heartbeats, with or without reads. Returns its id.
  std::uint64_t next_round() { return ++round_; }
  // Begins a batch at this index, to be confirmed by the rounds from the next one on. Needs waiting reads.
  void start(Index index);
  // `id` answered a heartbeat that carried `round`. Returns whether it counts for the oldest batch.
  bool on_ack(NodeId id, std::uint64_t round);
  [[nodiscard]] bool has_ack(NodeId id) const;  // for the oldest batch
  // Ends the oldest batch, which a quorum has confirmed, and returns its reads.
  std::vector<ConfirmedRead> finish();
  // Leadership is lost: returns all queued reads.
  std::vector<ReadRequest> take_all();

 private:
  struct Batch {
    std::uint64_t round;  // the first that confirms it
    Index index;
    std::vector<ReadRequest> reads;
  };

  std::uint64_t round_ = 0;  // of the newest broadcast
  std::vector<ReadRequest> waiting_;
  std::deque<Batch> running_;
  std::map<NodeId, std::uint64_t> acks_;  // the newest round that each has answered
};

}  // namespace whitewater::core
