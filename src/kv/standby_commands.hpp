// A standby is a cluster that replicates another cluster, its source. StandbyCommands applies the Raft log commands in
// standby_steps.hpp. Most of them run in the standby and copy the source's data. One runs in the source and blocks or
// unblocks its writes, so that the standby can take over.
//
// The class also decides which ordinary commands a standby or a blocked source must refuse. The Store owns it. It does
// no I/O of its own.
#pragma once

#include "kv/backend.hpp"
#include "kv/standby_steps.hpp"
#include "kv/table_commands.hpp"

namespace whitewater::kv {

// The operations on the keys and their history that StandbyCommands needs from the Store.
class KeySpace {
 public:
  virtual ~KeySpace() = default;
  [[nodiscard]] virtual WriteTxn begin_write() = 0;
  virtual CommandResponse compact(Revision revision) = 0;
  // Compacts the store at `revision`, and immediately stops watches from reading earlier records. Use it when the
  // history before `revision` has gaps, as after copying another cluster's snapshot. A watch on that history would
  // silently miss events.
  virtual void skip_history_upto(Revision revision) = 0;
};

class StandbyCommands {
 public:
  // All arguments belong to the Store and must outlive this object.
  StandbyCommands(StoreIndexes& indexes, RecordOverlay& overlay, StoreMeta& state, TableCommands& tables,
                  KeySpace& keys)
      : indexes_(indexes), overlay_(overlay), state_(state), tables_(tables), keys_(keys) {}

  // Finds the id of the last record that this standby has copied from its source cluster, so that an interrupted copy
  // can resume there. It is called when the store opens.
  void find_last_loaded(Backend& backend);
  [[nodiscard]] Execution execute(const StandbyCommand& command);
  [[nodiscard]] std::optional<ErrorCode> refusal_while_frozen(const Command& command) const;
  // These two implement Store::is_blank() and Store::position(), and are documented there.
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
