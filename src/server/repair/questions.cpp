#include "server/repair/questions.hpp"

#include "net/timeout.hpp"
#include "server/peering/introduce.hpp"
#include "server/peering/peering.hpp"

namespace whitewater::server {
namespace {

constexpr base::Duration survey_timeout = base::seconds(2);
constexpr base::Duration question_timeout = base::seconds(8);  // the other member may have to read from a busy disk
constexpr base::Duration question_dial_timeout = base::milliseconds(1500);
constexpr base::Duration connection_idle_max = base::seconds(5);  // half of what the other member waits
constexpr base::Duration connection_age_max = base::seconds(60);  // so that changed certificates take effect

net::Awaitable<base::Result<repair::Answer>> exchange_on(net::FrameStream* stream, repair::Question question) {
  const auto sent = co_await stream->write(net::encode_frame(net::FrameType::repair, repair::encode(question)));
  if (!sent) co_return sent.error();
  const auto frame = co_await stream->read_frame();
  if (!frame) co_return frame.error();
  if (frame->type != net::FrameType::repair) co_return base::Errc::malformed;
  co_return repair::decode_answer(frame->payload);
}

}  // namespace

void Questions::learn_members(const repair::Surveys& surveys, bool asks_beyond_configuration) {
  members_.clear();
  const auto add = [this](const std::vector<core::Member>& members) {
    for (const core::Member& member : members) {
      const bool has_room = members_.size() < runtime::links_max;
      if (member.id != peering_.node() && has_room) members_.emplace(member.id, member.name);
    }
  };
  add(surveys.own().configuration.members());
  if (asks_beyond_configuration) {
    for (const auto& [member, survey] : surveys.of) add(survey.configuration.members());
    add(peering_.bootstrap->known_members());
  }
  std::erase_if(earlier_, [this](base::NodeId member) { return !members_.contains(member); });
  std::erase_if(open_, [this](const auto& item) { return !members_.contains(item.first); });
  for (const auto& [member, name] : members_) {
    const std::uint16_t version = peering_.peers->version_of(member);
    if (version >= net::protocol_version_repair) earlier_.erase(member);
    if (version != 0 && version < net::protocol_version_repair) earlier_.insert(member);
  }
}

std::string Questions::hindrance() const {
  if (earlier_.empty()) return {};
  return members_.at(*earlier_.begin()) +
         " runs an earlier version, and members mend each other only once all know how";
}

std::optional<Questions::Connection> Questions::take_open(base::NodeId member) {
  std::vector<Connection>& open = open_[member];
  std::erase_if(open, [&, now = net::now()](const Connection& one) {
    const bool is_allowed = one.stream->stream().is_encrypted() || peering_.gate->may_dial_plain();
    return !is_allowed || now - one.used_at > connection_idle_max || now - one.opened_at > connection_age_max;
  });
  if (open.empty()) return std::nullopt;
  Connection newest = std::move(open.back());
  open.pop_back();
  return newest;
}

// The handshake is the one of discovery, which every version takes.
net::Awaitable<base::Result<Questions::Connection>> Questions::dial(base::NodeId member) {
  const auto endpoints = co_await peering_.peers->resolve({member, members_.at(member)});
  if (!endpoints) co_return endpoints.error();
  const auto hello = net::make_hello(peering_.peer_calls.identity(), net::Channel::discovery, member);
  auto dialed = co_await net::dial_any(*endpoints, hello, question_dial_timeout, peering_.gate.get());
  if (!dialed) co_return dialed.error();
  if (dialed->peer.cluster != hello.cluster || !members_.contains(member)) co_return base::Errc::wrong_cluster;
  if (dialed->peer.version < net::protocol_version_repair) {
    earlier_.insert(member);
    co_return base::Errc::unsupported_version;
  }
  earlier_.erase(member);
  dialed->stream->decoder().set_payload_bytes_max(net::frame_payload_bytes_max);
  co_return Connection{std::move(dialed->stream), net::now(), net::now()};
}

net::Awaitable<base::Result<repair::Answer>> Questions::ask_other(repair::Ask ask) {
  // A connection that was open may be of an earlier run of that member, so a new one gets a try too.
  for (std::optional<Connection> connection = take_open(ask.member);; connection.reset()) {
    const bool is_new = !connection;
    if (is_new) {
      if (!members_.contains(ask.member)) co_return base::Errc::member_not_found;
      auto dialed = co_await dial(ask.member);
      if (!dialed) co_return dialed.error();
      connection = std::move(*dialed);
    }
    base::Result<repair::Answer> answer = base::Errc::unsupported_version;
    if (earlier_.empty()) answer = co_await exchange_on(connection->stream.get(), ask.question);
    if (answer || answer.error() == base::Errc::unsupported_version) {
      connection->used_at = net::now();
      open_[ask.member].push_back(std::move(*connection));
      co_return answer;
    }
    if (is_new) co_return answer;
  }
}

net::Awaitable<repair::MaybeAnswer> Questions::ask(repair::Ask ask) {
  if (ask.member == peering_.node()) co_return co_await answerer_(ask.member, ask.question);
  const bool is_survey = std::holds_alternative<repair::SurveyQuestion>(ask.question);
  auto answer = co_await net::with_timeout(ask_other(ask), is_survey ? survey_timeout : question_timeout);
  if (!answer) co_return std::nullopt;
  co_return std::move(*answer);
}

net::Awaitable<void> Questions::survey_one(repair::Ask ask, std::map<base::NodeId, repair::Survey>* surveys) {
  const base::NodeId member = ask.member;
  repair::MaybeAnswer answer = co_await this->ask(ask);
  if (auto* survey = repair::answer_as<repair::Survey>(answer)) surveys->emplace(member, std::move(*survey));
}

net::Awaitable<std::map<base::NodeId, repair::Survey>> Questions::survey(SurveyQuestionFor question_for) {
  std::vector<repair::Ask> asks;
  for (const auto& [member, name] : members_) {
    // A member with a link tells its version by that. It is not dialled for nothing, and not while it is away.
    const bool has_link = peering_.member && peering_.member->replica.node().configuration().contains(member);
    const bool is_worth_it = earlier_.empty() && peering_.peers->is_connected(member);
    if (!has_link || is_worth_it) asks.push_back({member, question_for(member)});
  }
  std::map<base::NodeId, repair::Survey> surveys;
  net::TaskGroup tasks(peering_.context.executor);
  for (const repair::Ask& one : asks) tasks.spawn(survey_one(one, &surveys));
  co_await tasks.join();
  last_surveys_ = surveys;
  co_return surveys;
}

net::Awaitable<std::string> Questions::answer(net::PeerInfo from, std::string payload) {
  auto question = repair::decode_question(payload);
  const bool is_of_cluster = !from.cluster.is_zero() && from.cluster == peering_.disk.identity->cluster();
  if (!question || !is_of_cluster || !answerer_) co_return std::string();
  co_return repair::encode(co_await answerer_(from.node, *question));
}

}  // namespace whitewater::server
