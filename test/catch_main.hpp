// What the main function of every test program asks before it runs the tests.
#pragma once

#include <string>

// Empty by default. A program whose tests all need something of the machine defines its own version, and is skipped
// as a whole where that gives a reason.
std::string why_no_test_can_run();
