#include "service/lease_renewals.hpp"

#include <boost/asio/post.hpp>
#include <list>
#include <optional>
#include <utility>

#include "kv/command_codec.hpp"
#include "net/event.hpp"
#include "net/race.hpp"

namespace whitewater::service {
namespace {

constexpr base::Duration look_interval = base::milliseconds(100);
// Enough for an election. Afterwards the log gives the renewal its usual time-out and error.
constexpr base::Duration leader_patience = base::seconds(3);

}  // namespace

using Renewed = base::Result<kv::LeaseResponse>;

struct LeaseRenewals::Batch {
  std::vector<kv::LeaseId> ids;
  std::optional<Renewed> outcome;
  bool is_abandoned = false;  // the call that led it was cancelled
  std::list<net::Event*> waiting;

  [[nodiscard]] bool is_over() const { return outcome || is_abandoned; }
};

// The first call of a batch sends it. Renewing twice does no harm, so that the others begin anew if that call is
// cancelled.
class LeaseRenewals::Lead {
 public:
  Lead(LeaseRenewals& owner, std::shared_ptr<Batch> batch) : owner_(owner), batch_(std::move(batch)) {}
  ~Lead() {
    close();
    batch_->is_abandoned = !batch_->outcome;
    for (net::Event* event : batch_->waiting) event->notify();
  }
  Lead(const Lead&) = delete;
  Lead& operator=(const Lead&) = delete;

  void close() {
    if (owner_.gathering_ == batch_) owner_.gathering_.reset();
  }

 private:
  LeaseRenewals& owner_;
  std::shared_ptr<Batch> batch_;
};

class LeaseRenewals::Waiter {
 public:
  Waiter(std::shared_ptr<Batch> batch, net::Executor executor)
      : batch_(std::move(batch)), event_(executor), place_(batch_->waiting.insert(batch_->waiting.end(), &event_)) {}
  ~Waiter() { batch_->waiting.erase(place_); }
  Waiter(const Waiter&) = delete;
  Waiter& operator=(const Waiter&) = delete;

  net::Awaitable<void> wait() { return event_.wait(); }

 private:
  std::shared_ptr<Batch> batch_;
  net::Event event_;
  std::list<net::Event*>::iterator place_;
};

bool LeaseRenewals::is_late() const {
  using enum base::Symptom;
  const base::Symptom symptom = host_.replica()->symptom();
  return (symptom == disk_stalled || symptom == behind || symptom == entries_lost) && host_.standby() == nullptr;
}

net::Awaitable<void> LeaseRenewals::wait_until_late() {
  while (!is_late()) co_await net::sleep_for(look_interval);
}

net::Awaitable<Renewed> LeaseRenewals::write_to_log(const std::vector<kv::LeaseId>* ids) {
  const WriteOutcome written = co_await host_.replica()->write(net::now(), kv::encode_command(kv::RenewLeases{*ids}));
  if (!written.response) co_return written.response.error();
  if (const auto* renewed = std::get_if<kv::LeaseResponse>(&*written.response)) co_return *renewed;
  // There are no leases at all.
  co_return kv::LeaseResponse{host_.replica()->store().current_revision(), std::vector<std::int64_t>(ids->size())};
}

net::Awaitable<Renewed> LeaseRenewals::send(const std::vector<kv::LeaseId>* ids) {
  if (!is_late()) {
    if (auto renewed = co_await net::race(write_to_log(ids), wait_until_late())) co_return std::move(*renewed);
  }
  for (const base::Instant end = net::now() + leader_patience; is_late() && net::now() < end;) {
    auto ttl_seconds = co_await host_.renew_at_leader(*ids);
    if (ttl_seconds) co_return kv::LeaseResponse{host_.replica()->store().current_revision(), std::move(*ttl_seconds)};
    if (ttl_seconds.error() == base::Errc::unsupported_version) break;
    co_await net::sleep_for(look_interval);
  }
  co_return co_await write_to_log(ids);
}

net::Awaitable<Renewed> LeaseRenewals::renew(std::vector<kv::LeaseId> ids) {
  WW_ASSERT(ids.size() <= kv::lease_list_max);
  while (true) {
    const bool has_room = gathering_ && gathering_->ids.size() + ids.size() <= kv::lease_list_max;
    const std::shared_ptr<Batch> batch = has_room ? gathering_ : std::make_shared<Batch>();
    const auto first = static_cast<std::ptrdiff_t>(batch->ids.size());
    batch->ids.insert(batch->ids.end(), ids.begin(), ids.end());
    if (has_room) {
      Waiter waiter(batch, co_await boost::asio::this_coro::executor);
      while (!batch->is_over()) co_await waiter.wait();
    } else {
      gathering_ = batch;
      Lead lead(*this, batch);
      co_await boost::asio::post(net::use_awaitable);
      lead.close();
      batch->outcome = co_await send(&batch->ids);
    }
    if (!batch->outcome) continue;
    if (!*batch->outcome) co_return batch->outcome->error();
    const auto begin = (*batch->outcome)->ttl_seconds.begin() + first;
    co_return kv::LeaseResponse{(*batch->outcome)->header_revision,
                                {begin, begin + static_cast<std::ptrdiff_t>(ids.size())}};
  }
}

}  // namespace whitewater::service
