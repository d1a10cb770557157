// TlsReview: judges open connections again when the files of their TLS have changed, and ends those whose secret,
// authority or certificate is withdrawn. Such a connection is told first, so that an honest other side can finish its
// requests and connect again. Has no clock and opens no socket; runs on the thread of its connections.
#pragma once

#include <boost/intrusive/list.hpp>
#include <cstddef>
#include <functional>
#include <utility>
#include <vector>

#include "net/tls_context.hpp"

namespace whitewater::net {

// A connection after its handshake. It leaves its list when it is destroyed.
struct OpenTls : boost::intrusive::list_base_hook<boost::intrusive::link_mode<boost::intrusive::auto_unlink>> {
  const SSL* connection = nullptr;
  // Neither may destroy a connection.
  std::function<void()> on_withdrawn;  // may be empty
  std::function<void()> end;
  bool is_withdrawn = false;
  int steps_withdrawn = 0;
};
using OpenTlsList = boost::intrusive::list<OpenTls, boost::intrusive::constant_time_size<false>>;

// The connections that this context, one of make_context(), was the last to judge.
[[nodiscard]] OpenTlsList& connections_of(const SharedContext& context);

class TlsReview {
 public:
  static constexpr int grace_steps = 3;
  // Different certificates in one step: each costs signature checks on the reactor.
  static constexpr std::size_t checks_per_step_max = 128;

  void on_replaced(SharedContext earlier) { earlier_.push_back(std::move(earlier)); }
  // Returns how many connections it has found to be withdrawn.
  std::size_t step(const SharedContext& in_force);

 private:
  std::vector<SharedContext> earlier_;
  OpenTlsList withdrawn_;
};

}  // namespace whitewater::net
