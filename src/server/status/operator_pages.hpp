// OperatorPages: what the operator's pages show of this process: functions of its facts, and of what the other members
// answer.
#pragma once

#include "server/peering/member_rows.hpp"
#include "service/operator_view.hpp"

namespace whitewater::server {

struct Parts;

class OperatorPages final : public service::OperatorView {
 public:
  explicit OperatorPages(Parts& parts) : parts_(parts) {}

  status::HealthInput health() override;
  status::MemberRow own_row() override;
  net::Awaitable<std::vector<status::MemberRow>> all_rows() override;
  net::Awaitable<status::DoctorInput> doctor() override;
  std::string own_stats(bool names_clients) override;
  net::Awaitable<std::string> overview() override;
  net::Awaitable<std::string> top(status::TopPage page) override;
  net::Awaitable<boost::system::result<std::string, api::Status>> standby(status::StandbyOrder order) override;
  std::string membership_history() override;
  net::Awaitable<std::optional<api::Status>> set_peers_closed(bool is_closed) override;
  bool has_member_credentials() override;
  api::RestoreState restore_state() override;
  net::Awaitable<std::optional<api::Status>> take_restored(std::uint64_t offset, std::string_view bytes) override;

 private:
  [[nodiscard]] status::DoctorInput doctor_facts(std::vector<status::MemberRow> rows);

  Parts& parts_;
  KeptBetweenQuestions kept_;
};

}  // namespace whitewater::server
