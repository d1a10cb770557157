#include "discovery/peers_file.hpp"

#include <algorithm>
#include <array>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <optional>
#include <set>

#include "base/json_text.hpp"
#include "base/number.hpp"
#include "base/text.hpp"
#include "core/types.hpp"

namespace whitewater::discovery {

namespace json = boost::json;
using base::Result;

namespace {

// These words end nslookup's error messages and are rejected as host names. A script that takes the last field of each
// output line as a host picks them up from lines such as "** server can't find _raft._tcp.…: NXDOMAIN" or "*** Can't
// find _raft._tcp.…: No answer".
constexpr std::array<std::string_view, 15> resolver_words{"NXDOMAIN", "SERVFAIL", "REFUSED",   "FORMERR", "NOTIMP",
                                                          "YXDOMAIN", "YXRRSET",  "NXRRSET",   "NOTAUTH", "NOTZONE",
                                                          "BADVERS",  "NOERROR",  "NOTAUTHED", "answer",  "error"};

std::string shown(std::string_view entry) {
  constexpr std::size_t shown_bytes_max = 80;
  std::string text = "\"";
  for (const char c : entry.substr(0, shown_bytes_max)) {
    const auto byte = static_cast<unsigned char>(c);
    text += byte >= 0x20 && byte < 0x7f ? c : '?';
  }
  return text + (entry.size() > shown_bytes_max ? "...\"" : "\"");
}

// Returns the JSON `text` with its leading, repeated and trailing commas replaced by spaces. Shell loops often leave
// such commas behind. Replacing them, instead of deleting them, keeps the column numbers in later error messages
// correct. The function makes one pass and leaves commas inside strings alone.
std::string without_empty_elements(std::string_view text) {
  std::string repaired;
  repaired.reserve(text.size());
  bool is_in_text = false;
  bool is_escaped = false;
  std::size_t comma = std::string::npos;  // The position of the last comma, if no element has followed it yet.
  bool wants_element = true;
  for (const char c : text) {
    if (is_in_text) {
      repaired += c;
      is_in_text = is_escaped || c != '"';
      is_escaped = !is_escaped && c == '\\';
      continue;
    }
    if (c == ' ' || c == '\t' || c == '\r' || c == '\n') {
      repaired += c;
      continue;
    }
    if (c == ',') {
      if (!wants_element) comma = repaired.size();
      repaired += wants_element ? ' ' : c;  // Blank out a comma that follows another comma or begins a list.
      wants_element = true;
      continue;
    }
    if ((c == ']' || c == '}') && comma != std::string::npos) repaired[comma] = ' ';
    comma = std::string::npos;
    wants_element = c == '[' || c == '{' || c == ':';
    is_in_text = c == '"';
    repaired += c;
  }
  return repaired;
}

// Parses "host:port". It also accepts an IPv6 address and port without brackets, such as "fd00::5:8090", which some
// scripts write. The last group is taken as the port if it equals `default_port`, because a real IPv6 address is
// unlikely to end in that number. It is also taken as the port if the whole text is not a valid address, as with nine
// groups.
Result<base::HostPort> parse_place(std::string_view text, std::uint16_t default_port) {
  const auto colon = text.rfind(':');
  if (colon != std::string_view::npos && !text.starts_with('[')) {
    const auto host = text.substr(0, colon);
    const auto port = text.substr(colon + 1);
    const bool is_meant = port == std::to_string(default_port) || !base::is_ip_literal(text);
    if (host.find(':') != std::string_view::npos && base::is_ip_literal(host) && is_meant) {
      return base::parse_host_port("[" + std::string(host) + "]:" + std::string(port));
    }
  }
  return base::parse_host_port(text, default_port);
}

// Returns the number in `value`, or nullopt if it holds none. A number in quotes is accepted too, because some tools
// write it that way.
std::optional<std::uint32_t> number_of(const json::value& value) {
  if (value.is_string()) return base::parse_number<std::uint32_t>(base::trimmed(value.get_string()));
  boost::system::error_code code;
  const auto number = value.to_number<std::uint32_t>(code);
  return code ? std::nullopt : std::optional(number);
}

struct PeersReader {
  std::uint16_t default_port;
  PeersFile file;
  std::set<base::HostPort> addresses;
  std::size_t bad_count = 0;
  std::string examples;  // The first few invalid entries, for the error message.

  void complain(std::string_view entry, const std::string& why) {
    if (++bad_count <= bad_entries_max) file.bad.push_back(shown(entry) + " " + why);
    constexpr std::size_t examples_max = 3;
    if (bad_count <= examples_max) examples += (examples.empty() ? "" : ", ") + shown(entry);
  }

  void read_entry(const json::value& value) {
    if (!value.is_string()) return complain(json::serialize(value), "is no text \"host:port\"");
    const std::string_view text = base::trimmed(value.get_string());
    std::string_view name;
    std::string_view place = text;
    if (const auto equals = text.find('='); equals != std::string_view::npos) {
      name = text.substr(0, equals);
      place = text.substr(equals + 1);
      if (!base::is_member_name_valid(name)) return complain(text, "is not host:port or name=host:port");
    }
    if (place.empty() || place.starts_with(':')) {
      return complain(text, "has no host: the pod had no address yet when the file was written");
    }
    auto address = parse_place(place, default_port);
    if (!address) return complain(text, "is not host:port or name=host:port");
    const auto is_word = std::find(resolver_words.begin(), resolver_words.end(), address->host) != resolver_words.end();
    if (is_word) {
      return complain(text,
                      "is the end of an error message of nslookup, not a host: the service had no record yet when the "
                      "file was written");
    }
    if (file.peers.size() == candidates_max) return complain(text, "is above the limit of 256 entries");
    if (!addresses.insert(*address).second) return;
    auto label = name.empty() ? pod_name_of(address->host) : std::string(name);
    if (base::is_ip_literal(label)) label = describe(*address);
    file.peers.push_back(make_candidate(std::move(label), std::move(*address)));
  }

  void read_object(const json::object& document) {
    // If "expect" or "cluster" is invalid, the whole file is rejected, because both fields keep members from
    // bootstrapping the wrong cluster.
    if (const auto* expect = document.if_contains("expect")) {
      const auto number = number_of(*expect);
      if (!number || *number > core::configuration_members_max) {
        file.problem = "its \"expect\", " + json::serialize(*expect) + ", is not a number from 0 to " +
                       std::to_string(core::configuration_members_max);
        return;
      }
      file.expect = *number;
    }
    if (const auto* token = document.if_contains("cluster")) {
      file.token = token->is_string() ? std::string(token->get_string()) : json::serialize(*token);
      if (token->is_structured() || token->is_null() || file.token.size() > token_bytes_max) {
        file.token.clear();
        file.problem = "its \"cluster\" is not a text of at most " + std::to_string(token_bytes_max) + " bytes";
        return;
      }
    }
    const auto* peers = document.if_contains("peers");
    if (peers == nullptr || !peers->is_array()) {
      file.problem = "it holds no list \"peers\"";
      return;
    }
    for (const auto& entry : peers->get_array()) read_entry(entry);
    if (file.peers.empty()) {
      file.problem =
          peers->get_array().empty() ? "its list of peers is empty" : "none of its entries is a peer: " + examples;
    }
  }
};

}  // namespace

PeersFile parse_peers_file(std::string_view file, std::uint16_t default_port) {
  PeersReader reader{default_port, {}, {}, 0, {}};
  if (file.size() > peers_file_bytes_max) {
    reader.file.problem = "it is larger than 1 MiB";
    return std::move(reader.file);
  }
  const std::string text = base::to_utf8(file);
  if (base::trimmed(text).empty()) {
    reader.file.problem = "it is empty";
    return std::move(reader.file);
  }
  constexpr std::size_t depth_max = 8;
  const auto [document, problem] = base::parse_json(without_empty_elements(text), depth_max);
  if (!problem.empty()) {
    reader.file.problem = "it is not JSON: " + problem;
  } else if (!document.is_object()) {
    reader.file.problem = "it holds no list \"peers\"";
  } else {
    reader.read_object(document.get_object());
  }
  if (reader.bad_count > bad_entries_max) {
    reader.file.bad.push_back("and " + std::to_string(reader.bad_count - bad_entries_max) + " more entries");
  }
  return std::move(reader.file);
}

std::string format_peers_file(const std::vector<Candidate>& peers, std::uint32_t expect) {
  json::array list;
  for (const auto& peer : peers) {
    const auto place = describe(peer.address);
    const bool is_named = base::is_ip_literal(peer.address.host) ? peer.name != place && peer.name != peer.address.host
                                                                 : peer.name != pod_name_of(peer.address.host);
    list.emplace_back(is_named ? peer.name + "=" + place : place);
  }
  json::object document{{"peers", std::move(list)}};
  if (expect != 0) document["expect"] = expect;
  return json::serialize(document) + "\n";
}

}  // namespace whitewater::discovery
