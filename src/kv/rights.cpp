#include "kv/rights.hpp"

#include <algorithm>

#include "kv/index.hpp"

namespace whitewater::kv {
namespace {

// Returns whether this is a command that members propose themselves, and that therefore needs no permission check. If a
// client caused the command, as with a lease renewal, the service has already checked the client's permission.
bool is_of_members(const Command& command) {
  if (const auto* revoke = std::get_if<RevokeLease>(&command)) return revoke->mark != 0;
  return std::holds_alternative<RaiseLevel>(command) || std::holds_alternative<MarkLeases>(command) ||
         std::holds_alternative<RenewLeases>(command) || std::holds_alternative<CheckpointLeases>(command) ||
         std::holds_alternative<ClosePeers>(command) || std::holds_alternative<StandbyCommand>(command);
}

}  // namespace

Rights::Rights(const AuthTable& auth, const LeaseTable& leases, const Actor& actor)
    : auth_(auth), leases_(leases), is_administrator_(!auth.is_enabled() || actor.is_member) {
  if (is_administrator_) return;
  const User* user = auth.find_user(actor.user);
  if (actor.user.empty()) {
    identity_refusal_ = ErrorCode::user_name_empty;
  } else if (actor.login_revision != 0 && (user == nullptr || actor.login_revision < user->password_revision)) {
    identity_refusal_ = ErrorCode::invalid_auth_token;
  } else if (user == nullptr) {
    identity_refusal_ = ErrorCode::permission_denied;
  } else {
    user_ = user;
    is_administrator_ = has_role(root_name);
  }
}

const KeySpan* Rights::span_at(Access access, std::string_view key) const {
  if (user_ == nullptr) return nullptr;
  for (const std::string& name : user_->roles) {
    const AuthTable::RoleEntry* role = auth_.find_role(name);
    if (role == nullptr) continue;
    const std::vector<KeySpan>& spans = access == Access::read ? role->readable : role->writable;
    const auto after = std::ranges::upper_bound(spans, key, std::less<>(), &KeySpan::begin);
    if (after == spans.begin()) continue;
    const KeySpan& span = *std::prev(after);
    if (span.end.empty() || key < span.end) return &span;
  }
  return nullptr;
}

bool Rights::allows_keys(Access access, std::string_view key, std::string_view range_end) const {
  if (is_administrator_) return true;
  const KeyRange wanted(key.empty() ? KeyRange::everything().begin() : key, range_end);
  for (const KeySpan* span = span_at(access, wanted.begin()); span != nullptr; span = span_at(access, span->end)) {
    if (span->end.empty() || wanted.is_past(span->end)) return true;
  }
  return false;
}

bool Rights::allows_lease(Access access, LeaseId lease) const {
  const LeaseTable::Entry* entry = leases_.find(lease);
  if (is_administrator_ || entry == nullptr) return true;
  // Check one permitted key range at a time instead of one key at a time. A lease may have very many keys, and this
  // check runs for every put that uses the lease.
  for (auto key = entry->keys.begin(); key != entry->keys.end();) {
    const KeySpan* span = span_at(access, *key);
    if (span == nullptr) return false;
    key = span->end.empty() ? entry->keys.end() : entry->keys.lower_bound(span->end);
  }
  return true;
}

bool Rights::allows(const RangeRequest& request) const {
  return allows_keys(Access::read, request.key, request.range_end);
}

bool Rights::allows(const PutRequest& request) const {
  if (request.prev_kv && !allows_keys(Access::read, request.key)) return false;
  return allows_keys(Access::write, request.key) && allows_lease(Access::write, request.lease);
}

bool Rights::allows(const DeleteRangeRequest& request) const {
  if (request.prev_kv && !allows_keys(Access::read, request.key, request.range_end)) return false;
  return allows_keys(Access::write, request.key, request.range_end);
}

bool Rights::allows(const TxnRequest& request) const {
  const auto may_compare = [&](const Compare& one) { return allows_keys(Access::read, one.key, one.range_end); };
  const auto may_run = [&](const RequestOp& one) {
    if (const auto* range = std::get_if<RangeRequest>(&one.op)) return allows(*range);
    if (const auto* put = std::get_if<PutRequest>(&one.op)) return allows(*put);
    if (const auto* erase = std::get_if<DeleteRangeRequest>(&one.op)) return allows(*erase);
    if (const auto* nested = std::get_if<TxnRequest>(&one.op)) return allows(*nested);
    return false;
  };
  return std::ranges::all_of(request.compare, may_compare) && std::ranges::all_of(request.success, may_run) &&
         std::ranges::all_of(request.failure, may_run);
}

// Any command that is not listed in this function is allowed only for administrators.
bool Rights::allows_command(const Command& command) const {
  if (const auto* put = std::get_if<PutRequest>(&command)) return allows(*put);
  if (const auto* erase = std::get_if<DeleteRangeRequest>(&command)) return allows(*erase);
  if (const auto* txn = std::get_if<TxnRequest>(&command)) return allows(*txn);
  if (const auto* revoke = std::get_if<RevokeLease>(&command)) return allows_lease(Access::write, revoke->id);
  return std::holds_alternative<GrantLease>(command);
}

std::optional<ErrorCode> Rights::refusal_of(const Command& command) const {
  if (is_administrator_ || is_of_members(command)) return std::nullopt;
  if (identity_refusal_) return identity_refusal_;
  return allows_command(command) ? std::nullopt : std::optional(ErrorCode::permission_denied);
}

}  // namespace whitewater::kv
