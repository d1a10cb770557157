#include "server/peering/peer_calls.hpp"

#include "cluster/member_messages.hpp"
#include "server/peering/introduce.hpp"
#include "server/peering/peering.hpp"

namespace whitewater::server {
namespace {

net::Awaitable<void> end_run_for(base::NodeId assigned) {
  throw IdAssigned{assigned};
  co_return;
}

net::Awaitable<std::string> take_assignment(Peering* peering, rpc::Request request) {
  const auto id = cluster::decode_assignment(request.bytes);
  const bool is_empty = peering->member && peering->member->replica.node().log().last_index().is_zero();
  if (id && *id != peering->node() && is_empty && !peering->context.condition.is_stopping) {
    peering->member->replica.stop();
    peering->context.tasks.spawn(end_run_for(*id));
  }
  co_return std::string();
}

net::Awaitable<std::string> answer_founding(Peering* peering, rpc::Request request) {
  co_return co_await peering->bootstrap->answer(std::move(request.bytes)) | std::string();
}

template <auto part>
net::Awaitable<std::string> answer_by(Peering* peering, rpc::Request request) {
  if (!peering->member) co_return std::string();
  co_return co_await std::invoke(part, peering->member).answer(std::move(request));
}

rpc::Caller standing_of(const Peering& peering, const net::PeerInfo& peer) {
  if (peer.cluster.is_zero() || peer.cluster != peering.disk.identity->cluster()) return rpc::Caller::anybody;
  const bool is_member = peering.member && peering.member->replica.node().configuration().contains(peer.node);
  return is_member ? rpc::Caller::member : rpc::Caller::same_cluster;
}

}  // namespace

PeerCalls::PeerCalls(Peering& peering) : peering_(peering) {
  const auto serve = [&](rpc::Kind kind, auto* handler, std::string refusal = {}) {
    peering.dispatcher.serve(kind, std::bind_front(handler, &peering), std::move(refusal));
  };
  for (const rpc::Kind kind : {rpc::hello, rpc::prepare, rpc::commit, rpc::abort, rpc::goodbye})
    serve(kind, answer_founding);
  serve(rpc::removal, answer_by<&RunningMember::removals>, encode(cluster::RemovalReply{base::Errc::wrong_cluster}));
  serve(rpc::lease, answer_by<&RunningMember::lease_questions>,
        encode(cluster::LeaseAnswer{base::Errc::wrong_cluster}));
  serve(rpc::renewal, answer_by<&RunningMember::lease_questions>);
  serve(rpc::attributes, answer_by<&RunningMember::attributes>);
  serve(rpc::assign, take_assignment);
}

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
  // The connecting peer may have restarted from an older copy of its disk, so forget which entries it has acknowledged.
  // Doing so for each new Raft connection is enough, because a restarted peer must open one before it can acknowledge
  // anything.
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

net::Awaitable<std::string> PeerCalls::on_call(net::PeerInfo from, net::FrameType type, std::string payload) {
  const bool is_repair = type == net::FrameType::repair;
  if (!is_repair && (payload.size() < 2 || payload[1] == rpc::repair.number)) co_return std::string();
  const auto number = is_repair ? rpc::repair.number : static_cast<std::uint8_t>(payload[1]);
  co_return co_await peering_.dispatcher.answer(number, standing_of(peering_, from), {from.node, std::move(payload)});
}

void PeerCalls::on_own_original(const net::PeerInfo& original) {
  end_copied(peering_.disk, "it runs at " + original.address);
}

core::Testimony PeerCalls::testimony_for(base::NodeId peer) { return server::testimony_for(peering_, peer); }

net::Awaitable<base::Result<std::string>> PeerCalls::exchange(base::HostPort address, std::string payload) {
  auto endpoints = co_await peering_.search->source().resolve(address.host, address.port);
  if (!endpoints) co_return endpoints.error();
  // `payload` may be any bootstrap request, and already begins with its own type number. All bootstrap RPCs have the
  // same timeout and protocol version, so rpc::hello can stand for each of them here.
  co_return co_await peering_.rpc.call_at(rpc::hello, std::move(*endpoints), {}, std::move(payload));
}

net::PeerGate* PeerCalls::gate() const { return peering_.gate.get(); }

std::uint16_t PeerCalls::protocol_of(base::NodeId member) const { return peering_.peers->version_of(member); }

net::Awaitable<base::Result<std::vector<net::Endpoint>>> PeerCalls::resolve(core::Member member) {
  return peering_.peers->resolve(std::move(member));
}

void PeerCalls::on_dialed(const net::PeerInfo& peer) { on_met(peering_, peer); }

}  // namespace whitewater::server
