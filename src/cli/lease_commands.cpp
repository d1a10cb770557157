// The command `lease`, with etcdctl's output and exit codes.
#include <thread>

#include "api/json/base64.hpp"
#include "base/ids.hpp"
#include "cli/ask.hpp"
#include "cli/client_flags.hpp"
#include "cli/etcdctl_print.hpp"
#include "cli/families.hpp"
#include "cli/lease_keeper.hpp"
#include "cli/output.hpp"
#include "cli/quoted_text.hpp"

namespace whitewater::cli {
namespace {

constexpr auto renewal_pause = std::chrono::milliseconds(200);

std::string lease_text(std::int64_t lease) { return base::to_hex(static_cast<std::uint64_t>(lease)); }

// Returns etcdctl's JSON for a lease response, in which the header's fields are at the same level as the fields `own`.
std::string lease_json(const etcdserverpb::ResponseHeader& header, const std::string& own) {
  std::string json = etcdctl_json(client::json_of(header));
  json.pop_back();
  return json + (json == "{" ? "" : ",") + own + "}";
}

// Renders the response to a lease grant or renewal in each of etcdctl's output formats.
Forms granted_forms(const auto& response, const std::string& line, const char* more_json) {
  return {"lease " + lease_text(response.id()) + line + "\n",
          header_fields(response.header()) + field("ID", response.id()) + field("TTL", response.ttl()),
          lease_json(response.header(), "\"ID\":" + std::to_string(response.id()) +
                                            ",\"TTL\":" + std::to_string(response.ttl()) + more_json)};
}

// Returns the response body of a lease query. If the query failed, throws Failure with the special exit code that
// etcdctl uses for this case.
std::string answer_of_question(client::Outcome outcome) {
  if (!outcome.is_done()) throw Failure{EtcdctlExit::connection, problem_of(outcome)};
  return std::move(outcome.body);
}

int run_grant(const Line& line) {
  etcdserverpb::LeaseGrantRequest request;
  request.set_ttl(read_signed("SECONDS", line.words[0], "a number", EtcdctlExit::usage));
  const std::string body = body_of(line, call(connect(line), writing("/etcdserverpb.Lease/LeaseGrant"), request),
                                   "There may be a lease that nobody uses; it ends by itself.");
  const auto grant = response_in<etcdserverpb::LeaseGrantResponse>(body);
  const Forms forms = granted_forms(grant, " granted with TTL(" + std::to_string(grant.ttl()) + "s)", R"(,"Error":"")");
  return finish(line, format_answer(line.output, forms, body));
}

int run_revoke(const Line& line) {
  etcdserverpb::LeaseRevokeRequest request;
  request.set_id(read_lease_id("ID", line.words[0]));
  const std::string body =
      body_of(line, call(connect(line), writing("/etcdserverpb.Lease/LeaseRevoke"), request), safe_to_repeat);
  const Forms forms{"lease " + lease_text(request.id()) + " revoked\n",
                    header_fields(response_in<etcdserverpb::LeaseRevokeResponse>(body).header()), etcdctl_json(body)};
  return finish(line, format_answer(line.output, forms, body));
}

int run_time_to_live(const Line& line) {
  etcdserverpb::LeaseTimeToLiveRequest request;
  request.set_id(read_lease_id("ID", line.words[0]));
  request.set_keys(line.is_on("--keys"));
  const std::string body =
      answer_of_question(call(connect(line), reading("/etcdserverpb.Lease/LeaseTimeToLive"), request));
  const auto lease = response_in<etcdserverpb::LeaseTimeToLiveResponse>(body, EtcdctlExit::connection);
  const std::string left = std::to_string(lease.ttl());
  const std::string granted = std::to_string(lease.grantedttl());
  std::string fields =
      header_fields(lease.header()) + field("ID", request.id()) + field("TTL", left) + field("GrantedTTL", granted);
  std::string keys;
  std::string keys_json;
  for (const std::string& key : lease.keys()) {
    fields += field("Key", quote(key));
    keys.append(keys.empty() ? "" : " ").append(key);
    api::append_base64(keys_json.append(keys_json.empty() ? "[\"" : "\",\""), key);
  }
  const std::string state = lease.grantedttl() == 0 && lease.ttl() < 0
                                ? " already expired"
                                : " granted with TTL(" + granted + "s), remaining(" + left + "s)" +
                                      (request.keys() ? ", attached keys([" + keys + "])" : "");
  const std::string json = "\"id\":" + std::to_string(request.id()) + ",\"ttl\":" + left +
                           ",\"granted-ttl\":" + granted +
                           ",\"keys\":" + (keys_json.empty() ? "null" : keys_json + "\"]");
  const Forms forms{"lease " + lease_text(request.id()) + state + "\n", fields, lease_json(lease.header(), json)};
  return finish(line, format_answer(line.output, forms, body));
}

int run_lease_list(const Line& line) {
  const std::string body = answer_of_question(
      call(connect(line), reading("/etcdserverpb.Lease/LeaseLeases"), etcdserverpb::LeaseLeasesRequest()));
  const auto list = response_in<etcdserverpb::LeaseLeasesResponse>(body, EtcdctlExit::connection);
  Forms forms{"found " + std::to_string(list.leases_size()) + " leases\n", header_fields(list.header()), ""};
  std::string leases;
  for (const auto& lease : list.leases()) {
    forms.lines += lease_text(lease.id()) + "\n";
    forms.fields += field("ID", lease.id());
    leases.append(leases.empty() ? "" : ",").append("{\"id\":" + std::to_string(lease.id()) + "}");
  }
  forms.etcd_json = lease_json(list.header(), "\"leases\":[" + leases + "]");
  return finish(line, format_answer(line.output, forms, body));
}

// Renews the lease until it expires or is revoked. Keeps retrying while the cluster temporarily has no leader.
int run_keep_alive(const Line& line) {
  const std::int64_t lease = read_lease_id("ID", line.words[0]);
  const bool is_once = line.is_on("--once");
  const client::Target target = connect(line);
  auto end = target.deadline();
  while (true) {
    const auto asked = Clock::now();
    etcdserverpb::LeaseKeepAliveResponse renewal;
    const client::Outcome outcome = renew_lease(target, lease, end, renewal);
    if (!outcome.is_done()) {
      if (is_once || !outcome.is_retryable || Clock::now() >= end)
        throw Failure{EtcdctlExit::connection, problem_of(outcome)};
      std::this_thread::sleep_for(renewal_pause);
      continue;
    }
    if (renewal.ttl() <= 0) break;
    const Forms forms = granted_forms(renewal, " keepalived with TTL(" + std::to_string(renewal.ttl()) + ")", "");
    const int exit = finish(line, format_answer(line.output, forms, client::json_of(renewal)));
    if (exit != 0 || is_once) return exit;
    end = asked + 3 * renewal_interval(renewal.ttl());
    std::this_thread::sleep_for(renewal_interval(renewal.ttl()));
  }
  if (is_once) return complain(EtcdctlExit::connection, "there is no such lease; whitewater lease list shows all");
  return finish(line, line.output == Output::simple ? "lease " + lease_text(lease) + " expired or revoked.\n" : "");
}

}  // namespace

Commands lease_commands() {
  return {etcdctl_command(
              {"lease grant",
               "Makes a lease. Its keys are deleted unless somebody keeps it alive.",
               "Example:\n  whitewater lease grant 60\n  whitewater put --lease 32695410dcc0ca06 session/1 open",
               run_grant,
               {{"SECONDS"}}}),
          etcdctl_command({"lease revoke",
                           "Ends a lease now and deletes its keys.",
                           "Example:\n  whitewater lease revoke 32695410dcc0ca06",
                           run_revoke,
                           {{"ID"}}}),
          etcdctl_command({"lease timetolive",
                           "Shows how long a lease still holds.",
                           "Example:\n  whitewater lease timetolive 32695410dcc0ca06 --keys",
                           run_time_to_live,
                           {{"ID"}},
                           {{"--keys", "", "show the keys of the lease, too"}}}),
          etcdctl_command({.name = "lease list",
                           .summary = "Shows the ids of all leases.",
                           .examples = "Example:\n  whitewater lease list",
                           .run = run_lease_list,
                           .counts_words = false}),  // etcdctl also ignores extra arguments here.
          long_etcdctl_command({"lease keep-alive",
                                "Renews a lease again and again, until Ctrl-C.",
                                "Examples:\n  whitewater lease keep-alive 32695410dcc0ca06\n"
                                "  whitewater lease keep-alive --once 32695410dcc0ca06       (for a timer of your own)",
                                run_keep_alive,
                                {{"ID"}},
                                {{"--once", "", "renew it once"}}})};
}

}  // namespace whitewater::cli
