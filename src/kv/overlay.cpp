#include "kv/overlay.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/assert.hpp"
#include "kv/damage.hpp"
#include "kv/digest.hpp"

namespace whitewater::kv {
namespace {

constexpr std::size_t run_tombstones_max = 1024;

// If a record is in both `writes` and `erases`, removes it from both, because the backend never needs to see it.
// `writes` holds the newest records in ascending order of id. So an erased id that is not below the first id in
// `writes` must belong to one of them.
void drop_short_lived(std::vector<RecordWrite>& writes, std::vector<RecordId>& erases) {
  if (writes.empty() || erases.empty()) return;
  std::sort(erases.begin(), erases.end());
  const auto own = std::lower_bound(erases.begin(), erases.end(), writes.front().id);
  std::erase_if(writes, [&](const RecordWrite& write) {
    return write.id.sub >= record_sub_lease && std::binary_search(own, erases.end(), write.id);
  });
  erases.erase(own, erases.end());
}

template <class Read>
void read_noting_damage(const Backend& backend, Read read) {
  try {
    read();
  } catch (const StoreDamage& damage) {
    backend.note_damage(damage.sentence());
    throw;
  }
}

}  // namespace

RecordWrite RecordOverlay::Run::record(std::uint32_t position, std::string& buffer) const {
  WW_ASSERT(position < count());
  if (deleted.empty()) return {id, bytes};
  buffer = encode_record({.tombstone = true, .key = deleted[position]->key(), .value = {}});
  return {{id.main, id.sub + position}, buffer};
}

void RecordOverlay::begin_run(RecordId id, std::string bytes) {
  WW_ASSERT(runs_.empty() || runs_.back().id < id);
  WW_ASSERT(id.sub < record_sub_meta);
  runs_.push_back({id, std::move(bytes), {}});
  ++applying_.run_count;
}

void RecordOverlay::note_record(RecordId id, std::size_t record_bytes, std::size_t memory_bytes) {
  ++applying_.record_count;
  applying_.record_bytes += record_bytes;
  applying_.memory_bytes += memory_bytes;
  applying_.changes_keys = id.sub < record_sub_lease;
}

void RecordOverlay::add(RecordId id, std::string bytes) {
  note_record(id, record_name_bytes + bytes.size(), bytes.size());
  applying_.digest += digest_of(id, content_of(bytes));
  begin_run(id, std::move(bytes));
}

void RecordOverlay::erase(RecordId id) {
  applying_.digest -= digest_of(id, 0);
  applying_.erased.push_back(id);
}

void RecordOverlay::add_tombstone(RecordId id, const IndexEntry& key) {
  note_record(id, record_size_bytes(true, key.key().size(), 0), sizeof(void*));
  applying_.digest += digest_of(id, ~content_of(key.key()));
  const std::size_t tombstones = applying_.run_count == 0 ? 0 : runs_.back().deleted.size();
  if (tombstones == 0 || tombstones == run_tombstones_max) begin_run(id, {});
  WW_ASSERT(runs_.back().id.sub + runs_.back().deleted.size() == id.sub);
  runs_.back().deleted.push_back(&key);
}

void RecordOverlay::end_entry(StoreMeta meta) {
  WW_ASSERT(entries_.empty() || entries_.back().meta.applied < meta.applied);
  applying_.meta = std::move(meta);
  applying_.memory_bytes += sizeof(PendingEntry) + applying_.run_count * sizeof(Run);
  bytes_ += applying_.memory_bytes;
  entries_.push_back(std::exchange(applying_, {}));
}

std::deque<RecordOverlay::Run>::const_iterator RecordOverlay::run_at(RecordId id) const {
  const auto after = std::ranges::upper_bound(runs_, id, std::less<>(), &Run::id);
  return after == runs_.begin() ? after : std::prev(after);
}

void RecordOverlay::read(std::span<const RecordId> ids, Caching caching,
                         const std::function<void(std::size_t, std::string_view)>& visit) const {
  if (std::ranges::none_of(ids, [&](RecordId id) { return holds(id); })) return read_persisted(ids, caching, visit);
  std::vector<RecordId> older;
  std::vector<std::size_t> positions;
  for (std::size_t i = 0; i < ids.size(); ++i) {
    if (holds(ids[i])) {
      const Run& run = *run_at(ids[i]);
      WW_ASSERT_MSG(run.id.main == ids[i].main, "the index names a record that was never written");
      std::string buffer;
      visit(i, run.record(ids[i].sub - run.id.sub, buffer).bytes);
    } else {
      older.push_back(ids[i]);
      positions.push_back(i);
    }
  }
  if (older.empty()) return;
  read_persisted(older, caching, [&](std::size_t i, std::string_view bytes) { visit(positions[i], bytes); });
}

void RecordOverlay::read_persisted(std::span<const RecordId> ids, Caching caching,
                                   const RecordSource::Visit& visit) const {
  read_noting_damage(backend_, [&] {
    const bool is_open = persisted_->read(ids, caching, visit);
    WW_ASSERT(is_open);
  });
}

KeyValue RecordOverlay::read_key_value(RecordId id, Caching caching) const {
  KeyValue out;
  read(std::span(&id, 1), caching,
       [&](std::size_t, std::string_view bytes) { out = to_key_value(id, decode_own_record(bytes)); });
  return out;
}

void RecordOverlay::for_each_after(RecordId after, const std::function<bool(RecordId, std::string_view)>& visit) const {
  bool is_wanted = true;
  // Read from the backend first, unless `after` is past the backend's last record. Advance `after` with each visited
  // record, so that a record that is also still in memory is not visited twice.
  if (after < RecordId{backend_.meta().current, record_sub_meta}) {
    const auto visit_persisted = [&](RecordId id, std::string_view bytes) {
      after = id;
      return is_wanted = visit(id, bytes);
    };
    read_noting_damage(backend_, [&] { backend_.for_each_after(after, visit_persisted); });
  }
  if (is_wanted) visit_after(after, visit);
}

void RecordOverlay::visit_after(RecordId after, const Visit& visit) const {
  std::string buffer;
  for (auto run = run_at(after); run != runs_.end(); ++run) {
    for (std::uint32_t i = 0; i < run->count(); ++i) {
      if (RecordId{run->id.main, run->id.sub + i} <= after) continue;
      const RecordWrite record = run->record(i, buffer);
      if (!visit(record.id, record.bytes)) return;
    }
  }
}

bool RecordOverlay::persist_some(Index durable, WriteMode mode, GroupLimits limits) {
  const auto has_more = [&] { return !entries_.empty() && entries_.front().meta.applied <= durable; };
  if (write_ && write_->is_running() && mode == WriteMode::may_refuse) return false;
  finish_write();
  if (!has_more()) return false;
  if (bulk_ || entries_.front().needs_bulk_write(limits)) return write_bulk(limits) && has_more();
  gather_group(durable, limits);
  return write_group(mode) && has_more();
}

bool RecordOverlay::finish_write() { return write_ && end_group(std::exchange(write_, nullptr)->finish()); }

StoreMeta RecordOverlay::meta_of(const PendingEntry& entry) const {
  StoreMeta meta = entry.meta;
  meta.compaction_finished = backend_.meta().compaction_finished;
  return meta;
}

void RecordOverlay::gather_group(Index durable, GroupLimits limits) {
  WW_ASSERT(!write_);
  // Start with an empty batch. If the last write to the backend threw an exception, `group_` still holds that write's
  // records.
  group_ = {};
  auto& [writes, erases, tombstones, entry_count, memory_bytes] = group_;
  std::size_t group_bytes = 0;
  auto run = runs_.begin();
  for (const PendingEntry& entry : entries_) {
    if (entry.meta.applied > durable || entry.needs_bulk_write(limits)) break;
    for (std::size_t runs = 0; runs < entry.run_count; ++runs, ++run) {
      if (run->deleted.empty()) writes.push_back({run->id, run->bytes});
      for (std::uint32_t i = 0; i < run->deleted.size(); ++i)
        writes.push_back(run->record(i, tombstones.emplace_front()));
    }
    erases.insert(erases.end(), entry.erased.begin(), entry.erased.end());
    group_bytes += entry.record_bytes;
    memory_bytes += entry.memory_bytes;
    ++entry_count;
    if (group_bytes >= limits.bytes || writes.size() + erases.size() >= limits.records) break;
  }
  drop_short_lived(writes, erases);
}

bool RecordOverlay::write_group(WriteMode mode) {
  const WriteGroup group{group_.writes, group_.erases, meta_of(entries_[group_.entry_count - 1])};
  if (mode == WriteMode::may_refuse) write_ = backend_.begin_write(group);
  return !write_ && end_group(backend_.write(group, mode));
}

bool RecordOverlay::end_group(bool is_written) {
  const Group group = std::exchange(group_, {});
  if (!is_written) return false;
  cache(group.writes);
  for (std::size_t i = 0; i < group.entry_count; ++i) drop_first_entry();
  return true;
}

void RecordOverlay::cache(std::span<const RecordWrite> writes) {
  const std::size_t count = std::min(writes.size(), records_to_cache_);
  records_to_cache_ -= count;
  for (const RecordWrite& write : writes.first(count)) {
    if (write.id.sub < record_sub_lease) persisted_->keep(write.id, write.bytes);
  }
}

bool RecordOverlay::write_bulk(GroupLimits limits) {
  const PendingEntry& entry = entries_.front();
  if (!bulk_) {
    WW_ASSERT(std::ranges::is_sorted(entry.erased));
    bulk_ = backend_.begin_bulk(entry.erased, meta_of(entry));
    bulk_upto_ = {};
    if (!bulk_) return false;
  }
  const RecordId last{entry.meta.current, static_cast<std::uint32_t>(entry.record_count - 1)};
  if (bulk_upto_ != last) {
    GroupLimits added{0, 0};
    visit_after(bulk_upto_, [&](RecordId id, std::string_view bytes) {
      bulk_->add({id, bytes});
      bulk_upto_ = id;
      added = {added.records + 1, added.bytes + bytes.size()};
      return id != last && added.records < limits.records && added.bytes < limits.bytes;
    });
    return true;
  }
  const BackgroundWork work = bulk_->finish();
  if (work != BackgroundWork::running) bulk_.reset();
  if (work == BackgroundWork::done) drop_first_entry();
  return work == BackgroundWork::done;
}

void RecordOverlay::drop_first_entry() {
  for (std::size_t i = 0; i < entries_.front().run_count; ++i) runs_.pop_front();
  bytes_ -= entries_.front().memory_bytes;
  entries_.pop_front();
  WW_ASSERT_MSG(!entries_.empty() || bytes_ == 0, "an empty overlay holds no memory");
}

}  // namespace whitewater::kv
