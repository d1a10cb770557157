#include "cli/print.hpp"

#include "catch.hpp"

using namespace whitewater::cli;

TEST_CASE("a table has columns as wide as their widest cell and no trailing blanks") {
  CHECK(format_table({"A", "LONG NAME", "C"}, {{"wide cell", "x", ""}, {"y", "z", "w"}}) ==
        "A          LONG NAME  C\n"
        "wide cell  x\n"
        "y          z          w\n");
  CHECK(format_table({"A", "B"}, {{"caf\xC3\xA9", "x"}}) == "A     B\ncaf\xC3\xA9  x\n");
  CHECK(format_table({"A"}, {{"line\nbreak"}}) == "A\nline\\x0abreak\n");
}

TEST_CASE("the members' table shows a reason column only when a member has one") {
  whitewater::status::MemberRow member;
  member.name = "whitewater-0";
  member.id = 0xab;
  member.role = whitewater::status::MemberRole::leader;
  member.term = 4;
  member.commit_index = 17;
  member.address = "127.8.90.1:8090";
  member.healthy = true;
  CHECK(format_members(Output::table, {member}).find("REASON") == std::string::npos);
  CHECK(format_members(Output::table, {member}).find("ZONE") == std::string::npos);
  member.zone = "eu-1a";
  CHECK(format_members(Output::table, {member, {}}).find("  ZONE\n") != std::string::npos);
  CHECK(format_members(Output::simple, {member}).ends_with(", yes, eu-1a\n"));
  member.zone.clear();
  member.healthy = false;
  member.reason = "unreachable for 3 s";
  const auto table = format_members(Output::table, {member});
  CHECK(table.find("REASON") != std::string::npos);
  CHECK(table.find("unreachable for 3 s") != std::string::npos);
  CHECK(format_members(Output::simple, {member}) ==
        "whitewater-0, 00000000000000ab, leader, 4, 17, 0, 127.8.90.1:8090, -, -, no, unreachable for 3 s\n");
}

TEST_CASE("a silent member's row says since when it has no vote, and until when it is listed") {
  whitewater::status::MemberRow member;
  member.name = "whitewater-4";
  member.role = whitewater::status::MemberRole::unreachable;
  member.reason = "its name does not resolve";
  member.without_vote_since = 1767225600;
  member.removed_at = 1767226200;
  CHECK(format_members(Output::simple, {member})
            .ends_with("no, its name does not resolve; without a vote since 2026-01-01T00:00:00Z; removed at "
                       "2026-01-01T00:10:00Z if it stays silent\n"));
}
