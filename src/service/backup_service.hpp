// BackupService: hands the store out to administrators: as a whole in etcd's snapshot file (Maintenance.Snapshot), and
// change by change to `whitewater backup`. Each save reads on a thread of its own, at a rate that all share. Owned by
// the server; called on the replica's thread.
#pragma once

#include <optional>
#include <string>

#include "base/token_bucket.hpp"
#include "kv/held_revisions.hpp"
#include "service/call/stream.hpp"
#include "service/host.hpp"
#include "service/messages.hpp"

namespace whitewater::service {

// Each holds a view, which keeps compacted records on the disk.
inline constexpr std::size_t saves_max = 4;

struct BackupCounters {
  std::uint64_t saved = 0;
  std::uint64_t failed = 0;
  std::int64_t verified_unix_s = 0;  // as a continuous backup has last told this member; zero: never
};

class BackupService {
 public:
  using SnapshotStream = Stream<pb::SnapshotRequest, pb::SnapshotResponse>;
  using Increment = boost::system::result<std::string, api::Status>;

  explicit BackupService(Host& host) : host_(host) {}

  // Zero does not limit.
  void set_rate(std::uint64_t bytes_per_s);
  // Holds every write that was acknowledged before the call, if this member has a leader. The digest at its end, without
  // which no client takes the file, is sent only once other members have confirmed the store.
  net::Awaitable<StreamEnd> snapshot(SnapshotStream* stream, CallContext* context);
  // The encoded answer to an encoded backup::Question. A gap is refused with out_of_range.
  net::Awaitable<Increment> increment(std::string question, CallContext* context);
  // Lets compactions go on when the continuous backup has stopped asking. Call it from time to time.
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
  std::unique_ptr<kv::HeldRevisions::Hold> held_;  // what the continuous backup asks for next
  base::Instant held_since_;
  std::optional<base::Instant> verified_at_;  // by the clock that never jumps
  BackupCounters counters_;
};

}  // namespace whitewater::service
