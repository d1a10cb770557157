// When a member with credentials accepts plain text.
#include "cluster/closure_fsm.hpp"

#include "catch.hpp"

namespace whitewater::cluster {
namespace {

using base::Index;
const base::ClusterId ours(7);

net::PeerInfo telling(bool is_closed, std::uint64_t as_of, bool is_encrypted = true, base::ClusterId cluster = ours) {
  net::PeerInfo peer;
  peer.cluster = cluster;
  peer.closure = {is_closed, Index(as_of)};
  peer.is_encrypted = is_encrypted;
  return peer;
}

TEST_CASE("S69: no peer and no older store talks a closed member back to plain text, also after a restart") {
  ClosureFsm before(ours, {});
  CHECK(before.accepts_plain());
  before.on_store(ours, {true, Index(10), Index(10)}, 0);
  ClosureFsm fsm(ours, before.note());
  fsm.on_store(ours, {false, Index(9), Index(5)}, 0);
  fsm.on_met(ours, telling(false, 99));
  fsm.on_met(ours, telling(false, 99, false));
  CHECK(fsm.is_closed());
  CHECK_FALSE(fsm.accepts_plain());
}

TEST_CASE("S69: a new member accepts plain text only once it knows that its cluster is open") {
  ClosureFsm fsm({}, {});
  fsm.on_store(ours, {false, Index(3)}, 0);
  CHECK_FALSE(fsm.accepts_plain());
  SECTION("a member tells it") { fsm.on_met(ours, telling(false, 10)); }
  SECTION("it has dialled one without TLS") { fsm.on_met(ours, telling(true, 10, false)); }
  fsm.on_met(ours, telling(true, 10, true, base::ClusterId(8)));
  CHECK(fsm.accepts_plain());
  fsm.on_met(ours, telling(true, 10));
  fsm.on_store(ours, {false, Index(4)}, 0);
  CHECK(fsm.is_closed());
}

TEST_CASE("a cluster that was opened stays open for an hour, also when a peer has not heard of it yet") {
  ClosureFsm fsm(ours, {});
  fsm.on_store(ours, {GENERATE(false, true), Index(10)}, 100);
  CHECK_FALSE(fsm.is_held_open(100));
  fsm.on_store(ours, {false, Index(12), Index(12)}, 100);
  fsm.on_met(ours, telling(true, 11));
  fsm.on_store(ours, {false, Index(13), Index(12)}, 200);
  CHECK(fsm.accepts_plain());
  CHECK(ClosureFsm(ours, fsm.note()).is_held_open(3699));
  CHECK_FALSE(fsm.is_held_open(3700));
}

TEST_CASE("S69: a member that catches up does not open for a time that is over") {
  ClosureFsm fsm(ours, {});
  fsm.on_store(ours, {true, Index(10), Index(10)}, 0);
  SECTION("a peer has told it") { fsm.on_met(ours, telling(true, 40)); }
  SECTION("its store had come further before a crash") {
    fsm.on_store(ours, {true, Index(40), Index(30)}, 0);
    fsm = ClosureFsm(ours, fsm.note());
  }
  fsm.on_store(ours, {false, Index(25), Index(20)}, 0);
  CHECK_FALSE(fsm.accepts_plain());
  CHECK_FALSE(ClosureFsm(ours, fsm.note()).accepts_plain());
  fsm.on_store(ours, {false, Index(50), Index(50)}, 0);
  CHECK(fsm.accepts_plain());
}

}  // namespace
}  // namespace whitewater::cluster
