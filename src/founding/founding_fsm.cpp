#include "founding/founding_fsm.hpp"

#include <algorithm>

#include "base/assert.hpp"

// This file handles the inputs of FoundingFsm and runs the rounds of HELLO requests. evaluate.cpp and infer.cpp
// interpret the answers, and phases.cpp implements the two-phase commit.
namespace whitewater::founding {

FoundingFsm::FoundingFsm(BootstrapOptions options, BootstrapMeta meta, base::Instant now, PeerBook& book,
                         BootstrapOutbox& outbox)
    : options_(std::move(options)),
      given_expect_(options_.expect),
      stated_first_(options_.first),
      started_(now),
      ordinal_(discovery::ordinal_of(options_.name)),
      meta_(std::move(meta)),
      book_(book),
      outbox_(outbox),
      next_round_(now),
      poll_(options_.poll_min, options_.poll_max) {
  WW_ASSERT(refusal_of(options_).empty());
  if (auto set = decode_founder_set(meta_.founders); set && !meta_.founders.empty()) prepared_ = std::move(*set);
  switch (meta_.state) {
    case MemberState::fresh:
      set_status(BootstrapPhase::looking, "discovery has not answered yet");
      break;
    case MemberState::prepared:
      set_status(BootstrapPhase::preparing, "found its own promise to a set of founders; looking for them");
      // If this member coordinates the bootstrap's two-phase commit, it sends PREPARE to all initial members again. It
      // does not store which of them had accepted before the restart.
      start_drives(now);
      break;
    case MemberState::member:
      set_status(prepared_.empty() ? BootstrapPhase::joined : BootstrapPhase::founded,
                 "belongs to cluster " + base::to_hex(meta_.cluster_id));
      break;
    case MemberState::removed:
      // This message gives no advice for operators, because clients see it too. `doctor` supplies that advice.
      set_status(BootstrapPhase::refused, "this member was removed from cluster " + base::to_hex(meta_.cluster_id) +
                                              " and serves nobody; use another member");
      break;
  }
  check_basic();
}

bool FoundingFsm::is_bootstrapping() const {
  return meta_.state == MemberState::fresh || meta_.state == MemberState::prepared;
}

bool FoundingFsm::is_coordinator() const { return !prepared_.empty() && prepared_.coordinator() == options_.node_id; }

bool FoundingFsm::is_settled() const {
  return meta_.state == MemberState::member && !persisting_ &&
         std::all_of(drives_.begin(), drives_.end(), [](const auto& item) { return item.second.is_done; });
}

PeerInfo FoundingFsm::own_info() const {
  PeerInfo info;
  info.name = options_.name;
  info.node_id = options_.node_id;
  info.incarnation = options_.incarnation;
  info.cluster_id = meta_.cluster_id;
  info.state = meta_.state;
  info.expect = options_.expect;
  info.token = is_bootstrapping() ? own_token() : options_.token;
  info.set_hash = meta_.set_hash;
  if (is_bootstrapping()) {
    const bool is_told_by_names = prepared_.empty() || basis_of(prepared_) == Basis::count;
    info.observed_hash = is_told_by_names ? observed_hash_ : member_hash(prepared_);
  }
  info.advertise = options_.advertise;
  return info;
}

std::vector<core::Member> FoundingFsm::first_members() const {
  return has_founded() ? configuration_of(prepared_).voters : joined_;
}

void FoundingFsm::on_tick(base::Instant now) {
  expire_exchanges(now);
  maybe_end_round(now);
  maybe_start_round(now);
  maybe_end_round(now);
  drive_founders(now);
  check_basic();
}

void FoundingFsm::on_new_peer(base::Instant now) {
  // Bootstrapping a cluster of one needs the operator's confirmation. A static list of peers with a single entry counts
  // as that confirmation, because the operator wrote the list.
  if (book_.is_list && book_.states_one && given_expect_ == 0 && may_change_terms()) {
    options_.expect = 1;
    options_.single = true;
  }
  poll_.reset();
  next_round_ = std::min(next_round_, std::max(now, round_started_ + options_.poll_min));
}

// Returns true if the bootstrap settings (the expected member count and the bootstrap token) may change now. They are
// frozen once this member has accepted another member's proposal to bootstrap a cluster.
bool FoundingFsm::may_change_terms() const {
  const bool is_bound = meta_.state == MemberState::prepared && !is_coordinator();
  return is_bootstrapping() && !is_bound && !persisting_;
}

bool FoundingFsm::on_expect_stated(base::Instant now, std::uint32_t expect) {
  if (given_expect_ != 0 || !may_change_terms()) return false;
  if (expect < 2 || expect > founders_max || expect == options_.expect) return false;
  options_.expect = expect;
  search_anew(now, "the number of founders is now " + std::to_string(expect) + "; asking all again");
  return true;
}

bool FoundingFsm::on_replicas(base::Instant now, discovery::Replicas replicas) {
  const bool is_first = replicas_ == 0;
  replicas_ = replicas.count;
  if (stated_first_ != replicas.first_ordinal && !options_.first && may_change_terms()) {
    stated_first_ = replicas.first_ordinal;
    settling_ = {};
  }
  if (given_expect_ == 0) return on_expect_stated(now, replicas.count);
  if (!follow_given_expect()) {
    // The bootstrap of a single-member cluster waits for the StatefulSet's replica count. If this call has delivered
    // that count for the first time, poll the peers now instead of after the backoff.
    if (is_first) next_round_ = std::min(next_round_, now);
    on_tick(now);
    return false;
  }
  search_anew(now, "the StatefulSet asks for " + std::to_string(replicas.count) + " founders; asking all again");
  return true;
}

bool FoundingFsm::on_expect_given(base::Instant now, std::uint32_t expect, bool single) {
  if (expect == 0 || expect > founders_max) return false;
  given_expect_ = expect;
  options_.single = single;
  if (!follow_given_expect()) return false;
  search_anew(now, "the number of founders is now " + std::to_string(options_.expect) + "; asking all again");
  return true;
}

// Sets the number of initial members to the configured number, or to the StatefulSet's replica count if that is larger.
// Returns false if the number stays the same or may not be changed yet.
bool FoundingFsm::follow_given_expect() {
  if (given_expect_ == 0 || !may_change_terms()) return false;
  const auto expect = replicas_ <= founders_max ? std::max(given_expect_, replicas_) : given_expect_;
  return std::exchange(options_.expect, expect) != expect;
}

bool FoundingFsm::on_token_stated(base::Instant now, const std::string& token) {
  if (!options_.token.empty() || token.empty() || token.size() > token_bytes_max || !may_change_terms()) return false;
  options_.token = token;
  search_anew(now, "the cluster's token is known; asking all again");
  return true;
}

void FoundingFsm::on_restore_waived(base::Instant now) {
  options_.awaits_restore = false;
  if (may_change_terms()) search_anew(now, "this member waits for no restore any more; asking all again");
}

// Discards all HELLO responses and polls the peers again, because the responses predate a change of the bootstrap
// settings. This function does not abort a bootstrap in progress. evaluate_coordinator() decides that from the new
// responses.
void FoundingFsm::search_anew(base::Instant now, std::string reason) {
  pending_.clear();
  answers_.clear();
  settling_ = {};
  observed_hash_ = 0;
  is_round_open_ = false;
  for (auto& [id, drive] : drives_) drive.is_pending = false;
  poll_.reset();
  next_round_ = now;
  if (meta_.state == MemberState::fresh) set_status(BootstrapPhase::looking, std::move(reason));
  on_tick(now);
}

bool FoundingFsm::is_round_due_ever() const {
  return is_bootstrapping() && !persisting_ && !is_round_open_ && (book_.has_answered || !book_.contacts.empty());
}

void FoundingFsm::maybe_start_round(base::Instant now) {
  if (!is_round_due_ever() || now < next_round_) return;
  is_round_open_ = true;
  round_started_ = now;
  answers_.clear();
  for (const auto& [address, name] : book_.targets()) {
    answers_[address].is_pending = true;
    send(now, {.kind = Pending::Kind::hello, .address = address, .node = {}, .deadline = {}}, Hello{own_info()});
  }
}

void FoundingFsm::expire_exchanges(base::Instant now) {
  std::vector<std::uint64_t> late;
  for (const auto& [id, pending] : pending_) {
    if (pending.deadline <= now) late.push_back(id);
  }
  for (const auto id : late) on_exchange_failed(now, id, "no answer in time");
}

bool FoundingFsm::on_reply(base::Instant now, std::uint64_t exchange_id, const BootstrapReply& reply) {
  const auto it = pending_.find(exchange_id);
  // Ignore a reply that arrives after its timeout, or whose request predates a change of this member's state.
  if (it == pending_.end()) return false;
  const auto* hello = std::get_if<HelloReply>(&reply);
  const auto pending = it->second;
  if ((pending.kind == Pending::Kind::hello) != (hello != nullptr)) {
    return on_exchange_failed(now, exchange_id, "the answer does not fit the question");
  }
  pending_.erase(it);
  if (hello != nullptr) {
    auto& answer = answers_[pending.address];
    answer.is_pending = false;
    answer.info = hello->info;
    maybe_end_round(now);
  } else {
    on_ack(now, pending, std::get<Ack>(reply));
  }
  check_basic();
  return true;
}

bool FoundingFsm::on_exchange_failed(base::Instant now, std::uint64_t exchange_id, std::string reason) {
  const auto it = pending_.find(exchange_id);
  if (it == pending_.end()) return false;
  const auto pending = it->second;
  pending_.erase(it);
  if (pending.kind == Pending::Kind::hello) {
    auto& answer = answers_[pending.address];
    answer.is_pending = false;
    answer.failure = std::move(reason);
    maybe_end_round(now);
  } else {
    on_drive_failed(now, pending, std::move(reason));
  }
  return true;
}

bool FoundingFsm::on_reached_itself(base::Instant now, std::uint64_t exchange_id) {
  const auto it = pending_.find(exchange_id);
  if (it == pending_.end()) return false;
  const auto& address = it->second.address;
  book_.note_own_address(address);
  if (it->second.kind == Pending::Kind::hello) answers_[address].is_self = true;
  return on_exchange_failed(now, exchange_id, "this member itself");
}

void FoundingFsm::maybe_end_round(base::Instant now) {
  if (!is_round_open_ || persisting_) return;
  const bool is_waiting =
      std::any_of(answers_.begin(), answers_.end(), [](const auto& item) { return item.second.is_pending; });
  if (is_waiting) return;
  is_round_open_ = false;
  evaluate(now);
}

std::optional<base::Instant> FoundingFsm::next_tick() const {
  std::optional<base::Instant> next;
  const auto consider = [&next](base::Instant at) { next = next ? std::min(*next, at) : at; };
  for (const auto& [id, pending] : pending_) consider(pending.deadline);
  if (is_round_due_ever()) consider(next_round_);
  if (may_drive()) {
    for (const auto& [id, drive] : drives_) {
      if (!drive.is_done && !drive.is_pending) consider(drive.retry_at);
    }
  }
  return next;
}

void FoundingFsm::check_basic() const {
  switch (meta_.state) {
    case MemberState::fresh:
      WW_ASSERT(meta_.cluster_id.is_zero());
      WW_ASSERT(meta_.set_hash == 0);
      break;
    case MemberState::prepared:
      WW_ASSERT(meta_.cluster_id.is_zero());
      WW_ASSERT(!prepared_.empty());
      WW_ASSERT(meta_.set_hash == set_hash(prepared_));
      WW_ASSERT(prepared_.find(options_.node_id) != nullptr);
      break;
    case MemberState::member:
    case MemberState::removed:
      WW_ASSERT(!meta_.cluster_id.is_zero());
      WW_ASSERT(!is_round_open_);
      break;
  }
  WW_ASSERT(book_.contacts.size() <= contacts_max);
  WW_ASSERT(answers_.size() <= discovery::candidates_max + contacts_max);
}

}  // namespace whitewater::founding
