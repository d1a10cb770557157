// Questions: the calls of repair/messages.hpp, in both directions. It knows which members to ask, also without a replica.
// While a member is known to run an earlier version, no member is asked. The replica's thread.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "repair/surveys.hpp"
#include "rpc/client.hpp"

namespace whitewater::server {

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

  // The references outlive it.
  struct Network {
    rpc::Client& client;
    rpc::Dispatcher& dispatcher;
    const rpc::Directory& directory;
    std::function<std::vector<core::Member>()> discovered_members;  // as the answers to HELLO name them
  };
  explicit Questions(Network network);

  // Whom to ask from now on. A damaged member may have lost its configuration, so it also asks whom the others name.
  void learn_members(const repair::Surveys& surveys, bool asks_beyond_configuration);

  // Of any member, this one too. Has a time-out of its own.
  net::Awaitable<repair::MaybeAnswer> ask(repair::Ask ask);
  // Of all other members at once. This member has Raft links to those of `linked`.
  net::Awaitable<std::map<base::NodeId, repair::Survey>> survey(SurveyQuestionFor question_for,
                                                                core::Configuration linked = {});

  [[nodiscard]] const std::map<base::NodeId, std::string>& members() const { return members_; }
  [[nodiscard]] const std::map<base::NodeId, repair::Survey>& last_surveys() const { return last_surveys_; }
  [[nodiscard]] bool is_earlier_version(base::NodeId member) const { return earlier_.contains(member); }
  // Why nobody is asked, for the operator; empty: they are.
  [[nodiscard]] std::string hindrance() const;

 private:
  net::Awaitable<std::string> answer(rpc::Request request);
  net::Awaitable<rpc::Answer> call(base::NodeId member, std::string request);
  net::Awaitable<base::Result<repair::Answer>> ask_other(repair::Ask ask);
  net::Awaitable<void> survey_one(repair::Ask ask, std::map<base::NodeId, repair::Survey>* surveys);

  Network network_;
  base::NodeId self_;
  Answerer answerer_;
  std::map<base::NodeId, std::string> members_;  // the others, with their names
  std::set<base::NodeId> earlier_;
  std::map<base::NodeId, repair::Survey> last_surveys_;
};

}  // namespace whitewater::server
