#include "standby/load_plan.hpp"

#include <array>
#include <boost/unordered/unordered_flat_map.hpp>
#include <cstring>
#include <set>

#include "base/crc32c.hpp"
#include "base/sha256.hpp"
#include "kv/quota_record.hpp"

namespace whitewater::standby {
namespace {

// The first sub-revision for tombstones that a standby creates itself. A standby creates one if its source cluster has
// deleted a key and compacted the deletion before it was replicated. The value is far above the sub-revisions of any
// real transaction.
constexpr std::uint32_t hidden_sub_first = 1U << 30;

// A 128-bit hash that is kept in place of a key, because keys can be long.
using KeyDigest = std::array<std::uint64_t, 2>;
KeyDigest digest_of_key(std::string_view key) {
  KeyDigest digest{};
  std::memcpy(digest.data(), base::sha256(key).data(), sizeof digest);
  return digest;
}

// A summary of a key's newest MVCC record, either in the standby's store or in a snapshot of its source cluster.
// is_same_pair() ignores the sub-revision, because the source may use up sub-revisions for internal changes that the
// standby never sees.
struct Newest {
  kv::RecordId id;  // The record's id, or zero if the key has no record.
  std::uint32_t checksum = 0;
  bool is_alive = false;

  static Newest of(kv::RecordId id, const kv::RecordView& record) {
    return {id, base::crc32c(kv::encode_record(record)), !record.tombstone};
  }
  [[nodiscard]] bool is_same_pair(const Newest& other) const {
    return is_alive && other.is_alive && id.main == other.id.main && checksum == other.checksum;
  }
};

class LoadPlan {
 public:
  LoadPlan(const backup::History& snapshot, const kv::BackendView& own, const LoadOrder& order,
           const backup::Progress& progress, const TakeCommand& take)
      : snapshot_(snapshot),
        own_(own),
        order_(order),
        progress_(progress),
        take_(take),
        compacted_(snapshot.compacted()),
        steps_(order.position, take) {}

  Answer<void> run() {
    survey_snapshot();
    survey_own();
    if (auto failure = compare()) return std::move(*failure);
    if (auto changed = compare_tables(); !changed) return changed;
    if (!order_.has_begun) {
      take_(kv::encode_step(
          kv::BeginLoad{{order_.mark.cluster, order_.mark.index, revision_}, revision_, order_.reason}));
    }
    copy_records();
    take_(kv::encode_step(kv::EndLoad{steps_.flush(), revision_, compacted_}));
    return {};
  }

 private:
  struct Key {
    // The key's state according to the source cluster's snapshot. It is taken at the standby's current revision or at
    // the snapshot's compaction revision, whichever is later.
    Newest source;
    Newest own;
  };

  void read_snapshot(const char* step, const backup::History::Visit& visit) {
    std::uint64_t done_bytes = 0;
    revision_ = snapshot_.read([&](kv::RecordId id, const kv::RecordView& record) {
      done_bytes += kv::record_size_bytes(record.tombstone, record.key.size(), record.value.size());
      progress_(step, done_bytes, snapshot_.size_bytes());
      visit(id, record);
    });
  }

  void read_own(const std::function<void(kv::RecordId, std::string_view)>& visit) const {
    std::uint64_t done_bytes = 0;
    own_.for_each_after({}, [&](kv::RecordId id, std::string_view bytes) {
      progress_("reading the own keys", done_bytes += bytes.size(), 0);
      visit(id, bytes);
      return true;
    });
  }

  void survey_snapshot() {
    read_snapshot("reading the snapshot", [&](kv::RecordId id, const kv::RecordView& record) {
      if (id > order_.position && record.lease != 0) used_leases_.insert(record.lease);
      if (id <= order_.position || id.main <= compacted_)
        keys_[digest_of_key(record.key)].source = Newest::of(id, record);
    });
  }

  void survey_own() {
    read_own([&](kv::RecordId id, std::string_view bytes) {
      if (id.sub >= kv::record_sub_lease) return (void)own_tables_.apply(bytes);
      const kv::RecordView record = kv::decode_own_record(bytes);
      keys_[digest_of_key(record.key)].own = Newest::of(id, record);
    });
  }

  // Returns whether the standby still holds this key although its source cluster has since deleted it and compacted the
  // deletion away. The source's snapshot then has no tombstone to copy.
  [[nodiscard]] bool has_hidden_deletion(const Key& key) const {
    const bool is_loaded = key.source.id > order_.position && (key.source.is_alive || key.source.id.main == compacted_);
    return key.own.is_alive && !key.source.is_alive && !is_loaded;
  }

  // Returns the record id for the first tombstone that the standby creates itself. Such tombstones replace deletions
  // that the standby's source cluster has already compacted. They go at the end of the revision just before the
  // compaction revision, where no watch can see them. If the standby's store is already past that point, they follow
  // its last record.
  [[nodiscard]] kv::RecordId first_hidden_id() const {
    const kv::RecordId at = order_.position;
    const kv::RecordId earliest = at.sub >= kv::record_sub_lease
                                      ? kv::RecordId{at.main + 1, hidden_sub_first}
                                      : kv::RecordId{at.main, std::max(at.sub + 1, hidden_sub_first)};
    return std::max(earliest, {compacted_ - 1, hidden_sub_first});
  }

  std::optional<Failure> compare() {
    const std::string own_revision = std::to_string(order_.position.main);
    if (revision_ < order_.position.main) {
      return restored_source("its snapshot ends at revision " + std::to_string(revision_) + ", before " + own_revision);
    }
    std::size_t differences = 0;
    for (const auto& [digest, key] : keys_) {
      const bool is_old = key.source.is_alive && key.source.id <= order_.position;
      if (is_old && !key.source.is_same_pair(key.own)) ++differences;
      if (has_hidden_deletion(key)) ++(first_hidden_id().main <= compacted_ ? hidden_count_ : differences);
    }
    if (differences == 0) return std::nullopt;
    return restored_source("keys that differ up to revision " + own_revision + ": " + std::to_string(differences));
  }

  // Collects the changes that bring the standby's users, roles, leases and quotas in line with the snapshot. Leases
  // that the snapshot lacks are not removed here, because the leader's next poll of the source cluster removes them.
  Answer<void> compare_tables() {
    backup::Tables tables = snapshot_.tables();
    if (auto changed = add_user_changes(own_tables_, tables, order_.token_key, table_changes_); !changed)
      return changed;
    for (const auto& [id, lease] : tables.leases) {
      table_changes_.set.push_back(kv::encode_record(kv::Lease{.id = lease.id, .ttl_seconds = lease.ttl_seconds}));
      used_leases_.erase(lease.id);
    }
    for (const kv::LeaseId id : used_leases_)
      table_changes_.set.push_back(kv::encode_record(kv::lease_without_ttl(id)));
    if (order_.position.main > 1) return {};
    for (const auto& [prefix, quota] : tables.quotas) table_changes_.set.push_back(kv::encode_quota(quota));
    return {};
  }

  void copy_records() {
    read_snapshot("loading the snapshot", [&](kv::RecordId id, const kv::RecordView& record) {
      if (id <= order_.position) return;
      // Skip the records that compaction has made obsolete. A tombstone exactly at the compaction revision is kept,
      // because a watch may start at that revision.
      const bool is_obsolete =
          id.main < compacted_ && (record.tombstone || keys_.at(digest_of_key(record.key)).source.id != id);
      if (is_obsolete) return;
      if (id > first_hidden_id()) add_hidden_deletions();
      add({id.sub, {record.tombstone, kv::to_key_value(id, record)}});
    });
    add_hidden_deletions();
    add_tables();
  }

  void add_hidden_deletions() {
    if (std::exchange(hidden_count_, 0) == 0) return;
    kv::RecordId next = first_hidden_id();
    read_own([&](kv::RecordId id, std::string_view bytes) {
      if (id.sub >= kv::record_sub_lease) return;
      const std::string_view name = kv::decode_own_record(bytes).key;
      const Key& key = keys_.at(digest_of_key(name));
      if (key.own.id != id || !has_hidden_deletion(key)) return;
      add({next.sub++, {true, {.key = std::string(name), .mod_revision = next.main, .value = {}}}});
    });
  }

  // Adds a key's record from the snapshot to the commands that load the standby's store. Leases, users and roles should
  // be loaded before any keys. The store accepts them only between two revisions, and an interrupted load may resume in
  // the middle of one. So add_tables() runs just before the first record of the next revision.
  void add(kv::LoadedRecord record) {
    if (record.id().main > order_.position.main) add_tables();
    steps_.add(std::move(record));
  }

  void add_tables() {
    if (std::exchange(has_added_tables_, true)) return;
    steps_.flush();
    if (table_changes_.set.empty() && table_changes_.removed.empty()) return;
    add_table_steps(table_changes_, take_);
    steps_.end_revision();
  }

  const backup::History& snapshot_;
  const kv::BackendView& own_;
  const LoadOrder& order_;
  const backup::Progress& progress_;
  const TakeCommand& take_;
  kv::Revision compacted_;
  kv::Revision revision_ = 1;
  // The map can be unordered because its iteration order affects no output.
  boost::unordered_flat_map<KeyDigest, Key> keys_;
  std::size_t hidden_count_ = 0;
  std::set<kv::LeaseId> used_leases_;
  backup::Tables own_tables_;
  kv::MirrorTables table_changes_{kv::MirrorTables::Cause::load};
  bool has_added_tables_ = false;
  RecordSteps steps_;
};

}  // namespace

Answer<void> plan_load(const backup::History& snapshot, const kv::BackendView& own, const LoadOrder& order,
                       const backup::Progress& progress, const TakeCommand& take) {
  return LoadPlan(snapshot, own, order, progress, take).run();
}

}  // namespace whitewater::standby
