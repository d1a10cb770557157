// How much work a member has under way, and whose request goes next.
#include "runtime/admission.hpp"

#include <list>

#include "catch.hpp"

namespace whitewater::replica {
namespace {

using Queue = runtime::Admission<int>;
constexpr std::size_t mib = 1UL << 20;
const base::Instant start{base::seconds(100)};

struct Client final : service::Waiter<int> {
  explicit Client(std::uint64_t on) : connection(on) {}
  void on_outcome(int&& /*outcome*/) override {}
  [[nodiscard]] base::Flow flow() const override { return {0, connection}; }
  std::uint64_t connection;
};

// A cluster that finishes `bytes_per_ms`, and no request sooner than after 2 ms. Its queue is never empty.
base::Instant flood(AdmissionWindow& window, base::Instant now, std::size_t bytes_per_ms, int rounds) {
  for (int round = 0; round < rounds; ++round) {
    const std::size_t size = window.size();
    const base::Duration time = base::microseconds(std::max<std::size_t>(2000, size * 1000 / bytes_per_ms));
    window.on_full(now);
    now = now + time;
    window.on_done(now, size, time, size);
  }
  return now;
}

TEST_CASE("the window grows to what a fast cluster can do, and is narrow while a modest client is there") {
  AdmissionWindow window;
  base::Instant now = flood(window, start, mib, 100);
  CHECK(window.size() > 10 * mib);
  CHECK(window.size() < 20 * mib);
  window.on_modest_client(now);
  now = flood(window, now, mib, 100);
  CHECK(window.size() >= 2 * mib);
  CHECK(window.size() < 5 * mib);
  flood(window, now + AdmissionWindow::narrow_time, mib, 100);
  CHECK(window.size() > 10 * mib);
}

TEST_CASE("a few entries of other members narrow the window, and their flood does not") {
  for (const std::size_t of_others : {0UL, 1000UL, mib}) {
    AdmissionWindow window;
    window.on_applied(start, mib, of_others);
    CHECK((window.size() == AdmissionWindow::narrow_cost_min) == (of_others == 1000));
  }
}

TEST_CASE("S105: a modest write passes a full window, and the flood waits") {
  Queue queue;
  std::list<Client> flooders;
  for (int i = 0; i < 1000; ++i) queue.add(start, {&flooders.emplace_back(1), start, std::string(8000, 'f')});
  CHECK(queue.is_flooded());
  const auto has_room = [](std::size_t) { return true; };
  std::size_t under_way = 0;
  while (const auto taken = queue.take(start, under_way, has_room)) under_way += taken->command.size();
  CHECK(under_way < queue.window().size() + 8000);

  Client modest(2);
  queue.add(start + base::seconds(1), {&modest, start, "small"});
  CHECK(!queue.take(start, under_way, [](std::size_t) { return false; }));
  const auto taken = queue.take(start, under_way, has_room);
  CHECK((taken && taken->waiter == &modest));
  CHECK(!queue.take(start, under_way, has_room));
}

TEST_CASE("a request that is given up leaves the queue, and the oldest is refused first") {
  Queue queue;
  Client first(1);
  Client last(2);
  queue.add(start, {&first});
  {
    Client impatient(1);
    queue.add(start, {&impatient});
  }
  queue.add(start + base::seconds(1), {&last});
  const auto oldest = queue.take_older(start);
  CHECK((oldest && oldest->waiter == &first));
  CHECK(!queue.take_older(start));
  CHECK(!queue.is_empty());
}

}  // namespace
}  // namespace whitewater::replica
