#include "cli/etcdctl_print.hpp"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>

#include "cli/quoted_text.hpp"
#include "client/messages.hpp"

namespace whitewater::cli {
namespace {

using namespace etcdserverpb;
using Pairs = google::protobuf::RepeatedPtrField<mvccpb::KeyValue>;

std::string flag_text(bool flag) { return flag ? "true" : "false"; }

std::string lines_of(const mvccpb::KeyValue& kv) { return kv.key() + "\n" + kv.value() + "\n"; }

std::string lines_of(const Pairs& pairs) {
  std::string out;
  for (const auto& kv : pairs) out += lines_of(kv);
  return out;
}

std::string lines_of(const PutResponse& put) { return "OK\n" + (put.has_prev_kv() ? lines_of(put.prev_kv()) : ""); }

std::string lines_of(const RangeResponse& range) { return lines_of(range.kvs()); }

std::string lines_of(const DeleteRangeResponse& deleted) {
  return std::to_string(deleted.deleted()) + "\n" + lines_of(deleted.prev_kvs());
}

std::string lines_of(const TxnResponse& txn) {
  std::string out = txn.succeeded() ? "SUCCESS\n" : "FAILURE\n";
  for (const ResponseOp& response : txn.responses()) {
    out += "\n";
    if (response.has_response_put()) out += lines_of(response.response_put());
    if (response.has_response_range()) out += lines_of(response.response_range());
    if (response.has_response_delete_range()) out += lines_of(response.response_delete_range());
  }
  return out;
}

std::string lines_of(const WatchResponse& watch) {
  std::string out;
  for (const mvccpb::Event& event : watch.events()) {
    out += mvccpb::Event::EventType_Name(event.type()) + "\n";
    if (event.has_prev_kv()) out += lines_of(event.prev_kv());
    if (event.has_kv()) out += lines_of(event.kv());
  }
  return out;
}

std::string fields_of(const std::string& prefix, const mvccpb::KeyValue& kv) {
  return field(prefix + "Key", quote(kv.key())) + field(prefix + "CreateRevision", kv.create_revision()) +
         field(prefix + "ModRevision", kv.mod_revision()) + field(prefix + "Version", kv.version()) +
         field(prefix + "Value", quote(kv.value())) + field(prefix + "Lease", kv.lease());
}

std::string fields_of(const std::string& prefix, const Pairs& pairs) {
  std::string out;
  for (const auto& kv : pairs) out += fields_of(prefix, kv);
  return out;
}

std::string fields_of(const PutResponse& put) {
  return header_fields(put.header()) + (put.has_prev_kv() ? fields_of("Prev", put.prev_kv()) : "");
}

std::string fields_of(const RangeResponse& range) {
  return header_fields(range.header()) + fields_of("", range.kvs()) + field("More", flag_text(range.more())) +
         field("Count", range.count());
}

std::string fields_of(const DeleteRangeResponse& deleted) {
  return header_fields(deleted.header()) + field("Deleted", deleted.deleted()) + fields_of("Prev", deleted.prev_kvs());
}

std::string fields_of(const TxnResponse& txn) {
  std::string out = header_fields(txn.header()) + field("Succeeded", flag_text(txn.succeeded()));
  for (const ResponseOp& response : txn.responses()) {
    if (response.has_response_put()) out += fields_of(response.response_put());
    if (response.has_response_range()) out += fields_of(response.response_range());
    if (response.has_response_delete_range()) out += fields_of(response.response_delete_range());
  }
  return out;
}

std::string fields_of(const WatchResponse& watch) {
  std::string out = header_fields(watch.header());
  for (const mvccpb::Event& event : watch.events()) {
    out += field("Type", mvccpb::Event::EventType_Name(event.type()));
    if (event.has_prev_kv()) out += fields_of("Prev", event.prev_kv());
    if (event.has_kv()) out += fields_of("", event.kv());
  }
  return out;
}

constexpr std::string_view number_fields[] = {"cluster_id",      "member_id",    "revision", "raft_term",
                                              "create_revision", "mod_revision", "version",  "lease",
                                              "count",           "deleted",      "memberID"};

struct EnumValue {
  std::string_view field, name;
  int number;
};
constexpr EnumValue enum_values[] = {{"type", "DELETE", 1}, {"alarm", "NOSPACE", 1}, {"alarm", "CORRUPT", 2}};

std::string value_json(std::string_view name, const boost::json::value& value) {
  std::string items;
  if (const auto* object = value.if_object()) {
    for (const auto& [key, member] : *object) {
      const std::string text = "\"" + std::string(key) + "\":" + value_json(key, member);
      items.append(items.empty() ? "" : ",")
          .append(key.starts_with("response_") ? "\"Response\":{" + text + "}" : text);
    }
    return "{" + items + "}";
  }
  if (const auto* array = value.if_array()) {
    for (const auto& item : *array) items.append(items.empty() ? "" : ",").append(value_json(name, item));
    return "[" + items + "]";
  }
  const auto* text = value.if_string();
  if (text == nullptr) return boost::json::serialize(value);
  const bool is_number = !text->empty() && text->find_first_not_of("-0123456789") == boost::json::string::npos &&
                         std::ranges::find(number_fields, name) != std::end(number_fields);
  if (is_number) return std::string(*text);
  for (const EnumValue& known : enum_values) {
    if (known.field == name && known.name == std::string_view(*text)) return std::to_string(known.number);
  }
  return boost::json::serialize(value);
}

// Renders `response` only in the requested format, because a range response may be large.
std::string form_of(Output output, const auto& response, const std::string& json) {
  if (output == Output::json) return json + "\n";
  if (output == Output::etcd_json) return etcdctl_json(json) + "\n";
  return output == Output::fields ? fields_of(response) : lines_of(response);
}

}  // namespace

std::string format_answer(Output output, const Forms& forms, const std::string& json) {
  if (output == Output::json) return json + "\n";
  if (output == Output::etcd_json) return forms.etcd_json + "\n";
  return output == Output::fields ? forms.fields : forms.lines;
}

std::string format_answer(Output output, const PutResponse& put, const std::string& json) {
  return form_of(output, put, json);
}

std::string format_answer(Output output, const RangeResponse& range, const std::string& json) {
  return form_of(output, range, json);
}

std::string format_answer(Output output, const DeleteRangeResponse& deleted, const std::string& json) {
  return form_of(output, deleted, json);
}

std::string format_answer(Output output, const TxnResponse& txn, const std::string& json) {
  return form_of(output, txn, json);
}

std::string format_answer(Output output, const WatchResponse& watch) {
  if (output != Output::etcd_json) return form_of(output, watch, output == Output::json ? client::json_of(watch) : "");
  std::string events;
  for (const auto& event : watch.events())
    events += (events.empty() ? "[" : ",") + etcdctl_json(client::json_of(event));
  return "{\"Header\":" + etcdctl_json(client::json_of(watch.header())) +
         ",\"Events\":" + (events.empty() ? "null" : events + "]") +
         ",\"CompactRevision\":" + std::to_string(watch.compact_revision()) +
         ",\"Canceled\":" + flag_text(watch.canceled()) + ",\"Created\":" + flag_text(watch.created()) + "}\n";
}

std::string field(std::string_view name, std::string_view value) {
  return "\"" + std::string(name) + "\" : " + std::string(value) + "\n";
}

std::string header_fields(const ResponseHeader& header) {
  return field("ClusterID", header.cluster_id()) + field("MemberID", header.member_id()) +
         (header.revision() > 0 ? field("Revision", header.revision()) : "") + field("RaftTerm", header.raft_term());
}

std::string etcdctl_json(std::string_view json) { return value_json("", client::object_in(json)); }

}  // namespace whitewater::cli
