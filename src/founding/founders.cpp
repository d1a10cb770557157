#include "founding/founders.hpp"

#include <algorithm>
#include <set>
#include <tuple>

#include "base/assert.hpp"
#include "base/big_endian.hpp"
#include "base/codec.hpp"
#include "base/sha256.hpp"
#include "discovery/candidate.hpp"

namespace whitewater::founding {

using base::Errc;

namespace {

constexpr std::uint8_t founder_set_version = 1;
// This Unix time lies in the year 2001. A smaller value in FounderSet::attempt is not a time, but an attempt counter
// that an earlier version wrote.
constexpr std::uint32_t founding_time_min = 1'000'000'000;

void put_text(std::string& out, std::string_view text) {
  out += base::to_big_endian(text.size());
  out.append(text);
}

std::string restored_prefix(const std::string& token) {
  return "restored " + base::to_hex(base::id_by_sha256(token)) + " ";
}

}  // namespace

const Founder* FounderSet::find(base::NodeId id) const {
  const auto it = std::find_if(founders.begin(), founders.end(), [id](const Founder& f) { return f.node_id == id; });
  return it == founders.end() ? nullptr : &*it;
}

base::NodeId FounderSet::coordinator() const { return founders.empty() ? base::NodeId() : founders.front().node_id; }

std::string founding_token(const std::string& token, const std::string& origin) {
  return origin.empty() ? token : restored_prefix(token) + origin;
}

std::optional<std::string> origin_in(std::string_view founding, const std::string& token) {
  if (founding == token) return "";
  const std::string prefix = restored_prefix(token);
  return founding.starts_with(prefix) ? std::optional<std::string>(founding.substr(prefix.size())) : std::nullopt;
}

std::uint32_t founding_time(const FounderSet& set) {
  const auto seconds = static_cast<std::uint32_t>(set.attempt);
  return seconds < founding_time_min ? 0 : seconds;
}

std::uint64_t set_hash(const FounderSet& set) {
  std::string input;
  put_text(input, "whitewater founders 1");
  put_text(input, set.token);
  input += base::to_big_endian(set.founders.size());
  for (const auto& founder : set.founders) {
    put_text(input, founder.name);
    input += base::to_big_endian(founder.node_id.value);
    put_text(input, founder.advertise);
  }
  return base::id_by_sha256(input);
}

std::uint64_t member_hash(const FounderSet& set) {
  std::set<std::pair<std::string, std::uint64_t>> members;
  for (const auto& founder : set.founders) members.emplace(founder.name, founder.node_id.value);
  std::string input;
  put_text(input, "whitewater observed 1");
  put_text(input, set.token);
  input += base::to_big_endian(members.size());
  for (const auto& [name, id] : members) {
    put_text(input, name);
    input += base::to_big_endian(id);
  }
  return base::id_by_sha256(input);
}

base::ClusterId cluster_id_of(const FounderSet& set) {
  std::vector<base::NodeId> ids;
  for (const auto& founder : set.founders) ids.push_back(founder.node_id);
  std::sort(ids.begin(), ids.end());
  std::string input;
  put_text(input, set.token);
  for (const auto id : ids) input += base::to_big_endian(id.value);
  return base::ClusterId(base::id_by_sha256(input));
}

core::Configuration configuration_of(const FounderSet& set) {
  core::Configuration configuration;
  for (const auto& founder : set.founders) configuration.voters.push_back({founder.node_id, founder.advertise});
  return core::normalized(std::move(configuration));
}

bool has_same_members(const FounderSet& a, const FounderSet& b) {
  return std::equal(a.founders.begin(), a.founders.end(), b.founders.begin(), b.founders.end(),
                    [](const Founder& x, const Founder& y) { return x.name == y.name && x.node_id == y.node_id; });
}

bool is_name_before(std::string_view a, std::string_view b) {
  return std::tuple(discovery::stem_of(a), discovery::ordinal_of(a), a) <
         std::tuple(discovery::stem_of(b), discovery::ordinal_of(b), b);
}

bool counts_from(const FounderSet& set, std::uint32_t first) {
  return !set.empty() && std::all_of(set.founders.begin(), set.founders.end(), [&](const Founder& founder) {
    return discovery::ordinal_of(founder.name) == first++ &&
           discovery::stem_of(founder.name) == discovery::stem_of(set.founders.front().name);
  });
}

std::string refusal_of(const FounderSet& set) {
  if (set.founders.empty()) return "the set of founders is empty";
  if (set.founders.size() > founders_max) return "the set of founders is too large";
  if (set.token.size() > token_bytes_max) return "the token is too long";
  std::set<base::NodeId> ids;
  for (std::size_t i = 0; i < set.founders.size(); ++i) {
    const auto& founder = set.founders[i];
    if (founder.node_id.is_zero()) return founder.name + " has no node id";
    if (!ids.insert(founder.node_id).second) return "two founders have the node id " + base::to_hex(founder.node_id);
    if (!base::is_member_name_valid(founder.name)) return "a founder's name is not usable";
    if (founder.advertise.size() > advertise_bytes_max || !base::parse_host_port(founder.advertise)) {
      return founder.name + " advertises an address that is not host:port";
    }
    if (i > 0 && !is_name_before(set.founders[i - 1].name, founder.name)) {
      return set.founders[i - 1].name + " and " + founder.name + " are not in order, or one name";
    }
  }
  return {};
}

std::string encode(const FounderSet& set) {
  WW_ASSERT(set.founders.size() <= founders_max);
  WW_ASSERT(set.token.size() <= token_bytes_max);
  std::string out;
  base::ByteWriter writer(out);
  writer.u8(founder_set_version);
  writer.blob(set.token);
  writer.u64(set.attempt);
  writer.u16(static_cast<std::uint16_t>(set.founders.size()));
  for (const auto& founder : set.founders) {
    writer.u64(founder.node_id.value);
    writer.blob(founder.name);
    writer.blob(founder.advertise);
  }
  WW_ASSERT(out.size() <= founder_set_bytes_max);
  return out;
}

base::Result<FounderSet> decode_founder_set(std::string_view bytes) {
  if (bytes.size() > founder_set_bytes_max) return Errc::limit_exceeded;
  base::ByteReader reader(bytes);
  if (reader.u8() != founder_set_version) return bytes.empty() ? Errc::malformed : Errc::unsupported_version;
  FounderSet set;
  set.token = reader.blob(token_bytes_max);
  set.attempt = reader.u64();
  const auto count = reader.u16();
  if (!reader.ok()) return Errc::malformed;
  if (count > founders_max) return Errc::limit_exceeded;
  for (std::size_t i = 0; i < count && reader.ok(); ++i) {
    Founder founder;
    founder.node_id = base::NodeId(reader.u64());
    founder.name = reader.blob(core::member_name_bytes_max);
    founder.advertise = reader.blob(advertise_bytes_max);
    set.founders.push_back(std::move(founder));
  }
  if (!reader.at_end()) return Errc::malformed;
  return set;
}

}  // namespace whitewater::founding
