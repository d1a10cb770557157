// HTTP responses, whole and byte by byte.
#include "client/response_parser.hpp"

#include "catch.hpp"

namespace whitewater::client {
namespace {

// "STATUS BODY", "open" while more has to come, or the problem.
std::string read_in_pieces(std::string_view text, std::size_t piece_bytes, bool ends) {
  ResponseParser parser;
  for (std::size_t at = 0; at < text.size(); at += piece_bytes) {
    if (const auto problem = parser.take(text.substr(at, piece_bytes)); !problem.empty()) return std::string(problem);
  }
  if (ends) parser.on_end();
  return parser.is_done() ? std::to_string(parser.status()) + " " + parser.body() : "open";
}

std::string read_response(const std::string& text, bool ends = false) {
  std::string whole = read_in_pieces(text, text.size(), ends);
  CHECK(read_in_pieces(text, 1, ends) == whole);
  return whole;
}

const std::string ok_line = "HTTP/1.1 200 OK\r\n";
const std::string chunked_header = ok_line + "transfer-encoding: Chunked\r\n\r\n";

TEST_CASE("a body ends at its length, at its last chunk or with the connection") {
  CHECK(read_response(ok_line + "CONTENT-LENGTH:  3 \r\n\r\na\nbmore") == "200 a\nb");
  CHECK(read_response(ok_line + "Content-Length: 0\r\n\r\n") == "200 ");
  CHECK(read_response("HTTP/1.0 204 No Content\r\n\r\n") == "204 ");
  CHECK(read_response(chunked_header + "2;x=y\r\nab\r\nA\r\n0123456789\r\n0\r\nTrailer: t\r\n\r\n") ==
        "200 ab0123456789");
  CHECK(read_response(ok_line + "\r\nab") == "open");
  CHECK(read_response(ok_line + "\r\nab", true) == "200 ab");
}

TEST_CASE("a response that is cut off is not done") {
  for (const std::string& text :
       {ok_line, ok_line + "Content-Length: 3\r\n\r\nab", chunked_header + "2\r\nab\r\n", chunked_header + "0\r\n"}) {
    CHECK(read_response(text, true) == "open");
  }
}

TEST_CASE("what is not HTTP is refused with a reason") {
  CHECK(read_response("SSH-2.0-OpenSSH_9.2\r\n") == "bad version");
  CHECK(read_response("HTTP/1.1 abc OK\r\n\r\n") == "bad status");
  CHECK(read_response(ok_line + "no colon\r\n\r\n") == "bad field");
  CHECK(read_response(ok_line + "Content-Length: 1x\r\n\r\n") == "bad Content-Length");
  const std::string endless = read_response(chunked_header + std::string(framing_bytes_max + 1, '1'));
  CHECK((endless == "header limit exceeded" || endless == "bad chunk extension"));  // newer Beast has its own limit
  for (const char* chunk : {"\r\n", "x\r\n", "1\r\nab\r\n"})
    CHECK(read_response(chunked_header + chunk) == "bad chunk");
}

TEST_CASE("the header has a limit, and the number of chunks has none") {
  CHECK(read_response(ok_line + std::string(framing_bytes_max, 'x')) == "header limit exceeded");
  std::string chunks;
  for (std::size_t i = 0; i < framing_bytes_max; ++i) chunks += "1\r\nx\r\n";
  CHECK(read_response(chunked_header + chunks + "0\r\n\r\n") == "200 " + std::string(framing_bytes_max, 'x'));
}

}  // namespace
}  // namespace whitewater::client
