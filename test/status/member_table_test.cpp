// The table of members against golden text.
#include "status/member_table.hpp"

#include "catch.hpp"

using namespace whitewater;

TEST_CASE("the members' table has every key in every row") {
  const std::vector<status::MemberRow> rows{{.name = "whitewater-0",
                                             .id = 0xabc,
                                             .role = status::MemberRole::leader,
                                             .term = 2,
                                             .commit_index = 10,
                                             .applied_index = 9,
                                             .address = "127.8.90.1:8090",
                                             .log_strategy = "uring",
                                             .reactor = "io_uring",
                                             .zone = "a",
                                             .node_name = "n1",
                                             .preferred_leader_zone = "b",
                                             .leader = 0xabc,
                                             .healthy = true,
                                             .unix_ms = 1700000000000,
                                             .votes = true,
                                             .first_ordinal = 0,
                                             .removals = {{0xdef, 1700000600}},
                                             .version = "1.2.3"},
                                            {.name = "whitewater-\"1\"",
                                             .role = status::MemberRole::unreachable,
                                             .reason = "timed out",
                                             .without_vote_since = 1700000000,
                                             .removed_at = 1700000600}};
  CHECK(
      status::encode_member_table(rows) ==
      R"([{"name":"whitewater-0","id":"0000000000000abc","role":"leader","term":2,"commit_index":10,"applied_index":9,)"
      R"("address":"127.8.90.1:8090","log_strategy":"uring","reactor":"io_uring","zone":"a","node_name":"n1","preferred_leader_zone":"b","leader":"0000000000000abc",)"
      R"("healthy":true,"reason":"","unix_ms":1700000000000,"votes":true,"without_vote_since":0,"removed_at":0,"first_ordinal":"0",)"
      R"("removals":[{"id":"0000000000000def","unix_seconds":1700000600}],"peer_tls":"","version":"1.2.3"},)"
      R"({"name":"whitewater-\"1\"","id":"0000000000000000","role":"unreachable","term":0,"commit_index":0,)"
      R"("applied_index":0,"address":"","log_strategy":"","reactor":"","zone":"","node_name":"","preferred_leader_zone":"","leader":"","healthy":false,)"
      R"("reason":"timed out","unix_ms":0,"votes":false,"without_vote_since":1700000000,"removed_at":1700000600,"first_ordinal":"","removals":[],"peer_tls":"","version":""}])"
      "\n");
  CHECK(status::encode_member_table({}) == "[]\n");
}

TEST_CASE("a role and a state of peer TLS keep their names, and those of a later version read as unknown") {
  const auto row_of = [](const std::string& key, const std::string& name) {
    return status::parse_member_table("[{\"" + key + "\":\"" + name + "\"}]")->at(0);
  };
  using status::MemberRole;
  const std::pair<std::string, MemberRole> roles[] = {{"leader", MemberRole::leader},
                                                      {"follower", MemberRole::follower},
                                                      {"pre-candidate", MemberRole::pre_candidate},
                                                      {"candidate", MemberRole::candidate},
                                                      {"learner", MemberRole::learner},
                                                      {"joining", MemberRole::joining},
                                                      {"damaged", MemberRole::damaged},
                                                      {"unreachable", MemberRole::unreachable},
                                                      {"witness", MemberRole::unknown}};
  for (const auto& [name, role] : roles) CHECK(row_of("role", name).role == role);
  using status::PeerTls;
  const std::pair<std::string, PeerTls> states[] = {{"", PeerTls::unreported},   {"off", PeerTls::off},
                                                    {"open", PeerTls::open},     {"opening", PeerTls::opening},
                                                    {"closed", PeerTls::closed}, {"closing", PeerTls::unknown}};
  for (const auto& [name, state] : states) CHECK(row_of("peer_tls", name).peer_tls == state);
}

TEST_CASE("a row is read as it was written, and one of another version as far as it goes") {
  const auto members = status::parse_member_table(
      R"([{"name":"whitewater-0","id":"00000000000000ab","role":"leader","term":4,"commit_index":17,"applied_index":17,"address":"127.8.90.1:8090","log_strategy":"uring","reactor":"io_uring","zone":"eu-1a","leader":"00000000000000ab","healthy":true,"reason":""}])");
  REQUIRE(members);
  REQUIRE(members->size() == 1);
  CHECK(members->front().name == "whitewater-0");
  CHECK(members->front().term == 4);
  CHECK(members->front().commit_index == 17);
  CHECK(members->front().healthy);
  CHECK(members->front().zone == "eu-1a");
  CHECK_FALSE(status::parse_member_table("{}"));
  CHECK_FALSE(status::parse_member_table("[1]"));
  CHECK(members->front().id == 0xab);
  CHECK(members->front().leader == 0xab);
  CHECK(members->front().removals.empty());
  CHECK_FALSE(members->front().first_ordinal);

  status::MemberRow row;
  row.name = "a\"b";
  row.id = ~0ULL;
  row.unix_ms = 1767225600000;
  row.first_ordinal = 0;
  row.removals = {{7, 1767226200}};
  const std::string written = status::encode_member_table(std::vector{row});
  const auto read = status::parse_member_table(written);
  REQUIRE(read);
  CHECK(status::encode_member_table(*read) == written);
  CHECK(read->front().removals == row.removals);
  CHECK(read->front().first_ordinal == 0U);
}
