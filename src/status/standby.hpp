// What an operator sees of a standby and asks of it, and its JSON. GET /whitewater/standby gives a StandbyReport. POST takes a
// StandbyOrder, and gives a StandbyReport or a ComparedPage. Pure, any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/errors.hpp"
#include "base/result.hpp"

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
  std::uint64_t ticket = 0;        // not zero; the same for a check and its promotion
  bool accepts_clients = false;    // that the check has found at the source
  std::uint64_t revision = 0;      // of a comparison; zero for its first page
  std::string key{};               // at which that page begins
  bool accepts_limits = false;     // that are lower than the source's
  bool only_compares = false;      // a check that looks for no client
  bool names_keys = false;         // in a status
  bool recalls = false;            // a status for a member, with StandbyLeader::writers and source_urls
  bool is_source_stopped = false;  // the operator says so, for a forced promotion where no member can ask the source
};

// A key or a directory that is written at the source itself. Members keep these for their next leader.
struct SourceWriter {
  std::string key{};
  std::uint64_t ago_ms = 0;
  std::uint64_t period_ms = 0;
  std::uint64_t period_before_ms = 0;
};
struct SourceWriters {
  std::uint64_t watched_ms = 0;
  std::optional<SourceWriter> last{};
  std::vector<SourceWriter> recent{};
};

// What only the leader knows.
struct StandbyLeader {
  std::string problem{};  // why it does not follow
  std::string source_version{};
  std::string step{};  // of the work on a snapshot; empty: there is none
  std::uint64_t done_bytes = 0;
  std::uint64_t total_bytes = 0;  // zero: not known
  bool has_source_alarm = false;  // CORRUPT, and not this standby's fence
  std::string guard{};            // after a promotion: what is known of the source
  bool is_source_gone = false;    // then also this
  // These two name keys only for an order.
  std::vector<std::string> other_clients{};
  std::vector<std::string> caveats{};  // what cannot be known yet, or should be looked at
  // The rest answers an order.
  std::string refusal{};
  bool is_pending = false;  // that refusal will pass
  bool has_checked = false;
  std::uint64_t wait_ms = 0;  // until a check that waits for the source's clients to stay away can end
  std::vector<std::string> obstacles{};
  std::string may_be_missing{};
  std::optional<SourceWriters> writers{};
  std::vector<std::string> source_urls{};  // that its members advertise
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
  bool is_fenced = false;           // this cluster itself, by a standby of its own
  bool lacks_users = false;         // the source has auth enabled, and this store has not
  bool is_restored = false;         // in the phase `refused`: its data may be an old copy of the source's
  bool lacks_certificates = false;  // the source asks for them, and this member's listeners do not
  bool is_open = false;             // nor does anything else, by allow_open_standby
  std::optional<StandbyLeader> leader{};

  // True while the source takes the writes.
  [[nodiscard]] bool is_standby() const;
  [[nodiscard]] bool is_promoted() const { return phase == StandbyPhase::forced || phase == StandbyPhase::promoted; }
  // What keeps it from being a good copy, or after a promotion the only one; empty: nothing.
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
  // The command adds these of its check.
  std::vector<std::string> obstacles{};
  std::vector<std::string> caveats{};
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

[[nodiscard]] std::string staleness_of(const StandbyReport& report);
// Of lacks_certificates, with the next step; else empty.
[[nodiscard]] std::string openness_of(const StandbyReport& report);
// "following; 12 ms behind, and writes are forwarded"
[[nodiscard]] std::string summary_of(const StandbyReport& report);

}  // namespace whitewater::status
