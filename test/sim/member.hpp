// SimMember: one member of the simulated cluster. What survives a crash (the log's disk, what the store has flushed,
// the incarnation) beside the process that does not (planner, store, replica), and the loop that the server has around
// them: perform effects, hand completions back. Owned by the cluster. It decides nothing about Raft.
#pragma once

#include <fmt/format.h>

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>

#include "cluster/introduction_fsm.hpp"
#include "cluster/membership_fsm.hpp"
#include "kv/memory_backend.hpp"
#include "log/planner.hpp"
#include "net/peer/run_table.hpp"
#include "repair/repair_fsm.hpp"
#include "repair/salvage.hpp"
#include "replica/member_fsm.hpp"
#include "sim/amnesia.hpp"
#include "sim/bit_rot.hpp"
#include "sim/cluster_checker.hpp"
#include "sim/gate.hpp"
#include "sim/network.hpp"
#include "sim/promise.hpp"

namespace whitewater::watch {
class Hub;
}

namespace whitewater::sim {

// What a member says of itself to all others, as HELLO and GOODBYE do.
struct Hello {
  founding::PeerInfo sender;  // commit 0: it holds no entry, and waits to be added
  std::vector<core::Departure> departures;
};

// What a handshake says of its sender's log, beside the truth.
struct Telling {
  core::Testimony testimony;
  Amnesia::Witness truth;
};

// Takes the bytes of an answer back to the member that has asked.
using ReplyTo = std::function<void(std::string)>;

// What all members share; outlives them.
struct SimWorld {
  const SimOptions& options;
  Scheduler& scheduler;
  Network& network;
  ClusterChecker& checker;
  EventHash& hash;
  Trace trace;
  std::function<void(std::size_t member)> crash;  // by the nemesis, which lets it start again
  std::function<void(std::size_t from, std::size_t to)> send_snapshot;
  std::function<void(std::size_t member)> on_store_gone;
  std::function<void(std::size_t to, const Hello& hello)> hear;
  std::function<void(std::size_t to, std::size_t from)> introduce;  // a new run `from` asks what `to` knows of it
  std::function<void(std::size_t to, std::size_t from, const Telling&)> tell;
  std::function<void(std::size_t member)> on_up;
  std::function<void(std::size_t member)> on_removed;  // its process is to end for good
  std::function<base::RunId(std::size_t member)> run_of;
  std::function<bool(std::size_t member)> is_up;
  std::function<std::size_t()> member_count;
  // All other members that may answer one that starts.
  std::function<std::vector<core::NodeId>(std::size_t member)> members_beside;
  std::function<net::Closure(std::size_t member)> closure_of;  // what its handshakes say
  std::function<void(std::size_t to, std::size_t from, const std::string& question, ReplyTo)> ask;
  std::function<bool(std::size_t member)> is_running;  // also while it mends its log
  std::function<void(std::size_t member)> on_rejoin;   // it gives its disk up, and comes back as a new member
  // A running member may still count on what this one has said before its disk went back.
  std::function<bool(std::size_t member)> may_be_counted;
  Promise& promise;
  bool mends_stores = true;
  bool has_users = false;  // commands may carry an actor
};

// Nothing: the connection broke before an answer.
using WriteAnswer = std::optional<base::Result<kv::CommandResponse>>;
using ReadAnswer = std::optional<base::Result<void>>;

class SimMember {
 public:
  SimMember(SimWorld& world, std::size_t position, base::Rng rng);
  ~SimMember();
  SimMember(const SimMember&) = delete;
  SimMember& operator=(const SimMember&) = delete;

  [[nodiscard]] static core::NodeId id_of(std::size_t position) { return core::NodeId(position + 1); }
  // Of a place: its first member has its position, a later one another disk.
  [[nodiscard]] static std::string address_of(std::size_t place) { return fmt::format("member-{}:8090", place); }

  // Once, before the first start: entry 1 in term 1, durable.
  void found(const core::Configuration& configuration);
  // Instead of found(): a member with an empty disk that is added later, under an old name if another disk had it
  // before.
  void join_later() { WW_ASSERT(incarnation_ == 0); }
  void join_later_at(std::size_t place) {
    join_later();
    place_ = place;
  }
  // Mends its log if it has to, asks the others what they know of it, and takes part after that.
  void start();
  // Unsynced writes land not at all, torn or whole; what the store has not flushed is gone.
  void crash();
  // The process does nothing for that long, and then handles at once all that came meanwhile. Its disk goes on.
  void pause(base::Duration duration);
  // Its clock jumps ahead; no time passes for the other members.
  void jump_clock(base::Duration distance);
  // At any time. `per_mille` is the place in the log or in the history. False: there is nothing to damage yet.
  bool rot_log(std::uint64_t per_mille);
  bool rot_store(std::uint64_t per_mille);
  // While down.
  bool rot_last_batch();
  bool edit_value();
  // What its disk and its memory really hold, whatever it believes.
  [[nodiscard]] Copies copies();
  // No damage is left, known or not.
  [[nodiscard]] bool is_whole() const;
  // Nor has it lost entries that it has acknowledged.
  [[nodiscard]] bool has_whole_log() const;
  [[nodiscard]] bool has_whole_store() const;
  // Its store is damaged and may not be mended, so nothing has released its log until that was full.
  [[nodiscard]] bool is_full_for_lack_of_repair() const;
  [[nodiscard]] bool holds_all_released_by(const SimMember& other) const;
  // Its disk went back, and its log is not as new yet as it was.
  [[nodiscard]] bool has_forgotten_entries() const {
    return amnesia_.has_forgotten_more_than(world_.checker.last_of(position_));
  }
  // It would answer clients from a wrong value, which no member can prevent before the comparison has found it.
  [[nodiscard]] bool is_edited() const { return is_edited_; }
  [[nodiscard]] bool has_usable_store() const;
  // Its process runs, and has no replica because its log is damaged.
  [[nodiscard]] bool is_mending_log() const { return mending_ != nullptr; }
  [[nodiscard]] repair::Standing standing() const;
  // For a snapshot that it sends; see repair::RepairFsm.
  void want_proof();
  [[nodiscard]] std::optional<bool> is_proven();
  void on_question(std::size_t from, const std::string& bytes, ReplyTo reply_to);
  // The whole disk as a snapshot of the running machine has it; replaces an earlier copy.
  void copy_disk();
  [[nodiscard]] bool has_copy() const { return copy_ != nullptr; }
  // Others have told it of committed entries that its disk lacks, so it does not count as a copy of them.
  [[nodiscard]] bool lacks_entries() const {
    return missing_ || has_forgotten_entries() || (is_up() && replica().node().missing());
  }
  // Its process runs and holds nothing of the cluster yet.
  [[nodiscard]] bool waits_to_join() const { return is_up() && replica().node().log().last_index().is_zero(); }
  // While down: the copy takes the place of the disk.
  void restore_copy();
  // For good: nothing of it is left, and it never starts again.
  void lose_disk();
  void slow_disk_down(base::Duration duration) { disk_slow_until_ = world_.scheduler.now() + duration; }
  // The log cannot grow, and the store is not flushed.
  void set_volume_full(bool is_full) { is_volume_full_ = is_full; }
  // Faults of its own end: pauses, slow disk, refused growth.
  void heal();

  void on_introduced(std::size_t from);
  // A process with a copy of that member's disk calls.
  void on_copy_calls(std::size_t member, base::RunId run);
  void on_told(std::size_t by, const Telling& telling);
  void receive(core::Message message);
  void on_peer_connected(std::size_t peer);
  void on_peer_gone(std::size_t peer);
  void transfer_leadership();
  void transfer_leadership_to(std::size_t member);
  void change_members(core::ConfigurationChange change);
  void hear(const Hello& hello);
  // Tells all members of the departures that it knows of, its own among them. Repeated until this run ends.
  void say_goodbye();
  void snapshot_started(std::size_t peer, core::Index index);
  void snapshot_sent(std::size_t peer, core::Index index);
  // Exchanges the store at once, also for the next start. The log's new beginning becomes durable later.
  void install_snapshot(core::SnapshotPoint point, std::unique_ptr<kv::Store> store,
                        std::shared_ptr<kv::MemoryDisk> disk);
  // False: no process listens there. Otherwise `done` is called at most once; a member that crashes in a pause never
  // calls it.
  bool propose(base::SharedBytes command, std::function<void(WriteAnswer)> done);
  bool read(std::function<void(ReadAnswer)> done);

  // By its own clock.
  [[nodiscard]] base::Instant local_now() const;
  [[nodiscard]] bool is_paused() const { return is_paused_; }
  [[nodiscard]] bool is_up() const { return process_ != nullptr; }
  // Its disk is gone, or it has given that up. It never starts again.
  [[nodiscard]] bool is_lost() const { return is_lost_; }
  [[nodiscard]] const replica::Replica& replica() const;
  [[nodiscard]] cluster::AutopilotFsm& autopilot();
  // What a client that watches this run of the member follows. Gone with world.on_store_gone.
  [[nodiscard]] watch::Hub& hub();
  [[nodiscard]] const SimGate& gate() const { return gate_; }
  [[nodiscard]] std::size_t place() const { return place_; }
  // Of this run. It is that of its place, unless the members are anonymous.
  [[nodiscard]] std::string address() const;
  [[nodiscard]] std::uint64_t incarnation() const { return incarnation_; }
  [[nodiscard]] std::string describe() const;

 private:
  struct Process;
  struct Starting;
  struct DiskCopy;
  struct OpenedStore;
  struct Mending;
  using OnAnswer = std::function<void(repair::MaybeAnswer)>;
  using OnSurveys = std::function<void(std::map<core::NodeId, repair::Survey>)>;

  // Runs `input` in the present run of the process, now or when its pause ends, and performs what follows from it.
  void give(std::function<void()> input);
  // The same after a while, unless this run has ended by then.
  void give_after(base::Duration delay, std::function<void()> input);
  void request_step();
  void step();
  void check_catch_up();
  void perform(replica::MemberEffects effects);
  void maybe_crash_soon();
  void move_log_output();
  void submit_write(const log::WriteOp& op);
  void grow(log::Slot slot);
  void on_write_done(std::uint64_t op_id);
  void serve_log_read(const core::LogRead& read);
  [[nodiscard]] std::vector<core::Entry> read_log(core::Index first, std::size_t bytes_max);
  void tick();
  void look_after_members();
  [[nodiscard]] founding::PeerInfo own_info() const;
  void say_hello();
  void keep_house();
  void keep_image();
  [[nodiscard]] base::Duration draw_write_time();
  [[nodiscard]] log::LogIdentity identity() const;
  [[nodiscard]] log::PlannerLimits limits() const;
  [[nodiscard]] core::Configuration configuration_of(const kv::Store& store) const;
  [[nodiscard]] log::RecoveredLog recover_log(core::Index keep_from);
  [[nodiscard]] net::RunVerdict judge(std::size_t member, base::RunId run, bool takes_part);
  // That member's process connects anew.
  void take_run(std::size_t member);
  [[nodiscard]] core::Testimony testimony_for(std::size_t member);
  void tell(std::size_t member);
  // Runs an input of the replica that may make it vote or follow. `message` is that input, if it is one.
  void watch_word(const core::Message* message, const std::function<void()>& input);
  void note_missing(bool is_introduced);
  void call_roll();
  void run(Starting starting);
  // Starts with the log's beginning behind a snapshot, when a crash came between the two.
  void begin_log_behind_snapshot(log::RecoveredLog& recovered);
  // Everything appended becomes durable at once.
  void write_all(Process& process, std::uint64_t token);
  [[nodiscard]] replica::LogStatus log_status() const;

  // member_damage.cpp
  [[nodiscard]] OpenedStore open_store();
  void check_index(const kv::Store& store, const kv::MemoryBackend& backend) const;
  [[nodiscard]] OpenedStore do_without_store(std::string sentence, bool differs);
  [[nodiscard]] std::optional<log::RecoveredLog> open_log(OpenedStore& store);
  [[nodiscard]] std::optional<log::RecoveredLog> try_log(core::Index keep_from);
  void begin_mending(OpenedStore store);
  void mend_log();
  void take_new_log(const repair::NewLog& log);
  void note_damage(const std::string& what);

  // member_repair.cpp
  void begin_repair(std::optional<repair::DamagedStore> damaged);
  void look_at_damage();
  void survey_loop();
  void repair_loop();
  void comparison_loop();
  void scrub();
  void install_mended(repair::action::Install install);
  void answer(core::NodeId asker, const repair::Question& question, std::function<void(repair::Answer)> done);
  void ask(const repair::Ask& ask, OnAnswer on_answer);
  void survey(const repair::Surveys& known, const std::function<repair::SurveyQuestion(core::NodeId)>& question_for,
              OnSurveys on_surveys);

  void trace(const std::function<std::string()>& text) const;

  SimWorld& world_;
  std::size_t position_;
  std::size_t place_;
  base::Rng rng_;
  base::Rng repair_rng_;  // a stream of its own, so that a run without damage does not depend on it
  std::map<std::size_t, base::Duration> small_segments_until_;  // For each member to which a call has timed out.
  base::Duration clock_offset_;
  std::int64_t clock_drift_ppm_ = 0;

  // Survives a crash.
  RottingDisk disk_;
  std::uint64_t log_id_;
  bool must_have_log_ = false;
  std::string difference_;  // the note that its store differs from the majority's
  std::shared_ptr<kv::MemoryDisk> store_disk_;
  std::optional<core::TermRun> installed_;  // where the snapshot ended that the store's disk was made of
  core::Configuration founding_configuration_;
  std::uint64_t incarnation_ = 0;
  std::optional<core::MissingEntry> missing_;
  std::vector<core::Acknowledged> acknowledged_;
  core::Lineage lineage_;
  SimGate gate_;
  core::Index served_;  // how far its store has come while it served clients
  bool is_edited_ = false;
  std::optional<kv::MemoryDisk> earlier_store_;  // what a lost write brings back
  bool is_log_suspect_ = false;                  // since its last rot, no start and no scrub has read all of it
  base::Duration damage_news_at_{-1};            // when damage last came or was found
  bool is_lost_ = false;

  std::unique_ptr<DiskCopy> copy_;
  Amnesia amnesia_;
  std::unique_ptr<Mending> mending_;
  std::unique_ptr<Starting> starting_;  // waits for the others' answers
  std::unique_ptr<Process> process_;
  bool is_paused_ = false;
  std::uint64_t pauses_ = 0;  // a pause ends only itself
  std::deque<std::function<void()>> waiting_inputs_;
  bool is_step_requested_ = false;
  base::Duration disk_slow_until_{0};
  bool is_volume_full_ = false;
  bool is_healed_ = false;
};

}  // namespace whitewater::sim
