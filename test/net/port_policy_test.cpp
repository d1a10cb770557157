// Who is refused at which kind of address, over everything that can arrive.
#include "net/port_policy.hpp"

#include <vector>

#include "catch.hpp"

namespace whitewater::net {
namespace {

std::vector<Arrival> arrivals_by(Handshake handshake) {
  std::vector<Arrival> all;
  for (const bool is_loopback : {false, true}) {
    for (const Protocol protocol : {Protocol::peer, Protocol::http2})
      all.push_back({protocol, handshake, Page::other, is_loopback});
    for (const Page page : {Page::other, Page::monitoring, Page::version, Page::open_row, Page::of_members}) {
      all.push_back({Protocol::http1, handshake, page, is_loopback});
    }
  }
  return all;
}

TEST_CASE("S70: an address with https serves nothing in plain text, not even to this machine") {
  for (const Audience audience : {Audience::everybody, Audience::clients, Audience::members, Audience::monitoring}) {
    for (const Arrival& arrival : arrivals_by(Handshake::none))
      CHECK(admit({audience, Transport::tls}, arrival) == Admission::needs_tls);
  }
}

TEST_CASE("S70: separate ports take no credential of the other kind") {
  for (const Transport transport : {Transport::either, Transport::plain, Transport::tls}) {
    for (const Arrival& arrival : arrivals_by(Handshake::of_member))
      CHECK(admit({Audience::clients, transport}, arrival) == Admission::wrong_port);
    for (const Arrival& arrival : arrivals_by(Handshake::of_client))
      CHECK(admit({Audience::members, transport}, arrival) == Admission::wrong_port);
  }
  CHECK(admit({}, {Protocol::peer, Handshake::of_client}) == Admission::wrong_port);
}

TEST_CASE("without administrators an address for members serves the API to nobody") {
  const PortPolicy policy{.audience = Audience::members, .transport = Transport::plain, .members_administer = false};
  for (const Handshake handshake : {Handshake::none, Handshake::of_member}) {
    for (const Arrival& arrival : arrivals_by(handshake)) {
      if (arrival.page != Page::other && arrival.page != Page::monitoring) continue;
      CHECK(admit(policy, arrival) == (arrival.protocol == Protocol::peer ? Admission::peer : Admission::wrong_port));
    }
  }
  CHECK(admit(policy, {Protocol::http1, Handshake::of_member, Page::of_members}) == Admission::each_request);
  CHECK(admit(policy, {Protocol::http1, Handshake::none, Page::of_members}) == Admission::wrong_port);
}

TEST_CASE("an operator is told who gets in") {
  const PortCredentials all{true, true, true, false};
  CHECK(describe(PortPolicy{}, {}) == "clients in plain text; members in plain text");
  CHECK(describe({.audience = Audience::members}, all) ==
        "members by TLS; administrators with a member's credential; probes and /metrics in plain text");
  CHECK(describe({Audience::clients, Transport::either, PlainText::of_this_machine}, all) ==
        "clients by TLS with a certificate; clients of this machine in plain text; probes and /metrics in plain text");
  CHECK(describe({Audience::clients, Transport::plain, PlainText::of_nobody, ClientApi::grpc}, all) ==
        "gRPC clients in plain text");
  CHECK(describe({Audience::monitoring, Transport::tls}, all) == "probes and /metrics by TLS with a certificate");
}

}  // namespace
}  // namespace whitewater::net
