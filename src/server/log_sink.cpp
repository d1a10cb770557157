#include "server/log_sink.hpp"

#include <fmt/chrono.h>
#include <poll.h>
#include <spdlog/pattern_formatter.h>
#include <spdlog/sinks/basic_file_sink.h>
#include <spdlog/sinks/rotating_file_sink.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <map>
#include <mutex>
#include <string_view>
#include <utility>

#include "base/error.hpp"
#include "base/line_limiter.hpp"
#include "base/utf8.hpp"
#include "server/log_queue.hpp"

namespace whitewater::server {
namespace {

// A line longer than this is cut: stderr of a container is read by agents that drop or split longer ones.
constexpr std::size_t text_bytes_max = 8UL << 10;
constexpr std::uint32_t lines_at_once = 50;  // of one kind
constexpr base::Duration line_interval = base::seconds(5);
constexpr std::string_view replacement_character = "\xEF\xBF\xBD";

std::string_view level_name(base::LogLevel level) {
  switch (level) {
    case base::LogLevel::debug:
      return "debug";
    case base::LogLevel::info:
      return "info";
    case base::LogLevel::warn:
      return "warn";
    case base::LogLevel::error:
      return "error";
  }
  return "?";
}

void append_control(std::string& out, unsigned char c) {
  constexpr std::array<char, 16> digits{'0', '1', '2', '3', '4', '5', '6', '7', '8', '9', 'a', 'b', 'c', 'd', 'e', 'f'};
  switch (c) {
    case '\n':
      out.append("\\n");
      return;
    case '\r':
      out.append("\\r");
      return;
    case '\t':
      out.append("\\t");
      return;
    default:
      out.append("\\u00").push_back(digits[c >> 4]);
      out.push_back(digits[c & 0xF]);
  }
}

// Escapes for both forms: the inside of a JSON string, which is readable as text too.
void append_escaped(std::string& out, std::string_view text) {
  if (text.size() > text_bytes_max) text = text.substr(0, text_bytes_max);
  while (!text.empty()) {
    const auto c = static_cast<unsigned char>(text.front());
    const std::size_t bytes = c < 0x80 ? 1 : base::utf8_sequence_length(text);
    if (bytes == 0) {
      out.append(replacement_character);
    } else if (c < 0x20 || c == 0x7F) {
      append_control(out, c);
    } else if (c == '"' || c == '\\') {
      out.append("\\").push_back(text.front());
    } else {
      out.append(text.substr(0, bytes));
    }
    text.remove_prefix(bytes == 0 ? 1 : bytes);
  }
}

void append_json_member(std::string& out, std::string_view key, std::string_view value) {
  out.append(out.empty() ? "\"" : ",\"");
  append_escaped(out, key);
  out.append("\":\"");
  append_escaped(out, value);
  out.append("\"");
}

// Keys that the line itself uses; a field of the same name would make the object ambiguous.
std::string json_field_key(const std::string& key) {
  for (const std::string_view taken : {"ts", "level", "component", "msg"}) {
    if (key == taken) return "field_" + key;
  }
  return key;
}

std::string format_json(const base::LogLine& line, const std::vector<base::LogField>& member_fields) {
  std::string out;
  append_json_member(out, "level", level_name(line.level));
  append_json_member(out, "component", line.component);
  append_json_member(out, "msg", line.message);
  for (const auto& field : member_fields) append_json_member(out, json_field_key(field.key), field.value);
  for (const auto& field : line.fields) append_json_member(out, json_field_key(field.key), field.value);
  return out;
}

void append_text_field(std::string& out, const base::LogField& field) {
  out.append(" ").append(field.key).append("=");
  const bool is_plain = !field.value.empty() && field.value.find_first_of(" \t\r\n\"\\=") == std::string::npos;
  if (!is_plain) out.append("\"");
  append_escaped(out, field.value);
  if (!is_plain) out.append("\"");
}

void append_unquoted(std::string& out, std::string_view message) {
  std::string escaped;
  append_escaped(escaped, message);
  // A sentence outside of quotes reads better with its own quotes as they are.
  for (std::size_t i = 0; i < escaped.size(); ++i) {
    if (escaped[i] == '\\' && i + 1 < escaped.size() && escaped[i + 1] == '"') continue;
    out.push_back(escaped[i]);
  }
}

std::string format_text(const base::LogLine& line, const std::vector<base::LogField>& member_fields) {
  constexpr std::size_t level_width = 5;
  constexpr std::size_t component_width = 9;
  std::string out(level_name(line.level));
  out.resize(std::max(out.size(), level_width), ' ');
  out.append(" ").append(line.component);
  out.resize(std::max(out.size(), level_width + 1 + component_width), ' ');
  out.append(" ");
  append_unquoted(out, line.message);
  for (const auto& field : line.fields) append_text_field(out, field);
  for (const auto& field : member_fields) append_text_field(out, field);
  return out;
}

using Write = std::function<bool(const std::string&)>;

// A whole line, with the time of this call.
std::string stamped(LogLineFormat format, const std::string& text) {
  const auto now = std::chrono::system_clock::now();
  const std::string time =
      fmt::format("{:%Y-%m-%dT%H:%M:%S}.{:03}Z", fmt::gmtime(std::chrono::system_clock::to_time_t(now)),
                  base::whole_ms(now.time_since_epoch()) % 1000);
  return format == LogLineFormat::json ? R"({"ts":")" + time + "\"," + text + "}\n" : time + " " + text + "\n";
}

// Not through stdio, whose locks a stuck write would keep from the rest of the process.
bool write_all(int descriptor, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t written = ::write(descriptor, bytes.data(), bytes.size());
    if (written < 0 && errno != EAGAIN) return false;
    pollfd room{descriptor, POLLOUT, 0};
    written < 0 ? (void)::poll(&room, 1, -1) : bytes.remove_prefix(static_cast<std::size_t>(written));
  }
  return true;
}

Write open_file(const std::string& name, const LogOutputs& outputs) {
  spdlog::sink_ptr file;
  if (outputs.rotation_bytes == 0) {
    file = std::make_shared<spdlog::sinks::basic_file_sink_st>(name);
  } else {
    file = std::make_shared<spdlog::sinks::rotating_file_sink_st>(name, outputs.rotation_bytes, outputs.rotation_files);
  }
  file->set_formatter(std::make_unique<spdlog::pattern_formatter>("%v", spdlog::pattern_time_type::utc, ""));
  return [file](const std::string& line) {
    try {
      file->log({"", spdlog::level::info, line});
      file->flush();
      return true;
    } catch (const spdlog::spdlog_ex&) {
      return false;
    }
  };
}

Write open_output(const std::string& name, const LogOutputs& outputs) {
  if (name == "stderr") return std::bind_front(write_all, STDERR_FILENO);
  if (name == "stdout") return std::bind_front(write_all, STDOUT_FILENO);
  try {
    return open_file(name, outputs);
  } catch (const spdlog::spdlog_ex& error) {
    throw base::FatalError(base::ExitCode::usage, std::string("log_outputs: ") + error.what());
  }
}

std::string marked(ProcessLogSink::Marking marking, std::string_view output, base::LogLevel level, std::string text) {
  if (marking == nullptr || (output != "stderr" && output != "stdout")) return text;
  return marking(output == "stderr" ? STDERR_FILENO : STDOUT_FILENO, level, text);
}

std::string dropped_line(LogLineFormat format, std::uint64_t lines) {
  const base::LogLine line{base::LogLevel::warn,
                           "server",
                           "log lines were dropped: this output did not take them",
                           {{"lines_dropped", lines}}};
  return stamped(format, format_log_line(format, line, {}));
}

}  // namespace

std::string format_log_line(LogLineFormat format, const base::LogLine& line,
                            const std::vector<base::LogField>& member_fields) {
  return format == LogLineFormat::json ? format_json(line, member_fields) : format_text(line, member_fields);
}

std::string kind_of(const base::LogLine& line) {
  return std::string(line.component) + " " + line.message.substr(0, line.message.find(':'));
}

struct ProcessLogSink::Impl {
  // How many lines of this kind were left out before this one; nothing: it is left out too.
  std::optional<std::uint64_t> take(const base::LogLine& line) {
    const base::Instant now{std::chrono::steady_clock::now().time_since_epoch()};
    const std::lock_guard lock(mutex);
    return limiter.take(now, kind_of(line));
  }

  void add(const std::string& name, Write write) {
    const std::lock_guard lock(mutex);
    outputs.try_emplace(name, std::move(write), [name, format = format, marking = marking](std::uint64_t lines) {
      return marked(marking, name, base::LogLevel::warn, dropped_line(format, lines));
    });
  }
  // No output is removed while other threads write.
  std::vector<std::pair<std::string_view, LogQueue*>> queues() {
    const std::lock_guard lock(mutex);
    std::vector<std::pair<std::string_view, LogQueue*>> all;
    for (auto& [name, queue] : outputs) all.emplace_back(name, &queue);
    return all;
  }

  LogLineFormat format;
  std::atomic<base::LogLevel> level;
  Marking marking;
  std::vector<base::LogField> member_fields{};
  std::string (*reword)(std::string_view) = nullptr;
  std::mutex mutex{};
  std::map<std::string, LogQueue> outputs{};
  base::LineLimiter limiter{lines_at_once, line_interval};
};

ProcessLogSink::ProcessLogSink(LogLineFormat format, base::LogLevel level, Marking marking)
    : impl_(new Impl{format, level, marking}) {
  add_stderr();
}

ProcessLogSink::~ProcessLogSink() = default;

bool ProcessLogSink::is_enabled(base::LogLevel level) const { return level >= impl_->level; }

void ProcessLogSink::write(base::LogLine line) {
  const bool is_audit = line.component == base::audit_component;
  if (!is_audit && !is_enabled(line.level)) return;
  const auto left_out = is_audit ? std::optional<std::uint64_t>(0) : impl_->take(line);
  if (!left_out) return;
  if (impl_->reword != nullptr && !is_audit) {
    line.message = impl_->reword(line.message);
    for (base::LogField& field : line.fields) {
      // A single word is a name or a path, and no sentence.
      if (field.value.find(' ') != std::string::npos) field.value = impl_->reword(field.value);
    }
  }
  if (*left_out != 0) line.fields.emplace_back("lines_left_out", *left_out);
  const std::string text = stamped(impl_->format, format_log_line(impl_->format, line, impl_->member_fields));
  for (const auto& [name, queue] : impl_->queues()) queue->push(marked(impl_->marking, name, line.level, text));
}

void ProcessLogSink::set_level(base::LogLevel level) { impl_->level = level; }

void ProcessLogSink::set_outputs(const LogOutputs& outputs) {
  if (outputs.names.empty()) return;
  std::map<std::string, Write> opened;
  for (const std::string& name : outputs.names) opened[name] = open_output(name, outputs);
  std::erase_if(impl_->outputs, [&](const auto& output) { return !opened.contains(output.first); });
  for (auto& [name, write] : opened) impl_->add(name, std::move(write));
}

void ProcessLogSink::add_stderr() { impl_->add("stderr", open_output("stderr", {})); }

void ProcessLogSink::write_to_stderr(std::string text) {
  add_stderr();
  const std::lock_guard lock(impl_->mutex);
  impl_->outputs.at("stderr").push(marked(impl_->marking, "stderr", base::LogLevel::error, std::move(text)));
}

void ProcessLogSink::set_member_fields(std::vector<base::LogField> fields) { impl_->member_fields = std::move(fields); }

void ProcessLogSink::set_wording(std::string (*reword)(std::string_view)) { impl_->reword = reword; }

bool ProcessLogSink::flush(base::Duration limit) {
  const auto give_up = std::chrono::steady_clock::now() + limit;
  bool is_flushed = true;
  for (const auto& [name, queue] : impl_->queues())
    is_flushed &= queue->flush(give_up - std::chrono::steady_clock::now());
  return is_flushed;
}

std::uint64_t ProcessLogSink::dropped_lines() const {
  std::uint64_t lines = 0;
  for (const auto& [name, queue] : impl_->queues()) lines += queue->dropped_lines();
  return lines;
}

}  // namespace whitewater::server
