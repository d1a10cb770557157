// The part of LeaderFsm that responds to the operator's requests, and checks whether a standby can safely take over
// from the source cluster that it replicates. The check looks for remaining clients of the source, differences between
// the source's members, and limits that are lower in the standby.
#include <fmt/format.h>

#include <algorithm>

#include "base/assert.hpp"
#include "standby/leader_fsm.hpp"

namespace whitewater::standby {
namespace {

using OrderAction = status::StandbyOrder::Action;

// Before a promotion, a standby waits up to this long for clients to stop using its source cluster directly. A client
// counts as active for `quiet_time` after its last request. The limit must exceed that time, or a client that has just
// stopped would block the promotion.
constexpr base::Duration check_wait_max = quiet_time + base::seconds(2);
constexpr base::Duration scrape_interval = base::seconds(5);
constexpr base::Duration scrape_interval_of_check = base::seconds(1);

void append(std::vector<std::string>& to, const std::vector<std::string>& more) {
  to.insert(to.end(), more.begin(), more.end());
}

}  // namespace

status::StandbyLeader LeaderFsm::on_order(base::Instant now, const kv::Store& store,
                                          const status::StandbyOrder& order) {
  const kv::StandbyState& state = store.standby();
  status::StandbyLeader answer{problem_, source_version_};
  if (state.is_standby() && alarm_) {
    answer.has_source_alarm = true;
    if (problem_.empty()) answer.problem = describe_alarm(*alarm_);
  } else if (guards_source(state)) {
    answer.problem = guard_.problem(now, store);
    answer.guard = guard_.describe_source(state);
    answer.is_source_gone = guard_.is_source_gone();
  }
  if (order.action == OrderAction::check) {
    answer.refusal = begin_check(now, store, order).value_or("");
    answer.has_checked = answer.refusal.empty() && check_.has_ended;
    if (answer.has_checked) {
      answer.obstacles = check_.obstacles;
      answer.other_clients = check_.other_clients;
      answer.caveats = check_.caveats;
    }
    answer.wait_ms =
        static_cast<std::uint64_t>(std::max(check_.waits_until - now, base::Duration(0)) / base::milliseconds(1));
  } else if (order.action == OrderAction::promote) {
    answer.refusal = promote(now, store, order).value_or("");
  } else if (order.action == OrderAction::check_force || order.action == OrderAction::force) {
    ForceVerdict verdict = judge_force(now, store, order.is_source_stopped);
    if (verdict.refusal.empty() && order.action == OrderAction::force) {
      force_until_ = now + options_.promote_limit;
      is_force_confirmed_ = order.is_source_stopped;
    }
    answer.refusal = std::move(verdict.refusal);
    answer.is_pending = verdict.is_pending;
    answer.caveats = std::move(verdict.caveats);
    answer.may_be_missing = what_may_be_missing(now, store);
  } else if (counts_clients(now, state)) {
    const Findings findings = census_.findings(now, store);
    answer.other_clients = describe(findings.clients, order.names_keys);
    answer.caveats = describe(findings.caveats, order.names_keys);
  }
  if (order.recalls && state.is_standby()) answer.writers = census_.writers.recall(now);
  return answer;
}

bool LeaderFsm::counts_clients(base::Instant now, const kv::StandbyState& state) const {
  const bool follows = state.is_standby() && state.was_whole && state.phase != kv::StandbyPhase::diverged;
  return (follows || guards_source(state)) && !contact_.has_failed_for(now, SourceContact::patience);
}

Inquiry LeaderFsm::next_inquiry(base::Instant now, const kv::Store& store) {
  had_own_watch_ = is_watching_;
  inquired_at_ = now;
  if (contact_.wants_survey(now)) return Inquiry::survey;
  // When the check before a promotion begins, scrape the source cluster's metrics before the slow Inquiry::audit. The
  // metrics show how many reads clients have made, but not when. New reads are therefore assumed to have happened at
  // the time of the scrape. A late scrape would make old reads look recent, and their clients would seem to be still
  // active.
  const bool is_watching_clients = is_checking() && !check_.order.only_compares;
  const bool is_scrape_due = now - scraped_at_ >= (is_watching_clients ? scrape_interval_of_check : scrape_interval);
  const bool comes_first = is_watching_clients && scraped_at_ < check_.began_at;
  if (is_checking() && !check_.is_audited && !comes_first) {
    audited_ticket_ = check_.order.ticket;
    return Inquiry::audit;
  }
  return comes_first || (is_scrape_due && counts_clients(now, store.standby())) ? Inquiry::scrape : Inquiry::none;
}

std::set<base::NodeId> LeaderFsm::on_survey(base::Instant now, Survey survey) {
  contact_.on_survey(now, std::move(survey));
  return contact_.better_leaders(now);
}

void LeaderFsm::on_scrape(Scrape scrape) {
  scraped_at_ = inquired_at_;
  census_.readers.on_scrape(scraped_at_, std::move(scrape), had_own_watch_ || is_watching_);
}

void LeaderFsm::on_audit(base::Instant now, const Audit& audit) {
  if (!is_checking() || check_.order.ticket != audited_ticket_) return;
  check_.is_audited = true;
  append(check_.obstacles, audit.differences);
  append(check_.order.accepts_limits ? check_.caveats : check_.obstacles, audit.lower_limits);
  append(check_.caveats, audit.caveats);
  if (check_.order.only_compares) end_check(now);
}

LeaderFsm::Refusal LeaderFsm::begin_check(base::Instant now, const kv::Store& store,
                                          const status::StandbyOrder& order) {
  if (order.ticket == check_.order.ticket) return std::nullopt;
  if (auto refused = refusal_to_promote(store.standby())) return refused;
  if (is_checking())
    return "another `whitewater standby promote` or `verify` is checking the source; try again in some seconds";
  check_ = {order, now};
  retry_at_ = now;
  return std::nullopt;
}

void LeaderFsm::end_check_round(base::Instant now, const kv::Store& store) {
  if (alarm_) return end_check(now, describe_alarm(*alarm_));
  if (round_->purpose == Purpose::check_begin) {
    check_.observed_from = now;
    return;
  }
  // Before a promotion, the standby checks that no client still uses its source cluster. The poll that has just ended
  // may have queried every lease there, which can take long. Client writes during that time are not in its results. So
  // if the poll was slow, run one more before deciding.
  if (!std::exchange(check_.has_swept, true) && now - last_sighting_->second > options_.poll_interval) return;
  const base::Instant limit = *check_.observed_from + check_wait_max;
  if (!round_->is_drained && now >= limit) {
    return end_check(now, fmt::format("the standby is too far behind: at revision {} of {}. Writes would wait for it",
                                      store.current_revision(), round_->view.revision));
  }
  if (!round_->is_drained || !check_.is_audited || scraped_at_ < *check_.observed_from + options_.check_time / 2)
    return;
  const Findings findings = census_.findings(now, store);
  if (!findings.clients.empty() && !check_.order.accepts_clients && check_.obstacles.empty()) {
    check_.waits_until = std::ranges::max(findings.clients, {}, &Finding::until).until;
    if (check_.waits_until <= limit && now < limit + quiet_time) return;
  }
  check_.other_clients = describe(findings.clients, true);
  append(check_.caveats, describe(findings.caveats, true));
  end_check(now);
}

void LeaderFsm::end_check(base::Instant now, std::string obstacle) {
  WW_ASSERT(is_checking());
  if (!obstacle.empty()) check_.obstacles.push_back(std::move(obstacle));
  check_.has_ended = true;
  check_.ended_at = now;
}

}  // namespace whitewater::standby
