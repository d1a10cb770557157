#include "sim/revision_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <set>

#include "kv/command_codec.hpp"
#include "sim/access_model.hpp"
#include "sim/failure.hpp"
#include "sim/quota_model.hpp"
#include "sim/real_time_check.hpp"

namespace whitewater::sim {
namespace {

struct KeyChange {
  kv::Revision revision;
  Value value;
};

// The model: every change of every key, in order.
class Replay {
 public:
  explicit Replay(const std::vector<core::Entry>& committed) {
    for (const core::Entry& entry : committed) {
      if (!core::is_command(entry.type)) continue;
      std::string_view bytes = entry.payload.view();
      const kv::Actor actor = kv::take_actor(bytes);
      auto command = kv::decode_command(bytes);
      require(command.has_value(),
              [&] { return fmt::format("committed entry {} does not decode", entry.index.value); });
      if (access_.allows(actor, *command)) std::visit([&](const auto& request) { run(request); }, *command);
    }
  }

  [[nodiscard]] Value at(const std::string& key, kv::Revision revision) const {
    const KeyChange* change = change_at(key, revision);
    return change == nullptr ? absent : change->value;
  }
  // The newest change of the key at or before the revision.
  [[nodiscard]] const KeyChange* change_at(const std::string& key, kv::Revision revision) const {
    const auto found = changes_.find(key);
    if (found == changes_.end()) return nullptr;
    const auto after = std::upper_bound(found->second.begin(), found->second.end(), revision,
                                        [](kv::Revision r, const KeyChange& change) { return r < change.revision; });
    return after == found->second.begin() ? nullptr : &*std::prev(after);
  }
  [[nodiscard]] kv::Revision revision() const { return revision_; }
  [[nodiscard]] kv::Revision compacted() const { return compacted_; }
  [[nodiscard]] const std::map<std::string, std::vector<KeyChange>>& changes() const { return changes_; }

 private:
  void change(const std::string& key, Value value) { changes_[key].push_back({++revision_, value}); }
  void run(const kv::PutRequest& request) {
    const Value value = value_of_text(request.value);
    require(written_.insert(value).second, [&] { return fmt::format("value {} was written twice (S53)", value); });
    if (quotas_.try_put(request.key, request.value.size())) change(request.key, value);
  }
  void run(const kv::DeleteRangeRequest& request) {
    if (at(request.key, revision_) != absent) change(request.key, absent);
    quotas_.remove(request.key);
  }
  void run(const kv::CompactionRequest& request) {
    if (request.revision <= revision_) compacted_ = std::max(compacted_, request.revision);
  }
  // The clients' transactions compare the value of one key (or its absence) and put that key.
  void run(const kv::TxnRequest& request) {
    if (request.compare.empty()) return;  // a follower's own, after a new connection
    const kv::Compare& compare = request.compare.front();
    const Value found = at(compare.key, revision_);
    const bool holds = compare.target == kv::CompareTarget::create
                           ? found == absent
                           : found != absent && value_of_text(compare.value) == found;
    if (holds) run(std::get<kv::PutRequest>(request.success.at(0).op));
  }

  void run(const kv::ChangeAuth& change) { access_.apply(change); }
  void run(const kv::ChangeQuota& change) { quotas_.apply(change); }
  // Leases here hold no keys, so that their commands change no revision.
  void run(const auto& /*lease_command*/) {}

  AccessModel access_;
  QuotaModel quotas_;
  kv::Revision revision_ = 1;
  kv::Revision compacted_ = 0;
  std::map<std::string, std::vector<KeyChange>> changes_;
  std::set<Value> written_;
};

void check_answer(const Replay& replay, const ClientRecord& record) {
  const Operation& op = record.operation;
  const std::string key = key_name(op.key);
  const kv::Revision revision = record.asked.value_or(*record.revision);
  const auto fail = [&](std::string_view why) {
    throw Failure(ExitClass::correctness, fmt::format("{} at revision {}: {}", describe(op), revision, why));
  };
  if (*record.revision > replay.revision()) fail("the committed log never gets that far");
  if (revision > *record.revision) fail("it comes from a store that has not got that far");
  const KeyChange* change = replay.change_at(key, revision);
  const Value value = change == nullptr ? absent : change->value;
  const bool wrote = op.kind == OpKind::put || (op.kind != OpKind::get && op.succeeded.value_or(false));
  if (wrote) {
    if (change == nullptr || change->revision != revision) fail("the acknowledged write is not in the committed log");
    if (value != (op.kind == OpKind::remove ? absent : op.argument)) fail("the revision holds another write");
    if (op.observed && *op.observed != replay.at(key, revision - 1)) fail("the value before is not what it saw");
    return;
  }
  if (op.kind == OpKind::remove && value != absent) fail("there was something to remove");
  if (op.observed && *op.observed != value) fail(fmt::format("the value at that revision is {}", value));
  if (record.mod_revision && (change == nullptr || change->revision != *record.mod_revision)) {
    fail("the modification revision is wrong");
  }
}

}  // namespace

std::string key_name(std::uint32_t key) { return "key-" + std::to_string(key); }

std::string value_text(Value value, std::size_t size_bytes) {
  std::string text = std::to_string(value);
  if (text.size() < size_bytes) text.append(size_bytes - text.size(), '.');
  return text;
}

Value value_of_text(std::string_view text) {
  Value value = absent;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), value);
  require(parsed.ec == std::errc{} && value != absent,
          [&] { return "a value that no client wrote: " + std::string(text.substr(0, 40)); });
  return value;
}

void check_revisions(const std::vector<core::Entry>& committed, const History& history) {
  const Replay replay(committed);
  for (const ClientRecord& record : history) {
    if (record.operation.completed && record.revision) check_answer(replay, record);
    require(!record.is_compacted || *record.asked < replay.compacted(), [&] {
      return fmt::format("{} at revision {} is said to be compacted, and compaction got only to {}",
                         describe(record.operation), *record.asked, replay.compacted());
    });
  }
  check_real_time(history);
}

std::vector<ChangeOfKey> all_changes(const std::vector<core::Entry>& committed) {
  const Replay replay(committed);
  std::vector<ChangeOfKey> all;
  for (const auto& [key, changes] : replay.changes()) {
    for (const KeyChange& change : changes) all.push_back({change.revision, key, change.value});
  }
  std::sort(all.begin(), all.end(), [](const ChangeOfKey& a, const ChangeOfKey& b) { return a.revision < b.revision; });
  return all;
}

std::vector<std::pair<std::string, Value>> final_content(const std::vector<core::Entry>& committed) {
  const Replay replay(committed);
  std::vector<std::pair<std::string, Value>> content;
  for (const auto& [key, changes] : replay.changes()) {
    if (changes.back().value != absent) content.emplace_back(key, changes.back().value);
  }
  return content;
}

}  // namespace whitewater::sim
