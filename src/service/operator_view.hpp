// OperatorView: what the operator's pages show of the process. Implemented by the server and by the tests; the replica's thread.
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
  // This member as one row of the table.
  [[nodiscard]] virtual status::MemberRow own_row() = 0;
  // All members' rows, each asked from the member itself.
  virtual net::Awaitable<std::vector<status::MemberRow>> all_rows() = 0;
  // What there is to know about this member's condition; asks the other members.
  virtual net::Awaitable<status::DoctorInput> doctor() = 0;
  // status::MemberStats, as JSON.
  [[nodiscard]] virtual std::string own_stats(bool names_clients) = 0;
  // status::Overview, as JSON; asks the other members. One call at a time.
  virtual net::Awaitable<std::string> overview() = 0;
  // status::Top, as JSON; asks the other members.
  virtual net::Awaitable<std::string> top(status::TopPage page) = 0;
  // The answer that status/standby.hpp names, as JSON.
  virtual net::Awaitable<boost::system::result<std::string, api::Status>> standby(status::StandbyOrder order) = 0;
  // What changed in the membership, as JSON.
  [[nodiscard]] virtual std::string membership_history() = 0;
  // Returns when the cluster is closed to plain text between members, or when every member has opened.
  virtual net::Awaitable<std::optional<api::Status>> set_peers_closed(bool is_closed) = 0;
  // Members prove themselves to each other, by a secret or by certificates.
  [[nodiscard]] virtual bool has_member_credentials() = 0;
  [[nodiscard]] virtual api::RestoreState restore_state() = 0;
  // `bytes` live until this returns.
  virtual net::Awaitable<std::optional<api::Status>> take_restored(std::uint64_t offset, std::string_view bytes) = 0;
};

}  // namespace whitewater::service
