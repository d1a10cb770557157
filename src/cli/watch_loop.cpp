#include "cli/watch_loop.hpp"

#include <algorithm>
#include <cstdio>
#include <utility>

#include "base/backoff.hpp"
#include "client/http_stream.hpp"
#include "client/login.hpp"

namespace whitewater::cli {
namespace {

// A member must confirm a new watch within `first_answer_timeout`. After that, an idle watch looks the same as a hung
// member. So after `silence_max` without a message, a request on a second connection checks that the member still
// answers within `check_timeout`.
constexpr auto first_answer_timeout = std::chrono::seconds(10);
constexpr auto silence_max = std::chrono::seconds(10);
constexpr auto check_timeout = std::chrono::seconds(5);

// If a member ends a watch within this time, the attempt counts as a failure and does not reset the backoff.
constexpr auto useful_time = std::chrono::seconds(1);

struct Visit {
  WatchFsm::Next next = WatchFsm::Next::resume;
  bool has_answered = false;
  bool is_stopped = false;
  // Whether this client closed the watch stream in order to send a progress request. Over HTTP, nothing can be sent on
  // a watch that is already running, so the watch must be opened again. The member has not failed, so the client
  // reconnects to the same one.
  bool is_asked = false;
  std::string problem;
};

// Checks whether the member still answers requests. Returns an empty string if it does, and the error otherwise.
std::string silence_problem(const client::Endpoint& endpoint) {
  auto answer = http_call(endpoint, {"/version"}, Clock::now() + check_timeout);
  auto* problem = std::get_if<client::HttpProblem>(&answer);
  return problem != nullptr ? std::move(problem->text) : "";
}

// Runs the watch at one member until the stream ends, the member stops answering, or `control` interrupts it.
Visit visit(const client::Endpoint& endpoint, WatchFsm& fsm, WatchControl& control,
            const OnWatchResponse& on_response) {
  Visit result;
  client::Request request = fsm.request(control.wants_progress.exchange(false));
  if (const auto refused = log_in(endpoint, request, Clock::now() + first_answer_timeout)) {
    const auto* reply = std::get_if<client::HttpReply>(&*refused);
    if (reply != nullptr) result.next = WatchFsm::Next::finished;
    result.problem = reply != nullptr ? client::judge_answer(false, reply->status, reply->body).message
                                      : std::get<client::HttpProblem>(*refused).text;
    return result;
  }
  const auto begin = Clock::now();
  auto opened = client::HttpStream::open(endpoint, request, begin + first_answer_timeout);
  if (auto* problem = std::get_if<client::HttpProblem>(&opened)) {
    result.problem = std::move(problem->text);
    return result;
  }
  auto& stream = std::get<client::HttpStream>(opened);
  while (true) {
    auto read = stream.next(control.stop.wakeup,
                            result.has_answered ? Clock::now() + silence_max : begin + first_answer_timeout);
    if (std::holds_alternative<client::HttpStream::Silent>(read)) {
      result.problem = result.has_answered ? silence_problem(endpoint) : "no answer in time";
      if (result.problem.empty()) continue;
      return result;
    }
    if (auto* problem = std::get_if<client::HttpProblem>(&read)) {
      result.problem = std::move(problem->text);
      return result;
    }
    if (std::holds_alternative<client::HttpStream::Woken>(read)) {
      control.stop.wakeup.clear();
      result.is_stopped = control.stop.is_wanted;
      result.is_asked = control.wants_progress;
      if (!result.is_stopped && !result.is_asked) continue;
      return result;
    }
    const auto& line = std::get<client::HttpStream::Line>(read);
    WatchFsm::Step step = fsm.on_line(line.status, line.text);
    result.has_answered = result.has_answered || step.next == WatchFsm::Next::wait;
    if (step.response && !on_response(*step.response)) {
      result.is_stopped = true;
      return result;
    }
    if (step.next == WatchFsm::Next::wait) continue;
    result.next = step.next;
    result.problem = std::move(step.problem);
    return result;
  }
}

// Waits for `time` or until `control` wakes the thread. Returns false if the watch should stop.
bool pause(WatchControl& control, base::Duration time) {
  control.stop.wait(time);
  control.stop.wakeup.clear();
  return !control.stop.is_wanted;
}

}  // namespace

WatchEnd run_watch(const client::Target& target, WatchRange range, WatchControl& control,
                   const OnWatchResponse& on_response) {
  WatchFsm fsm(std::move(range));
  base::Backoff backoff(std::chrono::milliseconds(100), std::chrono::seconds(2));
  std::size_t at = 0;
  std::size_t silent = 0;  // The number of consecutive members that failed to serve the watch.
  std::string last_problem;
  while (!control.stop.is_wanted) {
    const client::Endpoint& endpoint = target.endpoints[at % target.endpoints.size()];
    const auto begin = Clock::now();
    Visit visited = visit(endpoint, fsm, control, on_response);
    if (visited.is_stopped) return {true, ""};
    if (visited.next == WatchFsm::Next::finished) return {false, std::move(visited.problem)};
    if (visited.is_asked) continue;
    ++at;
    const bool was_useful = visited.has_answered && Clock::now() - begin > useful_time;
    silent = was_useful ? 1 : silent + 1;
    if (was_useful) backoff.reset();
    std::string problem = describe(endpoint) + ": " + visited.problem;
    // Print no error until all endpoints have failed, so that an ordinary failover is silent.
    if (silent >= target.endpoints.size() && problem != last_problem) {
      std::fprintf(stderr, "whitewater: %s; trying again until Ctrl-C\n", problem.c_str());
      last_problem = std::move(problem);
    }
    if (silent >= target.endpoints.size() && !pause(control, backoff.take_wait())) break;
  }
  return {true, ""};
}

}  // namespace whitewater::cli
