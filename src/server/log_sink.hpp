// The member's log lines, one JSON object or one line of text each: time (UTC), level, component, message, the member's
// own fields, the line's fields. Created by main before anything else; safe to call from any thread. Lines of one kind
// that come too often are left out, since peers and clients cause some of them. No caller waits for an output (LogQueue).
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "base/log_line.hpp"
#include "base/time.hpp"

namespace whitewater::server {

enum class LogLineFormat : std::uint8_t { json, text };

// The part of a line after its time, without a line end. JSON: `"level":"info",...` without the braces; bytes that are
// not UTF-8 become U+FFFD, control characters are escaped, so that a line is always one line and always valid JSON.
[[nodiscard]] std::string format_log_line(LogLineFormat format, const base::LogLine& line,
                                          const std::vector<base::LogField>& member_fields);

// What lines of one kind have in common: their component, and their message up to what varies, which follows a colon.
[[nodiscard]] std::string kind_of(const base::LogLine& line);

struct LogOutputs {
  std::vector<std::string> names;  // "stderr", "stdout" or files
  std::size_t rotation_bytes = 0;  // 0: never
  std::size_t rotation_files = 0;
};

class ProcessLogSink final : public base::LogSink {
 public:
  // Returns what is written to stdout or stderr for these lines: base::with_priority. Null: the lines themselves.
  using Marking = std::string (*)(int descriptor, base::LogLevel level, std::string_view lines);

  ProcessLogSink(LogLineFormat format, base::LogLevel level, Marking marking = nullptr);
  ~ProcessLogSink() override;

  [[nodiscard]] bool is_enabled(base::LogLevel level) const override;
  void write(base::LogLine line) override;
  [[nodiscard]] std::uint64_t dropped_lines() const override;
  void set_level(base::LogLevel level);
  // In the place of stderr. Before other threads write. Throws FatalError for a file that cannot be opened.
  void set_outputs(const LogOutputs& outputs);
  // For the line that says why the process ends: whoever has started it looks there first.
  void add_stderr();
  // Writes an error text as it is, without the format of a log line, after the lines that are already queued.
  void write_to_stderr(std::string text);
  // Fields that every later line carries (member, node_id, cluster_id). Before other threads write.
  void set_member_fields(std::vector<base::LogField> fields);
  // Every later message and field passes through it. Before other threads write.
  void set_wording(std::string (*reword)(std::string_view));
  // Before the process ends. False: an output has not taken all lines within `limit`.
  bool flush(base::Duration limit);

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace whitewater::server
