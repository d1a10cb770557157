#include "status/sickness_findings.hpp"

namespace whitewater::status {
namespace {

std::string_view step_for(base::Symptom symptom) {
  switch (symptom) {
    case base::Symptom::cut_off:
      return "if the other members run, look for a firewall rule or a network policy between them and this one";
    case base::Symptom::slow:
      return "look at its CPU limit (throttling), at swapping and neighbours on its node, and at its network";
    case base::Symptom::slow_link:
      return "look at the network between it and the leader. `etcdctl move-leader` to a third member avoids that link";
    case base::Symptom::disk_stalled:
      return "look at its volume and its node (`iostat`)";
    case base::Symptom::behind:
      return "wait if it is getting a snapshot; else look at its disk and its CPU limit";
    case base::Symptom::entries_lost:
      return "its network probably drops large packets: compare the MTU of its node with that of the others (`ping -M do -s 1400`)";
    case base::Symptom::none:
      break;
  }
  return {};
}

void add(const std::string& name, base::Symptom symptom, std::vector<Finding>& findings) {
  if (symptom == base::Symptom::none) return;
  findings.push_back({Severity::warning, "sickness", name + " is sick: it " + std::string(base::row_of(symptom).text),
                      std::string(step_for(symptom)) + ". The runbook WhitewaterMemberSick has more"});
}

}  // namespace

void add_sickness(const DoctorInput& input, std::vector<Finding>& findings) {
  add(input.name, input.symptom, findings);
  for (const DoctorInput::Peer& peer : input.peers) add(peer.name, peer.symptom, findings);
}

}  // namespace whitewater::status
