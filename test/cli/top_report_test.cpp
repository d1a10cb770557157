#include "cli/top_report.hpp"

#include <ranges>

#include "catch.hpp"
#include "cli/print.hpp"

namespace whitewater::cli {
namespace {

constexpr const char* long_prefix = "/registry/reports.kyverno.io/ephemeralreports/production/";

status::Top::Prefix prefix_row(std::string prefix, std::uint64_t score) {
  return {std::move(prefix),
          {1'000'000, 900'000'000},
          1'900'000'000,
          60'000,
          60'000'000,
          60'000,
          {600'000, 120'000, 6'000'000'000},
          score};
}

status::Top crowded_top(const std::string& culprit) {
  const std::vector ranking{prefix_row("/", 120),      prefix_row("/registry/", 100),
                            prefix_row(culprit, 60),   prefix_row("/registry/pods/", 30),
                            prefix_row("/other/", 20), prefix_row("/registry/pods/a/", 2)};
  status::Top top;
  top.keys = {15'000,  prefix_row("", 0), ranking,
              ranking, ranking,           {{.quota = {culprit, 100'000, 1UL << 30}, .used = {100'000, 1000}}}};
  for (int i = 0; i < 20; ++i)
    top.clients.push_back({{{"system:serviceaccount:kube-system:generic-garbage-collector", "10.244.100.200"}, {}}});
  return top;
}

std::size_t widest_line(std::string_view text) {
  std::size_t widest = 0;
  for (const auto line : std::views::split(text, '\n')) widest = std::max(widest, width_of({line.begin(), line.end()}));
  return widest;
}

bool has(const std::string& text, std::string_view part) { return text.find(part) != std::string::npos; }

TEST_CASE("top fits 80 by 24, and keeps the culprits and the rates by which they are ranked") {
  std::string wide_prefix = "/registry/";
  for (int i = 0; i < 40; ++i) wide_prefix += "\u8a2d";
  for (const std::string& culprit : {std::string(long_prefix), wide_prefix + "/production/"}) {
    const std::string screen = format_top_screen(crowded_top(culprit), 22, {80, true});
    INFO(screen);
    CHECK(widest_line(screen) <= 80);
    CHECK(std::ranges::count(screen, '\n') <= 22);
    for (const char* part :
         {"/production/ ", "/registry/pods/ ", "NEW BYTES/S", "TRIED/S", "TRAFFIC/S", "QUOTA", "CLIENT"})
      CHECK(has(screen, part));
    CHECK(!has(screen, "\n/registry/ "));
  }
}

TEST_CASE("a report that is not live shortens no prefix, and one into a pipe has every column") {
  const std::string in_terminal = format_top(crowded_top(long_prefix), 10, {80});
  CHECK(!has(in_terminal, "..."));
  CHECK(has(in_terminal, "\n/registry/ "));
  CHECK(widest_line(format_top(crowded_top(long_prefix), 10)) > 140);
}

TEST_CASE("top says why a member has no prefixes") {
  status::Top top;
  CHECK(has(format_top(top, 10), "--user root"));
  top.obstacle = "its store is damaged";
  CHECK(has(format_top(top, 10), top.obstacle));
  CHECK(!has(format_top(top, 10), "--user root"));
}

}  // namespace
}  // namespace whitewater::cli
