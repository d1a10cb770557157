#include "runtime/replica_loop.hpp"

#include <unistd.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/container/static_vector.hpp>

#include "base/or_terminate.hpp"
#include "kv/command_codec.hpp"
#include "net/task_group.hpp"
#include "net/timeout.hpp"
#include "net/turn_meter.hpp"
#include "replica/snapshot_pace.hpp"
#include "service/awaited.hpp"

namespace whitewater::runtime {
namespace {

// So many requests leave together before the turn ends: disks and followers work on them while this thread reads more.
constexpr std::size_t batch_requests_max = 64;
constexpr base::Duration tick_interval_min = base::milliseconds(1);
constexpr base::Duration tick_interval_max = base::milliseconds(25);
constexpr base::Duration resting_tick_interval_max = base::milliseconds(100);
constexpr base::Duration housekeeping_interval = base::milliseconds(200);
constexpr base::Duration leader_poll_interval = base::milliseconds(5);
constexpr base::Duration defragment_poll_interval = base::milliseconds(20);
// A slow reader may hold compacted records for minutes. Their space then comes back later.
constexpr base::Duration defragment_compaction_limit = base::seconds(60);
constexpr base::Duration pressed_interval = base::milliseconds(5);  // while half of the log's budget is in use
constexpr base::Duration load_interval = base::seconds(1);

// The clients' requests in a message, for the case that it cannot be sent.
std::vector<core::RequestId> requests_in(const core::Message& message) {
  std::vector<core::RequestId> requests;
  if (const auto* forwarded = std::get_if<core::ForwardedProposals>(&message.body)) {
    for (const core::Proposal& proposal : forwarded->proposals) requests.push_back(proposal.request);
  } else if (const auto* change = std::get_if<core::ForwardedChange>(&message.body)) {
    requests.push_back(change->request);
  }
  return requests;
}

std::optional<log::LogReset> reset_of(const core::Persist& persist) {
  if (!persist.reset) return std::nullopt;
  return log::LogReset{persist.reset->first.next(), persist.reset->term};
}

void align_with_heartbeat(const core::Message& message) {
  const auto* heartbeat = std::get_if<core::Heartbeat>(&message.body);
  // Only the periodic ones carry this list.
  if (heartbeat != nullptr && !heartbeat->acknowledged.empty()) net::align_to_now();
}

}  // namespace

ReplicaLoop::ReplicaLoop(net::Executor executor, replica::MemberOptions options, core::NodeStart start,
                         std::unique_ptr<kv::Store> store, log::RaftLog& log, std::uint64_t tokens_used,
                         std::string data_dir, MessageSender& sender, base::LogSink& sink)
    : executor_(executor),
      fsm_(options, std::move(start), std::move(store)),
      log_(log),
      tokens_used_(tokens_used),
      data_dir_(std::move(data_dir)),
      sender_(sender),
      sink_(sink),
      heartbeat_interval_(options.replica.node.heartbeat_interval),
      request_timeout_(options.replica.request_timeout),
      tick_timer_(executor),
      log_descriptor_(executor, ::dup(log.completion_fd())),
      log_pressed_(executor),
      has_more_(executor) {}

net::Awaitable<void> ReplicaLoop::run() {
  if (observers_.on_configuration) observers_.on_configuration(node().configuration());
  net::TaskGroup tasks(executor_);
  tasks.spawn(tick_loop());
  tasks.spawn(log_loop());
  tasks.spawn(slice_loop());
  tasks.spawn(housekeeping_loop());
  tasks.spawn(image_loop());
  drive();
  co_await tasks.join();
}

base::Instant ReplicaLoop::plan_tick(base::Instant now) const {
  const bool rests =
      has_caught_up() && !node().leader().is_zero() && store().applied_index() >= node().log().last_index();
  const base::Duration interval = rests ? std::min(resting_tick_interval_max, heartbeat_interval_)
                                        : std::min(tick_interval_max, heartbeat_interval_ / 2);
  const base::Instant regular = now + net::until_aligned(std::max(interval, tick_interval_min));
  return std::max(now + tick_interval_min,
                  std::min({regular, replica().next_deadline(), fsm_.sickness().next_round().value_or(regular)}));
}

net::Awaitable<void> ReplicaLoop::tick_loop() {
  while (true) {
    const base::Instant now = net::now();
    next_tick_ = plan_tick(now);
    tick_timer_.expires_after(next_tick_ - now);
    // drive() cuts this short. After a cancellation of the coroutine the next await throws.
    const auto [interrupted] = co_await tick_timer_.async_wait(net::as_result);
    if (interrupted) continue;
    base::or_terminate([this] {
      poll_log();  // If the kernel lost a signal of the log, a write waits for one tick, and not for ever.
      note_versions();
      note_load();
      tell_cancelled_writes();
      fsm_.on_tick(net::now(), log_status(), process_);
      refuse_queued(replica().now() - request_timeout_,
                    node().leader().is_zero() ? base::Errc::no_leader : base::Errc::too_many_requests);
    });
    drive();
  }
}

void ReplicaLoop::note_versions() {
  const auto knows = [this](const auto& follower) { return sender_.knows_promises(follower.first); };
  fsm_.replica().set_all_know_promises(replica().is_leader() && std::ranges::all_of(node().progress(), knows));
  process_.takes_pulses = !sender_.lacks_pulses();
}

// Busy means a quarter of the time. A thread that shares its core with others may get no more.
void ReplicaLoop::note_load() {
  const base::Duration elapsed = net::now() - load_noted_at_;
  if (elapsed < load_interval) return;
  load_noted_at_ = load_noted_at_ + elapsed;
  const base::Duration cpu_time = net::thread_cpu_time();
  process_.is_busy = 4 * (cpu_time - std::exchange(cpu_time_, cpu_time)) > elapsed;
}

net::Awaitable<void> ReplicaLoop::log_loop() {
  while (true) {
    co_await log_descriptor_.async_wait(net::Descriptor::Ready::to_read, net::use_awaitable);
    base::or_terminate([this] { poll_log(); });
    drive();
  }
}

// Heartbeats and clients get a turn between two slices.
net::Awaitable<void> ReplicaLoop::slice_loop() {
  while (true) {
    co_await has_more_.wait();
    co_await boost::asio::post(net::use_awaitable);
    drive();
  }
}

void ReplicaLoop::poll_log() {
  log_.poll(log_events_);
  if (log_events_.durable_token > tokens_used_) {
    fsm_.replica().on_persisted(net::now(), log_events_.durable_token - tokens_used_);
  }
  for (log::FinishedRead& read : log_events_.reads) {
    const auto asked = log_reads_.find(read.request_id);
    if (asked == log_reads_.end()) continue;
    asked->second(std::move(read.entries));
    log_reads_.erase(asked);
  }
}

replica::LogStatus ReplicaLoop::log_status() const {
  const log::LogStats stats = log_.stats();
  return {.segments = stats.segments,
          .segments_free = stats.segments_free,
          .segments_max = stats.segments_max,
          .is_full = stats.is_full,
          .oldest_write_age = stats.oldest_write_age,
          .damaged_upto = stats.damaged_upto,
          .segments_budget = log_.planner().budget_slots(),
          .segments_overflow = log_.planner().overflow_slots()};
}

std::uint64_t ReplicaLoop::log_budget_bytes() const {
  const log::LogPlanner& planner = log_.planner();
  return std::uint64_t{std::min(planner.budget_slots(), planner.slots_max())} * planner.segment_bytes();
}

void ReplicaLoop::allow_log_overflow(const log::VolumeSpace& volume) {
  const log::LogPlanner& planner = log_.planner();
  const bool is_wanted =
      serves_snapshots_ && volume.is_known() && is_log_pressed() && fsm_.replica().is_log_kept_for_follower();
  const replica::LogSpace space{.log_bytes = std::uint64_t{planner.slots()} * planner.segment_bytes(),
                                .log_budget_bytes = log_budget_bytes(),
                                .store_bytes = store().record_bytes(),
                                .volume_free_bytes = volume.free_bytes,
                                .volume_total_bytes = volume.total_bytes};
  log_.allow_overflow(is_wanted ? replica::log_overflow_bytes(space) : 0);
}

bool ReplicaLoop::is_log_pressed() const { return replica::pressure_of(log_status()) != replica::LogPressure::low; }

net::Awaitable<void> ReplicaLoop::housekeeping_loop() {
  std::optional<base::Duration> pause;  // while a compaction has records left
  base::Instant kept_at;
  while (true) {
    // Woken early when the log fills; then at short intervals until there is room.
    if (is_log_pressed()) {
      co_await net::sleep_for(pressed_interval);
    } else if (pause) {
      co_await net::sleep_for(*pause);
    } else {
      co_await log_pressed_.wait_for(net::until_aligned(housekeeping_interval));
    }
    const base::Instant now = net::now();
    pause = base::or_terminate([&] { return fsm_.compact_some(now, now < compaction_awaited_until_); });
    if (pause && !is_log_pressed() && now - kept_at < housekeeping_interval) continue;
    kept_at = now;
    base::or_terminate([this] { keep_house(); });
  }
}

net::Awaitable<void> ReplicaLoop::image_loop() {
  while (true) {
    const base::Duration pause = base::or_terminate([this] { return fsm_.keep_image(net::now()); });
    co_await (pause < tick_interval_max ? net::sleep_for(pause) : net::sleep_aligned(pause));
  }
}

void ReplicaLoop::keep_house() {
  log_.look_for_space();
  const log::VolumeSpace volume = log::volume_space(data_dir_);
  allow_log_overflow(volume);
  const auto upto = fsm_.keep_house(
      log_status(), {volume.free_bytes, volume.reserve_bytes, volume.is_known() ? volume.total_bytes : 0});
  if (upto) log_.release(*upto);
}

void ReplicaLoop::on_message(core::Message message) {
  net::assert_thread(executor_);
  align_with_heartbeat(message);
  base::or_terminate([&] { fsm_.on_message(net::now(), std::move(message)); });
}

void ReplicaLoop::drive_soon() {
  net::assert_thread(executor_);
  if (std::exchange(is_drive_posted_, true)) return;
  boost::asio::post(executor_, [this] {
    is_drive_posted_ = false;
    drive();
  });
}

void ReplicaLoop::on_request() {
  drive_soon();
  if (++requests_ >= batch_requests_max && !is_driving_) drive();
}

void ReplicaLoop::drive() {
  net::assert_thread(executor_);
  requests_ = 0;
  WW_ASSERT(!is_driving_);
  is_driving_ = true;
  base::or_terminate([this] {
    admit();
    perform(take_effects());
    if (replica().is_apply_put_off()) perform(take_effects());
    if (admit()) drive_soon();
  });
  if (fsm_.has_more()) has_more_.notify();
  if (std::max(replica().next_deadline(), replica().now()) + 2 * tick_interval_min < next_tick_) {
    next_tick_ = {};
    tick_timer_.cancel();
  }
  is_driving_ = false;
}

void ReplicaLoop::perform(replica::MemberEffects effects) {
  // Messages first, because their way is longer than that of the own write. Those that depend on it are not among them.
  for (core::Message& message : effects.send) {
    align_with_heartbeat(message);
    const std::vector<core::RequestId> requests = requests_in(message);
    if (!sender_.send(std::move(message))) fsm_.replica().on_unsent(requests);
  }
  if (effects.persist) {
    const std::size_t entries = effects.persist->entries.size();
    if (entries > 0 && observers_.on_log_batch) observers_.on_log_batch(entries);
    log_.append({effects.persist->token + tokens_used_, effects.persist->hard_state,
                 std::move(effects.persist->entries), reset_of(*effects.persist)});
    if (is_log_pressed()) log_pressed_.notify();
  }
  if (!effects.proposals.empty()) {
    const base::Instant applied = net::now();
    for (replica::ProposalDone& done : effects.proposals) {
      if (done.times.committed && observers_.on_apply_latency) {
        observers_.on_apply_latency(applied - *done.times.committed);
      }
      writes_.finish(done.ticket, {std::move(done.outcome), done.times, applied, std::move(done.unread)});
    }
  }
  finish_reads(effects.reads);
  for (const core::LogRead& read : effects.log_reads) {
    log_reads_.emplace(next_log_read_, [this, peer = read.peer](std::vector<core::Entry> entries) {
      fsm_.replica().on_log_read(net::now(), peer, std::move(entries));
    });
    log_.read(read.first, read.bytes_max, next_log_read_++);
  }
  for (const replica::AppliedConfiguration& applied : effects.configurations) {
    if (observers_.on_applied_configuration) observers_.on_applied_configuration(applied);
  }
  for (const core::SnapshotWanted& wanted : effects.snapshots) {
    if (observers_.on_snapshot_wanted) observers_.on_snapshot_wanted(wanted.peer);
  }
  for (base::LogLine& notice : effects.notices) sink_.write(std::move(notice));
  if (effects.configuration_in_force && observers_.on_configuration) {
    observers_.on_configuration(*effects.configuration_in_force);
  }
  if (effects.revision && observers_.on_revision) observers_.on_revision(*effects.revision);
}

void ReplicaLoop::finish_reads(std::span<const replica::ReadDone> reads) {
  while (!reads.empty()) {
    const auto group = reads.first(std::min(reads.size(), kv::prefetched_max));
    boost::container::static_vector<std::string_view, kv::prefetched_max> keys;
    bool has_values = true;
    for (const replica::ReadDone& done : group) {
      const auto* waiter = reads_.find(done.ticket);
      if (waiter == nullptr) continue;
      const service::Prefetch wanted = waiter->prefetch();
      keys.push_back(wanted.key);
      has_values &= wanted.has_value;
    }
    const std::span<const std::string_view> all(keys.data(), keys.size());
    if (all.size() > 1) has_values ? store().prefetch_pairs(all) : store().prefetch_keys(all);
    for (const replica::ReadDone& done : group) reads_.finish(done.ticket, base::Result<void>(done.outcome));
    reads = reads.subspan(group.size());
  }
}

void ReplicaLoop::on_snapshot_sent(base::NodeId peer, base::Index index) {
  fsm_.replica().on_snapshot_sent(net::now(), peer, index);
  drive_soon();
}

std::unique_ptr<kv::Store> ReplicaLoop::install_snapshot(core::SnapshotPoint point, std::unique_ptr<kv::Store> store) {
  if (observers_.on_snapshot_configuration) observers_.on_snapshot_configuration(point.configuration);
  if (observers_.on_store_gone) observers_.on_store_gone();
  std::unique_ptr<kv::Store> replaced = base::or_terminate(
      [&] { return fsm_.replica().install_snapshot(net::now(), std::move(point), std::move(store)); });
  drive_soon();
  return replaced;
}

std::unique_ptr<kv::Store> ReplicaLoop::take_damaged_store() {
  if (observers_.on_store_gone) observers_.on_store_gone();
  return fsm_.replica().take_damaged_store();
}

void ReplicaLoop::on_damage_found(const std::string& sentence) {
  fsm_.replica().on_damage_found(net::now(), sentence);
  drive_soon();
}

void ReplicaLoop::on_fetched(core::Fetched fetched) {
  fsm_.replica().on_fetched(net::now(), std::move(fetched));
  drive_soon();
}

net::Awaitable<std::vector<core::Entry>> ReplicaLoop::read_log(core::Index first, std::size_t bytes_max) {
  // Shared, because the waiting coroutine may be cancelled while the disk reads.
  struct Read {
    explicit Read(const net::Executor& executor) : finished(executor) {}
    net::Event finished;
    std::vector<core::Entry> entries;
  };
  const auto read = std::make_shared<Read>(executor_);
  log_reads_.emplace(next_log_read_, [read](std::vector<core::Entry> entries) {
    read->entries = std::move(entries);
    read->finished.notify();
  });
  log_.read(first, bytes_max, next_log_read_++);
  co_await read->finished.wait();
  co_return std::move(read->entries);
}

net::Awaitable<base::Result<void>> ReplicaLoop::change(core::ConfigurationChange change) {
  const auto ticket = fsm_.replica().on_propose_change(net::now(), std::move(change));
  if (!ticket) co_return ticket.error();
  service::Awaited<service::WriteOutcome> changed(executor_);
  writes_.add(*ticket, changed);
  drive_soon();
  const service::WriteOutcome outcome = co_await changed.take();
  if (!outcome.response) co_return outcome.response.error();
  co_return base::Result<void>{};
}

net::Awaitable<void> ReplicaLoop::physical_compaction(kv::Revision revision, base::Duration limit) {
  const base::Instant give_up = net::now() + limit;
  while (store().physically_compacted_revision() < revision && net::now() < give_up) {
    compaction_awaited_until_ = net::now() + housekeeping_interval;
    co_await net::sleep_for(base::milliseconds(5));
  }
}

net::Awaitable<bool> ReplicaLoop::defragment() {
  // The compaction before it may have gone through another member. Without a leader, this member's own state has to do.
  if (!node().leader().is_zero()) (void)co_await read_barrier();
  co_await physical_compaction(store().compact_revision(), defragment_compaction_limit);
  const auto state = [this] { return fsm_.replica().store().defragmentation(); };
  // A run that began earlier does not see the latest removals.
  while (state() == kv::BackgroundWork::running) co_await net::sleep_for(defragment_poll_interval);
  fsm_.replica().store().start_defragmentation();
  while (state() == kv::BackgroundWork::running) co_await net::sleep_for(defragment_poll_interval);
  co_return state() == kv::BackgroundWork::done;
}

void ReplicaLoop::on_peer_connected(base::NodeId peer) {
  fsm_.replica().on_peer_connected(peer);
  drive_soon();
}

void ReplicaLoop::on_link_up(base::NodeId peer) {
  fsm_.replica().on_link_up(net::now(), peer);
  on_peer_connected(peer);
}

void ReplicaLoop::on_peer_gone(base::NodeId peer) {
  base::or_terminate([&] { fsm_.on_peer_gone(net::now(), peer); });
  drive_soon();
}

void ReplicaLoop::on_log_ends(const std::map<base::NodeId, core::EntryId>& ends) {
  fsm_.replica().on_log_ends(net::now(), ends);
}

void ReplicaLoop::on_told(base::NodeId member, const core::Testimony& testimony) {
  base::or_terminate([&] {
    fsm_.replica().on_told(net::now(), member, testimony);
    if (observers_.on_missing) observers_.on_missing(node().missing());
  });
  drive_soon();
}

net::Awaitable<bool> ReplicaLoop::hand_over(base::Duration limit) {
  const base::Instant give_up = net::now() + limit;
  while (replica().is_leader() && net::now() < give_up) {
    if (!node().is_transferring()) {
      if (!fsm_.replica().transfer_leadership(net::now())) co_return false;
      drive();
    }
    co_await net::sleep_for(base::milliseconds(2));
  }
  co_return !replica().is_leader();
}

bool ReplicaLoop::hand_over_to(const std::set<base::NodeId>& members) {
  const bool has_begun = fsm_.replica().transfer_leadership_to(net::now(), members);
  drive();
  return has_begun;
}

net::Awaitable<bool> ReplicaLoop::move_leadership(base::NodeId target, base::Duration limit) {
  const base::Instant give_up = net::now() + limit;
  if (!hand_over_to({target})) co_return false;
  while (node().leader() != target && net::now() < give_up) co_await net::sleep_for(leader_poll_interval);
  co_return node().leader() == target;
}

void ReplicaLoop::stop() {
  fsm_.replica().stop();
  refuse_queued(net::now(), base::Errc::stopped);
  base::or_terminate([this] { perform(fsm_.take_effects(log_.is_full(), {log_.room_bytes(), log_.reserve_bytes()})); });
}

}  // namespace whitewater::runtime
