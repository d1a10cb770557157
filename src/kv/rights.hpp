// Rights decides what one actor may do, by etcd's rules and the current state of the store. The store consults it when
// it applies a command, so a write is authorized at its position in the log. The services consult it for all other
// requests. It does no I/O. It refers to the store's tables, so it must not be kept across an asynchronous wait.
#pragma once

#include <optional>
#include <string_view>

#include "kv/auth_table.hpp"
#include "kv/leases.hpp"

namespace whitewater::kv {

class Rights {
 public:
  Rights(const AuthTable& auth, const LeaseTable& leases, const Actor& actor);

  // Returns an error if the actor is not a valid user: it is anonymous, it is unknown, or its password has changed
  // since it logged in. Such an actor has no permissions.
  [[nodiscard]] std::optional<ErrorCode> identity_refusal() const { return identity_refusal_; }
  // Returns whether the actor has every permission. While auth is disabled, this is true for everybody.
  [[nodiscard]] bool is_administrator() const { return is_administrator_; }
  [[nodiscard]] bool is_user(std::string_view name) const { return user_ != nullptr && user_->name == name; }
  [[nodiscard]] bool has_role(std::string_view name) const { return user_ != nullptr && user_->roles.contains(name); }

  // Returns whether the permissions of all the actor's roles together cover the whole key range. `access` must be
  // `read` or `write`.
  [[nodiscard]] bool allows_keys(Access access, std::string_view key, std::string_view range_end = {}) const;
  // Returns whether the actor has this access to every key that is attached to the lease.
  [[nodiscard]] bool allows_lease(Access access, LeaseId lease) const;

  [[nodiscard]] bool allows(const RangeRequest& request) const;
  [[nodiscard]] bool allows(const PutRequest& request) const;
  [[nodiscard]] bool allows(const DeleteRangeRequest& request) const;
  // Checks the compares and both branches of the transaction and of all nested transactions, regardless of which branch
  // will run.
  [[nodiscard]] bool allows(const TxnRequest& request) const;
  [[nodiscard]] std::optional<ErrorCode> refusal_of(const Command& command) const;

 private:
  [[nodiscard]] bool allows_command(const Command& command) const;
  // Returns a key range that contains `key` and to which one of the user's roles grants `access`, or null if there is
  // none.
  [[nodiscard]] const KeySpan* span_at(Access access, std::string_view key) const;

  const AuthTable& auth_;
  const LeaseTable& leases_;
  const User* user_ = nullptr;
  bool is_administrator_ = false;
  std::optional<ErrorCode> identity_refusal_;
};

}  // namespace whitewater::kv
