// Rights: what one actor may do, by etcd's rules and the store as it is now. The store asks when it applies a command, so
// a write is judged at its place in the log; the services ask for everything else. Pure; a view that is not kept across a
// wait.
#pragma once

#include <optional>
#include <string_view>

#include "kv/auth_table.hpp"
#include "kv/leases.hpp"

namespace whitewater::kv {

class Rights {
 public:
  Rights(const AuthTable& auth, const LeaseTable& leases, const Actor& actor);

  // Why the actor is no user: it is anonymous, unknown, or logged in with a password that was changed since. It then has
  // none of the rights below.
  [[nodiscard]] std::optional<ErrorCode> identity_refusal() const { return identity_refusal_; }
  // Everybody is while auth is disabled.
  [[nodiscard]] bool is_administrator() const { return is_administrator_; }
  [[nodiscard]] bool is_user(std::string_view name) const { return user_ != nullptr && user_->name == name; }
  [[nodiscard]] bool has_role(std::string_view name) const { return user_ != nullptr && user_->roles.contains(name); }

  // `access` is read or write. The permissions of all roles together must cover the whole range.
  [[nodiscard]] bool allows_keys(Access access, std::string_view key, std::string_view range_end = {}) const;
  // For every key of the lease.
  [[nodiscard]] bool allows_lease(Access access, LeaseId lease) const;

  [[nodiscard]] bool allows(const RangeRequest& request) const;
  [[nodiscard]] bool allows(const PutRequest& request) const;
  [[nodiscard]] bool allows(const DeleteRangeRequest& request) const;
  // Both branches at every depth, whichever will run.
  [[nodiscard]] bool allows(const TxnRequest& request) const;
  [[nodiscard]] std::optional<ErrorCode> refusal_of(const Command& command) const;

 private:
  [[nodiscard]] bool allows_command(const Command& command) const;
  // A permitted span that holds `key`; null: there is none.
  [[nodiscard]] const KeySpan* span_at(Access access, std::string_view key) const;

  const AuthTable& auth_;
  const LeaseTable& leases_;
  const User* user_ = nullptr;
  bool is_administrator_ = false;
  std::optional<ErrorCode> identity_refusal_;
};

}  // namespace whitewater::kv
