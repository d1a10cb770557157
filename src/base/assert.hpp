// WW_ASSERT checks an invariant whose violation is a bug in Whitewater. It is enabled in every build, including release
// builds, because a replica that continues after a broken invariant can lose acknowledged data, while one that stops
// cannot. Do not use it for rejected requests, which return a Result<T>, or for failures of the environment, which
// throw (base/error.hpp).
#pragma once

#include <source_location>

namespace whitewater::base {

// Prints the failed expression and its source location to stderr, and aborts.
[[noreturn]] void assertion_failed(const char* expression, const char* message,
                                   std::source_location where = std::source_location::current());
// Makes failed assertions pass their message to `print` instead of writing it to stderr. `print` must return even if
// stderr is blocked. Passing nullptr restores the default.
void print_assertions_by(void (*print)(const char* line));

}  // namespace whitewater::base

#define WW_ASSERT(expression)                                   \
  (__builtin_expect(static_cast<bool>(expression), 1) ? (void)0 \
                                                      : ::whitewater::base::assertion_failed(#expression, nullptr))
#define WW_ASSERT_MSG(expression, message)                      \
  (__builtin_expect(static_cast<bool>(expression), 1) ? (void)0 \
                                                      : ::whitewater::base::assertion_failed(#expression, message))
