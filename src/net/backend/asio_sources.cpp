// Asio's own sources for this backend.
#include <liburing.h>

#include <algorithm>
#include <cerrno>
#include <limits>

#include "net/timer.hpp"

namespace {

thread_local unsigned ring_entries_max = std::numeric_limits<unsigned>::max();

}  // namespace

// Asio's ring, with one difference: completions do not interrupt the thread. It looks for them by itself before it sleeps,
// and with 64 busy clients the interruptions took a tenth of its time.
inline int whitewater_ring_init(unsigned entries, io_uring* ring, unsigned flags) {
  entries = std::min(entries, ring_entries_max);
  const int error = io_uring_queue_init(entries, ring, flags | IORING_SETUP_COOP_TASKRUN | IORING_SETUP_TASKRUN_FLAG);
  return error == -EINVAL ? io_uring_queue_init(entries, ring, flags) : error;  // Linux before 5.19
}
#define io_uring_queue_init whitewater_ring_init

#include <boost/asio/impl/src.hpp>

std::string_view whitewater::net::reactor_name() {
#if defined(BOOST_ASIO_HAS_IO_URING_AS_DEFAULT)
  return "io_uring";
#elif defined(BOOST_ASIO_HAS_EPOLL)
  return "epoll";
#else
#error "neither io_uring nor epoll: this platform has no reactor that Whitewater is tested on"
#endif
}

// Asio sets up its ring with the first object that needs it.
std::unique_ptr<whitewater::net::IoContext> whitewater::net::make_small_reactor() {
  struct SmallRings {
    SmallRings() { ring_entries_max = 1024; }
    ~SmallRings() { ring_entries_max = std::numeric_limits<unsigned>::max(); }
  } const small;
  auto reactor = std::make_unique<IoContext>(1);
  const Timer first(reactor->get_executor());
  return reactor;
}
