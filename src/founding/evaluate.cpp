#include <algorithm>

#include "base/assert.hpp"
#include "founding/founding_fsm.hpp"
#include "founding/rivals.hpp"

// This file decides what to do after a complete round of HELLO requests (bootstrap rules 2 to 6). The decision depends
// on the answers and on this member's durable state.
namespace whitewater::founding {

namespace {

std::string describe_expect(std::uint32_t expect) {
  return expect == 0 ? " is not told how many founders there are" : " expects " + std::to_string(expect) + " founders";
}

std::string describe_origin(const std::string& origin) {
  return origin.empty() ? "no restored data" : "the restored data " + origin;
}

}  // namespace

FoundingFsm::Round FoundingFsm::gather_round() const {
  Round round;
  for (const auto& [address, answer] : answers_) {
    if (!answer.info || answer.info->node_id == options_.node_id || answer.info->node_id.is_zero()) continue;
    round.infos.emplace(answer.info->node_id, *answer.info);
  }
  for (const auto& [id, info] : round.infos) {
    if (!info.cluster_id.is_zero() && info.members.empty()) {
      round.waiting = info.name + " waits to be added to cluster " + base::to_hex(info.cluster_id) +
                      ", no member of which answers here; nothing is founded while that is so";
    } else if (!info.cluster_id.is_zero()) {
      // Keep one member's HELLO response for each existing cluster. Prefer a response which says that the cluster must
      // give way to another one (`is_outranked`), because not all of its members may know that yet.
      const PeerInfo*& witness = round.clusters[info.cluster_id];
      if (witness == nullptr || info.cluster.is_outranked) witness = &info;
    } else if (!origin_in(info.token, options_.token)) {
      round.mismatch = info.name +
                       " has another bootstrap token than this member: it belongs to another release, or was " +
                       "configured by another one";
    } else if (info.expect != options_.expect) {
      round.mismatch = info.name + describe_expect(info.expect) + " and this member" +
                       describe_expect(options_.expect) +
                       ": give every member the same number (WHITEWATER_BOOTSTRAP_EXPECT)";
      round.may_mismatch_pass = options_.expect != given_expect_;
    }
  }
  if (meta_.state == MemberState::fresh) leave_out_replaced(round);
  gather_ordinals(round);
  return round;
}

// Records a mismatch in `round` if a peer holds different restored data than this member (bootstrap rule 10). A peer
// without restored data is ignored unless it is an initial member, because it simply joins after the bootstrap.
void FoundingFsm::compare_origins(Round& round, const FounderSet& founders) const {
  for (const auto& [id, info] : round.infos) {
    const auto origin = origin_in(info.token, options_.token);
    if (!info.cluster_id.is_zero() || !origin || *origin == options_.origin) continue;
    if (origin->empty() && founders.find(id) == nullptr) continue;
    round.mismatch = info.name + " holds " + describe_origin(*origin) + ", and this member " +
                     describe_origin(options_.origin) +
                     ": restore every founder from the same backup, with the same flags";
    round.may_mismatch_pass = options_.awaits_restore;
  }
}

// Removes superseded clusters from `round.clusters`, because a new member that sees two clusters joins neither. A
// cluster is superseded if:
// - it has only one member, and another cluster has several members and a leader (see is_stray()),
// - it reports that it has stopped serving clients in favour of another cluster (`is_outranked`), or
// - another cluster was created more recently by a restore or by force-new-cluster.
void FoundingFsm::leave_out_replaced(Round& round) const {
  for (const auto& [id, witness] : round.clusters) {
    const auto replaces_it = [&](const auto& item) {
      const PeerInfo& other = item.second;
      if (other.token != options_.token || other.members.empty() || other.cluster_id == id) return false;
      const auto others_witness = round.clusters.find(other.cluster_id);
      const bool stays = others_witness != round.clusters.end() && !others_witness->second->cluster.is_outranked;
      return is_stray(facts_of(*witness), facts_of(other)) || (witness->cluster.is_outranked && stays);
    };
    if (std::ranges::any_of(round.infos, replaces_it)) round.given_up.insert(id);
  }
  std::erase_if(round.clusters, [&](const auto& cluster) { return round.given_up.contains(cluster.first); });
  const PeerInfo* newest = nullptr;
  for (const auto& [id, witness] : round.clusters) {
    if (!witness->cluster.is_rebuilt || witness->token != options_.token) continue;
    if (newest == nullptr || witness->cluster.founded_at > newest->cluster.founded_at) newest = witness;
  }
  if (newest != nullptr) round.clusters = {{newest->cluster_id, newest}};
}

void FoundingFsm::remember_clusters(const Round& round) {
  // `clusters_seen_` lists the existing clusters that this member has seen, and blocks it from bootstrapping or joining
  // a different one. A restore or force-new-cluster is meant to replace those clusters. So forget them if this member
  // holds restored data, or if the only answering cluster is such a replacement.
  const bool sees_rebuilt = round.clusters.size() == 1 && round.clusters.begin()->second->cluster.is_rebuilt;
  if (!options_.origin.empty() || sees_rebuilt) clusters_seen_.clear();
  for (const base::ClusterId id : round.given_up) clusters_seen_.erase(id);
  // A cluster without data dissolves when it discovers another cluster, so it may never answer again. If any cluster
  // answers now, forget the silent clusters without data, which would keep this member from joining. This cannot enable
  // a second bootstrap, because the answering cluster is added to `clusters_seen_` below.
  if (!round.clusters.empty()) {
    std::erase_if(clusters_seen_, [this](base::ClusterId id) { return !clusters_with_data_.contains(id); });
  }
  for (const auto& [id, witness] : round.clusters) clusters_seen_.insert(id);
  for (const auto& [id, info] : round.infos) {
    const bool may_hold_data = info.cluster.has_data || !info.cluster.is_stated;
    if (may_hold_data && round.clusters.contains(info.cluster_id)) clusters_with_data_.insert(info.cluster_id);
  }
}

// Groups the peers' answers by the ordinal in their names, and records conflicting names in `round.conflict`. A name
// without an ordinal counts as a conflict only if that peer could be an initial member.
void FoundingFsm::gather_ordinals(Round& round) const {
  std::set<std::string_view> names;
  for (const auto& [id, info] : round.infos) {
    const auto ordinal = discovery::ordinal_of(info.name);
    if (ordinal_ && !ordinal && !book_.is_list) continue;
    const bool is_of_this_set =
        ordinal && ordinal_ && discovery::stem_of(info.name) == discovery::stem_of(options_.name);
    if (ordinal && ordinal_ && !is_of_this_set && !book_.is_list) {
      round.conflict = info.name + " and this member, " + options_.name + ", have names of two different sets";
      round.conflict_step =
          "if they are to found one cluster, name them all by --peers (WHITEWATER_PEERS), the same list "
          "on every member; else give each set a service of its own";
    }
    if (info.name == options_.name) {
      round.conflict = "another member (node " + base::to_hex(id) + ") runs under this member's name, " + options_.name;
    }
    if (!names.insert(info.name).second) round.conflict = "two members answer under the name " + info.name;
    if (is_of_this_set) round.ordinals[*ordinal].push_back(&info);
  }
}

// Returns a text that explains to the operator why the member called `name` did not respond to the latest HELLO
// requests.
std::string FoundingFsm::describe_silence(const std::string& name) const {
  std::string why = book_.absence;
  for (const auto& [address, target] : book_.targets()) {
    if (target != name) continue;
    const auto it = answers_.find(address);
    if (it != answers_.end() && it->second.info) {
      why = "at " + describe(address) + " answers " + it->second.info->name;
    } else {
      why = it != answers_.end() && !it->second.failure.empty() ? it->second.failure : "not asked yet";
    }
  }
  return why;
}

// Returns this member and all answering peers whose names differ from its name only in the ordinal, sorted by ordinal.
FounderSet FoundingFsm::observed_set(const Round& round) const {
  FounderSet set;
  set.token = own_token();
  if (ordinal_) set.founders.push_back({options_.name, options_.node_id, options_.advertise});
  for (const auto& [ordinal, infos] : round.ordinals) {
    for (const auto* info : infos) set.founders.push_back({info->name, info->node_id, info->advertise});
  }
  std::sort(set.founders.begin(), set.founders.end(), [](const Founder& a, const Founder& b) {
    return std::pair(discovery::ordinal_of(a.name), a.node_id) < std::pair(discovery::ordinal_of(b.name), b.node_id);
  });
  return set;
}

bool FoundingFsm::has_settled(base::Instant now, FounderSet observed, Basis basis) {
  const bool is_same = !settling_.empty() && settling_basis_ == basis && has_same_members(settling_, observed);
  settling_ = std::move(observed);
  settling_basis_ = basis;
  if (!is_same) {
    settling_since_ = now;
    settling_rounds_ = 1;
    return false;
  }
  ++settling_rounds_;
  if (basis == Basis::seen && settling_rounds_ < inferred_rounds_min) return false;
  return round_started_ >= settling_since_ + settle_time();
}

base::Duration FoundingFsm::settle_time() const {
  return settling_basis_ == Basis::seen ? options_.infer_settle : options_.settle;
}

std::string FoundingFsm::describe_settle_time() const {
  return std::to_string(std::chrono::duration_cast<std::chrono::seconds>(settle_time()).count()) + " s";
}

void FoundingFsm::evaluate(base::Instant now) {
  auto round = gather_round();
  auto proposal = propose(round);
  compare_origins(round, proposal.set);
  std::string picture = proposal.obstacle + round.conflict + round.mismatch;
  for (const auto& [id, info] : round.infos) picture += describe(info);
  if (picture != last_picture_) poll_.reset();
  last_picture_ = std::move(picture);
  next_round_ = now + poll_.take_wait();
  remember_clusters(round);
  waiting_ = round.waiting;
  forget_heard(now, round);
  // The bootstrap starts only after the list of initial members has been stable for settle_time(). Restart that timer
  // if a member is missing or if member names conflict.
  if (!proposal.obstacle.empty() || !round.conflict.empty()) settling_ = {};
  const bool is_told = is_inferring() || (proposal.obstacle.empty() && proposal.basis != Basis::count);
  observed_hash_ = is_told && meta_.state == MemberState::fresh ? member_hash(proposal.set) : 0;
  if (meta_.state == MemberState::fresh) {
    evaluate_fresh(now, round, std::move(proposal));
  } else if (is_coordinator()) {
    evaluate_coordinator(now, round, std::move(proposal));
  } else {
    evaluate_follower(now, round, std::move(proposal));
  }
  // The bootstrap starts only after the list of initial members has been stable for settle_time(). Schedule the next
  // poll of the peers for the end of that period, unless the backoff ends earlier.
  const auto settled_at = settling_since_ + settle_time();
  if (!settling_.empty() && round_started_ < settled_at)
    next_round_ = std::min(next_round_, std::max(now + base::milliseconds(1), settled_at));
}

void FoundingFsm::evaluate_fresh(base::Instant now, const Round& round, Proposal proposal) {
  if (maybe_join(round)) return;
  if (!heard_.empty()) {
    settling_ = {};
    return set_status(BootstrapPhase::looking, describe_heard());
  }
  if (!waiting_.empty()) {
    settling_ = {};
    return set_status(BootstrapPhase::looking, waiting_);
  }
  if (options_.join_only) {
    return set_status(BootstrapPhase::looking,
                      "this member only joins a cluster that exists, and no member of one answers",
                      "start a member that has its data. Only for a new, empty cluster leave out --join-only, or give "
                      "`etcd` --initial-cluster-state=new");
  }
  if (lacks_restore()) {
    return set_status(BootstrapPhase::looking,
                      "this member waits for restored data, and no member of a cluster answers",
                      "start a member that has its data. If all data is lost, run `whitewater snapshot restore "
                      "--into-members`; with the chart follow docs/runbooks/restore.md, and read the logs of the pods "
                      "of its backup and its restore. Only for a new, empty cluster run `whitewater start-empty`");
  }
  if (book_.is_list && book_.discovered.empty() && is_inferring()) {
    return set_status(BootstrapPhase::looking, "the list of founders is not known yet (" + book_.absence + ")",
                      book_.next_step);
  }
  if (!round.mismatch.empty()) {
    settling_ = {};
    return set_status(round.may_mismatch_pass ? BootstrapPhase::looking : BootstrapPhase::refused, round.mismatch);
  }
  if (!round.conflict.empty()) return set_status(BootstrapPhase::refused, round.conflict, round.conflict_step);
  if (is_inferring()) return evaluate_inferred(now, round, std::move(proposal));
  if (options_.expect == 1) return evaluate_single(now);
  evaluate_counted(now, round, std::move(proposal));
}

void FoundingFsm::evaluate_counted(base::Instant now, const Round& round, Proposal proposal) {
  if (!proposal.obstacle.empty()) {
    return set_status(proposal.is_for_person ? BootstrapPhase::refused : BootstrapPhase::looking, proposal.obstacle,
                      proposal.next_step);
  }
  auto& set = proposal.set;
  if (auto reason = refusal_of(set); !reason.empty()) return set_status(BootstrapPhase::refused, reason);
  if (proposal.basis != Basis::count) {
    if (auto disagreement = describe_disagreement(round, set); !disagreement.empty()) {
      settling_ = {};
      return set_status(BootstrapPhase::looking, disagreement);
    }
  }
  const auto count = std::to_string(options_.expect);
  const auto coordinator = set.founders.front();
  if (!has_settled(now, set, proposal.basis)) {
    return set_status(
        BootstrapPhase::settling,
        "all " + count + " founders answer; " +
            (proposal.basis != Basis::seen ? "asking once more before founding"
                                           : "founding once no other peer was seen for " + describe_settle_time() +
                                                 ", because their names do not begin at 0"));
  }
  if (coordinator.node_id == options_.node_id) return prepare_own(now, std::move(set));
  report_coordinator(round, coordinator, "all " + count + " founders", {});
}

// Decides whether to bootstrap a cluster of one. A single round of HELLO requests is enough, because no other member
// has to agree. However, the operator must have requested a cluster of one. Every known peer must also answer, because
// a silent peer may belong to a cluster.
void FoundingFsm::evaluate_single(base::Instant now) {
  if (!options_.single) {
    return set_status(BootstrapPhase::refused,
                      "one founder makes a cluster of one, whose data has no second copy: " +
                          std::string("set --bootstrap-single if you want that, or --bootstrap-expect 3"));
  }
  if (book_.is_list && book_.states_one) {
    const Proposal listed = propose_listed();
    if (listed.set.find(options_.node_id) == nullptr) {
      return set_status(BootstrapPhase::looking, listed.obstacle, listed.next_step);
    }
  }
  // In a StatefulSet, only the pod with the first ordinal may bootstrap a cluster of one. This rule does not apply if
  // the operator has configured a static list of peers.
  if (!book_.is_list && ordinal_.value_or(first_ordinal()) != first_ordinal()) {
    const auto first = std::string(discovery::stem_of(options_.name)) + "-" + std::to_string(first_ordinal());
    return set_status(BootstrapPhase::looking,
                      options_.name + " is not the single founder, " + first + "; waiting for its cluster, to join it",
                      "if there is no " + first + " because the names begin at " + std::to_string(*ordinal_) +
                          ", say so: --bootstrap-first " + std::to_string(*ordinal_));
  }
  for (const auto& [address, answer] : answers_) {
    if (answer.info || answer.is_self) continue;
    return set_status(BootstrapPhase::looking, describe(address) + " is known and does not answer (" + answer.failure +
                                                   "); it may belong to a cluster, so nothing is founded");
  }
  if (replicas_ == 0 && now - started_ < options_.replicas_wait) {
    return set_status(BootstrapPhase::looking, "asking how many members the StatefulSet wants: with more than one, " +
                                                   options_.name + " founds nothing alone");
  }
  FounderSet set;
  set.token = own_token();
  set.attempt = next_attempt(now);
  set.founders.push_back({options_.name, options_.node_id, options_.advertise});
  WW_ASSERT(refusal_of(set).empty());
  prepared_ = std::move(set);
  commit_own();
}

// Evaluates a round of HELLO answers on a coordinator that has prepared a set of initial members but has not committed
// it. No other member can have committed the set, because the coordinator always commits first.
void FoundingFsm::evaluate_coordinator(base::Instant now, const Round& round, Proposal proposal) {
  // If the cluster that this member is about to bootstrap already runs, this member must have committed the bootstrap
  // before. It has forgotten that because its disk was restored from an older copy, so commit again.
  if (round.clusters.contains(cluster_id_of(prepared_))) return commit_own();
  if (maybe_join(round)) return;
  if (options_.join_only) return drop_preparation("this member only joins a cluster that exists");
  if (prepared_.token != own_token() || !has_right_size(prepared_)) {
    return drop_preparation("the expected number of founders or the token was changed since the set was prepared");
  }
  // Check whether the initial members that this member proposed in PREPARE are still right, because members may have
  // appeared or permanently left since then.
  if (proposal.obstacle.empty() && round.conflict.empty()) {
    // Compare the current initial members with those that were proposed in PREPARE. set_hash() includes their
    // addresses, because PREPARE cannot reach a member that has moved.
    const bool is_changed = set_hash(proposal.set) != meta_.set_hash;
    if (has_settled(now, std::move(proposal.set), proposal.basis) && is_changed) {
      return drop_preparation("the founders are not those of the prepared set any more, or not at its addresses");
    }
  }
  // If member names have no ordinals, every known peer counts as an initial member. With more peers than expected, the
  // coordinator cannot choose the initial members, so it cannot recheck its earlier choice. The bootstrap may be stuck,
  // so report the problem with advice for the operator.
  if (!ordinal_ && proposal.basis == Basis::seen && !proposal.next_step.empty()) {
    return set_status(BootstrapPhase::preparing, "waiting for the founders' promises; " + proposal.obstacle,
                      proposal.next_step);
  }
  if (heard_.empty() && waiting_.empty()) return report_drives();
  set_status(BootstrapPhase::preparing, heard_.empty() ? waiting_ : describe_heard());
}

void FoundingFsm::evaluate_follower(base::Instant now, const Round& round, Proposal proposal) {
  const auto cluster = cluster_id_of(prepared_);
  if (round.clusters.contains(cluster)) return commit_own();
  const auto& coordinator = prepared_.founders.front();
  if (const auto it = round.infos.find(coordinator.node_id); it != round.infos.end()) {
    // The bootstrap's coordinator is reachable and has not committed. It always commits first, so no other member has
    // committed either. This member can therefore safely abort if the coordinator has dropped its proposal.
    const bool is_bound = it->second.state == MemberState::prepared && it->second.set_hash == meta_.set_hash;
    if (!is_bound) return drop_preparation("the coordinator took its set of founders back");
    return set_status(BootstrapPhase::preparing,
                      "promised to found with " + coordinator.name + "; waiting for its decision");
  }
  const bool is_complete = proposal.obstacle.empty() && round.conflict.empty() && has_right_size(prepared_);
  if (is_complete) {
    // All initial members respond and none has committed the bootstrap, but the coordinator now has a new node id. It
    // has therefore lost its disk and will never commit. Abandon this bootstrap attempt once a later round of HELLO
    // requests confirms that.
    if (has_settled(now, std::move(proposal.set), proposal.basis))
      return drop_preparation("the coordinator's disk is gone and nobody is a member");
    return set_status(BootstrapPhase::preparing, "the coordinator answers with another disk; asking once more");
  }
  if (proposal.next_step.empty() && proposal.basis == Basis::seen && !ordinal_) {
    proposal.next_step =
        "start the missing members with their data. If one of them is gone for good, check that no member "
        "shows a ready majority (`whitewater members`). Only then empty the data directories of those that wait like this one: they hold no keys yet";
  }
  set_status(BootstrapPhase::preparing,
             "promised to found with " + coordinator.name + ", which does not answer; " +
                 (proposal.obstacle.empty() ? "waiting for its decision" : proposal.obstacle),
             proposal.next_step);
}

}  // namespace whitewater::founding
