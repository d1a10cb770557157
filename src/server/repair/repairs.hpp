// Repairs: carries out repair::RepairFsm for a member with a replica, beside the scrub. It decides nothing. Owned by the
// Peering; the replica's thread.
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

// A member that is stuck says so if an earlier version is the reason.
[[nodiscard]] repair::Standing with_hindrance(repair::Standing standing, const Questions& questions);

class Repairs final : public runtime::StoreProof {
 public:
  // The references outlive it.
  Repairs(Context& context, Disk& disk, runtime::StoreExchange& exchange, const Questions::Network& network);
  // Notes how far the passes have got.
  ~Repairs() override;
  Repairs(const Repairs&) = delete;
  Repairs& operator=(const Repairs&) = delete;

  [[nodiscard]] DamageBook& book() { return book_; }
  [[nodiscard]] Questions& questions() { return questions_; }
  // From when there is a replica, until cancelled. `on_store_gone` is called just before another store takes its place.
  net::Awaitable<void> run(runtime::ReplicaLoop* running, Scrub::OtherFiles other_files,
                           std::function<void()> on_store_gone);

  // See service::Host.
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
  runtime::ReplicaLoop* replica_ = nullptr;  // from run() on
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
  bool needs_restart_ = false;     // lone_damage_ is refuted, but the disk is too worn to be opened anew unasked
  std::string old_member_damage_;  // while this member takes the place of a damaged one
  bool has_begun_initial_check_ = false;
};

}  // namespace whitewater::server
