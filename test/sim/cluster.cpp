#include "sim/cluster.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/lease_trial.hpp"
#include "sim/revision_check.hpp"

namespace whitewater::sim {
namespace {

constexpr base::Duration stopped_after = base::seconds(5);

}  // namespace

SimCluster::SimCluster(const SimOptions& options, Trace trace)
    : options_(options),
      rng_(options.seed),
      checker_(member_count(options), hash_),
      network_(options_, scheduler_, base::Rng(rng_.next()),
               [this](std::size_t to, core::Message message) {
                 if (bootstrap_ && (members_[to]->incarnation() == 0 || members_[to]->is_lost())) {
                   return bootstrap_->on_refused(to, message.from.value - 1);
                 }
                 members_[to]->receive(std::move(message));
               }),
      promise_(checker_, members_, scheduler_),
      world_{options_,
             scheduler_,
             network_,
             checker_,
             hash_,
             std::move(trace),
             [this](std::size_t member) { nemesis_.crash(member); },
             [this](std::size_t from, std::size_t to) { transfers_.want(from, to); },
             [this](std::size_t member) {
               transfers_.on_store_gone(member);
               watchers_.on_process_gone(member);
             },
             [this](std::size_t to, const Hello& hello) { members_[to]->hear(hello); },
             [this](std::size_t to, std::size_t from) { members_[to]->on_introduced(from); },
             [this](std::size_t to, std::size_t from, const Telling& telling) { members_[to]->on_told(from, telling); },
             [this](std::size_t member) { nemesis_.on_up(member); },
             [this](std::size_t member) { nemesis_.end_removed(member); },
             [this](std::size_t member) { return base::RunId(members_[member]->incarnation()); },
             [this](std::size_t member) { return members_[member]->is_up(); },
             [this] { return members_.size(); },
             [this](std::size_t member) { return members_beside(member); },
             [this](std::size_t member) { return members_[member]->gate().closure(); },
             [this](std::size_t to, std::size_t from, const std::string& question, ReplyTo reply_to) {
               members_[to]->on_question(from, question, std::move(reply_to));
             },
             [this](std::size_t member) { return members_[member]->is_up() || members_[member]->is_mending_log(); },
             [this](std::size_t member) { nemesis_.rejoin(member); },
             [this](std::size_t member) { return may_be_counted(member); },
             promise_,
             options.is_left_alone == 0},
      nemesis_(world_, members_, base::Rng(rng_.next())),
      transfers_(world_, members_, base::Rng(rng_.next())),
      lease_holders_(world_, members_, base::Rng(options.seed ^ 0x6c6561736573ULL)),
      administrator_(world_, members_, base::Rng(options.seed ^ 0x616363657373ULL)),
      watchers_(world_, members_, base::Rng(~options.seed), options.watchers),
      majority_trial_(world_, members_, nemesis_, liveness_limit(), [this] { return describe_members(); }) {
  for (std::size_t i = 0; i < member_count(options_); ++i) {
    members_.push_back(std::make_unique<SimMember>(world_, i, base::Rng(rng_.next())));
  }
  for (std::uint32_t i = 0; i < options_.clients; ++i) {
    clients_.push_back(
        std::make_unique<SimClient>(world_, members_, i + 1, base::Rng(rng_.next()), next_value_, history_));
  }
}

void SimCluster::found() {
  if (options_.bootstrap != 0) {
    bootstrap_ = std::make_unique<BootstrapPhase>(world_, members_, base::Rng(rng_.next()));
    bootstrap_->start();
    for (std::size_t i = options_.members; i < place_count(options_); ++i) members_[i]->start();
    return;
  }
  core::Configuration configuration;
  for (std::size_t i = 0; i < options_.members; ++i) {
    configuration.voters.push_back({SimMember::id_of(i), SimMember::address_of(i)});
  }
  for (std::size_t i = 0; i < place_count(options_); ++i) {
    if (i < options_.members) {
      members_[i]->found(configuration);
    } else {
      members_[i]->join_later();
    }
  }
  for (std::size_t i = 0; i < place_count(options_); ++i) members_[i]->start();
}

void SimCluster::run_faults() {
  nemesis_.start();
  for (const auto& client : clients_) client->start();
  lease_holders_.start();
  administrator_.start();
  watchers_.start();
  const base::Duration end = base::milliseconds(options_.duration_ms);
  while (scheduler_.run_one(end)) {
  }
}

base::Duration SimCluster::liveness_limit() const {
  // Some elections may fail by split votes, a client may wait for its time-out before it asks again, and a long log
  // goes entry by entry through the smallest window.
  constexpr std::uint64_t elections_max = 30;
  constexpr base::Duration bootstrap_limit = base::seconds(30);
  return base::milliseconds(elections_max * options_.election_timeout_ms +
                            4 * (options_.client_timeout_ms + options_.request_timeout_ms)) +
         base::seconds(20) + (options_.bootstrap != 0 ? bootstrap_limit : base::Duration(0));
}

void SimCluster::run_until(base::Duration limit, const std::function<bool()>& done, std::string_view awaited) {
  const base::Duration end = scheduler_.now() + limit;
  base::Duration next_look = scheduler_.now();
  while (!done()) {
    if ((has_damage(options_) || options_.disk_return_interval_ms != 0) &&
        scheduler_.now() >= next_look + stopped_after) {
      next_look = scheduler_.now();
      promise_.end_if_rightly_stopped();
    }
    if (scheduler_.run_one(end)) continue;
    throw Failure(ExitClass::liveness, fmt::format("{} ms after everything was healed still waiting until {}\n{}",
                                                   limit / base::milliseconds(1), awaited, describe_members()));
  }
}

void SimCluster::run_until_live() {
  nemesis_.heal();
  administrator_.stop();
  if (bootstrap_) bootstrap_->heal();
  if (options_.minority_trial != 0 && !bootstrap_) {
    majority_trial_.serve_beside_minority();
    if (!world_.mends_stores) majority_trial_.keep_last_whole_store();
  }
  world_.mends_stores = true;
  for (const auto& client : clients_) client->heal();
  if (bootstrap_) {
    run_until(liveness_limit(), [&] { return bootstrap_->is_formed(); }, "everybody belongs to the cluster");
  }
  run_until(
      liveness_limit(),
      [&] {
        return std::all_of(clients_.begin(), clients_.end(),
                           [](const auto& client) { return client->stats().writes_after_heal > 0; });
      },
      "every client has written");
  for (const auto& client : clients_) client->stop();
  run_until(
      liveness_limit(),
      [&] {
        return std::all_of(clients_.begin(), clients_.end(), [](const auto& client) { return client->is_idle(); });
      },
      "every client has its answer");
  lease_holders_.stop();
  LeaseTrial(world_, members_, [this] {
    run_until_converged();
    return *nemesis_.leader();
  }).run();
  run_until(
      liveness_limit(), [&] { return lease_holders_.are_all_gone(current_members()); },
      "leases that nobody renews have ended");
}

std::vector<core::NodeId> SimCluster::members_beside(std::size_t position) const {
  std::vector<core::NodeId> others;
  for (std::size_t i = 0; i < members_.size(); ++i) {
    const bool has_begun = members_[i]->incarnation() != 0;
    if (i != position && has_begun && !members_[i]->is_lost()) others.push_back(SimMember::id_of(i));
  }
  return others;
}

bool SimCluster::may_be_counted(std::size_t position) const {
  for (std::size_t i = 0; i < members_.size(); ++i) {
    if (i != position && members_[i]->is_up() && !checker_.has_met(i, position)) return true;
  }
  return false;
}

std::vector<std::size_t> SimCluster::current_members() const {
  const auto leader = nemesis_.leader();
  std::vector<std::size_t> positions;
  if (!leader) return positions;
  for (const core::Member& member : members_[*leader]->replica().node().configuration().members()) {
    const std::size_t position = member.id.value - 1;
    if (!members_[position]->is_lost() || nemesis_.is_replaced(position)) positions.push_back(position);
  }
  return positions;
}

bool SimCluster::is_converged() const {
  const core::Index committed(checker_.committed().size());
  bool has_leader = false;
  for (const std::size_t position : current_members()) {
    if (!members_[position]->is_up() || !members_[position]->is_whole()) return false;
    const replica::Replica& replica = members_[position]->replica();
    if (replica.store().applied_index() != committed || replica.node().log().last_index() != committed) return false;
    if (replica.node().configuration().is_joint()) return false;
    if (members_[position]->gate().closure().is_closed == checker_.closed_since().is_zero()) return false;
    has_leader = has_leader || (replica.is_leader() && replica.node().has_committed_in_term());
  }
  // A wrong value that a compaction has removed in time does no harm.
  return has_leader && std::ranges::all_of(current_members(), [&](std::size_t position) {
           return !members_[position]->is_edited() || promise_.is_right(members_[position]->replica().store());
         });
}

void SimCluster::run_until_converged() {
  run_until(liveness_limit(), [&] { return is_converged(); }, "all members have applied the same log");
  check_final_content();
}

void SimCluster::check_final_content() const {
  const auto content = final_content(checker_.committed());
  const std::vector<std::size_t> positions = current_members();
  const std::size_t first = positions.front();
  for (const std::size_t i : positions) {
    const kv::Store& store = members_[i]->replica().store();
    store.check_invariants();
    const auto hash = store.hash();
    require(hash == members_[first]->replica().store().hash(),
            [&] { return fmt::format("members {} and {} differ at the end (S58)", first + 1, i + 1); });
    kv::RangeRequest everything;
    everything.key = std::string(1, '\0');
    everything.range_end = std::string(1, '\0');
    const auto result = store.range(everything);
    const auto* found = std::get_if<kv::RangeResponse>(&result);
    require(found != nullptr && found->kvs.size() == content.size(),
            [&] { return fmt::format("member {} holds another number of keys than the committed log makes", i + 1); });
    for (std::size_t k = 0; k < content.size(); ++k) {
      require(found->kvs[k].key == content[k].first && value_of_text(found->kvs[k].value) == content[k].second, [&] {
        return fmt::format("member {} holds {} with another value than the committed log makes", i + 1,
                           content[k].first);
      });
    }
  }
}

void SimCluster::check_history(SimResult& result) {
  result.operations = history_.size();
  check_revisions(checker_.committed(), history_);
  std::vector<Operation> operations;
  for (const ClientRecord& record : history_) {
    if (!record.asked) operations.push_back(record.operation);
  }
  const LinearizabilityResult checked = check_linearizability(operations);
  result.is_undecided = checked.verdict == Verdict::undecided;
  require(checked.verdict != Verdict::violation, [&] {
    return fmt::format("the history of key {} is not linearizable\n{}", checked.key, checked.explanation);
  });
}

void SimCluster::check_watches(SimResult& result) {
  const kv::Revision last = members_[current_members().front()]->replica().store().current_revision();
  watchers_.keep_to(current_members());
  run_until(liveness_limit(), [&] { return watchers_.have_seen(last); }, "every watch has seen the last revision");
  watchers_.check(checker_.committed());
  result.watched = watchers_.events();
}

std::string SimCluster::describe_members() const {
  std::string text;
  for (std::size_t i = 0; i < members_.size(); ++i) {
    text += fmt::format("  member {}: {}\n", i + 1, members_[i]->describe());
  }
  return text;
}

void SimCluster::heal_and_converge() {
  run_until_live();
  run_until_converged();
  if (options_.volume_trial != 0) {
    majority_trial_.read_on_full_volumes();
    run_until_converged();
  }
  if (options_.narrow_trial != 0) {
    majority_trial_.serve_beside_narrow_leader();
    run_until_converged();
  }
  nemesis_.crash_all();
  run_until_converged();
}

SimResult SimCluster::run() {
  SimResult result;
  try {
    found();
    try {
      run_faults();
      heal_and_converge();
      check_watches(result);
    } catch (const Promise::Stopped&) {
      result.is_stopped = true;
    } catch (const kv::StoreDamage&) {
      // A member that has become the only one ends with its damage.
      if (!promise_.is_a_member_alone()) throw;
      result.is_stopped = true;
    }
    for (const auto& client : clients_) client->give_up();
    check_history(result);
  } catch (const Failure& failure) {
    result.kind = failure.kind();
    result.message = failure.what();
  }
  result.hash = hash_.value();
  result.events = scheduler_.events();
  result.simulated_ms = static_cast<std::uint64_t>(scheduler_.now() / base::milliseconds(1));
  result.committed = checker_.committed().size();
  result.elections = checker_.elections();
  result.faults = nemesis_.faults();
  result.snapshots = transfers_.installed();
  result.lost = nemesis_.lost();
  result.damages = nemesis_.damages();
  result.repairs = promise_.repairs();
  result.configurations = static_cast<std::uint64_t>(
      std::count_if(checker_.committed().begin(), checker_.committed().end(),
                    [](const core::Entry& entry) { return entry.type == core::EntryType::configuration; }));
  result.hashes_compared = checker_.hashes_compared();
  for (const auto& client : clients_) {
    result.clients.answered += client->stats().answered;
    result.clients.unknown += client->stats().unknown;
    result.clients.refused += client->stats().refused;
    result.clients.denied += client->stats().denied;
    result.clients.over_quota += client->stats().over_quota;
    result.clients.retries += client->stats().retries;
    result.clients.writes_after_heal += client->stats().writes_after_heal;
  }
  return result;
}

std::string describe(const SimResult& r) {
  return fmt::format(
      "hash={:016x} events={} simulated_ms={} committed={} elections={} faults={} snapshots={} lost={} "
      "damages={} repairs={} configurations={} "
      "answered={} unknown={} refused={} denied={} over_quota={} "
      "retries={} operations={} watched={} hashes_compared={}{}{}",
      r.hash, r.events, r.simulated_ms, r.committed, r.elections, r.faults, r.snapshots, r.lost, r.damages, r.repairs,
      r.configurations, r.clients.answered, r.clients.unknown, r.clients.refused, r.clients.denied,
      r.clients.over_quota, r.clients.retries, r.operations, r.watched, r.hashes_compared,
      r.is_undecided ? " undecided" : "", r.is_stopped ? " stopped" : "");
}

SimResult run_seed(const SimOptions& options, Trace trace) { return SimCluster(options, std::move(trace)).run(); }

}  // namespace whitewater::sim
