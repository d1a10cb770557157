// Tells ./dev up which reactor to build, by the probe that a member runs at its start. Exit code 0: io_uring. Otherwise
// it prints two lines: why not, and what would make io_uring usable.
#include "net/reactor_probe.hpp"

#include <iostream>

int main() {
  const auto probe = whitewater::net::probe_uring();
  if (probe.ok()) return 0;
  std::cout << probe.text << '\n' << next_step(probe.cause) << '\n';
  return 1;
}
