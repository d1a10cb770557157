// Questions: carries the questions of repair/messages.hpp to the other members, and theirs to this one. A connection is kept
// for the next question. While a member is known to run an earlier version, nobody is asked. The replica's thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "net/peer/peer_dial.hpp"
#include "repair/surveys.hpp"

namespace whitewater::server {

struct Peering;

class Questions {
 public:
  using Answerer = std::function<net::Awaitable<repair::Answer>(base::NodeId asker, repair::Question)>;
  using SurveyQuestionFor = std::function<repair::SurveyQuestion(base::NodeId)>;

  // While it lives, this member answers.
  class Answering {
   public:
    Answering(Questions& questions, Answerer answerer) : questions_(questions) {
      questions.answerer_ = std::move(answerer);
    }
    ~Answering() { questions_.answerer_ = nullptr; }
    Answering(const Answering&) = delete;
    Answering& operator=(const Answering&) = delete;

   private:
    Questions& questions_;
  };

  explicit Questions(Peering& peering) : peering_(peering) {}

  // Whom to ask from now on. A damaged member may have lost its configuration, so it also asks whom the others name.
  void learn_members(const repair::Surveys& surveys, bool asks_beyond_configuration);

  // Of any member, this one too. Has a time-out of its own.
  net::Awaitable<repair::MaybeAnswer> ask(repair::Ask ask);
  // Of all other members at once.
  net::Awaitable<std::map<base::NodeId, repair::Survey>> survey(SurveyQuestionFor question_for);
  // To another process. Only members of this cluster get an answer.
  net::Awaitable<std::string> answer(net::PeerInfo from, std::string payload);

  [[nodiscard]] const std::map<base::NodeId, std::string>& members() const { return members_; }
  [[nodiscard]] const std::map<base::NodeId, repair::Survey>& last_surveys() const { return last_surveys_; }
  [[nodiscard]] bool is_earlier_version(base::NodeId member) const { return earlier_.contains(member); }
  // Why nobody is asked, for the operator; empty: they are.
  [[nodiscard]] std::string hindrance() const;

 private:
  struct Connection {
    std::unique_ptr<net::FrameStream> stream;
    base::Instant opened_at;
    base::Instant used_at;
  };

  [[nodiscard]] std::optional<Connection> take_open(base::NodeId member);
  net::Awaitable<base::Result<Connection>> dial(base::NodeId member);
  net::Awaitable<base::Result<repair::Answer>> ask_other(repair::Ask ask);
  net::Awaitable<void> survey_one(repair::Ask ask, std::map<base::NodeId, repair::Survey>* surveys);

  Peering& peering_;
  Answerer answerer_;
  std::map<base::NodeId, std::string> members_;  // the others, with their names
  std::set<base::NodeId> earlier_;
  std::map<base::NodeId, repair::Survey> last_surveys_;
  std::map<base::NodeId, std::vector<Connection>> open_;  // the one used last is the last
};

}  // namespace whitewater::server
