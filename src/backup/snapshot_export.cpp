#include "backup/snapshot_export.hpp"

#include <algorithm>

#include "backup/etcd_records.hpp"
#include "base/assert.hpp"
#include "base/big_endian.hpp"
#include "kv/damage.hpp"

namespace whitewater::backup {
namespace {

// The limits on the data that one call of SnapshotExport::write_some() processes. They keep that call to about half a
// millisecond.
constexpr std::size_t slice_bytes = 256UL << 10;
constexpr std::size_t slice_records = 1024;

// Writes the next batch of rows after the key `last`, and updates `last`. Returns true when it reaches the end of the
// table.
template <class Key, class Row, class Write>
bool write_rows(const std::map<Key, Row>& table, std::optional<Key>& last, Write write) {
  auto row = last ? table.upper_bound(*last) : table.begin();
  for (std::size_t count = 0; row != table.end() && count < slice_records; ++row, ++count) {
    write(row->first, row->second);
    last = row->first;
  }
  if (row == table.end()) last.reset();
  return row == table.end();
}

}  // namespace

SnapshotExport::SnapshotExport(std::unique_ptr<kv::BackendView> view, Provenance provenance)
    : view_(std::move(view)), meta_(view_->meta()), provenance_(provenance) {}

std::size_t SnapshotExport::measure_some() {
  WW_ASSERT(!is_measured());
  layout_ = write_some();
  const std::size_t made_bytes = pass_.writer.output().size();
  pass_.writer.output().clear();
  if (!layout_) return made_bytes;
  pass_ = {};
  remaining_bytes_ = layout_->pages * layout_->page_bytes;
  for (std::uint64_t page = 0; page < meta_pages; ++page) pass_.writer.output() += encode_meta_page(page, *layout_);
  return made_bytes;
}

std::string SnapshotExport::take(std::size_t bytes_max) {
  WW_ASSERT(is_measured());
  const std::size_t wanted = std::min<std::uint64_t>(bytes_max, remaining_bytes_);
  std::string& output = pass_.writer.output();
  if (output.size() - taken_bytes_ < wanted) output.erase(0, std::exchange(taken_bytes_, 0));
  while (output.size() - taken_bytes_ < wanted) {
    const auto layout = write_some();
    WW_ASSERT_MSG(!layout || layout == layout_, "a view stands still");
  }
  std::string bytes = output.substr(taken_bytes_, wanted);
  taken_bytes_ += wanted;
  remaining_bytes_ -= wanted;
  digest_.add(bytes);
  return bytes;
}

std::string SnapshotExport::take_digest() {
  WW_ASSERT(is_measured() && remaining_bytes_ == 0);
  return digest_.take_digest();
}

std::optional<BoltMeta> SnapshotExport::write_some() {
  BoltWriter& writer = pass_.writer;
  const auto end = [&](const char* name, Stage next) {
    writer.end_bucket(name);
    pass_.stage = next;
  };
  const auto add_lease = [&](std::uint64_t id, const kv::Lease& lease) {
    writer.add(base::to_big_endian(id), encode_etcd_lease(lease));
  };
  const auto add_user = [&](const std::string& name, const kv::User& user) {
    writer.add(name, encode_etcd_user(user));
  };
  const auto add_role = [&](const std::string& name, const kv::Role& role) {
    writer.add(name, encode_etcd_role(role));
  };
  switch (pass_.stage) {
    case Stage::keys:
      if (write_keys()) end(bucket::keys, Stage::leases);
      break;
    case Stage::leases:
      if (write_rows(tables_.leases, pass_.last_lease, add_lease)) end(bucket::leases, Stage::users);
      break;
    case Stage::users:
      if (write_rows(tables_.users, pass_.last_name, add_user)) end(bucket::users, Stage::roles);
      break;
    case Stage::roles:
      if (write_rows(tables_.roles, pass_.last_name, add_role)) end(bucket::roles, Stage::rest);
      break;
    case Stage::rest:
      write_rest();
      // Derive bbolt's transaction id from the applied index, so that a later state has a higher id, as in etcd. Add
      // `meta_pages` (2), because a new bbolt file uses the ids 0 and 1 for its two meta pages.
      return writer.finish(meta_.applied.value + meta_pages);
  }
  return std::nullopt;
}

bool SnapshotExport::write_keys() {
  std::size_t records = 0;
  std::size_t bytes = 0;
  bool has_more = false;
  std::string value;
  view_->for_each_after(pass_.position, [&](kv::RecordId id, std::string_view encoded) {
    has_more = records++ == slice_records || bytes >= slice_bytes;
    if (has_more) return false;
    bytes += encoded.size();
    pass_.position = id;
    if (id.sub >= kv::record_sub_lease) {
      if (is_measured() || tables_.apply(encoded)) return true;
    } else if (const auto record = kv::decode_record(encoded)) {
      encode_key_value(id, *record, value);
      pass_.writer.add(encode_revision(id, record->tombstone), value);
      pass_.last_change = id.main;
      return true;
    }
    const std::string sentence = "a record of the store does not decode";
    view_->note_damage(sentence);
    throw kv::StoreDamage(sentence);
  });
  if (has_more) return false;
  // etcdutl takes a snapshot's revision only from its last key record. So if no record has the store's current
  // revision, append an empty record with that revision. `etcdutl snapshot restore --bump-revision` writes the same
  // kind of record.
  if (meta_.current > pass_.last_change) pass_.writer.add(encode_revision({meta_.current, 0}), {});
  return true;
}

// Writes the remaining buckets. The file states no storage version, so that every etcd since 3.4 accepts it. The member
// buckets stay empty, because a restore fills them.
void SnapshotExport::write_rest() {
  BoltWriter& writer = pass_.writer;
  writer.add(auth_enabled_key, std::string(1, tables_.auth.is_enabled ? 1 : 0));
  writer.add(auth_revision_key, base::to_big_endian(tables_.auth.revision));
  writer.end_bucket(bucket::auth);
  writer.add(applied_index_key, base::to_big_endian(meta_.applied.value));
  if (meta_.compaction_finished >= 0)
    writer.add(finished_compaction_key, encode_revision({meta_.compaction_finished, 0}));
  if (meta_.compacted >= 0) writer.add(scheduled_compaction_key, encode_revision({meta_.compacted, 0}));
  if (!tables_.quotas.empty()) writer.add(quotas_key, encode_quotas(tables_.quotas));
  const auto saved_at = static_cast<std::uint64_t>(provenance_.time.time_since_epoch().count());
  writer.add(provenance_key, base::to_big_endian(provenance_.cluster.value) + base::to_big_endian(saved_at));
  writer.end_bucket(bucket::meta);
  for (const char* name : {bucket::alarms, "cluster", bucket::members, "members_removed"}) writer.end_bucket(name);
}

}  // namespace whitewater::backup
