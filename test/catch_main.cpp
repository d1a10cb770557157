#include "catch_main.hpp"

#ifdef WHITEWATER_CATCH2_V3
#include <catch2/catch_session.hpp>
#else
#define CATCH_CONFIG_RUNNER
#include <catch2/catch.hpp>
#endif

#include <iostream>

[[gnu::weak]] std::string why_no_test_can_run() { return ""; }

int main(int argc, char** argv) {  // NOLINT(bugprone-exception-escape): an exception may end a test program
  if (const std::string reason = why_no_test_can_run(); !reason.empty()) {
    std::cout << "warning: skipped: " << reason << "\n";  // as test/integration/skips.py reads it
    return 0;
  }
  return Catch::Session().run(argc, argv);
}
