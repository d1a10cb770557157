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

std::string describe(const BootstrapStatus& status) {
  return std::string(describe(status.phase)) + ": " + status.reason;
}

}  // namespace whitewater::founding
