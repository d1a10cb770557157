// Who gets in at one listen address, and for what. Pure: the Listener asks before a TLS handshake, and again when it
// knows the protocol. Certificates are judged by the handshake, users and rights by the services.
#pragma once

#include <cstdint>
#include <string>

#include "net/listen_url.hpp"
#include "net/sniff.hpp"

namespace whitewater::net {

enum class Audience : std::uint8_t {
  everybody,
  clients,     // takes no member's credential
  members,     // takes no client
  monitoring,  // probes and metrics
};
enum class PlainText : std::uint8_t { of_all, of_this_machine, of_nobody };
enum class ClientApi : std::uint8_t { both, grpc, http };

struct PortPolicy {
  Audience audience = Audience::everybody;
  Transport transport = Transport::either;
  PlainText plain_clients = PlainText::of_all;  // with Transport::either
  ClientApi api = ClientApi::both;
  bool serves_peers = true;        // the peer protocol
  bool members_administer = true;  // a member's credential opens the client API
};

enum class Handshake : std::uint8_t { none, of_client, of_member };

// What the first request of an HTTP/1 connection asks for.
enum class Page : std::uint8_t {
  other,
  monitoring,
  version,
  open_row,    // a member's own row, while members may use plain text
  of_members,  // the rows, and opening or closing the cluster
};

struct Arrival {
  Protocol protocol = Protocol::http1;  // inside TLS, if there was a handshake
  Handshake handshake = Handshake::none;
  Page page = Page::other;
  bool is_loopback = false;
};

enum class Admission : std::uint8_t {
  peer,
  client,
  each_request,  // the connection is kept, and every request on it must be admitted again
  one_request,
  needs_tls,
  wrong_port,
};

[[nodiscard]] bool takes(const PortPolicy& policy, Handshake handshake);
[[nodiscard]] Admission admit(const PortPolicy& policy, const Arrival& arrival);

// What the process has and demands, at every address alike.
struct PortCredentials {
  bool has_client_tls = false;
  bool asks_client_certificate = false;
  bool has_member_tls = false;
  bool accepts_plain_peers = true;
};
// Which clients get the API without TLS.
[[nodiscard]] PlainText plain_clients_of(const PortPolicy& policy);
// Who gets in, for an operator. It follows from admit(), so the two cannot disagree.
[[nodiscard]] std::string describe(const PortPolicy& policy, const PortCredentials& credentials);

}  // namespace whitewater::net
