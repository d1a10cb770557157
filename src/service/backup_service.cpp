#include "service/backup_service.hpp"

#include <limits>

#include "api/version.hpp"
#include "backup/increment.hpp"
#include "backup/snapshot_export.hpp"
#include "net/race.hpp"
#include "net/timeout.hpp"
#include "net/worker_thread.hpp"
#include "service/damage.hpp"
#include "service/guard.hpp"
#include "service/kv/read_pacer.hpp"

namespace whitewater::service {
namespace {

constexpr std::size_t snapshot_blob_bytes = 64UL << 10;
// The burst size of the snapshot rate limit. It is smaller than one blob, so that the reactor serves other clients
// between any two blobs.
constexpr std::size_t save_burst_bytes = snapshot_blob_bytes / 2;
// The first pass over the store only measures the snapshot's size, and neither hashes nor sends anything. Its bytes are
// therefore divided by this factor before they count against the rate limit.
constexpr std::size_t measuring_discount = 4;
constexpr base::Duration persist_limit = base::seconds(5);
constexpr base::Duration persist_poll_interval = base::milliseconds(1);
constexpr base::Duration stalled_save_limit = base::seconds(60);
constexpr base::Duration damage_look_interval = base::milliseconds(100);
constexpr std::size_t increment_bytes = 1UL << 20;
// A continuous backup reports how long ago its data was last verified. That age is capped at this value, so that `now -
// age` cannot overflow.
constexpr auto verified_age_max = std::chrono::years(10);
// Compaction spares the revisions that a continuous backup still needs, for this long after the backup's last request.
// The time is short because it delays `compact --physical`.
constexpr base::Duration history_hold_limit = base::seconds(2);

net::Awaitable<base::Result<void>> send(BackupService::SnapshotStream* stream, Reply<pb::SnapshotResponse> reply) {
  co_await stream->write(std::move(reply));
  co_return base::Result<void>();
}

// Refuses a snapshot request if this member has not applied any Raft log entry yet. A client could otherwise overwrite
// a good backup file with an empty snapshot.
//
// The refusal must come up front. A snapshot completes only after the store has been compared with other members'
// stores, and that comparison never runs for an empty store.
Guard::Refusal refusal_of_empty_store(const ReplicaAccess* replica) {
  if (replica == nullptr || replica->is_store_damaged() || !replica->store().applied_index().is_zero()) return {};
  return refuse_because(api::Error::no_leader,
                        replica->node().last_entry().index.is_zero()
                            ? "this member has never received any data, so it has nothing to save; ask another one"
                            : "this member has not applied any entry of its log yet; ask another one, or try again");
}

}  // namespace

void BackupService::set_rate(std::uint64_t bytes_per_s) {
  bucket_.reset();
  if (bytes_per_s != 0) bucket_.emplace(bytes_per_s, save_burst_bytes);
}

// A snapshot reads from the store's backend, so this waits until the backend has persisted all entries that are applied
// now. That normally takes milliseconds. On a full disk the wait times out, and the snapshot has an earlier revision.
net::Awaitable<void> BackupService::wait_until_persisted() {
  const base::Index applied = host_.replica()->store().applied_index();
  const base::Instant give_up = net::now() + persist_limit;
  while (host_.replica()->store().persisted_index() < applied && net::now() < give_up) {
    co_await net::sleep_for(persist_poll_interval);
  }
}

net::Awaitable<void> BackupService::pace(std::size_t bytes) {
  const base::Duration wait = bucket_ ? bucket_->take(bytes, net::now()) : base::Duration(0);
  if (wait > base::Duration(0)) co_await net::sleep_for(wait);
  co_await wait_for_read_slice();
}

// The state of one snapshot in progress. Its destructor counts the snapshot as saved or failed, however the call ends.
struct BackupService::Save {
  explicit Save(BackupService& of) : service(of) { ++service.saves_; }
  ~Save() {
    --service.saves_;
    ++(is_whole ? service.counters_.saved : service.counters_.failed);
  }
  Save(const Save&) = delete;
  Save& operator=(const Save&) = delete;

  BackupService& service;
  const kv::Store* store = nullptr;  // The store that is being saved. It is null until send_file() has chosen it.
  std::unique_ptr<kv::HeldRevisions::Hold> hold;  // Keeps `store` open while the snapshot is read.
  bool is_sending = false;
  bool is_whole = false;
};

net::Awaitable<StreamEnd> BackupService::snapshot(SnapshotStream* stream, CallContext* context) {
  co_await stream->read();
  if (auto refused = co_await host_.guard().admit(&context->caller, administrator("Snapshot"))) {
    co_return std::move(*refused);
  }
  if (auto refused = refusal_of_empty_store(host_.replica())) co_return std::move(*refused);
  if (auto refused = host_.guard().refusal_of(calls::snapshot)) co_return std::move(*refused);
  if (saves_ == saves_max) co_return api::to_status(api::Error::too_many_requests);
  Audit audit(host_.guard(), context->caller, "Snapshot");
  Save save(*this);
  host_.begin_proof();
  std::optional<StreamEnd> end;
  try {
    end = co_await net::race(send_file(stream, &save), wait_for_damage(&save));
  } catch (const kv::StoreDamage&) {
    end.reset();
  }
  if (save.is_sending) stream->abort();
  if (!end) end = refuse_for_damage();
  audit.set_outcome(*end ? Guard::Refusal() : end->error());
  co_return *end;
}

net::Awaitable<void> BackupService::wait_for_damage(const Save* save) {
  const ReplicaAccess& replica = *host_.replica();
  while (!is_given_up(save->store != nullptr ? *save->store : replica.store(), replica)) {
    co_await net::sleep_for(damage_look_interval);
  }
}

net::Awaitable<StreamEnd> BackupService::send_file(SnapshotStream* stream, Save* save) {
  co_await wait_until_persisted();
  const ReplicaAccess& replica = *host_.replica();
  if (auto refused = host_.guard().refusal_of(calls::keys)) co_return std::move(*refused);
  save->store = &replica.store();
  save->hold = save->store->hold(std::numeric_limits<kv::Revision>::max());
  backup::SnapshotExport file(save->store->open_view(),
                              {host_.cluster(), std::chrono::sys_seconds(std::chrono::seconds(host_.unix_seconds()))});
  // Only the first message has a header.
  api::ResponseHeader header = make_header(host_, file.meta().current);
  // The file is read on a worker thread, because most of a large store is not cached and the reactor must not wait for
  // the disk.
  net::WorkerThread reader("backup-read");
  while (!file.is_measured()) {
    const std::size_t measured_bytes = co_await reader.run([&] { return file.measure_some(); });
    co_await pace(measured_bytes / measuring_discount);
  }
  while (!save->is_whole) {
    const bool is_last = file.remaining_bytes() == 0;
    if (is_last && (!co_await host_.await_proof() || is_given_up(*save->store, replica))) {
      co_return host_.guard().refusal_of(calls::snapshot).value_or(refuse_for_damage());
    }
    std::string blob =
        co_await reader.run([&] { return is_last ? file.take_digest() : file.take(snapshot_blob_bytes); });
    Reply<pb::SnapshotResponse> reply{std::exchange(header, {}), {}};
    reply.response.set_blob(std::move(blob));
    reply.response.set_remaining_bytes(file.remaining_bytes());
    reply.response.set_version(std::string(api::emulated_storage_version));
    save->is_sending = true;
    if (!co_await net::with_timeout(send(stream, std::move(reply)), stalled_save_limit)) {
      co_return api::to_status(api::Error::timed_out);
    }
    save->is_sending = false;
    save->is_whole = is_last;
    if (!is_last) co_await pace(snapshot_blob_bytes);
  }
  co_return StreamEnd();
}

// This request requires a leader, because a partitioned member would wrongly report to the backup that nothing has
// changed.
net::Awaitable<BackupService::Increment> BackupService::increment(std::string question, CallContext* context) {
  if (auto refused = co_await host_.guard().admit(&context->caller, administrator("Backup", Reach::cluster))) {
    co_return std::move(*refused);
  }
  const auto asked = backup::decode_question(question);
  if (!asked)
    co_return api::Status{api::GrpcCode::invalid_argument,
                          "this is no question of `whitewater backup` that this version knows"};
  co_await wait_for_read_slice();
  if (auto refused = host_.guard().refusal_of(calls::backup)) co_return std::move(*refused);
  const kv::Store& store = host_.replica()->store();
  std::variant<std::string, backup::Gap> made;
  try {
    made = backup::make_increment(store, host_.cluster(), asked->cursor, increment_bytes);
  } catch (const kv::StoreDamage&) {
    co_return refuse_for_damage();
  }
  if (auto* gap = std::get_if<backup::Gap>(&made))
    co_return api::Status{api::GrpcCode::out_of_range, std::move(gap->reason)};
  held_ = store.hold(asked->cursor == backup::Cursor() ? store.current_revision() : asked->cursor.revision());
  held_since_ = net::now();
  if (asked->verified_age) {
    const base::Instant at = net::now() - std::min<std::chrono::milliseconds>(*asked->verified_age, verified_age_max);
    verified_at_ = std::max(verified_at_.value_or(at), at);
    publish_verified_time();
  }
  co_return std::get<std::string>(std::move(made));
}

// Updates the Unix timestamp of the last verified backup. The timestamp is recomputed from the monotonic clock each
// time, so that it follows corrections of the wall clock. Otherwise it could stay in the future and silence the alert
// for stale backups. A change of only one second is a rounding effect, and is ignored.
void BackupService::publish_verified_time() {
  if (!verified_at_) return;
  const std::int64_t unix_s = host_.unix_seconds() - (net::now() - *verified_at_) / base::seconds(1);
  if (std::abs(unix_s - counters_.verified_unix_s) > 1) counters_.verified_unix_s = unix_s;
}

void BackupService::keep_house() {
  publish_verified_time();
  if (net::now() - held_since_ > history_hold_limit) held_.reset();
}

}  // namespace whitewater::service
