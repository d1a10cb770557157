#include "status/security.hpp"

namespace whitewater::status {
namespace {

constexpr const char* certificate_subject = "certificate";
constexpr const char* access_subject = "access";

// Adds the findings about one of this member's certificates. `who` names the side that the certificate is presented to:
// "clients" or "members".
void add_certificate(const std::string& who, const DoctorInput::Certificate& certificate, std::int64_t unix_s,
                     std::vector<Finding>& findings) {
  if (!certificate.problem.empty()) {
    findings.push_back(
        {Severity::warning, certificate_subject,
         "newer files for the TLS of " + who + " are not usable, so the old ones stay in force: " + certificate.problem,
         "mend the files before this member restarts: it would not start with them"});
  }
  if (!certificate.warning.empty()) {
    findings.push_back(
        {Severity::warning, certificate_subject, "in the files for the TLS of " + who + ", " + certificate.warning,
         "issue the certificates from a new authority (docs/runbooks/rotation.md), or take this one out if nobody uses it"});
  }
  if (certificate.expires_unix_s == 0) return;
  constexpr std::int64_t day_s = 86'400;
  const std::int64_t left_s = certificate.expires_unix_s - unix_s;
  const std::string days = std::to_string((left_s < 0 ? -left_s : left_s) / day_s) + " days";
  const std::string subject = "the certificate that " + who + " see";
  const std::string step = "renew it, and write the new files to the same places: they are taken over within seconds";
  if (left_s <= 0) {
    findings.push_back({Severity::problem, certificate_subject, subject + " has expired, " + days + " ago", step});
  } else if (left_s < certificate_days_min * day_s) {
    findings.push_back({Severity::warning, certificate_subject, subject + " expires in " + days, step});
  } else {
    findings.push_back({Severity::ok, certificate_subject, who + " may use TLS; its certificate lasts " + days, {}});
  }
}

Finding listener_access(const DoctorInput::Listener& listener) {
  const std::string text = listener.address + ": " + listener.admits;
  if (!listener.bypasses_certificates) return {Severity::ok, "listener", text, {}};
  return {
      Severity::warning, "listener", text + ". Certificates are asked for, but a client in plain text needs none",
      listener.address.starts_with("http://")
          ? "name this address with https://, unless all who reach it may use the API"
          : "set --refuse-plain-text and --trust-loopback=false, or name this address with https:// alone (docs/tls.md)",
      true};
}

Finding peer_access(const DoctorInput::Security& security) {
  if (security.peer_tls == PeerTls::closed)
    return {Severity::ok, access_subject, "members prove themselves to each other by TLS", {}};
  const std::string open = "any process that reaches this port can speak as a member";
  if (security.peer_tls == PeerTls::off) {
    return {Severity::warning, access_subject, open + (security.has_auth ? ", and so get around users and rights" : ""),
            "give all members the same --peer-secret-file, one after the other (docs/tls.md)", true};
  }
  if (security.held_open_s > 0) {
    return {Severity::warning, access_subject,
            open + ": the cluster was opened, for " + std::to_string(security.held_open_s / 60) + " more minutes",
            "`whitewater peers close` closes it now", true};
  }
  const std::string missing = security.without_tls.empty() ? "" : "; still missing: " + security.without_tls;
  return {Severity::warning, access_subject,
          "the cluster closes to plain text once every member has shown its secret or certificate" + missing,
          "start all members with one, or remove those that are gone for good", true};
}

}  // namespace

void add_security(const DoctorInput& input, std::vector<Finding>& findings) {
  const DoctorInput::Security& security = input.security;
  add_certificate("clients", input.certificate, input.unix_s, findings);
  add_certificate("members", security.of_members, input.unix_s, findings);
  if (!security.distrust.empty()) {
    // A peer that fails authentication is only a warning while the cluster still has a leader. The finding is inserted
    // at the front, because it explains all other findings about that peer.
    const Severity severity = input.health.is_leader_known ? Severity::warning : Severity::problem;
    findings.insert(
        findings.begin(),
        {severity, access_subject, "no trust between this member and " + security.distrust,
         "both need a secret in common, or valid certificates of authorities that the other trusts (docs/tls.md)"});
  }
  if (security.peer_tls != PeerTls::unreported) findings.push_back(peer_access(security));
  if (security.shares_authority) {
    findings.push_back(
        {Severity::warning, access_subject,
         "clients and members share an authority: a certificate of it that names a member's host can pass as a member's",
         "set --peer-cert-allowed-cn, or give the members an authority of their own (docs/tls.md)", true});
  }
  for (const DoctorInput::Listener& listener : input.listeners) findings.push_back(listener_access(listener));
  if (security.has_auth) findings.push_back({Severity::ok, access_subject, "clients need a user with rights", {}});
}

}  // namespace whitewater::status
