// A store under seeded commands of every kind, and all that a client can see of a store as text.
#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "backup/memory_files.hpp"
#include "base/crc32c.hpp"
#include "base/rng.hpp"
#include "kv/auth_table.hpp"
#include "kv/command_codec.hpp"
#include "kv/leases.hpp"
#include "kv/quota_record.hpp"
#include "kv/quota_table.hpp"

namespace whitewater::backup::test {

inline std::string keys_at(const kv::Store& store, kv::Revision revision) {
  kv::RangeRequest request;
  request.key = request.range_end = std::string(1, '\0');
  request.revision = revision;
  const kv::RangeResult result = store.range(request);
  const auto* range = std::get_if<kv::RangeResponse>(&result);
  if (range == nullptr) return "refused";
  std::string text;
  for (const kv::KeyValue& pair : range->kvs) {
    text += fmt::format("{} {} {} {} {} {:x}\n", pair.key, pair.create_revision, pair.mod_revision, pair.version,
                        pair.lease, base::crc32c(pair.value));
  }
  return text;
}

// The keys, leases, users, roles and quotas of now.
inline std::string present_of(const kv::Store& store) {
  std::string text = keys_at(store, 0);
  for (const auto& [id, entry] : store.leases().all())
    text += fmt::format("lease {} {} {}\n", id, entry.lease.ttl_seconds, entry.keys.size());
  for (const auto& [name, entry] : store.auth().users())
    text += fmt::format("user {} {} {}\n", name, entry.user.password_hash, fmt::join(entry.user.roles, ","));
  for (const auto& [name, entry] : store.auth().roles()) text += kv::encode_auth_record(entry.role);
  for (const kv::QuotaUse& use : store.quotas().all())
    text += fmt::format("{} {} {}\n", kv::encode_quota(use.quota), use.used.keys, use.used.bytes);
  return text + fmt::format("auth {} {}", store.auth().is_enabled(), store.auth().settings().revision);
}

class RandomStore {
 public:
  explicit RandomStore(std::uint64_t seed) : rng(seed) { apply(kv::RaiseLevel{kv::level_quotas}); }

  void apply(const kv::Command& command) {
    const kv::Actor actor{.is_member = store.level() != 0};
    (void)store.apply(store.applied_index().next(), kv::encode_command(command, actor));
  }
  void persist() { store.persist_upto(store.applied_index()); }
  // A compaction stays `history` revisions behind, and its removals are often half done.
  void change(kv::Revision history = 5) {
    const std::uint64_t kind = rng.in_range(0, 19);
    if (kind < 9)
      return apply(kv::PutRequest{key(), std::string(rng.chance(1, 9) ? 40'000 : rng.in_range(0, 99), 'v'), lease()});
    if (kind < 10) return apply(kv::DeleteRangeRequest{key(), rng.chance(1, 3) ? "l" : ""});
    if (kind < 12) return apply(kv::GrantLease{lease(), static_cast<std::int64_t>(rng.in_range(1, 999))});
    if (kind < 13) return apply(kv::RevokeLease{lease()});
    if (kind < 14) return apply(kv::MarkLeases{{lease()}});
    if (kind < 15)
      return apply(kv::ChangeQuota{{key(), rng.in_range(0, 9), 99'999, rng.chance(1, 2)}, rng.chance(1, 2)});
    if (kind < 17) return change_auth();
    if (kind < 18) return apply(kv::CompactionRequest{store.current_revision() - history});
    persist();
    if (kind < 19) store.compact_step(2);
  }

  base::Rng rng;
  kv::Store store{std::make_unique<kv::MemoryBackend>()};

 private:
  std::string key() { return "k" + std::to_string(rng.in_range(0, 20)); }
  // Also a negative id, which etcd sorts last.
  kv::LeaseId lease() { return static_cast<kv::LeaseId>(rng.in_range(0, 3)) - 1; }
  void change_auth() {
    const auto name = [&] { return rng.chance(1, 2) ? "root" : "other"; };
    apply(kv::ChangeAuth{.kind = static_cast<kv::ChangeAuth::Kind>(rng.in_range(1, 12)),
                         .user = name(),
                         .role = name(),
                         .password_hash = rng.chance(1, 4) ? "" : key(),
                         .token_key = "the secret of tokens",
                         .permission = {static_cast<kv::Access>(rng.in_range(0, 2)), key(), "z"}});
  }
};

// What `work` is refused with; empty if it is not.
inline std::string refusal_of(const std::function<void()>& work) {
  try {
    work();
    return {};
  } catch (const base::FatalError& error) {
    return error.what();
  }
}

}  // namespace whitewater::backup::test
