#include "server/process_host.hpp"

#include "base/url.hpp"
#include "server/parts.hpp"
#include "server/peering/own_attributes.hpp"
#include "server/status/own_facts.hpp"

namespace whitewater::server {
namespace {

constexpr base::Duration invited_poll_interval = base::milliseconds(20);
constexpr base::Duration proof_poll_interval = base::milliseconds(5);
constexpr base::Duration restart_poll_interval = base::milliseconds(20);
constexpr const char* kept_place_reason = "member add, by command, before it runs";
// How long a voter must have been connected to count as healthy in the strict reconfiguration check. The value is
// etcd's.
constexpr base::Duration steady_after = base::seconds(5);

// Returns the description of this member that it sends to peers in a Hello message.
founding::PeerInfo self_of(const Parts& parts) {
  founding::PeerInfo self;
  self.name = parts.context.options.name;
  self.node_id = parts.node();
  self.incarnation = parts.disk.identity->incarnation();
  self.cluster_id = parts.disk.identity->cluster();
  self.state = founding::MemberState::member;
  self.token = parts.context.options.bootstrap_token;
  self.advertise = parts.peering->advertise;
  const founding::ClusterView view = cluster_view_of(facts_of(parts));
  self.term = view.term;
  self.commit = view.commit;
  self.members = view.members;
  return self;
}

// Returns true if `error` means that no process answered at the address. A refusal from a running process has a code in
// this program's own error category.
bool is_nobody_there(boost::system::error_code error) {
  return error.category() != base::error_category() || error == base::Errc::timed_out ||
         error == base::Errc::connection_lost || error == base::Errc::dns_no_name;
}

// Returns the name and URLs that `member` has published. A member that runs an earlier version publishes none, so the
// fallback assumes that it serves clients at its peer address.
cluster::MemberAttributes attributes_of(const Parts& parts, const core::Member& member) {
  if (const auto* row = parts.peering->member->attributes.table().find(member.id)) return *row;
  return {.id = member.id,
          .incarnation = base::Incarnation(1),
          .name = parts.peering->search->name_at(member.name),
          .peer_urls = {peer_url_of(parts.context.options, member.name)},
          .client_urls = {member.name}};
}

// Returns true if another member uses one of the peer addresses in `row`, or was added to the cluster with one of them.
bool is_taken(const Parts& parts, const cluster::MemberAttributes& row) {
  const auto is_of_row = [&](const std::string& url) {
    return base::names_address(row.peer_urls, base::address_of_url(url).value_or(""));
  };
  return std::ranges::any_of(
      parts.peering->member->replica.node().configuration().members(), [&](const core::Member& other) {
        return other.id != row.id &&
               (is_of_row(other.name) || std::ranges::any_of(attributes_of(parts, other).peer_urls, is_of_row));
      });
}

// Sets the peer URLs of `row`, adding a scheme where one is missing. Returns false if the resulting URLs exceed the
// length limits.
bool set_peer_urls(cluster::MemberAttributes& row, const options::Options& options,
                   const std::vector<std::string>& urls) {
  row.peer_urls.clear();
  for (const std::string& url : urls) row.peer_urls.push_back(peer_url_of(options, url));
  return base::fit_url_limits(row.peer_urls);
}

}  // namespace

service::ReplicaAccess* ProcessHost::replica() {
  return parts_.peering->member ? &parts_.peering->member->replica : nullptr;
}

bool ProcessHost::is_restarting() const {
  return !parts_.peering->member && parts_.disk.identity->bootstrap().state == founding::MemberState::member &&
         !parts_.disk.damaged_log && parts_.context.condition.foreign_data.empty() &&
         !parts_.context.condition.is_stopping;
}

net::Awaitable<void> ProcessHost::await_restart() {
  const base::Instant give_up = net::now() + base::milliseconds(parts_.context.options.request_timeout_ms);
  while (is_restarting() && net::now() < give_up) co_await net::sleep_for(restart_poll_interval);
}

std::string ProcessHost::reason_without_replica() {
  const std::string reason = health_of(facts_of(parts_)).phase_text;
  return reason.empty() ? "this member belongs to no cluster yet" : reason;
}

service::Guard& ProcessHost::guard() { return parts_.services->guard(); }

std::int64_t ProcessHost::unix_seconds() const { return unix_ms_now() / 1000; }

bool ProcessHost::is_steady_for_change(base::NodeId leaver) {
  if (!parts_.context.options.strict_reconfig_check) return true;
  const core::Configuration& configuration = parts_.peering->member->replica.node().configuration();
  std::size_t staying = 0;
  std::size_t steady = 0;
  for (const core::Member& voter : configuration.voters) {
    if (voter.id == leaver) continue;
    const net::PeerLink* link = parts_.peering->peers->link_to(voter.id);
    ++staying;
    if (voter.id == node() || (link != nullptr && net::now() - link->connected_at() >= steady_after)) ++steady;
  }
  if (steady == staying) return true;
  return !leaver.is_zero() && (!configuration.is_voter(leaver) || steady > staying / 2);
}

base::ClusterId ProcessHost::cluster() const { return parts_.disk.identity->cluster(); }

base::NodeId ProcessHost::node() const { return parts_.node(); }

net::Awaitable<std::vector<service::Member>> ProcessHost::members() {
  co_await parts_.peering->member->attributes.settle();
  std::vector<service::Member> members;
  const core::Configuration& configuration = parts_.peering->member->replica.node().configuration();
  for (const core::Member& member : configuration.members()) {
    cluster::MemberAttributes row = attributes_of(parts_, member);
    // With manual membership, a member that the operator adds as a voter starts as a learner, and the leader promotes
    // it later. MemberList reports it as a voter from the start. Otherwise etcd's tools would try to promote it
    // themselves, or wait forever.
    const bool is_to_vote = row.is_to_vote && parts_.context.options.manual_membership;
    members.push_back({member.id.value, std::move(row.name), std::move(row.peer_urls), std::move(row.client_urls),
                       configuration.is_learner(member.id) && !is_to_vote});
  }
  co_return members;
}

net::Awaitable<base::Result<base::NodeId>> ProcessHost::invite(std::string address, service::Invitation request) {
  const auto place = base::parse_host_port(address, base::raft_port_default);
  if (!place) co_return place.error();
  const bool is_manual = parts_.context.options.manual_membership;
  cluster::MemberAttributes row{.id = base::NodeId(parts_.context.rng.next()),
                                .is_to_vote = is_manual && !request.is_learner};
  if (!set_peer_urls(row, parts_.context.options, request.peer_urls)) co_return base::Errc::limit_exceeded;
  // With manual membership, add the member without contacting it. etcd's tools add a member before its host is up, and
  // kubeadm waits only two seconds for the response.
  if (is_manual && !request.must_run) co_return co_await keep_place(std::move(row), std::move(address));
  const founding::PeerInfo self = self_of(parts_);
  const auto payload = co_await parts_.peering->peer_calls.exchange(
      *place, founding::encode(founding::BootstrapRequest(founding::Hello{self})));
  if (!payload && !request.must_run && is_nobody_there(payload.error())) {
    co_return co_await keep_place(std::move(row), std::move(address));
  }
  if (!payload) co_return payload.error();
  const auto reply = founding::decode_bootstrap_reply(*payload);
  if (!reply) co_return reply.error();
  const auto* hello = std::get_if<founding::HelloReply>(&*reply);
  if (hello == nullptr) co_return base::make_error_code(base::Errc::malformed);
  const founding::PeerInfo& invited = hello->info;
  if (!invited.cluster_id.is_zero() && invited.cluster_id != self.cluster_id) {
    co_return base::make_error_code(base::Errc::wrong_cluster);
  }
  if (is_manual) co_return co_await keep_place(std::move(row), std::move(address));
  co_return co_await wait_for_member(invited.node_id);
}

// Adds a placeholder learner for a member that has not started yet. Its attributes are published first, so that any
// later leader knows that the learner is a placeholder, and whether it should become a voter.
net::Awaitable<base::Result<base::NodeId>> ProcessHost::keep_place(cluster::MemberAttributes row, std::string address) {
  co_await parts_.peering->member->attributes.publish(row);
  if (is_taken(parts_, row)) co_return base::Errc::member_exists;
  const auto added = co_await parts_.peering->member->replica.change(
      {{{core::ChangeKind::add_learner, {row.id, std::move(address)}}}, kept_place_reason});
  if (!added) co_return added.error();
  co_return co_await wait_for_member(row.id);
}

net::Awaitable<base::Result<void>> ProcessHost::update_member(base::NodeId id, std::string address,
                                                              std::vector<std::string> peer_urls) {
  const core::Configuration& configuration = parts_.peering->member->replica.node().configuration();
  const core::Member* member = configuration.find(id);
  if (member == nullptr) co_return base::Errc::member_not_found;
  cluster::MemberAttributes row = attributes_of(parts_, *member);
  const bool moves = !base::names_address(row.peer_urls, address);
  if (!set_peer_urls(row, parts_.context.options, peer_urls)) co_return base::Errc::limit_exceeded;
  if (moves && is_taken(parts_, row)) co_return base::Errc::member_exists;
  ++row.edit;
  if (address == member->name || row.has_started() || !configuration.is_learner(id)) {
    if (moves && !parts_.context.options.manual_membership) co_return base::Errc::not_found;
    co_await parts_.peering->member->attributes.publish(std::move(row));
    co_return base::Result<void>();
  }
  // This member was added as a learner but has never started, so no process uses its id yet. It is therefore safe to
  // change the member's address by removing the member and adding it again.
  const auto removed = co_await parts_.peering->member->replica.change(
      {{{core::ChangeKind::remove, {id, {}}}}, "member update, by command"});
  if (!removed) co_return removed;
  const auto kept = co_await keep_place(std::move(row), std::move(address));
  if (!kept) co_return kept.error();
  co_return base::Result<void>();
}

net::Awaitable<base::Result<base::NodeId>> ProcessHost::wait_for_member(base::NodeId node) {
  const base::Instant give_up = net::now() + base::milliseconds(parts_.context.options.request_timeout_ms);
  while (!parts_.peering->member->replica.node().configuration().contains(node)) {
    if (net::now() >= give_up) co_return base::make_error_code(base::Errc::timed_out);
    co_await net::sleep_for(invited_poll_interval);
  }
  co_return node;
}

net::Awaitable<base::Result<void>> ProcessHost::remove(base::NodeId leaver, base::Duration limit) {
  const options::Options& options = parts_.context.options;
  if (limit <= base::Duration{0}) limit = base::milliseconds(options.drain_delay_ms + options.shutdown_timeout_ms);
  return parts_.peering->member->removals.remove(leaver, limit);
}

net::Awaitable<base::Result<std::int64_t>> ProcessHost::remaining_seconds(kv::LeaseId lease) {
  return parts_.peering->member->lease_questions.remaining_seconds(
      lease, base::milliseconds(parts_.context.options.request_timeout_ms));
}

net::Awaitable<base::Result<std::vector<std::int64_t>>> ProcessHost::renew_at_leader(std::vector<kv::LeaseId> leases) {
  return parts_.peering->member->lease_questions.renew(std::move(leases));
}

net::Awaitable<std::optional<api::Status>> ProcessHost::require(base::Feature feature, std::size_t request_bytes) {
  return parts_.peering->member->features.require(feature, request_bytes);
}

service::Standby* ProcessHost::standby() { return parts_.standby ? parts_.standby->standby() : nullptr; }

net::Awaitable<bool> ProcessHost::drain(base::Duration limit) { return parts_.ending.drain(limit); }

repair::Condition ProcessHost::condition() const { return parts_.context.condition.damage.condition; }

net::Awaitable<std::vector<repair::MemberReport>> ProcessHost::check(bool begins) {
  return parts_.peering->repairs->check(begins);
}

bool ProcessHost::was_guarded() const { return parts_.disk.repairs->is_guarded(); }

bool ProcessHost::sends_clients_away() const { return status::sends_clients_away(health_of(facts_of(parts_))); }

bool ProcessHost::is_outranked() const { return parts_.peering->bootstrap->status().is_outranked; }

std::string ProcessHost::trouble() const {
  const status::HealthInput health = health_of(facts_of(parts_));
  if (!health.damage.empty()) return health.damage;
  return report_of(health.serving.obstacle_to(status::calls::any), health);
}

void ProcessHost::begin_proof() { parts_.peering->repairs->begin_proof(); }

net::Awaitable<bool> ProcessHost::await_proof() {
  while (!parts_.peering->repairs->is_proven()) co_await net::sleep_for(proof_poll_interval);
  co_return parts_.peering->repairs->is_proven() == true;
}

}  // namespace whitewater::server
