// The ledger of events: it finds each way in which a watcher's events can differ from the writes.
#include "load/event_ledger.hpp"

#include "api/proto/rpc.pb.h"
#include "catch.hpp"

using namespace whitewater::bench;

namespace {

std::string response_with(const std::vector<std::int64_t>& revisions) {
  etcdserverpb::WatchResponse response;
  for (const std::int64_t revision : revisions) {
    auto* event = response.add_events();
    event->mutable_kv()->set_key("key");
    event->mutable_kv()->set_mod_revision(revision);
    event->mutable_prev_kv()->set_mod_revision(1);
  }
  return response.SerializeAsString();
}

// The first watcher gets these; the second gets what was written, before the writes are acknowledged.
EventLedger ledger_after(const std::vector<std::int64_t>& revisions) {
  EventLedger ledger(2);
  ledger.on_response(1, response_with({5, 6, 8}));
  for (const std::int64_t revision : {6, 5, 8}) ledger.on_written(revision);
  for (const std::int64_t revision : revisions) ledger.on_response(0, response_with({revision}));
  return ledger;
}

}  // namespace

TEST_CASE("watchers that got the event of every write lack nothing") {
  const EventLedger ledger = ledger_after({5, 6, 8});
  CHECK(ledger.lag() == 0);
  CHECK(ledger.result().events == 6);
  CHECK(ledger.result().responses == 4);
  CHECK(ledger.result().missing == 0);
  CHECK(ledger.result().wrong_watchers == 0);
}

TEST_CASE("an event that is missing, repeated, out of order or of no write is noticed") {
  CHECK(ledger_after({5}).lag() == 2);
  CHECK(ledger_after({5, 8}).result().missing == 1);
  CHECK(ledger_after({5, 6, 6}).result().wrong_watchers == 1);
  CHECK(ledger_after({6, 5, 8}).result().wrong_watchers == 1);
  CHECK(ledger_after({5, 7, 8}).result().wrong_watchers == 1);
  CHECK(ledger_after({5, 6, 7, 8}).result().wrong_watchers == 1);
}

TEST_CASE("the ledger knows when all watches are created, and why one was cancelled") {
  EventLedger ledger(2);
  etcdserverpb::WatchResponse response;
  response.set_created(true);
  ledger.on_response(0, response.SerializeAsString());
  CHECK_FALSE(ledger.are_all_created());
  CHECK(ledger.error().empty());
  response.set_canceled(true);
  response.set_cancel_reason("no room");
  ledger.on_response(1, response.SerializeAsString());
  CHECK(ledger.are_all_created());
  CHECK_THAT(ledger.error(), contains_text("no room"));
}

TEST_CASE("with several prefixes a watcher is owed only the writes below its own") {
  EventLedger ledger(4, 2);
  ledger.on_written(5, 0);
  ledger.on_written(6, 1);
  ledger.on_written(7, 1);
  for (const std::size_t watcher : {0U, 2U}) ledger.on_response(watcher, response_with({5}));
  ledger.on_response(1, response_with({6, 7}));
  ledger.on_response(3, response_with({6}));
  CHECK(ledger.lag() == 1);
  CHECK(ledger.result().missing == 1);
  CHECK(ledger.result().wrong_watchers == 0);
}
