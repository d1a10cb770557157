#include "net/port_policy.hpp"

namespace whitewater::net {
namespace {

Admission once_if(bool is_allowed) { return is_allowed ? Admission::one_request : Admission::wrong_port; }

Admission admit_member(const PortPolicy& policy, Page page) {
  if (policy.members_administer) return Admission::client;
  // Keep a member's connection open for further requests. The cluster's web page polls the members every two seconds,
  // and a TLS handshake costs many times more than the response.
  const bool is_allowed = page == Page::of_members || page == Page::open_row || page == Page::version;
  return is_allowed ? Admission::each_request : Admission::wrong_port;
}

Admission admit_client(const PortPolicy& policy, const Arrival& arrival) {
  const bool may_be_plain = policy.transport == Transport::plain || policy.plain_clients == PlainText::of_all ||
                            (policy.plain_clients == PlainText::of_this_machine && arrival.is_loopback);
  if (arrival.handshake == Handshake::none && !may_be_plain) {
    const bool is_open = arrival.page == Page::monitoring || arrival.page == Page::open_row;
    return is_open ? Admission::one_request : Admission::needs_tls;
  }
  if (policy.api == ClientApi::grpc && arrival.protocol == Protocol::http1) return Admission::wrong_port;
  if (policy.api == ClientApi::http && arrival.protocol == Protocol::http2) return Admission::wrong_port;
  return Admission::client;
}

bool gets_api(const PortPolicy& policy, Handshake handshake, bool is_loopback = false) {
  const Protocol protocol = policy.api == ClientApi::grpc ? Protocol::http2 : Protocol::http1;
  return admit(policy, {protocol, handshake, Page::other, is_loopback}) == Admission::client;
}

}  // namespace

bool takes(const PortPolicy& policy, Handshake handshake) {
  switch (handshake) {
    case Handshake::none:
      return policy.transport != Transport::tls;
    case Handshake::of_client:
      if (policy.audience == Audience::monitoring) return policy.transport == Transport::tls;
      return policy.audience != Audience::members && policy.transport != Transport::plain;
    case Handshake::of_member:
      if (policy.audience == Audience::clients || policy.audience == Audience::monitoring) return false;
      // Accept a TLS connection from another member even on an http:// peer address. A member that has TLS credentials
      // always dials with TLS, because its cluster may have started to require TLS.
      return policy.serves_peers || policy.transport != Transport::plain;
  }
  return false;
}

Admission admit(const PortPolicy& policy, const Arrival& arrival) {
  if (!takes(policy, arrival.handshake)) {
    return arrival.handshake == Handshake::none ? Admission::needs_tls : Admission::wrong_port;
  }
  if (arrival.protocol == Protocol::peer) {
    // Do not check here whether peers must use TLS. That setting can change at run time, and PeerGate enforces it
    // later.
    return policy.serves_peers && arrival.handshake != Handshake::of_client ? Admission::peer : Admission::wrong_port;
  }
  const Page page = arrival.page;
  if (arrival.handshake == Handshake::of_member) return admit_member(policy, page);
  if (policy.audience == Audience::monitoring) return once_if(page == Page::monitoring);
  if (policy.audience == Audience::members) {
    return once_if(page == Page::open_row ||
                   page == (policy.transport == Transport::either ? Page::monitoring : Page::version));
  }
  return admit_client(policy, arrival);
}

PlainText plain_clients_of(const PortPolicy& policy) {
  if (gets_api(policy, Handshake::none)) return PlainText::of_all;
  return gets_api(policy, Handshake::none, true) ? PlainText::of_this_machine : PlainText::of_nobody;
}

std::string describe(const PortPolicy& policy, const PortCredentials& credentials) {
  std::string text;
  const auto add = [&](bool applies, const std::string& who) {
    if (applies) text += (text.empty() ? "" : "; ") + who;
  };
  const auto is_peer = [&](Handshake by) { return admit(policy, {Protocol::peer, by}) == Admission::peer; };
  const auto is_monitor = [&](Handshake by) {
    return admit(policy, {Protocol::http1, by, Page::monitoring}) == Admission::one_request;
  };
  std::string clients = "clients";
  if (policy.api != ClientApi::both) clients.insert(0, policy.api == ClientApi::grpc ? "gRPC " : "HTTP ");
  const std::string by_tls = credentials.asks_client_certificate ? " by TLS with a certificate" : " by TLS";
  add(credentials.has_client_tls && gets_api(policy, Handshake::of_client), clients + by_tls);
  add(plain_clients_of(policy) == PlainText::of_all, clients + " in plain text");
  add(plain_clients_of(policy) == PlainText::of_this_machine, clients + " of this machine in plain text");
  add(credentials.has_member_tls && is_peer(Handshake::of_member), "members by TLS");
  add(credentials.accepts_plain_peers && is_peer(Handshake::none), "members in plain text");
  add(credentials.has_member_tls && gets_api(policy, Handshake::of_member),
      "administrators with a member's credential");
  add(is_monitor(Handshake::of_client), "probes and /metrics" + by_tls);
  add(is_monitor(Handshake::none), "probes and /metrics in plain text");
  return text;
}

}  // namespace whitewater::net
