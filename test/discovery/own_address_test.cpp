#include "discovery/own_address.hpp"

#include "catch.hpp"

using namespace whitewater;
using namespace whitewater::discovery;

TEST_CASE("the guessed address is the remembered one only while an interface has it", "[discovery]") {
  CHECK(guess_own_host({"10.0.0.1", "10.1.0.1"}, "10.1.0.1") == "10.1.0.1");
  CHECK(guess_own_host({"10.0.0.1", "10.1.0.1"}, "10.2.0.1") == "10.0.0.1");
  CHECK(guess_own_host({}, "10.2.0.1") == "127.0.0.1");
}

TEST_CASE("a guessed address is corrected only if discovery lacks it and names another own one", "[discovery]") {
  const std::vector<std::string> interfaces{"10.0.0.1", "10.1.0.1"};
  const base::HostPort guessed{"10.0.0.1", 8090};
  PeerSet set;
  set.peers = {make_candidate("other machine", {"10.1.0.2", 8090}), make_candidate("other port", {"10.1.0.1", 8091})};
  CHECK_FALSE(corrected_own_host(set, guessed, interfaces));
  set.peers.push_back(make_candidate("own", {"10.1.0.1", 8090}));
  CHECK(corrected_own_host(set, guessed, interfaces) == "10.1.0.1");
  set.peers.push_back(make_candidate("guessed", guessed));
  CHECK_FALSE(corrected_own_host(set, guessed, interfaces));
}
