// What the check before a promotion sees of clients that still use the source.
#include "standby/other_clients.hpp"

#include "catch.hpp"
#include "kv/store_harness.hpp"
#include "standby/member_messages.hpp"

namespace whitewater::standby {
namespace {

using Texts = std::vector<std::string>;

base::Instant second(int count) { return base::Instant(base::seconds(count)); }

struct Observed {
  Observed() {
    h.apply(kv::RaiseLevel{kv::level_leases});
    h.apply(kv::GrantLease{7, 30});
    h.apply(kv::PutRequest{"lock", "v", 7});
  }
  void see(int at, std::uint64_t term, std::int64_t remaining_seconds) {
    leader.on_view({.sighting = {}, .term = term, .leases = {7}});
    leader.on_times(std::array{LeaseTime{7, 30, remaining_seconds, second(at)}});
  }
  // Through the messages between members.
  Texts findings(int at) {
    const ForwardedQuestion question = leader.question(2, h.store().current_revision());
    const auto asked = std::get<ForwardedQuestion>(decode_question(encode(MemberQuestion(question))).value());
    const std::array answers{ForwardedCalls().answer(second(at), question),
                             decode_forwarded(encode(member.answer(second(at), asked)), question).value()};
    return leader.findings(second(at), h.store(), question, answers);
  }

  kv::test::StoreHarness h;
  OtherClients leader;
  ForwardedCalls member;
};

TEST_CASE("a write that no member has forwarded is named, and the end of a lease is none") {
  Observed s;
  s.member.on_write(second(1), s.h.put("moved", "v").header_revision);
  s.h.apply(kv::RevokeLease{7});
  CHECK(s.findings(2).empty());
  s.h.put("forgotten", "v");
  CHECK(s.findings(2) == Texts{R"(writes that did not come through this standby: 1, such as to "forgotten")"});
}

TEST_CASE("a lease is named if its last renewal did not come through the standby") {
  Observed s;
  s.see(100, 1, 25);
  SECTION("nobody renews it") { s.see(110, 1, 15); }
  SECTION("a new leader of the source has given it its whole time") { s.see(110, 2, 29); }
  SECTION("its holder has moved") {
    s.member.on_renewal(second(109), 7);
    s.see(110, 1, 29);
  }
  SECTION("its holder has gone back, and is then moved again") {
    s.member.on_renewal(second(99), 7);
    s.see(110, 1, 29);
    CHECK(s.findings(110) ==
          Texts{R"(leases that were last renewed at the source itself: 1, such as 0000000000000007 with "lock")"});
    s.member.on_renewal(second(110), 7);
  }
  CHECK(s.findings(110).empty());
}

}  // namespace
}  // namespace whitewater::standby
