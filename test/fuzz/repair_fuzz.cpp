// The questions and answers of the repair: what decodes comes back the same from its own bytes.
#include "fuzz/fuzz.hpp"
#include "repair/samples.hpp"

namespace whitewater::fuzz {

void fuzz_one(std::string_view input) {
  if (const auto question = repair::decode_question(input)) WW_ASSERT(repair::encode(*question) == input);
  check_round_trip(input, repair::decode_answer, [](const repair::Answer& answer) { return repair::encode(answer); });
}

std::vector<std::string> fuzz_seeds() {
  std::vector<std::string> seeds;
  for (const repair::Question& question : repair::sample_questions()) seeds.push_back(repair::encode(question));
  for (const repair::Answer& answer : repair::sample_answers()) seeds.push_back(repair::encode(answer));
  return seeds;
}

}  // namespace whitewater::fuzz
