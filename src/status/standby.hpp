// The status of a standby cluster, the commands that an operator can send to it, and their JSON encoding. GET
// /whitewater/standby returns a StandbyReport. A POST takes a command (StandbyOrder), and returns a StandbyReport or a
// ComparedPage. The functions do no I/O and may run on any thread.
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
    verify,  // Compares one page of keys with the source cluster.
    // Starts checking whether this standby cluster can safely take over from the cluster that it replicates, or returns
    // the progress of that check.
    check,
    promote,
    check_force,
    force,
  };
  Action action = Action::status;
  // An id that links a `promote` request, which makes a standby cluster take over, to the `check` request that found
  // the takeover safe. Both must carry the same non-zero value.
  std::uint64_t ticket = 0;
  // True if this standby may take over even though some clients still use its source cluster directly.
  bool accepts_clients = false;
  // The revision at which `verify` compares the keys. It is 0 in the request for the first page.
  std::uint64_t revision = 0;
  // The first key of the requested page, for the action `verify`. That action compares the standby's keys with those of
  // its source cluster, one page at a time.
  std::string key{};
  // True if this standby cluster may take over even though its configured limits are lower than those of the cluster
  // that it replicates.
  bool accepts_limits = false;
  // True if the action `check` should not look for clients that still use the standby's source cluster. It then checks
  // only that the standby's limits are high enough, and that the source's members hold the same data.
  bool only_compares = false;
  // For the action `status`: true if the response should include examples of the keys that clients still access
  // directly at the standby's source cluster.
  bool names_keys = false;
  // A follower sets this in a `status` request to get StandbyLeader::writers and StandbyLeader::source_urls from the
  // standby's leader. Both exist only in memory, so each follower keeps a copy in case it becomes the next leader.
  bool recalls = false;
  // True if the operator asserts that the source cluster is stopped. A forced promotion needs this if no member can
  // query the source.
  bool is_source_stopped = false;
};

// A key or key prefix that clients write directly at the source cluster, bypassing the standby. All members of the
// standby remember these, so that a new leader knows them too.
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

// The part of a standby's status that only its leader knows.
struct StandbyLeader {
  std::string problem{};  // Why the standby is not following its source cluster, or empty if there is no problem.
  std::string source_version{};
  // The current step of loading a snapshot from the source cluster, or empty if no snapshot is being loaded.
  std::string step{};
  std::uint64_t done_bytes = 0;
  // The total number of bytes that the current step has to process, or 0 if it is unknown.
  std::uint64_t total_bytes = 0;
  // True if the standby's source cluster has a CORRUPT alarm. The alarm that the standby itself raises there, to block
  // writes when it takes over, does not count.
  bool has_source_alarm = false;
  // A message for the operator about the former source cluster of a promoted standby. It says whether the source still
  // runs, and whether its writes are blocked.
  std::string guard{};
  // True if this standby has been promoted and its former source cluster is considered to be shut down.
  bool is_source_gone = false;
  // Descriptions of the clients that bypass this standby and use its source cluster directly. These texts and `caveats`
  // mention the clients' keys only in the response to an operator's command (StandbyOrder).
  std::vector<std::string> other_clients{};
  // Warnings that the list `other_clients` may be incomplete, for example because the metrics of the standby's source
  // cluster cannot be read.
  std::vector<std::string> caveats{};
  // The fields from here on are set only in the response to a command (StandbyOrder). `refusal` says why the command
  // was refused, and is empty if it was accepted.
  std::string refusal{};
  bool is_pending = false;  // True if `refusal` is temporary, so that the command can be retried.
  bool has_checked = false;
  // Before a standby takes over, it waits until no client has used its source cluster directly for a while. This is the
  // remaining time of that wait.
  std::uint64_t wait_ms = 0;
  std::vector<std::string> obstacles{};
  std::string may_be_missing{};
  std::optional<SourceWriters> writers{};
  std::vector<std::string> source_urls{};  // The URLs that the members of the standby's source cluster advertise.
};

// The phase of a standby as it is shown to operators. The values up to `promoted` are the same as in kv::StandbyPhase.
enum class StandbyPhase : std::uint8_t {
  none,
  following,
  holding,
  fenced,
  undoing,
  diverged,
  forced,
  promoted,
  starting,  // The standby has not begun its first load from the source cluster.
  loading,
  // The option source_endpoints is set, but this cluster already has data of its own. It therefore refuses to become a
  // standby.
  refused,
  unknown,  // A later version has reported a phase that this version does not know.
};

struct StandbyReport {
  StandbyPhase phase = StandbyPhase::none;
  std::string endpoints{};  // The endpoints of the source cluster, as set in this member's options.
  std::string source_cluster{};
  bool forwards = false;
  std::uint64_t revision = 0;
  std::uint64_t source_revision = 0;
  std::optional<std::uint64_t> lag_ms{};
  // The time since this standby member last got a response from the cluster that the standby replicates.
  std::uint64_t silence_ms = 0;
  // Why this standby member gets no response from the cluster that the standby replicates, or empty if it does get
  // responses.
  std::string link_problem{};
  std::uint64_t restarts = 0;
  std::string restart_reason{};
  std::uint64_t attempts = 0;
  std::uint64_t promoted_revision = 0;
  // An explanation of `phase` for the operator (kv::StandbyState::reason), which is one of these:
  // - why this standby's last attempt to take over from its source cluster was rolled back
  // - why the histories of the two clusters have diverged
  // - which writes a forced takeover may have lost
  std::string reason{};
  bool was_forced = false;
  // True if a standby cluster that replicates this one has blocked writes here, with a CORRUPT alarm, in order to take
  // over.
  bool is_fenced = false;
  // True if the standby's source cluster has auth enabled, but the standby's own store does not yet.
  bool lacks_users = false;
  // True if `phase` is `refused` because this cluster already holds data from a restored backup. A cluster that has
  // data cannot become a standby, even if the backup came from the cluster that it is configured to replicate.
  bool is_restored = false;
  // True if the cluster that this standby replicates requires client certificates, but this member's listeners do not.
  bool lacks_certificates = false;
  // True if the standby's source cluster requires client certificates, but the option allow_open_standby lets this
  // member serve clients without one.
  bool is_open = false;
  std::optional<StandbyLeader> leader{};

  // Returns true while this cluster is a standby, which means that its source cluster is the one that commits writes.
  [[nodiscard]] bool is_standby() const;
  [[nodiscard]] bool is_promoted() const { return phase == StandbyPhase::forced || phase == StandbyPhase::promoted; }
  // Returns a description of the current problem, or an empty string if there is none. For a standby, a problem is
  // anything that disturbs replication from the source cluster. After a promotion, it is a sign that the former source
  // may still be in use.
  [[nodiscard]] std::string problem() const;
};

struct ComparedPage {
  static constexpr std::size_t differences_max = 20;

  std::uint64_t revision = 0;
  // The number of keys that were compared between the standby and its source cluster for one response. `whitewater
  // standby verify` requests the comparison in pages of keys.
  std::uint64_t keys = 0;
  // The number of the standby's keys from the start of this response's key range to the end of the key space. It shows
  // how much of the comparison with the source cluster remains.
  std::uint64_t keys_left = 0;
  std::uint64_t difference_count = 0;
  std::vector<std::string> differences{};  // Descriptions of the first differences, up to `differences_max`.
  std::string next_key{};                  // The key at which the next page begins, or empty if this is the last page.
  // The problems (`obstacles`) and warnings (`caveats`) from a separate check of the members and limits of the
  // standby's source cluster. The command `whitewater standby verify` fills them in.
  std::vector<std::string> obstacles{};
  std::vector<std::string> caveats{};
};

[[nodiscard]] std::string encode_order(const StandbyOrder& order);
[[nodiscard]] boost::system::result<StandbyOrder, api::Status> parse_order(std::string_view json);
[[nodiscard]] std::string_view describe(StandbyOrder::Action action);

// The following functions convert the reports to and from JSON. Each parser returns nullopt if the text is not a JSON
// object.
[[nodiscard]] std::string encode_leader(const StandbyLeader& leader);
[[nodiscard]] std::optional<StandbyLeader> parse_leader(std::string_view json);
[[nodiscard]] std::string encode_standby(const StandbyReport& report);
[[nodiscard]] std::optional<StandbyReport> parse_standby(std::string_view json);
[[nodiscard]] std::string encode_page(const ComparedPage& page);
[[nodiscard]] std::optional<ComparedPage> parse_page(std::string_view json);

[[nodiscard]] std::string staleness_of(const StandbyReport& report);
// Returns a warning, with advice on how to fix it, if the source cluster requires client certificates and this standby
// does not. Otherwise returns an empty string.
[[nodiscard]] std::string openness_of(const StandbyReport& report);
// Returns a one-line summary of the standby's state, such as "following, 12 ms behind; writes are forwarded".
[[nodiscard]] std::string summary_of(const StandbyReport& report);

}  // namespace whitewater::status
