// The loops around the member's repair::RepairFsm, as server/repair has them, and its scrub. Questions and answers go
// through their codec and over the simulated network.
#include <fmt/format.h>

#include <algorithm>

#include "log/segment_check.hpp"
#include "sim/failure.hpp"
#include "sim/member_process.hpp"

namespace whitewater::sim {
namespace {

constexpr base::Duration question_timeout = base::milliseconds(300);
// After a call has timed out, rpc::Client uses small TCP segments for that member, which pass a link with a wrong MTU.
constexpr base::Duration small_segments_time = base::seconds(60);
constexpr std::size_t small_segment_bytes = 536;
constexpr base::Duration busy_store_pause = base::milliseconds(5);
constexpr base::Duration unanswered_pause = base::milliseconds(20);

// Small, so that a store of a run has many ranges and pieces.
repair::RepairOptions repair_options(const SimOptions& o) {
  repair::RepairOptions options;
  options.comparison.pace = {.rate_bytes = 32UL << 10, .rest_min = base::seconds(1), .rest_factor = 1};
  options.comparison.interval = base::milliseconds(300);
  options.comparison.patience = base::milliseconds(1500);
  options.comparison.proof_age_max = base::seconds(5);
  options.comparison.range_bytes = static_cast<std::uint32_t>(1024 + 8 * o.value_bytes_max);
  options.leaderless_limit = base::milliseconds(o.election_timeout_ms);
  options.piece_bytes = options.comparison.range_bytes;
  return options;
}

std::string describe_id(kv::RecordId id) { return fmt::format("{}.{:x}", id.main, id.sub); }

std::string describe_question(const repair::Question& question) {
  if (const auto* entries = std::get_if<repair::EntriesQuestion>(&question)) {
    return fmt::format("entries {} to {} of term {}", entries->first.value, entries->last.value, entries->term.value);
  }
  if (const auto* records = std::get_if<repair::RecordsQuestion>(&question)) {
    return fmt::format("records after {} to {}", describe_id(records->after), describe_id(records->upto));
  }
  if (std::holds_alternative<repair::ViewQuestion>(question)) return "a view";
  return std::holds_alternative<repair::HashQuestion>(question) ? "a hash" : "its survey";
}

std::string describe_answer(const repair::Answer& answer) {
  if (const auto* survey = std::get_if<repair::Survey>(&answer)) {
    std::string spans;
    for (const auto& span : survey->spans)
      spans += fmt::format(" {}:{}-{}/{}", span.prev_term.value, span.first.value, span.last.value, span.term.value);
    return fmt::format("vote {} last {}/{} committed {}/{} store {} at {}/{} proof {} spans{}", survey->knows_vote,
                       survey->last.index.value, survey->last.term.value, survey->committed.index.value,
                       survey->committed.term.value, static_cast<int>(survey->store), survey->stored.index.value,
                       survey->stored.term.value, static_cast<int>(survey->proof), spans);
  }
  if (const auto* view = std::get_if<repair::View>(&answer)) {
    return fmt::format("at {}, revision {}, compacted {}, finished {}, erased {}, index {}", view->meta.applied.value,
                       view->meta.current, view->meta.compacted, view->meta.compaction_finished, view->erased_upto,
                       view->has_index);
  }
  if (const auto* piece = std::get_if<kv::RecordPiece>(&answer)) {
    return fmt::format("to {}, a hole to {}", describe_id(piece->upto), describe_id(piece->hole_upto));
  }
  if (const auto* hash = std::get_if<repair::Hash>(&answer))
    return fmt::format("{:x} to {}", hash->hash, describe_id(hash->upto));
  if (const auto* refusal = std::get_if<repair::Refusal>(&answer))
    return *refusal == repair::Refusal::gone ? "gone" : "not now";
  return fmt::format("{} entries", std::get<repair::Entries>(answer).entries.size());
}

}  // namespace

void SimMember::begin_repair(std::optional<repair::DamagedStore> damaged) {
  process_->repair.emplace(repair_options(world_.options), *process_->fsm, process_->planner,
                           repair::RepairStart{std::move(damaged), incarnation_ << 32, {}, {}}, local_now());
  if (world_.options.lacks_room != 0) process_->repair->set_free_bytes(0);
  process_->awaits_surveys = true;
  give_after(base::Duration(0), [this] {
    survey_loop();
    if (!has_repair(world_.options)) return;
    if (!process_->is_comparing) comparison_loop();
    scrub();
  });
}

void SimMember::look_at_damage() {
  if (process_->replica->is_store_damaged()) {
    process_->was_damaged = true;
    if (is_edited_) process_->revision = 0;
  }
  if (!process_->was_damaged) return;
  process_->repair->look(local_now());
  for (const repair::RepairFsm::Event& event : process_->repair->take_events()) {
    if (event.kind != repair::RepairFsm::Event::Kind::found) continue;
    require(!store_disk_->holes.empty() || is_edited_,
            [&] { return fmt::format("member {} raises a false alarm: {}", position_ + 1, event.sentence); });
    note_damage(event.sentence);
  }
}

repair::Standing SimMember::standing() const {
  if (mending_) return mending_->fsm->standing();
  repair::Report report;
  if (is_up()) process_->repair->describe(local_now(), report);
  return {report.condition, report.remedy};
}

void SimMember::want_proof() {
  if (has_repair(world_.options)) process_->repair->want_proof(local_now());
}

std::optional<bool> SimMember::is_proven() {
  if (!has_repair(world_.options)) return true;
  const std::optional<bool> is_proven = process_->repair->is_proven(local_now());
  if (is_edited_ && is_proven == true && process_->repair->comparison().was_last_pass_partial())
    world_.promise.on_unproven_store();
  return is_proven;
}

void SimMember::ask(const repair::Ask& ask, OnAnswer on_answer) {
  const auto waiting = std::make_shared<OnAnswer>(std::move(on_answer));
  const auto end = [this, waiting, run = incarnation_](repair::MaybeAnswer answer) {
    if (run != incarnation_ || !*waiting) return;
    auto input = [done = std::exchange(*waiting, nullptr), answer = std::move(answer)] { done(answer); };
    if (mending_) return input();
    give(std::move(input));
  };
  const std::size_t to = ask.member.value - 1;
  const std::string question = repair::encode(ask.question);
  const auto on_bytes = [this, end, ask](const std::string& bytes) {
    auto answer = repair::decode_answer(bytes);
    trace([&] {
      return fmt::format("asks {} for {}: {}", ask.member.value, describe_question(ask.question),
                         describe_answer(*answer));
    });
    require(answer.has_value(),
            [&] { return fmt::format("member {} gets an answer that does not decode", position_ + 1); });
    end(std::move(*answer));
  };
  if (to == position_) {
    world_.scheduler.after(base::microseconds(repair_rng_.in_range(1, 200)),
                           [this, question, on_bytes, run = incarnation_] {
                             if (run == incarnation_) on_question(position_, question, on_bytes);
                           });
    return;
  }
  world_.scheduler.after(question_timeout, [this, to, waiting, end, run = incarnation_] {
    if (run == incarnation_ && *waiting) small_segments_until_[to] = world_.scheduler.now() + small_segments_time;
    end(std::nullopt);
  });
  const std::size_t packet_bytes_max =
      world_.scheduler.now() < small_segments_until_[to] ? small_segment_bytes : SIZE_MAX;
  world_.network.call(position_, to, [this, to, question, on_bytes, packet_bytes_max] {
    world_.ask(to, position_, question, [this, to, on_bytes, packet_bytes_max](std::string bytes) {
      const std::size_t size = std::min(bytes.size(), packet_bytes_max);
      world_.network.call(to, position_, [on_bytes, bytes = std::move(bytes)] { on_bytes(bytes); }, size);
    });
  });
}

// A member that lacks something also asks whom the others name, and whom its discovery has found.
void SimMember::survey(const repair::Surveys& known,
                       const std::function<repair::SurveyQuestion(core::NodeId)>& question_for, OnSurveys on_surveys) {
  std::set<core::NodeId> asked;
  for (const core::Member& member : known.own().configuration.members()) asked.insert(member.id);
  if (mending_ || process_->repair->asks_beyond_configuration()) {
    for (const core::NodeId other : world_.members_beside(position_)) asked.insert(other);
  }
  asked.erase(id_of(position_));
  // The server does not wait for a member whose connection is refused.
  std::erase_if(asked, [&](core::NodeId other) { return !world_.is_running(other.value - 1); });
  if (asked.empty()) return on_surveys({});
  struct Round {
    std::size_t awaited;
    std::map<core::NodeId, repair::Survey> surveys;
    OnSurveys done;
  };
  const auto round = std::make_shared<Round>(Round{asked.size(), {}, std::move(on_surveys)});
  for (const core::NodeId member : asked) {
    ask({member, question_for(member)}, [round, member](repair::MaybeAnswer answer) {
      if (auto* survey = repair::answer_as<repair::Survey>(answer)) round->surveys.emplace(member, std::move(*survey));
      if (--round->awaited == 0) round->done(std::move(round->surveys));
    });
  }
}

void SimMember::on_question(std::size_t from, const std::string& bytes, ReplyTo reply_to) {
  const auto question = repair::decode_question(bytes);
  require(question.has_value(),
          [&] { return fmt::format("member {} gets a question that does not decode", position_ + 1); });
  if (mending_) {
    repair::Answer answer = mending_->salvage->answer(local_now(), id_of(from), *question);
    if (auto* survey = std::get_if<repair::Survey>(&answer)) survey->report.condition = standing().condition;
    // Without a log it compares nothing.
    if (is_edited_ && std::holds_alternative<repair::RecordsQuestion>(*question)) world_.promise.on_unproven_store();
    return reply_to(repair::encode(answer));
  }
  give([this, from, question = *question, reply_to = std::move(reply_to)] {
    answer(id_of(from), question, [reply_to](const repair::Answer& answer) { reply_to(repair::encode(answer)); });
  });
}

// Other events come between the question and the reading, and between that and the answer.
void SimMember::answer(core::NodeId asker, const repair::Question& question, std::function<void(repair::Answer)> done) {
  const auto draw_time = [this] { return base::microseconds(repair_rng_.in_range(1, 2000)); };
  repair::RepairFsm::Reply reply = process_->repair->on_question(local_now(), asker, question);
  // A run without damage compares its stores only once a copy needs that, which makes it much faster.
  const auto* wanted = std::get_if<repair::SurveyQuestion>(&question);
  if (wanted != nullptr && wanted->wants_proof && !process_->is_comparing) comparison_loop();
  if (auto* answer = std::get_if<repair::Answer>(&reply)) {
    const auto* survey = std::get_if<repair::Survey>(answer);
    if (survey != nullptr && is_edited_ && survey->proof == repair::Proof::partial) world_.promise.on_unproven_store();
    return done(std::move(*answer));
  }
  if (const auto* read = std::get_if<repair::RepairFsm::LogRead>(&reply)) {
    return give_after(draw_time(), [this, read = *read, done = std::move(done)] {
      done(repair::RepairFsm::finish(read, read_log(read.question.first, read.bytes_max)));
    });
  }
  // The process owns the read, so that it ends before the store.
  const auto read =
      process_->store_reads.insert(process_->store_reads.end(), std::get<repair::StoreRead>(std::move(reply)));
  give_after(draw_time(), [this, read, question, done = std::move(done), later = draw_time()] {
    read->run();
    give_after(later, [this, read, question, done] {
      repair::Answer answer = process_->repair->finish(local_now(), std::move(*read), question);
      process_->store_reads.erase(read);
      done(std::move(answer));
    });
  });
}

void SimMember::survey_loop() {
  survey(
      process_->repair->surveys(), [this](core::NodeId member) { return process_->repair->question_for(member); },
      [this, began = world_.scheduler.now()](std::map<core::NodeId, repair::Survey> surveys) {
        for (std::size_t member = 0; member < world_.member_count(); ++member) {
          const auto found = surveys.find(id_of(member));
          if (found == surveys.end()) {
            amnesia_.on_silent(member);
          } else {
            // A member that mends its log has no store in use.
            amnesia_.on_survey(member, found->second.applied.is_zero() ? core::EntryId{} : found->second.last);
          }
        }
        process_->repair->set_policy({.is_on = world_.mends_stores});
        process_->repair->on_surveys(local_now(), std::move(surveys));
        process_->replica->on_log_ends(local_now(), process_->repair->log_ends());
        process_->surveyed_at = began;
        if (std::exchange(process_->awaits_surveys, false)) repair_loop();
        give_after(process_->repair->survey_pause(), [this] { survey_loop(); });
      });
}

void SimMember::repair_loop() {
  namespace action = repair::action;
  repair::RepairFsm& fsm = *process_->repair;
  if (!fsm.is_copying()) process_->copy_began_at = process_->surveyed_at;
  repair::RepairAction next = fsm.next_repair(local_now());
  if (const auto* question = std::get_if<repair::Ask>(&next)) {
    return ask(*question, [this](repair::MaybeAnswer answer) {
      const bool is_answered = answer && answer != repair::Answer(repair::Refusal::not_now);
      process_->repair->on_repair_answer(std::move(answer));
      give_after(is_answered ? base::Duration(0) : unanswered_pause, [this] { repair_loop(); });
    });
  }
  process_->awaits_surveys = std::holds_alternative<action::Wait>(next);
  if (process_->awaits_surveys) return;
  if (std::holds_alternative<action::OpenBackend>(next)) {
    trace([&] { return standing().remedy; });
    world_.promise.on_copy_begins(standing().remedy.starts_with("combining"), process_->copy_began_at);
    process_->new_store_disk = std::make_shared<kv::MemoryDisk>();
    fsm.on_backend(std::make_unique<kv::MemoryBackend>(process_->new_store_disk));
  } else if (std::holds_alternative<action::DiscardStore>(next)) {
    trace([] { return "deletes its damaged store"; });
    world_.promise.on_deleting(position_, process_->copy_began_at, "deletes its store early", [&] {
      fsm.on_store_gone();
      process_->backend = nullptr;
      process_->replaced_stores.push_back(process_->replica->take_damaged_store());
      store_disk_->holes.push_back({{}, kv::end_of_records});
    });
  } else if (auto* fetched = std::get_if<core::Fetched>(&next)) {
    trace([&] {
      return fmt::format("is given {} {} entries behind {}", fetched->entries.size(),
                         fetched->uncommitted_end ? "uncommitted" : "committed", fetched->prev.index.value);
    });
    process_->replica->on_fetched(local_now(), std::move(*fetched));
  } else if (auto* install = std::get_if<action::Install>(&next)) {
    install_mended(std::move(*install));
  }
  give_after(busy_store_pause, [this] { repair_loop(); });
}

void SimMember::install_mended(repair::action::Install install) {
  if (!process_->replica->can_install(install.point.index, install.point.term)) return;
  world_.on_store_gone(position_);
  world_.promise.on_deleting(position_, process_->copy_began_at, "replaces its store", [&] {
    install_snapshot(std::move(install.point), std::move(install.store), std::move(process_->new_store_disk));
  });
}

void SimMember::comparison_loop() {
  process_->is_comparing = true;
  const repair::ComparisonFsm::Action next = process_->repair->next_comparison(local_now());
  if (const auto* question = std::get_if<repair::Ask>(&next)) {
    return ask(*question, [this](repair::MaybeAnswer answer) {
      process_->repair->on_comparison_answer(local_now(), std::move(answer));
      comparison_loop();
    });
  }
  base::Duration pause = unanswered_pause;
  if (const auto* differs = std::get_if<repair::ComparisonFsm::Differs>(&next)) {
    process_->replica->on_damage_found(local_now(), differs->sentence);
    difference_ = differs->sentence;
  } else {
    // The server wakes this loop when a hurried pass begins.
    pause = std::clamp<base::Duration>(std::get<repair::ComparisonFsm::WaitUntil>(next).time - local_now(),
                                       base::Duration(1000), base::milliseconds(100));
  }
  give_after(pause, [this] { comparison_loop(); });
}

// A segment at a time with the shipped check. The store's tables are RocksDB's, so their check is only its result here.
void SimMember::scrub() {
  give_after(base::milliseconds(repair_rng_.in_range(1, is_healed_ ? 10 : 100)), [this] { scrub(); });
  if (process_->replica->is_store_damaged()) return;
  if (process_->unscrubbed.empty()) {
    if (!store_disk_->holes.empty()) process_->replica->on_damage_found(local_now(), "the scrub has found a hole");
    if (process_->scrub_began_at > damage_news_at_) is_log_suspect_ = false;
    process_->scrub_began_at = world_.scheduler.now();
    // A pass through a log that has not rotted only has to find nothing, and takes long.
    if (is_log_suspect_ || repair_rng_.chance(1, 100)) process_->unscrubbed = process_->planner.uses();
    return;
  }
  const log::Slot slot = process_->unscrubbed.back().slot;
  process_->unscrubbed.pop_back();
  const std::vector<log::SegmentUse> uses = process_->planner.uses();
  const auto use = std::ranges::find(uses, slot, &log::SegmentUse::slot);
  for (log::SegmentCheck check; use != uses.end() && !check.is_done;) {
    check = log::check_segment(disk_.actual(), log_id_, *use, check.next_offset_bytes, SIZE_MAX);
    if (!check.damage) continue;
    require(disk_.has_rotted(),
            [&] { return fmt::format("member {}: a false alarm: {}", position_ + 1, check.damage->sentence); });
    if (process_->planner.on_segment_damaged(slot, check.damage->range)) note_damage(check.damage->sentence);
  }
  move_log_output();
}

}  // namespace whitewater::sim
