// All services of a member on a replica without a cluster, as a gateway sees them.
#pragma once

#include "service/services.hpp"
#include "service/solo_host.hpp"

namespace whitewater::service::test {

// A process that is ready or not, as a test says.
class View final : public OperatorView {
 public:
  net::Awaitable<std::optional<api::Status>> set_peers_closed(bool) override { co_return std::nullopt; }
  status::HealthInput health() override {
    status::HealthInput input;
    input.phase = status::StartupPhase::serving;
    input.member = status::Standing::voter;
    input.is_leader_known = input.serving.has_caught_up = true;
    input.is_draining = is_draining;
    return input;
  }
  status::MemberRow own_row() override { return {}; }
  net::Awaitable<std::vector<status::MemberRow>> all_rows() override { co_return std::vector<status::MemberRow>(); }
  net::Awaitable<status::DoctorInput> doctor() override { co_return status::DoctorInput(); }
  std::string own_stats(bool) override { return {}; }
  net::Awaitable<std::string> overview() override { co_return std::string(); }
  net::Awaitable<std::string> top(status::TopPage page) override {
    co_return page.may_name_keys ? "with keys" : "without keys";
  }
  net::Awaitable<boost::system::result<std::string, api::Status>> standby(status::StandbyOrder order) override {
    co_return std::string(describe(order.action));
  }
  std::string membership_history() override { return {}; }
  bool has_member_credentials() override { return false; }
  api::RestoreState restore_state() override { return {}; }
  net::Awaitable<std::optional<api::Status>> take_restored(std::uint64_t, std::string_view) override {
    co_return std::nullopt;
  }

  bool is_draining = false;
};

struct SoloServices {
  explicit SoloServices(net::Executor executor, KvOptions kv = {})
      : tasks(executor),
        services({.bcrypt_cost = 4, .kv = kv}, {host, view, registry, metrics, answers, tasks, host.lines}) {
    host.solo->on_revision = [this](kv::Revision revision) { services.watch().on_revision(revision); };
  }

  SoloHost host;
  View view;
  net::MemoryShare answers;
  status::Registry registry;
  status::ServerMetrics metrics{registry, {}, [] { return status::ServerSnapshot{}; }};
  net::TaskGroup tasks;
  Services services;
};

}  // namespace whitewater::service::test
