#include "founding/bootstrap.hpp"

#include <algorithm>

namespace whitewater::founding {

std::string refusal_of(const BootstrapOptions& options) {
  if (!base::is_member_name_valid(options.name)) {
    return "the member's name is empty, too long, or has other characters than a host name";
  }
  if (options.node_id.is_zero()) return "the member has no node id";
  if (options.expect > founders_max) return "expect is above " + std::to_string(founders_max);
  if (options.token.size() > token_bytes_max) return "the token is longer than " + std::to_string(token_bytes_max);
  if (options.advertise.size() > advertise_bytes_max || !base::parse_host_port(options.advertise)) {
    return "the advertised address is not host:port";
  }
  if (options.poll_min <= base::Duration(0) || options.poll_max < options.poll_min)
    return "the poll interval is not usable";
  if (std::min(options.settle, options.infer_settle) < base::Duration(0) ||
      options.exchange_timeout <= base::Duration(0)) {
    return "a timeout is negative";
  }
  return {};
}

std::optional<core::Entry> founding_entry(const BootstrapMeta& meta) {
  if (meta.state != MemberState::member || meta.founders.empty()) return std::nullopt;
  const auto set = decode_founder_set(meta.founders);
  if (!set || set->empty()) return std::nullopt;
  core::Entry entry;
  entry.term = base::Term(1);
  entry.index = base::Index(1);
  entry.type = core::EntryType::configuration;
  entry.payload = base::SharedBytes(core::encode(configuration_of(*set)));
  return entry;
}

std::string_view describe(BootstrapPhase phase) {
  switch (phase) {
    case BootstrapPhase::looking:
      return "looking";
    case BootstrapPhase::settling:
      return "settling";
    case BootstrapPhase::preparing:
      return "preparing";
    case BootstrapPhase::refused:
      return "refused";
    case BootstrapPhase::founded:
      return "founded";
    case BootstrapPhase::joined:
      return "joined";
  }
  return "unknown";
}

std::string describe(const BootstrapMeta& meta) {
  std::string text(describe(meta.state));
  if (!meta.cluster_id.is_zero()) text += " of " + base::to_hex(meta.cluster_id);
  if (meta.set_hash != 0) text += " set " + base::to_hex(meta.set_hash);
  return text;
}

std::string describe(const BootstrapAction& action) {
  if (const auto* send = std::get_if<SendExchange>(&action)) {
    return "send to " + describe(send->address) + ": " + describe(send->request);
  }
  if (const auto* persist = std::get_if<Persist>(&action)) return "persist " + describe(persist->meta);
  if (const auto* reply = std::get_if<SendReply>(&action)) return "reply " + describe(reply->reply);
  if (const auto* found = std::get_if<Found>(&action)) {
    return "found cluster " + base::to_hex(found->cluster_id) + ": " + core::describe(found->configuration);
  }
  if (const auto* join = std::get_if<Join>(&action)) return "join cluster " + base::to_hex(join->cluster_id);
  if (const auto* seen = std::get_if<PeerSeen>(&action)) return "seen " + describe(seen->info);
  if (const auto* orphaned = std::get_if<Orphaned>(&action)) {
    return "orphaned by cluster " + base::to_hex(orphaned->cluster_id);
  }
  return "refuse: " + std::get<Refuse>(action).reason;
}

std::string describe(const BootstrapStatus& status) {
  return std::string(describe(status.phase)) + ": " + status.reason;
}

}  // namespace whitewater::founding
