#include "kv/leases.hpp"

#include "store_harness.hpp"

using namespace whitewater;
using namespace whitewater::kv;
using namespace whitewater::kv::test;

namespace {

PutRequest put_with(std::string key, LeaseId lease) {
  PutRequest put = put_of(std::move(key), "v");
  put.lease = lease;
  return put;
}

// A store whose cluster uses leases, on a disk that outlives it.
struct LeaseStore {
  std::shared_ptr<MemoryDisk> disk = std::make_shared<MemoryDisk>();
  std::unique_ptr<StoreHarness> h = std::make_unique<StoreHarness>(std::make_unique<MemoryBackend>(disk));

  LeaseStore() { h->ok<LeaseResponse>(RaiseLevel{level_leases}); }
  void grant(LeaseId id, std::int64_t ttl_seconds = 10) { h->ok<LeaseResponse>(GrantLease{id, ttl_seconds}); }
  std::int64_t renew(LeaseId id) { return h->ok<LeaseResponse>(RenewLeases{{id}}).ttl_seconds.at(0); }
  std::uint64_t mark(LeaseId id) {
    h->ok<LeaseResponse>(MarkLeases{{id}});
    return lease(id).mark;
  }
  Lease lease(LeaseId id) {
    const LeaseTable::Entry* entry = h->store().leases().find(id);
    return entry == nullptr ? Lease{} : entry->lease;
  }
  std::vector<std::string> keys(LeaseId id) {
    const LeaseTable::Entry* entry = h->store().leases().find(id);
    return entry == nullptr ? std::vector<std::string>{}
                            : std::vector<std::string>(entry->keys.begin(), entry->keys.end());
  }
  void persist() {
    h->store().persist_upto(h->store().applied_index());
    h->store().flush();
  }
  void restart() {
    h.reset();
    h = std::make_unique<StoreHarness>(std::make_unique<MemoryBackend>(disk));
  }
};

using Keys = std::vector<std::string>;

}  // namespace

TEST_CASE("below its level a store takes no lease command, and knows no lease") {
  StoreHarness h;
  CHECK(h.error(GrantLease{1, 10}) == ErrorCode::malformed_command);
  CHECK(h.error(RenewLeases{{1}}) == ErrorCode::malformed_command);
  CHECK(h.error(put_with("k", 1)) == ErrorCode::lease_not_found);
  CHECK(h.store().level() == 0);
}

TEST_CASE("a level is raised once and never lowered") {
  LeaseStore s;
  CHECK(s.h->store().level() == level_leases);
  s.h->ok<LeaseResponse>(RaiseLevel{0});
  CHECK(s.h->store().level() == level_leases);
  CHECK(s.h->error(RaiseLevel{level_max + 1}) == ErrorCode::malformed_command);
}

TEST_CASE("granting a lease changes no revision, and an id is taken once") {
  LeaseStore s;
  CHECK(s.h->ok<LeaseResponse>(GrantLease{7, 10}).header_revision == 1);
  CHECK(s.h->error(GrantLease{7, 20}) == ErrorCode::lease_exists);
  CHECK(s.lease(7).ttl_seconds == 10);
}

TEST_CASE("revoking a lease deletes its keys, sorted, in one revision") {
  LeaseStore s;
  s.grant(7);
  s.h->put("free", "v");
  for (const char* key : {"c", "a", "b"}) s.h->ok<PutResponse>(put_with(key, 7));
  const Revision before = s.h->store().current_revision();
  CHECK(s.h->ok<LeaseResponse>(RevokeLease{7, 0}).header_revision == before + 1);
  CHECK(s.h->show(everything()) == "free=v");
  CHECK(s.h->error(RevokeLease{7, 0}) == ErrorCode::lease_not_found);
  s.persist();
  // The tombstones follow each other in the order of the keys.
  std::string order;
  for (const auto& [id, bytes] : s.disk->records) {
    if (id.main == before + 1) order += std::string(decode_record(bytes)->key) + std::to_string(id.sub);
  }
  CHECK(order == "a0b1c2");
}

TEST_CASE("a lease without keys ends without a revision") {
  LeaseStore s;
  s.grant(7);
  CHECK(s.h->ok<LeaseResponse>(RevokeLease{7, 0}).header_revision == 1);
  CHECK(s.h->store().leases().all().empty());
}

TEST_CASE("a put attaches its key to its lease alone, and a put without a lease detaches it") {
  LeaseStore s;
  s.grant(1);
  s.grant(2);
  s.h->ok<PutResponse>(put_with("k", 1));
  CHECK(s.keys(1) == Keys{"k"});
  s.h->ok<PutResponse>(put_with("k", 2));
  CHECK(s.keys(1).empty());
  CHECK(s.keys(2) == Keys{"k"});
  PutRequest keeping = put_of("k", "new");
  keeping.ignore_lease = true;
  s.h->ok<PutResponse>(keeping);
  CHECK(s.keys(2) == Keys{"k"});
  CHECK(s.h->get("k").lease == 2);
  s.h->put("k", "v");
  CHECK(s.keys(2).empty());
  CHECK(s.h->error(put_with("k", 3)) == ErrorCode::lease_not_found);
  s.h->ok<PutResponse>(put_with("k", 2));
  s.h->erase("k");
  CHECK(s.keys(2).empty());
}

TEST_CASE("a transaction that fails attaches nothing") {
  LeaseStore s;
  s.grant(1);
  s.h->ok<PutResponse>(put_with("old", 1));
  PutRequest keeping = put_of("old", "new");
  keeping.ignore_lease = true;
  TxnRequest txn;
  txn.success = {{put_with("k", 1)}, {delete_of("old")}, {TxnRequest{{}, {{keeping}}, {}}}};
  CHECK(s.h->error(txn) == ErrorCode::key_not_found);
  CHECK(s.keys(1) == Keys{"old"});
  s.h->store().check_invariants();
}

TEST_CASE("S56: a renewal that the leader has not seen wins over the expiry") {
  LeaseStore s;
  s.grant(7);
  const std::uint64_t mark = s.mark(7);
  CHECK(mark == s.h->store().applied_index().value);
  CHECK(s.renew(7) == 10);
  s.h->ok<LeaseResponse>(RevokeLease{7, mark});
  CHECK(s.lease(7).id == 7);
  const std::uint64_t second = s.mark(7);
  CHECK(second != mark);
  s.h->ok<LeaseResponse>(RevokeLease{7, mark});  // of the first expiry, late
  CHECK(s.lease(7).id == 7);
  s.h->ok<LeaseResponse>(RevokeLease{7, second});
  CHECK(s.lease(7).id == 0);
  CHECK(s.renew(7) == 0);
}

TEST_CASE("S56: a checkpoint keeps what is left of a lease until the next renewal") {
  LeaseStore s;
  s.grant(7, 1000);
  const auto checkpoint = [&](std::int64_t remaining, std::uint64_t mark) {
    s.h->ok<LeaseResponse>(CheckpointLeases{{Lease{7, 0, remaining, mark}}});
    return s.lease(7).remaining_seconds;
  };
  CHECK(checkpoint(700, 0) == 0);
  const std::uint64_t mark = s.mark(7);
  CHECK(checkpoint(700, mark) == 700);
  CHECK(checkpoint(400, mark) == 400);
  CHECK(checkpoint(1001, mark) == 400);
  s.renew(7);
  CHECK(checkpoint(300, mark) == 0);
}

TEST_CASE("a renewal writes no record unless the lease was marked") {
  LeaseStore s;
  s.grant(7);
  Store& store = s.h->store();
  store.persist_upto(store.applied_index());
  store.advance(store.applied_index().next());
  const std::size_t entry_without_record_bytes = store.size().overlay_bytes;
  for (int i = 0; i < 100; ++i) s.renew(7);
  CHECK(store.size().overlay_bytes == 101 * entry_without_record_bytes);
}

TEST_CASE("the lessor is told what happened to each lease") {
  LeaseStore s;
  using Kind = LeaseChange::Kind;
  const auto told = [&] {
    std::vector<Kind> kinds;
    for (const LeaseChange& change : s.h->store().take_lease_changes()) kinds.push_back(change.kind);
    return kinds;
  };
  s.grant(7);
  s.renew(7);
  CHECK(told() == std::vector{Kind::renewed, Kind::renewed});
  const std::uint64_t mark = s.mark(7);
  s.h->ok<LeaseResponse>(CheckpointLeases{{Lease{7, 0, 5, mark}}});
  s.h->ok<LeaseResponse>(RevokeLease{7, mark});
  CHECK(told() == std::vector{Kind::marked, Kind::checkpointed, Kind::ended});
  s.renew(7);
  CHECK(told().empty());
}

TEST_CASE("leases, their keys and the level survive a restart, with one record for each lease") {
  LeaseStore s;
  for (LeaseId id = 1; id <= 5; ++id) s.grant(id, 100 + id);
  s.h->ok<PutResponse>(put_with("a", 1));
  s.h->ok<PutResponse>(put_with("b", 1));
  s.h->put("b", "free");
  s.h->ok<PutResponse>(put_with("gone", 5));
  s.persist();
  for (int i = 0; i < 10; ++i) {
    s.mark(2);
    s.renew(2);
    if (i % 3 == 0) s.persist();
  }
  const std::uint64_t mark = s.mark(3);
  s.h->ok<LeaseResponse>(RevokeLease{5, 0});
  s.persist();
  const std::uint64_t hash = s.h->store().hash();
  s.restart();
  CHECK(s.h->store().hash() == hash);
  CHECK(s.h->store().level() == level_leases);
  CHECK(s.keys(1) == Keys{"a"});
  CHECK(s.lease(3) == Lease{3, 103, 0, mark});
  CHECK(s.lease(5).id == 0);
  const auto records = std::count_if(s.disk->records.begin(), s.disk->records.end(),
                                     [](const auto& record) { return record.first.sub >= record_sub_lease; });
  CHECK(records == 4);
  s.h->store().check_invariants();
}

TEST_CASE("the names of lease records never run out") {
  LeaseStore s;
  s.grant(7);
  s.persist();
  s.disk->meta.lease_changes = record_sub_meta - record_sub_lease - 2;
  s.restart();
  const Revision before = s.h->store().current_revision();
  s.grant(8);
  s.grant(9);
  CHECK(s.h->store().current_revision() == before + 1);
  s.persist();
  s.restart();
  CHECK(s.h->store().leases().all().size() == 3);
  s.h->store().check_invariants();
}

TEST_CASE("a store whose leases do not make sense refuses to open") {
  const auto opens = [](const MemoryDisk& disk) {
    try {
      Store store(std::make_unique<MemoryBackend>(std::make_shared<MemoryDisk>(disk)));
      return true;
    } catch (const base::FatalError& error) {
      CHECK(error.code() == base::ExitCode::corrupt);
      return false;
    }
  };
  LeaseStore s;
  s.grant(7);
  s.h->ok<PutResponse>(put_with("k", 7));
  s.persist();
  CHECK(opens(*s.disk));
  const RecordId id = s.h->store().leases().find(7)->record;
  MemoryDisk twice = *s.disk;
  twice.records[{id.main, id.sub + 1}] = twice.records[id];
  CHECK_FALSE(opens(twice));
  MemoryDisk lost = *s.disk;
  lost.records.erase(id);
  CHECK_FALSE(opens(lost));
  MemoryDisk without_level = *s.disk;
  without_level.meta.level = 0;
  CHECK_FALSE(opens(without_level));
}
