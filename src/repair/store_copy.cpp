#include "repair/store_copy.hpp"

#include <algorithm>

#include "base/assert.hpp"

namespace whitewater::repair {
namespace {

constexpr std::size_t silences_max = 5;

// Returns the highest record id that a store with this metadata can have assigned.
kv::RecordId last_name_of(const kv::StoreMeta& meta) {
  return {meta.current, kv::record_sub_lease + meta.lease_changes - 1};
}

kv::RecordId end_of(kv::Revision revision) { return {revision, kv::record_sub_meta}; }

}  // namespace

StoreCopy::StoreCopy(std::optional<NodeId> base, const std::vector<NodeId>& donors) {
  if (!base) {
    position_ = kv::end_of_records;
    return;
  }
  sources_.push_back({*base});
  for (const NodeId donor : donors) sources_.push_back({donor});
}

StoreCopy::Action StoreCopy::next(const Surveys& surveys) {
  if (is_made_) return keep_up();
  if (!sources_.empty() && sources_.front().is_lost) {
    return Failed{surveys.name_of(sources_.front().member) + " has stopped giving its store"};
  }
  if (!sources_.empty() && !sources_.front().view) {
    opened_in_round_ = surveys.round;
    return open_view(sources_.front());
  }
  if (store_) return finish(surveys);
  if (!writer_) return OpenBackend{};
  if (!waiting_.empty()) {
    const auto added = writer_->add_records(waiting_);
    if (!added && added.error() == base::Errc::too_many_requests) return Pause{};
    if (!added) return Failed{"the records that were offered make no store: " + added.error().message(), true};
    copied_bytes_ += std::exchange(waiting_, {}).size();
  }
  return position_ < last_name_of(meta_) ? copy(surveys) : finish(surveys);
}

StoreCopy::Action StoreCopy::open_view(Source& source) {
  asked_ = &source;
  return Ask{source.member, ViewQuestion{}};
}

void StoreCopy::on_backend(std::unique_ptr<kv::Backend> backend) {
  WW_ASSERT(!writer_);
  // The new store may combine records from several members, and some of them may not have finished compacting. Mark the
  // last compaction as unfinished, so that the new store runs it again.
  if (sources_.size() > 1) meta_.compaction_finished = -1;
  writer_ = std::make_unique<kv::SnapshotWriter>(std::move(backend), kv::SnapshotHeader{meta_});
}

// Returns the revision up to which the records from `source` arrive fully compacted, that is, without obsolete puts.
kv::Revision StoreCopy::clean_upto(const Source& source) const {
  const View& view = *source.view;
  if (!view.has_index) return view.meta.compaction_finished;
  return std::max(view.meta.compaction_finished, std::min(meta_.compacted, view.meta.current));
}

// Returns whether `source` may supply the records after `position_` for the new store. If `source` has already
// compacted that range, two conditions apply:
// - It must not have compacted further than the new store, or needed records would be missing.
// - No other member may have supplied records that are less compacted. The new store could otherwise get a key's old
//   put without its later tombstone, and the deleted key would reappear.
bool StoreCopy::may_continue_with(const Source& source) const {
  if (source.is_lost || source.hole_upto > position_) return false;
  if (!source.view) return true;
  if (last_name_of(source.view->meta) <= position_) return false;
  const kv::Revision erased_upto = source.view->erased_upto;
  if (position_ >= end_of(erased_upto)) return true;
  return erased_upto <= meta_.compacted && std::ranges::all_of(sources_, [&](const Source& other) {
           return &other == &source || !other.has_given || erased_upto <= clean_upto(other);
         });
}

kv::RecordId StoreCopy::where_base_resumes() const {
  const Source& base = sources_.front();
  return base.hole_upto > position_ ? base.hole_upto : end_of(base.view->erased_upto);
}

bool StoreCopy::needs_changes(const Source& source) const {
  return source.view->meta.applied != meta_.applied && meta_.level >= kv::level_leases;
}

void StoreCopy::seek_changes(const Surveys& surveys, Source& source) {
  source.are_changes_sought = true;
  const auto [earlier, later] = std::minmax(source.view->meta.applied, meta_.applied);
  const Term told = later == meta_.applied ? term_ : source.view->term;
  const auto term = told.is_zero() ? surveys.committed_term(later) : told;
  if (!term) return;
  auto plan = surveys.plan(earlier, {later, *term});
  if (!plan) return;
  source.changes.emplace();
  changes_fetch_.emplace(std::move(*plan));
}

StoreCopy::Action StoreCopy::copy(const Surveys& surveys) {
  if (changes_fetch_) return changes_fetch_->next();
  for (Source& source : sources_) {
    if (!may_continue_with(source)) continue;
    if (!source.view) return open_view(source);
    asked_ = &source;
    if (needs_changes(source) && !source.are_changes_sought) seek_changes(surveys, source);
    if (changes_fetch_) return changes_fetch_->next();
    if (needs_changes(source) && !source.changes && source.view->meta.applied > meta_.applied) continue;
    kv::RecordId upto = std::min(last_name_of(meta_), last_name_of(source.view->meta));
    if (&source != &sources_.front()) upto = std::min(upto, where_base_resumes());
    const bool is_combined = sources_.size() > 1;
    return Ask{source.member, RecordsQuestion{source.view->id, position_, upto, is_combined ? meta_.compacted : -1}};
  }
  const kv::Revision last = std::min(where_base_resumes().main, meta_.current);
  const bool has_lost_a_source = std::ranges::any_of(sources_, &Source::is_lost);
  return Failed{"no member that answers can make up for the records of the revisions " +
                    std::to_string(std::max<kv::Revision>(position_.main, 1)) + " to " + std::to_string(last),
                !has_lost_a_source};
}

void StoreCopy::on_answer(MaybeAnswer answer) {
  WW_ASSERT(asked_ != nullptr);
  Source& source = *asked_;
  if (!answer || answer == Answer(Refusal::not_now)) {
    if (++silences_ < silences_max) return;
  }
  silences_ = 0;
  if (changes_fetch_) {
    const std::vector<core::Entry> entries = changes_fetch_->on_answer(std::move(answer));
    for (const core::Entry& entry : entries) source.changes->add(entry);
    source.is_lost = entries.empty();
    if (source.is_lost || changes_fetch_->is_done()) changes_fetch_.reset();
  } else if (View* view = source.view ? nullptr : answer_as<View>(answer)) {
    source.view = std::move(*view);
    if (&source != &sources_.front()) return;
    meta_ = source.view->meta;
    term_ = source.view->term;
  } else if (kv::RecordPiece* piece = source.view ? answer_as<kv::RecordPiece>(answer) : nullptr) {
    on_piece(source, std::move(*piece));
  } else {
    source.is_lost = true;
  }
}

void StoreCopy::on_piece(Source& source, kv::RecordPiece piece) {
  WW_ASSERT(waiting_.empty());
  const bool gets_further = piece.upto > position_;
  if (!gets_further && piece.hole_upto <= position_) {
    source.is_lost = true;
    return;
  }
  if (needs_changes(source) && source.view->meta.applied < meta_.applied &&
      !drop_erased_tables(source, piece.records)) {
    source.hole_upto = piece.upto;
    return;
  }
  source.hole_upto = piece.hole_upto;
  if (!gets_further) return;
  source.has_given = true;
  position_ = piece.upto;
  waiting_ = std::move(piece.records);
}

// Filters `records`, which come from a store that lags behind the one being built. It removes the lease and user
// records that later log entries have erased. Returns false if that cannot be determined for some record.
bool StoreCopy::drop_erased_tables(Source& source, std::string& records) {
  std::string kept;
  bool is_known = true;
  const bool is_well_formed = kv::for_each_record(records, [&](kv::RecordId id, std::string_view bytes) {
    auto fate = TableChanges::Fate::kept;
    if (id.sub >= kv::record_sub_lease)
      fate = source.changes ? source.changes->fate_of(bytes) : TableChanges::Fate::unknown;
    if (fate == TableChanges::Fate::kept) kv::append_record(kept, id, bytes);
    is_known &= fate != TableChanges::Fate::unknown;
  });
  records = std::move(kept);
  return is_well_formed && is_known;
}

bool StoreCopy::is_proven(const kv::Store& store) const {
  return std::ranges::all_of(sources_, [&](const Source& source) {
    if (!source.has_given || !source.changes) return true;
    return source.view->meta.applied < meta_.applied ? source.changes->fits_later(store)
                                                     : source.changes->fits_earlier(store);
  });
}

StoreCopy::Action StoreCopy::finish(const Surveys& surveys) {
  if (!is_finishing_) {
    const auto begun = writer_->begin_finish();
    if (!begun && begun.error() == base::Errc::too_many_requests) return Pause{};
    if (!begun) return Failed{"the keys and leases that the members can read do not fit together", true};
    is_finishing_ = true;
  }
  if (!store_) {
    if (!writer_->is_durable()) return Pause{};
    store_ = writer_->take_store();
  }
  if (!is_proven(*store_)) {
    return Failed{"leases or users have changed between the damaged stores, so their records cannot be combined", true};
  }
  is_made_ = !term_.is_zero() || meta_.applied.is_zero();
  if (is_made_) return Done{};
  // The new store needs the term of its last applied entry, but the member that supplied the data has lost its log.
  // Look the term up in the other members' status reports. Wait for fresh reports first, because older ones may predate
  // that entry.
  if (surveys.round < opened_in_round_ + 2) return AwaitSurveys{};
  term_ = surveys.committed_term(meta_.applied).value_or(Term(0));
  is_made_ = !term_.is_zero();
  if (is_made_) return Done{};
  return Failed{"no majority shows entry " + std::to_string(meta_.applied.value) + ", at which the store of " +
                    surveys.name_of(sources_.front().member) + " ends",
                true};
}

void StoreCopy::apply(const core::Entry& entry) {
  WW_ASSERT(is_made_ && entry.index == store_->applied_index().next());
  term_ = entry.term;
  if (entry.type == core::EntryType::configuration) return store_->set_configuration(entry.index, entry.payload.view());
  if (!core::is_command(entry.type)) return store_->advance(entry.index);
  (void)store_->apply(entry.index, entry.payload.view());
}

StoreCopy::Action StoreCopy::keep_up() {
  const Index applied = store_->applied_index();
  if (store_->durable_applied_index() == applied) return Done{};
  store_->persist_upto(applied);
  store_->flush_async();
  return Pause{};
}

}  // namespace whitewater::repair
