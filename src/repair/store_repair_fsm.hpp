// StoreRepairFsm: gets a whole store for a member that has none it can use. It chooses where the store comes from, tries the
// next source when one fails, and says when the new store may take the old one's place. A whole store is preferred, then
// the log from its beginning, then the records of several damaged stores. Pure; owned by RepairFsm.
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
  Index from;                  // the store must include this entry
  EntryId committed;           // the own log is known to be committed up to here
  bool has_old_store = false;  // which takes space
  std::uint64_t free_bytes = UINT64_MAX;
};

namespace action {

struct Wait {};  // for the next round of surveys
using Pause = StoreCopy::Pause;
using OpenBackend = StoreCopy::OpenBackend;
// Close it, and delete the folder of the last OpenBackend.
struct DropCopy {
  std::unique_ptr<StoreCopy> copy;
};
// Delete the damaged store now, because the volume has no room for two.
struct DiscardStore {};
// In the folder of the last OpenBackend. If the replica cannot use it any more, it is dropped.
struct Install {
  core::SnapshotPoint point;
  std::unique_ptr<kv::Store> store;
};

}  // namespace action

using RepairAction = std::variant<Ask, action::Wait, action::Pause, action::OpenBackend, action::DropCopy,
                                  action::DiscardStore, action::Install, core::Fetched>;

class StoreRepairFsm {
 public:
  // Without a need, a copy that is under way is dropped.
  [[nodiscard]] RepairAction next(base::Instant now, const Surveys& surveys, const std::optional<StoreNeed>& need);
  void on_answer(MaybeAnswer answer);
  void on_backend(std::unique_ptr<kv::Backend> backend) { attempt_->copy->on_backend(std::move(backend)); }
  void on_no_room(base::Instant now, const Surveys& surveys);

  [[nodiscard]] bool is_busy() const { return attempt_.has_value(); }
  [[nodiscard]] bool wants_proof_of(NodeId member) const;
  [[nodiscard]] const Standing& standing() const { return standing_; }
  [[nodiscard]] std::uint64_t copied_bytes() const { return attempt_ ? attempt_->copy->copied_bytes() : 0; }
  // Zero while no copy is under way.
  [[nodiscard]] std::uint64_t store_bytes() const { return attempt_ ? attempt_->store_bytes : 0; }

 private:
  // What each member offers; a failure lasts until that changes.
  using Offers = std::vector<std::tuple<NodeId, StoreState, Index, std::size_t>>;
  struct Failure {
    std::string why;
    Offers offers;  // empty: any
    base::Instant until;
  };
  struct Attempt {
    NodeId base;  // zero: the empty store
    std::unique_ptr<StoreCopy> copy;
    std::uint64_t store_bytes = 0;
    bool needs_proof = false;
    std::uint64_t round = 0;  // of the surveys that it began with; a proof in these may be of an earlier run
    Proof proof = Proof::none;
    bool has_room = false;
    std::optional<base::Instant> busy_since{};
    std::optional<EntryFetch> log_check{};
    Index apply_upto{};  // the entries of that check that the own log does not hold
    bool has_log_failed = false;
  };

  [[nodiscard]] bool begin(base::Instant now, const Surveys& surveys, const StoreNeed& need);
  [[nodiscard]] bool has_failed(base::Instant now, const Surveys& surveys, NodeId base) const;
  [[nodiscard]] RepairAction go_on(base::Instant now, const Surveys& surveys, const StoreNeed& need);
  [[nodiscard]] RepairAction finish(base::Instant now, const Surveys& surveys, const StoreNeed& need);
  [[nodiscard]] RepairAction fail(base::Instant now, const Surveys& surveys, StoreCopy::Failed failed);
  [[nodiscard]] RepairAction drop();

  std::optional<Attempt> attempt_;
  std::map<NodeId, Failure> failures_;  // by the base
  Standing standing_ = asking_the_others();
};

}  // namespace whitewater::repair
