// Makes boost::system::result<T, E> compile with Boost 1.91 and later when E is not an error code, such as api::Status.
// Include this header instead of <boost/system/result.hpp>.
#pragma once

#include <boost/assert/source_location.hpp>
#include <boost/system/result.hpp>

#include "base/assert.hpp"

namespace boost {

// Since Boost 1.91, `*result` and `result->` call this function if the result holds an error, and Boost defines it only
// for error codes. Argument-dependent lookup finds this template through boost::source_location, whatever Error is.
template <class Error>
[[noreturn]] void throw_exception_from_error(const Error&, const source_location&) {
  whitewater::base::assertion_failed("has_value()", "the value of a result that holds an error was used");
}

}  // namespace boost
