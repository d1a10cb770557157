#include "backup/snapshot_file.hpp"

#include "kv/fence_id.hpp"

#include <algorithm>
#include <charconv>

#include "backup/etcd_records.hpp"
#include "base/sha256.hpp"

namespace whitewater::backup {
namespace {

// The size of a database is always a multiple of this. etcd's own tools use that fact to detect whether a digest
// follows the database.
constexpr std::uint64_t sector_bytes = 512;
constexpr std::size_t digest_read_bytes = 1UL << 20;
constexpr std::string_view newest_storage_version = "3.7";

// Returns whether this version can read etcd's storage version `version`. The lengths are compared too, because
// "3.10.0" is newer than "3.7.0" although it sorts before it.
bool is_known_storage_version(std::string_view version) {
  const std::string_view minor = version.substr(0, version.rfind('.'));
  return minor.size() == newest_storage_version.size() && minor <= newest_storage_version;
}

std::optional<Provenance> decode_provenance(std::string_view value) {
  const auto cluster = from_big_endian(value.substr(0, value.size() / 2));
  const auto seconds = from_big_endian(value.substr(value.size() / 2));
  if (!cluster || !seconds || *seconds > UINT32_MAX) return std::nullopt;
  return Provenance{base::ClusterId(*cluster), std::chrono::sys_seconds(std::chrono::seconds(*seconds))};
}

}  // namespace

SnapshotFile::SnapshotFile(std::unique_ptr<Input> file, Digest digest, const Progress& progress, CorruptAlarm alarm)
    : file_(std::move(file)), bolt_(std::make_unique<BoltReader>(*file_)) {
  if (!bolt_->has_bucket(bucket::keys) || !bolt_->has_bucket(bucket::meta)) {
    file_->refuse("is a bbolt file of another program than etcd, or is damaged");
  }
  if (has_digest()) {
    check_digest(progress);
  } else if (size_bytes() % sector_bytes != 0) {
    file_->refuse("is cut short, or has bytes behind its end");
  } else if (digest == Digest::required) {
    file_->refuse(
        "has no SHA-256 at its end: it is cut short, or is a copy of etcd's member/snap/db. Such a copy may lack "
        "the last writes; --skip-hash-check takes it");
  }
  read_marks();
  if (alarm == CorruptAlarm::refuses) check_no_corrupt_alarm();
}

bool SnapshotFile::has_digest() const { return size_bytes() % sector_bytes == base::digest_bytes; }

void SnapshotFile::check_digest(const Progress& progress) const {
  const std::uint64_t end = size_bytes() - base::digest_bytes;
  base::Sha256 sum;
  std::string bytes;
  for (std::uint64_t offset = 0; offset < end; offset += bytes.size()) {
    file_->read(offset, std::min<std::uint64_t>(digest_read_bytes, end - offset), bytes);
    sum.add(bytes);
    progress("checking the SHA-256", offset, end);
  }
  file_->read(end, base::digest_bytes, bytes);
  if (bytes != sum.take_digest()) file_->refuse("is damaged: its content does not match its SHA-256");
}

void SnapshotFile::read_marks() {
  bolt_->for_each(bucket::meta, [&](std::string_view key, std::string_view value) {
    if (key == applied_index_key) applied_ = base::Index(from_big_endian(value).value_or(0));
    // `provenance_key` records which Whitewater cluster saved a snapshot, and when. An etcd that was restored from such
    // a snapshot copies the outdated key into its own snapshots. So ignore the key if the file lists members, which
    // only etcd's files do.
    if (key == provenance_key && members().empty()) provenance_ = decode_provenance(value);
    if (key == "storageVersion" && !is_known_storage_version(value)) {
      file_->refuse("is of an etcd after " + std::string(newest_storage_version) +
                    ", which this version does not read");
    }
    if (key != scheduled_compaction_key && key != finished_compaction_key) return;
    const auto mark = decode_revision(value);
    if (!mark) file_->refuse_damaged("a compaction without a revision");
    compacted_ = std::max(compacted_, mark->main);
  });
}

std::vector<std::uint64_t> SnapshotFile::members() const {
  std::vector<std::uint64_t> members;
  bolt_->for_each(bucket::members, [&](std::string_view id, std::string_view) {
    std::from_chars(id.data(), id.data() + id.size(), members.emplace_back(), 16);
  });
  return members;
}

std::vector<std::uint64_t> SnapshotFile::corrupt_members() const {
  std::vector<std::uint64_t> members;
  bolt_->for_each(bucket::alarms, [&](std::string_view key, std::string_view) {
    if (const auto member = decode_corrupt_alarm(key)) members.push_back(*member);
  });
  return members;
}

bool SnapshotFile::is_fenced() const {
  return std::ranges::any_of(corrupt_members(), [members = members()](std::uint64_t id) {
    return kv::looks_like_fence(id) && !members.empty() && std::ranges::count(members, id) == 0;
  });
}

void SnapshotFile::check_no_corrupt_alarm() const {
  if (is_fenced()) {
    file_->refuse(
        "holds the fence of a standby that has taken over from this etcd, so it lacks every write since then. Use the "
        "data of the promoted cluster: its directory, or its `snapshot save`. Only if that cluster and its backups are "
        "lost, `whitewater snapshot restore --ignore-corrupt-alarm` takes this old state");
  }
  const std::vector<std::uint64_t> members = corrupt_members();
  if (members.empty()) return;
  file_->refuse("holds etcd's alarm CORRUPT for member " + base::to_hex(members.front()) +
                ", so its keys may be wrong. Prefer a snapshot from before the alarm, or from another member. To take "
                "this data as it is, run `etcdctl alarm disarm` at that etcd first, or restore the file with "
                "`whitewater snapshot restore --ignore-corrupt-alarm`");
}

Tables SnapshotFile::tables() const {
  Tables tables;
  bolt_->for_each(bucket::leases, [&](std::string_view, std::string_view value) {
    const auto lease = decode_etcd_lease(value);
    if (!lease) file_->refuse_damaged("a lease that does not decode");
    tables.leases.emplace(static_cast<std::uint64_t>(lease->id), *lease);
  });
  bolt_->for_each(bucket::users, [&](std::string_view, std::string_view value) {
    const auto user = decode_etcd_user(value);
    if (!user) file_->refuse_damaged("a user that does not decode");
    tables.users.emplace(user->name, *user);
  });
  bolt_->for_each(bucket::roles, [&](std::string_view, std::string_view value) {
    const auto role = decode_etcd_role(value);
    if (!role) file_->refuse_damaged("a role that does not decode");
    tables.roles.emplace(role->name, *role);
  });
  bolt_->for_each(bucket::auth, [&](std::string_view key, std::string_view value) {
    if (key == auth_enabled_key) tables.auth.is_enabled = value != std::string_view("\0", 1);
    if (key == auth_revision_key) tables.auth.revision = std::max<std::uint64_t>(from_big_endian(value).value_or(1), 1);
  });
  bolt_->for_each(bucket::meta, [&](std::string_view key, std::string_view value) {
    if (key != quotas_key) return;
    auto quotas = decode_quotas(value);
    if (!quotas) file_->refuse_damaged("a quota that does not decode");
    tables.quotas = std::move(*quotas);
  });
  return tables;
}

kv::Revision SnapshotFile::read(const Visit& visit) const {
  kv::RecordId last;
  bolt_->for_each(bucket::keys, [&](std::string_view name, std::string_view value) {
    const auto record = decode_key_value(name, value);
    const kv::RecordId id = decode_revision(name).value_or(kv::RecordId());
    if (!record || id <= last) {
      file_->refuse_damaged("a record that does not decode, after revision " + std::to_string(last.main));
    }
    last = id;
    if (!record->key.empty()) visit(id, *record);
  });
  return std::max({kv::Revision{1}, last.main, compacted_});
}

}  // namespace whitewater::backup
