#include "server/systemd.hpp"

#include <utility>
#include <vector>
#include "catch.hpp"

namespace whitewater::server {
namespace {

using base::seconds;
using Messages = std::vector<std::string>;

struct Manager {
  ServiceReports::Send send() {
    return [this](std::string_view state) {
      if (refusals-- > 0) return false;
      heard.emplace_back(state);
      return true;
    };
  }
  Messages take() { return std::exchange(heard, {}); }

  Messages heard;
  int refusals = 0;
};

base::Instant at(int second) { return base::Instant{seconds(second)}; }

TEST_CASE("S191: the watchdog is off while the disk is opened and closed, also if the manager is busy") {
  Manager manager{.heard = {}, .refusals = 3};
  ServiceReports::report_opening(manager.send(), seconds(60));
  CHECK(manager.take() == Messages{"WATCHDOG_USEC=0", "STATUS=opening the disk"});
  {
    ServiceReports reports(manager.send(), seconds(60));
    manager.refusals = 3;
    reports.look(at(0), "ready", true);
    reports.look(at(1), "ready", true);
    CHECK(manager.take() == Messages{"STATUS=ready", "WATCHDOG_USEC=60000000", "WATCHDOG=1"});
    manager.refusals = 3;
  }
  CHECK(manager.take() == Messages{"WATCHDOG_USEC=0", "STATUS=finishing requests and closing the disk"});
}

TEST_CASE("S191: the watchdog hears of a member for as long as it is alive, ready or not") {
  Manager manager;
  ServiceReports reports(manager.send(), seconds(60));
  reports.look(at(0), "not ready", true);
  (void)manager.take();
  reports.look(at(14), "not ready", true);
  CHECK(manager.take().empty());
  reports.look(at(15), "not ready", true);
  CHECK(manager.take() == Messages{"WATCHDOG=1"});
  reports.look(at(40), "not ready", false);
  CHECK(manager.take().empty());
  reports.look(at(41), "not ready", true);
  CHECK(manager.take() == Messages{"WATCHDOG=1"});
}

TEST_CASE("a manager without a watchdog gets only status texts, in a form that it accepts") {
  Manager manager;
  ServiceReports::report_opening(manager.send(), {});
  {
    ServiceReports reports(manager.send(), {});
    reports.look(at(0), "a\nb\xff", true);
    reports.look(at(1), "a\nb\xff", true);
    reports.look(at(2), std::string(5000, 'x'), true);
  }
  CHECK(manager.take() == Messages{"STATUS=opening the disk", "STATUS=a?b?", "STATUS=" + std::string(1024, 'x'),
                                   "STATUS=finishing requests and closing the disk"});
}

}  // namespace
}  // namespace whitewater::server
