#include "catch.hpp"
#include "repair/samples.hpp"

namespace whitewater::repair {

TEST_CASE("questions and answers come back as they were, and not if they are cut or longer") {
  const auto check = [](const auto& message, const auto& decode) {
    const std::string bytes = encode(message);
    REQUIRE(decode(bytes).has_value());
    CHECK((*decode(bytes) == message));
    CHECK(decode(bytes + '\0').has_error());
    for (std::size_t size = 0; size < bytes.size(); ++size) CHECK(decode(bytes.substr(0, size)).has_error());
  };
  for (const Question& question : sample_questions()) check(question, decode_question);
  for (const Answer& answer : sample_answers()) check(answer, decode_answer);
}

TEST_CASE("a survey with a span that no log can hold is refused") {
  for (const log::EntrySpan& span :
       {span_of(0, 4, 1, 0), span_of(5, 4, 1, 0), span_of(1, 4, 0, 0), span_of(2, 4, 1, 2)}) {
    Survey survey;
    survey.spans = {span};
    CHECK(decode_answer(encode(Answer(survey))).has_error());
  }
}

}  // namespace whitewater::repair
