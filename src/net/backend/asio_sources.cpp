// This file compiles Asio's own sources for one backend, either io_uring or epoll.
#include <liburing.h>

#include <algorithm>
#include <cerrno>
#include <limits>

#include "net/timer.hpp"

namespace {

thread_local unsigned ring_entries_max = std::numeric_limits<unsigned>::max();

}  // namespace

// Replaces io_uring_queue_init() for Asio, to create a ring whose completions do not interrupt the thread. The thread
// checks for completions anyway before it sleeps. With 64 busy clients, the interrupts would take a tenth of its time.
inline int whitewater_ring_init(unsigned entries, io_uring* ring, unsigned flags) {
  entries = std::min(entries, ring_entries_max);
  const int error = io_uring_queue_init(entries, ring, flags | IORING_SETUP_COOP_TASKRUN | IORING_SETUP_TASKRUN_FLAG);
  // Linux before 5.19 rejects the extra flags with EINVAL, so retry without them.
  return error == -EINVAL ? io_uring_queue_init(entries, ring, flags) : error;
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

// Creates a reactor whose io_uring has at most 1024 entries. That cap (`ring_entries_max`) is set only while this
// function runs, but Asio creates the ring on first use. So the function creates a dummy timer, which makes Asio create
// the ring now.
std::unique_ptr<whitewater::net::IoContext> whitewater::net::make_small_reactor() {
  struct SmallRings {
    SmallRings() { ring_entries_max = 1024; }
    ~SmallRings() { ring_entries_max = std::numeric_limits<unsigned>::max(); }
  } const small;
  auto reactor = std::make_unique<IoContext>(1);
  const Timer first(reactor->get_executor());
  return reactor;
}
