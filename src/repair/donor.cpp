#include "repair/donor.hpp"

#include "kv/applied_digests.hpp"
#include "kv/damage.hpp"
#include "kv/digest.hpp"

namespace whitewater::repair {
namespace {

constexpr base::Duration view_idle_max = base::seconds(60);
// The most bytes that this member reads to hash one range of store records for a comparison with another member. Such
// ranges are normally small. They can be much larger here than on the other member if this store has not yet erased its
// compacted records.
constexpr std::size_t hashed_bytes_max = 256UL << 20;
constexpr std::size_t doubts_max = 256UL << 10;

bool is_range(kv::RecordId after, kv::RecordId upto) { return after.main >= 0 && after < upto && upto.main > 0; }

}  // namespace

void StoreRead::run() {
  try {
    if (is_hash_) return hash_range();
    piece_ = remains_->read(range_.after, range_.upto, bytes_max_);
    has_result_ = true;
  } catch (const kv::StoreDamage&) {
    has_result_ = false;
  }
}

// Hashes a range of store records for a comparison between members. The hash is a sum of per-record digests.
//
// Compacted records must not count, because members erase them at different times. This function skips compacted
// tombstones. Recognizing an obsolete put needs the key index, so Donor::finish() subtracts those digests later.
void StoreRead::hash_range() {
  const auto add = [this](kv::RecordId id, std::string_view bytes) {
    if (id.sub >= kv::record_sub_lease) return;
    const std::uint64_t hash = kv::digest_of(id, kv::content_of(bytes));
    if (id.main <= range_.compacted) {
      const auto record = kv::decode_record(bytes);
      if (record && record->tombstone) return;
      if (record && has_doubts_) doubts_.push_back({id, std::string(record->key), hash});
    }
    hash_.hash += hash;
  };
  hash_.upto = range_.after;
  while (hash_.read_bytes < bytes_max_ && doubts_.size() < doubts_max && hash_.upto < range_.upto) {
    const kv::RecordPiece piece = remains_->read(hash_.upto, range_.upto, std::min(bytes_max_, piece_bytes_max));
    if (!kv::for_each_record(piece.records, add)) return;
    hash_.read_bytes += piece.records.size();
    hash_.upto = piece.upto;
  }
  has_result_ = hash_.upto == range_.upto || may_end_early_;
}

Answer Donor::open_view(base::Instant now, NodeId asker, const Holdings& holdings) {
  views_.erase(asker);
  if (holdings.state != StoreState::whole && holdings.state != StoreState::holed) return Refusal::gone;
  if (holdings.is_disputed || views_.size() >= core::configuration_members_max) return Refusal::not_now;
  std::shared_ptr<const kv::Remains> remains = holdings.remains;
  if (!remains) remains = kv::remains_of(holdings.store->open_view());
  View view{.id = ++last_view_,
            .meta = remains->meta(),
            .term = {},
            .erased_upto = holdings.store != nullptr ? holdings.store->history_start() : remains->meta().compacted,
            .has_index = holdings.store != nullptr};
  views_.emplace(asker, OpenView{view.id, std::move(remains), now});
  return view;
}

Donor::Reply Donor::read(base::Instant now, NodeId asker, const RecordsQuestion& question, const Holdings& holdings) {
  const auto view = views_.find(asker);
  if (view == views_.end() || view->second.id != question.view || holdings.is_disputed) return Refusal::gone;
  if (!is_range(question.after, question.upto)) return Refusal::gone;
  view->second.used_at = now;
  StoreRead read;
  read.remains_ = view->second.remains;
  read.generation_ = generation_;
  read.range_ = {question.after, question.upto, question.compacted};
  read.bytes_max_ = piece_bytes_;
  read.has_doubts_ = holdings.store != nullptr && question.after.main <= question.compacted &&
                     read.remains_->meta().compaction_finished < question.compacted;
  return read;
}

Donor::Reply Donor::hash(const HashQuestion& question, const Holdings& holdings) const {
  if (holdings.state != StoreState::whole || holdings.store == nullptr) return Refusal::not_now;
  const kv::Store& store = *holdings.store;
  if (const auto* applied = std::get_if<AppliedSubject>(&question.subject)) {
    if (applied->after > applied->upto) return Refusal::gone;
    if (applied->upto > store.applied_index()) return Refusal::not_now;
    const auto digest = store.digests().between(applied->after, applied->upto);
    return digest ? Answer(Hash{*digest, {}, 0}) : Answer(Refusal::gone);
  }
  const auto& range = std::get<RangeSubject>(question.subject);
  if (!is_range(range.after, range.upto)) return Refusal::gone;
  const bool is_compacted = range.after.main <= std::max(range.compacted, store.compact_revision());
  if (is_compacted && range.compacted != store.compact_revision()) return Refusal::not_now;
  StoreRead read;
  read.remains_ = kv::remains_of(store.open_brief_view());
  const kv::StoreMeta meta = read.remains_->meta();
  if (meta.current < range.upto.main) return Refusal::not_now;
  read.generation_ = generation_;
  read.range_ = range;
  read.is_hash_ = true;
  read.has_doubts_ = is_compacted && meta.compaction_finished < range.compacted;
  read.may_end_early_ = question.bytes_max != 0;
  read.bytes_max_ =
      read.may_end_early_ ? std::min<std::size_t>(question.bytes_max, hashed_bytes_max) : hashed_bytes_max;
  return read;
}

Answer Donor::finish(StoreRead read, const Holdings& holdings) const {
  if (read.generation_ != generation_ || !read.has_result_) return read.is_hash_ ? Refusal::not_now : Refusal::gone;
  if (!read.has_doubts_) return read.is_hash_ ? Answer(read.hash_) : Answer(std::move(read.piece_));
  const kv::Store& store = *holdings.store;
  const kv::Revision compacted = read.range_.compacted;
  // The code below uses the key index to filter out the puts that were obsolete at revision `compacted`. If the store
  // has since compacted beyond that revision, the index lacks the necessary history, so refuse the request.
  if (store.history_start() > compacted) return Refusal::not_now;
  if (read.is_hash_) {
    for (const StoreRead::Doubt& doubt : read.doubts_) {
      if (store.is_obsolete_put(doubt.id, doubt.key, compacted)) read.hash_.hash -= doubt.hash;
    }
    return read.hash_;
  }
  std::string kept;
  const bool is_well_formed = kv::for_each_record(read.piece_.records, [&](kv::RecordId id, std::string_view bytes) {
    const auto record = id.main <= compacted && id.sub < kv::record_sub_lease
                            ? kv::decode_record(bytes)
                            : base::Result<kv::RecordView>(base::Errc::not_needed);
    if (!record || record->tombstone || !store.is_obsolete_put(id, record->key, compacted)) {
      kv::append_record(kept, id, bytes);
    }
  });
  if (!is_well_formed) return Refusal::gone;
  read.piece_.records = std::move(kept);
  return std::move(read.piece_);
}

void Donor::close_unused_views(base::Instant now) {
  std::erase_if(views_, [&](const auto& item) { return now - item.second.used_at > view_idle_max; });
}

void Donor::forget_store() {
  views_.clear();
  ++generation_;
}

}  // namespace whitewater::repair
