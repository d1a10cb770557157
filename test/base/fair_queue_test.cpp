// Whose turn it is.
#include "base/fair_queue.hpp"

#include <algorithm>
#include <list>
#include <string>

#include "catch.hpp"

namespace whitewater::base {
namespace {

constexpr std::uint64_t quantum = 100;

struct Turns {
  struct Work : FairQueue::Item {
    char name = 0;
    std::uint64_t cost = 0;
  };

  void add(char name, Flow flow, int count, std::uint64_t cost = quantum) {
    for (int i = 0; i < count; ++i) {
      Work& work = works.emplace_back();
      work.name = name;
      work.cost = cost;
      queue.push(flow, work);
    }
  }
  std::string take(int count) {
    std::string order;
    for (FairQueue::Item* item = nullptr; count > 0 && (item = queue.front()) != nullptr; --count) {
      auto& work = static_cast<Work&>(*item);
      queue.charge(work.cost);
      work.dequeue();
      order += work.name;
    }
    return order;
  }

  FairQueue queue{quantum};
  std::list<Work> works;
};

TEST_CASE("S105: clients take turns by cost, and one that was idle goes first") {
  Turns turns;
  turns.add('L', {0, 1}, 100, 4 * quantum);
  turns.add('s', {0, 2}, 100);
  CHECK(std::ranges::count(turns.take(50), 's') == 40);
  turns.add('m', {0, 3}, 1);
  CHECK(turns.take(1) == "m");
}

TEST_CASE("S105: a user gains nothing by more connections, and these take turns among themselves") {
  Turns turns;
  for (std::uint64_t connection = 1; connection <= 50; ++connection) turns.add('f', {7, connection}, 10);
  turns.add('o', {8, 99}, 100);
  CHECK(std::ranges::count(turns.take(140), 'o') == 70);
  turns.add('m', {7, 51}, 1);
  CHECK(turns.take(2).find('m') != std::string::npos);
}

TEST_CASE("S105: a client that always has one request cannot starve the others") {
  Turns turns;
  turns.add('b', {0, 1}, 100, 10);
  std::string order;
  for (int i = 0; i < 100; ++i) {
    // It calls again once the queue has seen it empty.
    if (order.empty() || order.ends_with("sb")) turns.add('s', {0, 2}, 1, 90);
    order += turns.take(1);
  }
  CHECK(std::ranges::count(order, 'b') >= 80);
  CHECK(std::ranges::count(order, 's') >= 8);
}

TEST_CASE("items that are destroyed leave the queue, and their flows are forgotten") {
  Turns turns;
  for (std::uint64_t connection = 1; connection <= 100; ++connection) turns.add('x', {connection % 3, connection}, 2);
  (void)turns.take(30);
  turns.works.clear();
  CHECK(turns.queue.front() == nullptr);
  CHECK(turns.queue.flow_count() == 0);
}

}  // namespace
}  // namespace whitewater::base
