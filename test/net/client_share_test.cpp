// Who is refused when the memory of connections, streams and watches runs out.
#include "net/client_share.hpp"

#include <list>

#include "catch.hpp"
#include "net/memory_share.hpp"

namespace whitewater::net {
namespace {

using Use = ClientShare::Use;
constexpr std::size_t share_bytes = 16'000'000;

std::shared_ptr<const Origin> connection_from(std::string address) {
  return std::make_shared<const Origin>(Origin{.address = std::move(address)});
}

TEST_CASE("S81: a connection that leaks is refused, while its calls and other connections go on") {
  ClientShare share(share_bytes);
  const auto leaker = connection_from("10.0.0.1");
  ClientShare::Part watches(&share, leaker, Use::watches);
  CHECK(watches.try_hold(share_bytes / 4 * 3));
  CHECK_FALSE(watches.try_hold(share_bytes / 4 * 3 + 1));
  ClientShare::Part call(&share, leaker, Use::call);
  CHECK(call.try_hold(5000));
  CHECK_FALSE(call.change_use(Use::stream));
  CHECK(ClientShare::Part(&share, connection_from("10.0.0.1"), Use::watches).try_hold(50'000));
  CHECK(share.is_crowded());
  CHECK_FALSE(share.is_exhausted());
}

TEST_CASE("S81: an address with thousands of connections leaves room for other addresses") {
  ClientShare share(share_bytes);
  std::list<ClientShare::Part> parts;
  const auto connect = [&](const std::string& address) {
    return parts.emplace_back(&share, connection_from(address), Use::connection).try_hold(10'000);
  };
  for (int i = 0; i < 2000; ++i) REQUIRE(connect("10.0.0.2") == (i < 1400));
  CHECK_FALSE(share.is_exhausted());
  for (int i = 0; i < 200; ++i) REQUIRE(connect("10.0.0.1") == (i < 100));
  CHECK(share.is_exhausted());
  CHECK(share.describe_largest().starts_with("10.0.0.2, with "));
  parts.clear();
  CHECK(share.held_bytes() == 0);
  CHECK(share.describe_largest().empty());
}

TEST_CASE("S106: a share borrows free memory, but leaves the others their guarantees and a part of the pool") {
  MemoryPool pool(8000);
  MemoryPool::Account flooded({.guaranteed_bytes = 1000, .pool_eighths = 7}, &pool);
  MemoryPool::Account other({.guaranteed_bytes = 500, .pool_eighths = 4}, &pool);
  CHECK(other.bytes_max() == 4500);
  flooded.held_bytes = flooded.bytes_max();
  CHECK(pool.lent_bytes() == 7000);
  CHECK(other.bytes_max() == 1000);
  pool.set_bytes(2000);
  CHECK(other.bytes_max() == 500);
  CHECK(flooded.overdraft_bytes() == 5000);
}

TEST_CASE("S106: when the index takes its memory back, the largest connections go") {
  MemoryPool pool(share_bytes);
  ClientShare share({.guaranteed_bytes = 1000, .pool_eighths = 7}, pool);
  ClientShare::Part leaker(&share, connection_from("10.0.0.1"), Use::watches);
  ClientShare::Part modest(&share, connection_from("10.0.0.1"), Use::watches);
  REQUIRE(leaker.try_hold(share_bytes / 2));
  REQUIRE(modest.try_hold(50'000));
  CHECK(share.modest_bytes() == 50'000);
  CHECK(share.dismiss_overdraft({}) == 0);
  pool.set_bytes(share_bytes / 4);
  CHECK(share.dismiss_overdraft({}) == 1);
  CHECK(leaker.is_dismissed());
  CHECK_FALSE(modest.is_dismissed());
}

TEST_CASE("S81: a certificate with thousands of connections leaves room for others behind the same address") {
  ClientShare share(share_bytes);
  std::list<ClientShare::Part> parts;
  const auto connect = [&](const std::string& name) {
    const auto origin = std::make_shared<const Origin>(Origin{.address = "127.0.0.6", .common_name = name});
    return parts.emplace_back(&share, origin, Use::connection).try_hold(10'000);
  };
  for (int i = 0; i < 2000; ++i) REQUIRE(connect("leaker") == (i < 1400));
  CHECK(connect("other"));
}

TEST_CASE("S81: large answers beyond their bound leave the room of small ones") {
  MemoryShare share(share_bytes);
  MemoryShare::Part large(share);
  large.hold(share_bytes - 1);
  CHECK_FALSE(share.is_tight());
  CHECK_FALSE(MemoryShare::Part(share).try_hold(100'000));
  CHECK(share.is_tight());
  large.hold(2 * share_bytes);
  CHECK(MemoryShare::Part(share).try_hold(MemoryShare::small_bytes_max));
  CHECK_FALSE(share.is_exhausted());
  large.hold(0);
  large.hold(share_bytes - 1);
  CHECK_FALSE(share.is_tight());
  large.hold(share_bytes / 4);
  CHECK_FALSE(MemoryShare::Part(share).try_hold(share_bytes));
  CHECK(share.is_tight());
}

TEST_CASE(
    "S164: watches that leak over many connections leave room for other clients of the same address, and of other addresses") {
  ClientShare share(share_bytes);
  std::list<ClientShare::Part> parts;
  const auto hold = [&](const std::string& address, Use use, std::size_t bytes) {
    return parts.emplace_back(&share, connection_from(address), use).try_hold(bytes);
  };
  for (int i = 0; i < 200; ++i) REQUIRE(hold("127.0.0.1", Use::watches, 100'000) == (i < 140));
  CHECK(hold("127.0.0.1", Use::connection, 50'000));
  for (int i = 0; i < 100; ++i) REQUIRE(hold("127.0.0.1", Use::watches, 10'000) == (i < 45));
  CHECK(hold("10.0.0.1", Use::watches, 200'000));
}

}  // namespace
}  // namespace whitewater::net
