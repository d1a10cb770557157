#include "net/test_reactor.hpp"

#include <unistd.h>

#include <chrono>
#include <string>
#include <thread>

#include "catch_main.hpp"

namespace {

// The kernel frees the ring of an earlier test some time after it was closed, so a shortage of memory is waited out.
std::unique_ptr<whitewater::net::IoContext> make_small_reactor_patiently() {
  for (int tries_left = 500;; --tries_left) {
    try {
      return whitewater::net::make_small_reactor();
    } catch (const boost::system::system_error& refusal) {
      if (refusal.code().value() != ENOMEM || tries_left == 0) throw;
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
}

}  // namespace

std::unique_ptr<whitewater::net::IoContext> whitewater::net::fixture::make_reactor() {
  return ::geteuid() == 0 ? std::make_unique<IoContext>(1) : make_small_reactor_patiently();
}

std::string why_no_test_can_run() {
  try {
    (void)make_small_reactor_patiently();
    return "";
  } catch (const boost::system::system_error& refusal) {
    return std::string(whitewater::net::reactor_name()) + " is refused here: " + refusal.what();
  }
}
