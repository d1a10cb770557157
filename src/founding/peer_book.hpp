// PeerBook: where peers may be, for the founding and for the roll call afterwards: the addresses that discovery knows,
// those of peers that dialled this member, and those that lead back to this member itself. Pure; decides nothing.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "base/time.hpp"
#include "discovery/candidate.hpp"

namespace whitewater::founding {

// The most peers that dialled this member and that discovery does not know (yet). Beyond it, the one that has been
// silent for longest is forgotten.
inline constexpr std::size_t contacts_max = 64;

struct PeerBook {
  // An address that discovery knows.
  struct Known {
    std::string name;
    bool may_be_member = false;  // a pod of this set that exists now: nothing is inferred while it is silent
    bool may_exist = false;      // not merely guessed, and not known to be terminating
    bool is_current = false;     // held by the newest good answer
  };
  // A peer that dialled this one.
  struct Contact {
    std::string name;
    base::Instant heard_at;
  };

  // This member's name and its "host:port".
  PeerBook(std::string own_name, std::string own_address)
      : name(std::move(own_name)), advertise(std::move(own_address)) {}

  // True when discovery answered for the first time, or knows an address that it did not know before.
  bool take(const discovery::PeerSet& peers);
  void add_contact(base::Instant now, const base::HostPort& address, const std::string& peer_name);
  // An IP address that leads to this member does so as long as this process runs; a name may lead elsewhere next time.
  void note_own_address(const base::HostPort& address);

  // The peers to ask, by address; this member is not among them.
  [[nodiscard]] std::map<base::HostPort, std::string> targets() const;
  [[nodiscard]] bool is_own(const base::HostPort& address, const std::string& peer_name) const;
  [[nodiscard]] bool is_discovered(const std::string& peer_name) const;
  // A peer that discovery named or that contacted this member, and that is not known to be gone.
  [[nodiscard]] bool may_exist(const base::HostPort& address, base::Instant now) const;

  std::string name;
  std::string advertise;
  std::map<base::HostPort, Known> discovered;
  std::map<base::HostPort, Contact> contacts;          // with our token, or members that dialled for Raft
  std::set<base::HostPort> own_addresses;              // beside the advertised one
  std::string absence = "not found by discovery yet";  // why a peer has no address
  std::string next_step;      // how to repair discovery, where that is known; has to be done before anything else
  bool has_answered = false;  // discovery has come back at least once, also with an error
  bool are_records = false;   // the peers come from SRV records, which changes the advice
  bool states_one = false;    // the source itself says that there is one founder
  bool is_list = false;       // discovery is a list that all members have
};

}  // namespace whitewater::founding
