#include "server/repair/repairs.hpp"

#include <algorithm>

#include "kv/auth_table.hpp"
#include "log/volume.hpp"
#include "net/timeout.hpp"
#include "server/repair/pass_notes.hpp"

namespace whitewater::server {
namespace {

constexpr base::Duration repair_look_interval = base::milliseconds(100);
constexpr base::Duration note_passes_interval = base::seconds(10);
constexpr base::Duration busy_store_pause = base::milliseconds(5);
constexpr base::Duration unanswered_pause = base::milliseconds(100);

}  // namespace

repair::Standing with_hindrance(repair::Standing standing, const Questions& questions) {
  const std::string hindrance = questions.hindrance();
  if (standing.condition == repair::Condition::stuck && !hindrance.empty()) standing.remedy = hindrance;
  return standing;
}

Repairs::Repairs(Context& context, Disk& disk, runtime::StoreExchange& exchange, const Questions::Network& network)
    : context_(context),
      disk_(disk),
      exchange_(exchange),
      self_{disk.identity->node(), network.directory.identity().address},
      book_(context, disk),
      questions_(network),
      surveyed_(context.executor),
      survey_wanted_(context.executor),
      comparison_wanted_(context.executor),
      old_member_damage_(runtime::damage_of_old_member(disk.identity->directory().path())) {
  if (disk.damaged_log || disk.damaged_store) {
    book_.on_standing(repair::asking_the_others());
  }
  if (!old_member_damage_.empty()) book_.on_found(repair::Part::log, old_member_damage_);
  context.condition.awaits_initial_check = context.options.initial_check;
}

Repairs::~Repairs() {
  if (fsm_) disk_.repairs->store(pass_notes());
}

void Repairs::begin(Scrub::OtherFiles other_files, std::function<void()> on_store_gone) {
  const runtime::PassNotes noted = disk_.repairs->passes().value_or(runtime::PassNotes{});
  repair::RepairOptions options;
  options.comparison.pace = pace_of(context_.options);
  options.leaderless_limit = base::milliseconds(context_.options.election_timeout_ms);
  repair::RepairStart start{
      std::exchange(disk_.damaged_store, std::nullopt),
      context_.rng.next(),
      start_of(noted.comparison),
      {static_cast<kv::Revision>(noted.comparison.major), static_cast<std::uint32_t>(noted.comparison.minor)},
      disk_.repairs->doubts_majority()};
  fsm_.emplace(options, replica().fsm(), disk_.log->planner(), std::move(start), net::now());
  scrub_.emplace(context_, disk_, replica(), std::move(other_files), noted.scrub,
                 std::bind_front(&Repairs::on_scrub_finding, this));
  replica().observers().on_store_gone = [this, tell = std::move(on_store_gone)] {
    fsm_->on_store_gone();
    tell();
  };
  replica().hold_clients_back(context_.condition.awaits_initial_check);
}

net::Awaitable<void> Repairs::run(runtime::ReplicaLoop* running, Scrub::OtherFiles other_files,
                                  std::function<void()> on_store_gone) {
  replica_ = running;
  begin(std::move(other_files), std::move(on_store_gone));
  const Questions::Answering answering(questions_, std::bind_front(&Repairs::answer, this));
  net::TaskGroup tasks(context_.executor);
  tasks.spawn(look_loop());
  tasks.spawn(note_loop());
  tasks.spawn(survey_loop());
  tasks.spawn(repair_loop());
  tasks.spawn(comparison_loop());
  tasks.spawn(scrub_->run());
  co_await tasks.join();
}

net::Awaitable<void> Repairs::look_loop() {
  while (true) {
    look();
    look_at_lone_damage();
    look_at_start();
    disk_.repairs->note_doubts_majority(fsm_->comparison().doubts_majority());
    if (replica().has_caught_up()) disk_.repairs->note_guarded(replica().store().auth().is_enabled());
    if (!old_member_damage_.empty() && replica().has_caught_up() &&
        replica().node().configuration().contains(self_.id)) {
      co_await scrub_->run_on_thread([path = disk_.identity->directory().path()] { runtime::forget_old_member(path); });
      book_.on_mended(repair::Part::log, std::exchange(old_member_damage_, {}));
    }
    co_await net::sleep_aligned(repair_look_interval);
  }
}

// Polls the repair state machine, the log and the scrub, and updates this member's damage report.
void Repairs::look() {
  const base::Instant now = net::now();
  fsm_->set_policy(book_.policy());
  fsm_->set_pace(pace_of(context_.options));
  fsm_->look(now);
  for (const repair::RepairFsm::Event& event : fsm_->take_events()) {
    if (event.kind == repair::RepairFsm::Event::Kind::found) {
      book_.on_found(event.part, event.sentence);
      survey_wanted_.notify();
    } else {
      book_.on_mended(event.part, event.sentence);
      disk_.repairs->forget_difference();
    }
  }
  look_at_log();
  repair::Report& report = book_.report();
  fsm_->describe(now, report);
  report.scrub = scrub_->pass().report(now);
  repair::Standing standing = with_hindrance({report.condition, report.remedy}, questions_);
  if (standing.condition == repair::Condition::mending && replica().fsm().is_volume_full()) {
    standing.add(repair::RemedyKind::volume_full);
  }
  if (const auto failure =
          replica().replica().is_alone() && !lone_damage_ ? replica().store().failure() : std::nullopt) {
    if (failure->is_damage) on_scrub_finding(repair::Part::store, failure->text);
  }
  if (lone_damage_ && standing.condition == repair::Condition::whole) standing = lone_standing();
  if (is_log_damaged_ && standing.condition == repair::Condition::whole) standing.add(repair::RemedyKind::log_file);
  book_.on_standing(standing);
}

repair::Standing Repairs::lone_standing() const {
  if (lone_damage_->is_in_doubt() && !needs_restart_) {
    repair::Standing reading{repair::Condition::mending, ""};
    reading.add(repair::RemedyKind::reads_again);
    return reading;
  }
  repair::Standing standing{repair::Condition::left_alone,
                            replica().replica().is_read_only() ? "it refuses writes" : ""};
  standing.add(needs_restart_ ? repair::RemedyKind::needs_restart : repair::RemedyKind::alone);
  if (needs_restart_) return standing;
  standing.remedy +=
      ", and a new one could get no copy of it: if `whitewater check` finds it again, restore the newest backup";
  return standing;
}

// In a single-member cluster, scrubs a damaged store again, and clears the damage if all data reads back intact. A
// store that has turned read-only must then be reopened to accept writes. The function throws DiskChanged to make that
// happen.
void Repairs::look_at_lone_damage() {
  // The replica marks its store as damaged only if it has peers to repair the store from. So if the mark is set, this
  // is no longer a single-member cluster. Drop `lone_damage_`, and let the normal repair take over.
  if (replica().is_store_damaged()) lone_damage_.reset();
  if (!lone_damage_) return;
  const repair::PassReport pass = scrub_->pass().report(net::now());
  const LoneDamage::Step step = lone_damage_->next(net::now(), pass);
  if (step == LoneDamage::Step::read_again) scrub_->hurry();
  if (step != LoneDamage::Step::refuted) return;
  // A clean scrub proves only that the files match their checksums. If the damage was a missing or invalid record, the
  // store still counts as damaged.
  if (const auto failure = replica().store().failure(); failure && failure->is_damage && !failure->is_of_files) {
    return lone_damage_->on_found(pass.number);
  }
  const bool goes_on = !replica().replica().is_read_only() && replica().store().forget_damage();
  const repair::Policy policy = book_.policy();
  needs_restart_ = !goes_on && policy.repairs_in_a_day >= policy.repairs_per_day_max;
  if (needs_restart_ || (!goes_on && context_.condition.is_stopping)) return;
  book_.on_mended(repair::Part::store, std::exchange(lone_damage_, std::nullopt)->sentence());
  replica().on_damage_refuted();
  if (goes_on) return look();
  context_.sink.warn("repair", "opening the data anew, so that the store takes writes again");
  replica().stop();
  throw DiskChanged{};
}

// Updates this member's damage report if a log segment has been found damaged or has been repaired. The log recreates a
// damaged segment by itself, once its entries are no longer needed.
void Repairs::look_at_log() {
  const log::LogStats stats = disk_.log->stats();
  if (std::exchange(log_findings_, stats.damage_found) != stats.damage_found && !std::exchange(is_log_damaged_, true)) {
    book_.on_found(repair::Part::log, stats.damage);
  }
  if (stats.damaged_segments == 0 && std::exchange(is_log_damaged_, false))
    book_.on_mended(repair::Part::log, stats.damage);
}

// Implements the option initial_check, which holds clients back until the store has been compared with the other
// members' stores. The comparison needs reachable peers, so it starts only after this member has caught up with the
// leader.
void Repairs::look_at_start() {
  bool& awaits = context_.condition.awaits_initial_check;
  if (!awaits || !replica().fsm().catch_up().has_caught_up()) return;
  if (!std::exchange(has_begun_initial_check_, true)) begin_proof();
  awaits = !is_proven().value_or(false);
  replica().hold_clients_back(awaits);
}

void Repairs::on_scrub_finding(repair::Part part, const std::string& sentence) {
  if (part == repair::Part::small_file) {
    book_.on_found(part, sentence);
    book_.on_mended(part, sentence);
    return;
  }
  replica().on_damage_found(sentence);
  if (!replica().replica().is_alone()) return;
  const std::uint64_t pass = scrub_->pass().report(net::now()).number;
  needs_restart_ = false;
  if (lone_damage_) return lone_damage_->on_found(pass);
  lone_damage_.emplace(sentence, pass);
  book_.on_found(part, sentence);
}

// Periodically saves how far the scrub and the comparison with other members' stores have got, so that both can resume
// after a restart. The write runs on the scrub's thread, so that a stalled disk cannot block the reactor. It needs no
// lock, because no other code accesses the saved progress while this loop runs.
net::Awaitable<void> Repairs::note_loop() {
  while (true) {
    co_await net::sleep_for(note_passes_interval);
    co_await scrub_->run_on_thread([this, notes = pass_notes()] { disk_.repairs->store(notes); });
  }
}

runtime::PassNotes Repairs::pass_notes() const {
  const kv::RecordId position = fsm_->comparison().position();
  const runtime::PassNotes before = disk_.repairs->passes().value_or(runtime::PassNotes{});
  return {scrub_->note(before.scrub), note_of(fsm_->comparison().pass(), before.comparison,
                                              static_cast<std::uint64_t>(position.main), position.sub)};
}

net::Awaitable<void> Repairs::survey_loop() {
  while (true) {
    questions_.learn_members(fsm_->surveys(), fsm_->asks_beyond_configuration());
    auto surveys = co_await questions_.survey([this](base::NodeId member) { return fsm_->question_for(member); },
                                              replica().node().configuration());
    fsm_->on_surveys(net::now(), std::move(surveys));
    replica().on_log_ends(fsm_->log_ends());
    surveyed_.notify();
    comparison_wanted_.notify();
    co_await survey_wanted_.wait_for(fsm_->survey_pause());
  }
}

net::Awaitable<void> Repairs::repair_loop() {
  while (true) {
    if (replica().is_store_damaged() && !fsm_->is_copying()) {
      // Wait until old stores are deleted before measuring the free space, so that their space is counted.
      while (!exchange_.is_settled() && copy_folder_.empty()) co_await net::sleep_for(repair_look_interval);
      const log::VolumeSpace volume = log::volume_space(disk_.identity->directory().path());
      fsm_->set_free_bytes(volume.free_bytes - std::min(volume.free_bytes, volume.reserve_bytes));
    }
    co_await carry_out(fsm_->next_repair(net::now()));
  }
}

net::Awaitable<void> Repairs::carry_out(repair::RepairAction action) {
  if (auto* ask = std::get_if<repair::Ask>(&action)) {
    co_await ask_for_repair(*ask);
  } else if (std::holds_alternative<repair::action::Wait>(action)) {
    co_await surveyed_.wait();
  } else if (std::holds_alternative<repair::action::Pause>(action)) {
    co_await net::sleep_for(busy_store_pause);
  } else if (std::holds_alternative<repair::action::OpenBackend>(action)) {
    std::optional<runtime::StoreExchange::Empty> empty = co_await exchange_.open_empty();
    if (!empty) co_return fsm_->on_no_room(net::now());
    copy_folder_ = std::move(empty->folder);
    fsm_->on_backend(std::move(empty->backend));
    copy_pace_.reset();
    if (const std::uint64_t rate = context_.options.snapshot_rate_bytes)
      copy_pace_.emplace(rate, repair::piece_bytes_max);
  } else if (auto* drop = std::get_if<repair::action::DropCopy>(&action)) {
    if (!copy_folder_.empty()) exchange_.drop(std::move(drop->copy), std::exchange(copy_folder_, {}));
  } else if (std::holds_alternative<repair::action::DiscardStore>(action)) {
    context_.sink.warn("repair", "the volume has no room for two stores, so the old one is deleted first");
    exchange_.discard_damaged();
    while (!exchange_.is_settled()) co_await net::sleep_for(repair_look_interval);
  } else if (auto* fetched = std::get_if<core::Fetched>(&action)) {
    replica().on_fetched(std::move(*fetched));
  } else {
    install(std::get<repair::action::Install>(std::move(action)));
  }
}

net::Awaitable<void> Repairs::ask_for_repair(repair::Ask ask) {
  repair::MaybeAnswer answer = co_await questions_.ask(ask);
  base::Duration pause =
      answer && answer != repair::Answer(repair::Refusal::not_now) ? base::Duration(0) : unanswered_pause;
  const auto* piece = repair::answer_as<kv::RecordPiece>(answer);
  if (piece != nullptr && copy_pace_) pause = copy_pace_->take(piece->records.size(), net::now());
  fsm_->on_repair_answer(std::move(answer));
  // Sleep even if `pause` is zero, to yield to the reactor. A request to this member itself may have completed without
  // ever suspending.
  co_await net::sleep_for(pause);
}

void Repairs::install(repair::action::Install install) {
  std::string folder = std::exchange(copy_folder_, {});
  if (!replica().replica().can_install(install.point.index, install.point.term)) {
    return exchange_.drop(std::move(install.store), std::move(folder));
  }
  exchange_.install(install.point, std::move(install.store), folder);
}

net::Awaitable<void> Repairs::comparison_loop() {
  while (true) {
    repair::ComparisonFsm::Action action = fsm_->next_comparison(net::now());
    if (auto* ask = std::get_if<repair::Ask>(&action)) {
      repair::MaybeAnswer answer = co_await questions_.ask(*ask);
      fsm_->on_comparison_answer(net::now(), std::move(answer));
    } else if (const auto* differs = std::get_if<repair::ComparisonFsm::Differs>(&action)) {
      replica().on_damage_found(differs->sentence);
      disk_.repairs->note_difference(disk_.slots->active(), differs->sentence);
      look();
    } else {
      co_await comparison_wanted_.wait_for(std::get<repair::ComparisonFsm::WaitUntil>(action).time - net::now());
    }
  }
}

net::Awaitable<repair::Answer> Repairs::answer(base::NodeId asker, repair::Question question) {
  const auto* survey = std::get_if<repair::SurveyQuestion>(&question);
  if (survey != nullptr && survey->begins_check) {
    scrub_->hurry();
    if (lone_damage_) lone_damage_->on_check();
  }
  repair::RepairFsm::Reply reply = fsm_->on_question(net::now(), asker, question);
  if (survey != nullptr) {
    if (survey->begins_check || survey->wants_proof) hurry_loops();
    look();
    std::get<repair::Survey>(std::get<repair::Answer>(reply)).report = book_.report();
  }
  if (auto* read = std::get_if<repair::StoreRead>(&reply)) {
    co_await reader_.run([read] { read->run(); });
    co_return fsm_->finish(net::now(), std::move(*read), question);
  }
  if (const auto* read = std::get_if<repair::RepairFsm::LogRead>(&reply)) {
    co_return repair::RepairFsm::finish(*read, co_await replica().read_log(read->question.first, read->bytes_max));
  }
  co_return std::get<repair::Answer>(std::move(reply));
}

std::vector<repair::MemberReport> Repairs::reports_of(const std::map<base::NodeId, repair::Survey>& surveys) {
  std::vector<repair::MemberReport> reports{{self_.id, self_.name, book_.report()}};
  for (const auto& [member, name] : questions_.members()) {
    const auto found = surveys.find(member);
    reports.push_back({member, name, found != surveys.end() ? std::optional(found->second.report) : std::nullopt,
                       questions_.is_earlier_version(member)});
  }
  std::ranges::sort(reports, {}, &repair::MemberReport::name);
  return reports;
}

std::vector<repair::MemberReport> Repairs::reports() { return reports_of(questions_.last_surveys()); }

net::Awaitable<std::vector<repair::MemberReport>> Repairs::check(bool begins) {
  // Refresh the list of members first. Otherwise a member that has joined since the last poll would be left out, or be
  // listed as unresponsive without having been queried.
  if (fsm_) {
    look();
    questions_.learn_members(fsm_->surveys(), fsm_->asks_beyond_configuration());
  }
  const repair::SurveyQuestion question{.begins_check = begins};
  const auto surveys = co_await questions_.survey([question](base::NodeId) { return question; },
                                                  fsm_ ? replica().node().configuration() : core::Configuration());
  if (fsm_) (void)co_await answer(self_.id, question);
  co_return reports_of(surveys);
}

void Repairs::hurry_loops() {
  comparison_wanted_.notify();
  survey_wanted_.notify();
}

void Repairs::begin_proof() {
  fsm_->want_proof(net::now());
  hurry_loops();
}

std::optional<bool> Repairs::is_proven() { return fsm_->is_proven(net::now()); }

}  // namespace whitewater::server
