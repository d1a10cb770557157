#include "server/status/top_reports.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/scope/scope_exit.hpp>
#include <utility>

#include "cluster/usage_message.hpp"
#include "kv/prefix_survey.hpp"
#include "service/quota_pages.hpp"

namespace whitewater::server {
namespace {

constexpr base::Duration usage_timeout = base::milliseconds(500);
constexpr base::Duration report_poll_interval = base::milliseconds(10);
constexpr base::Duration report_lifetime_min = base::seconds(1);
// A report for `whitewater top` requires a scan of the keys, so the report is cached. Its lifetime is the scan's
// duration multiplied by this factor. Repeated requests then use at most a tenth of the thread's time.
constexpr int report_lifetime_per_survey_time = 10;

using Usages = std::vector<std::pair<std::string, status::MemberUsage>>;

std::string why_missing(boost::system::error_code error) {
  if (error == base::Errc::unsupported_version) return "is of an earlier version";
  return error == base::Errc::connection_lost ? "does not answer" : "does not answer: " + error.message();
}

std::vector<status::SlowRequest> decode_slow_requests(std::string_view answer) {
  const std::string head = rpc::slow_requests.answer_head();
  auto requests = answer.starts_with(head) ? status::parse_slow_requests(answer.substr(head.size())) : std::nullopt;
  return std::move(requests).value_or(std::vector<status::SlowRequest>());
}

void add_slow_requests(status::Top& top, const std::string& member, std::vector<status::SlowRequest> requests) {
  for (status::SlowRequest& request : requests) top.slow_requests.emplace_back(std::move(request)).member = member;
}

void keep_latest_slow_requests(status::Top& top, const status::TopPage& page) {
  std::ranges::sort(top.slow_requests, {}, &status::SlowRequest::age_ms);
  if (top.slow_requests.size() > page.rows) top.slow_requests.resize(page.rows);
  if (page.may_name_keys) return;
  for (status::SlowRequest& request : top.slow_requests) request.key.clear();
}

}  // namespace

bool TopReports::has_store() const { return host_.guard().serves(status::calls::client); }

void TopReports::take_sample(base::Instant now) {
  if (!moments_.empty()) services_.end_sample(now - moments_.back().time);
  const bool is_current = has_store() && host_.replica()->has_caught_up();
  moments_.push_back({now, is_current ? host_.replica()->store().current_revision() : 0});
  if (moments_.size() > status::recent_samples + 1) moments_.pop_front();
}

status::MemberUsage TopReports::own_usage() const {
  return {services_.busiest_clients(cluster::told_clients_max), services_.kv().samples().recent()};
}

net::Awaitable<std::string> TopReports::answer(rpc::Kind kind, rpc::Request /*request*/) const {
  co_return cluster::encode(kind, own_usage());
}

net::Awaitable<std::string> TopReports::answer_slow_requests(rpc::Request /*request*/) const {
  co_return rpc::slow_requests.answer_head() +
      status::encode_slow_requests(services_.slow_log().recent().latest(net::now()));
}

net::Awaitable<std::string> TopReports::get(status::TopPage page) {
  while (is_being_made_) co_await net::sleep_for(report_poll_interval);
  Kept& kept = kept_.at(page.may_name_keys ? 1 : 0);
  if (kept.page == page && net::now() < kept.fresh_until) co_return kept.text;
  is_being_made_ = true;
  const boost::scope::scope_exit end([this] { is_being_made_ = false; });

  status::Top top;
  top.member = own_name_;
  Usages usages{{top.member, own_usage()}};
  add_slow_requests(top, top.member, services_.slow_log().recent().latest(net::now()));
  if (const service::ReplicaAccess* replica = host_.replica()) {
    for (auto& [member, answer] :
         co_await rpc_.call_all(rpc::load, &replica->node(), rpc::load.head(), usage_timeout)) {
      if (!answer && answer.error() == base::Errc::unsupported_version) {
        answer = co_await rpc_.call(rpc::usage, member, rpc::usage.head(), usage_timeout);
      }
      if (auto usage = answer & cluster::decode_usage) {
        usages.emplace_back(name_at_(member.name), std::move(*usage));
        const auto slow = co_await rpc_.call(rpc::slow_requests, member, rpc::slow_requests.head(), usage_timeout);
        if (slow) add_slow_requests(top, name_at_(member.name), decode_slow_requests(*slow));
      } else {
        top.missing.push_back({name_at_(member.name), why_missing(usage.error())});
      }
    }
  }
  std::ranges::sort(usages, {}, &Usages::value_type::first);
  top.clients = status::merge_clients(usages, page.rows);
  keep_latest_slow_requests(top, page);
  const base::Instant survey_began = net::now();
  if (page.may_name_keys) {
    std::vector<kv::KeyLoad> loads;
    for (const auto& [member, usage] : usages) loads.insert(loads.end(), usage.loads.begin(), usage.loads.end());
    top.keys = co_await survey(page, std::move(loads));
  }
  if (const auto refusal = host_.guard().refusal_of(status::calls::client)) top.obstacle = refusal->reason;
  const base::Duration lifetime =
      std::max(report_lifetime_min, report_lifetime_per_survey_time * (net::now() - survey_began));
  kept = {std::move(page), encode_top(top), net::now() + lifetime};
  co_return kept.text;
}

net::Awaitable<std::optional<status::Top::Keys>> TopReports::survey(status::TopPage page,
                                                                    std::vector<kv::KeyLoad> loads) {
  if (!has_store()) co_return std::nullopt;
  // The store is looked up again for each use, because installing a snapshot may replace it while this coroutine is
  // suspended.
  const auto store = [this]() -> const kv::Store& { return host_.replica()->store(); };
  // The growth of each key prefix is measured against its size at an earlier revision. That revision must not be
  // compacted, because compaction discards the old versions of the keys.
  const auto is_known = [&](const Moment& moment) {
    return moment.revision != 0 && moment.revision >= store().history_start();
  };
  const auto oldest = std::ranges::find_if(moments_, is_known);
  const Moment since = oldest != moments_.end() ? *oldest : Moment{net::now(), 0};
  const base::Duration window = is_known(since) ? net::now() - since.time : base::Duration(0);
  kv::PrefixSurvey survey({page.prefix, page.rows, since.revision, window, std::move(loads)});
  for (kv::WorkBudget budget; !store().survey_some(survey, budget); budget = kv::WorkBudget()) {
    co_await boost::asio::post(net::use_awaitable);
    if (!has_store()) co_return std::nullopt;
  }
  kv::PrefixRankings rankings = survey.take_rankings();
  if (!is_known(since)) rankings.growing.clear();
  co_return status::top_keys(page.prefix, rankings, is_known(since) ? window : base::Duration(0),
                             service::quotas_of(store()));
}

}  // namespace whitewater::server
