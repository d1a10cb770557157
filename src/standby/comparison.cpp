#include "standby/comparison.hpp"

#include <algorithm>

#include "base/utf8.hpp"

namespace whitewater::standby {
namespace {

constexpr std::int64_t page_keys_max = 500;
constexpr std::size_t page_bytes_max = 1UL << 20;
// To compare a key range with its source cluster, a standby requests this many more keys than it has in that range
// itself. If the source has even more, the rest is compared in the next request.
constexpr std::int64_t spare_keys = 16;
constexpr std::size_t difference_key_bytes_max = 200;

std::string difference_of(const kv::KeyValue& own, const kv::KeyValue& source) {
  if (own.mod_revision != source.mod_revision) {
    return "changed at revision " + std::to_string(own.mod_revision) + " here, and at " +
           std::to_string(source.mod_revision) + " at the source";
  }
  if (own.value != source.value) return "the values differ";
  return own.lease != source.lease ? "the leases differ" : "the versions or the creations differ";
}

}  // namespace

std::variant<kv::ErrorCode, OwnPage> read_own_page(const kv::Store& store, kv::Revision revision,
                                                   const std::string& from) {
  const std::string all(1, '\0');
  OwnPage page;
  page.request = {.key = from.empty() ? all : from, .range_end = all, .limit = page_keys_max, .revision = revision};
  kv::RangeRequest of_keys = page.request;
  of_keys.keys_only = true;
  kv::RangeResult read = store.range(of_keys);
  if (const auto* refused = std::get_if<kv::ErrorCode>(&read)) return *refused;
  const auto& listed = std::get<kv::RangeResponse>(read);
  page.keys_left = static_cast<std::uint64_t>(listed.count);
  for (std::size_t size_bytes = 0; page.pairs.size() < listed.kvs.size() && size_bytes < page_bytes_max;) {
    kv::RangeResult one =
        store.range({.key = listed.kvs[page.pairs.size()].key, .range_end = {}, .revision = revision});
    size_bytes += kv::size_bytes(page.pairs.emplace_back(std::move(std::get<kv::RangeResponse>(one).kvs.at(0))));
  }
  if (page.pairs.size() < page.keys_left) page.request.range_end = page.pairs.back().key + all;
  page.request.limit = static_cast<std::int64_t>(page.pairs.size()) + spare_keys;
  return page;
}

status::ComparedPage compare_page(const OwnPage& own, const kv::RangeResponse& source) {
  status::ComparedPage page{.revision = static_cast<std::uint64_t>(own.request.revision), .keys_left = own.keys_left};
  if (own.pairs.size() < own.keys_left) page.next_key = own.request.range_end;
  if (source.more && !source.kvs.empty()) page.next_key = source.kvs.back().key + '\0';
  const auto note = [&](std::string_view key, const std::string& what) {
    if (++page.difference_count > status::ComparedPage::differences_max) return;
    page.differences.push_back('"' + base::key_text(key.substr(0, difference_key_bytes_max)) + "\": " + what);
  };
  auto theirs = source.kvs.begin();
  for (const kv::KeyValue& ours : own.pairs) {
    if (!page.next_key.empty() && ours.key >= page.next_key) break;
    ++page.keys;
    for (; theirs != source.kvs.end() && theirs->key < ours.key; ++theirs) note(theirs->key, "only at the source");
    if (theirs == source.kvs.end() || theirs->key != ours.key) {
      note(ours.key, "only here");
      continue;
    }
    if (*theirs != ours) note(ours.key, difference_of(ours, *theirs));
    ++theirs;
  }
  for (; theirs != source.kvs.end(); ++theirs) note(theirs->key, "only at the source");
  return page;
}

}  // namespace whitewater::standby
