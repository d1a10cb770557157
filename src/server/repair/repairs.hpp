// Repairs performs the actions of repair::RepairFsm for a member with a running replica, and also runs the scrub. The
// decisions are left to the state machine. Peering owns this object and uses it on the replica's thread.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "base/token_bucket.hpp"
#include "net/worker_thread.hpp"
#include "repair/repair_fsm.hpp"
#include "runtime/snapshots.hpp"
#include "server/repair/damage_book.hpp"
#include "server/repair/lone_damage.hpp"
#include "server/repair/questions.hpp"
#include "server/repair/scrub.hpp"

namespace whitewater::server {

// Returns `standing`, the state of a repair. If the repair is stuck and another member runs an earlier version, the
// remedy text is replaced by one that says so.
[[nodiscard]] repair::Standing with_hindrance(repair::Standing standing, const Questions& questions);

class Repairs final : public runtime::StoreProof {
 public:
  // All referenced objects must outlive this object.
  Repairs(Context& context, Disk& disk, runtime::StoreExchange& exchange, const Questions::Network& network);
  // Saves the progress of the scrub and of the store comparison to disk.
  ~Repairs() override;
  Repairs(const Repairs&) = delete;
  Repairs& operator=(const Repairs&) = delete;

  [[nodiscard]] DamageBook& book() { return book_; }
  [[nodiscard]] Questions& questions() { return questions_; }
  // Runs the scrub, the store comparison and the repairs until it is cancelled. Call it once the replica exists.
  // `on_store_gone` is called just before the store is replaced by another.
  net::Awaitable<void> run(runtime::ReplicaLoop* running, Scrub::OtherFiles other_files,
                           std::function<void()> on_store_gone);

  // reports() returns the damage reports that the members sent last, and check() requests fresh ones. If `begins` is
  // true, check() also makes each member start scrubbing its disk and comparing its store with those of the other
  // members (see service::Host).
  [[nodiscard]] std::vector<repair::MemberReport> reports();
  net::Awaitable<std::vector<repair::MemberReport>> check(bool begins);
  void begin_proof() override;
  [[nodiscard]] std::optional<bool> is_proven() override;

 private:
  [[nodiscard]] runtime::ReplicaLoop& replica() const { return *replica_; }
  void begin(Scrub::OtherFiles other_files, std::function<void()> on_store_gone);
  net::Awaitable<void> look_loop();
  net::Awaitable<void> survey_loop();
  net::Awaitable<void> repair_loop();
  net::Awaitable<void> comparison_loop();
  net::Awaitable<void> carry_out(repair::RepairAction action);
  net::Awaitable<void> ask_for_repair(repair::Ask ask);
  void install(repair::action::Install install);
  net::Awaitable<repair::Answer> answer(base::NodeId asker, repair::Question question);
  void hurry_loops();
  void look();
  void look_at_log();
  void look_at_start();
  void look_at_lone_damage();
  [[nodiscard]] repair::Standing lone_standing() const;
  void on_scrub_finding(repair::Part part, const std::string& sentence);
  net::Awaitable<void> note_loop();
  [[nodiscard]] runtime::PassNotes pass_notes() const;
  [[nodiscard]] std::vector<repair::MemberReport> reports_of(const std::map<base::NodeId, repair::Survey>& surveys);

  Context& context_;
  Disk& disk_;
  runtime::StoreExchange& exchange_;
  core::Member self_;
  runtime::ReplicaLoop* replica_ = nullptr;  // The running replica, or null until run() is called.
  DamageBook book_;
  Questions questions_;
  std::optional<repair::RepairFsm> fsm_;
  std::optional<Scrub> scrub_;
  net::WorkerThread reader_{"repair-read", net::WorkerThread::Priority::low};
  net::Event surveyed_;
  net::Event survey_wanted_;
  net::Event comparison_wanted_;
  std::string copy_folder_;
  std::optional<base::TokenBucket> copy_pace_;
  std::uint64_t log_findings_ = 0;
  bool is_log_damaged_ = false;
  std::optional<LoneDamage> lone_damage_;
  // True if an operator must restart this single-member cluster. A transient disk error has left the store read-only
  // until it is reopened. The member normally reopens the store by itself, but that counts as a repair, and the daily
  // limit on repairs is used up.
  bool needs_restart_ = false;
  // If a damaged log forced this member to rejoin the cluster under a new id, this describes the damage until the
  // member has caught up. Otherwise it is empty.
  std::string old_member_damage_;
  bool has_begun_initial_check_ = false;
};

}  // namespace whitewater::server
