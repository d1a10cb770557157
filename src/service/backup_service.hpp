// BackupService sends the store's data to administrators, either as a complete snapshot file in etcd's format
// (Maintenance.Snapshot) or as incremental changes for `whitewater backup`. Each snapshot reads the store on its own
// thread, and all snapshots share one rate limit. The server owns this object, and calls it on the replica's thread.
#pragma once

#include <optional>
#include <string>

#include "base/token_bucket.hpp"
#include "kv/held_revisions.hpp"
#include "service/call/stream.hpp"
#include "service/host.hpp"
#include "service/messages.hpp"

namespace whitewater::service {

// The maximum number of snapshots that may be in progress at once. Each one holds a view of the store, which keeps
// compacted records on the disk.
inline constexpr std::size_t saves_max = 4;

struct BackupCounters {
  std::uint64_t saved = 0;
  std::uint64_t failed = 0;
  // The Unix time up to which the continuous backup is verified, as the backup process last reported to this member. It
  // is zero if there has been no report.
  std::int64_t verified_unix_s = 0;
};

class BackupService {
 public:
  using SnapshotStream = Stream<pb::SnapshotRequest, pb::SnapshotResponse>;
  using Increment = boost::system::result<std::string, api::Status>;

  explicit BackupService(Host& host) : host_(host) {}

  // Sets the rate limit that all snapshots share. Zero means no limit.
  void set_rate(std::uint64_t bytes_per_s);
  // Streams a snapshot file to the client. If this member has a leader, the snapshot contains every write that was
  // acknowledged before the call. The file ends with a digest, without which no client accepts it. That digest is sent
  // only after the store has been compared with those of other members.
  net::Awaitable<StreamEnd> snapshot(SnapshotStream* stream, CallContext* context);
  // Serves a continuous backup's request for the next changes. `question` is an encoded backup::Question, which
  // contains the position that the backup has reached. Returns the encoded changes after that position, or out_of_range
  // if the store cannot supply them without a gap.
  net::Awaitable<Increment> increment(std::string question, CallContext* context);
  // Call this periodically. Compaction spares the revisions that a continuous backup has not fetched yet. This function
  // releases those revisions if the backup has stopped sending requests.
  void keep_house();

  [[nodiscard]] const BackupCounters& counters() const { return counters_; }

 private:
  struct Save;

  net::Awaitable<StreamEnd> send_file(SnapshotStream* stream, Save* save);
  net::Awaitable<void> wait_for_damage(const Save* save);
  net::Awaitable<void> wait_until_persisted();
  net::Awaitable<void> pace(std::size_t bytes);
  void publish_verified_time();

  Host& host_;
  std::optional<base::TokenBucket> bucket_;
  std::size_t saves_ = 0;
  // Keeps compaction from removing the revisions that the continuous backup has not fetched yet.
  std::unique_ptr<kv::HeldRevisions::Hold> held_;
  base::Instant held_since_;
  // The continuous backup has reported that it can restore every change made before this time. The time is on this
  // member's monotonic clock.
  std::optional<base::Instant> verified_at_;
  BackupCounters counters_;
};

}  // namespace whitewater::service
