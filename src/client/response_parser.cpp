#include "client/response_parser.hpp"

#include <algorithm>

#include "base/text.hpp"

namespace whitewater::client {

std::string_view ResponseParser::take(std::string_view bytes) {
  constexpr std::string_view version = "HTTP/1.";
  while (!bytes.empty() && part_ != Part::done) {
    if (part_ == Part::counted || part_ == Part::until_end) {
      const std::string_view piece = bytes.substr(0, left_bytes_.value_or(bytes.size()));
      body_.append(piece);
      bytes.remove_prefix(piece.size());
      framing_bytes_ = 0;
      if (left_bytes_ && (*left_bytes_ -= piece.size()) == 0) part_ = is_chunked_ ? Part::chunk_end : Part::done;
      continue;
    }
    const std::string_view piece = bytes.substr(0, std::min(bytes.find('\n'), bytes.size() - 1) + 1);
    line_.append(piece);
    bytes.remove_prefix(piece.size());
    framing_bytes_ += piece.size();
    // Another program may never end its line.
    if (part_ == Part::status_line && !version.starts_with(line_.substr(0, version.size()))) return "bad version";
    if (framing_bytes_ > framing_bytes_max) return "header limit exceeded";
    if (!line_.ends_with('\n')) break;
    if (!line_.ends_with("\r\n")) return "bad line ending";
    const std::string_view problem = on_line(std::string_view(line_).substr(0, line_.size() - 2));
    if (!problem.empty()) return problem;
    line_.clear();
  }
  return {};
}

void ResponseParser::on_end() {
  if (part_ == Part::until_end) part_ = Part::done;
}

std::string_view ResponseParser::on_line(std::string_view line) {
  switch (part_) {
    case Part::status_line: {
      const std::string_view code = base::trimmed(line.substr(std::min(line.find(' '), line.size()), 5));
      status_ = code.size() == 3 ? base::whole_number<unsigned>(code).value_or(0) : 0;
      part_ = Part::field;
      return status_ == 0 ? "bad status" : "";
    }
    case Part::field:
      return on_field(line);
    case Part::chunk_size:
      left_bytes_ = base::whole_number<std::uint64_t>(base::trimmed(line.substr(0, line.find(';'))), 16);
      part_ = left_bytes_ == 0U ? Part::trailer : Part::counted;
      return left_bytes_ ? "" : "bad chunk";
    case Part::chunk_end:
      part_ = Part::chunk_size;
      return line.empty() ? "" : "bad chunk";
    default:
      if (line.empty()) part_ = Part::done;
      return {};
  }
}

std::string_view ResponseParser::on_field(std::string_view line) {
  if (line.empty()) {
    const bool has_no_body = status_ < 200 || status_ == 204 || status_ == 304 || (!is_chunked_ && left_bytes_ == 0U);
    part_ = has_no_body ? Part::done : is_chunked_ ? Part::chunk_size : left_bytes_ ? Part::counted : Part::until_end;
    return {};
  }
  const auto colon = line.find(':');
  if (colon == std::string_view::npos) return "bad field";
  const std::string_view name = line.substr(0, colon);
  const std::string_view value = base::trimmed(line.substr(colon + 1));
  if (base::equals_ignoring_case(name, "transfer-encoding")) {
    is_chunked_ = base::equals_ignoring_case(base::trimmed(value.substr(value.rfind(',') + 1)), "chunked");
  } else if (base::equals_ignoring_case(name, "content-length")) {
    const auto length = base::whole_number<std::uint64_t>(value);
    if (!length || (left_bytes_ && left_bytes_ != length)) return "bad Content-Length";
    left_bytes_ = length;
  }
  return {};
}

}  // namespace whitewater::client
