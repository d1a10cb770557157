#include "server/log_queue.hpp"

#include <future>
#include <vector>

#include "catch.hpp"

namespace whitewater::server {
namespace {

std::string tell_dropped(std::uint64_t lines) { return "dropped " + std::to_string(lines); }

TEST_CASE("S136: an output that stands still holds nobody up, and gets the newest lines and the number of the others") {
  std::promise<void> goes_on;
  std::vector<std::string> written;
  LogQueue queue(
      [&written, resumed = goes_on.get_future().share()](const std::string& line) {
        resumed.wait();
        written.push_back(line);
        return true;
      },
      tell_dropped);
  constexpr std::size_t count = 3000;
  for (std::size_t i = 0; i < count; ++i) queue.push(std::string(1024, 'x'));
  queue.push("the last line");
  CHECK_FALSE(queue.flush(base::milliseconds(20)));
  goes_on.set_value();
  REQUIRE(queue.flush(base::seconds(30)));
  CHECK(written.back() == "the last line");
  std::uint64_t told = 0;
  std::size_t lines = 0;
  for (const std::string& line : written) line.starts_with("dropped ") ? told += std::stoul(line.substr(8)) : ++lines;
  CHECK(lines <= LogQueue::bytes_max / 1024 + 1);
  CHECK(told == count + 1 - lines);
  CHECK(told == queue.dropped_lines());
}

TEST_CASE("lines that an output fails to write are counted, and it is told of them when it works again") {
  bool works = false;
  std::vector<std::string> written;
  LogQueue queue(
      [&](const std::string& line) {
        if (works) written.push_back(line);
        return works;
      },
      tell_dropped);
  queue.push("a");
  queue.push("b");
  REQUIRE(queue.flush(base::seconds(30)));
  works = true;
  queue.push("c");
  REQUIRE(queue.flush(base::seconds(30)));
  CHECK(written == std::vector<std::string>{"dropped 2", "c"});
}

}  // namespace
}  // namespace whitewater::server
