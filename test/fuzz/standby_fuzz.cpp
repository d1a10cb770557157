// A standby's steps, applied to a store that follows, the questions between its members, and its source's metrics.
#include "fuzz/fuzz.hpp"
#include "kv/command_codec.hpp"
#include "kv/memory_backend.hpp"
#include "kv/standby_steps.hpp"
#include "standby/census/census.hpp"
#include "standby/member_messages.hpp"

namespace whitewater::fuzz {
namespace {

const kv::Change change{false, {"k", 2, 2, 1, "v"}};
const kv::BeginLoad begin_load{{7, 1, 2}, 2, "why"};
const kv::LoadRecords load_records{{1, kv::record_sub_lease}, {{0, change}}};
const kv::EndLoad end_load{{2, 0}, 2, 2};

void apply_after(const std::vector<kv::StandbyStep>& earlier, const kv::StandbyStep& step) {
  const auto disk = std::make_shared<kv::MemoryDisk>();
  {
    kv::Store store(std::make_unique<kv::MemoryBackend>(disk));
    const auto apply = [&](const std::string& command) { (void)store.apply(store.applied_index().next(), command); };
    apply(kv::encode_command(kv::RaiseLevel{kv::level_standby}));
    for (const kv::StandbyStep& one : earlier) apply(kv::encode_step(one));
    apply(kv::encode_step(step));
    store.check_invariants();
    store.persist_upto(store.applied_index());
  }
  kv::Store(std::make_unique<kv::MemoryBackend>(disk)).check_invariants();
}

}  // namespace

void fuzz_one(std::string_view input) {
  if (const auto step = kv::decode_step(input)) {
    apply_after({begin_load}, *step);
    apply_after({begin_load, load_records, end_load}, *step);
  }
  if (const auto question = standby::decode_question(input))
    WW_ASSERT(standby::decode_question(standby::encode(*question)).has_value());
  if (const auto leader = standby::decode_leader(input); leader && leader->writers) {
    standby::Writers writers;
    standby::Findings findings;
    writers.begin({}, *leader->writers);
    writers.add_findings({}, findings);
  }
  (void)standby::decode_reach(input);
  (void)standby::parse_metrics(input);
  (void)standby::decode_forwarded(input, {2, 3, {7}});
}

std::vector<std::string> fuzz_seeds() {
  std::vector<std::string> seeds{
      standby::encode(standby::MemberQuestion(standby::ForwardedQuestion{2, 3, {7}})),
      standby::encode(standby::MemberQuestion(status::StandbyOrder{.key = "k"})),
      standby::encode(status::StandbyLeader{.obstacles = {"one"}, .writers = {{1, {{"k"}}, {{"d/", 1, 2, 3}}}}}),
      standby::encode(standby::Reach{true, {"a"}, {"b"}}),
      "etcd_server_id{server_id=\"1\"} 1\ngrpc_server_started_total{grpc_method=\"Range\"} 2e+06\n"};
  const std::string lease = kv::encode_record(kv::lease_without_ttl(7));
  const std::size_t head_bytes = kv::encode_command(kv::StandbyCommand{}).size();
  for (const kv::StandbyStep& step : std::vector<kv::StandbyStep>{
           kv::MirrorRevision{3, {{false, {"k", 2, 3, 2, "w"}}, {false, {"l", 3, 3, 1, "v"}}}},
           kv::MirrorTables{kv::MirrorTables::Cause::poll, {lease}, {lease}}, kv::MirrorCompaction{2}, begin_load,
           load_records, end_load, kv::ChangePhase{kv::StandbyPhase::forced, 0, "why"}, kv::AllowForwarding{},
           kv::ChangeFence{9}}) {
    seeds.push_back(kv::encode_step(step).substr(head_bytes));
  }
  return seeds;
}

}  // namespace whitewater::fuzz
