// Boost's result<T, E> for error types of our own. Include this header instead of Boost's.
#pragma once

#include <boost/assert/source_location.hpp>
#include <boost/system/result.hpp>

#include "base/assert.hpp"

namespace boost {

// Since Boost 1.91, `*result` and `result->` call this function if the result holds an error, and Boost defines it only
// for error codes. They find it by the namespace of source_location, so one definition serves all our error types.
template <class Error>
[[noreturn]] void throw_exception_from_error(const Error&, const source_location&) {
  whitewater::base::assertion_failed("has_value()", "the value of a result that holds an error was used");
}

}  // namespace boost
