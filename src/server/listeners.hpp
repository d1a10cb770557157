// Binds a member's addresses, and sets who gets in at each of them. Called once, when the gateways exist.
#pragma once

namespace whitewater::server {

struct Parts;

// Throws FatalError for an address or a certificate that cannot be used.
void make_listeners(Parts& parts);

}  // namespace whitewater::server
