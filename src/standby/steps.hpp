// Builds log commands ("steps") of bounded size from the data that a standby copies: the records of keys, and the
// changes of leases, users and roles. The code does no I/O, and runs on any thread.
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

// The size limit for one command. Only a command that holds a single record may exceed it.
inline constexpr std::size_t step_bytes_max = 1UL << 20;

// Batches key records into kv::LoadRecords commands, and passes each command to `take`.
class RecordSteps {
 public:
  RecordSteps(kv::RecordId position, TakeCommand take) : step_{position}, take_(std::move(take)) {}

  void add(kv::LoadedRecord record);
  // Encodes the records that were added since the last flush as one Raft log command, and passes it to `take_`. Returns
  // the id of the last record so far. That id becomes kv::Store::position() once the commands are applied.
  kv::RecordId flush();
  // Ends the current revision. Call this after inserting a command with leases, users or roles between two batches of
  // key records. Such a command moves the store's position to the end of the revision, and the next batch must state
  // that position.
  void end_revision() { step_.after = {flush().main, kv::record_sub_lease}; }

 private:
  kv::LoadRecords step_;
  std::size_t size_bytes_ = 0;
  TakeCommand take_;
};

// Splits `changes` into as many commands as needed, and passes them to `take`. It produces no command if there are no
// changes.
void add_table_steps(const kv::MirrorTables& changes, const TakeCommand& take);
[[nodiscard]] Commands table_steps(const kv::MirrorTables& changes);

// Returns the auth settings, users and roles of `table` as backup::Tables. The leases and quotas are left empty.
[[nodiscard]] backup::Tables users_of(const kv::AuthTable& table);
[[nodiscard]] bool shows_same_users(const SourceUsers& source, const kv::AuthTable& own);
// Adds to `changes` the records that turn the users and roles of `own` into those of `source`. `token_key` becomes the
// secret for tokens if the source has auth enabled. Fails, and names the user or role, if one exceeds a size limit.
[[nodiscard]] Answer<void> add_user_changes(const backup::Tables& own, const backup::Tables& source,
                                            const std::string& token_key, kv::MirrorTables& changes);

}  // namespace whitewater::standby
