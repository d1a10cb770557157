#include "load/lease_workloads.hpp"

#include "base/rng.hpp"
#include "load/requests.hpp"

namespace whitewater::bench {
namespace {

class Grants final : public FiniteWorkload {
 public:
  explicit Grants(const LoadOptions& options)
      : FiniteWorkload(options.leases), ttl_seconds_(options.lease_ttl_seconds) {}

  [[nodiscard]] Method method() const override { return {"/etcdserverpb.Lease/LeaseGrant"}; }
  // A grant whose outcome was unknown may have happened. Asking again would then fail for ever.
  void on_error(std::uint64_t ticket, std::string_view error) override {
    if (error.find("lease already exists") == std::string_view::npos) return FiniteWorkload::on_error(ticket, error);
    on_acknowledged(ticket, {});
  }

 private:
  void append_task(std::string& body, std::uint64_t task) override {
    append_grant(body, static_cast<std::int64_t>(task + 1), ttl_seconds_);
  }

  std::int64_t ttl_seconds_;
};

class Renewals final : public Workload {
 public:
  explicit Renewals(const LoadOptions& options)
      : leases_(options.leases), ttl_seconds_(options.lease_ttl_seconds), rng_(options.seed) {}

  [[nodiscard]] Method method() const override {
    return {"/etcdserverpb.Lease/LeaseKeepAlive", Method::Kind::pipelined};
  }
  std::uint64_t ask(std::string& body) override {
    const std::uint64_t lease = rng_.in_range(1, leases_);
    append_renewal(body, static_cast<std::int64_t>(lease));
    return lease;
  }
  Verdict on_acknowledged(std::uint64_t ticket, std::string_view body) override {
    return {.is_missed =
                field_in(body, wire::lease_id).integer != ticket || integer_in(body, wire::lease_ttl) != ttl_seconds_};
  }

 private:
  std::uint64_t leases_;
  std::int64_t ttl_seconds_;
  base::Rng rng_;
};

}  // namespace

std::unique_ptr<Workload> make_grants(const LoadOptions& options) { return std::make_unique<Grants>(options); }

std::unique_ptr<Workload> make_renewals(const LoadOptions& options) { return std::make_unique<Renewals>(options); }

}  // namespace whitewater::bench
