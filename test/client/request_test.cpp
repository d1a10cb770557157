#include "client/request.hpp"

#include "catch.hpp"

using namespace whitewater::client;

TEST_CASE("the end of a prefix is the next key that does not start with it") {
  CHECK(prefix_range_end("a") == "b");
  CHECK(prefix_range_end("a\xFF\xFF") == "b");
  CHECK(prefix_range_end("\xFF") == std::string(1, '\0'));
  CHECK(prefix_range_end(std::string(1, '\0')) == std::string(1, '\0'));
}

TEST_CASE("a write's answer is a refusal only where nothing can have been changed") {
  const auto judge = [](bool is_write, unsigned status, const std::string& message) {
    return judge_answer(is_write, status, R"({"error":"x","code":14,"message":")" + message + "\"}").meaning;
  };
  CHECK(judge_answer(true, 200, "{}").meaning == AnswerMeaning::success);
  for (const bool is_write : {true, false}) {
    CHECK(judge(is_write, 400, "etcdserver: key is not provided") == AnswerMeaning::refused);
    CHECK(judge(is_write, 404, "Not Found") == AnswerMeaning::refused);
    CHECK(judge(is_write, 501, "Method Not Allowed") == AnswerMeaning::refused);
    CHECK(judge(is_write, 503, "etcdserver: no leader") == AnswerMeaning::try_another);
    CHECK(judge(is_write, 429, "etcdserver: too many requests") == AnswerMeaning::try_another);
    CHECK(judge(is_write, 400, "etcdserver: not leader") == AnswerMeaning::try_another);
    CHECK(judge_answer(is_write, 503, "too many connections\n").meaning == AnswerMeaning::try_another);
  }
  for (const char* message :
       {"etcdserver: request timed out", "etcdserver: leader changed", "etcdserver: server stopped",
        "etcdserver: request timed out, possibly due to previous leader failure"}) {
    CHECK(judge(true, 503, message) == AnswerMeaning::outcome_unknown);
    CHECK(judge(false, 503, message) == AnswerMeaning::try_another);
  }
  CHECK(judge(true, 504, "context deadline exceeded") == AnswerMeaning::outcome_unknown);
  CHECK(judge(true, 502, "the second try failed: etcdserver: no leader") == AnswerMeaning::outcome_unknown);
  CHECK(judge(true, 503, "etcdserver: unhealthy cluster") == AnswerMeaning::refused);
  CHECK(judge(true, 500, "anything") == AnswerMeaning::outcome_unknown);
}

TEST_CASE("a reason is shown, and what the answer means does not depend on it") {
  const auto answer = judge_answer(
      true, 503, R"({"error":"etcdserver: no leader","code":14,"message":"etcdserver: no leader","reason":"waits"})");
  CHECK(answer.meaning == AnswerMeaning::try_another);
  CHECK(answer.message == "etcdserver: no leader: waits");
}

TEST_CASE("an answer names etcd's error and an unknown path, whatever other text comes with them") {
  const auto with_reason = judge_answer(false, 503, R"({"message":"etcdserver: no leader","reason":"waits"})");
  CHECK(with_reason.error == whitewater::api::Error::no_leader);
  CHECK(!judge_answer(false, 400, R"({"message":"m","reason":"etcdserver: no leader"})").error);
  CHECK(judge_answer(false, 404, "404 page not found\n").is_unknown_path);
  CHECK(!judge_answer(false, 404, R"({"message":"etcdserver: requested lease not found"})").is_unknown_path);
  CHECK(!judge_answer(false, 404, "<!DOCTYPE html><p>404 page not found").is_unknown_path);
}

TEST_CASE("the server's own words are shown, whatever form the answer has") {
  CHECK(judge_answer(false, 400, R"({"code":3,"message":"m"})").message == "m");
  CHECK(judge_answer(false, 400, R"({"error":"e","code":3})").message == "e");
  CHECK(judge_answer(false, 404, "404 page not found\n").message == "HTTP 404: 404 page not found");
  CHECK(judge_answer(false, 502, "").message == "HTTP 502");
  CHECK(judge_answer(false, 404, "<!DOCTYPE html><p>x").message.find("another program") != std::string::npos);
}
