#include "cli/campaign_fsm.hpp"

#include "catch.hpp"

using namespace whitewater::cli;

namespace {

using Next = CampaignFsm::Next;

CampaignFsm::Step answered(CampaignFsm& fsm, const char* answer) { return fsm.on_answer(answer).value(); }

constexpr const char* entered = R"({"header":{"revision":"9"},"succeeded":true})";
constexpr const char* nobody = R"({"header":{"revision":"12"}})";
constexpr const char* somebody = R"({"header":{"revision":"11"},"kvs":[{"key":"bG9jay9h","create_revision":"7"}]})";

}  // namespace

TEST_CASE("the key is the name and the lease as etcd's clients write them") {
  CHECK(CampaignFsm("lock", 0x0AB0, "").key() == "lock/ab0");
  const auto step = CampaignFsm("lock", 255, "v").begin();
  CHECK(step.next == Next::ask);
  CHECK_FALSE(step.request.is_write);  // it may be repeated
  CHECK(
      step.request.body ==
      R"({"compare":[{"target":"CREATE","key":"bG9jay9mZg==","create_revision":"0"}],"success":[{"request_put":{"key":"bG9jay9mZg==","value":"dg==","lease":"255"}}],"failure":[{"request_range":{"key":"bG9jay9mZg=="}}]})");
}

TEST_CASE("a free lock is held since the revision in which its key was written") {
  CampaignFsm fsm("lock", 255, "");
  const auto look = answered(fsm, entered);
  CHECK(look.next == Next::ask);
  CHECK(look.request.body.find(R"("max_create_revision":"8")") != std::string::npos);
  CHECK(look.request.body.find(R"("sort_order":"DESCEND","sort_target":"CREATE")") != std::string::npos);
  CHECK(answered(fsm, nobody).next == Next::ask);
  const auto held = answered(fsm, somebody);
  CHECK(held.next == Next::held);
  CHECK(held.revision == 9);
}

TEST_CASE("a lock is waited for until no older key is left") {
  CampaignFsm fsm("lock", 255, "");
  static_cast<void>(answered(fsm, entered));
  for (int i = 0; i < 2; ++i) {
    const auto wait = answered(fsm, somebody);
    CHECK(wait.next == Next::wait_for_rival);
    CHECK(wait.rival == "lock/a");
    CHECK(wait.revision == 11);
    CHECK(fsm.on_rival_gone().next == Next::ask);
  }
  CHECK(answered(fsm, nobody).next == Next::ask);
  CHECK(answered(fsm, somebody).revision == 11);
}

TEST_CASE("a repeated entry keeps its place in the queue") {
  CampaignFsm fsm("lock", 255, "");
  const auto look = answered(
      fsm,
      R"({"header":{"revision":"20"},"responses":[{"response_range":{"kvs":[{"key":"bG9jay9mZg==","create_revision":"9"}]}}]})");
  CHECK(look.request.body.find(R"("max_create_revision":"8")") != std::string::npos);
}

TEST_CASE("a key that is gone was lost with its lease") {
  CampaignFsm fsm("lock", 255, "");
  CHECK(answered(fsm, R"({"responses":[{"response_range":{}}]})").next == Next::lost);
  CampaignFsm other("lock", 255, "");
  static_cast<void>(answered(other, entered));
  static_cast<void>(answered(other, nobody));
  CHECK(answered(other, nobody).next == Next::lost);
}
