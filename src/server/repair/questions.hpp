// The class Questions sends repair requests (see repair/messages.hpp) to other members, and handles the repair requests
// that they send. It keeps its own list of members, so it also works while a damaged log keeps this member from running
// Raft. It sends no repair requests while any member is known to run a version without the repair protocol. It runs on
// the replica's thread.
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

  // A scope guard that installs `answerer` as the handler of incoming repair requests. This member responds to such
  // requests only while the guard exists.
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

  // The networking objects that Questions uses. The referenced objects must outlive it.
  struct Network {
    rpc::Client& client;
    rpc::Dispatcher& dispatcher;
    const rpc::Directory& directory;
    // Returns the members that peers have listed in their responses to the bootstrap's HELLO request.
    std::function<std::vector<core::Member>()> discovered_members;
  };
  explicit Questions(Network network);

  // Updates the list of members to which repair requests are sent, from this member's Raft configuration. If
  // `asks_beyond_configuration` is true, it also adds the members that peers or discovery report, because a damaged
  // member may have lost its configuration.
  void learn_members(const repair::Surveys& surveys, bool asks_beyond_configuration);

  // Sends a repair request to a member, which may be this member itself. Returns the response, or nullopt if the
  // request fails or times out.
  net::Awaitable<repair::MaybeAnswer> ask(repair::Ask ask);
  // Requests the repair status (repair::Survey) of all other members in parallel, and returns the responses that
  // arrive. `linked` lists the members to which this member keeps Raft connections.
  net::Awaitable<std::map<base::NodeId, repair::Survey>> survey(SurveyQuestionFor question_for,
                                                                core::Configuration linked = {});

  [[nodiscard]] const std::map<base::NodeId, std::string>& members() const { return members_; }
  [[nodiscard]] const std::map<base::NodeId, repair::Survey>& last_surveys() const { return last_surveys_; }
  [[nodiscard]] bool is_earlier_version(base::NodeId member) const { return earlier_.contains(member); }
  // Repairs are blocked while any member runs a version too old to support them. Returns a message for the operator
  // that names such a member, or an empty string if there is none.
  [[nodiscard]] std::string hindrance() const;

 private:
  net::Awaitable<std::string> answer(rpc::Request request);
  net::Awaitable<rpc::Answer> call(base::NodeId member, std::string request);
  net::Awaitable<base::Result<repair::Answer>> ask_other(repair::Ask ask);
  net::Awaitable<void> survey_one(repair::Ask ask, std::map<base::NodeId, repair::Survey>* surveys);

  Network network_;
  base::NodeId self_;
  Answerer answerer_;
  std::map<base::NodeId, std::string> members_;  // The ids and names of the other members.
  std::set<base::NodeId> earlier_;
  std::map<base::NodeId, repair::Survey> last_surveys_;
};

}  // namespace whitewater::server
