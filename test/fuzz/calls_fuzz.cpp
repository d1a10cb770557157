// The calls between the members of a formed cluster: what decodes comes back the same from its own bytes.
#include <boost/algorithm/hex.hpp>

#include "cluster/lease_message.hpp"
#include "cluster/member_messages.hpp"
#include "cluster/removal_message.hpp"
#include "cluster/usage_message.hpp"
#include "fuzz/golden_seeds.hpp"

namespace whitewater::fuzz {

void fuzz_one(std::string_view input) {
  using namespace cluster;
  const auto encode_value = [](const auto& value) { return encode(value); };
  check_round_trip(input, decode_removal, encode_value);
  check_round_trip(input, decode_removal_reply, encode_value);
  check_round_trip(input, decode_lease_question, encode_value);
  check_round_trip(input, decode_lease_answer, encode_value);
  check_round_trip(input, decode_renewal, encode_value);
  check_round_trip(input, decode_renewal_answer, encode_value);
  check_round_trip(input, decode_attributes, encode_attributes);
  check_round_trip(input, decode_assignment, encode_assignment);
  check_round_trip(input, decode_usage, [](const status::MemberUsage& usage) { return encode(rpc::load, usage); });
}

std::vector<std::string> fuzz_seeds() {
  std::vector<std::string> seeds;
  for (const std::string& line : golden_lines("messages.txt")) {
    seeds.push_back(boost::algorithm::unhex(line.substr(line.find(' ') + 1)));
  }
  return seeds;
}

}  // namespace whitewater::fuzz
