#include "standby/loop/leader_loop.hpp"

#include <boost/asio/post.hpp>

#include "api/proto/rpc.pb.h"
#include "base/text.hpp"
#include "net/race.hpp"
#include "standby/loop/proposer.hpp"
#include "standby/member_messages.hpp"
#include "standby/source/polls.hpp"
#include "standby/source/requests.hpp"

namespace whitewater::standby {
namespace {

namespace pb = ::etcdserverpb;

// A silent watch looks this often whether its entries were applied, and whether its connection has been given up.
constexpr base::Duration watch_look_interval = base::milliseconds(100);
constexpr std::size_t proposals_per_turn = 256;

template <class T>
ErrandResult result_of(Answer<T> answer) {
  if (!answer) return answer.error();
  if constexpr (std::is_void_v<T>) {
    return {};
  } else {
    return ErrandResult::value_type(std::move(*answer));
  }
}

pb::WatchRequest watch_of_all_keys(kv::Revision from) {
  pb::WatchRequest request;
  pb::WatchCreateRequest& create = *request.mutable_create_request();
  create.set_key(std::string(1, '\0'));
  create.set_range_end(create.key());
  create.set_start_revision(from);
  create.set_fragment(true);
  return request;
}

net::Awaitable<Answer<void>> propose_all(Proposer* proposer, Commands commands) {
  for (std::size_t count = 0; std::string & command : commands) {
    if (auto added = co_await proposer->add(std::move(command)); !added) co_return added;
    if (++count % proposals_per_turn == 0) co_await boost::asio::post(net::use_awaitable);
  }
  co_return Answer<void>();
}

}  // namespace

LeaderLoop::LeaderLoop(const MemberContext& context, base::Term term, const ForwardedCalls& forwarded)
    : context_(context),
      term_(term),
      forwarded_(forwarded),
      fsm_({.cluster = context.cluster}),
      link_(context.link),
      wake_(context.link.tasks.executor()),
      watch_order_(context.link.tasks.executor()),
      watch_ended_(context.link.tasks.executor()) {}

net::Awaitable<void> LeaderLoop::run() {
  net::TaskGroup tasks(context_.link.tasks.executor());
  tasks.spawn(run_watches());
  tasks.spawn(run_errands());
  co_await tasks.join();
}

net::Awaitable<void> LeaderLoop::run_errands() {
  while (true) {
    Errand errand = fsm_.next(net::now(), context_.store(), !context_.replica.is_space_used_up());
    for (base::LogLine& line : fsm_.take_notices()) context_.sink.write(std::move(line));
    ErrandResult result = co_await std::visit([this](auto& one) { return perform(std::move(one)); }, errand);
    fsm_.on_done(net::now(), context_.store(), std::move(result));
  }
}

void LeaderLoop::on_store_changed(bool is_state_new) {
  if (!is_state_new && context_.store().current_revision() < awaited_revision_) return;
  awaited_revision_ = INT64_MAX;
  wake_.notify();
}

status::StandbyLeader LeaderLoop::handle_admin_request(const status::StandbyOrder& order) {
  using Action = status::StandbyOrder::Action;
  const base::Instant now = net::now();
  const kv::Store& store = context_.store();
  const char* step = work_.step;
  status::StandbyLeader answer{fsm_.problem(), fsm_.source_version(), step != nullptr ? step : "", work_.done_bytes,
                               work_.total_bytes};
  LeaderFsm::Refusal refusal;
  if (order.action == Action::check) {
    refusal = fsm_.begin_check(now, store, order.ticket);
    answer.has_checked = !refusal && fsm_.check().has_ended;
  } else if (order.action == Action::promote) {
    refusal = fsm_.promote(now, store, order.ticket, order.accepts_clients);
  } else if (order.action == Action::check_force || order.action == Action::force) {
    refusal = fsm_.refusal_to_force(now, store);
    answer.may_be_missing = fsm_.what_may_be_missing(now, store);
    if (!refusal && order.action == Action::force) fsm_.force();
  }
  if (answer.has_checked) {
    answer.obstacles = fsm_.check().obstacles;
    answer.other_clients = fsm_.check().other_clients;
  }
  answer.refusal = refusal.value_or("");
  if (order.action != Action::status) wake_.notify();
  return answer;
}

net::Awaitable<void> LeaderLoop::run_watches() {
  while (true) {
    while (!follow_) co_await watch_order_.wait();
    const auto end = co_await net::race(watch(), until_watch_unwanted());
    follow_.reset();
    if (end && is_watch_wanted_) fsm_.on_watch_end(net::now(), *end);
    watch_ended_.notify();
    wake_.notify();
  }
}

net::Awaitable<void> LeaderLoop::until_watch_unwanted() {
  while (is_watch_wanted_) co_await watch_order_.wait();
}

net::Awaitable<LeaderFsm::WatchEnd> LeaderLoop::watch() {
  const Connected connection = co_await link_.connect(net::now() + source_patience);
  if (!connection) co_return connection.error();
  const auto call = (*connection)->open("/etcdserverpb.Watch/Watch", watch_of_all_keys(follow_->watch_from()));
  Proposer proposer(context_, term_);
  Answer<void> proposed;
  for (pb::WatchResponse response; proposed;) {
    const auto has_come = co_await (*connection)->poll(call.get(), &response, watch_look_interval);
    if (!has_come) co_return has_come.error();
    if (!*has_come) {
      if (!(*connection)->is_usable()) co_return Failure{Failure::Kind::out_of_step, {}};
      proposed = co_await proposer.finish();
      continue;
    }
    if (response.compact_revision() != 0)
      co_return overtaken_by_compaction(response.compact_revision(), follow_->reached());
    if (response.canceled()) {
      co_return Failure{Failure::Kind::refused, "the source has cancelled the watch: " +
                                                    base::key_text(response.cancel_reason().substr(0, 200))};
    }
    auto commands = follow_->on_changes(context_.store(), take_changes(response), response.fragment());
    if (!commands) co_return commands.error();
    proposed = co_await propose_all(&proposer, std::move(*commands));
  }
  if (proposer.has_met_contradiction()) co_return contradiction_after(context_.store().current_revision());
  co_return proposed.error();
}

net::Awaitable<ErrandResult> LeaderLoop::perform(errand::Wait wait) {
  awaited_revision_ = wait.revision;
  co_await wake_.wait_for(std::max(wait.until - net::now(), base::Duration(1)));
  awaited_revision_ = INT64_MAX;
  co_return ErrandResult();
}

net::Awaitable<ErrandResult> LeaderLoop::perform(errand::Settle) {
  co_return result_of(co_await settle(&context_, term_));
}

net::Awaitable<ErrandResult> LeaderLoop::perform(errand::Propose propose) {
  Proposer proposer(context_, term_);
  for (std::string& command : propose.commands) {
    if (auto proposed = co_await proposer.propose(std::move(command)); !proposed) co_return proposed.error();
  }
  co_return ErrandResult();
}

net::Awaitable<ErrandResult> LeaderLoop::perform(errand::StartWatch) {
  WW_ASSERT_MSG(!follow_, "the last watch has ended");
  follow_.emplace(context_.store());
  is_watch_wanted_ = true;
  watch_order_.notify();
  co_return ErrandResult();
}

net::Awaitable<ErrandResult> LeaderLoop::perform(errand::StopWatch) {
  is_watch_wanted_ = false;
  watch_order_.notify();
  while (follow_) co_await watch_ended_.wait();
  co_return ErrandResult();
}

net::Awaitable<ErrandResult> LeaderLoop::perform(errand::Look look) {
  co_return result_of(co_await look_at_source(&link_, look));
}

net::Awaitable<ErrandResult> LeaderLoop::perform(errand::AskLeases ask) {
  co_return result_of(co_await ask_lease_times(&link_, std::move(ask.ids)));
}

net::Awaitable<ErrandResult> LeaderLoop::perform(errand::Load load) {
  co_return result_of(co_await load_source(&context_, term_, std::move(load), &work_));
}

net::Awaitable<ErrandResult> LeaderLoop::perform(errand::FetchUsers) {
  co_return result_of(co_await fetch_users(&context_, &work_));
}

net::Awaitable<ErrandResult> LeaderLoop::perform(errand::Fence fence) {
  co_return result_of(co_await raise_fence(&link_, fence.id));
}

net::Awaitable<ErrandResult> LeaderLoop::perform(errand::LiftFence lift) {
  co_return result_of(co_await lift_fence(&link_, lift.id));
}

net::Awaitable<ErrandResult> LeaderLoop::perform(errand::AskMembers ask) {
  std::vector<ForwardedAnswer> answers{forwarded_.answer(net::now(), ask.question)};
  for (const auto& [member, bytes] :
       co_await context_.rpc.call_all(rpc::forwarded, &context_.replica.node(), encode(ask.question))) {
    if (auto answer = bytes ? decode_forwarded(*bytes, ask.question) : bytes.error())
      answers.push_back(std::move(*answer));
  }
  co_return ErrandResult::value_type(std::move(answers));
}

}  // namespace whitewater::standby
