#include "catch.hpp"
#include "repair/policy.hpp"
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

TEST_CASE("the kind of a remedy travels as the text that earlier versions send and expect") {
  const auto received = [](const std::string& remedy) {
    Survey survey;
    survey.report.remedy = remedy;
    return std::get<Survey>(*decode_answer(encode(Answer(survey)))).report.remedy_kind;
  };
  const std::pair<RemedyKind, std::string> texts[] = {
      {RemedyKind::volume_full, "its volume is almost full"},
      {RemedyKind::reads_again, "reading all data again, to see whether the error lasts"},
      {RemedyKind::alone, "there is no other member to mend it from"},
      {RemedyKind::log_file, "it makes that log file anew once its store holds the entries"},
      {RemedyKind::needs_restart, "all data reads back whole, but its disk fails too often"}};
  for (const auto& [kind, text] : texts) {
    INFO(text);
    Standing standing{Condition::mending, "copying"};
    standing.add(kind);
    CHECK(standing.remedy_kind == kind);
    CHECK(standing.remedy == "copying; " + text);
    CHECK(received(standing.remedy) == kind);

    Standing too_long{Condition::mending, std::string(2 * report_text_bytes_max, 'x')};
    too_long.add(kind);
    CHECK(received(too_long.remedy) == kind);
  }
  CHECK(received("copying") == RemedyKind::other);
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
