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

TEST_CASE("S146: a namespace has only its own objects, whatever resource is named like it") {
  const std::string name = GENERATE("shop", "certificates", "endpoints", "specs", "secrets", "namespaces", "pods");
  const Pattern pattern = Pattern::of_namespace("/registry/", name);
  const auto matches = [&](std::string path) {
    return pattern.matches("/registry/" + path.replace(path.find('@'), 1, name));
  };
  for (const char* path : {"namespaces/@", "secrets/@/a", "services/specs/@/web", "services/endpoints/@/web",
                           "cert-manager.io/certificates/@/api", "example.com/pods/@/a", "roles/@/system:reader"}) {
    CAPTURE(name, path);
    CHECK(matches(path));
  }
  for (const char* path : {"namespaces/@2", "secrets/@2/a", "secrets/other/@", "clusterroles/@",
                           "cert-manager.io/@/payments/api", "cert-manager.io/@/cluster-wide", "example.com/widgets/@",
                           "services/@/other/web", "pods/@/a", "events/@/a", "leases/@/a"}) {
    CAPTURE(name, path);
    CHECK_FALSE(matches(path));
  }
  CHECK_FALSE(pattern.matches("/registry2/secrets/" + name + "/a"));
}

TEST_CASE("S199: each pattern that matches no key is found, and an exclusion only counts within the selection") {
  const Selection selection{{Pattern({"/app/"}, true, "app"), Pattern({"/wbe/"}, true, "typo")},
                            {Pattern({"/app/logins"}, false, "no slash"), Pattern({"/app/tmp/"}, true, "tmp"),
                             Pattern({"/web/"}, true, "outside")}};
  Coverage coverage(selection);
  CHECK(coverage.see("/app/logins/1"));
  CHECK_FALSE(coverage.see("/app/tmp/1"));
  CHECK_FALSE(coverage.see("/web/1"));
  CHECK(coverage.unmatched() == std::vector<std::string>{"typo", "no slash", "outside"});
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
