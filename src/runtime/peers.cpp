#include "runtime/peers.hpp"

#include "options/options.hpp"

namespace whitewater::runtime {
namespace {

// Messages that keep a leader in office and its reads going, and pulses. They are small, and each supersedes the last of its kind.
bool is_control(const core::Message& message) {
  if (core::is_of_pulse(message.body)) return true;
  return std::visit(
      [](const auto& body) {
        using Body = std::decay_t<decltype(body)>;
        return std::is_same_v<Body, core::Heartbeat> || std::is_same_v<Body, core::HeartbeatResponse> ||
               std::is_same_v<Body, core::VoteRequest> || std::is_same_v<Body, core::VoteResponse> ||
               std::is_same_v<Body, core::TimeoutNow> || std::is_same_v<Body, core::ReadIndexRequest> ||
               std::is_same_v<Body, core::ReadIndexResponse>;
      },
      message.body);
}

}  // namespace

Peers::Peers(net::Executor executor, discovery::PeerSource& source, discovery::PeerRefresher& refresher,
             IdentityView identity, base::Rng rng, base::LogSink& sink, net::PeerGate* gate)
    : executor_(executor),
      source_(source),
      refresher_(refresher),
      identity_(std::move(identity)),
      rng_(rng),
      sink_(sink),
      gate_(gate),
      tasks_(executor) {}

net::Awaitable<void> Peers::run() {
  // The group is empty until a configuration names another member; an event that never comes keeps this task alive
  // until then.
  net::Event never(executor_);
  tasks_.spawn([](net::Event* event) -> net::Awaitable<void> { co_await event->wait(); }(&never));
  co_await tasks_.join();
}

void Peers::set_configuration(const core::Configuration& configuration) {
  const base::NodeId self = identity_().node;
  for (const core::Member& member : configuration.members()) {
    if (member.id == self) continue;
    const std::string address = address_of(member);
    if (const auto known = links_.find(member.id); known != links_.end()) {
      known->second->left_since.reset();
      known->second->raft->set_name(address);
      known->second->control->set_name(address);
      continue;
    }
    begin_links({member.id, address});
  }
  for (auto& [id, links] : links_) {
    if (!configuration.contains(id) && !links->left_since) links->left_since = net::now();
  }
}

void Peers::answer(base::NodeId node, const std::string& address) {
  if (links_.contains(node) || links_.size() >= links_max) return;
  if (!base::parse_host_port(address, base::raft_port_default)) return;
  begin_links({node, address});
  links_.at(node)->left_since = net::now();
}

void Peers::begin_links(const core::Member& member) {
  auto links = std::make_unique<Links>();
  links->raft = make_link(member, net::Channel::raft);
  links->control = make_link(member, net::Channel::control);
  tasks_.spawn(run_links(links.get()));
  links_.emplace(member.id, std::move(links));
}

net::Awaitable<void> Peers::run_links(Links* links) {
  net::TaskGroup both(executor_);
  both.spawn(links->raft->run());
  both.spawn(links->control->run());
  co_await both.join();
  std::erase_if(closing_, [&](const auto& closing) { return closing.get() == links; });
}

void Peers::close_left_links(base::Instant now, const std::set<base::NodeId>& connected) {
  for (auto it = links_.begin(); it != links_.end();) {
    auto& left_since = it->second->left_since;
    const bool is_connected_here = connected.contains(it->first);
    if (left_since && is_connected_here) left_since = now;
    // With TLS, each further dial would cost both sides a handshake on the replica's thread.
    const bool is_replaced = it->second->is_address_taken && !is_connected_here;
    if (!left_since || (now - *left_since < left_link_keep && !is_replaced)) {
      ++it;
      continue;
    }
    announced_.erase(it->first);
    closing_.push_back(std::move(it->second));
    it = links_.erase(it);
    closing_.back()->raft->close();
    closing_.back()->control->close();
  }
}

void Peers::note_address(base::NodeId node, const std::string& address, base::Incarnation incarnation) {
  if (!base::parse_host_port(address, base::raft_port_default)) return;
  const auto known = announced_.find(node);
  if (known == announced_.end() && announced_.size() >= announced_max) {
    // Members of other clusters say hello too.
    std::erase_if(announced_, [&](const auto& item) { return !links_.contains(item.first); });
  }
  if (known != announced_.end() && (known->second.incarnation > incarnation || known->second.address == address))
    return;
  announced_.insert_or_assign(node, Announced{address, incarnation});
  const auto links = links_.find(node);
  if (links == links_.end()) return;
  links->second->raft->set_name(address);
  links->second->control->set_name(address);
}

void Peers::note_source(const net::PeerInfo& peer) {
  const auto links = links_.find(peer.node);
  note_met(peer);
  const auto advertised = base::parse_host_port(peer.address, base::raft_port_default);
  boost::system::error_code error;
  const auto address = net::asio::ip::make_address(peer.source, error);
  if (links == links_.end() || !advertised || error) return;
  links->second->source = Source{{address, advertised->port}, net::now()};
  for (auto* link : {links->second->raft.get(), links->second->control.get()}) {
    if (!link->is_connected()) link->redial_soon();
  }
}

std::string Peers::address_of(const core::Member& member) const {
  const auto announced = announced_.find(member.id);
  return announced == announced_.end() ? member.name : announced->second.address;
}

std::unique_ptr<net::PeerLink> Peers::make_link(const core::Member& member, net::Channel channel) {
  net::PeerLinkOptions options;
  options.channel = channel;
  options.gate = gate_;
  return std::make_unique<net::PeerLink>(executor_, member, options, *this, sink_, base::Rng(rng_.next()));
}

bool Peers::send(core::Message message) {
  const auto links = links_.find(message.to);
  if (links == links_.end()) return false;
  // While the control link is down, the raft link takes these messages too: each link has a lane for urgent ones.
  const bool is_overtaking = is_control(message) && links->second->control->is_connected();
  return (is_overtaking ? links->second->control : links->second->raft)->send_at_once(std::move(message));
}

bool Peers::lacks_pulses() const {
  return std::ranges::any_of(links_, [](const auto& item) {
    const Links& links = *item.second;
    return !links.left_since && links.version != 0 && links.version < net::protocol_version_pulses;
  });
}

bool Peers::is_connected(base::NodeId peer) const {
  const auto links = links_.find(peer);
  return links != links_.end() && links->second->raft->is_connected();
}

const net::PeerLink* Peers::link_to(base::NodeId peer) const {
  return is_connected(peer) ? links_.at(peer)->raft.get() : nullptr;
}

std::uint16_t Peers::version_of(base::NodeId peer) const { return is_connected(peer) ? links_.at(peer)->version : 0; }

std::uint16_t Peers::last_version_of(base::NodeId peer) const {
  const auto links = links_.find(peer);
  return links == links_.end() ? 0 : links->second->version;
}

std::map<base::NodeId, PeerTraffic> Peers::traffic() const {
  std::map<base::NodeId, PeerTraffic> out;
  for (const auto& [id, links] : links_) {
    for (const auto* link : {links->raft.get(), links->control.get()}) {
      const net::PeerLinkCounters counters = link->counters();
      out[id].sent_bytes += counters.stream.sent_bytes;
      out[id].dropped_messages += counters.dropped_messages;
    }
  }
  return out;
}

net::Awaitable<base::Result<std::vector<net::Endpoint>>> Peers::resolve(core::Member peer) {
  const auto place = base::parse_host_port(address_of(peer), base::raft_port_default);
  if (!place) co_return place.error();
  auto endpoints = co_await source_.resolve(place->host, place->port);
  const auto links = links_.find(peer.id);
  if (links == links_.end() || !links->second->source) co_return endpoints;
  const Source& source = *links->second->source;
  if (!endpoints) co_return std::vector{source.endpoint};
  std::erase(*endpoints, source.endpoint);
  // A connection from the loopback comes from a proxy in this pod, so it does not tell where the member is.
  const bool is_first = net::now() - source.at < source_outweighs_name && !source.endpoint.address().is_loopback();
  endpoints->insert(is_first ? endpoints->begin() : endpoints->end(), source.endpoint);
  co_return endpoints;
}

void Peers::note_met(const net::PeerInfo& peer) {
  const auto links = links_.find(peer.node);
  if (links == links_.end()) return;
  links->second->version = peer.version;
  links->second->is_unanswered = false;
  links->second->is_address_taken = false;
}

void Peers::on_link_up(const net::PeerInfo& peer) {
  note_met(peer);
  if (link_up_) link_up_(peer);
}

void Peers::on_no_handshake(base::NodeId peer) {
  const auto links = links_.find(peer);
  if (links == links_.end()) return;
  links->second->is_unanswered = true;
  if (no_handshake_) no_handshake_(peer);
}

bool Peers::is_out_of_reach(base::NodeId peer) const {
  const auto found = links_.find(peer);
  if (found == links_.end()) return false;
  const Links& links = *found->second;
  return links.is_unanswered && !links.raft->is_connected() && !links.control->is_connected();
}

void Peers::on_link_down(base::NodeId peer, std::string why) {
  sink_.info("peer", "connection lost: " + why, {{"peer_id", base::to_hex(peer)}});
  refresher_.wake();
}

void Peers::on_round_trip(base::NodeId peer, base::Duration duration) {
  if (round_trip_) round_trip_(peer, duration);
}

void Peers::on_link_refused(base::NodeId peer, const net::Refusal& refusal) {
  sink_.warn("peer", "refused by the peer: " + refusal.text, {{"peer_id", base::to_hex(peer)}});
  if (const auto links = links_.find(peer); links != links_.end()) {
    const bool is_other_member =
        refusal.reason == net::RefusalReason::wrong_receiver || refusal.reason == net::RefusalReason::self_connection;
    links->second->is_address_taken = is_other_member && refusal.node != peer;
  }
  const bool is_superseded =
      refusal.reason == net::RefusalReason::stale_incarnation || refusal.reason == net::RefusalReason::copied;
  if (is_superseded && superseded_) superseded_(refusal);
}

}  // namespace whitewater::runtime
