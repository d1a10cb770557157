// StandbyCommands: applies the steps of a standby and the fence at its source (standby_steps.hpp), and says which other
// commands those two refuse. Owned by the Store. Pure.
#pragma once

#include "kv/backend.hpp"
#include "kv/standby_steps.hpp"
#include "kv/table_commands.hpp"

namespace whitewater::kv {

// What the steps need of the keys and their history.
class KeySpace {
 public:
  virtual ~KeySpace() = default;
  [[nodiscard]] virtual WriteTxn begin_write() = 0;
  virtual CommandResponse compact(Revision revision) = 0;
  // A compaction after which watches cannot read the earlier records any more: they are an incomplete history.
  virtual void skip_history_upto(Revision revision) = 0;
};

class StandbyCommands {
 public:
  // All are the Store's, and outlive it.
  StandbyCommands(StoreIndexes& indexes, RecordOverlay& overlay, StoreMeta& state, TableCommands& tables,
                  KeySpace& keys)
      : indexes_(indexes), overlay_(overlay), state_(state), tables_(tables), keys_(keys) {}

  // When the store opens: finds the position() of an interrupted load.
  void find_last_loaded(Backend& backend);
  [[nodiscard]] Execution execute(const StandbyCommand& command);
  [[nodiscard]] std::optional<ErrorCode> refusal_while_frozen(const Command& command) const;
  // See Store.
  [[nodiscard]] bool is_blank() const;
  [[nodiscard]] RecordId position() const;

 private:
  [[nodiscard]] const StandbyState& standby() const { return indexes_.standby->state; }
  Execution take_step(MirrorRevision&& step);
  CommandResponse take_step(const MirrorTables& step);
  CommandResponse take_step(const MirrorCompaction& step);
  CommandResponse take_step(const BeginLoad& step);
  CommandResponse take_step(const LoadRecords& step);
  CommandResponse take_step(const EndLoad& step);
  CommandResponse take_step(const ChangePhase& step);
  CommandResponse take_step(const AllowForwarding& step);
  CommandResponse take_step(const ChangeFence& step);
  void write_standby(StandbyState state);

  StoreIndexes& indexes_;
  RecordOverlay& overlay_;
  StoreMeta& state_;
  TableCommands& tables_;
  KeySpace& keys_;
  RecordId last_loaded_;
};

}  // namespace whitewater::kv
