#include "backup/restore.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <charconv>

#include "backup/etcd_records.hpp"
#include "base/codec.hpp"
#include "base/crc32c.hpp"
#include "base/sha256.hpp"
#include "base/text.hpp"
#include "kv/auth_table.hpp"
#include "kv/command_codec.hpp"
#include "kv/leases.hpp"
#include "kv/quota_record.hpp"
#include "kv/snapshot.hpp"

namespace whitewater::backup {
namespace {

constexpr std::string_view origin_prefix = "restored ";
constexpr std::string_view origin_limit_word = " after ";
// A restored cluster's first revision is the number of seconds since revision_epoch_unix_s, multiplied by
// revisions_per_second. This value grows faster than a cluster can write, so it exceeds every revision that clients
// have seen. Until 2056 it has at most 14 digits, which Lua and JavaScript print exactly. Never change these constants,
// because all initial members must compute the same revision.
constexpr std::int64_t revision_epoch_unix_s = 1'735'689'600;  // This is 2025-01-01 at 00:00 UTC.
constexpr kv::Revision revisions_per_second = 100'000;
constexpr std::size_t origin_hash_bytes = 12;
constexpr std::size_t restore_chunk_bytes = 256UL << 10;
constexpr std::size_t shown_name_bytes = 100;

// Quotes, escapes and shortens a key or name for a message, because it may contain arbitrary bytes.
std::string shown(std::string_view name) {
  const auto is_plain = [](unsigned char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; };
  return "\"" + base::hex_escaped(name.substr(0, shown_name_bytes), is_plain) +
         (name.size() > shown_name_bytes ? "\"..." : "\"");
}

std::size_t encoded_bytes(const kv::RecordView& record) {
  return kv::record_size_bytes(record.tombstone, record.key.size(), record.value.size()) - kv::record_name_bytes;
}

std::string restore_frame(RestoreFrame kind, std::string_view bytes) {
  std::string frame;
  base::ByteWriter writer(frame);
  writer.u8(static_cast<std::uint8_t>(kind));
  writer.blob(bytes);
  return frame;
}

}  // namespace

std::string origin_of(std::string_view configuration) {
  if (!configuration.starts_with(origin_prefix)) return {};
  configuration.remove_prefix(origin_prefix.size());
  return std::string(configuration.substr(0, configuration.find(origin_limit_word)));
}

std::optional<kv::Revision> revision_at_founding(std::string_view configuration, std::uint32_t founded_at) {
  const std::size_t word = configuration.find(origin_limit_word);
  if (word == std::string_view::npos) return std::nullopt;
  const std::string_view digits = configuration.substr(word + origin_limit_word.size());
  kv::Revision limit = revision_max;
  std::from_chars(digits.data(), digits.data() + digits.size(), limit);
  const kv::Revision revision = (founded_at - revision_epoch_unix_s) * revisions_per_second;
  return revision > limit ? std::optional(revision) : std::nullopt;
}

struct Restore::Survey {
  struct Key {
    kv::RecordId newest;
    kv::LeaseId lease = 0;
  };
  struct Large {
    kv::RecordId id;
    // The error message if the record exceeds the size limit, or empty if it does not.
    std::string refusal;
  };
  boost::unordered_flat_map<std::string, Key> alive;
  std::vector<Large> large;
  base::Sha256 content;
};

Restore::Restore(const History& history, RestoreOptions options, Progress progress)
    : history_(history), progress_(std::move(progress)) {
  Survey survey;
  read_keys(survey, options.bump == 0 ? history.compacted() : INT64_MAX);
  const kv::Revision saved = summary_.saved_revision;
  meta_.applied = base::Index(1);
  meta_.current = saved;
  meta_.compacted = history.compacted();
  std::string limit;
  if (options.bump != 0) {
    // Raise the revision well above `options.seen`, the newest revision in the backup folder. Members that restore at
    // slightly different times may see slightly different values there, because the backup may still be running.
    // Rounding to multiples of `options.bump` hides that difference, so that they choose the same revision.
    const kv::Revision later = std::max<kv::Revision>(options.seen - saved, 0);
    const kv::Revision bumps = 1 + (later + options.bump / 2) / options.bump;
    if (bumps > (revision_max - saved) / options.bump) refuse("cannot have its revision moved that far");
    meta_.compacted = meta_.current = saved + bumps * options.bump;
    if (options.follows_founding_time)
      limit = std::string(origin_limit_word) + std::to_string(bumps == 1 ? saved : meta_.current);
  }
  // Choose the revision under which lease, auth and quota records are stored. It must not exceed the restored cluster's
  // first revision. If `limit` is set, the first revision is computed later from the clock, and is only known to exceed
  // `saved`.
  tables_revision_ = limit.empty() ? meta_.current : saved;
  meta_.compaction_finished = meta_.compacted;
  check_sizes(survey);
  encode_tables(history.tables(), survey);
  for (const std::string& record : table_records_) survey.content.add(record);
  survey.content.add(kv::encode_meta(meta_) + limit);
  for (const char byte : survey.content.take_digest().substr(0, origin_hash_bytes)) {
    summary_.origin += fmt::format("{:02x}", static_cast<std::uint8_t>(byte));
  }
  meta_.configuration = base::SharedBytes(std::string(origin_prefix) + summary_.origin + limit);
  summary_.revision = meta_.current;
  summary_.compacted = meta_.compacted;
  summary_.keys = survey.alive.size();
}

void Restore::refuse(const std::string& what) const {
  throw base::FatalError(base::ExitCode::corrupt, history_.name() + " " + what);
}

// Scans all key records, and collects those that a compaction at `compacted` makes obsolete. As in the store, deletions
// at exactly that revision are kept, because a watch may start there.
void Restore::read_keys(Survey& survey, kv::Revision compacted) {
  std::uint64_t done_bytes = 0;
  std::string key;
  std::string summed;
  summary_.saved_revision = history_.read([&](kv::RecordId id, const kv::RecordView& record) {
    key = record.key;
    const auto known = survey.alive.find(key);
    const bool is_alive = known != survey.alive.end();
    if (is_alive && id.main <= compacted) obsolete_.push_back(known->second.newest);
    if (record.tombstone && (id.main < compacted || (!is_alive && id.main > compacted))) obsolete_.push_back(id);
    if (!record.tombstone) survey.alive.insert_or_assign(key, Survey::Key{id, record.lease});
    if (record.tombstone && is_alive) survey.alive.erase(known);

    const std::size_t size_bytes = encoded_bytes(record);
    if (size_bytes > kv::record_bytes_max || key.size() > kv::key_bytes_max) {
      survey.large.push_back({id, fmt::format("holds the key {} of {} bytes with a value of {} bytes, at revision {}",
                                              shown(key), key.size(), record.value.size(), id.main)});
    } else if (size_bytes > kv::ordinary_command_bytes_max) {
      survey.large.push_back({id, {}});
    }
    summed.clear();
    base::ByteWriter writer(summed);
    for (const std::int64_t number :
         {id.main, std::int64_t{id.sub}, record.create_revision, record.version, record.lease})
      writer.u64(static_cast<std::uint64_t>(number));
    writer.u32(base::crc32c(record.key));
    writer.u32(base::crc32c(record.value));
    survey.content.add(summed);
    done_bytes += size_bytes;
    progress_("checking the keys", done_bytes, history_.size_bytes());
  });
  std::ranges::sort(obsolete_);
}

void Restore::check_sizes(const Survey& survey) {
  for (const Survey::Large& large : survey.large) {
    if (std::ranges::binary_search(obsolete_, large.id)) continue;
    meta_.level = kv::level_large_entries;
    if (large.refusal.empty()) continue;
    refuse(fmt::format(
        "{}. The limit is {} MiB for both, and 2 MiB for a key. Shorten or delete it at the source, compact, and save again",
        large.refusal, kv::record_bytes_max >> 20));
  }
}

void Restore::encode_tables(Tables tables, const Survey& survey) {
  std::size_t lost_leases = 0;
  for (const auto& [key, state] : survey.alive) {
    // If a key's lease is missing, etcd keeps the key forever. This store requires the lease to exist, so create it
    // with the maximum TTL.
    const kv::Lease lasting{.id = state.lease, .ttl_seconds = kv::ttl_seconds_max};
    if (state.lease != 0 && tables.leases.emplace(static_cast<std::uint64_t>(state.lease), lasting).second)
      ++lost_leases;
  }
  if (lost_leases != 0) {
    summary_.warnings.push_back(
        fmt::format("keys refer to {} leases that {} does not hold; they are restored as leases that never end",
                    lost_leases, history_.name()));
  }
  for (auto& [id, lease] : tables.leases) {
    // Give each lease its full TTL. The backup does not know when the lease was last renewed, and a lease must not
    // expire early.
    lease.remaining_seconds = 0;
    table_records_.push_back(kv::encode_record(lease));
  }

  std::size_t auth_bytes = 0;
  const auto add_auth = [&](const kv::AuthRecord& record, const std::string& name) {
    const std::string& bytes = table_records_.emplace_back(kv::encode_auth_record(record));
    auth_bytes += bytes.size();
    if (bytes.size() <= kv::auth_record_bytes_max && kv::decode_auth_record(bytes)) return;
    refuse(fmt::format("holds the user or role {}. The limit is {} bytes for a name, and 1 MiB for all of one",
                       shown(name), kv::auth_name_bytes_max));
  };
  for (auto& [name, user] : tables.users) {
    user.password_revision = tables.auth.revision;
    add_auth(user, name);
  }
  for (const auto& [name, role] : tables.roles) add_auth(role, name);
  if (auth_bytes != 0 || tables.auth.is_enabled || tables.auth.revision > 1) add_auth(tables.auth, {});
  if (auth_bytes > kv::auth_bytes_max || tables.users.size() + tables.roles.size() > kv::auth_names_max) {
    refuse(fmt::format("holds more users and roles than the limit: {} of them, or {} MiB", kv::auth_names_max,
                       kv::auth_bytes_max >> 20));
  }
  if (tables.quotas.size() > kv::Quota::count_max)
    refuse(fmt::format("holds more than {} quotas", kv::Quota::count_max));
  for (const auto& [prefix, quota] : tables.quotas) table_records_.push_back(kv::encode_quota(quota));
  if (!tables.quotas.empty()) meta_.level = std::max(meta_.level, kv::level_quotas);
  if (!table_records_.empty()) meta_.level = std::max(meta_.level, kv::level_leases);
  meta_.lease_changes = static_cast<std::uint32_t>(table_records_.size());
  summary_.leases = tables.leases.size();
  summary_.users = tables.users.size();
  summary_.roles = tables.roles.size();
  summary_.quotas = tables.quotas.size();
  summary_.has_auth = tables.auth.is_enabled;
}

void Restore::write(const std::function<void(std::string_view)>& take) const {
  const kv::SnapshotHeader header{meta_};
  take(restore_frame(RestoreFrame::header, kv::encode_snapshot_header(header)));
  kv::SnapshotEncoder encoder(header);
  const auto add = [&](kv::RecordId id, std::string_view bytes) {
    if (!encoder.has_room(bytes.size(), restore_chunk_bytes))
      take(restore_frame(RestoreFrame::chunk, encoder.take_chunk()));
    encoder.add(id, bytes);
  };
  auto obsolete = obsolete_.begin();
  std::uint64_t done_bytes = 0;
  history_.read([&](kv::RecordId id, const kv::RecordView& record) {
    done_bytes += encoded_bytes(record);
    progress_("restoring", done_bytes, history_.size_bytes());
    while (obsolete != obsolete_.end() && *obsolete < id) ++obsolete;
    if (obsolete == obsolete_.end() || *obsolete != id) add(id, kv::encode_record(record));
  });
  std::uint32_t sub = kv::record_sub_lease;
  for (const std::string& record : table_records_) add({tables_revision_, sub++}, record);
  if (!encoder.is_empty()) take(restore_frame(RestoreFrame::chunk, encoder.take_chunk()));
  std::string total;
  base::ByteWriter writer(total);
  writer.u64(encoder.total().record_count);
  writer.u32(encoder.total().checksum);
  take(restore_frame(RestoreFrame::total, total));
}

}  // namespace whitewater::backup
