// The store while a thread of its backend writes a group.
#include "base/error.hpp"
#include "kv/damage.hpp"
#include "kv/history_read.hpp"
#include "kv/snapshot.hpp"
#include "kv/store_harness.hpp"

namespace whitewater::kv::test {
namespace {

// The test plays the thread. As in RocksDB, the records show before the meta record does.
class SlowBackend final : public MemoryBackend {
 public:
  std::unique_ptr<BackgroundWrite> begin_write(const WriteGroup& group) override {
    REQUIRE(!group_);
    ++begun;
    group_ = group;
    has_run_ = false;
    return std::make_unique<Write>(*this);
  }
  bool write(const WriteGroup& group, WriteMode mode) override {
    REQUIRE(!group_);
    return MemoryBackend::write(group, mode);
  }
  void run() {
    if (std::exchange(has_run_, true)) return;
    is_written_ = !fails && MemoryBackend::write({group_->puts, group_->erases, meta()}, WriteMode::may_refuse);
  }

  int begun = 0;
  bool fails = false;
  bool is_damaged = false;  // is why it fails

 private:
  struct Write final : BackgroundWrite {
    explicit Write(SlowBackend& of) : backend(of) {}
    [[nodiscard]] bool is_running() const override { return !backend.has_run_; }
    bool finish() override {
      backend.run();
      const StoreMeta meta = std::exchange(backend.group_, std::nullopt)->meta;
      if (backend.fails && backend.is_damaged) throw StoreDamage("a table is damaged");
      if (backend.fails) throw base::FatalError(base::ExitCode::disk, "cannot write");
      return backend.is_written_ && backend.write({{}, {}, meta}, WriteMode::must_accept);
    }
    SlowBackend& backend;
  };

  std::optional<WriteGroup> group_;
  bool has_run_ = false;
  bool is_written_ = false;
};

// "a" is in the backend, and "b" on its way there.
struct Writing {
  Writing() {
    h.put("a", "1");
    h.store().persist_upto(Index(1));
    h.put("b", "2");
    persist();
    REQUIRE(backend->begun == 2);
    REQUIRE(h.store().persisted_index() == Index(1));
  }
  void persist(std::size_t overlay_max = overlay_bytes_max) {
    h.store().persist_some(h.store().applied_index(), overlay_max, {});
  }

  SlowBackend* backend = new SlowBackend;
  StoreHarness h{std::unique_ptr<Backend>(backend)};
};

TEST_CASE("0019: the store goes on while a group is written, and counts only what waits behind it") {
  Writing w;
  CHECK_FALSE(w.h.store().has_unpersisted(1, 1));
  w.h.put("c", "3");
  CHECK(w.h.store().has_unpersisted(1, 1UL << 20));
  w.persist();
  CHECK(w.backend->begun == 2);
  CHECK(w.h.show(everything()) == "a=1 b=2 c=3");
  w.backend->run();
  w.persist();
  CHECK(w.h.store().persisted_index() == Index(2));
  CHECK(w.backend->begun == 3);
}

TEST_CASE("0019: a group that is in the backend and in the overlay shows once in the history") {
  Writing w;
  w.backend->run();
  w.h.put("c", "3");
  HistoryRead read(2, w.h.store().current_revision(), {});
  REQUIRE_FALSE(w.h.store().read_on(read));
  std::string keys;
  for (const SharedChange& change : read.take_changes()) keys += change->kv.key;
  CHECK(keys == "abc");
}

TEST_CASE("0019: a group that the backend's thread could not write is written again") {
  Writing w;
  SECTION("refused") {
    w.backend->set_busy(true);
    w.h.store().persist_upto(Index(2));
    w.backend->set_busy(false);
  }
  SECTION("failed, and the member persists once more at its end") {
    w.backend->fails = true;
    CHECK_THROWS_AS(w.h.store().persist_upto(Index(2)), base::FatalError);
    w.backend->fails = false;
  }
  CHECK(w.h.store().persisted_index() == Index(1));
  CHECK(w.h.show(everything()) == "a=1 b=2");
  w.h.store().persist_upto(Index(2));
  CHECK(w.h.store().size().overlay_bytes == 0);
  CHECK(w.h.show(everything()) == "a=1 b=2");
}

TEST_CASE("0019: views, flushes and a full overlay wait for the group that is being written") {
  Writing w;
  w.backend->run();
  SECTION("a backup") { CHECK(w.h.store().open_view()->meta().applied == Index(2)); }
  SECTION("a snapshot") { (void)w.h.store().open_snapshot(); }
  SECTION("a flush") { w.h.store().flush_async(); }
  SECTION("a full overlay") {
    w.h.put("c", "3");
    w.persist();
    w.h.put("d", "4");
    w.persist(0);
  }
  CHECK(w.h.store().persisted_index() == w.h.store().applied_index());
}

// A peer's question opens a view at any time, and nothing would catch the exception there.
TEST_CASE("0004: damage that a write has met is not thrown at whoever opens a view") {
  Writing w;
  w.backend->fails = w.backend->is_damaged = true;
  SECTION("a comparison") { CHECK(w.h.store().open_brief_view()->meta().applied == Index(1)); }
  SECTION("another member's repair") { CHECK(w.h.store().open_view()->meta().applied == Index(1)); }
  SECTION("a snapshot") { CHECK(w.h.store().open_snapshot()->header().meta.applied == Index(1)); }
  SECTION("its own repair") { CHECK_NOTHROW(w.h.store().open_remains()); }
  CHECK(w.h.show(everything()) == "a=1 b=2");
}

}  // namespace
}  // namespace whitewater::kv::test
