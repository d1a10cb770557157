#include "status/member_table.hpp"

#include <boost/json/array.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <charconv>

#include "api/json/writer.hpp"
#include "base/ids.hpp"
#include "base/json_fields.hpp"

namespace whitewater::status {
namespace {

constexpr std::size_t removals_max = 64;  // as many as a configuration has members

// The fields in their order. `io` writes or reads each of them by its kind.
template <class Io, class Row>
void each_field(Io& io, Row& row) {
  io.text("name", row.name);
  io.id("id", row.id);
  io.text("role", row.role);
  io.number("term", row.term);
  io.number("commit_index", row.commit_index);
  io.number("applied_index", row.applied_index);
  io.text("address", row.address);
  io.text("log_strategy", row.log_strategy);
  io.text("reactor", row.reactor);
  io.text("zone", row.zone);
  io.text("node_name", row.node_name);
  io.text("preferred_leader_zone", row.preferred_leader_zone);
  io.id_or_empty("leader", row.leader);
  io.flag("healthy", row.healthy);
  io.text("reason", row.reason);
  io.number("unix_ms", row.unix_ms);
  io.flag("votes", row.votes);
  io.number("without_vote_since", row.without_vote_since);
  io.number("removed_at", row.removed_at);
  io.number_or_empty("first_ordinal", row.first_ordinal);
  io.removals("removals", row.removals);
  io.text("peer_tls", row.peer_tls);
  io.text("version", row.version);
  io.nested("stats", row.stats);
}

template <class Io, class Removal>
void each_removal_field(Io& io, Removal& removal) {
  io.id("id", removal.id);
  io.number("unix_seconds", removal.unix_seconds);
}

struct Writer {
  api::JsonWriter& json;

  void text(std::string_view key, const std::string& value) { json.key(key).string(value); }
  void id(std::string_view key, std::uint64_t value) { json.key(key).string(base::to_hex(value)); }
  void id_or_empty(std::string_view key, std::uint64_t value) {
    json.key(key).string(value == 0 ? std::string() : base::to_hex(value));
  }
  template <class Number>
  void number(std::string_view key, Number value) {
    json.key(key).number(static_cast<std::uint64_t>(value));
  }
  void number_or_empty(std::string_view key, std::optional<std::uint32_t> value) {
    json.key(key).string(value ? std::to_string(*value) : std::string());
  }
  void nested(std::string_view key, const std::string& value) {
    if (!value.empty()) json.key(key).raw(value);
  }
  void flag(std::string_view key, bool value) { json.key(key).boolean(value); }
  void removals(std::string_view key, const std::vector<FutureRemoval>& removals) {
    json.key(key).begin_array();
    for (const FutureRemoval& removal : removals) {
      json.begin_object();
      each_removal_field(*this, removal);
      json.end_object();
    }
    json.end_array();
  }
};

template <class Number>
Number number_in(const std::string& text, int base) {
  Number number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number, base);
  return number;
}

struct Reader {
  const boost::json::object& object;

  void text(std::string_view key, std::string& value) { value = base::text_of(object, key); }
  void id(std::string_view key, std::uint64_t& value) {
    value = number_in<std::uint64_t>(base::text_of(object, key), 16);
  }
  void id_or_empty(std::string_view key, std::uint64_t& value) { id(key, value); }
  template <class Number>
  void number(std::string_view key, Number& value) {
    value = static_cast<Number>(base::number_of(object, key));
  }
  void number_or_empty(std::string_view key, std::optional<std::uint32_t>& value) {
    if (const std::string text = base::text_of(object, key); !text.empty()) value = number_in<std::uint32_t>(text, 10);
  }
  void nested(std::string_view key, std::string& value) {
    const boost::json::value* found = object.if_contains(key);
    if (found != nullptr && found->is_object()) value = boost::json::serialize(*found);
  }
  void flag(std::string_view key, bool& value) { value = base::flag_of(object, key); }
  void removals(std::string_view key, std::vector<FutureRemoval>& removals) {
    const boost::json::value* list = object.if_contains(key);
    if (list == nullptr || !list->is_array()) return;
    for (const boost::json::value& item : list->get_array()) {
      if (!item.is_object() || removals.size() == removals_max) continue;
      Reader reader{item.get_object()};
      each_removal_field(reader, removals.emplace_back());
    }
  }
};

}  // namespace

std::string encode_member_table(std::span<const MemberRow> rows) {
  std::string out;
  api::JsonWriter json(out);
  Writer writer{json};
  json.begin_array();
  for (const MemberRow& row : rows) {
    json.begin_object();
    each_field(writer, row);
    json.end_object();
  }
  json.end_array();
  out += '\n';
  return out;
}

std::optional<std::vector<MemberRow>> parse_member_table(std::string_view body) {
  boost::system::error_code error;
  const boost::json::value parsed = boost::json::parse(body, error);
  if (error || !parsed.is_array()) return std::nullopt;
  std::vector<MemberRow> rows;
  for (const boost::json::value& item : parsed.get_array()) {
    if (!item.is_object()) return std::nullopt;
    Reader reader{item.get_object()};
    each_field(reader, rows.emplace_back());
  }
  return rows;
}

}  // namespace whitewater::status
