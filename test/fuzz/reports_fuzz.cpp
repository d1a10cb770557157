// The JSON of the operator's pages, which members and the command line read, and the API's answers to the command line.
#include "api/proto/rpc.pb.h"
#include "api/restore_state.hpp"
#include "client/messages.hpp"
#include "fuzz/golden_seeds.hpp"
#include "status/damage_reports.hpp"
#include "status/doctor.hpp"
#include "status/door.hpp"
#include "status/fields.hpp"
#include "status/member_table.hpp"
#include "status/quotas.hpp"
#include "status/slow_requests.hpp"
#include "status/standby.hpp"
#include "status/top.hpp"

namespace whitewater::fuzz {

void fuzz_one(std::string_view input) {
  using namespace status;
  check_round_trip(input, parse_member_table, encode_member_table);
  check_round_trip(input, parse_reports, encode_reports);
  check_round_trip(input, parse_door, encode_door);
  check_round_trip(input, parse_top, encode_top);
  check_round_trip(input, parse_slow_requests, encode_slow_requests);
  check_round_trip(input, parse_quota_change, encode_quota_change);
  check_round_trip(input, parse_order, encode_order);
  check_round_trip(input, parse_leader, encode_leader);
  check_round_trip(input, parse_standby, encode_standby);
  check_round_trip(input, parse_page, encode_page);
  check_round_trip(input, from_json<Diagnosis>, to_json<Diagnosis>);
  check_round_trip(input, api::decode_restore_state, [](const api::RestoreState& state) { return encode(state); });
  if (const auto report = parse_standby(input)) (void)summary_of(*report);

  etcdserverpb::WatchResponse response;
  (void)client::read_result(input, response);
  (void)client::error_in(input);
  (void)client::judge_answer(true, 503, input);
}

std::vector<std::string> fuzz_seeds() {
  std::vector<std::string> seeds{"restored 0123\n", R"({"result":{"events":[{"type":"DELETE","kv":{"key":"YQ=="}}]}})",
                                 R"({"error":{"code":14,"message":"etcdserver: no leader"}})"};
  for (const std::string& line : golden_lines("reports.txt")) {
    if (line.starts_with('<')) seeds.push_back(line.substr(1));
  }
  return seeds;
}

}  // namespace whitewater::fuzz
