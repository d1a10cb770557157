// What an operator sees of a standby and asks of it, and its JSON. GET /whitewater/standby gives a StandbyReport. POST takes a
// StandbyOrder, and gives a StandbyReport or a ComparedPage. Pure, any thread.
#pragma once

#include <boost/system/result.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/errors.hpp"

namespace whitewater::status {

inline constexpr std::string_view standby_path = "/whitewater/standby";

struct StandbyOrder {
  enum class Action : std::uint8_t {
    status,
    forward,
    stop_forwarding,
    verify,  // one page
    check,   // begins it, or tells how far it is
    promote,
    check_force,
    force,
  };
  Action action = Action::status;
  std::uint64_t ticket = 0;      // not zero; the same for a check and its promotion
  bool accepts_clients = false;  // that the check has found at the source
  std::uint64_t revision = 0;    // of a comparison; zero for its first page
  std::string key{};             // at which that page begins
};

// What only the leader knows.
struct StandbyLeader {
  std::string problem{};  // why it does not follow
  std::string source_version{};
  std::string step{};  // of the work on a snapshot; empty: there is none
  std::uint64_t done_bytes = 0;
  std::uint64_t total_bytes = 0;  // zero: not known
  // The rest answers an order, and may name keys.
  std::string refusal{};
  bool has_checked = false;
  std::vector<std::string> obstacles{};
  std::vector<std::string> other_clients{};
  std::string may_be_missing{};
};

// Up to `promoted` it is kv::StandbyPhase.
enum class StandbyPhase : std::uint8_t {
  none,
  following,
  holding,
  fenced,
  undoing,
  diverged,
  forced,
  promoted,
  starting,  // before the first load
  loading,
  refused,  // the cluster has a source in its options, but data of its own
  unknown,  // of a later version
};

struct StandbyReport {
  StandbyPhase phase = StandbyPhase::none;
  std::string endpoints{};  // of this member's options
  std::string source_cluster{};
  bool forwards = false;
  std::uint64_t revision = 0;
  std::uint64_t source_revision = 0;
  std::optional<std::uint64_t> lag_ms{};
  std::uint64_t silence_ms = 0;  // since the source last answered this member
  std::string link_problem{};    // why it does not
  std::uint64_t restarts = 0;
  std::string restart_reason{};
  std::uint64_t attempts = 0;
  std::uint64_t promoted_revision = 0;
  std::string reason{};  // kv::StandbyState::reason
  bool was_forced = false;
  bool is_fenced = false;  // this cluster itself, by a standby of its own
  std::optional<StandbyLeader> leader{};

  // True while the source takes the writes.
  [[nodiscard]] bool is_standby() const;
  // What keeps it from being a good copy; empty: nothing.
  [[nodiscard]] std::string problem() const;
};

struct ComparedPage {
  static constexpr std::size_t differences_max = 20;

  std::uint64_t revision = 0;
  std::uint64_t keys = 0;       // of the standby
  std::uint64_t keys_left = 0;  // with these
  std::uint64_t difference_count = 0;
  std::vector<std::string> differences{};  // the first ones, as sentences
  std::string next_key{};                  // empty: that was the last page
};

[[nodiscard]] std::string encode_order(const StandbyOrder& order);
[[nodiscard]] boost::system::result<StandbyOrder, api::Status> parse_order(std::string_view json);
[[nodiscard]] std::string_view describe(StandbyOrder::Action action);

// Each parser returns nothing unless the text is a JSON object.
[[nodiscard]] std::string encode_leader(const StandbyLeader& leader);
[[nodiscard]] std::optional<StandbyLeader> parse_leader(std::string_view json);
[[nodiscard]] std::string encode_standby(const StandbyReport& report);
[[nodiscard]] std::optional<StandbyReport> parse_standby(std::string_view json);
[[nodiscard]] std::string encode_page(const ComparedPage& page);
[[nodiscard]] std::optional<ComparedPage> parse_page(std::string_view json);

// "following; 12 ms behind, and writes are forwarded"
[[nodiscard]] std::string summary_of(const StandbyReport& report);

}  // namespace whitewater::status
