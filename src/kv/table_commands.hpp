// TableCommands applies the commands for leases, users and quotas. Unlike keys, these have no history, so each change
// replaces the previous record. The Store owns this class and checks permissions before calling it. The class does no
// I/O.
#pragma once

#include <functional>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "kv/prefix_use.hpp"
#include "kv/store_indexes.hpp"
#include "kv/table_journal.hpp"
#include "kv/work_budget.hpp"

namespace whitewater::kv {

class RecordOverlay;
class WriteTxn;

// A command that may take long, and so runs in several slices. The Store calls it with a new budget until it returns a
// response, and then commits the WriteTxn.
using SlicedCommand = std::function<std::optional<CommandResponse>(WriteTxn&, WorkBudget&)>;
using Execution = std::variant<CommandResponse, SlicedCommand>;

// Describes what a command did to a lease. The lessor uses it to track when the lease expires.
struct LeaseChange {
  // The grant of a lease is also reported as `renewed`.
  enum class Kind : std::uint8_t { renewed, marked, checkpointed, ended };
  LeaseId id = 0;
  Kind kind = Kind::renewed;
  bool is_grant = false;
  bool is_expiry = false;
};

class TableCommands {
 public:
  // All arguments belong to the Store and must outlive this object.
  TableCommands(StoreIndexes& indexes, RecordOverlay& overlay, StoreMeta& state)
      : indexes_(indexes), overlay_(overlay), state_(state), journal_(state.applied) {}

  [[nodiscard]] Execution execute(const Command& command);
  // A standby calls these two functions to set or remove a lease, auth or quota record copied from its source (see
  // MirrorTables).
  void set_mirrored(const std::string& record);
  void remove_mirrored(const std::string& record);
  // Erases the record `old` unless its id is zero, and adds `bytes` as a new record unless it is empty. Returns the new
  // record's id, or zero if none was added. See AuthTable::Replace.
  RecordId replace_record(RecordId old, std::string bytes);

  [[nodiscard]] const TableJournal& journal() const { return journal_; }
  [[nodiscard]] std::size_t lease_change_count() const { return lease_changes_.size(); }
  [[nodiscard]] std::vector<LeaseChange> take_lease_changes() { return std::exchange(lease_changes_, {}); }

 private:
  CommandResponse execute_grant(const GrantLease& request);
  Execution execute_revoke(const RevokeLease& request);
  LeaseResponse execute_renew(const RenewLeases& request);
  void execute_mark(const MarkLeases& request);
  void execute_checkpoint(const CheckpointLeases& request);
  CommandResponse execute_auth(const ChangeAuth& change);
  Execution execute_quota(const ChangeQuota& change);
  void write_lease(const Lease& lease);
  void grant_lease(const Lease& lease);
  void remove_lease(LeaseId id, bool is_expiry = false);
  void write_quota(const Quota& quota, KeyUsage used);
  RecordId replace_auth_record(RecordId old, std::string bytes);
  void note_in_journal(std::string_view record, bool is_removal = false);

  StoreIndexes& indexes_;
  RecordOverlay& overlay_;
  StoreMeta& state_;
  TableJournal journal_;
  std::vector<LeaseChange> lease_changes_;
};

}  // namespace whitewater::kv
