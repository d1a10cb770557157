#include "cli/etcdctl_commands.hpp"

#include <algorithm>
#include <boost/json/array.hpp>
#include <chrono>
#include <string>
#include <thread>
#include <utility>

#include "base/json_fields.hpp"
#include "cli/access_commands.hpp"
#include "cli/api_json.hpp"
#include "cli/call.hpp"
#include "cli/etcdctl_forms.hpp"
#include "cli/etcdctl_print.hpp"
#include "cli/input.hpp"
#include "cli/lease_keeper.hpp"
#include "cli/lock_command.hpp"
#include "cli/output.hpp"
#include "cli/txn_text.hpp"
#include "cli/watch_command.hpp"

namespace whitewater::cli {
namespace {

constexpr auto renewal_pause = std::chrono::milliseconds(200);

std::string next_step(const CliCommand& command, const CallOutcome& outcome) {
  if (outcome.exit != CliExit::outcome_unknown) return advice_on_silence(outcome);
  switch (command.verb) {
    case CliVerb::txn:
      return "\n  The transaction may or may not have been applied; read its keys to find out.";
    case CliVerb::lease_grant:
      return "\n  There may be a lease that nobody uses; it ends by itself.";
    default:
      return "\n  It may or may not have been done; it is safe to repeat the command.";
  }
}

// etcdctl has a code of its own for these.
EtcdctlExit failure_code(const CliCommand& command) {
  const bool is_question = command.verb == CliVerb::lease_time_to_live || command.verb == CliVerb::lease_list ||
                           command.verb == CliVerb::lease_keep_alive;
  return is_question ? EtcdctlExit::connection : EtcdctlExit::error;
}

int finish(const CliCommand& command, const CallOutcome& outcome) {
  if (outcome.exit != CliExit::ok) {
    return complain(failure_code(command), outcome.problem + next_step(command, outcome));
  }
  const auto answer = parse_json_object(outcome.body);
  if (!answer) return complain(failure_code(command), "the answer is not that of etcd's API");
  return print(format_answer(command, *answer)) ? 0 : static_cast<int>(EtcdctlExit::error);
}

int run_txn(const CliCommand& command) {
  TxnText text;
  auto prompted = TxnText::Part::complete;
  std::size_t size = 0;
  while (text.part() != TxnText::Part::complete) {
    if (command.is_interactive && prompted != text.part()) {
      prompted = text.part();
      const char* prompt = prompted == TxnText::Part::conditions ? "compares:\n"
                           : prompted == TxnText::Part::success  ? "success requests (get, put, del):\n"
                                                                 : "failure requests (get, put, del):\n";
      if (!print(prompt)) return static_cast<int>(EtcdctlExit::error);
    }
    const auto line = next_input_line();
    if (!line) {
      return complain(EtcdctlExit::input,
                      "standard input ends too early: each of the three parts needs an empty line at its end");
    }
    size += line->size();
    if (size > input_bytes_max) return complain(EtcdctlExit::input, "standard input holds more than 16MiB");
    if (const auto problem = text.on_line(*line)) return complain(EtcdctlExit::input, *problem);
  }
  return finish(command, call_endpoints(command, text.request(), CliClock::now() + command.timeout));
}

// The API disarms one alarm at a time.
int disarm_alarms(const CliCommand& command) {
  const auto deadline = CliClock::now() + command.timeout;
  CliCommand list = command;
  list.verb = CliVerb::alarm_list;
  const CallOutcome outcome = call_endpoints(list, make_request(list, ""), deadline);
  auto answer = parse_json_object(outcome.body);
  if (outcome.exit != CliExit::ok || !answer) return finish(list, outcome);
  const auto* alarms = array_of(*answer, "alarms");
  for (std::size_t i = 0; alarms != nullptr && i < alarms->size(); ++i) {
    const auto* alarm = alarms->at(i).if_object();
    if (alarm == nullptr) continue;
    CliCommand disarm = command;
    disarm.member_id = id_of(*alarm, "memberID");
    disarm.value = base::text_of(*alarm, "alarm");
    const CallOutcome done = call_endpoints(disarm, make_request(disarm, ""), deadline);
    if (done.exit != CliExit::ok) return finish(disarm, done);
  }
  if (command.output == CliOutput::etcd_json) answer->erase("header");  // as etcdctl does
  return print(format_answer(command, *answer)) ? 0 : static_cast<int>(EtcdctlExit::error);
}

int renew_once(const CliCommand& command) {
  const CallOutcome outcome = renew_lease(command, CliClock::now() + command.timeout);
  const auto answer = parse_json_object(outcome.body);
  if (answer && int64_of(*answer, "TTL") <= 0) {
    return complain(EtcdctlExit::connection, "there is no such lease; whitewater lease list shows all");
  }
  return finish(command, outcome);
}

// Until the lease has ended, also while the members have no leader for a time.
int keep_alive(const CliCommand& command) {
  auto end = CliClock::now() + command.timeout;
  while (true) {
    const auto asked = CliClock::now();
    const CallOutcome outcome = renew_lease(command, end);
    const auto answer = parse_json_object(outcome.body);
    const std::int64_t ttl = answer ? int64_of(*answer, "TTL") : 0;
    if (outcome.exit == CliExit::ok && ttl <= 0) break;
    if (outcome.exit != CliExit::ok) {
      if (!outcome.may_pass || CliClock::now() >= end) return finish(command, outcome);
      std::this_thread::sleep_for(renewal_pause);
      continue;
    }
    if (const int exit = finish(command, outcome); exit != 0) return exit;
    end = asked + 3 * renewal_interval(ttl);
    std::this_thread::sleep_for(renewal_interval(ttl));
  }
  const bool is_text = command.output == CliOutput::simple;
  if (is_text && !print("lease " + lease_text(command.lease) + " expired or revoked.\n")) {
    return static_cast<int>(EtcdctlExit::error);
  }
  return 0;
}

}  // namespace

bool is_etcdctl_verb(CliVerb verb) { return verb >= CliVerb::watch; }

int run_etcdctl_command(const CliCommand& command) {
  switch (command.verb) {
    case CliVerb::watch:
      return run_watch_command(command);
    case CliVerb::txn:
      return run_txn(command);
    case CliVerb::alarm_disarm:
      return disarm_alarms(command);
    case CliVerb::lease_keep_alive:
      return command.is_once ? renew_once(command) : keep_alive(command);
    case CliVerb::lock:
      return run_lock_command(command);
    case CliVerb::elect:
      return run_elect_command(command);
    case CliVerb::auth:
      return run_auth_command(command);
    case CliVerb::peers_status:
    case CliVerb::peers_open:
    case CliVerb::peers_close:
      return run_peers_command(command);
    default:
      return finish(command, call_endpoints(command, make_request(command, ""), CliClock::now() + command.timeout));
  }
}

}  // namespace whitewater::cli
