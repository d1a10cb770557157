#include "standby/loop/source_snapshot.hpp"

#include <condition_variable>
#include <filesystem>
#include <mutex>

#include "api/proto/rpc.pb.h"
#include "backup/files.hpp"
#include "backup/snapshot_file.hpp"
#include "net/keys.hpp"
#include "net/worker_thread.hpp"
#include "standby/load_plan.hpp"
#include "standby/loop/proposer.hpp"

namespace whitewater::standby {
namespace {

namespace pb = ::etcdserverpb;

// The timeout for the first bytes of a snapshot download. It is long because a Whitewater server, unlike etcd, reads
// its whole store before it sends anything.
constexpr base::Duration first_bytes_patience = base::seconds(600);
constexpr base::Duration snapshot_patience = base::seconds(30);
constexpr base::Duration source_look_interval = base::seconds(1);
constexpr std::size_t spool_write_bytes = 1UL << 20;
// The disk space that a snapshot download must leave free, because the member's own log and store keep growing
// meanwhile.
constexpr std::uint64_t spool_reserve_bytes = 64UL << 20;
constexpr base::Duration step_poll_interval = base::milliseconds(1);
constexpr base::Duration persist_patience = base::seconds(30);

struct GivenUp {};

// Passes one command at a time from the worker thread to the replica's thread.
class StepPipe {
 public:
  void put(std::string command) {
    std::unique_lock lock(mutex_);
    taken_.wait(lock, [&] { return !command_ || is_closed_; });
    check_open();
    command_ = std::move(command);
  }
  [[nodiscard]] std::optional<std::string> take() {
    const std::lock_guard lock(mutex_);
    taken_.notify_one();
    return std::exchange(command_, std::nullopt);
  }
  void close() {
    const std::lock_guard lock(mutex_);
    is_closed_ = true;
    taken_.notify_one();
  }
  void check_open() const {
    if (is_closed_) throw GivenUp{};
  }

 private:
  std::mutex mutex_;
  std::condition_variable taken_;
  std::optional<std::string> command_;
  std::atomic<bool> is_closed_ = false;
};

class SnapshotJob {
 public:
  SnapshotJob(const MemberContext& context, SnapshotWork& work) : context_(context), work_(work) {}
  ~SnapshotJob() { work_.step = nullptr; }
  SnapshotJob(const SnapshotJob&) = delete;
  SnapshotJob& operator=(const SnapshotJob&) = delete;

  net::Awaitable<Answer<void>> save();
  net::Awaitable<Answer<void>> load(base::Term term, action::Load load);
  net::Awaitable<Answer<FetchedUsers>> users();

 private:
  net::Awaitable<Answer<void>> receive(Connection* connection);
  net::Awaitable<Answer<void>> write_out(std::uint64_t remaining_bytes);
  net::Awaitable<Answer<void>> open_own_view();
  net::Awaitable<void> plan();
  net::Awaitable<void> propose_steps(base::Term term, Answer<void>* proposed);
  net::Awaitable<Answer<void>> on_worker(std::function<void()> work);
  void note(const char* step, std::uint64_t done_bytes, std::uint64_t total_bytes);

  const MemberContext& context_;
  SnapshotWork& work_;
  backup::Progress progress_ = std::bind_front(&SnapshotJob::note, this);
  std::uint64_t cluster_ = 0;  // The id of the cluster that sent the snapshot.
  base::UniqueFd spool_;
  std::string unwritten_;
  std::unique_ptr<backup::SnapshotFile> file_;
  std::unique_ptr<kv::BackendView> own_;
  LoadOrder order_;
  // The result of plan_load(), once it has returned. Only the replica's thread accesses it.
  std::optional<Answer<void>> plan_end_;
  StepPipe pipe_;
  net::WorkerThread worker_{"standby-load"};
};

void SnapshotJob::note(const char* step, std::uint64_t done_bytes, std::uint64_t total_bytes) {
  pipe_.check_open();
  work_.step.store(step, std::memory_order_relaxed);
  work_.done_bytes.store(done_bytes, std::memory_order_relaxed);
  work_.total_bytes.store(total_bytes, std::memory_order_relaxed);
}

// Runs `work` on the worker thread, and turns a fatal error into a Failure. A damaged snapshot or a full volume must
// not stop the member.
net::Awaitable<Answer<void>> SnapshotJob::on_worker(std::function<void()> work) {
  try {
    co_await worker_.run(std::move(work), [this] { pipe_.close(); });
  } catch (const base::FatalError& error) {
    co_return Failure{Failure::Kind::local, error.what()};
  } catch (const GivenUp&) {
    co_return Failure{Failure::Kind::local, "the load was given up"};
  }
  co_return Answer<void>();
}

net::Awaitable<Answer<void>> SnapshotJob::write_out(std::uint64_t remaining_bytes) {
  return on_worker([this, needed_bytes = remaining_bytes + unwritten_.size() + spool_reserve_bytes] {
    std::error_code error;
    const std::uint64_t free_bytes = std::filesystem::space(context_.data_dir, error).available;
    if (!error && free_bytes < needed_bytes) {
      throw base::FatalError(base::ExitCode::disk, "the volume of " + context_.data_dir + " lacks " +
                                                       std::to_string(((needed_bytes - free_bytes) >> 20) + 1) +
                                                       " MiB for the source's snapshot; make the volumes larger");
    }
    if (!spool_.is_open()) spool_ = backup::make_spool(context_.data_dir, "the source's snapshot");
    backup::write_all(spool_.get(), std::exchange(unwritten_, {}), "the source's snapshot in " + context_.data_dir);
  });
}

net::Awaitable<Answer<void>> SnapshotJob::receive(Connection* connection) {
  const auto call = connection->open("/etcdserverpb.Maintenance/Snapshot", pb::SnapshotRequest());
  base::Instant give_up = net::now() + first_bytes_patience;
  std::uint64_t done_bytes = 0;
  for (pb::SnapshotResponse response; net::now() < give_up;) {
    const auto has_come = co_await connection->poll(call.get(), &response, source_look_interval);
    if (!has_come && call->end() && call->end()->code == 0U) co_return co_await write_out(0);
    if (!has_come) co_return has_come.error();
    if (!*has_come) {
      // No data has arrived, so check that the server which sends the snapshot is still alive. An error about an
      // expired auth token also proves that it is.
      const auto seen = co_await connection->sight(nullptr, net::now() + snapshot_patience);
      if (!seen && !seen.error().wants_login) co_return seen.error();
      continue;
    }
    give_up = net::now() + snapshot_patience;
    unwritten_ += response.blob();
    done_bytes += response.blob().size();
    note("saving the snapshot", done_bytes, done_bytes + response.remaining_bytes());
    if (unwritten_.size() < spool_write_bytes) continue;
    if (auto written = co_await write_out(response.remaining_bytes()); !written) co_return written;
  }
  co_return Failure{Failure::Kind::unknown, "the source has stopped sending its snapshot"};
}

// Downloads a snapshot of the cluster that the standby replicates. It uses a separate connection, so that it does not
// delay replication or clients' requests. A CORRUPT alarm in the snapshot is ignored here, because the standby's leader
// polls that cluster's alarms anyway.
net::Awaitable<Answer<void>> SnapshotJob::save() {
  note("saving the snapshot", 0, 0);
  Link link(context_.link);
  const Connected connection = co_await link.connect(net::now() + snapshot_patience);
  if (!connection) co_return connection.error();
  cluster_ = (*connection)->cluster();
  if (auto received = co_await receive(connection->get()); !received) co_return received;
  co_return co_await on_worker([this] {
    file_ = std::make_unique<backup::SnapshotFile>(
        std::make_unique<backup::InputFile>("the source's snapshot", std::move(spool_)), backup::Digest::required,
        progress_, backup::CorruptAlarm::is_ignored);
  });
}

net::Awaitable<Answer<void>> SnapshotJob::open_own_view() {
  for (const base::Instant give_up = net::now() + persist_patience; net::now() < give_up;) {
    const kv::Store& store = context_.store();
    if (store.persisted_index() == store.applied_index() && !context_.replica.is_store_damaged()) {
      own_ = store.open_view();
      order_.position = store.position();
      order_.has_begun = store.standby().is_loading;
      co_return Answer<void>();
    }
    co_await net::sleep_for(step_poll_interval);
  }
  co_return Failure{Failure::Kind::local, "the standby's store does not reach its disk; see `whitewater doctor`"};
}

net::Awaitable<void> SnapshotJob::plan() {
  Answer<void> planned;
  const Answer<void> run = co_await on_worker([&] {
    planned = plan_load(*file_, *own_, order_, progress_, [this](std::string step) { pipe_.put(std::move(step)); });
  });
  plan_end_ = run ? planned : run;
}

net::Awaitable<void> SnapshotJob::propose_steps(base::Term term, Answer<void>* proposed) {
  Proposer proposer(context_, term);
  while (*proposed) {
    const bool has_ended = plan_end_.has_value();
    auto step = pipe_.take();
    if (!step && has_ended) co_return;
    if (!step) {
      co_await net::sleep_for(step_poll_interval);
    } else if (context_.replica.is_space_used_up()) {
      *proposed = Failure{Failure::Kind::local,
                          "the source does not fit into the standby; `whitewater doctor` tells what is full"};
    } else {
      *proposed = co_await proposer.propose(std::move(*step));
    }
  }
  pipe_.close();
}

net::Awaitable<Answer<void>> SnapshotJob::load(base::Term term, action::Load load) {
  if (cluster_ != load.mark.cluster) {
    co_return Failure{Failure::Kind::foreign, "wrong endpoint: source_endpoints leads to more than one cluster"};
  }
  if (context_.store().level() < kv::level_standby) {
    if (!context_.store().is_blank()) co_return Failure{Failure::Kind::out_of_step, {}};
    if (const auto refused = co_await context_.features.require(base::Feature::standby))
      co_return Failure{Failure::Kind::local, refused->message};
  }
  order_ = {.mark = load.mark, .reason = std::move(load.reason), .position = {}, .token_key = net::random_secret()};
  if (auto opened = co_await open_own_view(); !opened) co_return opened;
  Answer<void> proposed;
  net::TaskGroup tasks(context_.link.tasks.executor());
  tasks.spawn(plan());
  tasks.spawn(propose_steps(term, &proposed));
  co_await tasks.join();
  co_return proposed ? *plan_end_ : proposed;
}

net::Awaitable<Answer<FetchedUsers>> SnapshotJob::users() {
  backup::Tables tables;
  if (auto read = co_await on_worker([&] { tables = file_->tables(); }); !read) co_return read.error();
  co_return FetchedUsers{std::move(tables), net::random_secret()};
}

}  // namespace

net::Awaitable<Answer<void>> load_source(const MemberContext* context, base::Term term, action::Load load,
                                         SnapshotWork* work) {
  SnapshotJob job(*context, *work);
  if (auto saved = co_await job.save(); !saved) co_return saved;
  co_return co_await job.load(term, std::move(load));
}

net::Awaitable<Answer<FetchedUsers>> fetch_users(const MemberContext* context, SnapshotWork* work) {
  SnapshotJob job(*context, *work);
  if (auto saved = co_await job.save(); !saved) co_return saved.error();
  co_return co_await job.users();
}

}  // namespace whitewater::standby
