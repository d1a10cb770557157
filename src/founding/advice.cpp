#include <algorithm>

#include "discovery/dns/guesses.hpp"
#include "founding/founding_fsm.hpp"

// This file builds the advice in the bootstrap status, which tells an operator what to do while the bootstrap is
// waiting.
namespace whitewater::founding {

// Returns advice for the operator when the initial members in `names` do not answer. The result is empty if there is no
// specific advice.
std::string FoundingFsm::step_for_silent(const std::vector<std::string>& names) const {
  if (!book_.next_step.empty()) return book_.next_step;
  if (!options_.is_pod) return {};
  std::string pods;
  for (const auto& name : names) pods += " " + name;
  return "`kubectl get pods` shows whether they start. If there are no such pods, the StatefulSet needs a replica for "
         "each founder. One that never started (a wrong image, an older template) loses "
         "nothing by `kubectl delete pod" +
         pods +
         "`, and comes back from the present template. At one that runs, `whitewater doctor` tells why it does not "
         "answer; a network policy must allow the port from pod to pod";
}

// Returns advice for the operator if the pods' ordinals do not start where the bootstrap expects. `first` is the name
// of the expected first pod. For example, pods numbered from 1 would wait forever for pod 0.
//
// If peer discovery is failing, returns the advice for that failure instead. Returns an empty string if neither problem
// applies.
std::string FoundingFsm::step_for_first(const Round& round, const std::string& first) const {
  if (!book_.next_step.empty()) return book_.next_step;
  std::uint32_t lowest = *ordinal_;
  for (const auto& [ordinal, infos] : round.ordinals) lowest = std::min(lowest, ordinal);
  if (lowest < first_ordinal() && options_.first) {
    return "the names begin at " + std::to_string(lowest) +
           ", and --bootstrap-first (WHITEWATER_BOOTSTRAP_FIRST) says " + std::to_string(first_ordinal()) +
           ": correct it on all members";
  }
  if (lowest <= first_ordinal() || book_.is_discovered(first)) return {};
  const auto number = std::to_string(lowest);
  return "if there is no " + first + " because the names begin at " + number +
         " (spec.ordinals.start of the StatefulSet), say so on all members: --bootstrap-first " + number +
         " (WHITEWATER_BOOTSTRAP_FIRST). Else " + first + " has to start: `whitewater doctor` at it tells more";
}

// Returns advice for the operator when the initial member `name` answers, but not at the address that it advertises.
std::string FoundingFsm::step_for_address(const std::string& name, const std::string& advertise) {
  const auto address = base::parse_host_port(advertise);
  const auto pod = address ? discovery::guess_basis_of(address->host) : std::nullopt;
  if (!pod) {
    return "correct --advertise (WHITEWATER_ADVERTISE) of " + name + ": every member must reach it at that address";
  }
  const auto service = pod->domain.substr(0, pod->domain.find('.'));
  return "serviceName of the StatefulSet must be the name of the headless service: pods have names in DNS only under "
         "it. It is " +
         service + ": correct it, or add a headless service of that name with publishNotReadyAddresses: true";
}

// Returns the address at which `founder` answered in this round of HELLO requests. Returns nullopt if it answered at
// its advertised address, or did not answer at all.
std::optional<base::HostPort> FoundingFsm::other_address_of(const Founder& founder) const {
  const auto advertised = base::parse_host_port(founder.advertise);
  std::optional<base::HostPort> other;
  for (const auto& [address, answer] : answers_) {
    if (!answer.info || answer.info->node_id != founder.node_id) continue;
    if (advertised && address == *advertised) return std::nullopt;
    other = address;
  }
  return other;
}

// Updates the bootstrap status on the member that coordinates the two-phase commit. The status lists the initial
// members that have not yet accepted its PREPARE, and why each request failed.
void FoundingFsm::report_drives() {
  std::string text;
  std::string step;
  std::vector<std::string> silent;
  for (const auto& [id, drive] : drives_) {
    if (drive.is_done) continue;
    const auto* founder = prepared_.find(id);
    text += (text.empty() ? "" : ", ") + founder->name;
    if (drive.failure.empty()) continue;
    if (const auto other = other_address_of(*founder)) {
      text += " (it answers at " + describe(*other) + ", and not at the address that it advertises, " +
              founder->advertise + ": " + drive.failure + ")";
      step = step_for_address(founder->name, founder->advertise);
    } else {
      text += " (" + drive.failure + ")";
      silent.push_back(founder->name);
    }
  }
  if (step.empty() && !silent.empty()) step = step_for_silent(silent);
  set_status(BootstrapPhase::preparing,
             "all founders agree; waiting for the promise of " + (text.empty() ? std::string("nobody") : text), step);
}

// Updates the status of an initial member that is waiting for PREPARE from the member that coordinates the bootstrap. A
// coordinator in the state `prepared` has already sent PREPARE. In that case, the status reports that this member is
// unreachable at its advertised address.
void FoundingFsm::report_coordinator(const Round& round, const Founder& coordinator, const std::string& who,
                                     const std::string& remark) {
  const auto text = who + " answer and agree; waiting for " + coordinator.name;
  const auto info = round.infos.find(coordinator.node_id);
  if (info == round.infos.end() || info->second.state != MemberState::prepared) {
    return set_status(BootstrapPhase::settling, text + " to coordinate" + remark);
  }
  set_status(BootstrapPhase::settling,
             text + ", which asks for this member's promise and does not reach it at the address that it advertises, " +
                 options_.advertise + remark,
             step_for_address(options_.name, options_.advertise));
}

// Returns advice to set --bootstrap-expect if the bootstrap cannot start without that option, and an empty string
// otherwise. Without the option, this member's name must end in an ordinal, and a member with ordinal 0 must be known.
std::string FoundingFsm::step_for_count(const Round& round) const {
  const auto first = std::string(discovery::stem_of(options_.name)) + "-0";
  if (ordinal_ && (ordinal_ == 0U || round.ordinals.contains(0) || book_.is_discovered(first))) return {};
  return "state the number of founders on all members, --bootstrap-expect N (WHITEWATER_BOOTSTRAP_EXPECT): then their "
         "names need not begin at 0";
}

}  // namespace whitewater::founding
