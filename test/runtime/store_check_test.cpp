// Looks at a store whose disk fails, heals, or holds damage.
#include "runtime/store_check.hpp"

#include "base/error.hpp"
#include "catch.hpp"
#include "kv/command_codec.hpp"
#include "kv/memory_backend.hpp"

using namespace whitewater;
using runtime::StoreCheck;

namespace {

// Reads fail as a RocksDB's do.
class FailingBackend final : public kv::MemoryBackend {
 public:
  void read(std::span<const kv::RecordId> ids, const kv::RecordSource::Visit& visit) const override {
    ++read_count;
    if (failure) throw base::FatalError(*failure, "store: cannot read a record");
    MemoryBackend::read(ids, visit);
  }

  std::optional<base::ExitCode> failure;
  mutable int read_count = 0;
};

struct Fixture {
  Fixture() {
    for (std::uint64_t i = 1; i <= 3; ++i) {
      const kv::PutRequest put{.key = "k" + std::to_string(i), .value = "v"};
      (void)store.apply(kv::Index(i), kv::encode_command(put));
    }
    store.persist_upto(kv::Index(3));
  }
  void look() { check.look(store, sink); }

  FailingBackend* backend = new FailingBackend;
  kv::Store store{std::unique_ptr<kv::Backend>(backend)};
  base::NullLogSink sink;
  StoreCheck check;
};

}  // namespace

TEST_CASE("a look reads one record, and the next look the next one") {
  Fixture f;
  for (int i = 1; i <= 3; ++i) {
    f.look();
    CHECK(f.backend->read_count == i);
  }
  f.look();  // the end
  f.look();
  CHECK(f.backend->read_count == 4);
  CHECK(f.check.error().empty());
  CHECK_FALSE(f.check.has_found_damage());
}

TEST_CASE("a disk that does not give a record is an error until it does") {
  Fixture f;
  f.backend->failure = base::ExitCode::disk;
  f.look();
  f.look();
  CHECK(f.check.error() == "store: cannot read a record");
  CHECK_FALSE(f.check.has_found_damage());
  f.backend->failure.reset();
  f.look();
  CHECK(f.check.error().empty());
}

TEST_CASE("damage stays until another store is there") {
  Fixture f;
  f.backend->failure = base::ExitCode::corrupt;
  f.look();
  CHECK(f.check.has_found_damage());
  CHECK(f.check.error().empty());
  f.backend->failure.reset();
  f.look();
  CHECK(f.check.has_found_damage());
  const Fixture other;
  f.check.look(other.store, f.sink);
  CHECK_FALSE(f.check.has_found_damage());
}

TEST_CASE("an empty store can be read") {
  const kv::Store store(std::make_unique<kv::MemoryBackend>());
  base::NullLogSink sink;
  StoreCheck check;
  check.look(store, sink);
  check.look(store, sink);
  CHECK(check.error().empty());
  CHECK_FALSE(check.has_found_damage());
}
