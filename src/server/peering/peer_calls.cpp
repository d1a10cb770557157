#include "server/peering/peer_calls.hpp"

#include "cluster/member_messages.hpp"
#include "cluster/usage_message.hpp"
#include "net/peer/peer_dial.hpp"
#include "server/peering/introduce.hpp"
#include "server/peering/peering.hpp"

namespace whitewater::server {
namespace {

constexpr base::Duration exchange_timeout = base::milliseconds(1500);

net::Awaitable<void> end_run_for(base::NodeId assigned) {
  throw IdAssigned{assigned};
  co_return;
}

void on_assignment(Peering& peering, const net::PeerInfo& from, base::NodeId id) {
  if (!peering.member || from.cluster != peering.disk.identity->cluster() || peering.context.condition.is_stopping)
    return;
  if (id == peering.node() || !peering.member->replica.node().log().last_index().is_zero()) return;
  peering.member->replica.stop();
  peering.context.tasks.spawn(end_run_for(id));
}

}  // namespace

net::LocalIdentity PeerCalls::identity() const {
  return {.cluster = peering_.disk.identity->cluster(),
          .node = peering_.node(),
          .incarnation = peering_.disk.identity->incarnation(),
          .name = peering_.context.options.name,
          .address = peering_.advertise,
          .run = peering_.context.run,
          .takes_part = peering_.member != nullptr,
          .version_min = peering_.member ? peering_.member->replica.protocol_needed() : net::protocol_version_min};
}

void PeerCalls::on_hello(const net::PeerInfo& peer) {
  // The dialler may be a new run on an older disk, so what its earlier run has acknowledged does not count any more.
  // Acknowledgements come on the raft channel: from here on they are the new run's.
  const bool may_be_new_run = !peer.takes_part || peer.channel == net::Channel::raft;
  if (peering_.member && may_be_new_run && peer.cluster == peering_.disk.identity->cluster()) {
    peering_.member->replica.on_peer_connected(peer.node);
  }
  on_met(peering_, peer);
  if (peering_.member) peering_.member->membership.on_hello(peer);
  if (!peering_.member && peer.channel == net::Channel::raft && early_hellos_.size() < runtime::links_max) {
    early_hellos_.insert_or_assign(peer.node, peer);
  }
  peering_.peers->note_source(peer);
}

void PeerCalls::repeat_early_hellos() {
  for (const auto& [node, peer] : std::exchange(early_hellos_, {})) peering_.member->membership.on_hello(peer);
}

void PeerCalls::look_for_evidence(base::NodeId member) {
  if (!peering_.member || !peering_.peers->is_out_of_reach(member)) return;
  if (!peering_.acceptor->senders().contains(member)) peering_.member->replica.on_peer_gone(member);
}

void PeerCalls::on_refused_hello(const net::PeerInfo& dialler) {
  if (dialler.node == peering_.node()) return;
  peering_.bootstrap->on_member_heard(dialler.cluster, dialler.name, dialler.address);
}

void PeerCalls::on_message(core::Message message) {
  if (peering_.member) peering_.member->replica.on_message(std::move(message));
}

void PeerCalls::on_batch_end() {
  if (peering_.member) peering_.member->replica.drive();
}

net::Awaitable<std::string> PeerCalls::on_bootstrap(net::PeerInfo from, std::string payload) {
  if (const auto removal = cluster::decode_removal(payload)) {
    if (!peering_.member) co_return cluster::encode(cluster::RemovalReply{base::Errc::wrong_cluster});
    co_return cluster::encode(
        co_await peering_.member->removals.answer(std::move(from), peering_.disk.identity->cluster(), *removal));
  }
  if (const auto question = cluster::decode_lease_question(payload)) {
    if (!peering_.member) co_return cluster::encode(cluster::LeaseAnswer{.refusal = base::Errc::wrong_cluster});
    co_return cluster::encode(co_await peering_.member->lease_questions.answer(
        std::move(from), peering_.disk.identity->cluster(), *question));
  }
  if (const auto told = cluster::decode_attributes(payload)) {
    co_return peering_.member ? peering_.member->attributes.answer(from, *told) : std::string();
  }
  // These two answers name keys, so they are for those who hold them all.
  const bool is_of_cluster = peering_.member && from.cluster == peering_.disk.identity->cluster() &&
                             peering_.member->replica.node().configuration().contains(from.node);
  if (cluster::is_usage_question(payload))
    co_return is_of_cluster ? cluster::encode(peering_.hooks.own_usage()) : std::string();
  if (const auto question = standby::decode_question(payload))
    co_return is_of_cluster ? peering_.hooks.answer_for_standby(*question) : std::string();
  if (const auto id = cluster::decode_assignment(payload)) {
    on_assignment(peering_, from, *id);
    co_return std::string();
  }
  auto reply = co_await peering_.bootstrap->answer(std::move(payload));
  co_return reply ? std::move(*reply) : std::string();
}

net::Awaitable<std::string> PeerCalls::on_repair(net::PeerInfo from, std::string payload) {
  return peering_.repairs->questions().answer(std::move(from), std::move(payload));
}

void PeerCalls::on_own_original(const net::PeerInfo& original) {
  end_copied(peering_.disk, "it runs at " + original.address);
}

core::Testimony PeerCalls::testimony_for(base::NodeId peer) { return server::testimony_for(peering_, peer); }

net::Awaitable<base::Result<std::string>> PeerCalls::exchange(base::HostPort address, std::string payload) {
  auto endpoints = co_await peering_.search->source().resolve(address.host, address.port);
  if (!endpoints) co_return endpoints.error();
  co_return co_await exchange_at(std::move(*endpoints), base::NodeId{}, std::move(payload));
}

net::Awaitable<base::Result<std::string>> PeerCalls::exchange_at(std::vector<net::Endpoint> endpoints,
                                                                 base::NodeId receiver, std::string payload) {
  base::Result<std::string> reply = base::make_error_code(base::Errc::connection_lost);
  for (const net::Endpoint& endpoint : endpoints) {
    reply = co_await net::exchange(endpoint, net::make_hello(identity(), net::Channel::discovery, receiver), payload,
                                   exchange_timeout, peering_.gate.get(),
                                   [this](const net::PeerInfo& peer) { on_met(peering_, peer); });
    if (reply) break;
  }
  co_return reply;
}

}  // namespace whitewater::server
