#include "kv/auth_table.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "base/crc32c.hpp"
#include "kv/digest.hpp"
#include "kv/index.hpp"

namespace whitewater::kv {
namespace {

using AuthChange = ChangeAuth::Kind;

bool is_valid(const Permission& permission) {
  const KeySpan span = span_of(permission.key, permission.range_end);
  return permission.access <= Access::read_write && !span.begin.empty() && (span.end.empty() || span.begin < span.end);
}

std::vector<KeySpan> merged_spans(const Role& role, Access access) {
  std::vector<KeySpan> spans;
  for (const Permission& permission : role.permissions) {
    if (permission.access != access && permission.access != Access::read_write) continue;
    KeySpan next = span_of(permission.key, permission.range_end);
    if (spans.empty() || spans.back().end < next.begin) {
      spans.push_back(std::move(next));
    } else if (next.end.empty() || next.end > spans.back().end) {
      spans.back().end = std::move(next.end);
    }
    if (spans.back().end.empty()) break;
  }
  return spans;
}

}  // namespace

KeySpan span_of(std::string_view key, std::string_view range_end) {
  const KeyRange range(key, range_end);
  if (range.is_single()) return {std::string(key), std::string(key) + '\0'};
  return {std::string(key), range.is_open() ? std::string() : std::string(range_end)};
}

const User* AuthTable::find_user(std::string_view name) const {
  const auto found = users_.find(name);
  return found == users_.end() ? nullptr : &found->second.user;
}

const AuthTable::RoleEntry* AuthTable::find_role(std::string_view name) const {
  const auto found = roles_.find(name);
  return found == roles_.end() ? nullptr : &found->second;
}

std::optional<ErrorCode> AuthTable::apply(const ChangeAuth& change, const Replace& replace) {
  const std::size_t longest =
      std::max({change.user.size(), change.role.size(), change.password_hash.size(), change.token_key.size()});
  if (longest > auth_name_bytes_max) return ErrorCode::auth_too_large;
  const bool is_full = users_.size() + roles_.size() >= auth_names_max;
  switch (change.kind) {
    case AuthChange::enable:
    case AuthChange::enable_with_root:
      return enable(change, replace);
    case AuthChange::disable:
      if (std::exchange(settings_.is_enabled, false)) raise_revision(replace);
      return std::nullopt;
    case AuthChange::add_user:
      if (change.user.empty()) return ErrorCode::user_name_empty;
      if (users_.contains(change.user)) return ErrorCode::user_exists;
      if (is_full) return ErrorCode::auth_too_large;
      return grow(User{change.user, change.password_hash, settings_.revision + 1}, replace);
    case AuthChange::delete_user:
    case AuthChange::change_password:
    case AuthChange::grant_role:
    case AuthChange::revoke_role:
      return change_user(change, replace);
    case AuthChange::add_role:
      if (change.role.empty()) return ErrorCode::role_name_empty;
      if (roles_.contains(change.role)) return ErrorCode::role_exists;
      if (is_full) return ErrorCode::auth_too_large;
      return grow(Role{change.role}, replace);
    case AuthChange::delete_role:
    case AuthChange::grant_permission:
    case AuthChange::revoke_permission:
      return change_role(change, replace);
  }
  return ErrorCode::malformed_command;
}

AuthTable::Refusal AuthTable::enable(const ChangeAuth& change, const Replace& replace) {
  if (change.token_key.empty()) return ErrorCode::malformed_command;
  if (change.kind == AuthChange::enable_with_root) {
    if (was_ever_enabled()) return ErrorCode::user_exists;
    const std::string name(root_name);
    write(User{name, change.password_hash, ++settings_.revision, {name}}, replace);
    if (!roles_.contains(name)) write(Role{name}, replace);
  }
  if (lacks_token_key()) write(AuthSettings{true, settings_.revision, change.token_key}, replace);
  if (is_enabled()) return std::nullopt;
  const User* root = find_user(root_name);
  if (root == nullptr) return ErrorCode::root_user_missing;
  if (!root->roles.contains(root_name)) return ErrorCode::root_role_missing;
  write(AuthSettings{true, settings_.revision, change.token_key}, replace);
  return std::nullopt;
}

AuthTable::Refusal AuthTable::change_user(const ChangeAuth& change, const Replace& replace) {
  const auto found = users_.find(change.user);
  if (found == users_.end()) return ErrorCode::user_not_found;
  const bool is_needed = is_enabled() && change.user == root_name;
  User user = found->second.user;
  if (change.kind == AuthChange::grant_role) {
    if (change.role != root_name && !roles_.contains(change.role)) return ErrorCode::role_not_found;
    return user.roles.insert(change.role).second ? grow(user, replace) : std::nullopt;
  }
  if (change.kind == AuthChange::delete_user) {
    if (is_needed) return ErrorCode::invalid_auth_management;
    erase(found->second.place, replace);
    users_.erase(found);
  } else if (change.kind == AuthChange::revoke_role) {
    if (is_needed && change.role == root_name) return ErrorCode::invalid_auth_management;
    if (user.roles.erase(change.role) == 0) return ErrorCode::role_not_granted;
    write(user, replace);
  } else {
    // As in etcd, a user who was added without a password stays without one.
    if (!user.password_hash.empty()) user.password_hash = change.password_hash;
    user.password_revision = settings_.revision + 1;
    write(user, replace);
  }
  raise_revision(replace);
  return std::nullopt;
}

AuthTable::Refusal AuthTable::change_role(const ChangeAuth& change, const Replace& replace) {
  const bool deletes = change.kind == AuthChange::delete_role;
  const bool grants = change.kind == AuthChange::grant_permission;
  if (deletes && is_enabled() && change.role == root_name) return ErrorCode::invalid_auth_management;
  if (grants && !is_valid(change.permission)) return ErrorCode::invalid_auth_management;
  const RoleEntry* entry = find_role(change.role);
  if (entry == nullptr) return ErrorCode::role_not_found;
  if (deletes) {
    delete_role(change.role, replace);
    return std::nullopt;
  }
  Role role = entry->role;
  const Permission& named = change.permission;
  const auto erased = std::erase_if(role.permissions, [&](const Permission& one) {
    return one.key == named.key && one.range_end == named.range_end;
  });
  if (grants) {
    role.permissions.insert(std::ranges::upper_bound(role.permissions, named.key, {}, &Permission::key), named);
    return grow(role, replace);
  }
  if (erased == 0) return ErrorCode::permission_not_granted;
  write(role, replace);
  raise_revision(replace);
  return std::nullopt;
}

void AuthTable::delete_role(const std::string& name, const Replace& replace) {
  erase(roles_.at(name).place, replace);
  roles_.erase(name);
  for (auto& [user_name, entry] : users_) {
    if (entry.user.roles.erase(name) != 0) write(entry.user, replace);
  }
  raise_revision(replace);
}

AuthTable::Refusal AuthTable::grow(const AuthRecord& record, const Replace& replace) {
  const std::size_t size_bytes = encode_auth_record(record).size();
  if (size_bytes > auth_record_bytes_max || size_bytes_ + size_bytes > auth_bytes_max) return ErrorCode::auth_too_large;
  write(record, replace);
  raise_revision(replace);
  return std::nullopt;
}

void AuthTable::write(const AuthRecord& record, const Replace& replace) {
  std::string bytes = encode_auth_record(record);
  WW_ASSERT(bytes.size() <= record_bytes_max);
  Place& place = enter(record);
  size_bytes_ = size_bytes_ - place.size_bytes + bytes.size();
  place.size_bytes = bytes.size();
  const std::uint64_t content = content_of(bytes);
  place.record = replace(place.record, std::move(bytes));
  digest_ -= std::exchange(place.digest, digest_of(place.record, content));
  digest_ += place.digest;
}

bool AuthTable::remove(const AuthRecord& record, const Replace& replace) {
  const auto remove_from = [&](auto& table, const std::string& name) {
    const auto node = table.extract(name);
    if (node) erase(node.mapped().place, replace);
    return !node.empty();
  };
  if (const auto* user = std::get_if<User>(&record)) return remove_from(users_, user->name);
  const auto* role = std::get_if<Role>(&record);
  return role != nullptr && remove_from(roles_, role->name);
}

void AuthTable::erase(Place place, const Replace& replace) {
  WW_ASSERT(size_bytes_ >= place.size_bytes);
  size_bytes_ -= place.size_bytes;
  digest_ -= place.digest;
  replace(place.record, {});
}

void AuthTable::raise_revision(const Replace& replace) {
  ++settings_.revision;
  write(settings_, replace);
}

AuthTable::Place& AuthTable::enter(const AuthRecord& record) {
  if (const auto* user = std::get_if<User>(&record)) {
    UserEntry& entry = users_[user->name];
    entry.user = *user;
    return entry.place;
  }
  if (const auto* role = std::get_if<Role>(&record)) {
    RoleEntry& entry = roles_[role->name];
    entry = {*role, entry.place, merged_spans(*role, Access::read), merged_spans(*role, Access::write)};
    return entry.place;
  }
  settings_ = std::get<AuthSettings>(record);
  return settings_place_;
}

const char* AuthTable::restore(const AuthRecord& record, RecordId id) {
  Place& place = enter(record);
  if (place.record != RecordId()) return "a user, a role or the settings of auth twice";
  const std::string bytes = encode_auth_record(record);
  place = {id, bytes.size(), digest_of(id, content_of(bytes))};
  digest_ += place.digest;
  size_bytes_ += place.size_bytes;
  return nullptr;
}

std::uint32_t AuthTable::checksum() const {
  std::uint32_t sum = base::crc32c(encode_auth_record(settings_));
  for (const auto& [name, entry] : users_) sum = base::crc32c(encode_auth_record(entry.user), sum);
  for (const auto& [name, entry] : roles_) sum = base::crc32c(encode_auth_record(entry.role), sum);
  return sum;
}

}  // namespace whitewater::kv
