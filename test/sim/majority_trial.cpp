#include "sim/majority_trial.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "kv/command_codec.hpp"
#include "sim/failure.hpp"

namespace whitewater::sim {
namespace {

constexpr base::Duration ask_interval = base::milliseconds(50);
constexpr base::Duration for_ever = base::seconds(3600);

enum class Fate : std::uint8_t { down, deaf, mute, reaches_one, frozen, stalled_disk, crash_loop, as_it_is };
constexpr std::array fate_names{"is down",   "hears nobody",       "is heard by nobody",      "reaches one member",
                                "is frozen", "has a stalled disk", "crashes again and again", "is as it was"};

// It changes nothing, and takes about this much of the log.
base::SharedBytes idle_command(std::size_t bytes) {
  kv::Compare compare;
  compare.key = std::string(bytes + 1, 'x');
  kv::TxnRequest txn;
  txn.compare.push_back(compare);
  return base::SharedBytes(kv::encode_command(txn));
}

}  // namespace

MajorityTrial::MajorityTrial(SimWorld& world, std::vector<std::unique_ptr<SimMember>>& members, Nemesis& nemesis,
                             base::Duration limit, Describe describe_members)
    : world_(world),
      members_(members),
      nemesis_(nemesis),
      limit_(limit),
      describe_members_(std::move(describe_members)),
      election_timeout_(base::milliseconds(world.options.election_timeout_ms)),
      rng_(world.options.seed ^ 0x6d616a6f72ULL) {}

void MajorityTrial::pass(base::Duration duration) {
  const base::Duration end = world_.scheduler.now() + duration;
  world_.scheduler.after(duration, [] {});
  while (world_.scheduler.run_one(end)) {
  }
}

bool MajorityTrial::has_whole_log(std::size_t member) const {
  return members_[member]->incarnation() != 0 && !members_[member]->is_lost() && members_[member]->has_whole_log();
}

// One of them needs a store that it can use and give away, and a log that the others' logs go on from.
bool MajorityTrial::must_serve() const {
  const auto is_in_majority = [&](core::NodeId id) { return std::ranges::count(majority_, id.value - 1) > 0; };
  const auto can_give_store = [&](std::size_t one) {
    return members_[one]->has_whole_store() && members_[one]->standing().condition != repair::Condition::disputed;
  };
  const auto can_lead = [&](std::size_t one) {
    return can_give_store(one) && world_.checker.configuration().is_voter(SimMember::id_of(one)) &&
           std::ranges::all_of(majority_, [&](std::size_t other) {
             return can_give_store(other) || members_[one]->holds_all_released_by(*members_[other]);
           });
  };
  return std::ranges::all_of(majority_, [&](std::size_t member) { return has_whole_log(member); }) &&
         world_.checker.can_go_on(is_in_majority) && std::ranges::any_of(majority_, can_lead);
}

// As small as it can be, so that it needs each of its members.
bool MajorityTrial::draw_majority() {
  majority_.clear();
  for (std::size_t member = 0; member < members_.size(); ++member) {
    const auto place = static_cast<std::ptrdiff_t>(rng_.in_range(0, majority_.size()));
    if (has_whole_log(member)) majority_.insert(majority_.begin() + place, member);
  }
  for (const std::size_t member : std::vector(majority_)) {
    std::erase(majority_, member);
    if (!must_serve()) majority_.push_back(member);
  }
  return must_serve();
}

void MajorityTrial::afflict(std::size_t member) {
  const auto fate = static_cast<Fate>(rng_.chance(1, 4) ? 0 : rng_.in_range(0, fate_names.size() - 1));
  fates_ += fmt::format("; member {} {}", member + 1, fate_names.at(static_cast<std::size_t>(fate)));
  const std::size_t reached = majority_[rng_.in_range(0, majority_.size() - 1)];
  for (std::size_t other = 0; other < members_.size(); ++other) {
    const bool is_cut = fate == Fate::down || (fate == Fate::reaches_one && other != reached);
    if (is_cut || fate == Fate::deaf) world_.network.sever(other, member);
    if (is_cut || fate == Fate::mute) world_.network.sever(member, other);
  }
  SimMember& sick = *members_[member];
  if (fate == Fate::down && sick.is_up()) sick.crash();
  if (fate == Fate::frozen) sick.pause(for_ever);
  if (fate == Fate::stalled_disk) sick.slow_disk_down(for_ever);
  if (fate == Fate::crash_loop) crash_again_and_again(member);
}

void MajorityTrial::crash_again_and_again(std::size_t member) {
  const auto timeout_ns = static_cast<std::uint64_t>(election_timeout_.count());
  world_.scheduler.after(base::Duration(rng_.in_range(1, 4 * timeout_ns)), [this, member] {
    if (!is_minority_sick_) return;
    nemesis_.crash(member);
    crash_again_and_again(member);
  });
}

bool MajorityTrial::demand(Request request, const char* beside) {
  const auto is_answered = std::make_shared<bool>(false);
  const auto note = [is_answered](const auto& answer) { *is_answered |= answer && answer->has_value(); };
  const auto is_in_the_way = [&](std::size_t member) {
    return request == Request::write && members_[member]->is_full_for_lack_of_repair();
  };
  for (const base::Duration end = world_.scheduler.now() + limit_; !*is_answered; pass(ask_interval)) {
    if (!must_serve()) return false;
    if (std::ranges::any_of(majority_, is_in_the_way)) return true;
    if (world_.scheduler.now() >= end) {
      std::vector<std::size_t> numbers = majority_;
      for (std::size_t& number : numbers) ++number;
      throw Failure(ExitClass::liveness,
                    fmt::format("the members {} serve no {} {}{}\n{}", fmt::join(numbers, ", "),
                                request == Request::write ? "write" : "read", beside, fates_, describe_members_()));
    }
    // A member that reaches only a part of the majority may lead with that part, and then serves in its place.
    const std::size_t drawn = majority_[rng_.in_range(0, majority_.size() - 1)];
    SimMember& member = *members_[rng_.chance(1, 4) ? nemesis_.leader().value_or(drawn) : drawn];
    (void)(request == Request::write ? member.propose(idle_command(0), note) : member.read(note));
  }
  return true;
}

void MajorityTrial::serve_beside_minority() {
  if (!draw_majority()) return;
  is_minority_sick_ = true;
  std::vector<std::size_t> minority;
  for (std::size_t member = 0; member < members_.size(); ++member) {
    if (std::ranges::count(majority_, member) == 0 && !members_[member]->is_lost()) minority.push_back(member);
  }
  for (const std::size_t member : minority) afflict(member);
  if (demand(Request::write, "beside a minority (S116)")) demand(Request::read, "beside a minority (S116)");
  is_minority_sick_ = false;
  fates_.clear();
  // Only a restart ends a write that takes for ever.
  for (const std::size_t member : minority) {
    if (members_[member]->is_up()) members_[member]->crash();
  }
  nemesis_.heal();
}

void MajorityTrial::keep_last_whole_store() {
  const auto is_damaged = [&](const core::Member& voter) {
    const SimMember& member = *members_[voter.id.value - 1];
    return member.is_up() && member.replica().node().is_store_damaged();
  };
  pass(4 * election_timeout_);
  std::vector<core::Member> damaged = world_.checker.configuration().voters;
  std::erase_if(damaged, std::not_fn(is_damaged));
  if (damaged.empty() || damaged.size() == world_.checker.configuration().voters.size()) return;
  // A leader that has sent its snapshot meanwhile has mended the member.
  const auto is_still_damaged = [&](const core::Member& voter) {
    return std::ranges::count(damaged, voter) > 0 && is_damaged(voter);
  };
  for (std::size_t round = 0; round < 2 * members_.size(); ++round) {
    pass(election_timeout_);
    const std::vector<core::Member> voters = world_.checker.configuration().voters;
    require(!std::ranges::all_of(voters, is_still_damaged),
            [&] { return "every voter with a whole store was taken out (S118)\n" + describe_members_(); });
    const auto whole = std::ranges::find_if_not(voters, is_still_damaged);
    const core::ChangeKind kind = rng_.chance(1, 2) ? core::ChangeKind::remove : core::ChangeKind::demote;
    if (const auto leader = nemesis_.leader()) members_[*leader]->change_members({{{kind, *whole}}, {}});
  }
}

void MajorityTrial::fill_logs(std::size_t writer) {
  const std::size_t segment_bytes = world_.options.segment_kib << 10;
  const auto is_answered = std::make_shared<bool>(true);
  // Enough for twice the budget. The logs never fill where the leader alone is a majority.
  const std::uint64_t rounds_max = 8 * world_.options.segments_max;
  const base::Duration end = world_.scheduler.now() + limit_;
  for (std::uint64_t round = 0; round < rounds_max && *is_answered && world_.scheduler.now() < end; ++round) {
    const auto waiting = std::make_shared<std::uint64_t>(rng_.in_range(1, 8));
    *is_answered = false;
    for (std::uint64_t i = *waiting; i > 0; --i) {
      members_[writer]->propose(idle_command(rng_.in_range(0, segment_bytes / 8)),
                                [is_answered, waiting](const WriteAnswer& answer) {
                                  *is_answered |= answer && answer->has_value();
                                  --*waiting;
                                });
    }
    while (*waiting > 0 && world_.scheduler.now() < end) pass(base::milliseconds(1));
  }
}

void MajorityTrial::read_on_full_volumes() {
  const std::optional<std::size_t> leader = nemesis_.leader();
  if (!leader || !draw_majority()) return;
  majority_.clear();
  for (const core::Member& voter : world_.checker.configuration().voters) {
    if (has_whole_log(voter.id.value - 1)) majority_.push_back(voter.id.value - 1);
  }
  for (const std::size_t member : majority_) members_[member]->set_volume_full(member != *leader || rng_.chance(1, 4));
  fill_logs(majority_[rng_.in_range(0, majority_.size() - 1)]);
  demand(Request::read, "on full volumes (S117)");
  nemesis_.crash_all();
  pass(base::milliseconds(world_.options.restart_ms_max));
  demand(Request::read, "on full volumes after a crash of all (S117)");
  for (const std::size_t member : majority_) members_[member]->set_volume_full(false);
}

void MajorityTrial::serve_beside_narrow_leader() {
  constexpr std::size_t packet_bytes = 1400;
  const std::optional<std::size_t> leader = nemesis_.leader();
  if (!leader) return;
  majority_.clear();
  for (const core::Member& voter : world_.checker.configuration().voters) {
    if (has_whole_log(voter.id.value - 1)) majority_.push_back(voter.id.value - 1);
  }
  if (majority_.empty()) return;
  const std::size_t narrow = rng_.chance(1, 2) ? *leader : majority_[rng_.in_range(0, majority_.size() - 1)];
  std::erase(majority_, narrow);
  if (majority_.empty() || !must_serve()) return;
  // The simulated network may lose a handshake and still deliver messages. A real connection begins with one.
  for (const std::size_t member : majority_) {
    members_[member]->on_peer_connected(narrow);
    members_[narrow]->on_peer_connected(member);
  }
  pass(election_timeout_);
  world_.network.narrow(narrow, packet_bytes, world_.scheduler.now() + for_ever);
  // A member that becomes the leader now sends these commands together with its first entry.
  members_[*leader]->transfer_leadership_to(narrow);
  for (int i = 0; i < 10; ++i, pass(election_timeout_ / 20)) {
    members_[narrow]->propose(idle_command(packet_bytes), [](const WriteAnswer&) {});
  }
  const char* const beside = "beside a leader whose entries are lost (S161)";
  if (demand(Request::write, beside)) demand(Request::read, beside);
  world_.network.heal();
}

}  // namespace whitewater::sim
