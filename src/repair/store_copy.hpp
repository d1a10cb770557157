// StoreCopy: one attempt to make a whole store of what the members offer. It takes the state of one store, the base, and
// reads its records in the order of history. What the base cannot read comes from the other stores, where that provably
// gives the same state (docs/decisions/0022). Pure; its owner asks the members and supplies an empty backend.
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
  struct OpenBackend {};  // answer with on_backend()
  struct Pause {};        // the backend is busy: call next() again in a moment
  struct AwaitSurveys {};
  struct Done {};
  struct Failed {
    std::string why;
    bool is_lasting = false;  // the same stores would fail again
  };
  using Action = std::variant<Ask, OpenBackend, Pause, AwaitSurveys, Done, Failed>;

  // `donors` fill the holes of `base`. Without a base the copy is the empty store from before the first entry.
  StoreCopy(std::optional<NodeId> base, const std::vector<NodeId>& donors);

  [[nodiscard]] Action next(const Surveys& surveys);
  void on_answer(MaybeAnswer answer);
  void on_backend(std::unique_ptr<kv::Backend> backend);
  // After Done: the entry behind end(). Done comes again once it is durable.
  void apply(const core::Entry& entry);
  // After Done: durable, and of the state at end().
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
    // Of the entries between its state and the base's.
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

  std::vector<Source> sources_;  // the base is the first
  Source* asked_ = nullptr;
  std::optional<EntryFetch> changes_fetch_;  // for asked_
  std::size_t silences_ = 0;                 // questions in a row without an answer
  std::uint64_t opened_in_round_ = 0;
  kv::StoreMeta meta_;
  Term term_;
  std::unique_ptr<kv::SnapshotWriter> writer_;
  kv::RecordId position_;  // every record up to here is in the writer, or in `waiting_`
  std::string waiting_;
  std::uint64_t copied_bytes_ = 0;
  bool is_finishing_ = false;
  bool is_made_ = false;  // and proven
  std::unique_ptr<kv::Store> store_;
};

}  // namespace whitewater::repair
