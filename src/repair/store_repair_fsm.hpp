// StoreRepairFsm obtains an intact store for a member that has no usable one. It chooses where to copy the store from,
// tries the next option when one fails, and decides when the new store may replace the old one. It prefers an intact
// store, then a replay of the log from its beginning, and then a combination of the records of several damaged stores.
// RepairFsm owns this class, which does no I/O.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <variant>

#include "base/time.hpp"
#include "core/node.hpp"
#include "repair/policy.hpp"
#include "repair/store_copy.hpp"

namespace whitewater::repair {

struct StoreNeed {
  Index from;  // The store that replaces this member's store must have applied the log at least up to this index.
  EntryId committed;           // The entry up to which this member's log is known to be committed.
  bool has_old_store = false;  // Whether the damaged store still takes up disk space.
  std::uint64_t free_bytes = UINT64_MAX;
};

namespace action {

struct Wait {};  // Tells the caller to do nothing until it has polled the other members' status again.
using Pause = StoreCopy::Pause;
using OpenBackend = StoreCopy::OpenBackend;
// Tells the caller to abandon an unfinished copy of a store. It must destroy `copy`, and delete the folder that it
// created for that copy's backend.
struct DropCopy {
  std::unique_ptr<StoreCopy> copy;
};
// Tells the owner to delete the damaged store now, because the volume has no room for two stores.
struct DiscardStore {};
// Tells the caller to replace the replica's store with `store`, whose files are in the folder that the caller created
// for the OpenBackend action. If the replica rejects `store`, the caller discards it.
struct Install {
  core::SnapshotPoint point;
  std::unique_ptr<kv::Store> store;
};

}  // namespace action

using RepairAction = std::variant<Ask, action::Wait, action::Pause, action::OpenBackend, action::DropCopy,
                                  action::DiscardStore, action::Install, core::Fetched>;

class StoreRepairFsm {
 public:
  // Returns the next step towards an intact store. `need` states what the new store must contain. If it is nullopt, no
  // new store is needed, and any copying in progress is abandoned.
  [[nodiscard]] RepairAction next(base::Instant now, const Surveys& surveys, const std::optional<StoreNeed>& need);
  void on_answer(MaybeAnswer answer);
  void on_backend(std::unique_ptr<kv::Backend> backend) { attempt_->copy->on_backend(std::move(backend)); }
  void on_no_room(base::Instant now, const Surveys& surveys);

  [[nodiscard]] bool is_busy() const { return attempt_.has_value(); }
  [[nodiscard]] bool wants_proof_of(NodeId member) const;
  [[nodiscard]] const Standing& standing() const { return standing_; }
  [[nodiscard]] std::uint64_t copied_bytes() const { return attempt_ ? attempt_->copy->copied_bytes() : 0; }
  // Returns the expected size of the store that is being copied, or zero if no copy is in progress.
  [[nodiscard]] std::uint64_t store_bytes() const { return attempt_ ? attempt_->store_bytes : 0; }

 private:
  // A summary of the data that the members can supply for a repair. It lists each member's id, the state and last index
  // of its store, and the number of intact ranges in its log. A failed repair is retried early if this summary changes.
  using Offers = std::vector<std::tuple<NodeId, StoreState, Index, std::size_t>>;
  struct Failure {
    std::string why;
    // A summary of the members' data at the time of the failure. If the summary changes, the repair is retried at once
    // instead of at `until`. It is empty after a transient failure, which is always retried at `until`.
    Offers offers;
    base::Instant until;
  };
  struct Attempt {
    // The member whose store is copied to replace this member's store. It is zero if the replacement is built by
    // applying the whole log to an empty store.
    NodeId base;
    std::unique_ptr<StoreCopy> copy;
    std::uint64_t store_bytes = 0;
    bool needs_proof = false;
    // The round of status polling (Surveys::round) in which this attempt began. The member `base` must report in a
    // later round that it has verified its store. An earlier report could refer to an old verification.
    std::uint64_t round = 0;
    Proof proof = Proof::none;
    bool has_room = false;
    std::optional<base::Instant> busy_since{};
    std::optional<EntryFetch> log_check{};
    // The log index that the new store must reach before it is installed, so that this member's log can continue from
    // there. If the copied store ends earlier, the missing entries are fetched from other members and applied to it.
    Index apply_upto{};
    bool has_log_failed = false;
  };

  [[nodiscard]] bool begin(base::Instant now, const Surveys& surveys, const StoreNeed& need);
  [[nodiscard]] bool has_failed(base::Instant now, const Surveys& surveys, NodeId base) const;
  [[nodiscard]] RepairAction go_on(base::Instant now, const Surveys& surveys, const StoreNeed& need);
  [[nodiscard]] RepairAction finish(base::Instant now, const Surveys& surveys, const StoreNeed& need);
  [[nodiscard]] RepairAction fail(base::Instant now, const Surveys& surveys, StoreCopy::Failed failed);
  [[nodiscard]] RepairAction drop();

  std::optional<Attempt> attempt_;
  std::map<NodeId, Failure> failures_;  // The failed attempts, by the member whose store was being copied.
  Standing standing_ = asking_the_others();
};

}  // namespace whitewater::repair
