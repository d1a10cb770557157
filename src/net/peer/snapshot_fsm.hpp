// These state machines define the protocol of a snapshot transfer for both ends. They decide which frame is valid next,
// how many chunks may be in flight, and which of two competing offers wins. They read no clock and do no I/O, which is
// in snapshot_sender.cpp and snapshot_receiver.cpp.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>

#include "net/peer/snapshot_message.hpp"

namespace whitewater::net {

// The sender's state machine after its snapshot offer was accepted. The sender keeps a bounded window of unacknowledged
// chunks in flight, and finally sends the end frame.
class SnapshotSendFsm {
 public:
  explicit SnapshotSendFsm(std::size_t window_chunks);

  [[nodiscard]] bool may_send_chunk() const { return !is_end_sent_ && outstanding_count() < window_chunks_; }
  // Allocates and returns the sequence number of the next chunk. Call it only if may_send_chunk() is true.
  [[nodiscard]] std::uint64_t take_sequence();
  void on_end_sent();
  // Processes a frame from the receiver. Returns nullopt while the transfer continues, and the snapshot's index once it
  // is installed. Fails with the receiver's error if it reports one, or with malformed if the frame violates the
  // protocol.
  [[nodiscard]] base::Result<std::optional<base::Index>> on_frame(const Frame& frame);

  [[nodiscard]] std::uint64_t sent_count() const { return sent_count_; }
  [[nodiscard]] std::uint64_t acked_count() const { return acked_count_; }
  [[nodiscard]] std::uint64_t outstanding_count() const { return sent_count_ - acked_count_; }
  // Returns true if the end frame is sent and the receiver has acknowledged every chunk, so that only the result of the
  // installation is outstanding.
  [[nodiscard]] bool is_installing() const { return is_end_sent_ && outstanding_count() == 0; }

 private:
  [[nodiscard]] base::Result<std::optional<base::Index>> on_ack(const SnapshotAck& ack);
  [[nodiscard]] base::Result<std::optional<base::Index>> on_done(const SnapshotDone& done) const;

  std::size_t window_chunks_;
  std::uint64_t sent_count_ = 0;
  std::uint64_t acked_count_ = 0;
  bool is_end_sent_ = false;
};

// The receiver's state machine after it has accepted a snapshot offer. It expects the chunks in order and without gaps,
// followed by the end frame.
class SnapshotReceiveFsm {
 public:
  using Input = std::variant<SnapshotChunk, SnapshotEnd>;
  // Returns the chunk or end marker in `frame`, or fails with malformed. A chunk's bytes stay valid only while the
  // frame does, and only until the next call.
  [[nodiscard]] base::Result<Input> on_frame(const Frame& frame);

 private:
  std::string decompressed_;
  std::uint64_t received_count_ = 0;
  bool is_ended_ = false;
};

// The decision on a new snapshot offer. A member receives only one snapshot at a time.
enum class OfferVerdict {
  take,  // No other snapshot is being received, so accept the offered one.
  // Abort the snapshot transfer in progress, wait until it has stopped, and then accept the offered snapshot.
  displace,
  busy,  // Refuse the offered snapshot, and continue to receive the one in progress.
};
struct RunningTransfer {
  // The term of the leader that is sending the snapshot.
  base::Term term;
  // True if the connection that carried the snapshot has closed, but its handler has not returned yet.
  bool is_ended = false;
};
[[nodiscard]] OfferVerdict decide_offer(const std::optional<RunningTransfer>& running, base::Term offered);

}  // namespace whitewater::net
