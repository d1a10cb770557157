#include "load/watchers.hpp"

#include <algorithm>

#include "load/connection.hpp"
#include "load/requests.hpp"

namespace whitewater::bench {

// The watchers of one connection: those from `first` on, one in each slot.
class Watchers::Group final : public Exchange::Listener {
 public:
  Group(Watchers& owner, int epoll, std::size_t index, std::size_t first, std::size_t count)
      : owner_(owner),
        first_(first),
        count_(count),
        connection_(epoll, event_mark | index,
                    {.method = {"/etcdserverpb.Watch/Watch", Method::Kind::subscription}, .slots = count}, *this) {}

  void open(const Address& address) { react(connection_.connect(address, owner_.tls_)); }
  void on_event(std::uint32_t events) { react(connection_.on_event(events)); }

  void on_answer(std::size_t slot, const Answer& answer) override {
    if (answer.outcome != Outcome::acknowledged) return owner_.ledger_.on_error("a watch has ended: " + answer.error);
    owner_.ledger_.on_response(first_ + slot, answer.body);
  }

 private:
  void react(Connection::Event event) {
    if (event == Connection::Event::connected) {
      for (std::size_t slot = 0; slot < count_; ++slot) {
        connection_.ask(slot, owner_.requests_[owner_.ledger_.prefix_of(first_ + slot)]);
      }
    }
    if (connection_.state() == Connection::State::open) event = connection_.flush();
    if (event != Connection::Event::none) owner_.ledger_.on_error(connection_.describe_error());
  }

  Watchers& owner_;
  std::size_t first_;
  std::size_t count_;
  Connection connection_;
};

Watchers::Watchers(const LoadOptions& options, int epoll)
    : tls_(options.tls), ledger_(options.watch.watchers, std::max<std::size_t>(1, options.watch.prefixes.size())) {
  const bool has_prefixes = !options.watch.prefixes.empty();
  for (const std::string& prefix : has_prefixes ? options.watch.prefixes : std::vector{options.key_prefix}) {
    append_watch(requests_.emplace_back(), prefix, options.watch.wants_previous);
  }
  const std::size_t all = options.watch.watchers;
  const std::size_t connections = std::min(all, options.watch.connections);
  for (std::size_t i = 0; i < connections; ++i) {
    const std::size_t first = all * i / connections;
    groups_.push_back(std::make_unique<Group>(*this, epoll, i, first, all * (i + 1) / connections - first));
  }
}

Watchers::~Watchers() = default;

void Watchers::open(const Addresses& addresses) {
  for (std::size_t i = 0; i < groups_.size(); ++i) groups_[i]->open(*addresses.pick(i));
}

void Watchers::on_event(std::uint64_t data, std::uint32_t events) { groups_.at(data & ~event_mark)->on_event(events); }

}  // namespace whitewater::bench
