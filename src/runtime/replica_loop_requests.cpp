// The part of ReplicaLoop that handles clients' writes and read barriers. A request either goes straight to the replica
// or first waits in an Admission queue.
#include <algorithm>
#include <utility>

#include "runtime/replica_loop.hpp"

namespace whitewater::runtime {
namespace {

service::WriteOutcome refused_write(boost::system::error_code reason, base::Instant accepted, base::Instant now) {
  replica::StageTimes times;
  times.accepted = accepted;
  times.proposed = now;
  return {reason, times, now};
}

}  // namespace

void ReplicaLoop::begin_write(base::Instant accepted, std::string command,
                              service::Waiter<service::WriteOutcome>& waiter) {
  note_call(waiter.flow());
  const bool has_turn = queued_writes_.is_open(writes_under_way()) && replica().has_room_for_client(command.size());
  if (!has_turn && !waiter.flow().is_own()) {
    queued_writes_.add(net::now(), {&waiter, accepted, std::move(command)});
    return drive_soon();
  }
  if (propose(accepted, std::move(command), waiter)) on_request();
}

void ReplicaLoop::begin_write_as_leader(base::Term term, std::string command,
                                        service::Waiter<service::WriteOutcome>& waiter) {
  if (propose(net::now(), std::move(command), waiter, term)) on_request();
}

void ReplicaLoop::begin_read_barrier(service::Waiter<base::Result<void>>& waiter) {
  note_call(waiter.flow());
  const bool has_turn = queued_reads_.is_open(reads_under_way()) && replica().has_room_for_read();
  if (!has_turn && !waiter.flow().is_own()) {
    queued_reads_.add(net::now(), {&waiter});
    return drive_soon();
  }
  if (ask_for_read(waiter)) on_request();
}

void ReplicaLoop::note_call(base::Flow flow) {
  if (flow.is_own()) return;
  if (queued_writes_.is_flooded()) queued_writes_.on_call(flow, net::now());
  if (queued_reads_.is_flooded()) queued_reads_.on_call(flow, net::now());
}

bool ReplicaLoop::propose(base::Instant accepted, std::string command, service::Waiter<service::WriteOutcome>& waiter,
                          base::Term leader_term) {
  const base::Instant now = net::now();
  const auto ticket = fsm_.replica().on_propose(now, accepted, base::SharedBytes(std::move(command)), leader_term);
  ticket ? writes_.add(*ticket, waiter) : waiter.on_outcome(refused_write(ticket.error(), accepted, now));
  return ticket.has_value();
}

bool ReplicaLoop::ask_for_read(service::Waiter<base::Result<void>>& waiter) {
  const auto ticket = fsm_.replica().on_read(net::now());
  ticket ? reads_.add(*ticket, waiter) : waiter.on_outcome(ticket.error());
  return ticket.has_value();
}

void ReplicaLoop::tell_cancelled_writes() {
  if (!cancelled_writes_.empty()) fsm_.replica().on_cancelled(std::exchange(cancelled_writes_, {}));
}

// Returns the size in bytes of all writes in flight, plus a fixed overhead for each. It includes writes whose clients
// have given up, because the replica still processes them.
std::size_t ReplicaLoop::writes_under_way() const {
  return replica().pending_bytes() + replica().pending_proposals() * replica::AdmissionWindow::request_cost;
}

std::size_t ReplicaLoop::reads_under_way() const {
  return replica().pending_reads() * replica::AdmissionWindow::request_cost;
}

bool ReplicaLoop::admit() {
  if (queued_writes_.is_empty() && queued_reads_.is_empty()) return false;
  const base::Instant now = net::now();
  bool has_admitted = false;
  const auto takes_write = [this](std::size_t bytes) { return replica().has_room_for_client(bytes); };
  while (auto write = queued_writes_.take(now, writes_under_way(), takes_write)) {
    has_admitted |= propose(write->accepted, std::move(write->command), *write->waiter);
  }
  const auto takes_read = [this](std::size_t) { return replica().has_room_for_read(); };
  while (const auto read = queued_reads_.take(now, reads_under_way(), takes_read)) {
    has_admitted |= ask_for_read(*read->waiter);
  }
  return has_admitted;
}

void ReplicaLoop::refuse_queued(base::Instant older_than, base::Errc reason) {
  const boost::system::error_code error = base::make_error_code(reason);
  while (const auto write = queued_writes_.take_older(older_than)) {
    write->waiter->on_outcome(refused_write(error, write->accepted, net::now()));
  }
  while (const auto read = queued_reads_.take_older(older_than)) read->waiter->on_outcome(error);
}

replica::MemberEffects ReplicaLoop::take_effects() {
  tell_cancelled_writes();
  const std::size_t writes_before = writes_under_way();
  const std::size_t reads_before = reads_under_way();
  const std::uint64_t of_others_before = replica().applied_cost_of_others();
  replica::MemberEffects effects = fsm_.take_effects(log_.is_full(), {log_.room_bytes(), log_.reserve_bytes()});
  const base::Instant now = replica().now();
  const std::size_t written = writes_before - std::min(writes_before, writes_under_way());
  if (written > 0 && !effects.proposals.empty() && effects.proposals.back().outcome) {
    queued_writes_.window().on_done(now, written, now - effects.proposals.back().times.proposed, writes_before);
  }
  if (queued_writes_.is_flooded())
    queued_writes_.window().on_applied(now, written, replica().applied_cost_of_others() - of_others_before);
  if (reads_under_way() < reads_before && effects.reads.back().outcome) {
    queued_reads_.window().on_done(now, reads_before - reads_under_way(), replica().last_read_time(), reads_before);
  }
  return effects;
}

}  // namespace whitewater::runtime
