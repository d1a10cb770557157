#include "watch/hub.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "kv/damage.hpp"

namespace whitewater::watch {
namespace {

// The number of batch reads after which a single revision counts as too large to hold in memory, and is handled by a
// LongRevision instead. The value is high enough for the largest transaction.
constexpr int pieces_per_revision_max = 16;
// While memory is short, Hub::read() returns at most this many key changes to a watch stream. A larger revision has to
// wait.
constexpr std::size_t few_changes = 128;
constexpr std::size_t recent_bytes_per_previous_byte = 32;

}  // namespace

Hub::Hub(HubOptions options)
    : options_(options),
      pool_(options.recent_bytes_max / recent_bytes_per_previous_byte, options.lent_bytes),
      followers_(options.seed) {}

Hub::~Hub() {
  forget_all(revision_);
  WW_ASSERT(counts_.clients == 0);
  WW_ASSERT(counts_.watches == 0);
  WW_ASSERT(counts_.behind == 0);
}

void Hub::forget_oldest() {
  recent_.front()->count_in(&pool_.lent_bytes());
  recent_.pop_front();
}

void Hub::forget_all(kv::Revision upto) {
  WW_ASSERT(upto >= revision_);
  while (!recent_.empty()) forget_oldest();
  WW_ASSERT(recent_bytes_ == 0);
  pool_.forget_previous();
  revision_ = upto;
  recent_start_ = upto + 1;
}

void Hub::forget_store() {
  told_ = revision_ = newest_long_ = 0;
  forget_all(0);
  long_revisions_.clear();
  pool_.forget_events();
  has_store_ = false;
}

void Hub::catch_up(const kv::Store& store) {
  if (!std::exchange(has_store_, true)) forget_all(store.current_revision());
  if (followers_.count() == 0 && store.current_revision() != revision_) forget_all(store.current_revision());
}

void Hub::advance(const kv::Store& store) {
  if (!has_news()) return;
  std::optional<Piece> piece;
  try {
    piece = read_store(store, revision_ + 1, told_);
  } catch (const kv::StoreDamage&) {
    // Do not let StoreDamage propagate, because the replica calls this function while it applies log entries. The error
    // is not lost: the watch streams are told below to read the store themselves, and get the same error then.
    piece.reset();
  }
  if (!piece || piece->is_long) {
    // The new changes cannot be added to the hub's cache of recent changes. The store is damaged, or one revision is
    // too large, or an installed snapshot lacks that part of the history. The hub therefore does not know which watch
    // streams are affected, and tells all of them to read from the store.
    const kv::Revision lost = revision_ + 1;
    if (piece) newest_long_ = piece->upto;
    forget_all(piece ? piece->upto : told_);
    followers_.for_all([&](Follower& follower) { follower.on_change(lost); });
    return;
  }
  revision_ = piece->upto;
  for (const api::SharedEvent& change : piece->changes) {
    followers_.for_each_once(change->kv.key, static_cast<std::uint64_t>(revision_),
                             [&](Follower& follower) { follower.on_change(change->kv.mod_revision); });
  }
  keep(std::move(piece->changes));
}

std::optional<Piece> Hub::read_store(const kv::Store& store, kv::Revision first, kv::Revision last) {
  kv::HistoryRead history(first, last, options_.piece);
  for (int pieces = 0; pieces < pieces_per_revision_max && history.change_count() < options_.piece.changes; ++pieces) {
    if (store.read_on(history)) return std::nullopt;
    if (history.is_done()) return Piece{pool_.take_events(history), history.upto()};
  }
  return Piece{{}, history.position().main, true};
}

// Adds changes to the recent ones, and evicts the oldest revisions while the memory limit is exceeded. The newest
// revision is kept whatever its size, because its subscribers have not read it yet.
void Hub::keep(Events changes) {
  for (api::SharedEvent& change : changes) {
    change->count_in(&recent_bytes_);
    recent_.push_back(std::move(change));
  }
  while (recent_bytes() > options_.recent_bytes_max && !recent_.empty() &&
         recent_.front()->kv.mod_revision < revision_) {
    const kv::Revision oldest = recent_.front()->kv.mod_revision;
    while (!recent_.empty() && recent_.front()->kv.mod_revision == oldest) forget_oldest();
    recent_start_ = oldest + 1;
  }
}

Piece Hub::recent_from(kv::Revision first, std::size_t changes_max) const {
  Piece piece;
  std::size_t bytes = 0;
  auto change =
      std::lower_bound(recent_.begin(), recent_.end(), first,
                       [](const api::SharedEvent& one, kv::Revision wanted) { return one->kv.mod_revision < wanted; });
  for (; change != recent_.end(); ++change) {
    const kv::Revision revision = (*change)->kv.mod_revision;
    const bool is_enough = piece.changes.size() >= changes_max || bytes >= options_.piece.bytes;
    if (is_enough && revision != piece.changes.back()->kv.mod_revision) {
      piece.upto = revision - 1;
      return piece;
    }
    piece.changes.push_back(*change);
    bytes += kv::size_bytes((*change)->kv);
  }
  piece.upto = revision_;
  return piece;
}

std::variant<kv::ErrorCode, std::optional<Piece>> Hub::read(const kv::Store& store, kv::Revision first, bool has_room) {
  WW_ASSERT(first <= revision_);
  if (first >= recent_start_) {
    Piece piece = recent_from(first, has_room ? options_.piece.changes : 1);
    if (!has_room && piece.changes.size() > few_changes) return std::nullopt;
    return piece;
  }
  if (first == newest_long_ && first >= store.history_start()) return Piece{{}, first, true};
  if (!has_room) return std::nullopt;
  std::optional<Piece> piece = read_store(store, first, revision_);
  if (!piece) return kv::ErrorCode::compacted;
  return piece;
}

std::shared_ptr<LongRevision> Hub::long_revision(kv::Revision revision) {
  std::erase_if(long_revisions_, [](const auto& one) { return one.second.expired(); });
  std::weak_ptr<LongRevision>& known = long_revisions_[revision];
  if (auto held = known.lock()) return held;
  auto made = std::make_shared<LongRevision>(pool_, revision, options_.piece);
  known = made;
  return made;
}

}  // namespace whitewater::watch
