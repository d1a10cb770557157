// AuthTable holds the users and roles of the store, and implements etcd's rules for changing them. It does not check
// passwords or tokens, and it does not authorize requests (see rights.hpp). The Store owns it and uses it on its
// thread. It is deterministic and does no I/O.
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

// The name of the user that must exist while auth is enabled, and of the role that has every permission.
inline constexpr std::string_view root_name = "root";
// These limits exist because every member holds all users and roles in memory. auth_names_max counts users and roles
// together.
inline constexpr std::size_t auth_names_max = 50'000;
inline constexpr std::size_t auth_bytes_max = 16UL << 20;

// The half-open key range [begin, end). If `end` is empty, the range has no upper bound.
struct KeySpan {
  std::string begin;
  std::string end;
};
[[nodiscard]] KeySpan span_of(std::string_view key, std::string_view range_end);

class AuthTable {
 public:
  struct Place {
    RecordId record;  // The id of the stored record, or zero if none has been written yet.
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
    // The key ranges that the role may read. They are sorted, and no two of them overlap or touch.
    std::vector<KeySpan> readable;
    std::vector<KeySpan> writable;
  };
  // A callback that replaces a record in the store. It erases the record `old` unless that id is zero, adds `bytes` as
  // a new record unless they are empty, and returns the new record's id.
  using Replace = std::function<RecordId(RecordId old, std::string bytes)>;

  [[nodiscard]] const AuthSettings& settings() const { return settings_; }
  [[nodiscard]] bool is_enabled() const { return settings_.is_enabled; }
  [[nodiscard]] bool was_ever_enabled() const { return is_enabled() || !settings_.token_key.empty(); }
  // Returns true if auth is enabled but there is no token key. This happens only in a restored store, because backups
  // do not contain the key. Enabling auth again sets a new key.
  [[nodiscard]] bool lacks_token_key() const { return is_enabled() && settings_.token_key.empty(); }
  // Returns a value that differs after every change to the users, roles or auth settings. The auth revision cannot
  // serve this purpose, because etcd's AuthEnable request does not increment it.
  [[nodiscard]] RecordId version() const { return settings_place_.record; }
  [[nodiscard]] const std::map<std::string, UserEntry, std::less<>>& users() const { return users_; }
  [[nodiscard]] const std::map<std::string, RoleEntry, std::less<>>& roles() const { return roles_; }
  // These functions return null if there is no user or role with that name.
  [[nodiscard]] const User* find_user(std::string_view name) const;
  [[nodiscard]] const RoleEntry* find_role(std::string_view name) const;

  // Applies `change`, or returns the error for which it is rejected. A rejected change has no effect.
  [[nodiscard]] std::optional<ErrorCode> apply(const ChangeAuth& change, const Replace& replace);
  // write() and remove() change a record without checking etcd's rules and without raising the auth revision. A standby
  // calls them for changes that its source cluster has already checked and counted. remove() returns false if there is
  // no such user or role.
  void write(const AuthRecord& record, const Replace& replace);
  bool remove(const AuthRecord& record, const Replace& replace);
  // Loads one stored record into the table while the store is being opened. Returns a description of the problem if the
  // record is invalid, and null otherwise.
  [[nodiscard]] const char* restore(const AuthRecord& record, RecordId id);
  [[nodiscard]] std::uint32_t checksum() const;
  // Returns a digest of all auth records and their ids. Unlike checksum(), it is kept up to date and takes constant
  // time.
  [[nodiscard]] std::uint64_t digest() const { return digest_; }

 private:
  using Refusal = std::optional<ErrorCode>;
  Refusal enable(const ChangeAuth& change, const Replace& replace);
  Refusal change_user(const ChangeAuth& change, const Replace& replace);
  Refusal change_role(const ChangeAuth& change, const Replace& replace);
  void delete_role(const std::string& name, const Replace& replace);
  // Writes a user or role whose record may have grown, and raises the auth revision. Rejects the record if it would
  // exceed a size limit.
  Refusal grow(const AuthRecord& record, const Replace& replace);
  void erase(Place place, const Replace& replace);
  void raise_revision(const Replace& replace);
  // Stores the user, role or auth settings from `record` in this object, without writing to disk. Returns that item's
  // Place, which the caller must update with the id, size and digest of the record on disk.
  Place& enter(const AuthRecord& record);

  AuthSettings settings_;
  Place settings_place_;
  std::map<std::string, UserEntry, std::less<>> users_;
  std::map<std::string, RoleEntry, std::less<>> roles_;
  std::size_t size_bytes_ = 0;  // The total encoded size of all auth records.
  std::uint64_t digest_ = 0;
};

}  // namespace whitewater::kv
