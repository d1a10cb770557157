#include "server/repair/log_repair.hpp"

#include "log/volume.hpp"
#include "repair/log_repair_fsm.hpp"
#include "server/damaged_disk.hpp"

namespace whitewater::server {
namespace {

constexpr base::Duration log_survey_pause = base::milliseconds(250);
constexpr base::Duration room_wait_max = base::milliseconds(60'000);
constexpr std::uint64_t room_step_bytes = 1UL << 20;

// Responds to a peer's repair request, using those parts of this member's damaged log that are still readable. It reads
// the disk on the reactor thread, which is acceptable because no replica is running yet.
net::Awaitable<repair::Answer> answer_from_salvage(Disk* disk, Repairs* repairs, base::NodeId asker,
                                                   repair::Question question) {
  repair::Answer answer = disk->damaged_log->salvage.answer(net::now(), asker, question);
  if (auto* survey = std::get_if<repair::Survey>(&answer)) survey->report = repairs->book().report();
  co_return answer;
}

bool lacks_room_for_two_stores(const Disk& disk) {
  const log::VolumeSpace volume = log::volume_space(disk.identity->directory().path());
  return volume.spare_bytes() < disk.damaged_log->salvage.survey().store_bytes;
}

net::Awaitable<void> survey_members(DamagedLog* log, Questions* questions, repair::LogRepairFsm* fsm) {
  if (fsm->surveys().round != 0) co_await net::sleep_for(log_survey_pause);
  if (log->salvage.has_decayed()) throw DiskChanged{};
  questions->learn_members(fsm->surveys(), true);
  fsm->on_surveys(co_await questions->survey([fsm](base::NodeId member) { return fsm->question_for(member); }));
  log->has_leader = std::ranges::any_of(fsm->surveys().of, [](const auto& item) { return item.second.is_leader; });
}

// Runs the log repair's state machine and sends its requests, until it decides either to write a new log or to rejoin
// as a new member. Returns that decision.
net::Awaitable<repair::LogRepairFsm::Action> decide(Disk* disk, Repairs* repairs) {
  Questions& questions = repairs->questions();
  DamageBook& book = repairs->book();
  DamagedLog& log = *disk->damaged_log;
  repair::LogRepairFsm fsm = log.salvage.begin_repair(lacks_room_for_two_stores(*disk));
  const Questions::Answering answering(questions, std::bind_front(answer_from_salvage, disk, repairs));
  while (true) {
    repair::LogRepairFsm::Action action = fsm.next(book.policy());
    book.on_standing(with_hindrance(fsm.standing(), questions));
    if (auto* ask = std::get_if<repair::Ask>(&action)) {
      fsm.on_answer(co_await questions.ask(*ask));
      continue;
    }
    if (!std::holds_alternative<repair::LogRepairFsm::AskAll>(action)) co_return action;
    co_await survey_members(&log, &questions, &fsm);
  }
}

std::uint64_t free_bytes_for_log(const Disk& disk) {
  return log::volume_space(disk.identity->directory().log_dir()).free_bytes;
}

// Waits for disk space. Call this when the repaired Raft log did not fit on the volume. The wait ends when clearly more
// than `too_few_bytes` are free, or after room_wait_max. Retrying sooner would be wasteful, because each repair attempt
// reads the whole log.
//
// Meanwhile the function keeps asking the other members whether they have a leader. `force-new-cluster` needs to know
// that, because it must not split a working cluster.
net::Awaitable<void> wait_for_room(Disk* disk, Repairs* repairs, std::uint64_t too_few_bytes) {
  const Questions::Answering answering(repairs->questions(), std::bind_front(answer_from_salvage, disk, repairs));
  repair::Standing standing{repair::Condition::mending, "it has no room for a new log"};
  standing.add(repair::RemedyKind::volume_full);
  repairs->book().on_standing(std::move(standing));
  repair::LogRepairFsm fsm = disk->damaged_log->salvage.begin_repair(true);
  const base::Instant end = net::now() + room_wait_max;
  while (net::now() < end && free_bytes_for_log(*disk) < too_few_bytes + room_step_bytes) {
    co_await survey_members(disk->damaged_log.get(), &repairs->questions(), &fsm);
  }
}

}  // namespace

net::Awaitable<void> mend_log(Context* context, Disk* disk, Repairs* repairs) {
  const std::string sentence = disk->damaged_log->sentence;
  const bool had_damaged_store = disk->damaged_store.has_value();
  while (true) {
    repair::LogRepairFsm::Action outcome = co_await decide(disk, repairs);
    if (const auto* rejoin = std::get_if<repair::LogRepairFsm::Rejoin>(&outcome)) {
      context->sink.warn("repair", "a majority is ready without this member, so it joins again as a new one",
                         {{"old_data", rejoin->keeps_old_data ? "kept until it has caught up" : "deleted"}});
      runtime::give_up_identity(disk->identity->directory().path(), sentence, rejoin->keeps_old_data);
      throw DiskChanged{};
    }
    const std::uint64_t free_bytes = free_bytes_for_log(*disk);
    const auto no_room = take_new_log(*disk, std::get<repair::NewLog>(outcome), context->options,
                                      store_options(*context), context->sink);
    if (!no_room) break;
    context->sink.warn("repair", no_room->what());
    // The repaired log did not fit on the volume. Its entries may take much memory, so free them before waiting for
    // disk space.
    outcome = {};
    co_await wait_for_room(disk, repairs, free_bytes);
  }
  DamageBook& book = repairs->book();
  // A damaged log and a damaged store together count as one repair. So if the store is still damaged, do not record a
  // completed repair yet.
  if (!disk->damaged_store) book.on_mended(repair::Part::log, sentence);
  if (disk->damaged_store && !had_damaged_store) disk->damaged_store->sentence = sentence;
  book.on_standing(disk->damaged_store ? repair::asking_the_others() : repair::Standing{repair::Condition::whole, {}});
}

}  // namespace whitewater::server
