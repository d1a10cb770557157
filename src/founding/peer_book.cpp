#include "founding/peer_book.hpp"

#include <algorithm>

namespace whitewater::founding {

bool PeerBook::take(const discovery::PeerSet& peers) {
  bool is_new = !has_answered;
  has_answered = true;
  is_list = peers.is_list;
  are_records = peers.source == "dns";
  states_one = peers.expect == 1;
  absence = peers.absence.empty() ? "not found by discovery" : peers.absence;
  next_step = peers.next_step;
  if (!peers.last_error.empty()) absence += "; last question: " + peers.last_error;
  if (peers.peers.empty()) return is_new;  // An empty result proves nothing, so keep the known peers.
  const auto ordinal = discovery::ordinal_of(name);
  std::map<base::HostPort, Known> next;
  for (const auto& peer : peers.peers) {
    const bool is_of_this_set = peer.name != name && discovery::ordinal_of(peer.name) && ordinal &&
                                discovery::stem_of(peer.name) == discovery::stem_of(name);
    const bool exists_now = peer.is_current && !peer.is_guess && !peer.is_terminating;
    if (next.size() < discovery::candidates_max) {
      const bool may_exist = !peer.is_guess && !peer.is_terminating;
      next.emplace(peer.address, Known{peer.name, is_of_this_set && exists_now, may_exist, peer.is_current});
    }
  }
  for (const auto& [address, known] : next) is_new = is_new || !discovered.contains(address);
  discovered = std::move(next);
  return is_new;
}

void PeerBook::add_contact(base::Instant now, const base::HostPort& address, const std::string& peer_name) {
  // A peer now advertises `address`, so stop treating that address as one of this member's own.
  own_addresses.erase(address);
  if (discovered.contains(address)) return;
  if (!contacts.contains(address) && contacts.size() == contacts_max) {
    contacts.erase(std::min_element(contacts.begin(), contacts.end(), [](const auto& a, const auto& b) {
      return a.second.heard_at < b.second.heard_at;
    }));
  }
  contacts.insert_or_assign(address, Contact{peer_name, now});
}

void PeerBook::note_own_address(const base::HostPort& address) {
  if (base::is_ip_literal(address.host) && own_addresses.size() < discovery::candidates_max) {
    own_addresses.insert(address);
  }
}

std::map<base::HostPort, std::string> PeerBook::targets() const {
  std::map<base::HostPort, std::string> out;
  for (const auto& [address, known] : discovered) out.emplace(address, known.name);
  for (const auto& [address, contact] : contacts) out.emplace(address, contact.name);
  std::erase_if(out, [this](const auto& item) { return is_own(item.first, item.second); });
  return out;
}

// Returns true if `address` leads to this member itself. A peer with this member's name counts as this member, unless
// discovery lists that name at several addresses. In that case only the HELLO answers can show which address is this
// member's.
bool PeerBook::is_own(const base::HostPort& address, const std::string& peer_name) const {
  if (own_addresses.contains(address) || address == base::parse_host_port(advertise).value()) return true;
  return peer_name == name && std::count_if(discovered.begin(), discovered.end(), [&](const auto& item) {
                                return item.second.name == peer_name && item.second.may_exist;
                              }) <= 1;
}

bool PeerBook::is_discovered(const std::string& peer_name) const {
  return std::any_of(discovered.begin(), discovered.end(),
                     [&](const auto& item) { return item.second.name == peer_name; });
}

bool PeerBook::may_exist(const base::HostPort& address, base::Instant now) const {
  if (const auto known = discovered.find(address); known != discovered.end()) return known->second.may_exist;
  const auto contact = contacts.find(address);
  return contact != contacts.end() && now - contact->second.heard_at <= discovery::candidate_keep;
}

}  // namespace whitewater::founding
