#include "load/driver.hpp"

#include <sys/epoll.h>

#include <algorithm>
#include <chrono>
#include <deque>
#include <iterator>
#include <memory>
#include <numeric>
#include <optional>
#include <stdexcept>
#include <utility>

#include "base/backoff.hpp"
#include "base/rng.hpp"
#include "load/addresses.hpp"
#include "load/compactor.hpp"
#include "load/connection.hpp"
#include "load/process_cpu.hpp"
#include "load/schedule.hpp"
#include "load/system.hpp"
#include "load/watchers.hpp"

namespace whitewater::bench {
namespace {

using base::Duration;
using base::Instant;

constexpr std::uint64_t timer_mark = std::uint64_t{1} << 62;
constexpr int tick_ms = 5;  // how late a time-out or a new attempt may be
constexpr Duration connect_timeout = base::seconds(1);
constexpr Duration backoff_min = base::milliseconds(20);  // half of it to all of it, so from 10 ms
constexpr Duration backoff_max = base::milliseconds(100);
// How long after the end operations of an open loop are still sent that this process itself is late with.
constexpr Duration own_lateness = base::milliseconds(100);
// A finite workload is given up after so many time-outs without an acknowledgement.
constexpr int fruitless_timeouts_max = 5;

struct Slot {
  bool is_under_way = false;
  std::uint64_t ticket = 0;
  std::uint64_t send_count = 0;  // the connection's, before the request
  Instant intended;
  Instant deadline;
};

class Driver;

// One connection and the operations that are under way on it.
struct Lane final : Exchange::Listener {
  Lane(Driver& owner, int epoll, std::size_t index, const ExchangeSetup& setup, base::Rng rng)
      : driver(owner),
        connection(epoll, index, setup, *this),
        turn(index),
        backoff(backoff_min, backoff_max, rng),
        slots(setup.slots),
        free_slots(setup.slots) {
    std::iota(free_slots.begin(), free_slots.end(), 0U);
  }

  void on_answer(std::size_t slot, const Answer& answer) override;
  [[nodiscard]] bool is_open() const { return connection.state() == Connection::State::open; }
  [[nodiscard]] bool is_busy() const { return free_slots.size() < slots.size(); }
  [[nodiscard]] bool is_leaving() const { return has_erred || connection.is_ending(); }
  [[nodiscard]] bool has_room() const { return is_open() && !free_slots.empty() && !is_leaving(); }

  Driver& driver;
  Connection connection;
  std::size_t turn;  // which of the addresses
  base::Backoff backoff;
  std::vector<Slot> slots;
  std::vector<std::size_t> free_slots;
  Instant due;  // closed: next attempt; connecting: deadline; open: no deadline of a slot is earlier
  Instant opened;
  bool has_served = false;  // this connection has acknowledged something
  bool has_erred = false;   // it is left when its other operations have ended
  bool is_queued = false;   // among the lanes with room
  bool is_touched = false;  // among those to flush in this turn
};

class Driver {
 public:
  // `record` may be null.
  Driver(const LoadOptions& options, Workload& workload, RecordWriter* record);

  LoadResult run();
  void on_answer(Lane& lane, std::size_t slot, const Answer& answer);

 private:
  using State = Connection::State;
  using Event = Connection::Event;

  void create_watches();
  void begin();
  void drain();
  void complete(LoadResult& result);
  void poll(Instant until);
  void turn(Instant until);
  void on_tick(Instant time);
  void on_lane_tick(Lane& lane, Instant time);
  void on_second(Instant time);
  void react(Lane& lane, Event event);
  void settle(Lane& lane);
  void open(Lane& lane, Instant time);
  void open_later(Lane& lane, Instant time);
  void send_due(Instant time);
  void flush_touched();
  void start(Lane& lane, Instant intended, Instant time);
  void end(Lane& lane, std::size_t slot, Outcome outcome, Instant time);
  void end_all(Lane& lane, const std::string& error);
  void enqueue(Lane& lane);
  void touch(Lane& lane);
  Lane* take_lane_with_room();
  [[nodiscard]] std::uint64_t closed_loop_allowance();
  [[nodiscard]] bool is_stopped() const { return options_.is_stopped != nullptr && *options_.is_stopped; }
  [[nodiscard]] bool is_over() const;

  const LoadOptions& options_;
  Workload& workload_;
  RecordWriter* record_;
  Descriptor epoll_;
  Timer timer_;
  Addresses addresses_;
  Instant measure_from_;
  Instant end_;
  Instant last_acknowledged_;
  std::optional<Statistics> statistics_;  // from begin() on
  std::optional<Schedule> schedule_;
  std::optional<Watchers> watchers_;
  std::optional<Compactor> compactor_;
  std::vector<std::unique_ptr<Lane>> lanes_;
  std::deque<Lane*> with_room_;  // may hold lanes that have room no more
  std::vector<Lane*> touched_;
  std::uint64_t under_way_count_ = 0;
  std::string body_;  // of the request that is being made
  bool is_draining_ = false;
  Instant next_tick_;
  Instant next_report_;
};

void Lane::on_answer(std::size_t slot, const Answer& answer) { driver.on_answer(*this, slot, answer); }

Driver::Driver(const LoadOptions& options, Workload& workload, RecordWriter* record)
    : options_(options),
      workload_(workload),
      record_(record),
      epoll_(make_epoll()),
      timer_(epoll_, timer_mark),
      addresses_(parse_endpoints(options.endpoints), epoll_.get()) {
  const ExchangeSetup setup{options.protocol, workload.method(), options.streams, options.on_timing != nullptr};
  base::Rng rng(options.seed);
  for (std::size_t i = 0; i < options.connections; ++i) {
    lanes_.push_back(std::make_unique<Lane>(*this, epoll_.get(), i, setup, base::Rng(rng.next())));
  }
}

LoadResult Driver::run() {
  addresses_.refresh(now());
  if (options_.watch.watchers > 0) create_watches();
  const std::vector<ProcessCpu> servers(options_.server_pids.begin(), options_.server_pids.end());
  const double cpu_before = cpu_seconds();
  begin();
  while (!is_over()) turn(end_);
  const Instant stopped = std::min(now(), end_);
  while (schedule_ && schedule_->left_before(stopped) > 0 && now() < stopped + own_lateness) {
    turn(stopped + own_lateness);
  }
  if (schedule_) statistics_->on_dropped(schedule_->left_before(stopped));
  drain();
  LoadResult result = statistics_->take_result(stopped);
  complete(result);
  result.cpu_seconds = cpu_seconds() - cpu_before;
  for (const ProcessCpu& server : servers) result.servers.push_back(server.used());
  const auto wall = std::chrono::system_clock::now().time_since_epoch() - (now() - measure_from_);
  result.started_unix_ms = std::chrono::duration_cast<std::chrono::milliseconds>(wall).count();
  return result;
}

// Before the first write, so that each watcher is owed the event of every write.
void Driver::create_watches() {
  const Instant patience = now() + options_.timeout;
  const auto may_wait = [&] { return now() < patience && !is_stopped(); };
  while (addresses_.pick(0) == nullptr && may_wait()) {
    poll(patience);
    addresses_.on_tick();
  }
  if (addresses_.pick(0) == nullptr) throw std::runtime_error("cannot watch: no address. " + addresses_.error());
  watchers_.emplace(options_, epoll_.get()).open(addresses_);
  const EventLedger& ledger = watchers_->ledger();
  while (!ledger.are_all_created() && ledger.error().empty() && may_wait()) poll(patience);
  if (!ledger.error().empty()) throw std::runtime_error("cannot watch: " + ledger.error());
  if (!ledger.are_all_created()) throw std::runtime_error("cannot watch: not all watches were created in time");
}

void Driver::begin() {
  const Instant time = now();
  measure_from_ = time + duration_of(options_.warmup_seconds);
  end_ = measure_from_ + duration_of(options_.seconds);
  last_acknowledged_ = time;
  next_report_ = time + base::seconds(1);
  statistics_.emplace(time, measure_from_, end_);
  if (options_.rate > 0) schedule_.emplace(time, options_.rate, measure_from_, end_);
  if (options_.compaction_seconds > 0) compactor_.emplace(options_, epoll_.get(), time);
  on_tick(time);
}

bool Driver::is_over() const {
  const Instant time = now();
  if (time >= end_ || is_stopped()) return true;
  if (!workload_.is_finite()) return false;
  return workload_.is_done() || time - last_acknowledged_ > fruitless_timeouts_max * options_.timeout;
}

// What is under way still counts: left out would be just the slowest.
void Driver::drain() {
  is_draining_ = true;
  const Instant patience = now() + options_.timeout;
  while (under_way_count_ > 0 && now() < patience) turn(patience);
  for (const auto& lane : lanes_) {
    lane->connection.close();
    end_all(*lane, "no answer before the end");
  }
}

// Waits for the watchers and the compactor, and adds what they and the workload know.
void Driver::complete(LoadResult& result) {
  result.is_unfinished = workload_.is_finite() && !workload_.is_done();
  const Instant patience = now() + options_.timeout;
  if (watchers_) {
    const EventLedger& ledger = watchers_->ledger();
    while (ledger.lag() > 0 && ledger.error().empty() && now() < patience) poll(patience);
    result.watch = ledger.result();
    result.watch->seconds = seconds_of(now() - measure_from_) + options_.warmup_seconds;
  }
  if (compactor_) {
    while (compactor_->is_under_way() && now() < patience) poll(patience);
    compactor_->give_up();
    result.compactions = compactor_->result();
  }
}

void Driver::poll(Instant until) {
  epoll_event events[64];
  const auto left_ms = std::chrono::ceil<std::chrono::milliseconds>(until - now()).count();
  const auto wait_ms = static_cast<int>(std::clamp<std::int64_t>(left_ms, 0, tick_ms));
  const int count = ::epoll_wait(epoll_.get(), events, static_cast<int>(std::size(events)), wait_ms);
  for (int i = 0; i < count; ++i) {
    const std::uint64_t data = events[i].data.u64;
    if ((data & Addresses::event_mark) != 0) {
      addresses_.on_event(data, events[i].events);
    } else if (data == timer_mark) {
      timer_.on_event();
    } else if ((data & Watchers::event_mark) != 0) {
      watchers_->on_event(data, events[i].events);
    } else if (data == Compactor::event_mark) {
      compactor_->on_event(events[i].events);
    } else {
      react(*lanes_[data], lanes_[data]->connection.on_event(events[i].events));
      // At once: the server works on these requests while the other connections are read.
      send_due(now());
    }
  }
}

void Driver::turn(Instant until) {
  poll(until);
  const Instant time = now();
  if (time >= next_tick_) on_tick(time);
  send_due(time);
  // An operation that is overdue waits for an answer or a connection, not for the timer.
  if (schedule_ && !is_draining_ && !schedule_->is_over() && !schedule_->is_due(time)) timer_.arm(schedule_->next());
}

void Driver::on_tick(Instant time) {
  next_tick_ = time + base::milliseconds(tick_ms);
  addresses_.on_tick();
  for (const auto& lane : lanes_) on_lane_tick(*lane, time);
  if (compactor_ && !is_draining_) compactor_->on_tick(time, addresses_);
  if (time >= next_report_) on_second(time);
}

void Driver::on_lane_tick(Lane& lane, Instant time) {
  if (time < lane.due) return;
  switch (lane.connection.state()) {
    case State::closed:
      return open(lane, time);
    case State::connecting:
      return react(lane, lane.connection.give_up("no connection in time"));
    case State::open:
      lane.due = time + options_.timeout;
      for (const Slot& slot : lane.slots) {
        if (slot.is_under_way) lane.due = std::min(lane.due, slot.deadline);
      }
      if (lane.due <= time) react(lane, lane.connection.give_up("no answer in time"));
  }
}

void Driver::on_second(Instant time) {
  next_report_ = time + base::seconds(1);
  if (record_ != nullptr) record_->flush();
  if (options_.on_second) options_.on_second(statistics_->take_progress(time));
}

void Driver::react(Lane& lane, Event event) {
  switch (event) {
    case Event::none:
    case Event::connected:
      return settle(lane);
    case Event::refused:
      statistics_->on_connect_failure();
      statistics_->note_error(lane.connection.describe_error());
      // In a closed loop the attempt was for an operation; in an open loop they wait.
      if (!schedule_) statistics_->on_end(Outcome::failed, lane.opened, now());
      return open_later(lane, now());
    case Event::broken:
      end_all(lane, lane.connection.describe_error());
      return open_later(lane, now());
  }
}

// After a connection was made or read: it goes on, or is left once nothing is under way on it.
void Driver::settle(Lane& lane) {
  if (!lane.is_open()) return;
  if (lane.is_busy() || !lane.is_leaving()) {
    enqueue(lane);
    return touch(lane);
  }
  const Instant time = now();
  lane.connection.close();
  if (lane.has_erred || !lane.has_served) return open_later(lane, time);
  // A server that says good-bye has done nothing wrong: no pause.
  ++lane.turn;
  addresses_.refresh(time);
  open(lane, time);
}

void Driver::open(Lane& lane, Instant time) {
  if (is_draining_) return;
  const Address* address = addresses_.pick(lane.turn);
  if (address == nullptr) {  // the next tick looks again
    addresses_.refresh(time);
    statistics_->note_error(addresses_.error());
    return;
  }
  lane.due = time + std::min(options_.timeout, connect_timeout);
  lane.opened = time;
  lane.has_served = lane.has_erred = false;
  react(lane, lane.connection.connect(*address, options_.tls));
}

// At the next address. The answer of DNS is usually there before the pause is over.
void Driver::open_later(Lane& lane, Instant time) {
  ++lane.turn;
  addresses_.refresh(time);
  lane.due = time + lane.backoff.take_wait();
}

// How many more operations may begin now.
std::uint64_t Driver::closed_loop_allowance() {
  if (!watchers_) return UINT64_MAX;
  const std::uint64_t unseen = watchers_->ledger().lag() + under_way_count_;
  return options_.watch.lag_max - std::min(options_.watch.lag_max, unseen);
}

void Driver::send_due(Instant time) {
  if (is_draining_) return flush_touched();
  if (schedule_) statistics_->on_dropped(schedule_->drop_before(time));
  std::uint64_t allowance = schedule_ ? UINT64_MAX : time < end_ ? closed_loop_allowance() : 0;
  for (; allowance > 0 && workload_.can_ask() && (!schedule_ || schedule_->is_due(time)); --allowance) {
    Lane* lane = take_lane_with_room();
    if (lane == nullptr) break;  // the next answer makes room
    start(*lane, schedule_ ? schedule_->take() : time, time);
  }
  flush_touched();
}

void Driver::flush_touched() {
  for (Lane* lane : touched_) {
    lane->is_touched = false;
    if (lane->is_open() && lane->connection.flush() == Event::broken) react(*lane, Event::broken);
  }
  touched_.clear();
}

void Driver::enqueue(Lane& lane) {
  if (!lane.free_slots.empty() && !std::exchange(lane.is_queued, true)) with_room_.push_back(&lane);
}

void Driver::touch(Lane& lane) {
  if (!std::exchange(lane.is_touched, true)) touched_.push_back(&lane);
}

Lane* Driver::take_lane_with_room() {
  while (!with_room_.empty()) {
    Lane* lane = with_room_.front();
    with_room_.pop_front();
    lane->is_queued = false;
    if (lane->has_room()) return lane;
  }
  return nullptr;
}

void Driver::start(Lane& lane, Instant intended, Instant time) {
  const std::size_t slot = lane.free_slots.back();
  lane.free_slots.pop_back();
  body_.clear();
  lane.slots[slot] = {.is_under_way = true,
                      .ticket = workload_.ask(body_),
                      .send_count = lane.connection.send_count(),
                      .intended = intended,
                      .deadline = time + options_.timeout};
  ++under_way_count_;
  lane.connection.ask(slot, body_);
  enqueue(lane);
  touch(lane);
}

void Driver::end(Lane& lane, std::size_t slot, Outcome outcome, Instant time) {
  WW_ASSERT(lane.slots[slot].is_under_way);
  lane.slots[slot].is_under_way = false;
  lane.free_slots.push_back(slot);
  --under_way_count_;
  statistics_->on_end(outcome, lane.slots[slot].intended, time);
}

void Driver::end_all(Lane& lane, const std::string& error) {
  for (std::size_t slot = 0; slot < lane.slots.size(); ++slot) {
    if (!lane.slots[slot].is_under_way) continue;
    const bool may_have_left = lane.connection.send_count() > lane.slots[slot].send_count;
    on_answer(lane, slot, {.outcome = may_have_left ? Outcome::unknown : Outcome::failed, .error = error});
  }
}

void Driver::on_answer(Lane& lane, std::size_t slot, const Answer& answer) {
  const Instant time = now();
  const Slot& asked = lane.slots[slot];
  end(lane, slot, answer.outcome, time);
  if (answer.outcome != Outcome::acknowledged) {
    statistics_->note_error(answer.error);
    lane.has_erred = true;
    return workload_.on_error(asked.ticket, answer.error);
  }
  lane.has_served = true;
  lane.backoff.reset();
  last_acknowledged_ = time;
  const Verdict verdict = workload_.on_acknowledged(asked.ticket, answer.body);
  statistics_->on_answer(asked.intended, answer.size_bytes, verdict.is_missed);
  if (record_ != nullptr) record_->add(asked.ticket, verdict.written_revision);
  if (watchers_ && verdict.written_revision != 0) {
    watchers_->ledger().on_written(verdict.written_revision, verdict.watched_prefix);
  }
  if (compactor_) compactor_->on_written(verdict.written_revision);
  if (options_.on_timing && asked.intended >= measure_from_) {
    options_.on_timing(micros_of(time - asked.intended), answer.timing);
  }
}

}  // namespace

LoadResult drive(const LoadOptions& options, Workload& workload, RecordWriter* record) {
  return Driver(options, workload, record).run();
}

}  // namespace whitewater::bench
