#include "runtime/copied_cluster.hpp"

#include <utility>

#include "base/assert.hpp"
#include "base/sha256.hpp"
#include "discovery/candidate.hpp"
#include "options/options.hpp"

namespace whitewater::runtime {
namespace {

// Returns the domain of an address, which is the part of the host name after the pod's name, with its leading dot.
// Returns an empty string for an IP address or a single-label name.
std::string domain_of(const std::string& address) {
  const auto place = base::parse_host_port(address, base::raft_port_default);
  if (!place || base::is_ip_literal(place->host)) return {};
  const auto dot = place->host.find('.');
  return dot == std::string::npos ? std::string() : place->host.substr(dot);
}

}  // namespace

CopiedCluster::CopiedCluster(base::ClusterId original, const std::string& name, const std::string& old_address,
                             const std::string& own_address)
    : seed_("copy of " + base::to_hex(original) + " as " + name),
      cluster_(base::id_by_sha256(seed_)),
      old_domain_(domain_of(old_address)),
      new_domain_(domain_of(own_address)) {}

CopiedCluster CopiedCluster::of_one(const core::Member& survivor, const std::string& seed) {
  CopiedCluster alone({}, seed, {}, {});
  alone.survivor_ = {alone.node(survivor.id), survivor.name};
  return alone;
}

base::NodeId CopiedCluster::node(base::NodeId original) const {
  return original.is_zero() ? original : base::NodeId(base::id_by_sha256(seed_ + ", member " + base::to_hex(original)));
}

std::string CopiedCluster::address(base::NodeId node, const std::string& original) const {
  const auto place = base::parse_host_port(original, base::raft_port_default);
  const std::uint16_t port = place ? place->port : base::raft_port_default;
  const bool is_in_domain = place && !old_domain_.empty() && !new_domain_.empty() && place->host.ends_with(old_domain_);
  if (!is_in_domain) return "copy-" + base::to_hex(node) + ".invalid:" + std::to_string(port);
  return place->host.substr(0, place->host.size() - old_domain_.size()) + new_domain_ + ":" + std::to_string(port);
}

core::Configuration CopiedCluster::configuration(const core::Configuration& original) const {
  core::Configuration renamed;
  if (survivor_) {
    renamed.voters = {*survivor_};
    return renamed;
  }
  renamed = original;
  for (auto* members : {&renamed.voters, &renamed.outgoing, &renamed.learners, &renamed.next_learners}) {
    for (core::Member& member : *members) {
      const base::NodeId id = node(member.id);
      member = {id, address(id, member.name)};
    }
  }
  return core::normalized(std::move(renamed));
}

core::Entry CopiedCluster::entry(core::Entry original) const {
  // Clear the id of the client request that proposed the entry. The entry is being copied to a new cluster, where no
  // client waits for its result.
  original.request = {};
  if (original.type != core::EntryType::configuration) return original;
  const auto decoded = core::decode_configuration(original.payload.view());
  WW_ASSERT_MSG(decoded.has_value(), "a configuration entry of the own log does not decode");
  original.payload = base::SharedBytes(core::encode(configuration(*decoded)));
  return original;
}

core::HardState CopiedCluster::hard_state(core::HardState original) const {
  original.vote = node(original.vote);
  return original;
}

}  // namespace whitewater::runtime
