#include "cluster/roll_call_fsm.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "base/assert.hpp"
#include "founding/rivals.hpp"

namespace whitewater::cluster {

using founding::Contender;
using founding::MemberState;
using founding::PeerInfo;

namespace {

// The interval at which this member polls its peers with HELLO requests while something is wrong. It applies while this
// member is not in the Raft configuration, another member is unreachable, there is no leader, or some peers belong to a
// different cluster.
constexpr base::Duration ask_interval = base::seconds(1);
// The interval between HELLO requests in a healthy cluster. It needs no jitter, because only a few messages are sent.
constexpr base::Duration ask_interval_calm = base::seconds(10);
constexpr base::Duration answered_keep = base::seconds(60);
constexpr base::Duration other_cluster_keep = 6 * ask_interval_calm;
constexpr std::size_t clusters_max = 8;  // The maximum number of other clusters that this member remembers.

std::string_view domain_of(std::string_view host) {
  const auto dot = host.find('.');
  return dot == std::string_view::npos ? std::string_view() : host.substr(dot + 1);
}

// Merges one member's report about a cluster into the facts collected so far. A flag such as `has_data` stays set once
// any report has set it. Some members do not know the cluster's bootstrap time, so the first non-zero time is kept.
void merge(founding::ClusterFacts& into, const founding::ClusterFacts& from) {
  if (!from.is_stated) return;
  into.is_stated = true;
  into.has_data = into.has_data || from.has_data;
  into.is_rebuilt = into.is_rebuilt || from.is_rebuilt;
  into.revision_bits = std::max(into.revision_bits, from.revision_bits);
  if (into.founded_at == 0) into.founded_at = from.founded_at;
}

}  // namespace

RollCallFsm::RollCallFsm(RollCallOptions options, PeerInfo self, std::vector<core::Member> first_members,
                         founding::BootstrapStatus status, base::Instant now, founding::PeerBook& book,
                         founding::BootstrapOutbox& outbox)
    : options_(options),
      self_(std::move(self)),
      first_members_(std::move(first_members)),
      status_(std::move(status)),
      book_(book),
      outbox_(outbox),
      witnessed_(options.has_founded ? std::vector<core::Member>() : first_members_),
      begun_(now),
      configured_heard_at_(now) {
  WW_ASSERT(self_.state == MemberState::member);
  WW_ASSERT(!self_.cluster_id.is_zero());
}

PeerInfo RollCallFsm::own_info() const {
  PeerInfo info = self_;
  info.term = view_.term;
  info.commit = view_.commit;
  info.cluster = own_facts();
  info.cluster.is_outranked = status_.is_outranked;
  info.members = view_.members;
  // `view_.members` can be empty, for example with a damaged store. The cluster's initial members are a valid
  // substitute only until an entry after index 1 is committed. After that, a newer member might not find itself in the
  // list, and conclude that it was removed.
  const bool is_at_first_entry = view_.commit <= base::Index(1);
  if (info.members.empty() && options_.has_founded && is_at_first_entry) info.members = first_members_;
  return info;
}

bool RollCallFsm::keeps_out(const PeerInfo& peer) const {
  return status_.is_outranked && peer.commit.is_zero() &&
         std::ranges::find(view_.members, peer.node_id, &core::Member::id) == view_.members.end();
}

void RollCallFsm::on_tick(base::Instant now) {
  std::erase_if(pending_, [&](const auto& item) { return item.second.deadline <= now; });
  maybe_ask(now);
  judge_other_clusters(now);
  maybe_orphaned(now);
}

base::Instant RollCallFsm::next_tick() const {
  base::Instant next = next_ask();
  for (const auto& [id, pending] : pending_) next = std::min(next, pending.deadline);
  return next;
}

bool RollCallFsm::has_asked_all() const {
  if (!book_.has_answered) return false;
  return book_.targets().empty() || (asked_at_ && !is_ask_wanted_ && pending_.empty());
}

void RollCallFsm::on_cluster_view(founding::ClusterView view) {
  WW_ASSERT(view.members.size() <= core::configuration_members_max);
  view_ = std::move(view);
  has_view_ = true;
}

void RollCallFsm::on_hello(base::Instant now, const PeerInfo& sender) {
  note_configured(now, sender);
  note_other_cluster(now, sender);
}

bool RollCallFsm::on_reply(base::Instant now, std::uint64_t exchange_id, const founding::BootstrapReply& reply) {
  const auto it = pending_.find(exchange_id);
  if (it == pending_.end()) return false;
  const base::HostPort address = it->second.address;
  pending_.erase(it);
  if (const auto* hello = std::get_if<founding::HelloReply>(&reply)) on_answer(now, address, hello->info);
  return true;
}

// A failed HELLO needs no retry here, because the next interval sends a new one.
bool RollCallFsm::on_exchange_failed(std::uint64_t exchange_id) { return pending_.erase(exchange_id) != 0; }

bool RollCallFsm::on_reached_itself(std::uint64_t exchange_id) {
  const auto it = pending_.find(exchange_id);
  if (it == pending_.end()) return false;
  book_.note_own_address(it->second.address);
  pending_.erase(it);
  return true;
}

// A member of another cluster has tried to connect to this member, so two clusters may be running where there should be
// one. Send HELLO soon, to find out which of them should keep serving clients.
void RollCallFsm::on_member_heard(base::ClusterId cluster_id) {
  if (cluster_id != self_.cluster_id && !other_clusters_.contains(cluster_id)) is_ask_wanted_ = true;
}

void RollCallFsm::on_answer(base::Instant now, const base::HostPort& address, const PeerInfo& info) {
  if (info.node_id == self_.node_id) return;
  note_configured(now, info);
  if (info.members.empty()) {
    empty_answers_[address] = now;
  } else {
    empty_answers_.erase(address);
  }
  note_other_cluster(now, info);
  if (info.cluster_id != self_.cluster_id || info.state != MemberState::member) return;
  if (!info.members.empty() && info.commit >= witnessed_commit_) {
    witnessed_ = info.members;
    witnessed_commit_ = info.commit;
  }
  const bool is_configured = std::any_of(view_.members.begin(), view_.members.end(),
                                         [&](const core::Member& member) { return member.id == info.node_id; });
  if (is_configured) answered_[address] = now;
}

// Returns the facts about this member's cluster. They include what other members have reported, because a member that
// has just joined does not know yet what data its cluster holds.
founding::ClusterFacts RollCallFsm::own_facts() const {
  founding::ClusterFacts facts{true, view_.has_data, options_.founded_at, options_.is_rebuilt};
  facts.has_leader = view_.is_in_configuration && !view_.is_without_leader;
  const bool is_forced = options_.is_rebuilt && !options_.is_restored;
  facts.is_lone = !is_forced && is_only_member();
  facts.revision_bits = static_cast<std::uint8_t>(std::bit_width(view_.revision));
  merge(facts, told_);
  return facts;
}

bool RollCallFsm::is_only_member() const {
  const std::vector<core::Member>& members = view_.members.empty() ? first_members_ : view_.members;
  return members.size() == 1 && members.front().id == self_.node_id;
}

// Returns true if the peer that sent `info` was deployed for the same cluster as this member. In general, this member's
// peer discovery must currently list that peer. Receiving a message is not enough, because pod IPs are reused. A pod of
// an unrelated cluster may thus reach this member by accident.
bool RollCallFsm::is_of_this_service(const PeerInfo& info) const {
  const auto address = base::parse_host_port(info.advertise);
  if (!address || info.token != self_.token) return false;
  if (const auto known = book_.discovered.find(*address); known != book_.discovered.end())
    return known->second.is_current;
  // A member that was restored alone may have a static peer list that contains only itself. In that case, return true
  // if the Raft configuration in `info` contains this member's address. The match is no accident, because static
  // addresses are not reused like pod IPs.
  if (book_.is_list && options_.is_restored && is_only_member() &&
      std::ranges::find(info.members, self_.advertise, &core::Member::name) != info.members.end()) {
    return true;
  }
  const auto own = base::parse_host_port(self_.advertise);
  WW_ASSERT(own.has_value());
  if (base::is_ip_literal(address->host) || base::is_ip_literal(own->host) ||
      domain_of(address->host) != domain_of(own->host)) {
    return false;
  }
  return std::any_of(book_.discovered.begin(), book_.discovered.end(),
                     [&](const auto& item) { return item.second.is_current && item.second.name == info.name; });
}

void RollCallFsm::note_other_cluster(base::Instant now, const PeerInfo& info) {
  forget_replaced_member(now, info);
  if (info.cluster_id.is_zero()) return;
  if (info.cluster_id == self_.cluster_id) {
    if (info.cluster.has_leader) told_leader_at_ = now;
    return merge(told_, info.cluster);
  }
  if (other_clusters_.size() == clusters_max && !other_clusters_.contains(info.cluster_id)) return;
  auto& other = other_clusters_[info.cluster_id];
  if (other.who.empty()) other.who = info.name + " at " + info.advertise;
  other.heard_at = now;
  if (other.addresses.size() < core::configuration_members_max) other.addresses.insert(info.advertise);
  // This peer has a different cluster id. Treat its cluster as a competitor for this member's clients only if the peer
  // reports a Raft configuration. Without one, the peer is merely waiting to join a cluster that may no longer exist.
  if (!info.members.empty() && is_of_this_service(info)) {
    other.rival_at = now;
    merge(other.facts, info.cluster);
    other.facts.is_lone = founding::facts_of(info).is_lone;
    // If two clusters run behind one service, only one keeps serving clients. Having a leader is one criterion for that
    // choice. The choice must not flip during an election, so `has_leader` stays set once it is true.
    //
    // `has_led_beside` is the same flag for this member's cluster, and a restart clears it. Set it again if the other
    // cluster has a single member and has already stopped serving. That cluster is assumed to have yielded because this
    // one had a leader.
    other.facts.has_leader = other.facts.has_leader || info.cluster.has_leader;
    other.has_led_beside = other.has_led_beside || (other.facts.is_lone && info.cluster.is_outranked);
  }
  judge_other_clusters(now);
}

// Removes the address of the peer in `info` from every entry of `other_clusters_` except that of the peer's current
// cluster. An entry without addresses is dropped. A peer can change clusters if, for example, an operator wipes its
// data directory.
void RollCallFsm::forget_replaced_member(base::Instant now, const PeerInfo& info) {
  const std::size_t forgotten = std::erase_if(other_clusters_, [&](auto& item) {
    return item.first != info.cluster_id && item.second.addresses == std::set{info.advertise};
  });
  for (auto& [id, other] : other_clusters_) {
    if (id != info.cluster_id) other.addresses.erase(info.advertise);
  }
  if (forgotten != 0) judge_other_clusters(now);
}

// Decides whether another cluster under the same service takes precedence over this member's cluster, and updates the
// status. Both clusters compare the same facts, so exactly one of them keeps serving clients. An operator has to decide
// what happens to the data of the other one.
void RollCallFsm::judge_other_clusters(base::Instant now) {
  std::erase_if(other_clusters_, [&](const auto& item) { return now - item.second.heard_at >= other_cluster_keep; });
  if (other_clusters_.empty()) {
    if (status_.other_cluster.is_zero()) return;
    status_.other_cluster = {};
    status_.is_outranked = status_.is_stray = false;
    status_.reason = "belongs to cluster " + base::to_hex(self_.cluster_id);
    return;
  }
  Contender own{self_.cluster_id, own_facts()};
  const bool has_leader = own.facts.has_leader || (told_leader_at_ && now - *told_leader_at_ <= 2 * ask_interval);
  // If several clusters run behind the same service, only one may keep serving clients. Find the other cluster that
  // ranks highest by reason_to_stay(), to compare it with this member's cluster below.
  std::optional<Contender> rival;
  for (auto& [id, other] : other_clusters_) {
    if (other.rival_at && now - *other.rival_at >= other_cluster_keep) other.rival_at.reset();
    other.has_led_beside = other.has_led_beside || has_leader;
    const Contender one{id, other.facts};
    if (other.rival_at && (!rival || reason_to_stay(*rival, one).empty())) rival = one;
  }
  const auto reported = rival ? rival->id : other_clusters_.begin()->first;
  own.facts.has_leader = other_clusters_.at(reported).has_led_beside;
  const auto reason = rival ? reason_to_stay(*rival, own) : std::string();
  auto text = "belongs to cluster " + base::to_hex(self_.cluster_id) + "; cluster " + base::to_hex(reported) +
              " also answers under this service (" + other_clusters_.at(reported).who + ")";
  if (!rival) {
    text += ": stop the members of the wrong one";
  } else if (!reason.empty()) {
    text += " and stays, for it " + reason + ": this member takes no clients. " + how_to_end(own, *rival);
  } else {
    text += " and has to go, for this one " + reason_to_stay(own, *rival) + ". " + how_to_end(*rival, own);
  }
  status_.reason = std::move(text);
  status_.other_cluster = reported;
  status_.is_outranked = !reason.empty();
  const bool is_left_over = rival && founding::is_majority(rival->facts) && !own.facts.has_leader;
  status_.is_stray = status_.is_outranked && (is_only_member() || is_left_over);
}

void RollCallFsm::note_configured(base::Instant now, const PeerInfo& info) {
  if (!info.members.empty()) configured_heard_at_ = now;
}

// Emits Orphaned if this member is still waiting to be added to a cluster that will never add it. That cluster has
// either disappeared, or has stopped serving clients because a second cluster exists. For example, when all pods are
// deleted at once, the first new pod may adopt the cluster id of the last old pod just before that one exits.
//
// This member has never voted and holds no entry, so it may start over like any other empty member. If the cluster
// still exists after all, this member joins it again.
void RollCallFsm::maybe_orphaned(base::Instant now) {
  const bool was_taken_in =
      options_.has_founded || !view_.members.empty() || !view_.commit.is_zero() || view_.holds_entries;
  if (is_orphaned_ || !has_view_ || was_taken_in) return;
  std::erase_if(empty_answers_,
                [&](const auto& item) { return now - item.second > 2 * (ask_interval + options_.exchange_timeout); });
  if (!status_.is_outranked && !is_deserted(now)) return;
  is_orphaned_ = true;
  outbox_.actions.emplace_back(founding::Orphaned{self_.cluster_id});
}

bool RollCallFsm::is_deserted(base::Instant now) const {
  if (now - configured_heard_at_ < options_.orphan_after || empty_answers_.empty()) return false;
  return std::ranges::none_of(book_.discovered, [&](const auto& item) {
    // A pod that still exists may be a member of the cluster, even if it does not answer. It is ruled out only if it
    // has answered without a Raft configuration, because an actual member would report one.
    return item.second.may_be_member && !empty_answers_.contains(item.first);
  });
}

base::Instant RollCallFsm::next_ask() const {
  if (!asked_at_) return begun_;
  const bool has_rival =
      std::ranges::any_of(other_clusters_, [](const auto& item) { return item.second.rival_at.has_value(); });
  const bool is_calm = view_.is_in_configuration && !view_.has_silent_members && !view_.is_without_leader && !has_rival;
  const auto interval = is_calm ? ask_interval_calm : ask_interval;
  return *asked_at_ + (is_ask_wanted_ ? std::min(options_.poll_min, interval) : interval);
}

// Sends HELLO to each target address when the interval has passed. Unlike during the bootstrap, the requests are
// independent of each other, because no decision needs a complete round of answers.
void RollCallFsm::maybe_ask(base::Instant now) {
  if (now < next_ask()) return;
  asked_at_ = now;
  is_ask_wanted_ = false;
  std::set<base::HostPort> under_way;
  for (const auto& [id, pending] : pending_) under_way.insert(pending.address);
  for (const auto& [address, name] : targets(now)) {
    if (under_way.contains(address)) continue;
    const std::uint64_t id = outbox_.next_id++;
    outbox_.actions.emplace_back(founding::SendExchange{id, address, founding::Hello{own_info()}});
    pending_.emplace(id, Pending{address, now + options_.exchange_timeout});
  }
}

std::map<base::HostPort, std::string> RollCallFsm::targets(base::Instant now) {
  std::erase_if(answered_, [&](const auto& item) { return now - item.second >= answered_keep; });
  std::erase_if(book_.contacts,
                [&](const auto& item) { return now - item.second.heard_at > discovery::candidate_keep; });
  auto out = book_.targets();
  // If this member has no leader or is not in the Raft configuration, also poll the cluster's members for their
  // configuration. A member that was removed while it was down hears from no leader, and its vote requests are ignored.
  // Polling is the only way in which it learns of its removal.
  if (!view_.is_in_configuration || view_.is_without_leader) {
    for (const auto& member : view_.is_in_configuration ? view_.members : witnessed_) {
      const auto address = base::parse_host_port(member.name);
      if (address && *address != base::parse_host_port(self_.advertise).value()) {
        out.emplace(*address, discovery::pod_name_of(address->host));
      }
    }
    return out;
  }
  // Do not poll the addresses of this cluster's members, because Raft is already in contact with them. If some member
  // is unreachable, however, its address may now belong to a process of a different cluster. In that case, keep polling
  // each address at which no member has answered recently.
  for (const auto& member : view_.members) {
    const auto address = base::parse_host_port(member.name);
    if (address && (!view_.has_silent_members || answered_.contains(*address))) out.erase(*address);
  }
  if (!view_.has_silent_members) {
    for (const auto& [address, at] : answered_) out.erase(address);
  }
  return out;
}

}  // namespace whitewater::cluster
