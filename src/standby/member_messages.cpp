#include "standby/member_messages.hpp"

#include "base/codec.hpp"
#include "rpc/kinds.hpp"
#include "status/fields.hpp"

namespace whitewater::standby {
namespace {

constexpr std::uint32_t never_renewed = UINT32_MAX;

bool take_head(std::string_view& bytes, const std::string& head) {
  if (!bytes.starts_with(head)) return false;
  bytes.remove_prefix(head.size());
  return true;
}

}  // namespace

void fields(status::Fields& io, Reach& reach) {
  io("can_follow", reach.can_follow);
  io("answering", reach.answering);
  io("silent", reach.silent);
  io("knows_members", reach.knows_members);
}

std::string encode(const Reach& answer) { return rpc::reach.answer_head() + status::to_json(answer); }

base::Result<Reach> decode_reach(std::string_view bytes) {
  auto reach = take_head(bytes, rpc::reach.answer_head()) ? status::from_json<Reach>(bytes) : std::nullopt;
  if (!reach) return base::Errc::malformed;
  return std::move(*reach);
}

std::string encode(const MemberQuestion& question) {
  if (const auto* order = std::get_if<status::StandbyOrder>(&question))
    return rpc::standby_order.head() + status::encode_order(*order);
  const auto& asked = std::get<ForwardedQuestion>(question);
  std::string out = rpc::forwarded.head();
  base::ByteWriter writer(out);
  writer.u64(static_cast<std::uint64_t>(asked.after));
  writer.u32(static_cast<std::uint32_t>(asked.revision_count));
  for (const kv::LeaseId id : asked.leases) writer.u64(static_cast<std::uint64_t>(id));
  return out;
}

std::string encode(const status::StandbyLeader& answer) {
  return rpc::standby_order.answer_head() + status::encode_leader(answer);
}

std::string encode(const ForwardedAnswer& answer) {
  std::string out = rpc::forwarded.answer_head();
  base::ByteWriter writer(out);
  for (const bool is_own : answer.revisions) writer.u8(is_own ? 1 : 0);
  for (const auto& ago : answer.renewed_ago) {
    writer.u32(ago ? static_cast<std::uint32_t>(std::min<std::int64_t>(*ago / base::milliseconds(1), never_renewed))
                   : never_renewed);
  }
  return out;
}

base::Result<MemberQuestion> decode_question(std::string_view bytes) {
  if (take_head(bytes, rpc::standby_order.head())) {
    auto order = status::parse_order(bytes);
    if (!order) return base::Errc::malformed;
    return MemberQuestion(std::move(*order));
  }
  if (!take_head(bytes, rpc::forwarded.head())) return base::Errc::malformed;
  base::ByteReader reader(bytes);
  ForwardedQuestion question{static_cast<kv::Revision>(reader.u64()), reader.u32()};
  while (reader.ok() && !reader.at_end() && question.leases.size() < ForwardedQuestion::leases_max) {
    question.leases.push_back(static_cast<kv::LeaseId>(reader.u64()));
  }
  if (!reader.at_end() || question.after < 0 || question.revision_count > ForwardedQuestion::revisions_max)
    return base::Errc::malformed;
  return MemberQuestion(std::move(question));
}

base::Result<status::StandbyLeader> decode_leader(std::string_view bytes) {
  auto leader = take_head(bytes, rpc::standby_order.answer_head()) ? status::parse_leader(bytes) : std::nullopt;
  if (!leader) return base::Errc::malformed;
  return std::move(*leader);
}

base::Result<ForwardedAnswer> decode_forwarded(std::string_view bytes, const ForwardedQuestion& question) {
  if (!take_head(bytes, rpc::forwarded.answer_head())) return base::Errc::malformed;
  base::ByteReader reader(bytes);
  ForwardedAnswer answer;
  while (answer.revisions.size() < question.revision_count) answer.revisions.push_back(reader.u8() != 0);
  while (answer.renewed_ago.size() < question.leases.size()) {
    const std::uint32_t ms = reader.u32();
    answer.renewed_ago.push_back(ms == never_renewed ? std::nullopt
                                                     : std::optional<base::Duration>(base::milliseconds(ms)));
  }
  if (!reader.at_end()) return base::Errc::malformed;
  return answer;
}

}  // namespace whitewater::standby
