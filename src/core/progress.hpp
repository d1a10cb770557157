// Progress holds the leader's replication state for one follower, and controls the flow of appends to it. The leader
// sends one probe at a time until the logs are known to match, and then pipelines appends within a bounded window
// (thesis §10.2.1). A small window is enough. While it is full, new entries accumulate and are then sent as one larger
// batch.
#pragma once

#include <algorithm>
#include <deque>
#include <optional>

#include "base/time.hpp"
#include "core/types.hpp"

namespace whitewater::core {

struct WindowLimits {
  std::size_t messages_max = 8;
  std::size_t bytes_max = 8UL << 20;
};

class Progress {
 public:
  enum class State : std::uint8_t {
    probe,      // The leader does not know where the logs match, and keeps only one append in flight.
    replicate,  // The logs match up to match(), and appends are pipelined.
    snapshot,   // The follower needs entries that are no longer in the log, so it gets a snapshot.
  };

  Progress(Index next, base::Instant now) : next_(next), last_contact_(now) {}

  [[nodiscard]] State state() const { return state_; }
  [[nodiscard]] Index match() const { return match_; }
  [[nodiscard]] Index next() const { return next_; }
  // Returns the commit index that the follower knows, or will know once all messages sent to it have arrived.
  [[nodiscard]] Index commit_sent() const { return std::max(commit_sent_, std::min(promised_, match_)); }
  // Returns the highest index whose commitment the follower's clients are waiting for.
  [[nodiscard]] Index awaited() const { return awaited_; }
  void set_awaited(Index index) { awaited_ = std::max(awaited_, index); }
  // Returns the index up to which the leader has told this follower that the leader's log is durable. The leader does
  // so only if the two form a majority. The follower can thus commit up to this index once its own log is durable that
  // far.
  [[nodiscard]] Index promised() const { return promised_; }
  void on_promised(Index index) { promised_ = index; }
  // Returns the time at which the leader last sent entries to this follower.
  [[nodiscard]] base::Instant last_entries() const { return last_entries_; }
  void set_last_entries(base::Instant now) { last_entries_ = now; }
  // Returns the time of the follower's last response. Before the first response, it returns the time at which this
  // member became leader or the follower joined.
  [[nodiscard]] base::Instant last_contact() const { return last_contact_; }
  [[nodiscard]] bool has_answered() const { return has_answered_; }
  [[nodiscard]] std::size_t in_flight_messages() const { return in_flight_.size(); }
  [[nodiscard]] std::size_t in_flight_bytes() const { return in_flight_bytes_; }
  [[nodiscard]] bool is_reading_log() const { return reading_log_; }

  // Returns true if flow control allows another append to be sent now.
  [[nodiscard]] bool can_send(const WindowLimits& limits) const;

  void on_contact(base::Instant now) {
    last_contact_ = now;
    has_answered_ = true;
  }
  // Records that an append was handed to the transport. `last` is the index of its last entry, or next() - 1 if it has
  // none. `round` is the newest heartbeat round that was sent before it.
  void on_sent(Index last, std::size_t bytes, Index commit, std::uint64_t round);
  // Records that all entries up to `index` are durable on the follower, and returns true if match() advanced. If the
  // follower accepted only part of a probe because its log is full, the state stays `probe`. The next probe is then
  // sent after a heartbeat.
  bool on_accepted(Index index);
  // Handles the rejection of the append whose previous index was `rejected_prev`, and resumes probing at `retry_next`.
  // Returns false and changes nothing if the rejection is stale.
  bool on_rejected(Index rejected_prev, Index retry_next);
  // Handles the follower's response to the heartbeat with the number `round`, and allows one more append to be sent.
  // Earlier appends may have been lost. The response to the extra append reveals which entries the follower really has.
  void on_heartbeat_response(const WindowLimits& limits, std::uint64_t round);
  void set_reading_log(bool reading) { reading_log_ = reading; }
  // Handles a failure to read entries for this follower from the log. Probing resumes after the next round of
  // heartbeats.
  void on_log_read_failed(std::uint64_t round);
  void become_snapshot() { reset(State::snapshot, next_); }
  // Records the last index of the snapshot that is being sent to this follower.
  void set_snapshot_index(Index index) {
    if (state_ == State::snapshot) snapshot_index_ = index;
  }
  [[nodiscard]] std::optional<Index> snapshot_index() const { return snapshot_index_; }
  // Records that the follower has installed a snapshot up to `index`. The leader then probes for any later entries that
  // the follower holds.
  void on_snapshot(Index index);
  // Records that the follower has answered a heartbeat that was sent at `sent`. The follower will not vote for another
  // member until one election timeout after that time.
  void on_lease(base::Instant sent) { lease_ = std::max(lease_.value_or(sent), sent); }
  void forget_lease() { lease_.reset(); }
  [[nodiscard]] std::optional<base::Instant> lease() const { return lease_; }
  // Handles a new connection to the follower. The appends in flight will get no response, and the follower may have
  // restarted on an older disk. So match() is reset to zero until the follower confirms it again. Probing starts, or
  // continues, at the position that replication had reached.
  void on_connected();

 private:
  struct InFlight {
    Index last;
    std::size_t bytes;
  };
  void reset(State state, Index next);
  void free_up_to(Index index);

  State state_ = State::probe;
  Index match_;
  Index next_;
  Index commit_sent_;
  Index awaited_;
  Index promised_;
  base::Instant last_entries_;
  base::Instant last_contact_;
  bool has_answered_ = false;
  std::optional<base::Instant> lease_;
  std::optional<Index> snapshot_index_;
  std::deque<InFlight> in_flight_;
  std::size_t in_flight_bytes_ = 0;
  bool probe_sent_ = false;
  Index probe_last_;  // The index of the last entry in the most recent probe.
  std::uint64_t probe_round_ = 0;
  bool reading_log_ = false;
};

}  // namespace whitewater::core
