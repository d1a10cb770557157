#include "client/response_parser.hpp"

#include <boost/beast/http/error.hpp>
#include <limits>

#include "net/http/parser.hpp"

namespace whitewater::client {

ResponseParser::ResponseParser()
    : parser_(std::make_unique<net::HttpResponseParser>(
          net::HttpLimits{std::numeric_limits<std::size_t>::max() / 2, framing_bytes_max})) {
  parser_->eager(true);
}
ResponseParser::~ResponseParser() = default;
ResponseParser::ResponseParser(ResponseParser&&) noexcept = default;
ResponseParser& ResponseParser::operator=(ResponseParser&&) noexcept = default;

std::string ResponseParser::take(std::string_view bytes) {
  pending_.append(bytes);
  while (!pending_.empty() && !parser_->is_done()) {
    boost::system::error_code error;
    const std::size_t taken = parser_->put(boost::asio::buffer(pending_), error);
    pending_.erase(0, taken);
    if (error && error != net::http::error::need_more) return error.message();
    if (error || taken == 0) break;
  }
  // Limit the unparsed bytes here, because Beast does not limit the length of a chunk's header line.
  const bool is_too_long = pending_.size() > framing_bytes_max && !parser_->is_done();
  return is_too_long ? make_error_code(net::http::error::header_limit).message() : "";
}

void ResponseParser::on_end() {
  boost::system::error_code cut_off;
  if (parser_->is_header_done()) parser_->put_eof(cut_off);
}

bool ResponseParser::has_begun() const { return parser_->got_some(); }
bool ResponseParser::is_done() const { return parser_->is_done(); }
unsigned ResponseParser::status() const { return parser_->status; }
std::string& ResponseParser::body() { return parser_->body; }

}  // namespace whitewater::client
