// TlsReview verifies the open connections again after the TLS files have changed. It closes those whose secret, CA or
// certificate is no longer trusted. Such a connection is notified first, so that a legitimate peer can finish its
// requests and reconnect. The class reads no clock and opens no sockets. It runs on the thread of its connections.
#pragma once

#include <boost/intrusive/list.hpp>
#include <cstddef>
#include <functional>
#include <utility>
#include <vector>

#include "net/tls_context.hpp"

namespace whitewater::net {

// An entry in the list of established TLS connections. The entry removes itself from its list when it is destroyed.
struct OpenTls : boost::intrusive::list_base_hook<boost::intrusive::link_mode<boost::intrusive::auto_unlink>> {
  const SSL* connection = nullptr;
  // After the TLS files have changed, the peer's credentials may no longer be trusted. The optional `on_withdrawn` is
  // then called as a warning, and `end` is called after a grace period to close the connection. Neither callback may
  // destroy any connection.
  std::function<void()> on_withdrawn;
  std::function<void()> end;
  bool is_withdrawn = false;
  int steps_withdrawn = 0;
};
using OpenTlsList = boost::intrusive::list<OpenTls, boost::intrusive::constant_time_size<false>>;

// Returns the list of open connections that were most recently verified with `context`. The context must come from
// make_context().
[[nodiscard]] OpenTlsList& connections_of(const SharedContext& context);

class TlsReview {
 public:
  static constexpr int grace_steps = 3;
  // The maximum number of distinct certificates that one step() verifies. Each of them costs signature checks on the
  // reactor's thread.
  static constexpr std::size_t checks_per_step_max = 128;

  void on_replaced(SharedContext earlier) { earlier_.push_back(std::move(earlier)); }
  // Verifies some of the open TLS connections again, against `in_force`, the TLS context with the current certificates.
  // A connection that is no longer trusted is closed `grace_steps` calls later. Returns how many connections this call
  // found to be untrusted.
  std::size_t step(const SharedContext& in_force);

 private:
  std::vector<SharedContext> earlier_;
  OpenTlsList withdrawn_;
};

}  // namespace whitewater::net
