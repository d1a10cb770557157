#include "cli/restore_push.hpp"

#include <future>

#include "api/restore_state.hpp"
#include "base/number.hpp"
#include "base/text.hpp"
#include "cli/long_work.hpp"
#include "cli/output.hpp"
#include "client/http.hpp"

namespace whitewater::cli {
namespace {

using RestorePhase = api::RestoreState::Phase;

// The size of the chunks in which restored data is sent. Every member accepts a request body of this size, regardless
// of its max_request_bytes.
constexpr std::size_t restore_piece_bytes = 512UL << 10;
constexpr auto restore_state_limit = std::chrono::seconds(3);
constexpr auto restore_piece_limit = std::chrono::seconds(60);
constexpr auto restore_ask_interval = std::chrono::milliseconds(250);
// How long to wait for a member to confirm a restore after all restored data has been sent to it. The member must first
// load that data, and does not answer in the meantime.
constexpr auto reopening_limit = std::chrono::minutes(5);

// Sends `request` and returns the member's restore state, or an error message if the member does not answer. Throws
// base::FatalError if the member refuses the request.
std::variant<api::RestoreState, std::string> call_restore(const client::Endpoint& endpoint,
                                                          const client::Request& request, std::chrono::seconds limit) {
  const auto answer = http_call(endpoint, request, Clock::now() + limit);
  if (const auto* problem = std::get_if<client::HttpProblem>(&answer)) return describe(endpoint) + ": " + problem->text;
  const auto& reply = std::get<client::HttpReply>(answer);
  if (const auto state = api::decode_restore_state(reply.body); state && reply.status == 200) return *state;
  const std::string why = reply.status == 404 ? "it is no member of this version, or serves no JSON"
                                              : client::judge_answer(false, reply.status, reply.body).message;
  throw base::FatalError(base::ExitCode::corrupt, describe(endpoint) + " takes no restored data: " + why);
}

std::variant<api::RestoreState, std::string> ask_restore_state(const client::Endpoint& endpoint) {
  check_not_stopped();
  return call_restore(endpoint, {std::string(api::restore_path), ""}, restore_state_limit);
}

// Returns whether the member has the restored data whose hash is `origin`. This is a prefix match, because a member of
// an earlier version reports the hash with the suffix " after REVISION" (backup/restore.hpp).
bool holds(const api::RestoreState& state, const std::string& origin) { return state.origin.starts_with(origin); }

void send_piece(const std::vector<client::Endpoint>& members, std::uint64_t offset, std::string piece) {
  const std::string query = offset == 0 ? "" : "?offset=" + std::to_string(offset);
  const client::Request request{std::string(api::restore_path) + query, std::move(piece), true};
  std::vector<std::future<std::variant<api::RestoreState, std::string>>> answers;
  answers.reserve(members.size());
  for (const client::Endpoint& member : members) {
    answers.push_back(
        std::async(std::launch::async, call_restore, std::cref(member), std::cref(request), restore_piece_limit));
  }
  for (auto& answer : answers) {
    const auto state = answer.get();
    if (const auto* problem = std::get_if<std::string>(&state)) {
      throw base::FatalError(base::ExitCode::network, *problem + ". Run the restore again");
    }
  }
}

void wait_until_held(const client::Endpoint& member, const std::string& origin) {
  for (const auto give_up = Clock::now() + reopening_limit; Clock::now() < give_up; pause_for(restore_ask_interval)) {
    const auto answer = ask_restore_state(member);
    const auto* state = std::get_if<api::RestoreState>(&answer);
    if (state != nullptr && (holds(*state, origin) || state->phase == RestorePhase::member)) return;
  }
  throw base::FatalError(base::ExitCode::network,
                         describe(member) + " does not come back with the restored data: read its log");
}

}  // namespace

std::optional<std::string> find_member_with_cluster(const client::Target& client) {
  const auto give_up = Clock::now() + client.timeout;
  for (std::string told;; pause_for(restore_ask_interval)) {
    std::string obstacle;
    for (const client::Endpoint& endpoint : client.endpoints) {
      const auto answer = ask_restore_state(endpoint);
      const auto* state = std::get_if<api::RestoreState>(&answer);
      if (state != nullptr && state->phase == RestorePhase::member) return describe(endpoint);
      if (state == nullptr) obstacle = std::get<std::string>(answer);
      // This member was started without --await-restore, so it cannot accept restored data. Keep polling instead of
      // failing, because Kubernetes may be about to replace its pod with one that has the flag.
      if (state != nullptr && state->phase == RestorePhase::not_waiting)
        obstacle = describe(endpoint) + " was not started with --await-restore";
    }
    if (obstacle.empty()) return std::nullopt;
    if (Clock::now() >= give_up)
      throw base::FatalError(base::ExitCode::network, "not every member waits for restored data: " + obstacle);
    if (std::exchange(told, obstacle) != obstacle) complain(CliExit::ok, "waiting for " + obstacle);
  }
}

void push_restore(const client::Target& client, const backup::Restore& restore) {
  const std::string& origin = restore.summary().origin;
  std::vector<client::Endpoint> members = client.endpoints;
  std::erase_if(members, [&](const client::Endpoint& member) {
    const auto answer = ask_restore_state(member);
    return std::holds_alternative<api::RestoreState>(answer) && holds(std::get<api::RestoreState>(answer), origin);
  });
  if (members.empty()) return;
  std::string pending;
  std::uint64_t offset = 0;
  const auto send = [&](std::size_t size_bytes) {
    send_piece(members, offset, pending.substr(0, size_bytes));
    pending.erase(0, size_bytes);
    offset += size_bytes;
  };
  restore.write([&](std::string_view frame) {
    pending += frame;
    while (pending.size() > restore_piece_bytes) send(restore_piece_bytes);
  });
  send(pending.size());
  for (const client::Endpoint& member : members) wait_until_held(member, origin);
}

std::uint64_t founders_awaited_by(const client::Endpoint& member) {
  const auto answer =
      http_call(member, {std::string(api::restore_path) + "?founders=1", ""}, Clock::now() + restore_state_limit);
  const auto* reply = std::get_if<client::HttpReply>(&answer);
  return reply != nullptr ? base::parse_number<std::uint64_t>(base::trimmed(reply->body)).value_or(0) : 0;
}

}  // namespace whitewater::cli
