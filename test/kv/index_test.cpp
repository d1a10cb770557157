#include "kv/index.hpp"

#include <map>

#include "base/rng.hpp"
#include "catch.hpp"
#include "kv/command_codec.hpp"

using namespace whitewater;
using namespace whitewater::kv;

namespace {

const std::string open_end("\0", 1);

// In pieces of a few keys.
std::vector<RecordId> records_of(const KeyIndex& index, const KeyRange& range, Revision at,
                                 std::size_t records_max = 1'000'000) {
  std::vector<RecordId> out;
  std::string cursor(range.begin());
  for (bool is_scanned = false; !is_scanned && out.size() < records_max;) {
    WorkBudget budget(3);
    is_scanned = index.scan(cursor, range, budget, [&](const IndexEntry& entry) {
      if (out.size() == records_max) return false;
      if (const auto mark = entry.alive_at(at)) out.push_back(mark->id());
      return true;
    });
  }
  return out;
}

std::size_t count_of(const KeyIndex& index, const KeyRange& range, Revision at) {
  WorkBudget budget;
  const auto count = index.count(range, at, budget);
  return count ? *count : records_of(index, range, at).size();
}

// Different ones, most of which ValueSize shortens.
std::size_t value_bytes_of(RecordId id) { return static_cast<std::size_t>(id.main) * 37 % 5000 + id.sub; }

struct ModelRecord {
  RecordId id;
  bool tombstone = false;
};

// Every record of every key, in a map; answers by looking at all of them.
class ModelIndex {
 public:
  void add(const std::string& key, RecordId id, bool tombstone) { keys_[key].push_back({id, tombstone}); }
  [[nodiscard]] bool is_alive(const std::string& key) const {
    const auto found = keys_.find(key);
    return found != keys_.end() && !found->second.back().tombstone;
  }
  [[nodiscard]] std::vector<RecordId> collect(const KeyRange& range, Revision at) const {
    std::vector<RecordId> out;
    for (const auto& [key, records] : keys_) {
      if (!range.contains(key)) continue;
      const ModelRecord* last = nullptr;
      for (const auto& record : records) {
        if (record.id.main <= at) last = &record;
      }
      if (last != nullptr && !last->tombstone) out.push_back(last->id);
    }
    return out;
  }
  [[nodiscard]] std::optional<Revision> first_change(const KeyRange& range, Revision from) const {
    std::optional<Revision> first;
    for (const auto& [key, records] : keys_) {
      if (!range.contains(key)) continue;
      for (const auto& record : records) {
        if (record.id.main >= from && (!first || record.id.main < *first)) first = record.id.main;
      }
    }
    return first;
  }
  // What a compaction leaves.
  void compact(Revision at) {
    for (auto place = keys_.begin(); place != keys_.end();) {
      auto& records = place->second;
      std::size_t upto = 0;
      while (upto < records.size() && records[upto].id.main <= at) ++upto;
      if (upto > 0) {
        const bool drops_last = records[upto - 1].tombstone && records[upto - 1].id.main < at;
        records.erase(records.begin(), records.begin() + static_cast<std::ptrdiff_t>(drops_last ? upto : upto - 1));
      }
      place = records.empty() ? keys_.erase(place) : std::next(place);
    }
  }
  [[nodiscard]] std::uint64_t record_bytes() const {
    std::uint64_t bytes = 0;
    for (const auto& [key, records] : keys_) {
      for (const auto& record : records) {
        const std::size_t value =
            record.tombstone ? 0 : ValueSize::decode(ValueSize::encode(value_bytes_of(record.id)));
        bytes += record_size_bytes(record.tombstone, key.size(), value);
      }
    }
    return bytes;
  }
  [[nodiscard]] std::vector<RecordId> all() const {
    std::vector<RecordId> out;
    for (const auto& [key, records] : keys_) {
      for (const auto& record : records) out.push_back(record.id);
    }
    std::ranges::sort(out);
    return out;
  }

 private:
  std::map<std::string, std::vector<ModelRecord>> keys_;
};

std::vector<RecordId> all_of(KeyIndex& index) {
  std::vector<RecordId> out = index.kept_tombstones().obsolete(INT64_MAX, SIZE_MAX);
  for (auto cursor = index.begin(); cursor.is_valid(); cursor.next()) {
    for (std::size_t i = 0; i < cursor.entry()->mark_count(); ++i) {
      out.push_back(cursor.entry()->mark(i).id());
    }
  }
  std::ranges::sort(out);
  return out;
}

std::string random_key(base::Rng& rng, std::uint64_t keys) {
  return "key/" + std::to_string(rng.in_range(0, keys - 1));
}

struct RandomRange {
  std::string begin;
  std::string end;
};
RandomRange random_range(base::Rng& rng, std::uint64_t keys) {
  switch (rng.in_range(0, 4)) {
    case 0:
      return {random_key(rng, keys), ""};
    case 1:
      return {random_key(rng, keys), open_end};
    case 2:
      return {open_end, open_end};
    default:
      return {random_key(rng, keys), random_key(rng, keys)};
  }
}

// Whole compaction in steps of a few records.
void compact(KeyIndex& index, Revision at, base::Rng& rng) {
  index.forget_counts(at);
  index.kept_tombstones().forget(index.kept_tombstones().obsolete(at, SIZE_MAX));
  std::string cursor;
  for (bool has_more = true; has_more;) {
    std::vector<ObsoleteRecords> obsolete;
    has_more = index.collect_obsolete(cursor, at, rng.in_range(1, 5), rng.in_range(1, 40), obsolete);
    for (const auto& found : obsolete) index.drop(found);
  }
}

}  // namespace

TEST_CASE("the index agrees with a map of all records, at every revision and through compactions") {
  for (const std::uint64_t keys : {3, 40, 800}) {
    base::Rng rng(100 + keys);
    KeyIndex index;
    ModelIndex model;
    Revision current = 1;
    Revision compacted = 0;
    for (int round = 0; round < 4000; ++round) {
      ++current;
      for (std::uint32_t sub = 0, subs = static_cast<std::uint32_t>(rng.in_range(1, 3)); sub < subs; ++sub) {
        const auto key = random_key(rng, keys);
        const RecordId id{current, sub};
        if (rng.chance(1, 3)) {
          REQUIRE(index.remove(key, id) == model.is_alive(key));
          if (model.is_alive(key)) model.add(key, id, true);
        } else {
          index.put(key, id, value_bytes_of(id));
          model.add(key, id, false);
        }
      }
      const auto texts = random_range(rng, keys);
      const KeyRange range(texts.begin, texts.end);
      const auto at = static_cast<Revision>(rng.in_range(static_cast<std::uint64_t>(std::max<Revision>(compacted, 1)),
                                                         static_cast<std::uint64_t>(current)));
      const auto expected = model.collect(range, at);
      REQUIRE(records_of(index, range, at) == expected);
      REQUIRE(count_of(index, range, at) == expected.size());
      REQUIRE(count_of(index, range, current) == model.collect(range, current).size());
      const auto changed = index.first_change(range, at);
      const bool is_first = changed == model.first_change(range, at);
      const bool may_be_early = (keys > 100 || at == compacted) && changed == at;
      REQUIRE((is_first || may_be_early));
      if (expected.size() > 2) {
        REQUIRE(records_of(index, range, at, 2) == std::vector<RecordId>(expected.begin(), expected.begin() + 2));
      }
      if (rng.chance(1, 300)) {
        compacted = static_cast<Revision>(
            rng.in_range(static_cast<std::uint64_t>(compacted + 1), static_cast<std::uint64_t>(current)));
        compact(index, compacted, rng);
        model.compact(compacted);
        REQUIRE(all_of(index) == model.all());
        REQUIRE(index.record_bytes() == model.record_bytes());
        index.check_basic();
      }
    }
    index.check_basic();
  }
}

TEST_CASE("counts stay right when more keys come and go than the count log keeps") {
  KeyIndex index;
  const auto keys = static_cast<std::uint32_t>(KeyIndex::count_log_max + 100);
  for (std::uint32_t i = 0; i < keys; ++i) index.put(std::to_string(i), {2 + i / 10, i % 10}, 0);
  const Revision filled = 2 + keys / 10;
  for (const Revision at : {1, 5, 10, 11, 12, 500})
    CHECK(count_of(index, KeyRange::everything(), at) == static_cast<std::size_t>(at - 1) * 10);
  for (std::uint32_t i = 1; i < keys; ++i) index.remove(std::to_string(i), {filled + 1, i});
  CHECK(count_of(index, KeyRange::everything(), filled) == keys);
  WorkBudget budget;
  CHECK(index.count(KeyRange::everything(), filled + 1, budget) == 1);
}

TEST_CASE("a history of thousands of revisions is read and compacted like a short one") {
  KeyIndex index;
  index.put("k", {2, 0}, 0);
  const auto at_rest = index.memory_bytes();
  for (Revision revision = 3; revision <= 5000; ++revision) index.put("k", {revision, 0}, 0);
  CHECK(index.memory_bytes() > 5000 * sizeof(RecordMark));
  base::Rng rng(1);
  for (const Revision at : {2, 1025, 1026, 3900, 4100, 5000}) {
    CHECK(records_of(index, {"k", ""}, at) == std::vector<RecordId>{{at, 0}});
    compact(index, at, rng);
    CHECK(all_of(index).size() == static_cast<std::size_t>(5001 - at));
    index.check_basic();
  }
  CHECK(index.memory_bytes() == at_rest);
}

TEST_CASE("ten bits tell the size of any value, at most a sixty-fourth too small") {
  std::size_t last = 0;
  for (std::size_t bytes = 0; bytes < command_bytes_max; bytes += 1 + bytes / 500) {
    const std::uint32_t code = ValueSize::encode(bytes);
    const std::size_t told = ValueSize::decode(code);
    REQUIRE(code < 1U << ValueSize::bits);
    REQUIRE(told <= bytes);
    REQUIRE(bytes - told <= bytes / 64);
    REQUIRE(told >= last);
    last = told;
  }
  CHECK(ValueSize::decode(ValueSize::encode(record_bytes_max)) > 11'000'000);
}

TEST_CASE("a put counts versions and remembers the creation until the key is removed") {
  KeyIndex index;
  CHECK(index.put("a", {2, 0}, 0).outcome().version == 1);
  CHECK(index.put("a", {3, 0}, 0).outcome().version == 2);
  CHECK(index.put("a", {4, 0}, 0).outcome().create_revision == 2);
  CHECK(index.remove("a", {5, 0}));
  CHECK_FALSE(index.remove("a", {6, 0}));
  CHECK(index.find_alive("a") == nullptr);
  const auto again = index.put("a", {7, 0}, 0).outcome();
  CHECK(again.version == 1);
  CHECK(again.create_revision == 7);
}

TEST_CASE("an index restored from its records answers like the original") {
  base::Rng rng(77);
  KeyIndex index;
  struct Restored {
    std::string key;
    RecordId id;
    PutOutcome outcome;
  };
  std::vector<Restored> log;
  for (Revision revision = 2; revision < 2000; ++revision) {
    const auto key = random_key(rng, 60);
    if (rng.chance(2, 3)) {
      log.push_back({key, {revision, 0}, index.put(key, {revision, 0}, value_bytes_of({revision, 0})).outcome()});
    } else if (index.remove(key, {revision, 0})) {
      log.push_back({key, {revision, 0}, {}});
    }
  }
  KeyIndex restored;
  for (const auto& record : log) {
    restored.restore(record.key, record.id, record.outcome, value_bytes_of(record.id), -1);
  }
  restored.check_basic();
  CHECK(restored.record_bytes() == index.record_bytes());
  for (Revision at = 1; at < 2000; at += 13) {
    REQUIRE(records_of(restored, KeyRange::everything(), at) == records_of(index, KeyRange::everything(), at));
    REQUIRE(count_of(restored, KeyRange::everything(), at) == count_of(index, KeyRange::everything(), at));
  }
}

TEST_CASE("a long history of one key is dropped in steps, oldest first") {
  KeyIndex index;
  for (Revision revision = 2; revision <= 101; ++revision) index.put("k", {revision, 0}, 0);
  index.forget_counts(101);
  std::string cursor;
  std::vector<ObsoleteRecords> obsolete;
  REQUIRE(index.collect_obsolete(cursor, 101, 30, 100, obsolete));
  REQUIRE(obsolete.size() == 1);
  CHECK(obsolete[0].count == 30);
  CHECK(cursor == "k");
  index.drop(obsolete[0]);
  CHECK(all_of(index).front() == RecordId{32, 0});
  obsolete.clear();
  CHECK_FALSE(index.collect_obsolete(cursor, 101, 1000, 100, obsolete));
  index.drop(obsolete.at(0));
  CHECK(all_of(index) == std::vector<RecordId>{{101, 0}});
}

TEST_CASE("a tombstone of exactly the compacted revision stays until the next compaction") {
  KeyIndex index;
  index.put("k", {2, 0}, 0);
  index.remove("k", {3, 0});
  base::Rng rng(1);
  compact(index, 3, rng);
  CHECK(all_of(index) == std::vector<RecordId>{{3, 0}});
  compact(index, 4, rng);
  CHECK(all_of(index).empty());
}
