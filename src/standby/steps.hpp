// Makes commands of bounded size from what a standby has to copy: records of keys, and what differs in its leases, users and
// roles. Pure; any thread.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "backup/history.hpp"
#include "kv/auth_table.hpp"
#include "kv/standby_steps.hpp"
#include "standby/source_facts.hpp"

namespace whitewater::standby {

using Commands = std::vector<std::string>;
using TakeCommand = std::function<void(std::string)>;

// A step is larger only if it holds a single record.
inline constexpr std::size_t step_bytes_max = 1UL << 20;

// Hands records on as kv::LoadRecords.
class RecordSteps {
 public:
  RecordSteps(kv::RecordId position, TakeCommand take) : step_{position}, take_(std::move(take)) {}

  void add(kv::LoadedRecord record);
  // Returns the store's position after all of them.
  kv::RecordId flush();
  // After a step that has written a record of the tables.
  void end_revision() { step_.after = {flush().main, kv::record_sub_lease}; }

 private:
  kv::LoadRecords step_;
  std::size_t size_bytes_ = 0;
  TakeCommand take_;
};

// As many steps as it takes; none for no change.
void add_table_steps(const kv::MirrorTables& changes, const TakeCommand& take);
[[nodiscard]] Commands table_steps(const kv::MirrorTables& changes);

// Without the leases and the quotas.
[[nodiscard]] backup::Tables users_of(const kv::AuthTable& table);
[[nodiscard]] bool shows_same_users(const SourceUsers& source, const kv::AuthTable& own);
// Adds what turns the users and roles of `own` into those of `source`. `token_key` is used if that enables auth. A failure names
// a user or role that is over a limit.
[[nodiscard]] Answer<void> add_user_changes(const backup::Tables& own, const backup::Tables& source,
                                            const std::string& token_key, kv::MirrorTables& changes);

}  // namespace whitewater::standby
