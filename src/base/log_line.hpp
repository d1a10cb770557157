// This file defines structured log lines. Code without I/O writes them to a LogSink, and so needs to know neither their
// destination nor the time. The server's sink prints them as JSON or text.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace whitewater::base {

enum class LogLevel : std::uint8_t { debug, info, warn, error };

// The component name of audit log lines, which record who changed members, users or permissions. They are written at
// every log level.
inline constexpr std::string_view audit_component = "audit";

struct LogField {
  std::string key;  // The field's name, in snake_case.
  std::string value;

  LogField(std::string_view k, std::string_view v) : key(k), value(v) {}
  LogField(std::string_view k, std::uint64_t v) : key(k), value(std::to_string(v)) {}
};

struct LogLine {
  LogLevel level = LogLevel::info;
  std::string_view component;  // The subsystem that logs the line, such as "raft", "log" or "dns".
  // One sentence without a full stop that describes what happened and, for a problem, what to do next.
  std::string message;
  std::vector<LogField> fields;
};

class LogSink {
 public:
  virtual ~LogSink() = default;
  [[nodiscard]] virtual bool is_enabled(LogLevel level) const = 0;
  virtual void write(LogLine line) = 0;
  // Returns the number of log lines that were dropped because an output did not accept them.
  [[nodiscard]] virtual std::uint64_t dropped_lines() const { return 0; }

  void info(std::string_view component, std::string message, std::vector<LogField> fields = {}) {
    write({LogLevel::info, component, std::move(message), std::move(fields)});
  }
  void warn(std::string_view component, std::string message, std::vector<LogField> fields = {}) {
    write({LogLevel::warn, component, std::move(message), std::move(fields)});
  }
  void error(std::string_view component, std::string message, std::vector<LogField> fields = {}) {
    write({LogLevel::error, component, std::move(message), std::move(fields)});
  }
};

// A LogSink that discards every line.
class NullLogSink final : public LogSink {
 public:
  [[nodiscard]] bool is_enabled(LogLevel) const override { return false; }
  void write(LogLine) override {}
};

}  // namespace whitewater::base
