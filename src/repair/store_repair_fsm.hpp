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
  Index from;                  // The new store must include this entry.
  EntryId committed;           // The entry up to which this member's log is known to be committed.
  bool has_old_store = false;  // Whether the damaged store still takes up disk space.
  std::uint64_t free_bytes = UINT64_MAX;
};

namespace action {

struct Wait {};  // Tells the owner to wait for the next round of status polling.
using Pause = StoreCopy::Pause;
using OpenBackend = StoreCopy::OpenBackend;
// Tells the owner to destroy `copy`, and to delete the folder that it created for the last OpenBackend.
struct DropCopy {
  std::unique_ptr<StoreCopy> copy;
};
// Tells the owner to delete the damaged store now, because the volume has no room for two stores.
struct DiscardStore {};
// Tells the owner to install the new store, which is in the folder of the last OpenBackend. If the replica can no
// longer use the store, the owner drops it.
struct Install {
  core::SnapshotPoint point;
  std::unique_ptr<kv::Store> store;
};

}  // namespace action

using RepairAction = std::variant<Ask, action::Wait, action::Pause, action::OpenBackend, action::DropCopy,
                                  action::DiscardStore, action::Install, core::Fetched>;

class StoreRepairFsm {
 public:
  // Returns the next action. If `need` is nullopt, a copy that is in progress is dropped.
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
  // A summary of the store and the log that each member offers. A copy that has failed permanently is retried early if
  // this changes.
  using Offers = std::vector<std::tuple<NodeId, StoreState, Index, std::size_t>>;
  struct Failure {
    std::string why;
    // What the members offered when the copy failed. If it is empty, the failure holds until `until`, whatever they
    // offer.
    Offers offers;
    base::Instant until;
  };
  struct Attempt {
    NodeId base;  // The member whose store is copied, or zero if the copy starts from the empty store.
    std::unique_ptr<StoreCopy> copy;
    std::uint64_t store_bytes = 0;
    bool needs_proof = false;
    // The polling round in which the attempt began. A Proof that was reported in that round is ignored, because it may
    // be left over from an earlier run.
    std::uint64_t round = 0;
    Proof proof = Proof::none;
    bool has_room = false;
    std::optional<base::Instant> busy_since{};
    std::optional<EntryFetch> log_check{};
    // The entries that `log_check` fetches are applied to the copy up to this index, because this member's log does not
    // hold them.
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
