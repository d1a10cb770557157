// The bytes of every call between members, and the numbers by which an earlier version recognises a feature level.
#include "repair/messages.hpp"

#include "cluster/lease_message.hpp"
#include "cluster/member_messages.hpp"
#include "cluster/removal_message.hpp"
#include "cluster/usage_message.hpp"
#include "founding/bootstrap_messages.hpp"
#include "golden/golden.hpp"
#include "kv/command_codec.hpp"
#include "kv/standby_steps.hpp"
#include "net/peer/handshake.hpp"
#include "standby/member_messages.hpp"

namespace whitewater::golden {
namespace {

TEST_CASE("the calls between members have their recorded bytes") {
  std::string text;
  const auto add = [&](std::string_view name, const std::string& bytes) {
    text += fmt::format("{} {}\n", name, hex(bytes));
  };
  const base::NodeId one(1);
  const base::NodeId two(2);
  const base::ClusterId own(0xc1);
  const base::Incarnation run(3);
  const founding::PeerInfo info{
      .name = "m1", .node_id = one, .incarnation = run, .expect = 3, .token = "t", .advertise = "m1:1"};
  add("hello", founding::encode(founding::Hello{info}));
  add("hello-answer", founding::encode(founding::HelloReply{info}));
  add("prepare", founding::encode(founding::Prepare{one, two, {}}));
  add("commit", founding::encode(founding::Commit{one, two, 4, own}));
  add("abort", founding::encode(founding::Abort{one, two, 4, 5}));
  add("goodbye", founding::encode(founding::Goodbye{one, {{one, run, true}}}));
  add("ack", founding::encode(founding::Ack{two, true, founding::MemberState::member, 4, own, "why"}));
  add("removal", encode(cluster::Removal{cluster::RemovalStep::leave, two, base::seconds(5)}));
  add("removal-answer", encode(cluster::RemovalReply{base::Errc::not_leader}));
  add("lease", encode(cluster::LeaseQuestion{cluster::LeaseStep::remaining, 7}));
  add("lease-answer", encode(cluster::LeaseAnswer{base::Errc::unsupported_version, 9, "m2"}));
  add("renewal", encode(cluster::Renewal{{7, -1}}));
  add("renewal-answer", encode(cluster::RenewalAnswer{.ttl_seconds = {5, 0}}));
  add("attributes", cluster::encode_attributes({{one, run, 4, "m1", {"http://m1:1"}, {"m1:2"}, true, 5}}));
  add("assign", cluster::encode_assignment(two));
  add("usage", rpc::usage.head());
  const status::MemberUsage usage{{{{"app", "::1", 9}, {{1, 2, 3}, 4, 5, 6, 7, 8}}}, {{"/a", {60, 61, 62}}}};
  add("usage-answer", cluster::encode(rpc::usage, usage));
  add("load", rpc::load.head());
  add("load-answer", cluster::encode(rpc::load, usage));
  add("index-full", rpc::index_full.head());
  add("standby-order", standby::encode(status::StandbyOrder{status::StandbyOrder::Action::promote, 7, true}));
  add("standby-order-answer", standby::encode(status::StandbyLeader{.source_version = "3.6.0"}));
  add("forwarded", standby::encode(standby::ForwardedQuestion{5, 2, {7, 8}}));
  add("forwarded-answer", standby::encode(standby::ForwardedAnswer{{true, false}, {base::seconds(1), std::nullopt}}));
  add("reach-answer", standby::encode(standby::Reach{true, {"a"}, {"b"}, true}));
  add("repair-survey", repair::encode(repair::SurveyQuestion{true, false, true}));
  add("repair-survey-answer", repair::encode(repair::Survey{.knows_vote = true, .revision = 9}));
  add("repair-entries", repair::encode(repair::EntriesQuestion{base::Index(1), base::Index(2), base::Term(3)}));
  add("repair-view", repair::encode(repair::ViewQuestion{}));
  add("repair-records", repair::encode(repair::RecordsQuestion{1, {2, 3}, {4, 5}, 6}));
  add("repair-hash", repair::encode(repair::HashQuestion{repair::RangeSubject{{1, 2}, {3, 4}, 5}, 6, 7}));
  add("repair-refusal", repair::encode(repair::Refusal::gone));
  check("messages.txt", text);
}

TEST_CASE("each command has its recorded format, entry type and peer protocol") {
  std::string text;
  const auto add = [&](std::string_view name, const std::string& command) {
    core::Entry entry;
    entry.type = core::type_of_command(command);
    entry.payload = base::SharedBytes(command);
    core::Message message;
    message.body = core::AppendRequest{.entries = {entry}};
    text += fmt::format("{}: format {}, entry type {}, protocol {}\n", name, int{command[0]},
                        static_cast<int>(entry.type), net::version_needed(message));
  };
  for (kv::Level level = 0; level <= kv::level_max; ++level)
    add(fmt::format("level {}", level), kv::encode_command(kv::RaiseLevel{level}));
  add("put", kv::encode_command(kv::PutRequest{"a", "1"}));
  add("put of a user", kv::encode_command(kv::PutRequest{"a", "1"}, {.user = "app"}));
  add("put of 3 MiB", kv::encode_command(kv::PutRequest{"a", std::string(3UL << 20, 'x')}));
  add("grant", kv::encode_command(kv::GrantLease{1, 5}));
  add("close peers", kv::encode_command(kv::ClosePeers{true}));
  add("quota", kv::encode_command(kv::ChangeQuota{{"/a", 1}}));
  add("fence", kv::encode_step(kv::ChangeFence{1}));
  check("features.txt", text);
}

}  // namespace
}  // namespace whitewater::golden
