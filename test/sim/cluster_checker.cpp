#include "sim/cluster_checker.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <utility>

#include "core/describe.hpp"
#include "kv/command_codec.hpp"
#include "kv/quota_table.hpp"
#include "log/describe.hpp"
#include "sim/failure.hpp"
#include "sim/quorum_overlap.hpp"

namespace whitewater::sim {
namespace {

// Why the recovered log is not this state; empty when it is.
std::string difference(const log::RecoveredLog& log, const core::HardState& hard_state,
                       const std::vector<core::Entry>& entries) {
  if (log.hard_state != hard_state) return "hard state";
  if (log.last_index.value != entries.size()) return "last index";
  for (core::Index i = std::max(log.first_index, core::Index(1)); i <= log.last_index; i = i.next()) {
    if (log.terms.term_at(i) != entries[i.value - 1].term) return "term of " + std::to_string(i.value);
  }
  for (const core::Entry& entry : log.entries) {
    if (!(entry == entries[entry.index.value - 1])) return "entry " + std::to_string(entry.index.value);
  }
  return {};
}

// Where every member that stops there compares its content. Hashing reads all records, so the points get rarer.
bool is_hash_point(core::Index applied) {
  constexpr std::uint64_t points_per_doubling = 16;
  return applied.value % std::bit_floor(std::max<std::uint64_t>(4, applied.value / points_per_doubling)) == 0;
}

core::NodeId id_of(std::size_t member) { return core::NodeId(member + 1); }

// In force at the end of the log (thesis §4.1); nothing before the first.
std::optional<core::Configuration> last_configuration(const std::vector<core::Entry>& log) {
  const auto found = std::find_if(
      log.rbegin(), log.rend(), [](const core::Entry& entry) { return entry.type == core::EntryType::configuration; });
  if (found == log.rend()) return std::nullopt;
  return *core::decode_configuration(found->payload.view());
}

}  // namespace

ClusterChecker::ClusterChecker(std::size_t members, EventHash& hash) : shadows_(members), hash_(hash) {}

void ClusterChecker::LogState::apply(const Change& change) {
  if (const auto* state = std::get_if<core::HardState>(&change)) {
    hard_state = *state;
  } else if (const auto* cut = std::get_if<Truncation>(&change)) {
    entries.resize(cut->from.value - 1);
  } else if (const auto* reset = std::get_if<Reset>(&change)) {
    entries = reset->covered;
  } else {
    entries.push_back(std::get<core::Entry>(change));
  }
}

void ClusterChecker::note_change(Shadow& shadow, std::uint64_t token, Change change) {
  shadow.appended.apply(change);
  shadow.pending.push_back({token, std::move(change)});
}

bool ClusterChecker::is_committed(core::EntryId entry) const {
  if (entry.index.is_zero()) return true;
  return entry.index.value <= committed_.size() && committed_[entry.index.value - 1].term == entry.term;
}

void ClusterChecker::on_snapshot_installed(std::size_t member, const core::TermRun& end) {
  require(is_committed({end.first, end.term}), [&] {
    return fmt::format("member {} installs a snapshot at {} of term {} that is not the committed history", member + 1,
                       end.first.value, end.term.value);
  });
  shadows_[member].installed = end.first;
}

void ClusterChecker::on_persist(std::size_t member, const core::Persist& persist) {
  Shadow& shadow = shadows_[member];
  const std::uint64_t token = persist.token;
  const std::vector<core::Entry>& entries = persist.entries;
  if (persist.hard_state) note_change(shadow, token, *persist.hard_state);
  if (persist.reset) {
    require(persist.reset->first == shadow.installed,
            [&] { return fmt::format("member {} begins its log anew without a snapshot", member + 1); });
    const auto end = committed_.begin() + static_cast<std::ptrdiff_t>(persist.reset->first.value);
    note_change(shadow, token, Reset{{committed_.begin(), end}});
  }
  if (entries.empty()) return;
  const core::Index first = entries.front().index;
  require(first.value <= shadow.appended.entries.size() + 1,
          [&] { return fmt::format("member {} leaves a hole in its log before entry {}", member + 1, first.value); });
  if (first.value <= shadow.appended.entries.size()) {
    require(first > shadow.committed,
            [&] { return fmt::format("member {} overwrites its committed entry {}", member + 1, first.value); });
    note_change(shadow, token, Truncation{first});
  }
  for (const core::Entry& entry : entries) {
    if (entry.type == core::EntryType::configuration) {
      check_configuration(member, entry);
      shadow.has_new_configuration = true;
    }
    note_change(shadow, token, entry);
  }
}

void ClusterChecker::check_configuration(std::size_t member, const core::Entry& entry) const {
  const auto next = core::decode_configuration(entry.payload.view());
  require(next.has_value(), [&] {
    return fmt::format("member {} appends the configuration {} that does not decode", member + 1, entry.index.value);
  });
  const auto current = last_configuration(shadows_[member].appended.entries);
  if (!current) return;
  const auto split = find_split(*current, *next);
  require(!split, [&] {
    std::string ids;
    for (const core::NodeId id : *split) ids += " " + std::to_string(id.value);
    return fmt::format(
        "member {} appends at {} a configuration that can decide without the one before: members{} decide in {} and "
        "all others in {}",
        member + 1, entry.index.value, ids, core::describe(*current), core::describe(*next));
  });
}

// Successive quorums overlap, those further apart need not (thesis §4.1).
void ClusterChecker::check_uncommitted_changes(std::size_t member) {
  Shadow& shadow = shadows_[member];
  if (!std::exchange(shadow.has_new_configuration, false)) return;
  const auto& log = shadow.appended.entries;
  std::uint64_t changes = 0;
  for (std::size_t i = committed_.size(); i < log.size(); ++i) {
    changes += log[i].type == core::EntryType::configuration ? 1 : 0;
  }
  require(changes <= 1, [&] {
    return fmt::format("member {} has {} configurations in its log past the last committed entry {}", member + 1,
                       changes, committed_.size());
  });
}

void ClusterChecker::on_durable(std::size_t member, std::uint64_t token) {
  Shadow& shadow = shadows_[member];
  while (!shadow.pending.empty() && shadow.pending.front().token <= token) {
    const Change& change = shadow.pending.front().change;
    if (const auto* state = std::get_if<core::HardState>(&change)) note_vote(member, *state);
    shadow.durable.apply(change);
    shadow.pending.pop_front();
  }
}

void ClusterChecker::on_send(std::size_t member, const core::Message& message) {
  const auto* response = std::get_if<core::VoteResponse>(&message.body);
  if (response == nullptr || !response->granted || response->pre_vote) return;
  // A later term on disk is a promise as well: this member never votes in the earlier one again.
  const core::HardState& durable = shadows_[member].durable.hard_state;
  const bool is_bound = durable.vote == message.to || durable.vote == core::abstention;
  require(durable.term > message.term || (durable.term == message.term && is_bound), [&] {
    return fmt::format("member {} votes in term {} for {} with {} on its disk", member + 1, message.term.value,
                       message.to.value, core::describe(durable));
  });
  note_vote(member, {message.term, message.to});
}

void ClusterChecker::note_vote(std::size_t member, const core::HardState& state) {
  if (state.vote.is_zero() || state.vote == core::abstention) return;
  const auto [vote, is_new] = votes_[state.term].try_emplace(id_of(member), state.vote);
  require(vote->second == state.vote, [&] {
    return fmt::format("member {} votes in term {} for {} and for {}", member + 1, state.term.value, vote->second.value,
                       state.vote.value);
  });
}

void ClusterChecker::check_entry_read(std::size_t member, const core::Entry& entry, core::Index applied) const {
  const auto& log = shadows_[member].appended.entries;
  const std::size_t position = entry.index.value - 1;
  require(position < log.size() && entry == log[position], [&] {
    return fmt::format("member {} reads {} from its disk, which is not what it wrote there", member + 1,
                       core::describe(entry));
  });
  require(entry.index > applied || (position < committed_.size() && entry == committed_[position]), [&] {
    return fmt::format("member {} reads {} from its disk, has applied up to {}, and something else was committed there",
                       member + 1, core::describe(entry), applied.value);
  });
}

void ClusterChecker::on_start(std::size_t member, const log::RecoveredLog& recovered, core::Index store_applied,
                              bool is_behind_snapshot) {
  Shadow& shadow = shadows_[member];
  LogState state = shadow.durable;
  const std::string first_difference = difference(recovered, state.hard_state, state.entries);
  bool is_found = first_difference.empty();
  for (auto next = shadow.pending.begin(); !is_found && next != shadow.pending.end(); ++next) {
    state.apply(next->change);
    is_found = difference(recovered, state.hard_state, state.entries).empty();
  }
  require(is_found, [&] {
    return fmt::format("member {} restarts with a log that it never had since entry {} was durable: {} ({} against {})",
                       member + 1, shadow.durable.entries.size(), first_difference, log::describe(recovered),
                       core::describe(shadow.durable.hard_state));
  });
  require(store_applied.value <= committed_.size(), [&] {
    return fmt::format("member {} restarts with a store at {}, and only {} entries are committed", member + 1,
                       store_applied.value, committed_.size());
  });
  require(store_applied <= recovered.last_index || is_behind_snapshot, [&] {
    return fmt::format("member {} restarts with a store at {} past its log's end {} (S12)", member + 1,
                       store_applied.value, recovered.last_index.value);
  });
  // A copy may hold a vote whose write was under way when it was made. If a crash took that write from the original, the
  // original was free to vote for another candidate in the same term. on_send() judges the vote if the member repeats it.
  if (std::exchange(shadow.is_disk_returned, false)) shadow.returned_vote = state.hard_state;
  if (shadow.returned_vote != state.hard_state) note_vote(member, state.hard_state);
  shadow.appended = state;
  shadow.durable = std::move(state);
  shadow.pending.clear();
  require(!is_behind_snapshot || store_applied == shadow.installed,
          [&] { return fmt::format("member {} restarts behind a snapshot that was never installed", member + 1); });
  shadow.committed = store_applied;
  shadow.hashed = core::Index(0);  // what the restart rebuilt is compared again
  shadow.last_step.reset();
}

// The member may have told others of any term and vote that was durable, and of any durable entry.
void ClusterChecker::on_log_rewritten(std::size_t member, const core::HardState& hard_state, core::EntryId base,
                                      const std::deque<core::Entry>& entries) {
  Shadow& shadow = shadows_[member];
  const core::HardState& before = shadow.durable.hard_state;
  require(hard_state.term > before.term ||
              (hard_state.term == before.term &&
               (before.vote.is_zero() || hard_state.vote == before.vote || hard_state.vote == core::abstention)),
          [&] {
            return fmt::format("member {} mends its log with {}, and had {}", member + 1, core::describe(hard_state),
                               core::describe(before));
          });
  require(is_committed(base), [&] {
    return fmt::format("member {} begins its mended log behind {} of term {}, which is not committed", member + 1,
                       base.index.value, base.term.value);
  });
  LogState mended{hard_state, {committed_.begin(), committed_.begin() + static_cast<std::ptrdiff_t>(base.index.value)}};
  mended.entries.insert(mended.entries.end(), entries.begin(), entries.end());
  for (std::size_t i = 0; i < std::min(committed_.size(), shadow.durable.entries.size()); ++i) {
    const bool is_kept = i < mended.entries.size() && mended.entries[i] == committed_[i];
    require(is_kept || !(shadow.durable.entries[i] == committed_[i]), [&] {
      return fmt::format("member {} drops the committed {} from its log", member + 1, core::describe(committed_[i]));
    });
  }
  shadow.durable = shadow.appended = std::move(mended);
  shadow.pending.clear();
}

ClusterChecker::DiskState ClusterChecker::disk_state(std::size_t member) const {
  const Shadow& shadow = shadows_[member];
  DiskState state;
  state.durable = shadow.durable;
  state.appended = shadow.appended;
  state.pending = shadow.pending;
  state.installed = shadow.installed;
  return state;
}

core::EntryId ClusterChecker::last_of(std::size_t member) const {
  const std::vector<core::Entry>& log = shadows_[member].appended.entries;
  return log.empty() ? core::EntryId{} : core::EntryId{log.back().index, log.back().term};
}

void ClusterChecker::go_back(std::size_t member) {
  Shadow& shadow = shadows_[member];
  shadow.held_before.insert(shadow.held_before.end(), shadow.durable.entries.begin(), shadow.durable.entries.end());
  shadow.met_by.clear();
  shadow.is_disk_returned = true;
}

void ClusterChecker::on_disk_returned(std::size_t member, const DiskState& state) {
  go_back(member);
  Shadow& shadow = shadows_[member];
  shadow.durable = state.durable;
  shadow.appended = state.appended;
  shadow.pending = state.pending;
  shadow.installed = state.installed;
}

void ClusterChecker::on_log_cut(std::size_t member, const log::RecoveredLog& rest) {
  go_back(member);
  const auto released = static_cast<std::ptrdiff_t>(rest.last_index.value - rest.entries.size());
  LogState state{rest.hard_state, {committed_.begin(), committed_.begin() + released}};
  state.entries.insert(state.entries.end(), rest.entries.begin(), rest.entries.end());
  Shadow& shadow = shadows_[member];
  shadow.durable = shadow.appended = std::move(state);
  shadow.pending.clear();
}

void ClusterChecker::on_step(std::size_t member, std::uint64_t incarnation, const replica::Replica& replica,
                             Content content) {
  Shadow& shadow = shadows_[member];
  const core::Node& node = replica.node();
  core::Invariants::check_basic(node);
  const core::Invariants::Snapshot now = core::Invariants::snapshot(node);
  if (shadow.last_step) core::Invariants::check_delta(*shadow.last_step, now);
  shadow.last_step = now;
  check_leader(member, incarnation, node);
  check_committed(member, node);
  check_uncommitted_changes(member);
  if (!node.is_store_damaged()) check_store(member, replica, content);
}

void ClusterChecker::check_leader(std::size_t member, std::uint64_t incarnation, const core::Node& node) {
  if (node.role() != core::Role::leader) return;
  const auto [leader, is_new] = leaders_.try_emplace(node.term(), Leader{member, incarnation});
  if (is_new) hash_.mix_all(member, node.term().value);
  require(leader->second.member == member && leader->second.incarnation == incarnation, [&] {
    return fmt::format("term {} has two leaders: member {} in its run {} and member {} in its run {}",
                       node.term().value, leader->second.member + 1, leader->second.incarnation, member + 1,
                       incarnation);
  });
  if (is_new) check_elected(member, node.term());
}

// A new leader must have the votes of a quorum of the configuration that its log ends with, and its log must be
// complete (thesis figure 3.2: leader completeness). So it knows all that a quorum decided before, in this or an
// earlier configuration.
void ClusterChecker::check_elected(std::size_t member, core::Term term) const {
  const auto& log = shadows_[member].appended.entries;
  const auto configuration = last_configuration(log);
  const auto votes = votes_.find(term);
  const auto has_voted = [&](core::NodeId id) {
    if (votes == votes_.end()) return false;
    const auto vote = votes->second.find(id);
    return vote != votes->second.end() && vote->second == id_of(member);
  };
  require(configuration && can_decide(*configuration, has_voted), [&] {
    return fmt::format("member {} leads term {} without the durable votes of a quorum of {}", member + 1, term.value,
                       configuration ? core::describe(*configuration) : "nobody");
  });
  for (std::size_t i = 0; i < committed_.size(); ++i) {
    if (committed_in_[i] >= term) continue;
    require(i < log.size() && log[i] == committed_[i], [&] {
      return fmt::format("member {} leads term {} without {}, committed in term {}", member + 1, term.value,
                         core::describe(committed_[i]), committed_in_[i].value);
    });
  }
}

void ClusterChecker::check_committed(std::size_t member, const core::Node& node) {
  Shadow& shadow = shadows_[member];
  require(node.committed().value <= shadow.appended.entries.size(),
          [&] { return fmt::format("member {} commits {} beyond its log", member + 1, node.committed().value); });
  while (shadow.committed < node.committed()) {
    shadow.committed = shadow.committed.next();
    const core::Entry& entry = shadow.appended.entries[shadow.committed.value - 1];
    if (shadow.committed.value > committed_.size()) {
      check_majority_holds(entry, member);
      hash_.mix_all(entry.term.value, entry.index.value, entry.request.sequence);
      committed_.push_back(entry);
      committed_in_.push_back(node.term());
      note_closure(entry);
      if (entry.type == core::EntryType::configuration) {
        configuration_ = *core::decode_configuration(entry.payload.view());
      }
      continue;
    }
    const core::Entry& known = committed_[shadow.committed.value - 1];
    require(entry == known, [&] {
      return fmt::format("member {} commits {} where {} was committed", member + 1, core::describe(entry),
                         core::describe(known));
    });
  }
}

void ClusterChecker::note_closure(const core::Entry& entry) {
  if (!core::is_command(entry.type)) return;
  std::string_view bytes = entry.payload.view();
  (void)kv::take_actor(bytes);
  const auto command = kv::decode_command(bytes);
  const auto* close = command ? std::get_if<kv::ClosePeers>(&*command) : nullptr;
  if (close == nullptr) return;
  if (!close->is_closed) closed_since_ = {};
  if (close->is_closed && closed_since_.is_zero()) closed_since_ = entry.index;
}

// A committed entry must be held by a quorum of the configuration before it, or of a later one in a log with that entry:
// each was in force from when it was appended. A member may hear of the commit before its leader's step has been judged.
void ClusterChecker::check_majority_holds(const core::Entry& entry, std::size_t member) const {
  const auto holds = [&](core::NodeId id) {
    const Shadow& shadow = shadows_[id.value - 1];
    const std::vector<core::Entry>& log = shadow.durable.entries;
    return (log.size() >= entry.index.value && log[entry.index.value - 1] == entry) ||
           (!shadow.met_by.contains(member) && std::ranges::count(shadow.held_before, entry) > 0);
  };
  bool is_held = can_decide(configuration_, holds);
  for (const Shadow& shadow : shadows_) {
    const auto& log = shadow.appended.entries;
    if (is_held || log.size() < entry.index.value || !(log[entry.index.value - 1] == entry)) continue;
    for (std::size_t i = entry.index.value - 1; !is_held && i < log.size(); ++i) {
      if (log[i].type != core::EntryType::configuration) continue;
      is_held = can_decide(*core::decode_configuration(log[i].payload.view()), holds);
    }
  }
  require(is_held, [&] {
    return fmt::format("member {} commits {} which no majority holds durably", member + 1, core::describe(entry));
  });
}

void ClusterChecker::on_removal_applied(std::size_t member) const {
  require(!configuration_.contains(id_of(member)), [&] {
    return fmt::format("member {} takes an old removal in its log for a new one, and belongs to {}", member + 1,
                       core::describe(configuration_));
  });
}

void ClusterChecker::on_removed(std::size_t member) const {
  require(!configuration_.is_voter(id_of(member)), [&] {
    return fmt::format("member {} takes itself for removed, and votes in {}", member + 1,
                       core::describe(configuration_));
  });
}

bool ClusterChecker::can_go_on(const std::function<bool(core::NodeId)>& stays) const {
  if (!can_decide(configuration_, stays)) return false;
  for (std::size_t member = 0; member < shadows_.size(); ++member) {
    const auto& log = shadows_[member].appended.entries;
    for (std::size_t i = committed_.size(); stays(id_of(member)) && i < log.size(); ++i) {
      if (log[i].type != core::EntryType::configuration) continue;
      if (!can_decide(*core::decode_configuration(log[i].payload.view()), stays)) return false;
    }
  }
  return true;
}

// A write that one member refuses and another makes shows in the revision at once.
void ClusterChecker::check_quotas(std::size_t member, const kv::Store& store) {
  if (store.level() < kv::level_quotas || store.is_applying()) return;
  const std::pair state{store.current_revision(), store.quotas().digest()};
  require(quota_states_.try_emplace(store.applied_index(), state).first->second == state, [&] {
    return fmt::format("member {} at applied index {} differs from another member in a quota or a refusal (S104)",
                       member + 1, store.applied_index().value);
  });
}

void ClusterChecker::check_store(std::size_t member, const replica::Replica& replica, Content content) {
  const kv::Store& store = replica.store();
  const core::Index handed = replica.node().handed_to_apply();
  require(store.applied_index() == handed || (store.applied_index() < handed && replica.has_store_work()), [&] {
    return fmt::format("member {} has applied {} of {}", member + 1, store.applied_index().value, handed.value);
  });
  require(store.persisted_index().value <=
              std::max<std::uint64_t>(shadows_[member].durable.entries.size(), shadows_[member].installed.value),
          [&] {
            return fmt::format("member {} persists its store up to {} and its log only up to {} (S12)", member + 1,
                               store.persisted_index().value, shadows_[member].durable.entries.size());
          });
  core::Index& hashed = shadows_[member].hashed;
  if (content == Content::never) return;
  check_quotas(member, store);
  if (content == Content::sometimes && (hashed == store.applied_index() || !is_hash_point(store.applied_index())))
    return;
  hashed = store.applied_index();
  const std::uint64_t hash = store.hash();
  const auto [stored, is_new] = hashes_.try_emplace(store.applied_index(), hash);
  if (!is_new) ++hashes_compared_;
  require(stored->second == hash, [&] {
    return fmt::format("member {} at applied index {} holds other content than another member (S58)", member + 1,
                       store.applied_index().value);
  });
  hash_.mix(hash);
}

}  // namespace whitewater::sim
