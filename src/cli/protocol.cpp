#include "cli/protocol.hpp"

#include <algorithm>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <iterator>
#include <utility>

#include "base/ids.hpp"
#include "base/json_fields.hpp"
#include "base/text.hpp"
#include "cli/api_json.hpp"

namespace whitewater::cli {
namespace {

namespace json = boost::json;

void add_range_end(const CliCommand& command, json::object& body) {
  if (command.prefix) body["range_end"] = encode_base64(prefix_range_end(command.key));
  if (command.from_key) body["range_end"] = encode_base64(std::string_view("\0", 1));
  if (command.range_end) body["range_end"] = encode_base64(*command.range_end);
}

void add_number(json::object& body, std::string_view name, std::int64_t number) {
  if (number != 0) body[name] = std::to_string(number);
}

void add_flag(json::object& body, std::string_view name, bool flag) {
  if (flag) body[name] = true;
}

CliRequest put_request(const CliCommand& command, std::string_view value) {
  json::object body{{"key", encode_base64(command.key)}};
  if (!command.ignore_value) body["value"] = encode_base64(value);
  add_number(body, "lease", command.lease);
  add_flag(body, "prev_kv", command.prev_kv);
  add_flag(body, "ignore_value", command.ignore_value);
  add_flag(body, "ignore_lease", command.ignore_lease);
  return {"/v3/kv/put", json::serialize(body), true};
}

CliRequest range_request(const CliCommand& command) {
  json::object body{{"key", encode_base64(command.key)}};
  add_range_end(command, body);
  add_number(body, "revision", command.revision);
  add_number(body, "limit", command.limit);
  add_flag(body, "keys_only", command.keys_only);
  add_flag(body, "count_only", command.count_only);
  add_flag(body, "serializable", command.serializable);
  if (!command.sort_order.empty()) body["sort_order"] = command.sort_order == "ascend" ? "ASCEND" : "DESCEND";
  if (command.sort_by == "create") body["sort_target"] = "CREATE";
  if (command.sort_by == "modify") body["sort_target"] = "MOD";
  if (command.sort_by == "value") body["sort_target"] = "VALUE";
  if (command.sort_by == "version") body["sort_target"] = "VERSION";
  add_number(body, "min_mod_revision", command.mod_revision_min);
  add_number(body, "max_mod_revision", command.mod_revision_max);
  add_number(body, "min_create_revision", command.create_revision_min);
  add_number(body, "max_create_revision", command.create_revision_max);
  return {"/v3/kv/range", json::serialize(body), false};
}

CliRequest delete_request(const CliCommand& command) {
  json::object body{{"key", encode_base64(command.key)}};
  add_range_end(command, body);
  add_flag(body, "prev_kv", command.prev_kv);
  return {"/v3/kv/deleterange", json::serialize(body), true};
}

std::string member_id_body(const CliCommand& command) {
  return json::serialize(json::object{{"ID", std::to_string(command.member_id)}});
}

std::string lease_body(const CliCommand& command) {
  json::object body{{"ID", std::to_string(command.lease)}};
  add_flag(body, "keys", command.with_keys);
  return json::serialize(body);
}

struct Refusal {
  std::string message;
  std::string reason;  // a member's own addition to etcd's message
};

Refusal refusal_of(unsigned status, std::string_view body) {
  const auto document = parse_json(body);
  if (document && document->is_object()) {
    const json::object& object = document->get_object();
    auto message = base::text_of(object, "message");
    if (message.empty()) message = base::text_of(object, "error");
    if (!message.empty()) return {std::move(message), base::text_of(object, "reason")};
  }
  if (base::trimmed(body).starts_with('<')) {
    return {"HTTP " + std::to_string(status) + " with a web page: no member of a cluster answers there, but another " +
                "program. --endpoints or WHITEWATER_ENDPOINTS says where the members are",
            ""};
  }
  constexpr std::size_t shown_bytes_max = 200;
  std::string text = "HTTP " + std::to_string(status);
  if (!body.empty()) text.append(": ").append(body.substr(0, shown_bytes_max));
  while (text.ends_with('\n')) text.pop_back();
  return {std::move(text), ""};
}

}  // namespace

std::string prefix_range_end(std::string_view prefix) {
  std::string end(prefix);
  if (end == std::string_view("\0", 1)) return end;  // the whole store
  while (!end.empty() && static_cast<unsigned char>(end.back()) == 0xFF) end.pop_back();
  if (end.empty()) return std::string(1, '\0');
  end.back() = static_cast<char>(static_cast<unsigned char>(end.back()) + 1);
  return end;
}

CliRequest make_request(const CliCommand& command, std::string_view value) {
  switch (command.verb) {
    case CliVerb::put:
      return put_request(command, value);
    case CliVerb::get:
      return range_request(command);
    case CliVerb::del:
      return delete_request(command);
    case CliVerb::members:
      return {"/whitewater/members", "", false};
    case CliVerb::status:
      return {"/v3/maintenance/status", "{}", false};
    case CliVerb::member_add:
      return {"/v3/cluster/member/add",
              json::serialize(json::object{{"peerURLs", json::array{command.member}}, {"mustRun", true}}), true};
    case CliVerb::member_remove:
    case CliVerb::scale:  // scale sends one removal at a time
      return {"/v3/cluster/member/remove", member_id_body(command), true};
    case CliVerb::member_promote:
      return {"/v3/cluster/member/promote", member_id_body(command), true};
    case CliVerb::membership_history:
      return {"/whitewater/membership", "", false};
    case CliVerb::doctor:
      return {"/whitewater/doctor" +
                  (command.members_wanted == 0 ? std::string() : "?members=" + std::to_string(command.members_wanted)),
              "", false};
    case CliVerb::drain:
      return {"/whitewater/drain?timeout_ms=" + std::to_string(command.timeout.count()), "{}", true};
    case CliVerb::compaction:
      return {"/v3/kv/compaction",
              json::serialize(
                  json::object{{"revision", std::to_string(command.revision)}, {"physical", command.is_physical}}),
              true};
    case CliVerb::alarm_list:
      return {"/v3/maintenance/alarm", "{}", false};
    case CliVerb::alarm_disarm:
      return {"/v3/maintenance/alarm",
              json::serialize(json::object{
                  {"action", "DEACTIVATE"}, {"memberID", std::to_string(command.member_id)}, {"alarm", command.value}}),
              true};
    case CliVerb::lease_grant:
      return {"/v3/lease/grant", json::serialize(json::object{{"TTL", std::to_string(command.ttl_seconds)}}), true};
    case CliVerb::lease_revoke:
      return {"/v3/lease/revoke", lease_body(command), true};
    case CliVerb::lease_time_to_live:
      return {"/v3/lease/timetolive", lease_body(command), false};
    case CliVerb::lease_list:
      return {"/v3/lease/leases", "{}", false};
    case CliVerb::lease_keep_alive:  // may be repeated, as a read may
      return {"/v3/lease/keepalive", lease_body(command), false};
    default:
      break;
  }
  return {"/version", "", false};
}

ServerAnswer judge_answer(bool is_write, unsigned status, std::string_view body) {
  if (status == 200) return {AnswerMeaning::success, ""};
  const auto [message, reason] = refusal_of(status, body);
  ServerAnswer answer{AnswerMeaning::refused, reason.empty() ? message : message + ": " + reason};
  // These refusals come before anything is proposed, and a member with a leader can still serve the request.
  static constexpr std::string_view refused_here_only[] = {"etcdserver: no leader", "etcdserver: not leader",
                                                           "etcdserver: too many requests",
                                                           "etcdserver: authentication is being enabled; try again"};
  if (std::find(std::begin(refused_here_only), std::end(refused_here_only), message) != std::end(refused_here_only)) {
    answer.meaning = AnswerMeaning::try_another;
  } else if (message == "etcdserver: unhealthy cluster") {
    answer.meaning = AnswerMeaning::refused;  // a change of the members that was refused: nothing was appended
  } else if (status >= 500 && status != 501) {
    answer.meaning = is_write ? AnswerMeaning::outcome_unknown : AnswerMeaning::try_another;
  }
  return answer;
}

std::optional<CliRange> parse_range(std::string_view body) {
  const auto document = parse_json(body);
  if (!document || !document->is_object()) return std::nullopt;
  const json::object& object = document->get_object();
  CliRange range;
  range.count = int64_of(object, "count");
  range.more = base::flag_of(object, "more");
  const json::value* kvs = object.if_contains("kvs");
  if (kvs == nullptr) return range;
  if (!kvs->is_array()) return std::nullopt;
  for (const auto& item : kvs->get_array()) {
    if (!item.is_object()) return std::nullopt;
    const json::object& kv = item.get_object();
    auto key = decode_base64(base::text_of(kv, "key"));
    auto value = decode_base64(base::text_of(kv, "value"));
    if (!key || !value) return std::nullopt;
    range.kvs.push_back({std::move(*key), std::move(*value), int64_of(kv, "create_revision"),
                         int64_of(kv, "mod_revision"), int64_of(kv, "version")});
  }
  return range;
}

std::optional<std::int64_t> parse_deleted(std::string_view body) {
  const auto document = parse_json(body);
  if (!document || !document->is_object()) return std::nullopt;
  return int64_of(document->get_object(), "deleted");
}

std::optional<std::vector<CliMembershipEvent>> parse_history(std::string_view body) {
  const auto document = parse_json(body);
  if (!document || !document->is_array()) return std::nullopt;
  std::vector<CliMembershipEvent> events;
  for (const auto& item : document->get_array()) {
    if (!item.is_object()) return std::nullopt;
    const json::object& row = item.get_object();
    events.push_back({int64_of(row, "index"), int64_of(row, "time"), base::text_of(row, "kind"),
                      base::text_of(row, "id"), base::text_of(row, "name"), base::text_of(row, "reason")});
  }
  return events;
}

std::optional<CliStatus> parse_status(std::string_view body) {
  const auto document = parse_json(body);
  if (!document || !document->is_object()) return std::nullopt;
  const json::object& object = document->get_object();
  CliStatus status;
  if (const json::value* header = object.if_contains("header"); header != nullptr && header->is_object()) {
    status.member_id = base::to_hex(id_of(header->get_object(), "member_id"));
  }
  if (const std::uint64_t leader = id_of(object, "leader"); leader != 0) status.leader = base::to_hex(leader);
  status.version = base::text_of(object, "version");
  status.db_size_bytes = int64_of(object, "dbSize");
  status.raft_term = int64_of(object, "raftTerm");
  status.raft_index = int64_of(object, "raftIndex");
  status.raft_applied_index = int64_of(object, "raftAppliedIndex");
  if (const json::value* errors = object.if_contains("errors"); errors != nullptr && errors->is_array()) {
    for (const auto& error : errors->get_array()) {
      if (error.is_string()) status.errors.emplace_back(error.get_string());
    }
  }
  return status;
}

}  // namespace whitewater::cli
