#include "discovery/candidate.hpp"

#include <algorithm>
#include <charconv>
#include <set>

#include "base/assert.hpp"
#include "base/text.hpp"

namespace whitewater::discovery {

using base::Errc;
using base::Result;

namespace {

constexpr std::size_t ordinal_digits_max = 6;

}  // namespace

std::optional<std::uint32_t> ordinal_of(std::string_view name) {
  const auto dash = name.rfind('-');
  if (dash == std::string_view::npos || dash == 0) return std::nullopt;
  const auto digits = name.substr(dash + 1);
  if (!base::is_digits(digits) || digits.size() > ordinal_digits_max) return std::nullopt;
  if (digits.size() > 1 && digits.front() == '0') return std::nullopt;
  std::uint32_t value = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), value);
  return value;
}

std::string_view stem_of(std::string_view name) { return ordinal_of(name) ? name.substr(0, name.rfind('-')) : name; }

std::string pod_name_of(std::string_view host) {
  if (base::is_ip_literal(host)) return std::string(host);
  return std::string(host.substr(0, host.find('.')));
}

Candidate make_candidate(std::string name, base::HostPort address, std::vector<std::string> addresses) {
  auto ordinal = ordinal_of(name);
  Candidate candidate;
  candidate.name = std::move(name);
  candidate.address = std::move(address);
  candidate.addresses = std::move(addresses);
  candidate.ordinal = ordinal;
  return candidate;
}

std::set<std::string> wanted_places(const PeerSet& peers, const std::optional<Replicas>& replicas,
                                    std::string_view own_name) {
  const std::string_view stem = stem_of(own_name);
  const bool is_stated = replicas && replicas->count > 0;
  std::set<std::string> places;
  std::uint32_t first = is_stated ? replicas->first_ordinal : 0;
  std::uint32_t end = is_stated ? first + replicas->count : 0;
  for (const Candidate& peer : peers.peers) {
    const bool is_literal = base::is_ip_literal(peer.address.host);
    if (is_literal) places.insert(describe(peer.address));
    if (is_stated && stem_of(peer.name) == stem) continue;
    places.insert(peer.name);
    if (!is_literal) places.insert(pod_name_of(peer.address.host));
    if (peer.ordinal && stem_of(peer.name) == stem) end = std::max(end, *peer.ordinal + 1);
  }
  for (end = std::min<std::uint32_t>(end, first + candidates_max); first < end; ++first) {
    places.insert(std::string(stem) + "-" + std::to_string(first));
  }
  return places;
}

CandidateBook::CandidateBook(std::string source, std::string absence) {
  set_.source = std::move(source);
  set_.absence = std::move(absence);
}

bool CandidateBook::on_answer(base::Instant now, std::vector<Candidate> peers, base::Duration ttl) {
  if (peers.empty()) {
    on_failure("the answer held no peer");
    return false;
  }
  std::set<base::HostPort> before;
  for (const auto& [address, known] : known_) before.insert(address);
  std::set<base::HostPort> in_answer;
  for (auto& peer : peers) {
    if (in_answer.size() == candidates_max) break;
    in_answer.insert(peer.address);
    auto address = peer.address;
    known_.insert_or_assign(std::move(address), Known{std::move(peer), now});
  }
  newest_count_ = in_answer.size();
  std::erase_if(known_, [&](const auto& item) { return now - item.second.last_seen > candidate_keep; });
  // If too many peer addresses are remembered, drop those that discovery has not returned for the longest time. This
  // never drops an address from the newest result, which was cut to `candidates_max` above.
  while (known_.size() > candidates_max) {
    known_.erase(std::min_element(known_.begin(), known_.end(), [](const auto& a, const auto& b) {
      return a.second.last_seen < b.second.last_seen;
    }));
  }
  set_.as_of = now;
  set_.is_known = true;
  set_.last_error.clear();
  set_.next_step.clear();
  set_.ttl = ttl;
  rebuild(now);
  std::set<base::HostPort> after;
  for (const auto& [address, known] : known_) after.insert(address);
  WW_ASSERT(!set_.peers.empty());
  return before != after;
}

void CandidateBook::on_failure(std::string reason, std::string next_step) {
  set_.is_stale = true;
  set_.last_error = std::move(reason);
  set_.next_step = std::move(next_step);
}

void CandidateBook::rebuild(base::Instant now) {
  set_.peers.clear();
  set_.is_stale = false;
  for (const auto& [address, known] : known_) {
    set_.peers.push_back(known.candidate);
    set_.peers.back().is_current = known.last_seen == now;
    if (!set_.peers.back().is_current) set_.is_stale = true;
  }
  if (set_.is_list) set_.expect = static_cast<std::uint32_t>(set_.peers.size());
}

Result<std::vector<Candidate>> parse_peer_list(std::string_view text, std::uint16_t default_port) {
  std::vector<Candidate> peers;
  std::set<std::string> names;
  while (!text.empty()) {
    const auto comma = text.find(',');
    auto entry = base::trimmed(text.substr(0, comma));
    text = comma == std::string_view::npos ? std::string_view() : text.substr(comma + 1);
    if (entry.empty()) continue;
    std::string name;
    if (const auto equals = entry.find('='); equals != std::string_view::npos) {
      name = base::trimmed(entry.substr(0, equals));
      entry = base::trimmed(entry.substr(equals + 1));
      if (!base::is_member_name_valid(name)) return Errc::malformed;
    }
    auto address = base::parse_host_port(entry, default_port);
    if (!address) return address.error();
    if (name.empty()) name = pod_name_of(address->host);
    // Names must be unique, so an unnamed entry with an IP address is named "ip:port". Several entries may then share
    // an IP address if their ports differ.
    if (base::is_ip_literal(name)) name = describe(*address);
    if (!names.insert(name).second) return Errc::malformed;
    if (peers.size() == candidates_max) return Errc::limit_exceeded;
    peers.push_back(make_candidate(std::move(name), std::move(*address)));
  }
  if (peers.empty()) return Errc::malformed;
  return peers;
}

std::string describe(const PeerSet& set) {
  std::string text = set.source + ": ";
  std::string names;
  std::string guesses;
  std::size_t count = 0;
  for (const auto& peer : set.peers) {
    auto& list = peer.is_guess ? guesses : names;
    list += (list.empty() ? "" : ", ") + peer.name;
    if (!peer.is_guess) ++count;
  }
  if (!set.is_known) {
    text += "no answer yet";
  } else {
    text += std::to_string(count) + " candidates" + (names.empty() ? "" : ": ") + names;
    if (set.is_stale) text += " (partly or all from an older answer)";
  }
  if (!guesses.empty()) text += "; found under names guessed from the own one: " + guesses;
  if (!set.last_error.empty()) text += "; the last attempt failed: " + set.last_error;
  if (!set.next_step.empty()) text += "; next step: " + set.next_step;
  return text;
}

}  // namespace whitewater::discovery
