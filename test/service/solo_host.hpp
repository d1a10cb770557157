// SoloHost: what the services need of a process, without one: a replica that is its own majority, a disk that is always
// done, and no socket. What the services ask of the cluster is written down.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "kv/command_codec.hpp"
#include "kv/leases.hpp"
#include "replica/replica_env.hpp"
#include "service/damage.hpp"
#include "service/guard.hpp"
#include "service/host.hpp"

namespace whitewater::service::test {

class SoloReplica final : public ReplicaAccess {
 public:
  explicit SoloReplica(bool has_leader = true) {
    while (has_leader && !env_.replica->is_leader()) {
      env_.now = env_.now + base::milliseconds(100);
      env_.replica->on_tick(env_.now);
      settle();
    }
  }

  void begin_write(base::Instant accepted, std::string command, Waiter<WriteOutcome>& waiter) override {
    proposed += command;
    if (holds_writes) return waiter.wait_in(held_write);
    const auto ticket = env_.replica->on_propose(env_.now, accepted, base::SharedBytes(std::move(command)));
    if (!ticket) return waiter.on_outcome({ticket.error(), {}, env_.now});
    if (next_in_batch)
      (void)env_.replica->on_propose(env_.now, accepted, base::SharedBytes(kv::encode_command(*next_in_batch)));
    settle();
    replica::ProposalDone done = std::move(done_.at(*ticket));
    waiter.on_outcome({std::move(done.outcome), done.times, env_.now, std::move(done.unread)});
  }
  net::Awaitable<base::Result<void>> change(core::ConfigurationChange change) override {
    const auto ticket = env_.replica->on_propose_change(env_.now, std::move(change));
    if (!ticket) co_return ticket.error();
    settle();
    const auto& outcome = done_.at(*ticket).outcome;
    if (!outcome) co_return outcome.error();
    co_return base::Result<void>{};
  }
  void begin_read_barrier(Waiter<base::Result<void>>& waiter) override {
    ++barriers;
    if (on_barrier) on_barrier();
    is_caught_up |= barrier_outcome.has_value();
    if (holds_barriers) return waiter.wait_in(held_barrier);
    waiter.on_outcome(base::Result<void>(barrier_outcome));
  }
  void turn_reads_away() override {}
  base::Symptom symptom() const override { return sickness; }
  std::size_t healthy_peers() const override { return healthy; }
  std::size_t healthy = 2;
  bool holds_writes = false;
  Waiter<WriteOutcome>* held_write = nullptr;
  base::Symptom sickness = base::Symptom::none;
  bool is_store_damaged() const override { return is_damaged; }
  bool is_damaged = false;
  bool is_read_only() const override { return has_stopped_writing; }
  bool has_stopped_writing = false;
  void pass_barrier() {
    holds_barriers = false;
    Waiter<base::Result<void>>* waiter = held_barrier;
    waiter->leave();
    waiter->on_outcome({});
  }
  net::Awaitable<void> physical_compaction(kv::Revision revision, base::Duration) override {
    awaited_compaction = revision;
    co_return;
  }
  net::Awaitable<bool> defragment() override { co_return true; }
  net::Awaitable<bool> move_leadership(base::NodeId, base::Duration) override { co_return false; }
  const core::Node& node() const override { return env_.replica->node(); }
  const kv::Store& store() const override { return installed != nullptr ? *installed : env_.replica->store(); }
  bool has_caught_up() const override { return is_caught_up; }
  bool is_space_used_up() const override { return is_full; }
  std::uint64_t quota_bytes() const override { return quota; }
  std::vector<kv::LeaseId> leases_by_expiry() const override {
    std::vector<kv::LeaseId> ids;
    for (const auto& [id, entry] : store().leases().all()) ids.push_back(id);
    return ids;
  }

  std::function<void(kv::Revision)> on_revision;
  std::function<void()> on_barrier;
  std::string proposed;                      // the bytes of all commands
  std::optional<kv::Command> next_in_batch;  // another client's write, applied right after each one
  int barriers = 0;
  bool holds_barriers = false;  // one at a time, until pass_barrier()
  Waiter<base::Result<void>>* held_barrier = nullptr;
  base::Result<void> barrier_outcome;
  kv::Revision awaited_compaction = 0;
  bool is_caught_up = true;
  bool is_full = false;
  std::uint64_t quota = 0;
  const kv::Store* installed = nullptr;  // by a snapshot, in place of the replica's own
  void damage_store() { env_.backend->damage_records(); }
  // The first record of this revision cannot be read once it is persisted.
  void damage_revision(kv::Revision revision) {
    env_.backend->add_hole({{revision - 1, kv::record_sub_meta}, {revision, 0}});
  }
  // From now on only a slow disk has what was written so far.
  kv::ColdDisk& make_store_cold() {
    persist_store();
    env_.backend->cold_disk().is_on = true;
    return env_.backend->cold_disk();
  }
  void persist_store() { env_.replica->store().persist_upto(store().applied_index()); }
  // Until nothing is left to do.
  void compact_physically() {
    while (env_.replica->store().compact_step(100)) {
    }
  }

 private:
  void settle() {
    for (replica::Effects effects = env_.replica->take_effects(); !effects.empty() || env_.replica->has_more();
         effects = env_.replica->take_effects()) {
      for (replica::ProposalDone& done : effects.proposals) done_.emplace(done.ticket, std::move(done));
      if (effects.revision && on_revision) on_revision(*effects.revision);
      if (effects.persist) env_.replica->on_persisted(env_.now, effects.persist->token);
    }
  }

  replica::test::ReplicaEnv env_{{.voters = 1, .incarnation = 1, .tweak = {}}};
  std::map<replica::Ticket, replica::ProposalDone> done_;
};

class SoloHost final : public Host {
 public:
  ReplicaAccess* replica() override { return solo.get(); }
  bool is_restarting() const override { return false; }
  net::Awaitable<void> await_restart() override { co_return; }
  std::string reason_without_replica() override { return "waits for peers"; }
  Guard& guard() override { return *own_guard; }
  SpaceAlarm& space_alarm() override { return alarm; }
  std::int64_t unix_seconds() const override { return unix_s; }
  bool is_steady_for_change(base::NodeId) override { return true; }
  base::ClusterId cluster() const override { return base::ClusterId(0xc1); }
  base::NodeId node() const override { return base::NodeId(1); }
  net::Awaitable<std::vector<Member>> members() override {
    co_return std::vector<Member>{{1, "m1", {"http://m1"}, {"m1:2379", "https://m1:443"}, false}};
  }
  net::Awaitable<base::Result<base::NodeId>> invite(std::string address, Invitation) override {
    invited = std::move(address);
    co_return invited_node;
  }
  net::Awaitable<base::Result<void>> update_member(base::NodeId, std::string address,
                                                   std::vector<std::string>) override {
    if (address != "m1:8090") co_return base::Errc::not_found;
    co_return base::Result<void>();
  }
  net::Awaitable<base::Result<void>> remove(base::NodeId leaver, base::Duration limit) override {
    removed = leaver;
    removal_limit = limit;
    co_return base::Result<void>{};
  }
  net::Awaitable<std::optional<api::Status>> require(base::Feature feature, std::size_t) override {
    const kv::Level level = row_of(feature).level;
    if (feature == base::Feature::large_entries || solo->store().level() >= level) co_return std::nullopt;
    if (lease_refusal) co_return lease_refusal;
    co_return refusal_in(co_await solo->write({}, kv::encode_command(kv::RaiseLevel{level})));
  }
  Standby* standby() override { return as_standby; }
  net::Awaitable<base::Result<std::int64_t>> remaining_seconds(kv::LeaseId) override { co_return remaining; }
  net::Awaitable<base::Result<std::vector<std::int64_t>>> renew_at_leader(std::vector<kv::LeaseId>) override {
    co_return renewed_at_leader;
  }
  base::Result<std::vector<std::int64_t>> renewed_at_leader = base::Errc::unsupported_version;
  net::Awaitable<bool> drain(base::Duration) override {
    ++drains;
    co_return true;
  }
  repair::Condition condition() const override {
    if (has_dispute) return repair::Condition::disputed;
    return reports.empty() ? repair::Condition::whole : reports.front().report->condition;
  }
  net::Awaitable<std::vector<repair::MemberReport>> check(bool begins) override {
    checks_begun += begins ? 1 : 0;
    co_return reports;
  }
  bool was_guarded() const override { return has_guarded_note; }
  bool is_outranked() const override { return has_stronger_rival; }
  bool sends_clients_away() const override { return is_sending_away; }
  std::string trouble() const override { return told_trouble; }
  void begin_proof() override { ++proofs_begun; }
  net::Awaitable<bool> await_proof() override { co_return is_proven; }

  std::vector<repair::MemberReport> reports;
  int checks_begun = 0;
  Standby* as_standby = nullptr;
  bool has_dispute = false;
  bool has_stronger_rival = false;
  bool is_sending_away = false;
  std::string told_trouble;
  bool has_guarded_note = false;
  int proofs_begun = 0;
  bool is_proven = true;

  std::unique_ptr<SoloReplica> solo = std::make_unique<SoloReplica>();
  struct Lines final : base::LogSink {
    bool is_enabled(base::LogLevel) const override { return true; }
    void write(base::LogLine line) override {
      text += std::string(line.component) + " " + line.message;
      for (const base::LogField& field : line.fields) text += " " + field.key + "=" + field.value;
      text += "\n";
    }
    std::string text;
  } lines;
  std::optional<Guard> own_guard{std::in_place, GuardOptions{}, *this, lines};
  std::int64_t unix_s = 1'700'000'000;
  SpaceAlarm alarm;
  std::string invited;
  base::Result<base::NodeId> invited_node = base::NodeId(1);
  base::NodeId removed;
  std::optional<base::Duration> removal_limit;
  int drains = 0;
  std::optional<api::Status> lease_refusal;  // while a member does not know leases
  base::Result<std::int64_t> remaining = std::int64_t{7};
};

}  // namespace whitewater::service::test
