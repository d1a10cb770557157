// OperatorView is the interface through which the operator's HTTP endpoints get their data about this process. The
// server and the tests implement it. It is called on the replica's thread.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "api/errors.hpp"
#include "api/restore_state.hpp"
#include "net/reactor.hpp"
#include "status/doctor.hpp"
#include "status/member_table.hpp"
#include "status/router.hpp"
#include "status/standby.hpp"

namespace whitewater::service {

class OperatorView {
 public:
  virtual ~OperatorView() = default;
  [[nodiscard]] virtual status::HealthInput health() = 0;
  // Returns this member's status, as one row of the table of members that operators see.
  [[nodiscard]] virtual status::MemberRow own_row() = 0;
  // Asks each member for its status, and returns one status::MemberRow for each.
  virtual net::Awaitable<std::vector<status::MemberRow>> all_rows() = 0;
  // Collects the facts from which `doctor` diagnoses this member. This sends requests to the other members.
  virtual net::Awaitable<status::DoctorInput> doctor() = 0;
  // Returns this member's status::MemberStats as JSON.
  [[nodiscard]] virtual std::string own_stats(bool names_clients) = 0;
  // Returns the cluster's status::Overview as JSON. This sends requests to the other members. Only one call may be in
  // progress at a time.
  virtual net::Awaitable<std::string> overview() = 0;
  // Returns the status::Top report as JSON. This sends requests to the other members.
  virtual net::Awaitable<std::string> top(status::TopPage page) = 0;
  // Executes a standby command, and returns its response as JSON. status/standby.hpp defines the response to each
  // command.
  virtual net::Awaitable<boost::system::result<std::string, api::Status>> standby(status::StandbyOrder order) = 0;
  // Returns the history of membership changes as JSON.
  [[nodiscard]] virtual std::string membership_history() = 0;
  // Forbids (`is_closed`) or allows plain-text connections between members. Returns once the cluster is closed to plain
  // text, or once every member accepts plain text again.
  virtual net::Awaitable<std::optional<api::Status>> set_peers_closed(bool is_closed) = 0;
  // Returns true if the members authenticate each other, with a shared secret or with certificates.
  [[nodiscard]] virtual bool has_member_credentials() = 0;
  [[nodiscard]] virtual api::RestoreState restore_state() = 0;
  // Accepts the piece of an uploaded restore that starts at `offset`. `bytes` must stay valid until the call completes.
  virtual net::Awaitable<std::optional<api::Status>> take_restored(std::uint64_t offset, std::string_view bytes) = 0;
};

}  // namespace whitewater::service
