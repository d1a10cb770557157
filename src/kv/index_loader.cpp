#include "kv/index_loader.hpp"

#include <algorithm>
#include <utility>

#include "kv/damage.hpp"
#include "kv/image_reader.hpp"
#include "kv/index.hpp"
#include "kv/leases.hpp"

namespace whitewater::kv {
namespace {

constexpr std::size_t forgotten_per_step = 4096;

// Adds stored records to the in-memory indexes in ascending order, and stops at the first invalid record.
class Replay {
 public:
  Replay(const StoreMeta& meta, LoadedIndexes& loaded) : meta_(meta), loaded_(loaded) {}

  bool add(RecordId id, std::string_view bytes) {
    if (problem_ != nullptr) return false;
    problem_ = loaded_.indexes.restore(check_record(meta_, std::exchange(last_, id), id, bytes), id, meta_.compacted);
    ++loaded_.opening.records;
    loaded_.opening.record_bytes += bytes.size();
    return problem_ == nullptr;
  }
  // Returns a description of what is wrong with the records, or null if they are valid. Call it after the last record.
  [[nodiscard]] const char* problem() const {
    return problem_ != nullptr ? problem_ : loaded_.indexes.leases->check_restored();
  }

 private:
  const StoreMeta& meta_;
  LoadedIndexes& loaded_;
  RecordId last_;
  const char* problem_ = nullptr;
};

[[noreturn]] void refuse_store(const std::string& why) { throw StoreDamage("the store is damaged: it holds " + why); }

LoadedIndexes scan(const Backend& backend, const StoreMeta& meta) {
  LoadedIndexes loaded;
  Replay replay(meta, loaded);
  backend.for_each([&](RecordId id, std::string_view bytes) {
    if (!replay.add(id, bytes)) refuse_store(replay.problem());
  });
  if (const char* problem = replay.problem()) refuse_store(problem);
  return loaded;
}

// Drops from `keys` the records that the compaction at `compacted` has erased in the backend. This is needed if that
// compaction finished after the index image was written.
void forget_erased(KeyIndex& keys, Revision compacted) {
  keys.kept_tombstones().forget_below(compacted);
  std::string cursor;
  for (bool has_more = true; has_more;) {
    std::vector<ObsoleteRecords> obsolete;
    has_more = keys.collect_obsolete(cursor, compacted, forgotten_per_step, forgotten_per_step, obsolete);
    for (const ObsoleteRecords& records : obsolete) keys.drop(records);
  }
}

// Spot-checks a key index that was loaded from its saved file. Returns true if the index entries of the keys in
// `samples` match their stored records. This detects a file that was written by a copy of this store whose history has
// diverged.
bool do_samples_agree(const Backend& backend, const StoreMeta& meta, const StoreIndexes& indexes,
                      const std::vector<std::string>& samples) {
  return std::ranges::all_of(samples, [&](const std::string& key) {
    const IndexEntry* entry = indexes.keys->find_alive(key);
    if (entry == nullptr) return true;
    const RecordId id = entry->newest();
    bool agrees = false;
    backend.read_present({&id, 1}, [&](std::size_t, std::string_view bytes) {
      const auto record = decode_record(bytes);
      agrees = record && record->key == key && check_indexed(indexes, -1, meta, id, *record) == nullptr;
    });
    return agrees;
  });
}

// Fills `loaded` from the index image and the newer records. Returns null on success, or else the reason why the image
// cannot be used.
const char* load_with_image(const Backend& backend, ImageFile& file, const StoreMeta& meta, LoadedIndexes& loaded) {
  constexpr const char* misfit = "it does not fit the records";
  ReadImage image = read_image(file, meta, loaded.indexes);
  if (image.doubt != nullptr) return image.doubt;
  loaded.opening.image = image.point;
  Replay replay(meta, loaded);
  std::ranges::sort(image.table_records);
  backend.read_present(image.table_records, [&](std::size_t position, std::string_view bytes) {
    replay.add(image.table_records[position], bytes);
  });
  // Count only the records that are newer than the saved key index, because these counters show whether saving it again
  // is worthwhile. The leases, users and other non-key records read above do not count, because every startup has to
  // read them anyway.
  loaded.opening.records = loaded.opening.record_bytes = 0;
  backend.for_each_after(image.point.last(),
                         [&](RecordId id, std::string_view bytes) { return replay.add(id, bytes); });
  if (replay.problem() != nullptr) return misfit;
  if (meta.compaction_finished > image.point.compaction_finished)
    forget_erased(*loaded.indexes.keys, meta.compaction_finished);
  return do_samples_agree(backend, meta, loaded.indexes, image.samples) ? nullptr : misfit;
}

}  // namespace

LoadedIndexes load_indexes(Backend& backend) {
  const StoreMeta meta = backend.meta();
  ImageFile* file = backend.image_file();
  const char* doubt = "";
  if (file != nullptr && file->exists()) {
    LoadedIndexes loaded;
    doubt = load_with_image(backend, *file, meta, loaded);
    if (doubt == nullptr) return loaded;
    // Delete the rejected copy of the key index. It may have been rejected only because its revision is ahead of the
    // store's. The store could later reach that revision through different writes, and a restart would then wrongly
    // accept the copy.
    file->remove();
  }
  LoadedIndexes loaded = scan(backend, meta);
  loaded.opening.doubt = doubt;
  return loaded;
}

const char* check_indexed(const StoreIndexes& indexes, Revision history_start, const StoreMeta& meta, RecordId id,
                          const RecordView& record) {
  const IndexEntry* entry = indexes.keys->find_seldom(record.key);
  const std::size_t marks = entry == nullptr ? 0 : entry->marks_upto(ReadPoint(RecordId{id.main, id.sub + 1}));
  if (marks == 0 || entry->mark(marks - 1).id() != id) {
    const bool may_be_forgotten =
        id.main <= history_start && (record.tombstone || meta.compaction_finished < history_start);
    return may_be_forgotten ? nullptr : "lacks a record";
  }
  const RecordMark mark = entry->mark(marks - 1);
  bool agrees = mark.tombstone == record.tombstone && mark.value_size == ValueSize::encode(record.value.size());
  if (id == entry->newest()) {
    const PutOutcome outcome = entry->outcome();
    agrees = agrees && outcome.create_revision == record.create_revision && outcome.version == record.version &&
             entry->value_bytes() == record.value.size() && indexes.leases->lease_of(*entry) == record.lease;
  }
  return agrees ? nullptr : "contradicts a record";
}

}  // namespace whitewater::kv
