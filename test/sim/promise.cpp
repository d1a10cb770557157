#include "sim/promise.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/failure.hpp"
#include "sim/member.hpp"

namespace whitewater::sim {
namespace {

bool is_whole_somewhere(const std::vector<Copies>& all, const core::Entry& entry) {
  return std::ranges::any_of(all, [&](const Copies& copies) {
    return std::ranges::any_of(copies.spans, [&](const log::EntrySpan& span) {
      return span.term == entry.term && span.first <= entry.index && entry.index <= span.last;
    });
  });
}

bool overlap(const kv::MemoryHole& one, const kv::MemoryHole& other) {
  return one.after < other.upto && other.after < one.upto;
}

}  // namespace

Promise::AllCopies Promise::all_copies() const {
  AllCopies all;
  for (const auto& member : members_) all.push_back(member->is_lost() ? Copies{} : member->copies());
  return all;
}

// Records of different stores make one store only if no compaction and no change of a lease or a user stands between
// them. The repair can do more than this; the promise ends here.
bool Promise::can_fill_holes(const AllCopies& all, const Copies& base, core::Index lacking) const {
  const kv::StoreMeta& meta = *base.store;
  const auto can_fill = [&](const Copies& donor, const kv::MemoryHole& hole) {
    if (!donor.store || donor.store->current <= hole.upto.main) return false;
    if (std::ranges::any_of(donor.holes, [&](const auto& other) { return overlap(hole, other); })) return false;
    const auto [from, to] = std::minmax(meta.applied, donor.store->applied);
    for (std::uint64_t i = from.value; i < to.value; ++i) {
      if (from < lacking || checker_.committed()[i].type == core::EntryType{row_of(base::Feature::leases).entry_type})
        return false;
    }
    return true;
  };
  const bool are_compacted_alike = std::ranges::all_of(all, [&](const Copies& other) {
    return !other.store ||
           (other.store->compacted == meta.compacted && other.store->compaction_finished == meta.compacted);
  });
  return std::ranges::all_of(base.holes, [&](const kv::MemoryHole& hole) {
    const bool is_above_compactions = std::ranges::all_of(
        all, [&](const Copies& other) { return !other.store || other.store->compacted < hole.after.main; });
    return (are_compacted_alike || is_above_compactions) &&
           std::ranges::any_of(all, [&](const Copies& donor) { return can_fill(donor, hole); });
  });
}

bool Promise::is_all_whole_somewhere(const AllCopies& all) const {
  const std::vector<core::Entry>& committed = checker_.committed();
  core::Index lacking(committed.size());
  while (!lacking.is_zero() && is_whole_somewhere(all, committed[lacking.value - 1])) lacking = lacking.prev();
  return lacking.is_zero() || std::ranges::any_of(all, [&](const Copies& base) {
           return base.store && base.store->applied >= lacking && can_fill_holes(all, base, lacking);
         });
}

// An entry counts as committed unless a majority without this member shows that it is not.
bool Promise::can_mend_log(const AllCopies& all, std::size_t member) const {
  const std::vector<core::Entry>& committed = checker_.committed();
  for (const core::Entry& entry : checker_.durable_log(member)) {
    const std::size_t position = entry.index.value - 1;
    if ((position < committed.size() && committed[position] == entry) || is_whole_somewhere(all, entry)) continue;
    const bool do_all_answer = std::ranges::none_of(checker_.configuration().members(), [&](const core::Member& one) {
      return members_[one.id.value - 1]->is_lost();
    });
    // In a later configuration the member may have needed nobody else.
    const bool has_configuration_behind =
        std::ranges::any_of(checker_.durable_log(member), [&](const core::Entry& later) {
          return later.index > entry.index && later.type == core::EntryType::configuration;
        });
    return do_all_answer && !has_configuration_behind && checker_.can_go_on([&](core::NodeId id) {
      const std::size_t other = id.value - 1;
      const std::vector<core::Entry>& log = checker_.durable_log(other);
      return other != member && all[other].knows_vote && !all[other].is_mending_log &&
             (position >= log.size() || !(log[position] == entry));
    });
  }
  return true;
}

// Its disk went back behind the last change of the members, so it may not know whom to ask.
bool Promise::has_forgotten_the_members(std::size_t member) const {
  const std::vector<core::Entry>& log = checker_.durable_log(member);
  return members_[member]->has_forgotten_entries() &&
         std::ranges::any_of(checker_.committed(), [&](const core::Entry& entry) {
           return entry.type == core::EntryType::configuration &&
                  (entry.index.value > log.size() || !(log[entry.index.value - 1] == entry));
         });
}

bool Promise::must_recover() const {
  const AllCopies all = all_copies();
  // Against a wrong value it takes two witnesses, and only a member that has caught up is one.
  const auto is_witness = [&](core::NodeId id) {
    const std::optional<kv::StoreMeta>& store = all[id.value - 1].store;
    return store && store->applied.value == checker_.committed().size();
  };
  const auto witnesses = std::ranges::count_if(checker_.configuration().members(), is_witness, &core::Member::id);
  if (std::ranges::any_of(members_, &SimMember::is_edited) && (witnesses < 2 || !checker_.can_go_on(is_witness)))
    return false;
  return is_all_whole_somewhere(all) && checker_.can_go_on([&](core::NodeId id) {
    const std::size_t member = id.value - 1;
    return all[member].knows_vote && !has_forgotten_the_members(member) &&
           (!all[member].is_mending_log || can_mend_log(all, member));
  });
}

void Promise::end_if_rightly_stopped() const {
  const auto says = [&](std::initializer_list<repair::Condition> conditions) {
    return std::ranges::any_of(members_, [&](const auto& member) {
      const repair::Standing standing = member->standing();
      return std::ranges::count(conditions, standing.condition) > 0 && !standing.remedy.empty();
    });
  };
  // A member that has lost its vote, and that nobody replaces, leaves no one to say anything.
  const bool lacks_members = !checker_.can_go_on([&](core::NodeId id) { return !members_[id.value - 1]->is_lost(); });
  // The only member has nobody to mend it, or to tell it of a wrong value.
  const auto& members = checker_.configuration().members();
  if (members.empty()) return;
  const SimMember& first = *members_[members.front().id.value - 1];
  if (members.size() == 1 && (first.is_edited() || !first.is_whole())) throw Stopped{};
  const bool lacks_entries = std::ranges::any_of(members_, &SimMember::lacks_entries);
  const bool is_said = lacks_entries || says({repair::Condition::stuck, repair::Condition::disputed});
  if ((lacks_members || is_said) && !must_recover()) throw Stopped{};
}

void Promise::end_if_lost_unnoticed() const {
  if (std::ranges::any_of(members_, &SimMember::has_forgotten_entries) && !is_all_whole_somewhere(all_copies()))
    throw Stopped{};
}

void Promise::end_if_a_disk_forgot() const {
  if (std::ranges::any_of(members_, &SimMember::has_forgotten_entries)) throw Stopped{};
}

void Promise::on_deleting(std::size_t member, base::Duration surveyed_at, const char* what,
                          const std::function<void()>& step) {
  ++repairs_;
  const AllCopies before = all_copies();
  bool is_judged = !before[member].has_unknown_damage && is_all_whole_somewhere(before);
  for (std::size_t other = 0; other < before.size(); ++other) {
    is_judged &= other == member || (!before[other].has_unknown_damage && before[other].news_at < surveyed_at);
  }
  step();
  require(!is_judged || is_all_whole_somewhere(all_copies()), [&] {
    return fmt::format("member {} destroys a last copy at {} ms: it {}", member + 1,
                       scheduler_.now() / base::milliseconds(1), what);
  });
}

bool Promise::is_right(const kv::Store& store) const {
  const auto [known, is_new] = right_hashes_.try_emplace(store.applied_index());
  if (is_new) known->second = right_hash(store.applied_index());
  return store.hash() == known->second;
}

std::uint64_t Promise::right_hash(core::Index applied) const {
  kv::Store model(std::make_unique<kv::MemoryBackend>());
  for (const core::Entry& entry : checker_.committed()) {
    if (entry.index > applied) break;
    if (entry.type == core::EntryType::configuration) {
      model.set_configuration(entry.index, entry.payload.view());
    } else if (core::is_command(entry.type)) {
      (void)model.apply(entry.index, entry.payload.view());
    } else {
      model.advance(entry.index);
    }
  }
  return model.hash();
}

void Promise::on_new_store(std::size_t member, const kv::Store& store) const {
  const bool may_be_wrong = repairs_ > 0 || std::ranges::any_of(members_, &SimMember::is_edited);
  if (!may_be_wrong || is_right(store)) return;
  // A compaction may have removed the wrong record after the copy's view was opened, and before the comparison.
  const bool has_compacted_since = std::ranges::any_of(members_, [&](const auto& other) {
    return other->is_edited() && other->is_up() &&
           other->replica().store().compact_revision() > store.compact_revision();
  });
  if (has_unproven_store_ || has_compacted_since) throw Stopped{};
  throw Failure(ExitClass::correctness,
                fmt::format("member {} takes a store at {} that the committed entries do not make", member + 1,
                            store.applied_index().value));
}

void Promise::on_copy_begins(bool is_combining, base::Duration surveyed_at) {
  has_unproven_store_ |= std::ranges::any_of(members_, [&](const auto& member) {
    return member->is_edited() && !member->is_lost() && (is_combining || member->copies().news_at >= surveyed_at);
  });
}

bool Promise::is_a_member_alone() const {
  return std::ranges::any_of(members_,
                             [](const auto& member) { return member->is_up() && member->replica().is_alone(); });
}

}  // namespace whitewater::sim
