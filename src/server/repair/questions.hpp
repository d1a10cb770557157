// Questions sends the repair requests of repair/messages.hpp to other members, and receives theirs. It tracks which
// members to query, even while this member has no replica. It sends no repair requests while any member is known to run
// a version without the repair protocol. It runs on the replica's thread.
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

  // Sets the members that later requests go to, from this member's Raft configuration. A damaged member may have lost
  // its configuration. With `asks_beyond_configuration`, the members that peers or discovery report are therefore added
  // too.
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
  // Returns a message for the operator if no repair requests are sent because a member runs an earlier version.
  // Otherwise returns an empty string.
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
