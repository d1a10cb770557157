#include "undo/selection.hpp"

#include <fnmatch.h>

#include "base/rng.hpp"
#include "catch.hpp"

namespace whitewater::undo {
namespace {

std::string random_text(base::Rng& rng, std::uint64_t size_max) {
  std::string text(rng.in_range(0, size_max), ' ');
  for (char& byte : text) byte = "ab/"[rng.in_range(0, 2)];
  return text;
}

}  // namespace

TEST_CASE("S146: a pattern matches what a shell's does, and its range holds every match") {
  base::Rng rng(1);
  std::size_t matches = 0;
  for (int round = 0; round < 20'000; ++round) {
    std::vector<std::string> pieces{random_text(rng, 2)};
    std::string glob = pieces.front();
    for (auto stars = rng.in_range(0, 2); stars > 0; --stars) glob += "*" + pieces.emplace_back(random_text(rng, 2));
    const bool is_prefix = rng.chance(1, 2);
    const std::string key = random_text(rng, 6);
    bool is_match = false;
    for (std::size_t size = is_prefix ? 0 : key.size(); size <= key.size(); ++size)
      is_match = is_match || ::fnmatch(glob.c_str(), key.substr(0, size).c_str(), FNM_PATHNAME) == 0;
    const Pattern pattern(pieces, is_prefix);
    const KeyRange& range = pattern.range();
    if (pattern.matches(key) != is_match) FAIL(glob << " " << is_prefix << " " << key);
    if (is_match && (key < range.begin || (!range.end.empty() && key >= range.end))) FAIL(glob << " " << key);
    matches += is_match ? 1 : 0;
  }
  CHECK(matches > 1000);
}

TEST_CASE("S146: a namespace's pattern takes neither its neighbours nor what is excluded") {
  const Selection shop{{Pattern({"/registry/", "/shop/"}, true), Pattern({"/registry/namespaces/shop"}, false)},
                       {Pattern({"/registry/pods/"}, true)}};
  CHECK(shop.matches("/registry/secrets/shop/a"));
  CHECK(shop.matches("/registry/namespaces/shop"));
  for (const char* key : {"/registry/namespaces/shop2", "/registry/secrets/shop2/a", "/registry/secrets/other/shop/a",
                          "/registry/pods/shop/a"})
    CHECK_FALSE(shop.matches(key));
}

TEST_CASE("the ranges of a selection are joined where they overlap") {
  using namespace std::string_literals;
  const auto prefix = [](const std::string& text) { return Pattern({text}, true); };
  CHECK(Selection{{prefix("c"), prefix("a/x"), prefix("a/"), Pattern({"k"}, false)}}.ranges() ==
        std::vector<KeyRange>{{"a/", "a0"}, {"c", "d"}, {"k", "k\0"s}});
  CHECK(Selection{{prefix("a\xff"), prefix("\xff\xff"), prefix("\xff")}}.ranges() ==
        std::vector<KeyRange>{{"a\xff", "b"}, {"\xff", ""}});
  CHECK(Selection{{prefix("a"), prefix("")}}.ranges() == std::vector<KeyRange>{{"", ""}});
}

}  // namespace whitewater::undo
