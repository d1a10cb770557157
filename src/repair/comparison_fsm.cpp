#include "repair/comparison_fsm.hpp"

#include <algorithm>

#include "base/assert.hpp"
#include "core/quorum.hpp"
#include "kv/applied_digests.hpp"

namespace whitewater::repair {
namespace {

// These constants limit the log indexes at which members compare digests of their applied entries. Within the last
// `recent_entries` entries, any index may be used. Further back, the index must be a multiple of `lasting_step` and lie
// within the last `lasting_entries`. Stores keep digests for longer than that, to allow for requests in flight.
constexpr std::uint64_t lasting_step = kv::AppliedDigests::lasting_step;
constexpr std::uint64_t recent_entries = 1024;
constexpr std::uint64_t lasting_entries = 512UL << 10;
constexpr std::uint32_t hurried_factor = 8;
constexpr int asks_per_interval = 20;

bool is_comparable(const Survey& survey) { return survey.store == StoreState::whole && !survey.applied.is_zero(); }

Index round_down(Index index) { return Index(index.value / lasting_step * lasting_step); }

// Returns the range of entries after `compared` for which both members still have digests, or nullopt if there are no
// new entries to compare.
std::optional<AppliedSubject> common_entries(const Survey& own, const Survey& other, Index compared) {
  const Index newest = std::max(own.applied, other.applied);
  const auto is_recent = [&](Index index) { return index + recent_entries > newest; };
  Index upto = std::min(own.applied, other.applied);
  if (!is_recent(upto)) upto = round_down(upto);
  Index after = std::max(own.digests_from, other.digests_from);
  if (upto < after || upto == compared || upto + lasting_entries < newest) return std::nullopt;
  after = std::max(
      {after, round_down(std::min(compared, upto)), Index(std::max(newest.value, lasting_entries) - lasting_entries)});
  if (!is_recent(after)) after = round_down(after + (lasting_step - 1));
  return AppliedSubject{std::min(after, upto), upto};
}

std::string describe(const Subject& subject) {
  if (const auto* range = std::get_if<RangeSubject>(&subject)) {
    return "the records of the revisions " + std::to_string(std::max<kv::Revision>(range->after.main, 1)) + " to " +
           std::to_string(range->upto.main);
  }
  return "the leases, the users, or what the entries up to " +
         std::to_string(std::get<AppliedSubject>(subject).upto.value) + " have done";
}

std::string names_of(const Surveys& surveys, const std::set<NodeId>& members) {
  std::string names;
  for (const NodeId member : members) names += (names.empty() ? "" : ", ") + surveys.name_of(member);
  return names;
}

}  // namespace

ComparisonFsm::ComparisonFsm(ComparisonOptions options, base::Instant now, const PassStart& start,
                             kv::RecordId position)
    : options_(options), next_look_(now), pass_(options.pace, now, start), position_(position), ask_again_at_(now) {}

void ComparisonFsm::start_over(const Survey& own) {
  pass_end_ = {own.revision, kv::record_sub_lease - 1};
  is_partial_ = false;
  unanswered_since_.reset();
}

void ComparisonFsm::hurry(base::Instant now, const Survey& own) {
  pass_.hurry(now, own.store_bytes);
  hurried_in_round_.reset();
  position_ = {};
  start_over(own);
}

void ComparisonFsm::doubt_majority(base::Instant now, const Survey& own) {
  doubts_majority_ = true;
  hurry(now, own);
}

void ComparisonFsm::want_proof(base::Instant now, const Survey& own) {
  if (proof(now) == Proof::none && !pass_.is_hurried() && !has_open_difference()) hurry(now, own);
}

Proof ComparisonFsm::proof(base::Instant now) const {
  if (has_open_difference() || suspicion_ || (trial_ && trial_->asks_all)) return Proof::none;
  if (!proven_at_ || now - *proven_at_ > options_.proof_age_max) return Proof::none;
  return was_last_partial_ ? Proof::partial : Proof::whole;
}

std::string ComparisonFsm::dispute(base::Instant now) const {
  for (const auto& [kind, difference] : differences_) {
    if (now - difference.since >= options_.patience) return difference.sentence;
  }
  return {};
}

void ComparisonFsm::forget_store() {
  trial_.reset();
  suspicion_.reset();
  differences_.clear();
  retries_.clear();
  compared_upto_.clear();
  proven_at_.reset();
  pass_.abandon();
}

ComparisonFsm::Action ComparisonFsm::next(base::Instant now, const Surveys& surveys) {
  self_ = surveys.self;
  if (!is_comparable(surveys.own())) {
    if (pass_.is_hurried()) pass_.abandon();
    return WaitUntil{now + options_.interval};
  }
  if (trial_ && trial_->unasked.empty()) {
    const Trial trial = *std::exchange(trial_, std::nullopt);
    if (auto differs = judge(now, surveys, trial)) return std::move(*differs);
    if (trial.purpose == Purpose::pass && trial.pass_number == pass_.report(now).number) move_on(now, trial);
  }
  if (!trial_ && !begin_trial(now, surveys)) {
    const auto due = pass_.due_at();
    const bool is_sooner = due && std::max(*due, ask_again_at_) > now;
    return WaitUntil{is_sooner ? std::min(next_look_, std::max(*due, ask_again_at_)) : next_look_};
  }
  const NodeId member = trial_->unasked.back();
  if (member != self_) return Ask{member, HashQuestion{trial_->subject, trial_->hashes.at(self_)}};
  const std::uint32_t range_bytes = options_.range_bytes * (pass_.is_hurried() ? hurried_factor : 1);
  return Ask{self_, HashQuestion{trial_->subject, {}, trial_->purpose == Purpose::pass ? range_bytes : 0}};
}

bool ComparisonFsm::begin_trial(base::Instant now, const Surveys& surveys) {
  const bool is_look_due = now >= next_look_;
  if (is_look_due) {
    next_look_ = now + options_.interval;
    retries_.clear();
    for (const auto& [kind, difference] : differences_) retries_.push_back(difference.subject);
    if (pass_.is_on() && begin_applied(surveys)) return true;
  }
  if (suspicion_) retries_.push_back(*std::exchange(suspicion_, std::nullopt));
  if (retries_.empty()) return begin_range(now, surveys);
  begin(Purpose::difference, retries_.back(), surveys);
  retries_.pop_back();
  return true;
}

// Starts to collect the members' hashes of `subject`, which is a range of records or log entries. An unthrottled
// comparison asks followers first, to keep its load off the leader.
void ComparisonFsm::begin(Purpose purpose, Subject subject, const Surveys& surveys) {
  if (auto* range = std::get_if<RangeSubject>(&subject)) range->compacted = surveys.own().compacted;
  std::vector<NodeId> members;
  for (const auto& [member, survey] : surveys.of) {
    if (member != self_ && is_comparable(survey)) members.push_back(member);
  }
  if (!members.empty())
    std::ranges::rotate(members, members.begin() + static_cast<std::ptrdiff_t>(++turn_ % members.size()));
  if (pass_.is_hurried()) std::ranges::partition(members, [&](NodeId one) { return surveys.of.at(one).is_leader; });
  members.push_back(self_);
  trial_ = {purpose, subject, std::move(members), purpose == Purpose::difference};
}

bool ComparisonFsm::begin_applied(const Surveys& surveys) {
  std::erase_if(compared_upto_, [&](const auto& item) { return !surveys.own().configuration.contains(item.first); });
  std::optional<std::pair<NodeId, AppliedSubject>> oldest;
  for (const auto& [member, survey] : surveys.of) {
    if (member == self_ || !is_comparable(survey)) continue;
    const auto subject = common_entries(surveys.own(), survey, compared_upto_[member]);
    if (subject && (!oldest || compared_upto_[member] < compared_upto_[oldest->first])) oldest = {member, *subject};
  }
  if (!oldest) return false;
  compared_upto_[oldest->first] = oldest->second.upto;
  begin(Purpose::applied, oldest->second, surveys);
  std::erase(trial_->unasked, oldest->first);
  trial_->unasked.insert(std::prev(trial_->unasked.end()), oldest->first);
  return true;
}

bool ComparisonFsm::begin_range(base::Instant now, const Surveys& surveys) {
  const auto due = pass_.due_at();
  if (!due || now < std::max(*due, ask_again_at_) || surveys.round == 0) return false;
  const Survey& own = surveys.own();
  const bool has_partner = std::ranges::any_of(
      surveys.of, [&](const auto& item) { return item.first != self_ && is_comparable(item.second); });
  const bool is_alone = own.configuration.members().size() == 1;
  if (!hurried_in_round_) hurried_in_round_ = surveys.round;
  // An explicitly requested comparison gives up if it finds no member to compare with. It waits for two rounds of
  // status polling first, because one round may already have been in flight when the request came.
  const bool may_end_alone = pass_.is_hurried() && surveys.round >= *hurried_in_round_ + 2;
  if (!has_partner && !is_alone && !may_end_alone) return false;
  if (!pass_.is_running()) {
    if (!pass_.begin(now, own.store_bytes)) position_ = {};
    start_over(own);
  }
  if (!has_partner || position_ >= pass_end_) {
    is_partial_ |= !has_partner;
    end_pass(now);
    return false;
  }
  begin(Purpose::pass, RangeSubject{position_, pass_end_}, surveys);
  trial_->pass_number = pass_.report(now).number;
  return true;
}

void ComparisonFsm::on_answer(base::Instant /*now*/, MaybeAnswer answer) {
  if (!trial_) return;  // The store was replaced while the request was in flight.
  Trial& trial = *trial_;
  const NodeId member = trial.unasked.back();
  trial.unasked.pop_back();
  const Hash* hash = answer_as<Hash>(answer);
  if (hash == nullptr) {
    if (is_gone(answer)) trial.without.insert(member);
    if (member == self_) trial.unasked.clear();
    return;
  }
  trial.hashes.emplace(member, hash->hash);
  if (member == self_) {
    trial.read_bytes = hash->read_bytes;
    if (auto* range = std::get_if<RangeSubject>(&trial.subject)) range->upto = hash->upto;
    return;
  }
  trial.asks_all |= hash->hash != trial.hashes.at(self_);
  if (!trial.asks_all) trial.unasked.clear();
}

std::optional<ComparisonFsm::Differs> ComparisonFsm::judge(base::Instant now, const Surveys& surveys,
                                                           const Trial& trial) {
  const std::size_t kind = trial.subject.index();
  const bool is_retry = trial.purpose == Purpose::difference && differences_.contains(kind) &&
                        describe(differences_.at(kind).subject) == describe(trial.subject);
  if (!trial.hashes.contains(self_)) {
    if (is_retry && trial.without.contains(self_)) close_difference(now, kind, surveys.own());
    return std::nullopt;
  }
  const std::uint64_t own = trial.hashes.at(self_);
  std::map<std::uint64_t, std::set<NodeId>> groups;
  for (const auto& [member, hash] : trial.hashes) groups[hash].insert(member);
  std::set<NodeId> opponents = is_retry ? differences_.at(kind).opponents : std::set<NodeId>();
  const core::Configuration& configuration = surveys.own().configuration;
  for (const auto& [hash, members] : groups) {
    // Require at least two matching hashes. In a cluster with one voter, that voter would otherwise be a majority and
    // always prove its own store right.
    const bool is_majority =
        members.size() > 1 && core::is_quorum(configuration, [&](NodeId voter) { return members.contains(voter); });
    if (is_majority && (hash == own || !(doubts_majority_ || has_forks_))) {
      if (is_retry) close_difference(now, kind, surveys.own());
      if (hash == own) return std::nullopt;
      return Differs{"this member differs from " + names_of(surveys, members) + " in " + describe(trial.subject)};
    }
    if (hash != own) opponents.insert(members.begin(), members.end());
  }
  // `opponents` holds the members whose hash differs from this member's. Remove those that now agree, lack the data,
  // have left the cluster or are known to be wrong. Keep those that are merely unreachable.
  std::erase_if(opponents, [&](NodeId member) {
    const Survey* survey = surveys.find(member);
    return groups.at(own).contains(member) || trial.without.contains(member) || !configuration.contains(member) ||
           (survey != nullptr && survey->store == StoreState::differs);
  });
  if (opponents.empty()) {
    if (is_retry) close_difference(now, kind, surveys.own());
    return std::nullopt;
  }
  const std::string sentence = "this member and " + names_of(surveys, opponents) + " differ in " +
                               describe(trial.subject) +
                               (doubts_majority_ ? ", after a majority of the disks went back to older copies" : "");
  if (is_retry) {
    differences_.at(kind).opponents = std::move(opponents);
    differences_.at(kind).sentence = sentence;
  } else if (differences_.try_emplace(kind, Difference{trial.subject, std::move(opponents), sentence, now}).second) {
    // The members disagree about recently applied entries, and neither side has a majority. A member that has restarted
    // cannot vote on this, because those digests are kept only in memory. So also compare the stored records, which
    // every member can hash.
    if (std::holds_alternative<AppliedSubject>(trial.subject) && !pass_.is_hurried()) hurry(now, surveys.own());
  }
  return std::nullopt;
}

// Forgets a hash mismatch with other members that has been resolved, and compares the whole store again. Further
// mismatches were not recorded while this one was open, so they have to be found anew.
void ComparisonFsm::close_difference(base::Instant now, std::size_t kind, const Survey& own) {
  differences_.erase(kind);
  proven_at_.reset();
  hurry(now, own);
}

void ComparisonFsm::move_on(base::Instant now, const Trial& trial) {
  if (!pass_.is_running()) return;
  if (trial.hashes.size() < 2) {
    if (!unanswered_since_) unanswered_since_ = now;
    ask_again_at_ = now + options_.interval / asks_per_interval;
    if (now - *unanswered_since_ < options_.patience) return;
    is_partial_ = true;
    return end_pass(now);
  }
  unanswered_since_.reset();
  is_partial_ |=
      std::ranges::count(trial.hashes, trial.hashes.at(self_), [](const auto& item) { return item.second; }) < 2;
  position_ = std::get<RangeSubject>(trial.subject).upto;
  pass_.on_read(now, trial.read_bytes);
}

void ComparisonFsm::end_pass(base::Instant now) {
  const bool is_fresh = pass_.is_hurried() || now - pass_.began_at() <= options_.proof_age_max;
  proven_at_ = is_fresh && !pass_.is_resumed() ? std::optional(now) : std::nullopt;
  was_last_partial_ = is_partial_;
  if (!is_partial_ && !has_open_difference() && !pass_.is_resumed()) doubts_majority_ = false;
  position_ = {};
  pass_.end(now);
}

}  // namespace whitewater::repair
