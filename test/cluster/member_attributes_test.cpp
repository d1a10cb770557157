// The names and URLs of members: which version wins, which place may be taken, and their bytes.
#include "cluster/member_attributes.hpp"

#include <algorithm>

#include "catch.hpp"
#include "cluster/member_messages.hpp"
#include "core/solo_env.hpp"

namespace whitewater::cluster {
namespace {

MemberAttributes started_row(std::uint64_t id, std::uint64_t incarnation, const std::string& host) {
  return {base::NodeId(id), base::Incarnation(incarnation), 0, host, {"https://" + host + ":2380"}, {host + ":2379"}};
}

MemberAttributes added_row(std::uint64_t id, const std::string& host) {
  return {.id = base::NodeId(id), .peer_urls = {"https://" + host + ":2380"}, .is_to_vote = true};
}

TEST_CASE("attributes end the same in whatever order their versions arrive") {
  std::vector versions{added_row(2, "b"), started_row(2, 3, "b"), started_row(2, 4, "c"), started_row(2, 4, "d"),
                       started_row(2, 4, "e")};
  versions[2].edit = versions[3].edit = 1;
  MemberAttributes expected = versions[3];
  expected.is_to_vote = true;
  std::vector<std::size_t> order{0, 1, 2, 3, 4};
  do {
    AttributeTable table(started_row(1, 1, "a"), {});
    for (const std::size_t at : order) table.merge({versions[at]}, {});
    CHECK(*table.find(expected.id) == expected);
    CHECK_FALSE(table.merge(versions, {}));
  } while (std::ranges::next_permutation(order).found);
}

TEST_CASE("a member on an older disk overrules the attributes of its forgotten run") {
  AttributeTable own(started_row(1, 2, "new"), {});
  AttributeTable other(started_row(2, 1, "b"), {started_row(1, GENERATE(2U, 9U), "old")});
  own.merge(other.all(), {});
  other.merge(own.all(), {});
  CHECK(other.find(base::NodeId(1))->name == "new");
}

TEST_CASE("a full table of attributes drops former members, and no member") {
  core::Configuration now;
  now.voters = {{base::NodeId(2), "b:2380"}};
  AttributeTable table(started_row(1, 1, "a"), {});
  for (std::uint64_t id = 2; id <= 500; ++id) table.merge({started_row(id, 1, "b")}, now);
  CHECK(table.all().size() == attributes_max);
  for (const std::uint64_t id : {1U, 2U, 500U}) CHECK(table.find(base::NodeId(id)) != nullptr);
}

TEST_CASE("only the id of a learner that has never run is given to an empty disk") {
  core::Configuration now;
  now.voters = {{base::NodeId(1), "a:2380"}, {base::NodeId(2), "b:2380"}};
  now.learners = {{base::NodeId(3), "c:2380"}, {base::NodeId(4), "d:2380"}, {base::NodeId(5), "e:2380"}};
  core::test::SoloEnv solo({.id = 1, .configuration = now, .hard_state = {}, .log = {}});
  solo.become_leader();
  const AttributeTable table(started_row(1, 1, "a"), {added_row(2, "b"), added_row(3, "c"), started_row(4, 1, "d")});
  CHECK(table.place_kept_at("c:2380", solo.node) == now.learners.front());
  for (const char* address : {"b:2380", "c:2381", "d:2380", "e:2380"})
    CHECK_FALSE(table.place_kept_at(address, solo.node));
  solo.acknowledge(3);
  CHECK_FALSE(table.place_kept_at("c:2380", solo.node));
}

TEST_CASE("attributes come back from their bytes, and from no damaged ones") {
  const std::vector rows{started_row(1, 7, "a"), added_row(2, "b")};
  const std::string message = encode_attributes(rows);
  CHECK(decode_attributes(message).value() == rows);
  for (std::size_t size = 0; size < message.size(); ++size)
    CHECK(decode_attributes(message.substr(0, size)).has_error());
  CHECK(decode_assignment(message).has_error());
  CHECK(decode_assignment(encode_assignment(base::NodeId(5))).value() == base::NodeId(5));
  const std::string file = encode_attributes_file(base::ClusterId(9), rows);
  CHECK(decode_attributes_file(base::ClusterId(9), file) == rows);
  for (std::size_t at = 0; at < file.size(); ++at) {
    std::string damaged = file;
    ++damaged[at];
    CHECK(decode_attributes_file(base::ClusterId(9), damaged).empty());
  }
}

}  // namespace
}  // namespace whitewater::cluster
