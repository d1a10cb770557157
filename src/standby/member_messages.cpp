#include "standby/member_messages.hpp"

#include "base/codec.hpp"
#include "founding/bootstrap_messages.hpp"

namespace whitewater::standby {
namespace {

// Among the kinds of bootstrap_messages.cpp.
constexpr std::uint8_t order_kind = 11;
constexpr std::uint8_t forwarded_question_kind = 12;
constexpr std::uint8_t leader_kind = 71;
constexpr std::uint8_t forwarded_answer_kind = 72;
constexpr std::uint32_t never_renewed = UINT32_MAX;

bool take_head(std::string_view& bytes, std::uint8_t kind) {
  const std::string head = founding::head_of(kind);
  if (!bytes.starts_with(head)) return false;
  bytes.remove_prefix(head.size());
  return true;
}

}  // namespace

std::string encode(const MemberQuestion& question) {
  if (const auto* order = std::get_if<status::StandbyOrder>(&question))
    return founding::head_of(order_kind) + status::encode_order(*order);
  const auto& asked = std::get<ForwardedQuestion>(question);
  std::string out = founding::head_of(forwarded_question_kind);
  base::ByteWriter writer(out);
  writer.u64(static_cast<std::uint64_t>(asked.after));
  writer.u32(static_cast<std::uint32_t>(asked.revision_count));
  for (const kv::LeaseId id : asked.leases) writer.u64(static_cast<std::uint64_t>(id));
  return out;
}

std::string encode(const status::StandbyLeader& answer) {
  return founding::head_of(leader_kind) + status::encode_leader(answer);
}

std::string encode(const ForwardedAnswer& answer) {
  std::string out = founding::head_of(forwarded_answer_kind);
  base::ByteWriter writer(out);
  for (const bool is_own : answer.revisions) writer.u8(is_own ? 1 : 0);
  for (const auto& ago : answer.renewed_ago) {
    writer.u32(ago ? static_cast<std::uint32_t>(std::min<std::int64_t>(*ago / base::milliseconds(1), never_renewed))
                   : never_renewed);
  }
  return out;
}

base::Result<MemberQuestion> decode_question(std::string_view bytes) {
  if (take_head(bytes, order_kind)) {
    auto order = status::parse_order(bytes);
    if (!order) return base::Errc::malformed;
    return MemberQuestion(std::move(*order));
  }
  if (!take_head(bytes, forwarded_question_kind)) return base::Errc::malformed;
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
  auto leader = take_head(bytes, leader_kind) ? status::parse_leader(bytes) : std::nullopt;
  if (!leader) return base::Errc::malformed;
  return std::move(*leader);
}

base::Result<ForwardedAnswer> decode_forwarded(std::string_view bytes, const ForwardedQuestion& question) {
  if (!take_head(bytes, forwarded_answer_kind)) return base::Errc::malformed;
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
