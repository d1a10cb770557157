// What the data directory changes about etcd's --initial-* flags.
#include "etcd/members.hpp"

#include <algorithm>

#include "catch.hpp"

namespace whitewater::etcd {
namespace {

bool is_given(const FoundData& data, const std::string& state, const std::string& argument) {
  Settings settings{
      {{"name", "a"}, {"initial-cluster", "a=http://a:1,b=http://b:1"}, {"initial-cluster-state", state}}};
  Translation out;
  follow_data(data, settings, out);
  add_members(settings, out);
  return std::ranges::count(out.arguments, argument) == 1;
}

TEST_CASE("with the state `existing` only restored data founds a cluster, and it waits for all that the flags list") {
  FoundData data;
  CHECK(is_given(data, "existing", "--join-only=true"));
  data.was_wiped_like_etcd = true;
  CHECK(is_given(data, "existing", "--join-only=true"));
  data.is_restored = true;
  CHECK_FALSE(is_given(data, "existing", "--join-only=true"));
  CHECK(is_given(data, "existing", "--bootstrap-expect=2"));
}

TEST_CASE(
    "S88: a removed member begins anew only after `member` was deleted, and only where it cannot found a cluster") {
  FoundData data;
  CHECK_FALSE(is_given(data, "existing", "--rejoin-removed=true"));
  data.was_wiped_like_etcd = true;
  CHECK(is_given(data, "existing", "--rejoin-removed=true"));
  CHECK_FALSE(is_given(data, "new", "--rejoin-removed=true"));
}

}  // namespace
}  // namespace whitewater::etcd
