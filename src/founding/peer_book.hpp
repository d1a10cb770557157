// PeerBook holds the addresses at which peers may be reached, for the HELLO requests during and after the bootstrap. It
// records the addresses from discovery, the addresses of peers that have connected to this member, and the addresses
// that lead back to this member itself. It does no I/O and makes no decisions.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "base/time.hpp"
#include "discovery/candidate.hpp"

namespace whitewater::founding {

// The maximum number of remembered peers that have connected to this member but are unknown to discovery. At the limit,
// the peer that has been silent for longest is forgotten.
inline constexpr std::size_t contacts_max = 64;

struct PeerBook {
  // The information that discovery has reported about one address.
  struct Known {
    std::string name;
    // True if this is another pod of this member's StatefulSet that currently exists. If the number of initial members
    // is not configured, the bootstrap waits until every such pod responds.
    bool may_be_member = false;
    // True if discovery really listed this peer, and the peer is not known to be terminating. It is false for a name
    // that was only derived from this member's name by changing the ordinal.
    bool may_exist = false;
    bool is_current = false;  // True if the latest successful discovery result contains this address.
  };
  // A peer that has connected to this member.
  struct Contact {
    std::string name;
    base::Instant heard_at;
  };

  // Takes this member's name and its advertised "host:port".
  PeerBook(std::string own_name, std::string own_address)
      : name(std::move(own_name)), advertise(std::move(own_address)) {}

  // Stores a discovery result. Returns true if it is the first result, or if it contains a new address.
  bool take(const discovery::PeerSet& peers);
  void add_contact(base::Instant now, const base::HostPort& address, const std::string& peer_name);
  // Remembers that `address` leads to this member itself, but only if it is an IP address. An IP address keeps leading
  // here while this process runs, whereas a host name may resolve differently next time.
  void note_own_address(const base::HostPort& address);

  // Returns the address and name of every peer to which HELLO should be sent. This member is not included.
  [[nodiscard]] std::map<base::HostPort, std::string> targets() const;
  [[nodiscard]] bool is_own(const base::HostPort& address, const std::string& peer_name) const;
  [[nodiscard]] bool is_discovered(const std::string& peer_name) const;
  // Returns true if discovery has reported a peer at `address`, or a peer has recently connected from there, and that
  // peer is not known to be terminating.
  [[nodiscard]] bool may_exist(const base::HostPort& address, base::Instant now) const;

  std::string name;
  std::string advertise;
  std::map<base::HostPort, Known> discovered;
  // The peers that have contacted this member. Each has either sent a bootstrap request with the same --bootstrap-token
  // as this member's, or tried to open a Raft connection.
  std::map<base::HostPort, Contact> contacts;
  // The addresses that lead to this member, in addition to its advertised address.
  std::set<base::HostPort> own_addresses;
  // The text that explains to an operator why a peer has no address.
  std::string absence = "not found by discovery yet";
  // Advice on how to repair discovery, if the cause of its failure is known. It takes precedence over all other advice.
  std::string next_step;
  bool has_answered = false;  // True once discovery has returned at least once, even if only with an error.
  // True if the peers come from DNS SRV records. This only affects the advice to the operator.
  bool are_records = false;
  bool states_one = false;  // True if the discovery source itself specifies that there is exactly one initial member.
  bool is_list = false;     // True if the peers come from a static list that is the same on all members.
};

}  // namespace whitewater::founding
