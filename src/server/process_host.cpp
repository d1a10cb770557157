#include "server/process_host.hpp"

#include "server/own_facts.hpp"
#include "server/parts.hpp"

namespace whitewater::server {
namespace {

constexpr base::Duration invited_poll_interval = base::milliseconds(20);
constexpr const char* kept_place_reason = "member add, by command, before it runs";
constexpr base::Duration steady_after = base::seconds(5);  // etcd's

// This member, as it introduces itself.
founding::PeerInfo self_of(const Parts& parts) {
  founding::PeerInfo self;
  self.name = parts.options.name;
  self.node_id = parts.node();
  self.incarnation = parts.disk.identity->incarnation();
  self.cluster_id = parts.disk.identity->cluster();
  self.state = founding::MemberState::member;
  self.token = parts.options.bootstrap_token;
  self.advertise = parts.advertise;
  const founding::ClusterView view = cluster_view_of(facts_of(parts));
  self.term = view.term;
  self.commit = view.commit;
  self.members = view.members;
  return self;
}

// No process answered there. Refusals of one that runs are errors of this program's own category.
bool is_nobody_there(boost::system::error_code error) {
  return error.category() != base::error_category() || error == base::Errc::timed_out ||
         error == base::Errc::connection_lost || error == base::Errc::dns_no_name;
}

}  // namespace

service::ReplicaAccess* ProcessHost::replica() { return parts_.member ? &parts_.member->replica : nullptr; }

std::string ProcessHost::reason_without_replica() {
  const std::string reason = health_of(facts_of(parts_)).phase_text;
  return reason.empty() ? "this member belongs to no cluster yet" : reason;
}

service::Guard& ProcessHost::guard() { return parts_.guard; }

std::int64_t ProcessHost::unix_seconds() const { return unix_ms_now() / 1000; }

bool ProcessHost::is_steady_for_change(base::NodeId leaver) {
  if (!parts_.options.strict_reconfig_check) return true;
  const core::Configuration& configuration = parts_.member->replica.node().configuration();
  std::size_t staying = 0;
  std::size_t steady = 0;
  for (const core::Member& voter : configuration.voters) {
    if (voter.id == leaver) continue;
    const net::PeerLink* link = parts_.peers->link_to(voter.id);
    ++staying;
    if (voter.id == node() || (link != nullptr && net::now() - link->connected_at() >= steady_after)) ++steady;
  }
  if (steady == staying) return true;
  return !leaver.is_zero() && (!configuration.is_voter(leaver) || steady > staying / 2);
}

base::ClusterId ProcessHost::cluster() const { return parts_.disk.identity->cluster(); }

base::NodeId ProcessHost::node() const { return parts_.node(); }

std::string ProcessHost::name_of(const core::Member& member) {
  return member.id == node() ? parts_.options.name : parts_.search->name_at(member.name);
}

net::Awaitable<base::Result<base::NodeId>> ProcessHost::invite(std::string address, bool must_run) {
  const auto place = discovery::parse_host_port(address, discovery::raft_port_default);
  if (!place) co_return place.error();
  const founding::PeerInfo self = self_of(parts_);
  const base::Instant give_up = net::now() + base::milliseconds(parts_.options.request_timeout_ms);
  const auto payload =
      co_await parts_.peer_calls.exchange(*place, founding::encode(founding::BootstrapRequest(founding::Hello{self})));
  if (!payload && !must_run && is_nobody_there(payload.error()))
    co_return co_await keep_place(base::NodeId(parts_.rng.next()), discovery::describe(*place), give_up);
  if (!payload) co_return payload.error();
  const auto reply = founding::decode_bootstrap_reply(*payload);
  if (!reply) co_return reply.error();
  const auto* hello = std::get_if<founding::HelloReply>(&*reply);
  if (hello == nullptr) co_return base::make_error_code(base::Errc::malformed);
  const founding::PeerInfo& invited = hello->info;
  if (!invited.cluster_id.is_zero() && invited.cluster_id != self.cluster_id) {
    co_return base::make_error_code(base::Errc::wrong_cluster);
  }
  co_return co_await wait_for_member(invited.node_id, give_up);
}

net::Awaitable<base::Result<base::NodeId>> ProcessHost::keep_place(base::NodeId node, std::string address,
                                                                   base::Instant give_up) {
  for (const core::Member& known : parts_.member->replica.node().configuration().members()) {
    if (known.name == address) co_return base::make_error_code(base::Errc::member_exists);
  }
  const auto added = co_await parts_.member->replica.change(
      {{{core::ChangeKind::add_learner, {node, std::move(address)}}}, kept_place_reason});
  if (!added) co_return added.error();
  co_return co_await wait_for_member(node, give_up);
}

// No process has the id of a kept place, so it may leave the configuration and come back.
net::Awaitable<base::Result<void>> ProcessHost::move_place(base::NodeId learner, std::string address) {
  const bool is_kept = std::ranges::any_of(parts_.member->membership.history().events(), [&](const auto& event) {
    return event.id == base::to_hex(learner) && event.reason == kept_place_reason;
  });
  if (!is_kept) co_return base::Errc::not_found;
  const auto removed = co_await parts_.member->replica.change(
      {{{core::ChangeKind::remove, {learner, {}}}}, "member update, by command"});
  if (!removed) co_return removed;
  const auto kept = co_await keep_place(learner, std::move(address),
                                        net::now() + base::milliseconds(parts_.options.request_timeout_ms));
  if (!kept) co_return kept.error();
  co_return base::Result<void>();
}

net::Awaitable<base::Result<base::NodeId>> ProcessHost::wait_for_member(base::NodeId node, base::Instant give_up) {
  while (!parts_.member->replica.node().configuration().contains(node)) {
    if (net::now() >= give_up) co_return base::make_error_code(base::Errc::timed_out);
    co_await net::sleep_for(invited_poll_interval);
  }
  co_return node;
}

net::Awaitable<base::Result<void>> ProcessHost::remove(base::NodeId leaver, base::Duration limit) {
  const options::Options& options = parts_.options;
  if (limit <= base::Duration{0}) limit = base::milliseconds(options.drain_delay_ms + options.shutdown_timeout_ms);
  return parts_.member->removals.remove(leaver, limit);
}

net::Awaitable<boost::system::result<void, api::Status>> ProcessHost::raise_level(std::string_view feature) {
  return parts_.member->lease_questions.enable(feature, base::milliseconds(parts_.options.request_timeout_ms));
}

net::Awaitable<base::Result<std::int64_t>> ProcessHost::remaining_seconds(kv::LeaseId lease) {
  return parts_.member->lease_questions.remaining_seconds(lease, base::milliseconds(parts_.options.request_timeout_ms));
}

net::Awaitable<bool> ProcessHost::drain(base::Duration limit) { return parts_.ending.drain(limit); }

}  // namespace whitewater::server
