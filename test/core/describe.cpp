#include "core/describe.hpp"

#include <fmt/format.h>

namespace whitewater::core {
namespace {

struct Describer {
  std::string operator()(const AppendRequest& m) const {
    std::string text =
        fmt::format("Append prev={}/{} commit={}", m.prev_term.value, m.prev_index.value, m.commit.value);
    if (!m.promised.is_zero()) text += fmt::format(" promised={}", m.promised.value);
    if (!m.entries.empty()) {
      fmt::format_to(std::back_inserter(text), " entries=[{}{}]", describe(m.entries.front()),
                     m.entries.size() > 1 ? " .. " + describe(m.entries.back()) : "");
    }
    return text;
  }
  std::string operator()(const AppendResponse& m) const {
    if (!m.rejected) return fmt::format("AppendOk match={}", m.index.value);
    return fmt::format("AppendReject prev={} hint={}/{}", m.index.value, m.hint_term.value, m.hint_index.value);
  }
  std::string operator()(const Heartbeat& m) const {
    const std::string behind = m.leader_commit > m.commit ? fmt::format(" of {}", m.leader_commit.value) : "";
    return fmt::format("Heartbeat commit={}{} round={}", m.commit.value, behind, m.read_round);
  }
  std::string operator()(const HeartbeatResponse& m) const { return fmt::format("HeartbeatOk round={}", m.read_round); }
  std::string operator()(const VoteRequest& m) const {
    return fmt::format("{}VoteRequest last={}/{}{}", m.pre_vote ? "Pre" : "", m.last_term.value, m.last_index.value,
                       m.transfer ? " transfer" : "");
  }
  std::string operator()(const VoteResponse& m) const {
    return fmt::format("{}Vote {}", m.pre_vote ? "Pre" : "", m.granted ? "granted" : "refused");
  }
  std::string operator()(const TimeoutNow&) const { return "TimeoutNow"; }
  std::string operator()(const Pulse& m) const { return fmt::format("Pulse round={} late={}", m.round, m.late.size()); }
  std::string operator()(const PulseAnswer& m) const { return fmt::format("PulseAnswer round={}", m.round); }
  std::string operator()(const ForwardedProposals& m) const {
    return fmt::format("Forward count={}", m.proposals.size());
  }
  std::string operator()(const ForwardedChange& m) const { return "ForwardChange " + describe(m.change); }
  std::string operator()(const ForwardRejected& m) const {
    return fmt::format("ForwardRejected count={} reason={}", m.requests.size(),
                       base::make_error_code(m.reason).message());
  }
  std::string operator()(const ReadIndexRequest& m) const { return fmt::format("ReadIndex tag={}", m.tag); }
  std::string operator()(const ReadIndexResponse& m) const {
    return m.refused ? fmt::format("ReadIndexRefused tag={}", m.tag)
                     : fmt::format("ReadIndexOk tag={} index={}", m.tag, m.index.value);
  }
};

}  // namespace

std::string describe(EntryType type) {
  switch (type) {
    case EntryType::noop:
      return "noop";
    case EntryType::configuration:
      return "configuration";
    case EntryType::command:
      return "command";
  }
  return is_command(type) ? "later command" : "unknown";
}

std::string describe(const Entry& entry) {
  return fmt::format("{}/{} {} {}B", entry.term.value, entry.index.value, describe(entry.type),
                     entry.payload.size_bytes());
}

std::string describe(const ConfigurationChange& change) {
  static constexpr const char* names[] = {"?", "add-learner", "promote", "demote", "remove"};
  std::string text;
  for (const MemberChange& one : change.changes) {
    fmt::format_to(std::back_inserter(text), "{}{}({})", text.empty() ? "" : " ", names[static_cast<int>(one.kind)],
                   base::to_hex(one.member.id));
  }
  return text;
}

std::string describe(const Message& message) {
  return fmt::format("{}->{} term={} {}", message.from.value, message.to.value, message.term.value,
                     std::visit(Describer{}, message.body));
}

std::string describe(const Progress& p) {
  static constexpr const char* names[] = {"probe", "replicate", "snapshot"};
  return fmt::format("{} match={} next={} in_flight={}", names[static_cast<int>(p.state())], p.match().value,
                     p.next().value, p.in_flight_messages());
}

}  // namespace whitewater::core
