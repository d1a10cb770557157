#include "net/http/message.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <cstdio>

#include "base/assert.hpp"
#include "base/text.hpp"

namespace whitewater::net {
namespace {

// The number of header fields for which space is reserved up front. curl sends four to six.
constexpr std::size_t fields_reserved = 8;
constexpr std::size_t text_bytes_reserved = 256;

bool is_token(std::string_view name) {
  return !name.empty() && std::ranges::all_of(name, [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '_';
  });
}

void append_number(std::string& out, std::uint64_t value) {
  std::array<char, 20> digits;
  const auto end = std::to_chars(digits.data(), digits.data() + digits.size(), value).ptr;
  out.append(digits.data(), end);
}

void append_field(std::string& out, std::string_view name, std::string_view value) {
  out.append(name).append(": ").append(value).append("\r\n");
}

// A summary of a request's transfer codings, in the order in which they were applied to the body. Multiple
// Transfer-Encoding fields are treated as one list.
struct TransferCodings {
  std::size_t count = 0;
  std::size_t chunked_count = 0;
  bool ends_in_chunked = false;

  void add(std::string_view list) {
    while (true) {
      const auto comma = list.find(',');
      const auto coding = base::trimmed(list.substr(0, comma), " \t");
      if (!coding.empty()) {
        ends_in_chunked = base::equals_ignoring_case(coding, "chunked");
        ++count;
        if (ends_in_chunked) ++chunked_count;
      }
      if (comma == std::string_view::npos) return;
      list.remove_prefix(comma + 1);
    }
  }
};

}  // namespace

std::optional<FramingProblem> check_framing(const HttpHeaders& headers, unsigned version) {
  TransferCodings codings;
  std::size_t hosts = 0;
  bool has_codings = false;
  bool has_length = false;
  for (std::size_t i = 0; i < headers.count(); ++i) {
    const auto [name, value] = headers.at(i);
    if (base::equals_ignoring_case(name, "Host")) ++hosts;
    if (base::equals_ignoring_case(name, "Content-Length")) has_length = true;
    if (!base::equals_ignoring_case(name, "Transfer-Encoding")) continue;
    has_codings = true;
    codings.add(value);
  }
  if (hosts > 1) return FramingProblem{400, "the request has more than one Host"};
  if (!has_codings) return std::nullopt;
  if (version < 11) return FramingProblem{400, "HTTP/1.0 has no Transfer-Encoding"};
  if (has_length) return FramingProblem{400, "the request has both Transfer-Encoding and Content-Length"};
  if (!codings.ends_in_chunked) return FramingProblem{400, "Transfer-Encoding does not end in chunked"};
  if (codings.chunked_count > 1) return FramingProblem{400, "Transfer-Encoding names chunked twice"};
  if (codings.count > 1) return FramingProblem{501, "of the transfer codings only chunked is understood"};
  return std::nullopt;
}

void HttpHeaders::add(std::string_view name, std::string_view value) {
  if (fields_.empty()) {
    fields_.reserve(fields_reserved);
    text_.reserve(text_bytes_reserved);
  }
  fields_.push_back({.offset = static_cast<std::uint32_t>(text_.size()),
                     .name_bytes = static_cast<std::uint32_t>(name.size()),
                     .value_bytes = static_cast<std::uint32_t>(value.size())});
  text_.append(name).append(value);
}

std::pair<std::string_view, std::string_view> HttpHeaders::at(std::size_t position) const {
  WW_ASSERT(position < fields_.size());
  const auto& field = fields_[position];
  const std::string_view text(text_);
  return {text.substr(field.offset, field.name_bytes), text.substr(field.offset + field.name_bytes, field.value_bytes)};
}

const HttpHeaders::Field* HttpHeaders::find(std::string_view name) const {
  for (const auto& field : fields_) {
    if (base::equals_ignoring_case(std::string_view(text_).substr(field.offset, field.name_bytes), name)) return &field;
  }
  return nullptr;
}

std::string_view HttpHeaders::get(std::string_view name) const {
  const auto* field = find(name);
  if (field == nullptr) return {};
  return std::string_view(text_).substr(field->offset + field->name_bytes, field->value_bytes);
}

bool HttpHeaders::contains(std::string_view name) const { return find(name) != nullptr; }

std::string_view HttpRequest::path() const { return std::string_view(target).substr(0, target.find('?')); }

std::string_view HttpRequest::query() const {
  const auto mark = target.find('?');
  return mark == std::string::npos ? std::string_view() : std::string_view(target).substr(mark + 1);
}

std::string_view reason_phrase(unsigned status) {
  switch (status) {
    case 100:
      return "Continue";
    case 200:
      return "OK";
    case 204:
      return "No Content";
    case 301:
      return "Moved Permanently";
    case 304:
      return "Not Modified";
    case 307:
      return "Temporary Redirect";
    case 400:
      return "Bad Request";
    case 401:
      return "Unauthorized";
    case 403:
      return "Forbidden";
    case 404:
      return "Not Found";
    case 405:
      return "Method Not Allowed";
    case 408:
      return "Request Timeout";
    case 409:
      return "Conflict";
    case 413:
      return "Request Entity Too Large";
    case 417:
      return "Expectation Failed";
    case 429:
      return "Too Many Requests";
    case 431:
      return "Request Header Fields Too Large";
    case 499:
      return "Client Closed Request";
    case 500:
      return "Internal Server Error";
    case 501:
      return "Not Implemented";
    case 503:
      return "Service Unavailable";
    case 504:
      return "Gateway Timeout";
    default:
      return {};
  }
}

bool is_bodiless(unsigned status) { return status < 200 || status == 204 || status == 304; }

bool is_field_text(std::string_view value) {
  return value.find_first_of(std::string_view("\r\n\0", 3)) == std::string_view::npos;
}

void append_head(const HttpResponse& response, const ResponseHead& head, std::string& out) {
  out.append(head.version == 10 ? "HTTP/1.0 " : "HTTP/1.1 ");
  append_number(out, response.status);
  out.append(" ").append(reason_phrase(response.status)).append("\r\n");
  if (!response.content_type.empty() && is_field_text(response.content_type)) {
    append_field(out, "Content-Type", response.content_type);
  }
  if (!head.date.empty()) append_field(out, "Date", head.date);
  for (const auto& [name, value] : response.headers) {
    if (is_token(name) && is_field_text(value)) append_field(out, name, value);
  }
  if (!is_bodiless(response.status)) {
    if (head.framing == BodyFraming::length) {
      out.append("Content-Length: ");
      append_number(out, response.body.size());
      out.append("\r\n");
    } else if (head.framing == BodyFraming::chunked) {
      append_field(out, "Transfer-Encoding", "chunked");
    }
  }
  if (!head.keep_alive) {
    append_field(out, "Connection", "close");
  } else if (head.version == 10) {
    append_field(out, "Connection", "keep-alive");
  }
  out.append("\r\n");
}

std::string format_http_date(std::int64_t seconds_since_epoch) {
  static constexpr std::array<const char*, 7> weekdays = {"Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"};
  static constexpr std::array<const char*, 12> months = {"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                                         "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
  using namespace std::chrono;
  const sys_seconds time{std::chrono::seconds(seconds_since_epoch)};
  const auto day = floor<days>(time);
  const year_month_day date(day);
  const hh_mm_ss clock(time - day);
  std::array<char, 64> text;
  const auto size = std::snprintf(text.data(), text.size(), "%s, %02u %s %04d %02d:%02d:%02d GMT",
                                  weekdays[weekday(day).c_encoding()], static_cast<unsigned>(date.day()),
                                  months[static_cast<unsigned>(date.month()) - 1], static_cast<int>(date.year()),
                                  static_cast<int>(clock.hours().count()), static_cast<int>(clock.minutes().count()),
                                  static_cast<int>(clock.seconds().count()));
  WW_ASSERT(size > 0);
  return {text.data(), static_cast<std::size_t>(size)};
}

}  // namespace whitewater::net
