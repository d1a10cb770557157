#include "server/repair/questions.hpp"

#include "net/timeout.hpp"
#include "runtime/peers.hpp"

namespace whitewater::server {
namespace {

constexpr base::Duration survey_timeout = base::seconds(2);

}  // namespace

Questions::Questions(Network network) : network_(std::move(network)), self_(network_.directory.identity().node) {
  network_.dispatcher.serve(rpc::repair, std::bind_front(&Questions::answer, this));
}

void Questions::learn_members(const repair::Surveys& surveys, bool asks_beyond_configuration) {
  members_.clear();
  const auto add = [this](const std::vector<core::Member>& members) {
    for (const core::Member& member : members) {
      const bool has_room = members_.size() < runtime::links_max;
      if (member.id != self_ && has_room) members_.emplace(member.id, member.name);
    }
  };
  add(surveys.own().configuration.members());
  if (asks_beyond_configuration) {
    for (const auto& [member, survey] : surveys.of) add(survey.configuration.members());
    add(network_.discovered_members());
  }
  std::erase_if(earlier_, [this](base::NodeId member) { return !members_.contains(member); });
  for (const auto& [member, name] : members_) {
    const std::uint16_t version = network_.directory.protocol_of(member);
    if (version >= rpc::repair.protocol) earlier_.erase(member);
    if (version != 0 && version < rpc::repair.protocol) earlier_.insert(member);
  }
}

std::string Questions::hindrance() const {
  if (earlier_.empty()) return {};
  return members_.at(*earlier_.begin()) +
         " runs an earlier version, and members mend each other only once all know how";
}

net::Awaitable<rpc::Answer> Questions::call(base::NodeId member, std::string request) {
  if (!members_.contains(member)) co_return base::Errc::member_not_found;
  rpc::Answer answer = co_await network_.client.call(rpc::repair, {member, members_.at(member)}, std::move(request));
  if (answer) earlier_.erase(member);
  if (answer.error() == base::Errc::unsupported_version && members_.contains(member)) earlier_.insert(member);
  co_return answer;
}

net::Awaitable<base::Result<repair::Answer>> Questions::ask_other(repair::Ask ask) {
  // Repair requests must wait until every member supports them, and `earlier_` lists the members whose version is too
  // old. Check whether `ask.member` has been upgraded by sending it a harmless empty request. The connection's
  // handshake reveals the version, even if there is no Raft link to that member.
  if (!earlier_.empty()) (void)co_await call(ask.member, {});
  if (!earlier_.empty()) co_return base::Errc::unsupported_version;
  co_return co_await call(ask.member, repair::encode(ask.question)) & repair::decode_answer;
}

net::Awaitable<repair::MaybeAnswer> Questions::ask(repair::Ask ask) {
  if (ask.member == self_) co_return co_await answerer_(ask.member, ask.question);
  const bool is_survey = std::holds_alternative<repair::SurveyQuestion>(ask.question);
  auto answer = co_await net::with_timeout(ask_other(ask), is_survey ? survey_timeout : rpc::repair.timeout);
  if (!answer) co_return std::nullopt;
  co_return std::move(*answer);
}

net::Awaitable<void> Questions::survey_one(repair::Ask ask, std::map<base::NodeId, repair::Survey>* surveys) {
  const base::NodeId member = ask.member;
  repair::MaybeAnswer answer = co_await this->ask(ask);
  if (auto* survey = repair::answer_as<repair::Survey>(answer)) surveys->emplace(member, std::move(*survey));
}

net::Awaitable<std::map<base::NodeId, repair::Survey>> Questions::survey(SurveyQuestionFor question_for,
                                                                         core::Configuration linked) {
  std::vector<repair::Ask> asks;
  for (const auto& [member, name] : members_) {
    // This member has Raft links to the members in `linked`, so it already knows their versions and whether they are
    // reachable. Skip such a peer if its link is down, or if any member is too old for repair requests. Always query
    // the other peers, because only a request can reveal their version.
    const bool is_worth_it = earlier_.empty() && network_.directory.protocol_of(member) != 0;
    if (!linked.contains(member) || is_worth_it) asks.push_back({member, question_for(member)});
  }
  std::map<base::NodeId, repair::Survey> surveys;
  net::TaskGroup tasks(co_await net::asio::this_coro::executor);
  for (const repair::Ask& one : asks) tasks.spawn(survey_one(one, &surveys));
  co_await tasks.join();
  last_surveys_ = surveys;
  co_return surveys;
}

net::Awaitable<std::string> Questions::answer(rpc::Request request) {
  auto question = repair::decode_question(request.bytes);
  if (!question || !answerer_) co_return std::string();
  co_return repair::encode(co_await answerer_(request.from, *question));
}

}  // namespace whitewater::server
