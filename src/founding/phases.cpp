#include <algorithm>

#include "base/assert.hpp"
#include "founding/founding_fsm.hpp"

// This file implements the bootstrap's two-phase commit, both for the coordinator and for the other initial members. It
// contains every change of the durable bootstrap state.
namespace whitewater::founding {

namespace {

// The coordinator stops sending COMMIT to a member after this many failed attempts. That member then finds the cluster
// through its own HELLO requests.
constexpr std::uint32_t commit_attempts_max = 20;
constexpr std::uint32_t attempt_sequence_bits = 32;

}  // namespace

// Returns the number for a new bootstrap attempt, which is higher than that of any earlier attempt. The number contains
// the current Unix time, so that all initial members know when their cluster was bootstrapped.
std::uint64_t FoundingFsm::next_attempt(base::Instant now) {
  const auto seconds = options_.unix_seconds == 0
                           ? 0
                           : options_.unix_seconds + static_cast<std::uint64_t>((now - started_) / base::seconds(1));
  attempts_ = std::max(attempts_ + 1, static_cast<std::uint32_t>(seconds));
  return (options_.incarnation.value << attempt_sequence_bits) | attempts_;
}

void FoundingFsm::set_status(BootstrapPhase phase, std::string reason, std::string next_step) {
  const bool is_news = status_.phase != phase || status_.reason != reason;
  status_.phase = phase;
  status_.reason = std::move(reason);
  status_.next_step = std::move(next_step);
  status_.cluster_id = meta_.cluster_id;
  status_.is_inferred = is_inferring() && phase != BootstrapPhase::joined && meta_.state != MemberState::removed;
  if (is_news && phase == BootstrapPhase::refused) outbox_.actions.emplace_back(Refuse{status_.reason});
}

void FoundingFsm::send(base::Instant now, Pending pending, BootstrapRequest request) {
  const auto id = outbox_.next_id++;
  pending.deadline = now + options_.exchange_timeout;
  outbox_.actions.emplace_back(SendExchange{id, pending.address, std::move(request)});
  pending_.emplace(id, std::move(pending));
}

// Starts a durable write of the bootstrap state. Only one write may be in progress. Until it completes, this member
// answers and acts according to its old state.
void FoundingFsm::persist(PendingPersist pending) {
  WW_ASSERT(!persisting_);
  WW_ASSERT(meta_.state != MemberState::member);
  pending.id = outbox_.next_id++;
  outbox_.actions.emplace_back(Persist{pending.id, pending.meta});
  persisting_ = std::move(pending);
}

// Discards all HELLO responses after this member's bootstrap state has changed on disk. Otherwise a member that has
// just accepted a PREPARE could see an older response in which the coordinator was not prepared yet. It would wrongly
// conclude that the coordinator had aborted the bootstrap.
void FoundingFsm::reset_round(base::Instant now) {
  pending_.clear();
  answers_.clear();
  drives_.clear();
  settling_ = {};
  observed_hash_ = 0;
  is_round_open_ = false;
  poll_.reset();
  next_round_ = now;
}

void FoundingFsm::on_persisted(base::Instant now, std::uint64_t persist_id) {
  WW_ASSERT(persisting_.has_value());
  WW_ASSERT(persisting_->id == persist_id);
  const auto done = std::move(*persisting_);
  persisting_.reset();
  meta_ = done.meta;
  prepared_ = {};
  if (!meta_.founders.empty()) {
    auto set = decode_founder_set(meta_.founders);
    WW_ASSERT(set.has_value());
    prepared_ = std::move(*set);
  }
  reset_round(now);
  switch (meta_.state) {
    case MemberState::fresh:
      // This member has just abandoned a bootstrap attempt. If the configured number of initial members changed during
      // that attempt, the change was deferred, so apply it now.
      (void)follow_given_expect();
      set_status(BootstrapPhase::looking, done.reason);
      if (done.aborts) send_aborts(now, *done.aborts);
      break;
    case MemberState::prepared:
      start_drives(now);
      if (is_coordinator()) {
        report_drives();
      } else {
        set_status(BootstrapPhase::preparing,
                   "promised to found with " + prepared_.founders.front().name + "; waiting for its decision");
      }
      break;
    case MemberState::member:
      if (prepared_.empty()) {
        set_status(BootstrapPhase::joined, "waiting to be added to cluster " + base::to_hex(meta_.cluster_id));
        joined_ = done.members;
        outbox_.actions.emplace_back(Join{meta_.cluster_id, done.members});
      } else {
        set_status(BootstrapPhase::founded, "founded cluster " + base::to_hex(meta_.cluster_id));
        outbox_.actions.emplace_back(Found{meta_.cluster_id, configuration_of(prepared_)});
        start_drives(now);
      }
      break;
    case MemberState::removed:
      WW_ASSERT(false);
  }
  if (done.request_id) answer(*done.request_id, true, {});
  on_tick(now);
}

void FoundingFsm::prepare_own(base::Instant now, FounderSet set) {
  WW_ASSERT(meta_.state == MemberState::fresh);
  WW_ASSERT(set.coordinator() == options_.node_id);
  set.attempt = next_attempt(now);
  PendingPersist pending;
  pending.meta = {MemberState::prepared, {}, set_hash(set), encode(set)};
  persist(std::move(pending));
}

// Durably commits the promised set of initial members, which makes this member a member of the new cluster. The
// coordinator calls this when all initial members have promised. The others call it when they receive COMMIT, or when
// they see a member of that cluster.
void FoundingFsm::commit_own() {
  if (persisting_) return;
  WW_ASSERT(!prepared_.empty());
  WW_ASSERT(prepared_.find(options_.node_id) != nullptr);
  PendingPersist pending;
  pending.meta = {MemberState::member, cluster_id_of(prepared_), set_hash(prepared_), encode(prepared_),
                  founding_time(prepared_)};
  pending.meta.is_rebuilt = pending.meta.is_restored = !options_.origin.empty();
  persist(std::move(pending));
}

void FoundingFsm::drop_preparation(std::string reason) {
  WW_ASSERT(meta_.state == MemberState::prepared);
  WW_ASSERT(!persisting_);
  PendingPersist pending;
  if (is_coordinator()) pending.aborts = prepared_;
  pending.reason = std::move(reason);
  persist(std::move(pending));
}

// Joins an existing cluster that has answered in this round, instead of bootstrapping a new one (bootstrap rule 2). A
// member that has seen two clusters neither joins nor bootstraps. Returns true if the caller must not evaluate this
// round any further.
bool FoundingFsm::maybe_join(const Round& round) {
  if (clusters_seen_.size() > 1) {
    std::string ids;
    for (const auto id : clusters_seen_) ids += (ids.empty() ? "" : " and ") + base::to_hex(id);
    set_status(BootstrapPhase::refused, "two clusters answer under this service, " + ids +
                                            ": stop the members of the wrong one, then restart this member");
    return true;
  }
  if (round.clusters.empty()) {
    if (clusters_seen_.empty()) return false;
    set_status(BootstrapPhase::looking, "cluster " + base::to_hex(*clusters_seen_.begin()) +
                                            " was seen before and does not answer now; waiting for it");
    return true;
  }
  const auto& [cluster_id, witness] = *round.clusters.begin();
  // A member with restored data never joins a cluster, because the cluster's log would be applied on top of the
  // restored store (bootstrap rule 10).
  if (!options_.origin.empty()) {
    set_status(
        BootstrapPhase::refused,
        "this member holds restored data, and " + witness->name + " answers for cluster " + base::to_hex(cluster_id),
        "if the restored data is to replace that cluster, stop all its members. A single broken member needs no "
        "restore: once `whitewater members` shows a ready majority there, start this one with an empty data directory");
    return true;
  }
  if (!witness->token.empty() && !options_.token.empty() && witness->token != options_.token) {
    set_status(BootstrapPhase::refused, witness->name + " belongs to cluster " + base::to_hex(cluster_id) +
                                            " and has another bootstrap token than this member; not joining it");
    return true;
  }
  if (witness->cluster.is_outranked) {
    set_status(BootstrapPhase::looking,
               witness->name + " belongs to cluster " + base::to_hex(cluster_id) +
                   ", which gives way to another cluster of this service; waiting for a member of that one",
               "see that this member reaches the cluster that stays; the log of " + witness->name + " names it");
    return true;
  }
  PendingPersist pending;
  pending.meta = {MemberState::member, cluster_id, 0, {}, witness->cluster.founded_at, witness->cluster.is_rebuilt};
  pending.members = witness->members;
  persist(std::move(pending));
  return true;
}

bool FoundingFsm::has_right_size(const FounderSet& set) const {
  return is_inferring() ? set.founders.size() >= inferred_founders_min : set.founders.size() == options_.expect;
}

bool FoundingFsm::may_drive() const {
  if (persisting_ || !is_coordinator()) return false;
  if (meta_.state == MemberState::member) return true;
  return meta_.state == MemberState::prepared && clusters_seen_.empty() && heard_.empty() && waiting_.empty() &&
         prepared_.token == own_token() && has_right_size(prepared_);
}

void FoundingFsm::start_drives(base::Instant now) {
  drives_.clear();
  if (!is_coordinator()) return;
  for (const auto& founder : prepared_.founders) {
    if (founder.node_id == options_.node_id) continue;
    const base::Backoff backoff(options_.poll_min, options_.poll_max);
    drives_.emplace(founder.node_id, Drive{.backoff = backoff, .retry_at = now, .failure = {}});
  }
}

// Sends PREPARE to an initial member, or COMMIT if this member has already committed the bootstrap. The request goes to
// the advertised address, which Raft will use later. The bootstrap needs every member to accept PREPARE, so it cannot
// complete with a member that is unreachable at that address.
void FoundingFsm::send_drive(base::Instant now, const Founder& founder, Drive& drive) {
  const auto address = base::parse_host_port(founder.advertise);
  WW_ASSERT(address.has_value());
  drive.is_pending = true;
  ++drive.attempts;
  if (meta_.state == MemberState::member) {
    const Commit commit{options_.node_id, founder.node_id, meta_.set_hash, meta_.cluster_id};
    send(now, {.kind = Pending::Kind::commit, .address = *address, .node = founder.node_id, .deadline = {}}, commit);
  } else {
    const Prepare prepare{options_.node_id, founder.node_id, prepared_};
    send(now, {.kind = Pending::Kind::prepare, .address = *address, .node = founder.node_id, .deadline = {}}, prepare);
  }
}

void FoundingFsm::drive_founders(base::Instant now) {
  if (!may_drive()) return;
  for (auto& [id, drive] : drives_) {
    if (drive.is_done || drive.is_pending || drive.retry_at > now) continue;
    const auto* founder = prepared_.find(id);
    WW_ASSERT(founder != nullptr);
    send_drive(now, *founder, drive);
  }
}

void FoundingFsm::send_aborts(base::Instant now, const FounderSet& set) {
  const auto hash = set_hash(set);
  for (const auto& founder : set.founders) {
    const auto address = base::parse_host_port(founder.advertise);
    if (founder.node_id == options_.node_id || !address) continue;
    // ABORT is not retried. A member that misses it sees in this member's next HELLO response that the bootstrap
    // attempt was aborted.
    send(now, {.kind = Pending::Kind::abort, .address = *address, .node = founder.node_id, .deadline = {}},
         Abort{options_.node_id, founder.node_id, hash, set.attempt});
  }
}

void FoundingFsm::on_drive_failed(base::Instant now, const Pending& pending, std::string reason) {
  const auto it = drives_.find(pending.node);
  if (it == drives_.end() || pending.kind == Pending::Kind::abort) return;
  auto& drive = it->second;
  drive.is_pending = false;
  drive.failure = std::move(reason);
  drive.retry_at = now + drive.backoff.take_wait();
  if (pending.kind == Pending::Kind::commit && drive.attempts >= commit_attempts_max) drive.is_done = true;
}

void FoundingFsm::on_ack(base::Instant now, const Pending& pending, const Ack& ack) {
  if (ack.node_id != pending.node) return on_drive_failed(now, pending, "another member answers at its address");
  if (!ack.accepted) {
    on_drive_failed(now, pending, ack.reason);
    // The peer has rejected this member's bootstrap request. If the peer already belongs to a cluster, poll all peers
    // now instead of joining that cluster right away. Another peer may belong to a different cluster, and this member
    // must then join neither.
    if (!ack.cluster_id.is_zero() && is_bootstrapping()) next_round_ = std::min(next_round_, now);
    return;
  }
  const auto it = drives_.find(pending.node);
  if (it == drives_.end() || pending.kind == Pending::Kind::abort) return;
  WW_ASSERT(it->second.is_pending);
  it->second.is_pending = false;
  it->second.is_done = true;
  it->second.failure.clear();
  if (pending.kind == Pending::Kind::commit || meta_.state != MemberState::prepared || !may_drive()) return;
  const bool is_unanimous =
      std::all_of(drives_.begin(), drives_.end(), [](const auto& item) { return item.second.is_done; });
  if (is_unanimous) commit_own();
}

void FoundingFsm::answer(std::uint64_t request_id, bool accepted, std::string reason) {
  Ack ack;
  ack.node_id = options_.node_id;
  ack.accepted = accepted;
  ack.state = meta_.state;
  ack.set_hash = meta_.set_hash;
  ack.cluster_id = meta_.cluster_id;
  ack.reason = std::move(reason);
  outbox_.actions.emplace_back(SendReply{request_id, std::move(ack)});
}

void FoundingFsm::on_request(base::Instant now, std::uint64_t request_id, const BootstrapRequest& request) {
  if (persisting_) {
    answer(request_id, false, options_.name + " is writing its state; ask again");
  } else if (const auto* prepare = std::get_if<Prepare>(&request)) {
    on_prepare(request_id, *prepare);
  } else if (const auto* commit = std::get_if<Commit>(&request)) {
    on_commit(request_id, *commit);
  } else if (const auto* abort = std::get_if<Abort>(&request)) {
    on_abort(request_id, *abort);
  }
  on_tick(now);
}

// Returns the reason why this member must refuse `prepare`, or an empty string if it may give its promise.
std::string FoundingFsm::refusal_of_prepare(const Prepare& prepare) const {
  const auto& set = prepare.set;
  if (prepare.receiver != options_.node_id) return options_.name + " has another node id: its disk was replaced";
  if (!is_bootstrapping()) return options_.name + " is " + std::string(describe(meta_.state)) + " of a cluster already";
  if (!clusters_seen_.empty()) return options_.name + " has seen cluster " + base::to_hex(*clusters_seen_.begin());
  if (!heard_.empty()) return options_.name + " was contacted by " + heard_.begin()->second.who;
  if (!waiting_.empty()) return waiting_;
  // If this member has already agreed to bootstrap with the same initial members, do not check them against its options
  // again. After a restart, the expected member count and the bootstrap token may still be unknown, because they can
  // come from a peers file that is written late.
  const bool is_promised = set_hash(set) == meta_.set_hash;
  if (!is_promised && options_.join_only) return options_.name + " only joins a cluster that exists";
  if (!is_promised && lacks_restore()) return options_.name + " waits for restored data";
  if (!is_promised && set.token != own_token()) return options_.name + " has another bootstrap token, or other data";
  if (!is_promised && !has_right_size(set)) {
    return is_inferring() ? options_.name + " founds with no fewer than " + std::to_string(inferred_founders_min)
                          : options_.name + " expects " + std::to_string(options_.expect) + " founders";
  }
  if (auto reason = refusal_of(set); !reason.empty()) return reason;
  const auto* own = set.find(options_.node_id);
  if (own == nullptr || own->name != options_.name) return options_.name + " is not in this set";
  if (set.coordinator() != prepare.sender) return "only the lowest ordinal coordinates";
  if (prepare.sender == options_.node_id) return "a coordinator does not ask itself";
  if (basis_of(set) != Basis::count) {
    if (auto reason = refusal_of_unseen(set); !reason.empty()) return reason;
  }
  if (meta_.state == MemberState::fresh) return {};
  // This member has already agreed to one coordinator's proposal to bootstrap a cluster. Only a newer proposal from the
  // same coordinator may replace it. Any other coordinator has to wait until the first one aborts.
  if (prepared_.coordinator() != prepare.sender) return options_.name + " promised another set of founders";
  if (set.attempt < prepared_.attempt) return "this is an older attempt than the one promised";
  if (set.attempt == prepared_.attempt && set_hash(set) != meta_.set_hash) return "two sets under one attempt";
  return {};
}

void FoundingFsm::on_prepare(std::uint64_t request_id, const Prepare& prepare) {
  if (auto reason = refusal_of_prepare(prepare); !reason.empty()) return answer(request_id, false, std::move(reason));
  if (meta_.state == MemberState::prepared && prepared_.attempt == prepare.set.attempt) {
    // The coordinator has resent a bootstrap proposal that this member has already stored durably, so just acknowledge
    // it again.
    return answer(request_id, true, {});
  }
  PendingPersist pending;
  pending.meta = {MemberState::prepared, {}, set_hash(prepare.set), encode(prepare.set)};
  pending.request_id = request_id;
  persist(std::move(pending));
}

void FoundingFsm::on_commit(std::uint64_t request_id, const Commit& commit) {
  if (commit.receiver != options_.node_id) {
    return answer(request_id, false, options_.name + " has another node id: its disk was replaced");
  }
  if (meta_.state == MemberState::member && meta_.cluster_id == commit.cluster_id) return answer(request_id, true, {});
  const bool is_promised = meta_.state == MemberState::prepared && meta_.set_hash == commit.set_hash &&
                           cluster_id_of(prepared_) == commit.cluster_id && prepared_.coordinator() == commit.sender;
  if (!is_promised) return answer(request_id, false, options_.name + " did not promise this set of founders");
  commit_own();
  WW_ASSERT(persisting_.has_value());
  persisting_->request_id = request_id;
}

void FoundingFsm::on_abort(std::uint64_t request_id, const Abort& abort) {
  if (abort.receiver != options_.node_id) {
    return answer(request_id, false, options_.name + " has another node id: its disk was replaced");
  }
  if (meta_.state == MemberState::member || meta_.state == MemberState::removed) {
    return answer(request_id, false, options_.name + " belongs to a cluster: a commit cannot be taken back");
  }
  if (meta_.state == MemberState::fresh) return answer(request_id, true, {});
  const bool is_promised = meta_.set_hash == abort.set_hash && prepared_.coordinator() == abort.sender &&
                           abort.attempt >= prepared_.attempt && !is_coordinator();
  if (!is_promised) return answer(request_id, false, options_.name + " promised another set or a newer attempt");
  drop_preparation("the coordinator took its set of founders back");
  WW_ASSERT(persisting_.has_value());
  persisting_->request_id = request_id;
}

}  // namespace whitewater::founding
