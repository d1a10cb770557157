#include "replica/image_pace.hpp"

#include "catch.hpp"

namespace whitewater::replica::test {
namespace {

using Draft = kv::ImageStatus::Draft;

// A store of ten million records.
struct Paced {
  base::Instant now;
  ImagePace pace{now};
  kv::ImageStatus status{.index_units = 10'000'000};

  ImagePace::Step after(base::Duration time, std::uint64_t written) {
    now = now + time;
    status.written += written;
    status.backlog += written;
    status.draft_backlog += written;
    const ImagePace::Step step = pace.next_step(now, status);
    if (step.begins) {
      pace.on_begun(now);
      status.draft = Draft::writing;
      status.draft_backlog = 0;
    }
    return step;
  }
};

constexpr base::Duration moment = base::milliseconds(200);

}  // namespace

TEST_CASE("a small store gets no image") {
  Paced store;
  store.status.index_units = 1000;
  CHECK_FALSE(store.after(moment, 16'000).begins);
  CHECK_FALSE(store.after(base::seconds(60), 0).begins);
  CHECK(store.after(moment, 1000).begins);
}

TEST_CASE("under load an image begins late and goes on slowly; a quiet moment begins it anew, at full speed") {
  Paced store;
  CHECK_FALSE(store.after(moment, 600'000).begins);
  CHECK(store.after(moment, 100'000).begins);
  CHECK(store.pace.pause(store.status) == base::milliseconds(5));
  CHECK_FALSE(store.after(moment, 700'000).begins);
  CHECK(store.after(moment, 0).begins);
  CHECK(store.pace.pause(store.status) == base::Duration(0));
  // Or short pauses between bursts would never let one end.
  CHECK_FALSE(store.after(moment, 700'000).begins);
  CHECK(store.pace.pause(store.status) == base::milliseconds(5));
  CHECK_FALSE(store.after(moment, 0).begins);
}

TEST_CASE("a compaction is followed by a new image, at most every ten seconds") {
  Paced store;
  store.status.is_compacted_since = true;
  CHECK(store.after(moment, 1000).begins);
  store.status.draft = Draft::none;
  CHECK_FALSE(store.after(base::seconds(9), 1000).begins);
  CHECK(store.after(base::seconds(1), 1000).begins);
}

TEST_CASE("a whole draft has a quiet store flushed at once, and a busy one after five seconds") {
  Paced store;
  REQUIRE(store.after(moment, 700'000).begins);
  store.status.draft = Draft::awaits_flush;
  CHECK_FALSE(store.after(base::seconds(4), 1000).flushes);
  if (GENERATE(true, false)) {
    CHECK(store.after(moment, 0).flushes);
  } else {
    CHECK(store.after(base::seconds(1), 1000).flushes);
  }
  CHECK_FALSE(store.after(moment, 0).flushes);
}

}  // namespace whitewater::replica::test
