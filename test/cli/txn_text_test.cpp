#include "cli/txn_text.hpp"

#include <boost/json/parse.hpp>

#include "catch.hpp"

using namespace whitewater::cli;

namespace {

TxnText text_of_lines(const std::vector<std::string>& lines) {
  TxnText text;
  for (const auto& line : lines) {
    const auto problem = text.on_line(line);
    INFO(line << ": " << problem.value_or(""));
    REQUIRE_FALSE(problem);
  }
  return text;
}

}  // namespace

TEST_CASE("the text of a transaction has three parts, and an empty line ends each") {
  TxnText text;
  CHECK(text.part() == TxnText::Part::conditions);
  CHECK_FALSE(text.on_line("value(\"a\") = \"1\""));
  CHECK_FALSE(text.on_line(" \t"));
  CHECK(text.part() == TxnText::Part::success);
  CHECK_FALSE(text.on_line(""));
  CHECK(text.part() == TxnText::Part::failure);
  CHECK_FALSE(text.on_line(""));
  CHECK(text.part() == TxnText::Part::complete);
}

TEST_CASE("conditions and requests become the request of the API") {
  const auto text =
      text_of_lines({R"(value("k") = "v")", R"(ver("k")>"3")", R"(lease("k") != "ff")", R"(c("k") < "9")",
                     R"(mod("k") = "-1")", "", "put k \"a b\" --prev-kv", "get k --prefix --limit 2", "del k", "", ""});
  const auto request = text.request();
  CHECK(request.path == "/v3/kv/txn");
  CHECK(request.is_write);
  // What is zero is left out: the result EQUAL and the target VERSION.
  CHECK(boost::json::parse(request.body) == boost::json::parse(R"({
    "compare":[{"target":"VALUE","key":"aw==","value":"dg=="},
               {"result":"GREATER","key":"aw==","version":"3"},
               {"result":"NOT_EQUAL","target":"LEASE","key":"aw==","lease":"255"},
               {"result":"LESS","target":"CREATE","key":"aw==","create_revision":"9"},
               {"target":"MOD","key":"aw==","mod_revision":"-1"}],
    "success":[{"request_put":{"key":"aw==","value":"YSBi","prev_kv":true}},
               {"request_range":{"key":"aw==","range_end":"bA==","limit":"2"}},
               {"request_delete_range":{"key":"aw=="}}]})"));
}

TEST_CASE("a transaction that only reads may be sent again") {
  CHECK_FALSE(text_of_lines({"", "get a", "", "get b", ""}).request().is_write);
  CHECK(text_of_lines({"", "get a", "", "del b", ""}).request().is_write);
}

TEST_CASE("a line that is wrong is refused with its text and a reason") {
  for (const char* line : {"value", "value(k) = \"v\"", "value(\"k\" = \"v\"", "value(\"k\") = v", "value(\"k\")",
                           "value(\"k\") = \"v\" x", "value(\"k\") ~ \"v\"", "size(\"k\") = \"v\"",
                           "ver(\"k\") = \"v\"", "ver(\"k\") = \"\"", "lease(\"k\") = \"xyz\""}) {
    INFO(line);
    const auto problem = TxnText().on_line(line);
    REQUIRE(problem);
    CHECK(problem->find("is not understood: ") != std::string::npos);
  }
  for (const char* line : {"put k", "put", "post k v", "get \"k", "get k --nope", "get k --order up", "put k v w x",
                           "del k --prefix --from-key", "get"}) {
    INFO(line);
    TxnText text;
    REQUIRE_FALSE(text.on_line(""));
    CHECK(text.on_line(line));
  }
  CHECK(TxnText().on_line("\x1B[2J")->starts_with(R"("\x1b[2J" is not understood)"));
}
