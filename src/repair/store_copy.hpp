// StoreCopy is one attempt to build an intact store by copying another member's store, called the base. It reads the
// base's records in revision order. If some are damaged, it fetches them from other members' stores, provided that the
// result is provably the same (docs/decisions/0022). The class does no I/O: its owner sends the requests and supplies
// an empty backend.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "kv/snapshot.hpp"
#include "repair/surveys.hpp"
#include "repair/table_changes.hpp"

namespace whitewater::repair {

class StoreCopy {
 public:
  struct OpenBackend {};  // The owner must open an empty backend and pass it to on_backend().
  struct Pause {};        // The backend is busy, so the owner should call next() again shortly.
  struct AwaitSurveys {};
  struct Done {};
  struct Failed {
    std::string why;
    // True if retrying this StoreCopy is pointless until some member's data changes. False for a transient failure.
    bool is_lasting = false;
  };
  using Action = std::variant<Ask, OpenBackend, Pause, AwaitSurveys, Done, Failed>;

  // Prepares to copy the store of the member `base`. Records that `base` cannot read come from the members in `donors`.
  // If `base` is nullopt, an empty store is built, to which the caller can apply the whole log.
  StoreCopy(std::optional<NodeId> base, const std::vector<NodeId>& donors);

  [[nodiscard]] Action next(const Surveys& surveys);
  void on_answer(MaybeAnswer answer);
  void on_backend(std::unique_ptr<kv::Backend> backend);
  // Applies the next log entry, the one after end(), to the newly built store. Call it only after next() has returned
  // Done. Then keep calling next(), which returns Done again once the entry is durable.
  void apply(const core::Entry& entry);
  // Returns the finished store, which is durable and has the state at end(). Call it only after next() has returned
  // Done.
  [[nodiscard]] std::unique_ptr<kv::Store> take_store() { return std::move(store_); }
  [[nodiscard]] EntryId end() const { return {store_->applied_index(), term_}; }
  [[nodiscard]] std::uint64_t copied_bytes() const { return copied_bytes_; }

 private:
  struct Source {
    NodeId member;
    std::optional<View> view{};
    bool is_lost = false;
    kv::RecordId hole_upto{};
    bool has_given = false;
    // These two fields are used when this member's records are merged with those of a store at a different applied
    // index. `changes` summarizes the lease and user changes between the two indexes. `are_changes_sought` is true once
    // there has been an attempt to compute it.
    bool are_changes_sought = false;
    std::optional<TableChanges> changes{};
  };

  [[nodiscard]] Action open_view(Source& source);
  [[nodiscard]] Action copy(const Surveys& surveys);
  [[nodiscard]] Action finish(const Surveys& surveys);
  [[nodiscard]] Action keep_up();
  [[nodiscard]] bool may_continue_with(const Source& source) const;
  [[nodiscard]] kv::RecordId where_base_resumes() const;
  [[nodiscard]] kv::Revision clean_upto(const Source& source) const;
  [[nodiscard]] bool needs_changes(const Source& source) const;
  void seek_changes(const Surveys& surveys, Source& source);
  void on_piece(Source& source, kv::RecordPiece piece);
  [[nodiscard]] bool drop_erased_tables(Source& source, std::string& records);
  [[nodiscard]] bool is_proven(const kv::Store& store) const;

  // The members' stores to read from. The first is the one that is being copied, and the others supply the records that
  // it cannot read.
  std::vector<Source> sources_;
  Source* asked_ = nullptr;
  // The download of log entries that is in progress, if any. The entries lie between the applied indexes of
  // `sources_.front()` and `asked_`, and are needed to merge records from those two stores.
  std::optional<EntryFetch> changes_fetch_;
  std::size_t silences_ = 0;  // The number of consecutive requests that got no response or a temporary refusal.
  std::uint64_t opened_in_round_ = 0;
  kv::StoreMeta meta_;
  Term term_;
  std::unique_ptr<kv::SnapshotWriter> writer_;
  kv::RecordId position_;  // Every record up to this one has been passed to `writer_` or is in `waiting_`.
  std::string waiting_;
  std::uint64_t copied_bytes_ = 0;
  bool is_finishing_ = false;
  bool is_made_ = false;  // Whether the new store is complete and has been verified.
  std::unique_ptr<kv::Store> store_;
};

}  // namespace whitewater::repair
