// AuthTable: the users and roles of the store, and etcd's rules for changing them. Owned by the Store and used on its
// thread. Pure and deterministic. It checks no password and no token, and does not decide who may do what (rights.hpp).
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kv/auth_record.hpp"
#include "kv/record.hpp"

namespace whitewater::kv {

inline constexpr std::string_view root_name = "root";  // of the user that auth needs, and of the role with every right
// Every member holds all users and roles in memory.
inline constexpr std::size_t auth_names_max = 50'000;  // users and roles together
inline constexpr std::size_t auth_bytes_max = 16UL << 20;

// The keys from `begin` on, up to but without `end`. An empty end: no upper bound.
struct KeySpan {
  std::string begin;
  std::string end;
};
[[nodiscard]] KeySpan span_of(std::string_view key, std::string_view range_end);

class AuthTable {
 public:
  struct Place {
    RecordId record;  // zero: not written yet
    std::size_t size_bytes = 0;
    std::uint64_t digest = 0;
  };
  struct UserEntry {
    User user;
    Place place;
  };
  struct RoleEntry {
    Role role;
    Place place;
    std::vector<KeySpan> readable;  // in order; no two touch
    std::vector<KeySpan> writable;
  };
  // Erases the old record unless it is zero, adds the bytes unless they are empty, and returns their name.
  using Replace = std::function<RecordId(RecordId old, std::string bytes)>;

  [[nodiscard]] const AuthSettings& settings() const { return settings_; }
  [[nodiscard]] bool is_enabled() const { return settings_.is_enabled; }
  [[nodiscard]] bool was_ever_enabled() const { return is_enabled() || !settings_.token_key.empty(); }
  // Only in a restored store, because no backup holds that key. Enabling auth again brings one.
  [[nodiscard]] bool lacks_token_key() const { return is_enabled() && settings_.token_key.empty(); }
  // Another one after each change. The revision is not: etcd does not raise it when auth is enabled.
  [[nodiscard]] RecordId version() const { return settings_place_.record; }
  [[nodiscard]] const std::map<std::string, UserEntry, std::less<>>& users() const { return users_; }
  [[nodiscard]] const std::map<std::string, RoleEntry, std::less<>>& roles() const { return roles_; }
  // Null when there is none.
  [[nodiscard]] const User* find_user(std::string_view name) const;
  [[nodiscard]] const RoleEntry* find_role(std::string_view name) const;

  // A change that is refused has no effect.
  [[nodiscard]] std::optional<ErrorCode> apply(const ChangeAuth& change, const Replace& replace);
  // These two apply no rule and raise no revision, which a standby's source has done. False: there is no such user or role.
  void write(const AuthRecord& record, const Replace& replace);
  bool remove(const AuthRecord& record, const Replace& replace);
  // A record of a store that is being opened. Returns what is wrong with it; null: nothing.
  [[nodiscard]] const char* restore(const AuthRecord& record, RecordId id);
  [[nodiscard]] std::uint32_t checksum() const;
  // Of all records and their names. A look at a number, unlike checksum().
  [[nodiscard]] std::uint64_t digest() const { return digest_; }

 private:
  using Refusal = std::optional<ErrorCode>;
  Refusal enable(const ChangeAuth& change, const Replace& replace);
  Refusal change_user(const ChangeAuth& change, const Replace& replace);
  Refusal change_role(const ChangeAuth& change, const Replace& replace);
  void delete_role(const std::string& name, const Replace& replace);
  // Writes a user or a role that may have grown, and raises the revision.
  Refusal grow(const AuthRecord& record, const Replace& replace);
  void erase(Place place, const Replace& replace);
  void raise_revision(const Replace& replace);
  // Takes the record into memory; returns where its predecessor is kept.
  Place& enter(const AuthRecord& record);

  AuthSettings settings_;
  Place settings_place_;
  std::map<std::string, UserEntry, std::less<>> users_;
  std::map<std::string, RoleEntry, std::less<>> roles_;
  std::size_t size_bytes_ = 0;  // of all records
  std::uint64_t digest_ = 0;
};

}  // namespace whitewater::kv
