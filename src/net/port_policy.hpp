// PortPolicy decides which connections a listen address admits, and what they may request. The functions do no I/O. The
// Listener consults the policy before a TLS handshake, and again when it knows the protocol. Certificates are checked
// by the handshake, and users and permissions by the services.
#pragma once

#include <cstdint>
#include <string>

#include "net/listen_url.hpp"
#include "net/sniff.hpp"

namespace whitewater::net {

enum class Audience : std::uint8_t {
  everybody,
  clients,     // The address serves clients and rejects member credentials.
  members,     // The address serves members and rejects clients.
  monitoring,  // The address serves only health probes and metrics.
};
enum class PlainText : std::uint8_t { of_all, of_this_machine, of_nobody };
enum class ClientApi : std::uint8_t { both, grpc, http };

struct PortPolicy {
  Audience audience = Audience::everybody;
  Transport transport = Transport::either;
  // Which clients may connect without TLS. This applies only if `transport` is Transport::either.
  PlainText plain_clients = PlainText::of_all;
  ClientApi api = ClientApi::both;
  // True if the address accepts the peer protocol.
  bool serves_peers = true;
  // True if a member's credential also gives access to the client API.
  bool members_administer = true;
};

enum class Handshake : std::uint8_t { none, of_client, of_member };

// The kind of resource that the first request of an HTTP/1 connection targets.
enum class Page : std::uint8_t {
  other,
  monitoring,
  version,
  // A request for only this member's own status (`/whitewater/members?self=1`), in a cluster that does not require TLS
  // between members. It is served without TLS, even on a port where clients need TLS.
  open_row,
  // A resource for other members: the member status table, or the request that allows or forbids plain text between
  // members.
  of_members,
};

struct Arrival {
  // The application protocol. For a TLS connection, this is the protocol inside TLS.
  Protocol protocol = Protocol::http1;
  Handshake handshake = Handshake::none;
  Page page = Page::other;
  bool is_loopback = false;
};

enum class Admission : std::uint8_t {
  peer,
  client,
  // The connection is served and stays open, but each HTTP request on it is checked separately against the listen
  // address's PortPolicy.
  each_request,
  one_request,
  needs_tls,
  wrong_port,
};

[[nodiscard]] bool takes(const PortPolicy& policy, Handshake handshake);
[[nodiscard]] Admission admit(const PortPolicy& policy, const Arrival& arrival);

// The TLS credentials that the process has and requires. They are the same for all its listen addresses.
struct PortCredentials {
  bool has_client_tls = false;
  bool asks_client_certificate = false;
  bool has_member_tls = false;
  bool accepts_plain_peers = true;
};
// Returns which clients may use the API without TLS under this policy.
[[nodiscard]] PlainText plain_clients_of(const PortPolicy& policy);
// Returns a description for operators of who can connect under this policy. It is derived by calling admit(), so it
// always matches the real behavior.
[[nodiscard]] std::string describe(const PortPolicy& policy, const PortCredentials& credentials);

}  // namespace whitewater::net
