#include "base/assert.hpp"

#include <array>
#include <atomic>
#include <cstdio>
#include <cstdlib>

namespace whitewater::base {
namespace {

std::atomic<void (*)(const char*)> printer = nullptr;

}  // namespace

void print_assertions_by(void (*print)(const char* line)) { printer = print; }

void assertion_failed(const char* expression, const char* message, std::source_location where) {
  std::array<char, 4096> line{};
  std::snprintf(line.data(), line.size(), "whitewater: assertion failed: %s%s%s at %s:%u in %.2000s\n", expression,
                message ? ": " : "", message ? message : "", where.file_name(), where.line(), where.function_name());
  const auto print = printer.load();
  print != nullptr ? print(line.data()) : (void)std::fputs(line.data(), stderr);
  std::abort();
}

}  // namespace whitewater::base
