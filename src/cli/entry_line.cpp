#include "cli/entry_line.hpp"

#include <initializer_list>

#include "api/json/writer.hpp"
#include "cli/quoted_text.hpp"
#include "kv/command_codec.hpp"
#include "kv/standby_steps.hpp"

namespace whitewater::cli {
namespace {

// Appends named fields to a line, as plain text or as JSON. As in the JSON API, fields that are zero or empty are
// omitted.
class EntryFields {
 public:
  EntryFields(std::string& line, EntryForm form) : line_(line), json_(line), is_json_(form == EntryForm::json) {}

  void number(std::string_view name, std::int64_t value) {
    if (value != 0) word(name, std::to_string(value));
  }
  void counter(std::string_view name, std::uint64_t value) {
    if (value != 0) word(name, std::to_string(value));
  }
  // Writes a lease id. Plain text uses hexadecimal, because that is how `lease grant` shows the id to users.
  void lease(std::string_view name, kv::LeaseId id) {
    if (id != 0) word(name, is_json_ ? std::to_string(id) : base::to_hex(static_cast<std::uint64_t>(id)));
  }
  void word(std::string_view name, std::string_view value) {
    if (is_json_) return json_.string_field(name, value);
    append(name, value);
  }
  void flag(std::string_view name, bool value) {
    if (is_json_) return json_.bool_field(name, value);
    if (value) append({}, name);
  }
  void text(std::string_view name, std::string_view value) {
    if (is_json_) return json_.string_field(name, value);
    if (!value.empty()) append(name, quote(value));
  }
  void key(std::string_view name, std::string_view bytes) {
    if (is_json_) return json_.bytes_field(name, bytes);
    text(name, bytes);
  }
  void value(std::string_view bytes) {
    if (is_json_) return json_.bytes_field("value", bytes);
    counter("value_bytes", bytes.size());
  }
  // Writes the name of an enum value. A client may have sent a value that has no name, which is written as a number.
  template <class Enum>
  void choice(std::string_view name, Enum chosen, std::initializer_list<std::string_view> names) {
    const auto position = static_cast<std::size_t>(chosen);
    if (position >= names.size()) return number(name, static_cast<std::int64_t>(chosen));
    word(name, names.begin()[position]);
  }

  // Opens a nested object. `name` is empty if the object is an element of a list.
  void begin(std::string_view name) {
    if (!is_json_) return append(name, "{");
    if (!name.empty()) json_.key(name);
    json_.begin_object();
  }
  void end() {
    if (is_json_) {
      json_.end_object();
    } else {
      line_ += '}';
    }
  }
  template <class Item, class Write>
  void list(std::string_view name, const std::vector<Item>& items, Write write) {
    if (items.empty()) return;
    if (is_json_) json_.key(name).begin_array();
    if (!is_json_) append(name, "[");
    for (const Item& item : items) {
      begin({});
      write(item);
      end();
    }
    if (is_json_) json_.end_array();
    if (!is_json_) line_ += ']';
  }

 private:
  void append(std::string_view name, std::string_view value) {
    if (!line_.empty() && line_.back() != '{' && line_.back() != '[') line_ += ' ';
    if (!name.empty()) line_.append(name).append("=");
    line_ += value;
  }

  std::string& line_;
  api::JsonWriter json_;
  bool is_json_;
};

// A visitor that writes the fields of a log command or of a transaction's operation. Adding a new command type causes a
// compile error until it has an overload here.
struct CommandFields {
  EntryFields& out;

  void operator()(std::monostate /*empty*/) const {}

  void operator()(const kv::RangeRequest& range) const {
    out.begin("range");
    keys(range);
    out.number("limit", range.limit);
    out.number("revision", range.revision);
    if (range.sort_order != kv::SortOrder::none || range.sort_target != kv::SortTarget::key) {
      out.choice("sort_order", range.sort_order, {"NONE", "ASCEND", "DESCEND"});
      out.choice("sort_target", range.sort_target, {"KEY", "VERSION", "CREATE", "MOD", "VALUE"});
    }
    out.flag("serializable", range.serializable);
    out.flag("keys_only", range.keys_only);
    out.flag("count_only", range.count_only);
    out.number("min_mod_revision", range.min_mod_revision);
    out.number("max_mod_revision", range.max_mod_revision);
    out.number("min_create_revision", range.min_create_revision);
    out.number("max_create_revision", range.max_create_revision);
    out.end();
  }

  void operator()(const kv::PutRequest& put) const {
    out.begin("put");
    out.key("key", put.key);
    out.value(put.value);
    out.lease("lease", put.lease);
    out.flag("prev_kv", put.prev_kv);
    out.flag("ignore_value", put.ignore_value);
    out.flag("ignore_lease", put.ignore_lease);
    out.end();
  }

  void operator()(const kv::DeleteRangeRequest& deletion) const {
    out.begin("delete_range");
    keys(deletion);
    out.flag("prev_kv", deletion.prev_kv);
    out.end();
  }

  void operator()(const kv::Compare& compare) const {
    keys(compare);
    out.choice("target", compare.target, {"VERSION", "CREATE", "MOD", "VALUE", "LEASE"});
    out.choice("result", compare.result, {"EQUAL", "GREATER", "LESS", "NOT_EQUAL"});
    if (compare.target == kv::CompareTarget::value) return out.value(compare.value);
    out.word("number", std::to_string(compare.number));
  }

  // The recursion into nested transactions is safe, because decode_command has limited their depth.
  void operator()(const kv::RequestOp& operation) const { std::visit(*this, operation.op); }

  void operator()(const kv::TxnRequest& txn) const {
    out.begin("txn");
    out.list("compare", txn.compare, *this);
    out.list("success", txn.success, *this);
    out.list("failure", txn.failure, *this);
    out.end();
  }

  void operator()(const kv::CompactionRequest& compaction) const {
    out.begin("compaction");
    out.number("revision", compaction.revision);
    out.flag("physical", compaction.physical);
    out.end();
  }

  void operator()(const kv::RaiseLevel& raise) const {
    out.begin("raise_level");
    out.counter("level", raise.level);
    out.end();
  }

  void operator()(const kv::GrantLease& grant) const {
    out.begin("lease_grant");
    out.lease("id", grant.id);
    out.number("ttl", grant.ttl_seconds);
    out.end();
  }

  void operator()(const kv::RevokeLease& revoke) const {
    out.begin(revoke.mark == 0 ? "lease_revoke" : "lease_expire");
    out.lease("id", revoke.id);
    out.counter("mark", revoke.mark);
    out.end();
  }

  void operator()(const kv::MarkLeases& mark) const { leases("lease_mark", mark.ids); }
  void operator()(const kv::RenewLeases& renew) const { leases("lease_renew", renew.ids); }

  void operator()(const kv::CheckpointLeases& checkpoint) const {
    out.begin("lease_checkpoint");
    out.list("leases", checkpoint.leases, [this](const kv::Lease& lease) {
      out.lease("id", lease.id);
      out.number("remaining", lease.remaining_seconds);
      out.counter("mark", lease.mark);
    });
    out.end();
  }

  // password_hash and token_key are omitted, because log dumps get attached to bug reports.
  void operator()(const kv::ChangeAuth& change) const {
    out.begin("auth");
    out.choice("change", change.kind,
               {"none", "enable", "disable", "add_user", "delete_user", "change_password", "grant_role", "revoke_role",
                "add_role", "delete_role", "grant_permission", "revoke_permission", "enable_with_root"});
    out.text("user", change.user);
    out.text("role", change.role);
    if (change.kind == kv::ChangeAuth::Kind::grant_permission) {
      out.choice("access", change.permission.access, {"READ", "WRITE", "READWRITE"});
    }
    keys(change.permission);
    out.end();
  }

  void operator()(const kv::ClosePeers& peers) const {
    out.begin(peers.is_closed ? "peers_close" : "peers_open");
    out.end();
  }

  void operator()(const kv::ChangeQuota& change) const {
    out.begin(change.is_removal ? "quota_remove" : "quota_set");
    out.key("prefix", change.quota.prefix);
    if (change.quota.keys_max != kv::Quota::no_limit) out.word("keys", std::to_string(change.quota.keys_max));
    if (change.quota.bytes_max != kv::Quota::no_limit) out.word("bytes", std::to_string(change.quota.bytes_max));
    out.flag("warn_only", change.quota.is_warn_only);
    out.end();
  }

  void operator()(const kv::StandbyCommand& command) const {
    const auto step = kv::decode_step(command.step);
    if (step) return std::visit(*this, *step);
    out.begin("undecodable_standby_step");
    out.end();
  }

  void operator()(const kv::MirrorRevision& step) const {
    out.begin("standby_revision");
    out.number("revision", step.revision);
    out.list("changes", step.changes, [this](const kv::Change& change) {
      out.key("key", change.kv.key);
      out.flag("deleted", change.is_delete);
      out.lease("lease", change.kv.lease);
      out.value(change.kv.value);
    });
    out.end();
  }

  // This entry copies leases, users and roles from the cluster that a standby replicates. Print only how many records
  // it sets and removes, because they contain passwords.
  void operator()(const kv::MirrorTables& step) const {
    out.begin("standby_tables");
    out.choice("cause", step.cause, {"load", "poll", "client"});
    out.counter("set", step.set.size());
    out.counter("removed", step.removed.size());
    out.end();
  }

  void operator()(const kv::LoadRecords& step) const {
    out.begin("standby_load");
    out.number("after_revision", step.after.main);
    out.counter("records", step.records.size());
    out.end();
  }

  void operator()(const kv::ChangePhase& step) const {
    standby_step("standby_" + std::string(describe(step.phase)), step.revision, step.reason);
  }
  void operator()(const kv::MirrorCompaction& step) const { standby_step("standby_compaction", step.revision); }
  void operator()(const kv::BeginLoad& step) const { standby_step("standby_load_begin", step.revision, step.reason); }
  void operator()(const kv::EndLoad& step) const { standby_step("standby_load_end", step.revision); }
  void operator()(const kv::AllowForwarding& step) const {
    standby_step(step.is_allowed ? "standby_forward_on" : "standby_forward_off", 0);
  }

  void operator()(const kv::ChangeFence& fence) const {
    out.begin(fence.is_raised ? "fence_raise" : "fence_lift");
    out.word("id", base::to_hex(fence.id));
    out.end();
  }

  void standby_step(std::string_view name, kv::Revision revision, std::string_view reason = {}) const {
    out.begin(name);
    out.number("revision", revision);
    out.text("reason", reason);
    out.end();
  }

  template <class Request>
  void keys(const Request& request) const {
    out.key("key", request.key);
    out.key("range_end", request.range_end);
  }

  void leases(std::string_view name, const std::vector<kv::LeaseId>& ids) const {
    out.begin(name);
    out.list("leases", ids, [this](kv::LeaseId id) { out.lease("id", id); });
    out.end();
  }
};

void write_undecodable(EntryFields& out, std::string_view payload, const boost::system::error_code& error) {
  out.begin("undecodable");
  out.counter("payload_bytes", payload.size());
  out.text("reason", error.message());
  out.end();
}

void write_command(EntryFields& out, std::string_view payload) {
  const kv::Actor actor = kv::take_actor(payload);
  out.text("user", actor.user);
  out.flag("administrator", actor.is_member);
  const auto command = kv::decode_command(payload);
  if (!command) return write_undecodable(out, payload, command.error());
  std::visit(CommandFields{out}, *command);
}

void write_configuration(EntryFields& out, std::string_view payload) {
  const auto configuration = core::decode_configuration(payload);
  if (!configuration) return write_undecodable(out, payload, configuration.error());
  const auto write_member = [&](const core::Member& member) {
    out.word("id", base::to_hex(member.id));
    out.text("name", member.name);
  };
  out.begin("configuration");
  out.list("voters", configuration->voters, write_member);
  out.list("outgoing", configuration->outgoing, write_member);
  out.list("learners", configuration->learners, write_member);
  out.list("next_learners", configuration->next_learners, write_member);
  out.text("reason", configuration->reason);
  out.end();
}

}  // namespace

std::string entry_line(const core::Entry& entry, EntryForm form) {
  std::string line;
  EntryFields out(line, form);
  if (form == EntryForm::json) out.begin({});
  out.counter("index", entry.index.value);
  out.counter("term", entry.term.value);
  if (!entry.request.node.is_zero()) out.word("member", base::to_hex(entry.request.node));
  if (core::is_command(entry.type)) {
    write_command(out, entry.payload.view());
  } else if (entry.type == core::EntryType::configuration) {
    write_configuration(out, entry.payload.view());
  } else {
    out.begin("noop");
    out.end();
  }
  if (form == EntryForm::json) out.end();
  line += '\n';
  return line;
}

}  // namespace whitewater::cli
