// Peers: two outgoing links per other member of the configuration, so that no heartbeat, vote or read round waits
// behind entries. Owned by the server; reactor thread. Routes the core's messages to the links and tells the member
// when the one for entries comes up. The configuration decides which members there are.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "discovery/peer_refresher.hpp"
#include "net/peer/peer_link.hpp"
#include "net/task_group.hpp"
#include "runtime/replica_loop.hpp"

namespace whitewater::runtime {

struct PeerTraffic {
  std::uint64_t sent_bytes = 0;
  std::uint64_t dropped_messages = 0;  // before they were sent
};

class Peers final : public MessageSender, public net::PeerLinkOwner {
 public:
  using IdentityView = std::function<net::LocalIdentity()>;

  Peers(net::Executor executor, discovery::PeerSource& source, discovery::PeerRefresher& refresher,
        IdentityView identity, base::Rng rng, base::LogSink& sink, net::PeerGate* gate = net::plain_gate());

  // The links' coroutines; ends only by cancellation.
  net::Awaitable<void> run();
  // Begins links to new members. Links to removed members go on for a moment, because these learn of their removal by
  // them.
  void set_configuration(const core::Configuration& configuration);
  // A member of this cluster has connected that the own configuration, which may be old or empty, does not name: it is
  // answered over a link of its own.
  void answer(base::NodeId node, const std::string& address);
  // Ends the links to processes that the configuration does not name and that have not been connected to this member
  // for `left_link_keep`. It does not wait that long if another member answers at their address. Call it from time to time.
  // `connected`: the peers that are connected to this member `now`.
  void close_left_links(base::Instant now, const std::set<base::NodeId>& connected);
  // A member has said where it can be dialled. That outweighs the configuration; of several runs the newest counts.
  void note_address(base::NodeId node, const std::string& address, base::Incarnation incarnation);
  // An accepted handshake tells more than DNS, which may hold an old answer, or a denial, for half a minute after a
  // pod's restart: the member is where its connection came from. Dialled beside what its name resolves to.
  void note_source(const net::PeerInfo& peer);
  // Where a member is dialled.
  [[nodiscard]] std::string address_of(const core::Member& member) const;
  void on_link_up_call(std::function<void(const net::PeerInfo&)> observer) { link_up_ = std::move(observer); }
  // What this member tells another one about its log.
  void on_testimony_call(std::function<core::Testimony(base::NodeId)> source) { testimony_ = std::move(source); }
  void on_round_trip_call(std::function<void(base::NodeId, base::Duration)> observer) {
    round_trip_ = std::move(observer);
  }
  // A dial has got no answer from the member.
  void on_no_handshake_call(std::function<void(base::NodeId)> observer) { no_handshake_ = std::move(observer); }
  // A peer says that another process is this member.
  void on_superseded_call(std::function<void(const net::Refusal&)> observer) { superseded_ = std::move(observer); }

  bool send(core::Message message) override;
  [[nodiscard]] bool knows_promises(base::NodeId peer) const override {
    // An earlier version relies on being told of each promise after its start.
    return last_version_of(peer) >= net::protocol_version_log_ends;
  }
  [[nodiscard]] bool lacks_pulses() const override;
  // Both links are down, and the last dial has got no answer from the member.
  [[nodiscard]] bool is_out_of_reach(base::NodeId peer) const;
  [[nodiscard]] bool is_connected(base::NodeId peer) const;
  // The link that carries the entries to a member; null while it is not connected.
  [[nodiscard]] const net::PeerLink* link_to(base::NodeId peer) const;
  [[nodiscard]] net::PeerGate* gate() const { return gate_; }
  // The protocol that this member and a connected one speak with each other; 0 while it is not connected.
  [[nodiscard]] std::uint16_t version_of(base::NodeId peer) const;
  // What a member spoke when it was met last, connected or not; 0: not met since this process began.
  [[nodiscard]] std::uint16_t last_version_of(base::NodeId peer) const;
  // To the members that there are links to.
  [[nodiscard]] std::map<base::NodeId, PeerTraffic> traffic() const;

  net::LocalIdentity identity() const override { return identity_(); }
  [[nodiscard]] core::Testimony testimony_for(base::NodeId peer) override {
    return testimony_ ? testimony_(peer) : core::Testimony{};
  }
  net::Awaitable<base::Result<std::vector<net::Endpoint>>> resolve(core::Member peer) override;
  void on_link_up(const net::PeerInfo& peer) override;
  void on_link_down(base::NodeId peer, std::string why) override;
  void on_no_handshake(base::NodeId peer) override;
  void on_round_trip(base::NodeId peer, base::Duration duration) override;
  void on_link_refused(base::NodeId peer, const net::Refusal& refusal) override;

 private:
  struct Source {
    net::Endpoint endpoint;
    base::Instant at;
  };
  struct Links {
    std::unique_ptr<net::PeerLink> raft;
    std::unique_ptr<net::PeerLink> control;
    std::uint16_t version = 0;                // of the newest connection to it or from it
    bool is_unanswered = false;               // a dial was, and no handshake has succeeded since
    bool is_address_taken = false;            // another member has answered a dial, and this one has not been met since
    std::optional<Source> source;             // where it connected from last
    std::optional<base::Instant> left_since;  // in no configuration, and not connected to this member
  };
  struct Announced {
    std::string address;
    base::Incarnation incarnation;
  };
  void note_met(const net::PeerInfo& peer);
  void begin_links(const core::Member& member);
  net::Awaitable<void> run_links(Links* links);
  [[nodiscard]] std::unique_ptr<net::PeerLink> make_link(const core::Member& member, net::Channel channel);

  net::Executor executor_;
  discovery::PeerSource& source_;
  discovery::PeerRefresher& refresher_;
  IdentityView identity_;
  base::Rng rng_;
  base::LogSink& sink_;
  net::PeerGate* gate_;
  net::TaskGroup tasks_;
  std::map<base::NodeId, std::unique_ptr<Links>> links_;
  std::vector<std::unique_ptr<Links>> closing_;
  std::map<base::NodeId, Announced> announced_;  // at most announced_max
  std::function<void(const net::PeerInfo&)> link_up_;
  std::function<void(base::NodeId)> no_handshake_;
  std::function<core::Testimony(base::NodeId)> testimony_;
  std::function<void(base::NodeId, base::Duration)> round_trip_;
  std::function<void(const net::Refusal&)> superseded_;
};

inline constexpr base::Duration left_link_keep = base::seconds(10);
// How long caches keep an answer about a pod, or a denial.
inline constexpr base::Duration source_outweighs_name = base::seconds(30);
inline constexpr std::size_t links_max = 2 * core::configuration_members_max;
inline constexpr std::size_t announced_max = 1024;

}  // namespace whitewater::runtime
