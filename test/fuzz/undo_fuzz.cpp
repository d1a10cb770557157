// What `history`, `diff` and `undo` read: a plan's file, a point, a pattern with a key, and two values. Also the
// file of `import`.
#include "backup/random_store.hpp"
#include "fuzz/fuzz.hpp"
#include "undo/key_file.hpp"
#include "undo/plan_file.hpp"
#include "undo/point.hpp"
#include "undo/unified_diff.hpp"

namespace whitewater::fuzz {
namespace {

enum class Reader : std::uint8_t { plan, point, pattern, diff, key_file, count };

void fuzz_plan(std::string_view bytes) {
  const backup::test::MemoryFile file{std::string(bytes)};
  (void)backup::test::refusal_of([&] {
    std::string value;
    for (const undo::Difference& step : undo::read_plan(file).steps) undo::read_saved_value(file, step.to, value);
  });
}

void fuzz_point(std::string_view text) {
  const backup::Time now = backup::test::saved_time;
  const auto offset_at = [&](backup::Time time) { return std::chrono::seconds(time < now ? 3600 : 7200); };
  const auto parsed = undo::parse_point(text, {now, offset_at});
  const auto* point = std::get_if<undo::Point>(&parsed);
  if (const auto* time = std::get_if<backup::Time>(point)) WW_ASSERT(*time <= now);
  if (const auto* revision = std::get_if<kv::Revision>(point)) WW_ASSERT(*revision > 0);
}

void fuzz_pattern(Choices choices) {
  const bool is_prefix = choices.chance(2);
  const std::string_view key = choices.short_bytes();
  std::vector<std::string> pieces{std::string(choices.short_bytes())};
  while (!choices.empty()) pieces.emplace_back(choices.short_bytes());
  const undo::Pattern pattern(pieces, is_prefix);
  if (!pattern.matches(key)) return;
  WW_ASSERT(key >= pattern.range().begin);
  WW_ASSERT(pattern.range().end.empty() || key < pattern.range().end);
}

void fuzz_diff(Choices choices) {
  const std::string_view before = choices.short_bytes();
  const std::string_view after = choices.short_bytes();
  const std::string diff = undo::unified_diff(before, after);
  WW_ASSERT(diff.empty() == (before == after));
  WW_ASSERT(diff.find_first_of("\x1b\r") == std::string::npos);
}

void fuzz_key_file(std::string_view bytes) {
  undo::Pairs pairs;
  try {
    pairs = undo::read_key_file("file", std::string(bytes));
  } catch (const base::FatalError&) {
    return;
  }
  for (const auto& [key, value] : pairs) {
    const std::string entry = undo::format_entry(undo::KeyFileForm::yaml, key, value) + "\n";
    WW_ASSERT((undo::read_key_file("file", entry) == undo::Pairs{{key, value}}));
  }
}

}  // namespace

void fuzz_one(std::string_view input) {
  Choices choices(input);
  const auto reader = static_cast<Reader>(choices.u8() % static_cast<unsigned>(Reader::count));
  if (reader == Reader::plan) return fuzz_plan(choices.rest());
  if (reader == Reader::point) return fuzz_point(choices.rest());
  if (reader == Reader::key_file) return fuzz_key_file(choices.rest());
  reader == Reader::pattern ? fuzz_pattern(choices) : fuzz_diff(choices);
}

std::vector<std::string> fuzz_seeds() {
  std::string plan(1, '\0');
  undo::PlanWriter writer([&](std::string_view bytes) { plan += bytes; });
  undo::Side side = undo::Side::of(2, "value");
  side.saved_at = writer.add_value("value");
  writer.finish(backup::test::own_cluster, 2, {{"k", {}, side, 2}});
  return {plan,
          "\001yesterday 9:05",
          "\0011 day 2h ago",
          "\00190,210",
          "\0012026-03-01T10:00+01:00",
          "\002\002\006/a/b/c\003/a/\001/",
          "\003\004a\nb\n\003a\nc",
          "\004/a: |\n  x\n  y\n/b: {base64: AAE=}\n",
          "\004{\"/a\": \"x\\ny\"}"};
}

}  // namespace whitewater::fuzz
