#include "undo/key_file.hpp"

#include "backup/random_store.hpp"
#include "base/utf8.hpp"
#include "catch.hpp"

namespace whitewater::undo {
namespace {

using namespace std::string_literals;

std::string file_of(KeyFileForm form, const Pairs& pairs) {
  const bool is_json = form == KeyFileForm::json;
  std::string text;
  for (const auto& [key, value] : pairs)
    text += (text.empty() || !is_json ? "" : ",") + format_entry(form, key, value) + "\n";
  return is_json ? "{" + text + "}" : text;
}

std::string problem_in(const std::string& text) {
  try {
    (void)read_key_file("file", text);
    return "none";
  } catch (const base::FatalError& error) {
    return error.what();
  }
}

}  // namespace

TEST_CASE("S201: any keys and values survive a file, also when it is saved with other line ends") {
  const std::vector<std::string> pieces{
      "a",      "/",      " ",          "\n",         "\n",   "\t",     "\r",     "\0"s,    "\xff",   "\\",
      "\\x41",  "\"",     "'",          "#",          ": ",   "- ",     "---",    "...",    "|",      "{",
      "~",      "null",   "1.10",       "\x1b",       "\x7f", "\u0085", "\u009b", "\u00a0", "\u00e4", "\u2028",
      "\ufeff", "\uffff", "\U0001F600", "\U000E0041", "&a",   "*a",     "!",      "%"};
  base::Rng rng(GENERATE(range<std::uint64_t>(1, 21)));
  const auto below = [&](std::uint64_t count) { return rng.in_range(0, count - 1); };
  // Half of the texts are made of the first pieces only, so that many fit a literal block.
  const auto text = [&] {
    std::string made;
    const std::uint64_t choices = rng.chance(1, 2) ? 6 : pieces.size();
    for (std::uint64_t left = below(7); left > 0; --left)
      made += pieces[below(rng.chance(1, 6) ? pieces.size() : choices)];
    return made;
  };
  Pairs pairs{{std::string(1500, 'k'), "a\nb"}, {"/" + std::string(999, 'k'), "a\nb\n"}};
  for (int left = 500; left > 0; --left) pairs[text() + pieces[below(pieces.size())]] = text();
  for (const KeyFileForm form : {KeyFileForm::json, KeyFileForm::yaml}) {
    const std::string file = file_of(form, pairs);
    CHECK(base::escape_controls(file, "\n\t") == file);
    std::string of_windows = "\xef\xbb\xbf";
    for (const char c : file) of_windows += c == '\n' ? "\r\n" : std::string(1, c);
    for (const std::string& saved : {file, of_windows}) {
      const Pairs read = read_key_file("file", saved);
      CHECK(read.size() == pairs.size());
      for (const auto& [key, value] : pairs) {
        if (!read.contains(key) || read.at(key) != value) FAIL(format_entry(form, key, value));
      }
    }
  }
}

TEST_CASE("a file that people have written keeps the spelling of its values") {
  CHECK(read_key_file("file", "---\n# a comment\n/a: 1.10\n/b: no\n/c: !!binary AAE=\n'/d\\e': ''\n/f: |\n  x") ==
        Pairs{{"/a", "1.10"}, {"/b", "no"}, {"/c", "\0\1"s}, {"/d\\e", ""}, {"/f", "x\n"}});
  CHECK(read_key_file("file", R"( {"/a": 10, "/b": true})") == Pairs{{"/a", "10"}, {"/b", "true"}});
}

TEST_CASE("S201: a file whose meaning is not certain is refused, with the place") {
  const auto [text, problem] = GENERATE(table<std::string, std::string>({
      {"", "one map"},
      {"- a\n", "one map"},
      {"a: 1\n---\nb: 2\n", "one map"},
      {"a: 1\na: 2\n", "\"a\": it is there twice"},
      {"a: 1\n\\x61: 2\n", "it is there twice"},
      {R"({"a": "1", "a": "2"})", "\"a\": it is there twice"},
      {"a:\n  b: 1\n", "\"a\": its value must be"},
      {"a:\n", "\"a\": its value must be"},
      {"a: !secret b\n", "\"a\": its value must be"},
      {R"({"a": 1.10})", "\"a\": its value must be"},
      {R"({"a": {"base64": "?"}})", "no base64"},
      {R"({"": "a"})", "must not be empty"},
      {"a: 1\nb: \"cut off", "not valid YAML"},
      {"{\n\"a\": \"1\",\n}", "line 2"},
      {"a: \xe4\n", "neither UTF-8"},
  }));
  CAPTURE(text, problem_in(text));
  CHECK(problem_in(text).find(problem) != std::string::npos);
}

}  // namespace whitewater::undo
