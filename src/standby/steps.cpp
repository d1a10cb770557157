#include "standby/steps.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/utf8.hpp"

namespace whitewater::standby {
namespace {

// The maximum number of lease, user and role records in one command. The store applies them all without yielding.
constexpr std::size_t table_records_max = 2048;

// Encodes a user for comparison with its copy in another cluster. `password_revision` is left out, because a standby
// cluster sets that field itself when it copies a user.
std::string comparable(kv::User user) {
  user.password_revision = 0;
  return kv::encode_auth_record(user);
}
std::string comparable(const kv::Role& role) { return kv::encode_auth_record(role); }

}  // namespace

void RecordSteps::add(kv::LoadedRecord record) {
  const std::size_t more_bytes = kv::step_bytes(record.change);
  if (size_bytes_ + more_bytes > step_bytes_max || step_.records.size() == kv::load_records_max) flush();
  size_bytes_ += more_bytes;
  step_.records.push_back(std::move(record));
}

kv::RecordId RecordSteps::flush() {
  if (step_.records.empty()) return step_.after;
  const kv::RecordId last = step_.records.back().id();
  size_bytes_ = 0;
  take_(kv::encode_step(std::exchange(step_, {last})));
  return last;
}

void add_table_steps(const kv::MirrorTables& changes, const TakeCommand& take) {
  kv::MirrorTables step{changes.cause};
  std::size_t size_bytes = 0;
  const auto flush = [&] {
    if (std::exchange(size_bytes, 0) != 0) take(kv::encode_step(std::exchange(step, {changes.cause})));
  };
  for (const auto list : {&kv::MirrorTables::set, &kv::MirrorTables::removed}) {
    for (const std::string& record : changes.*list) {
      const bool is_full = step.set.size() + step.removed.size() == table_records_max;
      if (is_full || size_bytes + record.size() > step_bytes_max) flush();
      size_bytes += record.size();
      (step.*list).push_back(record);
    }
  }
  flush();
}

Commands table_steps(const kv::MirrorTables& changes) {
  Commands commands;
  add_table_steps(changes, [&](std::string command) { commands.push_back(std::move(command)); });
  return commands;
}

backup::Tables users_of(const kv::AuthTable& table) {
  backup::Tables tables;
  tables.auth = {table.is_enabled(), table.settings().revision, {}};
  for (const auto& [name, entry] : table.users()) tables.users.emplace(name, entry.user);
  for (const auto& [name, entry] : table.roles()) tables.roles.emplace(name, entry.role);
  return tables;
}

bool shows_same_users(const SourceUsers& source, const kv::AuthTable& own) {
  if (source.is_enabled != own.is_enabled()) return false;
  if (source.revision) return std::max<std::uint64_t>(*source.revision, 1) == own.settings().revision;
  const auto is_same_user = [](const auto& theirs, const auto& ours) {
    return theirs.first == ours.first && theirs.second == ours.second.user.roles;
  };
  const auto is_same_role = [](const auto& theirs, const auto& ours) {
    return theirs.first == ours.first && std::ranges::is_permutation(theirs.second, ours.second.role.permissions);
  };
  return std::ranges::equal(source.roles_of_users, own.users(), is_same_user) &&
         std::ranges::equal(source.permissions_of_roles, own.roles(), is_same_role);
}

// The auth settings are added to `changes` before the roles and users, because the changes may be split over several
// log entries. If the settings came last, the standby would run without auth while it applies the earlier entries.
Answer<void> add_user_changes(const backup::Tables& own, const backup::Tables& source, const std::string& token_key,
                              kv::MirrorTables& changes) {
  if (own.auth.is_enabled != source.auth.is_enabled || own.auth.revision != source.auth.revision) {
    changes.set.push_back(kv::encode_auth_record(
        kv::AuthSettings{source.auth.is_enabled, source.auth.revision, source.auth.is_enabled ? token_key : ""}));
  }
  Answer<void> answer;
  const auto compare = [&](const auto& ours, auto theirs) {
    for (auto& [name, row] : theirs) {
      const auto found = ours.find(name);
      if (found != ours.end() && comparable(found->second) == comparable(row)) continue;
      if constexpr (requires { row.password_revision; }) row.password_revision = source.auth.revision;
      const std::string& record = changes.set.emplace_back(kv::encode_auth_record(row));
      if (record.size() <= kv::auth_record_bytes_max && kv::decode_auth_record(record)) continue;
      answer = Failure{Failure::Kind::local,
                       fmt::format("the source's user or role \"{}\" is over a limit: {} bytes for a name, and 1 MiB "
                                   "for all of one. Remove or shorten it there",
                                   base::key_text(name.substr(0, kv::auth_name_bytes_max)), kv::auth_name_bytes_max)};
    }
    for (const auto& [name, row] : ours) {
      if (!theirs.contains(name)) changes.removed.push_back(kv::encode_auth_record(std::decay_t<decltype(row)>{name}));
    }
  };
  compare(own.roles, source.roles);
  compare(own.users, source.users);
  return answer;
}

}  // namespace whitewater::standby
