// `whitewater ls` lists the keys under a prefix, grouped into folders at each slash. It reads key names and counts, but
// no values.
#include <fmt/format.h>

#include <boost/json/serialize.hpp>

#include "base/text.hpp"
#include "base/utf8.hpp"
#include "cli/ask.hpp"
#include "cli/keys/commands.hpp"
#include "cli/quoted_text.hpp"
#include "cli/top_report.hpp"
#include "cli/undo/session.hpp"
#include "cli/undo/wording.hpp"
#include "options/value.hpp"
#include "status/top.hpp"

namespace whitewater::cli {
namespace {

constexpr std::int64_t listed_page_min = 16;
constexpr std::int64_t listed_page_max = 16'384;
// How long `whitewater ls` spends on fetching the sizes of the keys and folders that it lists. Each size needs its own
// request, so a long listing shows only some of them.
constexpr auto sizing_time_max = std::chrono::seconds(2);

struct Entry {
  std::string path;
  std::size_t level = 0;
  bool is_folder = false;
  std::int64_t keys = 0;
  // The size of this key and its value, or for a folder the total over all keys below it. Unset if it is not known.
  std::optional<std::int64_t> bytes{};
};

// Adds `key` and its parent folders to `entries`, down to `depth` levels. `open` holds the positions in `entries` of
// the previous key's parent folders.
void add_key(std::vector<Entry>& entries, std::vector<std::size_t>& open, const std::string& key,
             std::size_t prefix_bytes, std::size_t depth) {
  while (!open.empty() && !key.starts_with(entries[open.back()].path)) open.pop_back();
  while (open.size() < depth) {
    const std::size_t slash = key.find('/', open.empty() ? prefix_bytes : entries[open.back()].path.size());
    if (slash == std::string::npos) break;
    entries.push_back({key.substr(0, slash + 1), open.size(), true});
    open.push_back(entries.size() - 1);
  }
  for (const std::size_t folder : open) ++entries[folder].keys;
  if (open.size() < depth) entries.push_back({key, open.size(), false, 1});
}

// Lists the keys under `prefix`, reading them in pages. If a page ends inside a folder at the deepest listed level, the
// remaining keys of that folder are only counted, not fetched.
std::vector<Entry> list_entries(undo::Cluster& cluster, const std::string& prefix, std::size_t depth) {
  const auto ask = [&](const undo::KeyRange& range, std::int64_t limit) {
    etcdserverpb::RangeRequest request;
    undo::set_range(request, range);
    request.set_revision(cluster.revision());
    request.set_keys_only(true);
    request.set_count_only(limit == 0);
    request.set_limit(limit);
    return cluster.ask<etcdserverpb::RangeResponse>(reading("/etcdserverpb.KV/Range"), request);
  };
  std::vector<Entry> entries;
  std::vector<std::size_t> open;
  undo::KeyRange rest{prefix, base::end_of_prefix(prefix)};
  for (std::int64_t limit = listed_page_min;;) {
    const auto page = ask(rest, limit);
    // Look for slashes from position 1 at the earliest, because a leading slash is part of the first folder's name.
    for (const auto& pair : page.kvs())
      add_key(entries, open, pair.key(), std::max<std::size_t>(prefix.size(), 1), depth);
    cluster.observer().on_count("listing", entries.size(), 0);
    if (!page.more() || page.kvs().empty() || page.kvs().rbegin()->key() < rest.begin) return entries;
    rest.begin = page.kvs().rbegin()->key() + '\0';
    std::int64_t skipped = 0;
    if (open.size() == depth) {
      const std::string end = base::end_of_prefix(entries[open.back()].path);
      skipped = ask({std::exchange(rest.begin, end), end}, 0).count();
      for (const std::size_t folder : open) entries[folder].keys += skipped;
    }
    limit = skipped > listed_page_max / 64 ? listed_page_min : std::min(limit * 4, listed_page_max);
  }
}

// Sets the size of each entry. etcd's API cannot report a size without sending the value. So this function requests
// Whitewater's `top` report for each entry's path, which gives the total size of all keys with that prefix.
void add_sizes(undo::Cluster& cluster, std::vector<Entry>& entries) {
  const auto deadline = Clock::now() + sizing_time_max;
  for (const bool is_for_folders : {true, false}) {
    for (Entry& entry : entries) {
      if (entry.is_folder != is_for_folders || Clock::now() >= deadline) continue;
      const auto top = status::parse_top(cluster.get_page(top_target(entry.path, 1)).body);
      if (!top || !top->keys) return;
      entry.bytes = top->keys->total.alive.bytes;
    }
  }
  // The sizes fetched above are totals by prefix, so the size of the key `app` includes `app2` and `app/`. Subtract the
  // sizes of such siblings, which directly follow the key in the sorted `entries`.
  for (auto key = entries.rbegin(); key != entries.rend(); ++key) {
    for (auto next = key.base(); !key->is_folder && next != entries.end() && next->path.starts_with(key->path);
         ++next) {
      if (next->level == key->level)
        key->bytes = key->bytes && next->bytes ? std::optional(*key->bytes - *next->bytes) : std::nullopt;
    }
  }
}

std::string format_entry(const Entry& entry, bool is_json) {
  if (!is_json) {
    return fmt::format("{:>11}  {:>9}  {:{}}{}\n", with_commas(static_cast<std::uint64_t>(entry.keys)),
                       entry.bytes > 0 ? describe_bytes(static_cast<std::uint64_t>(*entry.bytes)) : "-", "",
                       2 * entry.level, base::key_text(entry.path));
  }
  boost::json::object object = json_of_key(entry.path);
  object.insert({{"is_prefix", entry.is_folder}, {"level", entry.level + 1}, {"keys", entry.keys}});
  if (entry.bytes > 0) object["bytes"] = *entry.bytes;
  return serialize(object);
}

}  // namespace

int list_keys(const Line& line) {
  std::size_t depth = line.is_on("--tree") ? SIZE_MAX : 1;
  if (line.has("--depth")) depth = options::parse_count(line.text("--depth")).value_or(0);
  if (depth == 0) throw is_not("--depth", line.text("--depth"), "a number from 1");
  const std::string prefix = line.words.empty() ? "" : line.words.front();
  Console console;
  undo::Cluster cluster(connect(line), prefix, console.observer());
  std::vector<Entry> entries = list_entries(cluster, prefix, depth);
  // Treat `ls /config` as `ls /config/` if all keys that start with `/config` are inside that folder.
  if (!entries.empty() && entries.front().path == prefix + "/" && entries.back().path.starts_with(prefix + "/"))
    entries = list_entries(cluster, prefix + "/", depth);
  if (!cluster.is_etcd()) add_sizes(cluster, entries);

  const bool is_json = line.output == Output::json;
  std::string out = is_json ? "[" : (entries.empty() ? "" : "       KEYS       SIZE  NAME\n");
  for (const Entry& entry : entries) {
    out += (is_json && &entry != entries.data() ? "," : "") + format_entry(entry, is_json);
    if (out.size() >= printed_at_once_bytes) console.print(std::exchange(out, {}));
  }
  console.print(out + (is_json ? "]\n" : ""));
  if (entries.empty() && !is_json) console.note("no key begins with " + quote(prefix));
  return entries.empty() ? CliExit::not_found : CliExit::ok;
}

}  // namespace whitewater::cli
