#include "status/standby.hpp"

#include <algorithm>
#include <array>
#include <boost/json/parse.hpp>

#include "api/json/base64.hpp"
#include "api/json/writer.hpp"
#include "base/json_fields.hpp"

namespace whitewater::status {
namespace {

// By the enumerators' numbers.
constexpr std::array<std::string_view, 8> action_names{"status", "forward", "stop_forwarding", "verify",
                                                       "check",  "promote", "check_force",     "force"};
// A shorter silence is an election at the source.
constexpr std::uint64_t silence_ms_max = 3000;

template <class Io, class Leader>
void each_leader_field(Io& io, Leader& leader) {
  io("problem", leader.problem);
  io("source_version", leader.source_version);
  io("step", leader.step);
  io("done_bytes", leader.done_bytes);
  io("total_bytes", leader.total_bytes);
  io("refusal", leader.refusal);
  io("has_checked", leader.has_checked);
  io("obstacles", leader.obstacles);
  io("other_clients", leader.other_clients);
  io("may_be_missing", leader.may_be_missing);
}

template <class Io, class Report>
void each_standby_field(Io& io, Report& report) {
  io("phase", report.phase);
  io("endpoints", report.endpoints);
  io("source_cluster", report.source_cluster);
  io("forwards", report.forwards);
  io("revision", report.revision);
  io("source_revision", report.source_revision);
  io("lag_ms", report.lag_ms);
  io("silence_ms", report.silence_ms);
  io("link_problem", report.link_problem);
  io("restarts", report.restarts);
  io("restart_reason", report.restart_reason);
  io("attempts", report.attempts);
  io("promoted_revision", report.promoted_revision);
  io("reason", report.reason);
  io("was_forced", report.was_forced);
  io("is_fenced", report.is_fenced);
  io("leader", report.leader);
}

template <class Io, class Page>
void each_page_field(Io& io, Page& page) {
  io("revision", page.revision);
  io("keys", page.keys);
  io("keys_left", page.keys_left);
  io("difference_count", page.difference_count);
  io("differences", page.differences);
  io.bytes("next_key", page.next_key);
}

template <class Io, class Order>
void each_order_field(Io& io, Order& order) {
  io("ticket", order.ticket);
  io("accepts_clients", order.accepts_clients);
  io("revision", order.revision);
  io.bytes("key", order.key);
}

class StandbyWriter {
 public:
  StandbyWriter() { json_.begin_object(); }
  [[nodiscard]] std::string take() {
    json_.end_object();
    return std::move(out_);
  }

  void operator()(std::string_view name, const std::string& text) { json_.string_field(name, text); }
  void operator()(std::string_view name, bool flag) { json_.key(name).boolean(flag); }
  void operator()(std::string_view name, std::uint64_t number) { json_.key(name).number(number); }
  void operator()(std::string_view name, const std::optional<std::uint64_t>& number) {
    if (number) (*this)(name, *number);
  }
  void operator()(std::string_view name, const std::optional<StandbyLeader>& leader) {
    if (leader) json_.key(name).raw(encode_leader(*leader));
  }
  void operator()(std::string_view name, const std::vector<std::string>& texts) {
    json_.key(name).begin_array();
    for (const std::string& text : texts) json_.string(text);
    json_.end_array();
  }
  void bytes(std::string_view name, const std::string& value) { json_.bytes_field(name, value); }

 private:
  std::string out_;
  api::JsonWriter json_{out_};
};

struct StandbyReader {
  const boost::json::object& object;

  void operator()(std::string_view name, std::string& text) const { text = base::text_of(object, name); }
  void operator()(std::string_view name, bool& flag) const { flag = base::flag_of(object, name); }
  void operator()(std::string_view name, std::uint64_t& number) const { number = base::number_of(object, name); }
  void operator()(std::string_view name, std::optional<std::uint64_t>& number) const {
    if (object.contains(name)) number = base::number_of(object, name);
  }
  void operator()(std::string_view name, std::optional<StandbyLeader>& leader) const {
    const auto* value = object.if_contains(name);
    if (value == nullptr || !value->is_object()) return;
    const StandbyReader inner{value->get_object()};
    each_leader_field(inner, leader.emplace());
  }
  void operator()(std::string_view name, std::vector<std::string>& texts) const {
    const auto* value = object.if_contains(name);
    if (value == nullptr || !value->is_array()) return;
    for (const boost::json::value& text : value->get_array()) {
      if (text.is_string()) texts.emplace_back(text.get_string());
    }
  }
  void bytes(std::string_view name, std::string& value) const {
    if (!api::decode_base64(base::text_of(object, name), value)) value.clear();
  }
};

template <class T, class Read>
std::optional<T> parse_standby_object(std::string_view json, Read read) {
  boost::system::error_code error;
  const boost::json::value value = boost::json::parse(json, error);
  if (!value.is_object()) return std::nullopt;
  T parsed;
  const StandbyReader reader{value.get_object()};
  read(reader, parsed);
  return parsed;
}

std::string loading_text(const StandbyReport& report) {
  if (!report.leader || report.leader->step.empty()) return {};
  const StandbyLeader& leader = *report.leader;
  if (leader.total_bytes == 0) return "; " + leader.step;
  return "; " + leader.step + ": " +
         std::to_string(std::min<std::uint64_t>(leader.done_bytes * 100 / leader.total_bytes, 100)) + " %";
}

}  // namespace

bool StandbyReport::is_standby() const {
  return phase != "none" && phase != "refused" && phase != "forced" && phase != "promoted";
}

std::string StandbyReport::problem() const {
  if (phase == "diverged") return reason;
  if (phase == "refused") {
    return "this cluster already holds data, so it follows no source and serves its own. Remove source_endpoints, or "
           "let a new cluster be the standby";
  }
  if (!is_standby()) return {};
  if (leader && !leader->problem.empty()) return leader->problem;
  return silence_ms > silence_ms_max || !lag_ms ? link_problem : std::string();
}

std::string summary_of(const StandbyReport& report) {
  const std::string& phase = report.phase;
  if (phase == "none") return report.is_fenced ? "a standby has fenced this cluster" : "this cluster is no standby";
  if (phase == "starting" || phase == "loading") return phase + loading_text(report) + "; no client is served yet";
  if (phase == "forced") return "promoted by force; the source is not fenced yet";
  if (phase == "promoted") return "promoted after revision " + std::to_string(report.promoted_revision);
  if (phase == "holding" || phase == "fenced") return "being promoted; writes wait";
  if (phase == "undoing") return "a promotion is being undone; writes wait until the source's fence is lifted";
  if (phase != "following") return phase;
  const bool is_measured = report.lag_ms && report.silence_ms <= silence_ms_max;
  return "following" + (is_measured ? ", " + std::to_string(*report.lag_ms) + " ms behind" : ", by an unknown lag") +
         loading_text(report) + (report.forwards ? "; writes are forwarded" : "; writes are refused");
}

std::string_view describe(StandbyOrder::Action action) { return action_names.at(static_cast<std::size_t>(action)); }

std::string encode_order(const StandbyOrder& order) {
  StandbyWriter writer;
  writer("action", std::string(describe(order.action)));
  each_order_field(writer, order);
  return writer.take();
}

boost::system::result<StandbyOrder, api::Status> parse_order(std::string_view json) {
  using Action = StandbyOrder::Action;
  std::string action;
  auto order = parse_standby_object<StandbyOrder>(json, [&](const StandbyReader& reader, StandbyOrder& parsed) {
    reader("action", action);
    each_order_field(reader, parsed);
  });
  const auto* const name = std::ranges::find(action_names, action);
  if (order && name != action_names.end()) {
    order->action = static_cast<Action>(name - action_names.begin());
    const bool needs_ticket = order->action == Action::check || order->action == Action::promote;
    if ((!needs_ticket || order->ticket != 0) && order->revision <= INT64_MAX) return std::move(*order);
  }
  return api::Status{api::GrpcCode::invalid_argument,
                     "this is no order of `whitewater standby` that this version knows"};
}

std::string encode_leader(const StandbyLeader& leader) {
  StandbyWriter writer;
  each_leader_field(writer, leader);
  return writer.take();
}

std::optional<StandbyLeader> parse_leader(std::string_view json) {
  return parse_standby_object<StandbyLeader>(json, each_leader_field<const StandbyReader, StandbyLeader>);
}

std::string encode_standby(const StandbyReport& report) {
  StandbyWriter writer;
  writer("summary", summary_of(report));
  writer("problem", report.problem());
  each_standby_field(writer, report);
  return writer.take();
}

std::optional<StandbyReport> parse_standby(std::string_view json) {
  return parse_standby_object<StandbyReport>(json, each_standby_field<const StandbyReader, StandbyReport>);
}

std::string encode_page(const ComparedPage& page) {
  StandbyWriter writer;
  each_page_field(writer, page);
  return writer.take();
}

std::optional<ComparedPage> parse_page(std::string_view json) {
  return parse_standby_object<ComparedPage>(json, each_page_field<const StandbyReader, ComparedPage>);
}

}  // namespace whitewater::status
