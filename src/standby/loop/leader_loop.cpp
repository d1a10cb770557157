#include "standby/loop/leader_loop.hpp"

#include <boost/asio/post.hpp>

#include "net/race.hpp"
#include "standby/loop/proposer.hpp"
#include "standby/member_messages.hpp"
#include "standby/source/members.hpp"
#include "standby/source/polls.hpp"
#include "standby/source/watch.hpp"

namespace whitewater::standby {
namespace {

// How long the standby's leader waits for an event on the watch through which it replicates the source cluster. If none
// arrives, the leader checks that its earlier proposals have been applied and that the connection is still usable, and
// then waits again.
constexpr base::Duration watch_look_interval = base::milliseconds(100);
constexpr base::Duration inquiry_look_interval = base::milliseconds(100);
constexpr std::size_t proposals_per_turn = 256;

template <class T>
ActionResult result_of(Answer<T> answer) {
  if (!answer) return answer.error();
  if constexpr (std::is_void_v<T>) {
    return {};
  } else {
    return ActionResult::value_type(std::move(*answer));
  }
}

net::Awaitable<void> until_notified(net::Event* event) { co_await event->wait(); }

net::Awaitable<void> probe_into(const LinkContext* context, MemberReach* own) {
  own->reach = co_await probe_source(context);
}

net::Awaitable<void> ask_for_reach(const MemberContext* context, rpc::Client::Answers* answers) {
  *answers = co_await context->rpc.call_all(rpc::reach, &context->replica.node(), rpc::reach.head());
}

OwnLimits limits_of(const MemberContext& context) {
  return {context.options.max_txn_ops,
          context.options.max_request_bytes,
          context.replica.quota_bytes(),
          context.replica.fsm().compacts_automatically(),
          context.store().compact_revision() > 0,
          source_asks_certificates(context.options)};
}

net::Awaitable<Answer<void>> propose_all(Proposer* proposer, Commands commands) {
  for (std::size_t count = 0; std::string & command : commands) {
    if (auto added = co_await proposer->add(std::move(command)); !added) co_return added;
    if (++count % proposals_per_turn == 0) co_await boost::asio::post(net::use_awaitable);
  }
  co_return Answer<void>();
}

}  // namespace

LeaderLoop::LeaderLoop(const MemberContext& context, base::Term term, const ForwardedCalls& forwarded,
                       const status::SourceWriters& earlier)
    : context_(context),
      term_(term),
      forwarded_(forwarded),
      fsm_({.cluster = context.cluster}, net::now(), earlier),
      link_(context.link),
      wake_(context.link.tasks.executor()),
      is_forced_(context.link.tasks.executor()),
      watch_order_(context.link.tasks.executor()),
      watch_ended_(context.link.tasks.executor()) {}

net::Awaitable<void> LeaderLoop::run() {
  net::TaskGroup tasks(context_.link.tasks.executor());
  tasks.spawn(run_watches());
  tasks.spawn(run_actions());
  tasks.spawn(run_inquiries());
  co_await tasks.join();
}

net::Awaitable<void> LeaderLoop::run_actions() {
  while (true) {
    Action action = fsm_.next(net::now(), context_.store(), !context_.replica.is_space_used_up());
    for (base::LogLine& line : fsm_.take_notices()) context_.sink.write(std::move(line));
    ActionResult result = co_await std::visit([this](auto& one) { return perform(std::move(one)); }, action);
    fsm_.on_done(net::now(), context_.store(), std::move(result));
  }
}

void LeaderLoop::on_store_changed(bool is_state_new) {
  if (!is_state_new && context_.store().current_revision() < awaited_revision_) return;
  awaited_revision_ = INT64_MAX;
  wake_.notify();
}

status::StandbyLeader LeaderLoop::handle_admin_request(const status::StandbyOrder& order) {
  using OrderAction = status::StandbyOrder::Action;
  status::StandbyLeader answer = fsm_.on_order(net::now(), context_.store(), order);
  if (const char* step = work_.step) answer.step = step;
  if (order.recalls) answer.source_urls = *context_.link.advertised;
  answer.done_bytes = work_.done_bytes;
  answer.total_bytes = work_.total_bytes;
  if (order.action != OrderAction::status) wake_.notify();
  if (order.action == OrderAction::force && answer.refusal.empty()) is_forced_.notify();
  return answer;
}

net::Awaitable<void> LeaderLoop::run_inquiries() {
  while (true) {
    switch (fsm_.next_inquiry(net::now(), context_.store())) {
      case Inquiry::none:
        co_await net::sleep_for(inquiry_look_interval);
        break;
      case Inquiry::survey: {
        Survey found = co_await survey();
        const std::set<base::NodeId> better = fsm_.on_survey(net::now(), std::move(found));
        if (!better.empty() && context_.replica.hand_over_to(better))
          context_.sink.warn("standby",
                             "this leader cannot use the source, and another member can: the leadership goes there");
        break;
      }
      case Inquiry::scrape:
        fsm_.on_scrape(co_await scrape_source(&link_));
        break;
      case Inquiry::audit: {
        const Audit audit = co_await audit_source(&context_.link, limits_of(context_));
        fsm_.on_audit(net::now(), audit);
        break;
      }
    }
  }
}

net::Awaitable<Survey> LeaderLoop::survey() {
  Survey all{{context_.replica.node().id(), context_.options.name, std::nullopt}};
  rpc::Client::Answers answers;
  net::TaskGroup tasks(context_.link.tasks.executor());
  tasks.spawn(probe_into(&context_.link, &all.front()));
  tasks.spawn(ask_for_reach(&context_, &answers));
  co_await tasks.join();
  for (const auto& [member, bytes] : answers) {
    auto reach = bytes ? decode_reach(*bytes) : bytes.error();
    all.push_back({member.id, member.name, reach ? std::optional(std::move(*reach)) : std::nullopt});
  }
  co_return all;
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
  const Connected connection = co_await link_.connect();
  if (!connection) co_return connection.error();
  SourceWatch watch(*connection, follow_->watch_from());
  Proposer proposer(context_, term_);
  Answer<void> proposed;
  while (proposed) {
    auto next = co_await watch.next(watch_look_interval);
    if (!next) co_return next.error();
    if (!*next) {
      proposed = co_await proposer.finish();
      continue;
    }
    WatchedChanges& watched = **next;
    if (watched.compacted != 0) co_return overtaken_by_compaction(watched.compacted, follow_->reached());
    fsm_.on_changes(net::now(), watched.changes);
    auto commands = follow_->on_changes(context_.store(), std::move(watched.changes), watched.is_fragment);
    if (!commands) co_return commands.error();
    proposed = co_await propose_all(&proposer, std::move(*commands));
  }
  if (proposer.has_met_contradiction()) co_return contradiction_after(context_.store().current_revision());
  co_return proposed.error();
}

net::Awaitable<ActionResult> LeaderLoop::perform(action::Wait wait) {
  awaited_revision_ = wait.revision;
  co_await wake_.wait_for(std::max(wait.until - net::now(), base::Duration(1)));
  awaited_revision_ = INT64_MAX;
  co_return ActionResult();
}

net::Awaitable<ActionResult> LeaderLoop::perform(action::Settle) {
  co_return result_of(co_await settle(&context_, term_));
}

net::Awaitable<ActionResult> LeaderLoop::perform(action::Propose propose) {
  Proposer proposer(context_, term_);
  for (std::string& command : propose.commands) {
    if (auto proposed = co_await proposer.propose(std::move(command)); !proposed) co_return proposed.error();
  }
  co_return ActionResult();
}

net::Awaitable<ActionResult> LeaderLoop::perform(action::StartWatch) {
  WW_ASSERT_MSG(!follow_, "the last watch has ended");
  follow_.emplace(context_.store());
  is_watch_wanted_ = true;
  watch_order_.notify();
  co_return ActionResult();
}

net::Awaitable<ActionResult> LeaderLoop::perform(action::StopWatch) {
  is_watch_wanted_ = false;
  watch_order_.notify();
  while (follow_) co_await watch_ended_.wait();
  co_return ActionResult();
}

template <class T>
net::Awaitable<ActionResult> LeaderLoop::unless_forced(net::Awaitable<Answer<T>> action) {
  auto answer = co_await net::race(std::move(action), until_notified(&is_forced_));
  co_return answer ? result_of(std::move(*answer)) : Failure{Failure::Kind::out_of_step, {}};
}

net::Awaitable<ActionResult> LeaderLoop::perform(action::Look look) {
  return unless_forced(look_at_source(&link_, look));
}

net::Awaitable<ActionResult> LeaderLoop::perform(action::LookAtFence look) {
  co_return result_of(co_await look_at_fence(&link_, look));
}

net::Awaitable<ActionResult> LeaderLoop::perform(action::AskLeases ask) {
  co_return result_of(co_await ask_lease_times(&link_, std::move(ask.ids)));
}

net::Awaitable<ActionResult> LeaderLoop::perform(action::Load load) {
  co_return result_of(co_await load_source(&context_, term_, std::move(load), &work_));
}

net::Awaitable<ActionResult> LeaderLoop::perform(action::FetchUsers) {
  co_return result_of(co_await fetch_users(&context_, &work_));
}

net::Awaitable<ActionResult> LeaderLoop::perform(action::Fence fence) {
  co_return result_of(co_await raise_fence(&link_, fence.id));
}

net::Awaitable<ActionResult> LeaderLoop::perform(action::LiftFence lift) {
  return unless_forced(lift_fence(&link_, lift.id));
}

net::Awaitable<ActionResult> LeaderLoop::perform(action::AskMembers ask) {
  std::vector<ForwardedAnswer> answers{forwarded_.answer(net::now(), ask.question)};
  for (const auto& [member, bytes] :
       co_await context_.rpc.call_all(rpc::forwarded, &context_.replica.node(), encode(ask.question))) {
    if (auto answer = bytes ? decode_forwarded(*bytes, ask.question) : bytes.error())
      answers.push_back(std::move(*answer));
  }
  co_return ActionResult::value_type(std::move(answers));
}

}  // namespace whitewater::standby
