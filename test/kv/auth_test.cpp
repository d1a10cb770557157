// Users and rights as the store applies them, the holes that etcd had to mend, and the mark of a closed cluster.
#include "base/rng.hpp"
#include "catch.hpp"
#include "kv/rights.hpp"
#include "kv/snapshot.hpp"
#include "kv/store_harness.hpp"

namespace whitewater::kv {
namespace {

using namespace test;
using Step = ChangeAuth::Kind;

// Auth is enabled. The user "app" may read and write a/, and write w.
struct GuardedStore {
  std::shared_ptr<MemoryDisk> disk = std::make_shared<MemoryDisk>();
  std::optional<Store> store{std::make_unique<MemoryBackend>(disk)};
  const Actor app{"app"};

  GuardedStore() {
    must(RaiseLevel{level_users});
    must(ChangeAuth{.kind = Step::enable_with_root, .password_hash = "hash", .token_key = "key"});
    must(ChangeAuth{Step::add_user, "app", "", "hash"});
    permit("own", {Access::read_write, "a/", "a0"});
    permit("own", {Access::write, "w", ""});
  }
  std::optional<ErrorCode> refusal(const Command& command, const Actor& actor) {
    const auto response = store->apply(store->applied_index().next(), encode_command(command, actor));
    const auto* error = std::get_if<ErrorCode>(&response);
    return error == nullptr ? std::nullopt : std::optional(*error);
  }
  void must(const Command& command) { REQUIRE(!refusal(command, {.is_member = true})); }
  bool is_denied(const Command& command) { return refusal(command, app) == ErrorCode::permission_denied; }
  void permit(const std::string& role, const Permission& permission) {
    if (store->auth().find_role(role) == nullptr) must(ChangeAuth{Step::add_role, "", role});
    must(ChangeAuth{Step::grant_role, "app", role});
    must(ChangeAuth{.kind = Step::grant_permission, .role = role, .permission = permission});
  }
  [[nodiscard]] Rights rights() const { return {store->auth(), store->leases(), app}; }
};

// In a branch that does not run, three levels down.
TxnRequest buried(const RequestOp& op) {
  const TxnRequest inner{{}, {}, {op}};
  const TxnRequest middle{{}, {RequestOp{inner}}, {}};
  return {{}, {}, {RequestOp{middle}}};
}

TEST_CASE("S66 (CVE-2026-33343): rights are checked in nested transactions, in both branches and in compares") {
  GuardedStore s;
  CHECK(!s.refusal(buried({put_of("a/1", "")}), s.app));
  CHECK(s.is_denied(buried({put_of("b", "")})));
  CHECK(s.is_denied(buried({range_of("w")})));
  CHECK(s.is_denied(buried({delete_of("a/", "b")})));
  CHECK(s.is_denied(buried({TxnRequest{{value_compare_of("w", CompareResult::equal, "")}, {}, {}}})));
}

TEST_CASE("S66: a previous value needs the right to read, and a lease the right to all its keys, also in nested puts") {
  GuardedStore s;
  s.must(GrantLease{1, 10});
  s.must(PutRequest{"a/1", "", 1});
  CHECK(!s.refusal(PutRequest{"w", "", 1}, s.app));
  s.must(PutRequest{"b", "", 1});
  for (const PutRequest& put : {PutRequest{"w", "", 0, true}, PutRequest{"a/2", "", 1}}) {
    CHECK(s.is_denied(put));
    CHECK(s.is_denied(buried({put})));
  }
  CHECK(s.is_denied(DeleteRangeRequest{"w", "", true}));
  CHECK(s.is_denied(RevokeLease{1, 0}));
}

TEST_CASE("S66 (GHSA-xg4h-6gfc-h4m8): the right to one key, or to a prefix, is none to all keys from there on") {
  const GuardedStore s;
  CHECK(s.rights().allows_keys(Access::read, "a/", "a0"));
  CHECK_FALSE(s.rights().allows_keys(Access::read, "a/", from_key_end));
  CHECK_FALSE(s.rights().allows_keys(Access::write, "w", from_key_end));
  CHECK_FALSE(s.rights().allows_keys(Access::read, "", from_key_end));
}

TEST_CASE("a range is permitted exactly when the roles together permit each key in it") {
  base::Rng rng(1);
  std::vector<std::string> keys;
  for (char c = 'c'; c <= 'h'; ++c) keys.insert(keys.end(), {{c}, {c, '\0'}});
  const auto draw = [&] {
    const auto first = rng.in_range(0, 5);
    const auto last = rng.in_range(first, 6);
    return Permission{Access::read, keys[2 * first], last == first ? "" : last == 6 ? from_key_end : keys[2 * last]};
  };
  const auto holds = [](const Permission& range, const std::string& key) {
    return range.range_end.empty() ? key == range.key
                                   : key >= range.key && (range.range_end == from_key_end || key < range.range_end);
  };
  for (int round = 0; round < 300; ++round) {
    GuardedStore s;
    const std::vector<Permission> granted{draw(), draw(), draw()};
    for (const Permission& one : granted) s.permit(std::to_string(rng.in_range(0, 1)), one);
    const Permission wanted = draw();
    const bool is_covered = std::ranges::all_of(keys, [&](const std::string& key) {
      return !holds(wanted, key) || std::ranges::any_of(granted, [&](const auto& one) { return holds(one, key); });
    });
    REQUIRE(s.rights().allows_keys(Access::read, wanted.key, wanted.range_end) == is_covered);
  }
}

TEST_CASE("S67: a write is judged at its place in the log, whatever the member that proposed it knew") {
  GuardedStore s;
  const Actor login{"app", s.store->auth().settings().revision};
  CHECK(s.refusal(put_of("a/1", ""), {}) == ErrorCode::user_name_empty);
  CHECK(!s.refusal(put_of("a/1", ""), login));
  CHECK(s.is_denied(ChangeAuth{Step::grant_role, "app", "root"}));
  CHECK(s.is_denied(CompactionRequest{1}));
  s.must(ChangeAuth{Step::delete_role, "", "own"});
  CHECK(s.is_denied(put_of("a/1", "")));
  // Another user of the same name is not the one that has logged in.
  s.must(ChangeAuth{Step::delete_user, "app"});
  s.must(ChangeAuth{Step::add_user, "app", "", "hash"});
  CHECK(s.refusal(GrantLease{1, 10}, login) == ErrorCode::invalid_auth_token);
}

TEST_CASE("leases expire while auth is enabled, and the first password of root counts once") {
  GuardedStore s;
  s.must(GrantLease{1, 10});
  CHECK(!s.refusal(MarkLeases{{1}}, {}));
  CHECK(!s.refusal(RevokeLease{1, s.store->applied_index().value}, {}));
  CHECK(s.store->leases().find(1) == nullptr);
  s.must(ChangeAuth{Step::disable});
  CHECK(s.refusal(ChangeAuth{.kind = Step::enable_with_root, .password_hash = "other", .token_key = "key"}, {}));
  CHECK_FALSE(s.store->auth().is_enabled());
}

TEST_CASE("a name or a role over its limit is refused and changes nothing") {
  GuardedStore s;
  const auto hash = s.store->hash();
  const Permission huge{Access::read, std::string(auth_record_bytes_max, 'k'), ""};
  CHECK(s.refusal(ChangeAuth{Step::add_user, std::string(257, 'n')}, {"root"}) == ErrorCode::auth_too_large);
  CHECK(s.refusal(ChangeAuth{.kind = Step::grant_permission, .role = "own", .permission = huge}, {"root"}) ==
        ErrorCode::auth_too_large);
  CHECK(s.store->hash() == hash);
}

TEST_CASE("users, roles and the closure survive a compaction, a restart and a snapshot") {
  GuardedStore s;
  s.permit("gone", {Access::read, "b", ""});
  s.store->persist_upto(s.store->applied_index());
  s.must(put_of("a/1", ""));
  s.must(ChangeAuth{Step::delete_role, "", "gone"});
  s.must(ClosePeers{});
  s.must(CompactionRequest{2});
  const auto hash = s.store->hash();
  s.store->persist_upto(s.store->applied_index());
  CHECK_FALSE(s.store->compact_step(100));
  s.store->flush();
  s.store.emplace(std::make_unique<MemoryBackend>(s.disk));
  CHECK(s.store->hash() == hash);

  const auto reader = s.store->open_snapshot();
  SnapshotWriter writer(std::make_unique<MemoryBackend>(),
                        *decode_snapshot_header(encode_snapshot_header(reader->header())));
  while (const auto chunk = reader->next_chunk(4096)) REQUIRE(writer.add_chunk(chunk->bytes));
  REQUIRE(writer.begin_finish(*reader->total()));
  const auto copy = writer.take_store();
  CHECK(copy->hash() == hash);
  CHECK(copy->are_peers_closed());
  const Rights rights(copy->auth(), copy->leases(), s.app);
  CHECK(rights.allows_keys(Access::read, "a/1"));
  CHECK_FALSE(rights.allows_keys(Access::read, "b"));
}

TEST_CASE("the meta record is of format 3 only while the cluster is closed") {
  for (const Level level : {Level{0}, level_users}) {
    for (const bool is_closed : {false, true}) {
      StoreMeta meta;
      meta.level = level;
      meta.are_peers_closed = is_closed;
      CHECK(encode_meta(meta)[0] == (is_closed ? 3 : 1 + level));
      CHECK(*decode_meta(encode_meta(meta)) == meta);
    }
  }
}

}  // namespace
}  // namespace whitewater::kv
