#include "kv/store.hpp"

#include <algorithm>
#include <boost/container/static_vector.hpp>
#include <iterator>
#include <limits>
#include <string>
#include <utility>

#include "base/assert.hpp"
#include "base/crc32c.hpp"
#include "kv/applied_digests.hpp"
#include "kv/command_codec.hpp"
#include "kv/compaction_walk.hpp"
#include "kv/damage.hpp"
#include "kv/digest.hpp"
#include "kv/history_read.hpp"
#include "kv/image_keeper.hpp"
#include "kv/index.hpp"
#include "kv/leases.hpp"
#include "kv/overlay.hpp"
#include "kv/prefix_survey.hpp"
#include "kv/quota_record.hpp"
#include "kv/range_read.hpp"
#include "kv/remains.hpp"
#include "kv/rights.hpp"
#include "kv/snapshot.hpp"
#include "kv/txn.hpp"
#include "kv/write_txn.hpp"

namespace whitewater::kv {
namespace {

constexpr PieceLimits any_size{.total_bytes = std::numeric_limits<std::size_t>::max()};

std::shared_ptr<const RecordSource> with_own_count(const std::shared_ptr<const RecordSource>& records) {
  return {std::make_shared<std::shared_ptr<const RecordSource>>(records), records.get()};
}

// Wraps a BackendView (a read-only snapshot of the store's records) and keeps the store open while the snapshot exists.
// Compactions need not wait, because the backend itself preserves the snapshot's records.
class HeldView final : public BackendView {
 public:
  HeldView(std::unique_ptr<BackendView> view, std::shared_ptr<HeldRevisions> held)
      : hold_(std::move(held), std::numeric_limits<Revision>::max()), view_(std::move(view)) {}

  [[nodiscard]] StoreMeta meta() const override { return view_->meta(); }
  void for_each_after(RecordId after, const std::function<bool(RecordId, std::string_view)>& visit) const override {
    view_->for_each_after(after, visit);
  }
  void note_damage(const std::string& sentence) const override { view_->note_damage(sentence); }

 private:
  HeldRevisions::Hold hold_;
  std::unique_ptr<BackendView> view_;
};

// Keeps a damaged store from being closed while a repair reads it.
class HeldRemains final : public Remains {
 public:
  HeldRemains(std::unique_ptr<Remains> remains, std::shared_ptr<HeldRevisions> held)
      : hold_(std::move(held), std::numeric_limits<Revision>::max()), remains_(std::move(remains)) {}

  [[nodiscard]] StoreMeta meta() const override { return remains_->meta(); }
  [[nodiscard]] RecordPiece read(RecordId after, RecordId upto, std::size_t bytes_max) const override {
    return remains_->read(after, upto, bytes_max);
  }

 private:
  HeldRevisions::Hold hold_;
  std::unique_ptr<Remains> remains_;
};

}  // namespace

// The state of a log entry that has been only partly applied so far.
struct Store::Applying {
  WriteTxn writer;
  std::shared_ptr<Txn> txn;
  SlicedCommand other{};  // The command being applied, if it is not a transaction (`txn` is null).
};

Store::Store(std::unique_ptr<Backend> backend) : Store(backend, load_indexes(*backend)) {}

Store::Store(std::unique_ptr<Backend> backend, StoreIndexes indexes)
    : Store(backend, LoadedIndexes{std::move(indexes), {}}) {}

Store::Store(std::unique_ptr<Backend>& backend, LoadedIndexes loaded)
    : backend_(std::move(backend)),
      indexes_(std::move(loaded.indexes)),
      opening_(std::move(loaded.opening)),
      images_(std::make_unique<ImageKeeper>(*backend_, indexes_, opening_)),
      overlay_(std::make_unique<RecordOverlay>(*backend_)),
      held_(std::make_shared<HeldRevisions>()),
      state_(backend_->meta()),
      tables_(indexes_, *overlay_, state_),
      standby_(indexes_, *overlay_, state_, tables_, *this) {
  // The readable history starts at the revision of the last compaction, because some older records may have been
  // deleted before this restart.
  history_start_ = state_.compacted;
  compacted_at_start_ = state_.compacted;
  indexes_.quotas->count_restored(*indexes_.keys);
  standby_.find_last_loaded(*backend_);
  begin_digests();
}

Store::~Store() = default;

bool Store::is_held() const { return !held_->empty() || pin_.use_count() > 1; }

// All multipliers below are odd. Multiplying by an odd number loses no information modulo 2^64, so a change in any
// single input changes the digest.
std::uint64_t Store::state_digest() const {
  const std::uint64_t revisions = static_cast<std::uint64_t>(state_.current) * 0x9e3779b97f4a7c15ULL +
                                  static_cast<std::uint64_t>(state_.compacted) * 0xc2b2ae3d27d4eb4fULL;
  const std::uint64_t settings = (state_.level * 2ULL + (state_.are_peers_closed ? 1 : 0)) * 0x165667b19e3779f9ULL;
  return mix(revisions + settings + configuration_digest_ + indexes_.leases->digest() + indexes_.auth->digest() +
             indexes_.quotas->digest() + indexes_.standby->digest);
}

void Store::begin_digests() {
  configuration_digest_ = mix(content_of(state_.configuration.view()));
  digests_ = std::make_unique<AppliedDigests>(state_.applied, state_digest());
}

Index Store::applied_index() const { return state_.applied; }
Index Store::persisted_index() const { return backend_->meta().applied; }
Index Store::durable_applied_index() const { return backend_->flushed_index(); }
Revision Store::current_revision() const { return state_.current; }
Revision Store::compact_revision() const { return state_.compacted; }

std::optional<Applied> Store::apply_some(Index index, std::string_view encoded_command, WorkBudget& budget) {
  WW_ASSERT_MSG(index == state_.applied.next(), "log entries are applied in order, each once");
  const std::size_t lease_changes_before = tables_.lease_change_count();
  std::optional<CommandResponse> response;
  if (!applying_) {
    const Actor actor = take_actor(encoded_command);
    std::string_view put_value;
    auto command = decode_command(encoded_command, put_value);
    response = command ? execute(std::move(*command), put_value, actor, budget)
                       : CommandResponse(ErrorCode::malformed_command);
    budget.spend(encoded_command.size() / WorkBudget::bytes_per_unit);
  }
  std::optional<Applied> applied = response ? Applied{std::move(*response)} : go_on_applying(budget);
  budget.spend((tables_.lease_change_count() - lease_changes_before) * WorkBudget::write_units);
  if (applied) advance(index);
  return applied;
}

void Store::prefetch_commands(std::span<const std::string_view> encoded_commands) const {
  boost::container::static_vector<std::string_view, prefetched_max> keys;
  std::ranges::transform(encoded_commands, std::back_inserter(keys), first_key_of);
  const RecentKeys::Entries entries = indexes_.keys->prefetch({keys.data(), keys.size()});
  for (const IndexEntry* entry : entries) entry->prefetch_history();
  for (const IndexEntry* entry : entries) entry->prefetch_history_end();
}

void Store::prefetch_keys(std::span<const std::string_view> keys) const { (void)indexes_.keys->prefetch(keys); }

void Store::prefetch_pairs(std::span<const std::string_view> keys) const {
  const RecentKeys::Entries entries = indexes_.keys->prefetch(keys);
  boost::container::static_vector<RecordId, prefetched_max> ids;
  for (const IndexEntry* entry : entries) ids.push_back(entry->newest());
  overlay_->persisted()->prefetch({ids.data(), ids.size()});
}

std::optional<Applied> Store::go_on_applying(WorkBudget& budget) {
  auto& [writer, txn, other] = *applying_;
  Applied applied;
  if (txn) {
    if (!txn->apply_some(writer, budget)) return std::nullopt;
    applied = txn->is_done() ? Applied{txn->take_response()} : Applied{Done{writer.revision()}, std::move(txn)};
    if (std::holds_alternative<OverQuota>(applied.response)) ++counters_.quota_refusals;
  } else {
    auto response = other(writer, budget);
    if (!response) return std::nullopt;
    applied.response = std::move(*response);
  }
  state_.advance_revision(writer.revision());
  applying_.reset();
  return applied;
}

CommandResponse Store::apply(Index index, std::string_view encoded_command) {
  while (true) {
    WorkBudget budget;
    auto applied = apply_some(index, encoded_command, budget);
    if (applied) return applied->unread ? applied->unread->read_all(any_size) : std::move(applied->response);
  }
}

void Store::advance(Index index) {
  WW_ASSERT_MSG(index == state_.applied.next(), "log entries are applied in order, each once");
  WW_ASSERT(!applying_);
  state_.applied = index;
  digests_->on_applied(index, overlay_->entry_digest(), state_digest());
  overlay_->end_entry(state_);
}

void Store::set_configuration(Index index, std::string_view encoded) {
  WW_ASSERT(encoded.size() <= configuration_bytes_max);
  state_.configuration = base::SharedBytes(std::string(encoded));
  configuration_digest_ = mix(content_of(encoded));
  advance(index);
}

void Store::rename_configuration(std::string_view encoded, std::optional<Revision> revision) {
  WW_ASSERT(encoded.size() <= configuration_bytes_max);
  WW_ASSERT(persisted_index() == state_.applied);
  state_.configuration = base::SharedBytes(std::string(encoded));
  StoreMeta meta = backend_->meta();
  meta.configuration = state_.configuration;
  if (revision) {
    state_.current = state_.compacted = history_start_ = *revision;
    meta.current = meta.compacted = meta.compaction_finished = *revision;
  }
  begin_digests();
  const bool is_written = backend_->write({{}, {}, meta}, WriteMode::must_accept);
  WW_ASSERT(is_written);
  backend_->flush();
}

std::optional<CommandResponse> Store::execute(Command&& command, std::string_view put_value, const Actor& actor,
                                              WorkBudget& budget) {
  if (const auto refused = Rights(*indexes_.auth, *indexes_.leases, actor).refusal_of(command)) return *refused;
  if (standby().is_frozen()) [[unlikely]] {
    if (const auto refused = standby_.refusal_while_frozen(command)) return *refused;
  }
  if (auto* put = std::get_if<PutRequest>(&command)) return execute_put(std::move(*put), put_value, budget);
  if (std::holds_alternative<DeleteRangeRequest>(command) || std::holds_alternative<TxnRequest>(command)) {
    return execute_txn(std::move(command));
  }
  if (const auto* compaction = std::get_if<CompactionRequest>(&command)) return compact(compaction->revision);
  if (const auto* close = std::get_if<ClosePeers>(&command)) {
    state_.are_peers_closed = close->is_closed;
    closure_index_ = state_.applied.next();
    return Done{state_.current};
  }
  return execute_later_command(command);
}

ReadView Store::view() const { return {*indexes_.keys, *indexes_.leases, *overlay_, state_.current, state_.compacted}; }

WriteTxn Store::begin_write() {
  return {*indexes_.keys, *indexes_.leases, *indexes_.quotas, *overlay_, counters_, state_.current};
}

// For a plain put, etcd checks the lease before it checks that the key exists. Inside a transaction the order is
// reversed.
std::optional<CommandResponse> Store::execute_put(PutRequest&& request, std::string_view value, WorkBudget& budget) {
  WriteTxn writer = begin_write();
  if (!writer.is_lease_known(request.lease)) return ErrorCode::lease_not_found;
  if (writer.lacks_key_for(request)) return ErrorCode::key_not_found;
  if (request.prev_kv || writer.is_under_quota(request.key)) {
    request.value = value;
    return execute_txn(std::move(request));
  }
  writer.put(request, value, budget);
  state_.advance_revision(writer.revision());
  return PutResponse{state_.current, std::nullopt};
}

std::optional<CommandResponse> Store::execute_txn(Command command) {
  auto txn = std::make_shared<Txn>(std::move(command), view(), held_, counters_);
  applying_ = std::make_unique<Applying>(Applying{begin_write(), std::move(txn)});
  return std::nullopt;
}

CommandResponse Store::compact(Revision revision) {
  if (revision <= state_.compacted) return ErrorCode::compacted;
  if (revision > state_.current) return ErrorCode::future_revision;
  if (pin_) held_->hold_for(std::exchange(pin_, nullptr), state_.compacted);
  state_.compacted = revision;
  indexes_.keys->forget_counts(state_.compacted);
  return CompactionResponse{.header_revision = state_.current};
}

void Store::skip_history_upto(Revision revision) {
  if (revision <= state_.compacted) return;
  (void)compact(revision);
  history_start_ = revision;
}

std::optional<CommandResponse> Store::execute_later_command(const Command& command) {
  if (const auto* raise = std::get_if<RaiseLevel>(&command)) {
    if (raise->level > level_max) return ErrorCode::malformed_command;
    state_.level = std::max(state_.level, raise->level);
    return LeaseResponse{.header_revision = state_.current, .ttl_seconds = {}};
  }
  if (state_.level < level_leases) return ErrorCode::malformed_command;
  const auto* step = std::get_if<StandbyCommand>(&command);
  Execution execution = step != nullptr ? standby_.execute(*step) : tables_.execute(command);
  if (auto* response = std::get_if<CommandResponse>(&execution)) return std::move(*response);
  applying_ =
      std::make_unique<Applying>(Applying{begin_write(), nullptr, std::get<SlicedCommand>(std::move(execution))});
  return std::nullopt;
}

RangeResult Store::range(const RangeRequest& request) const {
  ++counters_.ranges;
  RangeRead read(request, any_size);
  while (!read.is_done()) {
    if (const auto refusal = read.step(view())) return *refusal;
  }
  return read.take_response();
}

std::optional<KeyValue> Store::pair_before(std::string_view key, Revision revision) const {
  WW_ASSERT(revision > state_.compacted);
  ++counters_.ranges;
  const IndexEntry* entry = indexes_.keys->find(key);
  const auto mark = entry != nullptr ? entry->alive_at(revision - 1) : std::nullopt;
  if (!mark) return std::nullopt;
  overlay_->cache_next_records();
  return overlay_->read_key_value(mark->id(), Caching::no_fill);
}

std::optional<RecordId> Store::uncached_record_before(std::string_view key, Revision revision) const {
  WW_ASSERT(revision > state_.compacted);
  const IndexEntry* entry = indexes_.keys->find(key);
  const auto mark = entry != nullptr ? entry->alive_at(revision - 1) : std::nullopt;
  if (!mark) return std::nullopt;
  const RecordId id = mark->id();
  if (overlay_->holds(id) || persisted_records()->are_cached({&id, 1})) return std::nullopt;
  return id;
}

std::optional<ErrorCode> Store::read_on(RangeRead& read) const {
  const bool is_first = read.revision() == 0;
  const auto refusal = read.step(view());
  if (is_first && !refusal) ++counters_.ranges;
  if (!refusal && (!read.is_done() || !read.located().empty())) read.hold(held_);
  return refusal;
}

bool Store::locate_key(RangeRead& read) const {
  if (read.step(view())) return false;
  WW_ASSERT(read.is_done());
  ++counters_.ranges;
  return true;
}

void Store::read_located(RangeRead& read) const { read.read_located(view()); }

const std::shared_ptr<const RecordSource>& Store::persisted_records() const { return overlay_->persisted(); }

std::shared_ptr<const RecordSource> Store::pin(Revision revision) const {
  std::shared_ptr<const RecordSource> pin = with_own_count(persisted_records());
  held_->hold_for(pin, revision);
  return pin;
}

const std::shared_ptr<const RecordSource>& Store::pin_uncompacted() const {
  if (!pin_) pin_ = with_own_count(persisted_records());
  return pin_;
}

bool Store::read_unpersisted(RecordId id, const RecordSource::Visit& visit) const {
  if (!overlay_->holds(id)) return false;
  overlay_->read({&id, 1}, Caching::bypass, visit);
  return true;
}

std::optional<ErrorCode> Store::read_on(HistoryRead& read) const {
  if (read.next_revision() < history_start_) return ErrorCode::compacted;
  read.begin_piece();
  overlay_->for_each_after(read.position(), [&](RecordId id, std::string_view bytes) { return read.add(id, bytes); });
  read.end_piece();
  return std::nullopt;
}

std::optional<Revision> Store::first_change(std::string_view key, std::string_view range_end, Revision from) const {
  const auto first = indexes_.keys->first_change({key, range_end}, from);
  return first && *first <= state_.current ? first : std::nullopt;
}

bool Store::survey_some(PrefixSurvey& survey, WorkBudget& budget) const {
  return survey.walk_some(*indexes_.keys, budget);
}

std::shared_ptr<Txn> Store::begin_read(TxnRequest request) const {
  return std::make_shared<Txn>(std::move(request), view(), held_, counters_);
}

bool Store::persist_some(Index durable, std::size_t overlay_max, GroupLimits limits) {
  const auto mode = overlay_->bytes() > overlay_max ? WriteMode::must_accept : WriteMode::may_refuse;
  return overlay_->persist_some(durable, mode, limits);
}

void Store::persist_upto(Index durable) {
  const std::size_t overlay_max = overlay_->bytes() > overlay_bytes_max ? 0 : overlay_bytes_max;
  overlay_->finish_write();
  while (persist_some(durable, overlay_max, {}) || overlay_->finish_write()) {
  }
}

bool Store::has_unpersisted(std::size_t entries, std::size_t bytes) const {
  return overlay_->has_waiting(entries, bytes) || overlay_->is_in_bulk_write();
}

bool Store::is_backlogged(std::size_t overlay_max) const {
  return overlay_->is_in_bulk_write() && overlay_->bytes() > overlay_max;
}

Backend& Store::settled_backend() const {
  try {
    overlay_->finish_write();
  } catch (const StoreDamage&) {
    // The background write that finish_write() waited for has hit damage. That can be ignored here, because failure()
    // reports the damage and the next write throws again. The backend's meta() shows whether the background write took
    // effect.
  }
  return *backend_;
}

void Store::flush_async() { settled_backend().flush_async(); }
void Store::flush() { settled_backend().flush(); }

std::unique_ptr<SnapshotReader> Store::open_snapshot() const {
  return std::make_unique<SnapshotReader>(settled_backend().open_view());
}

std::unique_ptr<BackendView> Store::open_view() const {
  return std::make_unique<HeldView>(settled_backend().open_view(), held_);
}

std::unique_ptr<BackendView> Store::open_brief_view() const {
  return std::make_unique<HeldView>(settled_backend().open_brief_view(), held_);
}

std::unique_ptr<Remains> Store::open_remains() const {
  std::unique_ptr<Remains> remains = settled_backend().open_remains();
  return remains ? std::make_unique<HeldRemains>(std::move(remains), held_) : nullptr;
}

bool Store::is_obsolete_put(RecordId id, std::string_view key, Revision compacted) const {
  WW_ASSERT(history_start_ <= compacted);
  const Revision upto = std::min(compacted, state_.current);  // Ignore the changes of a half-applied entry.
  if (id.main > upto) return false;
  const IndexEntry* entry = indexes_.keys->find(key);
  const std::size_t marks = entry == nullptr ? 0 : entry->marks_upto(upto);
  return marks == 0 || entry->mark(marks - 1).id() > id;
}

bool Store::has_table(const TableFile& table) const {
  return std::ranges::any_of(tables(), [&](const TableFile& own) { return own.path == table.path; });
}

void Store::for_each_change_after(RecordId after, const std::function<bool(RecordId, std::string_view)>& visit) const {
  overlay_->for_each_after(after, [&](RecordId id, std::string_view bytes) {
    return id.main <= state_.current && (id.sub >= record_sub_lease || visit(id, bytes));
  });
}

std::unique_ptr<HeldRevisions::Hold> Store::hold(Revision revision) const {
  return std::make_unique<HeldRevisions::Hold>(held_, revision);
}

Revision Store::physically_compacted_revision() const { return backend_->meta().compaction_finished; }

// This removes old versions of keys only after the compaction's log entry has been written to the backend. The versions
// that supersede them were written even earlier. A crash undoes writes newest first, so it cannot lose both versions of
// a key.
bool Store::compact_step(std::size_t max_records) {
  WW_ASSERT(max_records > 0);
  const auto has_more = [&] { return backend_->meta().compaction_finished < removable_upto(); };
  if (overlay_->is_in_bulk_write()) return has_more();
  if (!walk_) {
    if (!has_more()) return false;
    history_start_ = std::max(history_start_, removable_upto());
    walk_ = std::make_unique<CompactionWalk>(removable_upto(), may_name_erased());
    images_->drop_draft();
  }
  const auto step = walk_->step(*indexes_.keys, settled_backend(), max_records);
  if (step == CompactionWalk::Step::finished) walk_.reset();
  return step != CompactionWalk::Step::finished || has_more();
}

bool Store::is_compaction_erasing() const { return walk_ && walk_->is_erasing(); }

// Returns the revision up to which obsolete records may be removed. A long-running read holds it back, because that
// read still needs the records of its revision.
Revision Store::removable_upto() const { return std::min(backend_->meta().compacted, held_->lowest()); }

bool Store::may_name_erased() const {
  return opening_.image && backend_->meta().compaction_finished < compacted_at_start_;
}

std::uint64_t Store::written_units() const {
  return scan_units(counters_.puts + counters_.deletes, counters_.put_bytes);
}

ImageStatus Store::image_status() const { return images_->status(written_units(), state_.current, state_.compacted); }

bool Store::begin_image() {
  // The on-disk copy of the key index must describe a complete revision. A standby that is copying another cluster's
  // snapshot may hold only part of its current revision.
  if (standby().is_loading) return false;
  const Revision finished = backend_->meta().compaction_finished;
  if (walk_ || finished < std::min(state_.compacted, held_->lowest()) || may_name_erased()) return false;
  if (!images_->begin({state_.current, state_.lease_changes, finished}, written_units())) return false;
  // If a compaction has just deleted records, flush those deletions now. The key index that is about to be saved no
  // longer lists the records, so a crash must not bring them back. flushed_index() cannot show whether deletions are
  // durable.
  if (finished >= 0 && images_->is_compaction_new(finished)) flush_async();
  return true;
}

void Store::image_step(std::size_t units) {
  images_->step(units, applying_ ? std::nullopt : std::optional(state_.applied));
}

void Store::give_up_images() const { images_->stop(); }

std::optional<std::string> Store::check_index(const StoreMeta& meta, std::string_view records) const {
  std::optional<std::string> finding;
  const bool is_well_formed = for_each_record(records, [&](RecordId id, std::string_view bytes) {
    if (finding || id.sub >= record_sub_lease) return;
    if (const char* problem = check_indexed(indexes_, history_start_, meta, id, decode_own_record(bytes))) {
      finding = std::string("the index of the keys ") + problem + " of revision " + std::to_string(id.main);
    }
  });
  WW_ASSERT(is_well_formed);
  return finding;
}

std::uint64_t Store::hash() const {
  std::vector<RecordId> ids;
  for (auto cursor = indexes_.keys->begin(); cursor.is_valid(); cursor.next()) {
    const IndexEntry& entry = *cursor.entry();
    const std::size_t upto = entry.marks_upto(state_.compacted);
    for (std::size_t i = upto == 0 ? 0 : upto - 1; i < entry.mark_count(); ++i) {
      const RecordMark mark = entry.mark(i);
      // Skip a tombstone at or below the compaction revision. It may or may not have been removed yet, and no read can
      // see the difference.
      if (mark.tombstone && mark.main <= state_.compacted) continue;
      if (mark.main <= state_.current) ids.push_back(mark.id());
    }
  }
  std::vector<std::uint32_t> sums(ids.size());
  overlay_->read(ids, Caching::bypass, [&](std::size_t i, std::string_view bytes) { sums[i] = base::crc32c(bytes); });
  std::uint64_t hash =
      mix(static_cast<std::uint64_t>(state_.current)) ^ mix(~static_cast<std::uint64_t>(state_.compacted));
  for (std::size_t i = 0; i < ids.size(); ++i) {
    hash = mix(hash + static_cast<std::uint64_t>(ids[i].main));
    hash = mix(hash ^ (static_cast<std::uint64_t>(ids[i].sub) << 32 | sums[i]));
  }
  if (state_.are_peers_closed) hash = mix(~hash);
  // Older Whitewater versions hash only the state above. Stop here while the cluster uses no newer feature, so that old
  // and new members compute the same store hash.
  if (state_.level == 0) return hash;
  hash = mix(hash ^ state_.level);
  hash = mix(hash ^ indexes_.auth->checksum());
  for (const auto& [id, entry] : indexes_.leases->all()) hash = mix(hash ^ base::crc32c(encode_record(entry.lease)));
  for (const QuotaUse& one : indexes_.quotas->all()) hash = mix(hash ^ base::crc32c(encode_quota(one.quota)));
  return standby_version() == RecordId() ? hash : mix(hash ^ base::crc32c(encode_standby(standby())));
}

std::uint64_t Store::record_bytes() const { return indexes_.keys->record_bytes(); }

std::uint64_t Store::index_bytes() const { return indexes_.keys->memory_bytes() + indexes_.leases->memory_bytes(); }

// With compression, the files on disk can be smaller than the data in them. `total_bytes` is then rounded up to
// `in_use_bytes`, so that the total is never the smaller number.
StoreSize Store::size() const {
  return {.keys = indexes_.keys->keys_alive(),
          .overlay_bytes = overlay_->bytes(),
          .in_use_bytes = record_bytes(),
          .total_bytes = std::max(record_bytes(), backend_->size_bytes())};
}

void Store::check_invariants() const {
  indexes_.keys->check_basic();
  indexes_.leases->check_basic();
  indexes_.quotas->check_basic(*indexes_.keys);
  WW_ASSERT(persisted_index() <= state_.applied);
  WW_ASSERT(durable_applied_index() <= persisted_index());
  WW_ASSERT(state_.compacted <= state_.current);
}

}  // namespace whitewater::kv
