// Needed by ares_query and ares_set_servers_ports_csv: deprecated in Debian 13's c-ares, but Debian 12's has nothing
// else.
#define CARES_NO_DEPRECATED
#include "discovery/dns/lookup.hpp"

#include <ares.h>

#include <utility>

#include "base/assert.hpp"
#include "net/descriptor.hpp"

namespace whitewater::discovery {

using base::Errc;
namespace asio = boost::asio;

namespace {

constexpr int dns_class_in = 1;
constexpr int edns_payload_bytes = 1232;  // what passes every path without fragments (DNS flag day 2020)

Errc errc_of(int status) {
  switch (status) {
    case ARES_ETIMEOUT:
      return Errc::dns_silent;
    case ARES_EREFUSED:
      return Errc::dns_refused;
    case ARES_ECONNREFUSED:
      return Errc::dns_unreachable;
    case ARES_EBADNAME:
    case ARES_EBADQUERY:
    case ARES_EBADRESP:
    case ARES_EBADSTR:
    case ARES_EFORMERR:
      return Errc::malformed;
    default:
      return Errc::dns_failed;  // SERVFAIL, NOTIMP
  }
}

}  // namespace

struct DnsLookup::Socket {
  Socket(net::Executor executor, int fd) : descriptor(executor, fd) {}
  net::Descriptor descriptor;
  bool wants_read = false;
  bool wants_write = false;
  bool is_read_waiting = false;
  bool is_write_waiting = false;
};

DnsLookup::DnsLookup(net::Executor executor, DnsPatience patience, std::function<void()> on_end)
    : executor_(executor), patience_(patience), on_end_(std::move(on_end)), retry_(executor) {}

DnsLookup::~DnsLookup() { WW_ASSERT(channel_ == nullptr); }

void DnsLookup::start(const std::string& server, const DnsQuestion& question) {
  WW_ASSERT(channel_ == nullptr && !is_closed_);
  if (!open(server, question.transport)) return;
  ares_query(channel_, question.name.c_str(), dns_class_in, static_cast<int>(question.type), &DnsLookup::on_message,
             this);
  pump();
}

// The order matters: 1. no handler acts any more; 2. the timer; 3. every socket leaves the reactor while it is still
// open; 4. c-ares, which closes its sockets. Never called from within c-ares.
void DnsLookup::close() {
  if (std::exchange(is_closed_, true)) return;
  retry_.cancel();
  for (auto& [fd, socket] : sockets_) socket->descriptor.release();
  sockets_.clear();
  if (channel_ != nullptr) ares_destroy(channel_);
  channel_ = nullptr;
}

bool DnsLookup::open(const std::string& server, DnsTransport transport) {
  // Initialized once for the process and never freed; on Linux it only fills tables.
  static const int library = ares_library_init(ARES_LIB_INIT_ALL);
  ares_options options{};
  // Otherwise c-ares would turn a refusal into another error.
  options.flags = ARES_FLAG_NOSEARCH | ARES_FLAG_EDNS | ARES_FLAG_NOCHECKRESP |
                  (transport == DnsTransport::tcp ? ARES_FLAG_USEVC : 0);
  options.timeout = static_cast<int>(std::chrono::duration_cast<base::milliseconds>(patience_.try_timeout).count());
  options.tries = static_cast<int>(patience_.tries);
  options.ednspsz = edns_payload_bytes;
  options.sock_state_cb = &DnsLookup::on_socket_state;
  options.sock_state_cb_data = this;
  // An empty list of domains: no search list, whatever resolv.conf says.
  int mask = ARES_OPT_FLAGS | ARES_OPT_TIMEOUTMS | ARES_OPT_TRIES | ARES_OPT_EDNSPSZ | ARES_OPT_SOCK_STATE_CB |
             ARES_OPT_DOMAINS | ARES_OPT_RESOLVCONF | ARES_OPT_LOOKUPS;
  // c-ares would read the system's files on the reactor's thread, and their mount may hang.
  std::string no_file = "/dev/null";
  std::string dns_alone = "b";
  options.resolvconf_path = no_file.data();
  options.lookups = dns_alone.data();
#ifdef ARES_OPT_QUERY_CACHE
  options.qcache_max_ttl = 0;  // versions from 1.31 on cache by TTL, which would hide a pod's new address
  mask |= ARES_OPT_QUERY_CACHE;
#endif
  if (library != ARES_SUCCESS || ares_init_options(&channel_, &options, mask) != ARES_SUCCESS) {
    channel_ = nullptr;
    finish(Errc::dns_failed);
    return false;
  }
  if (ares_set_servers_ports_csv(channel_, server.c_str()) == ARES_SUCCESS) return true;
  finish(Errc::malformed);
  return false;
}

// Called after every call into c-ares: arms the timer that c-ares wants next.
void DnsLookup::pump() {
  if (is_closed_ || is_done_) return;
  for (auto& [fd, socket] : sockets_) arm(fd, socket);
  timeval next{};
  if (ares_timeout(channel_, nullptr, &next) == nullptr) return;
  retry_.expires_after(std::chrono::seconds(next.tv_sec) + std::chrono::microseconds(next.tv_usec));
  retry_.async_wait([self = shared_from_this()](const boost::system::error_code& error) {
    if (!error && !self->is_closed_) self->process(ARES_SOCKET_BAD, ARES_SOCKET_BAD);
  });
}

void DnsLookup::arm(int fd, const std::shared_ptr<Socket>& socket) {
  if (socket->wants_read && !std::exchange(socket->is_read_waiting, true)) {
    socket->descriptor.async_wait(net::Descriptor::Ready::to_read,
                                  [self = shared_from_this(), fd, socket](const auto& error) {
                                    socket->is_read_waiting = false;
                                    if (!error && self->is_current(fd, socket)) self->process(fd, ARES_SOCKET_BAD);
                                  });
  }
  if (socket->wants_write && !std::exchange(socket->is_write_waiting, true)) {
    socket->descriptor.async_wait(net::Descriptor::Ready::to_write,
                                  [self = shared_from_this(), fd, socket](const auto& error) {
                                    socket->is_write_waiting = false;
                                    if (!error && self->is_current(fd, socket)) self->process(ARES_SOCKET_BAD, fd);
                                  });
  }
}

// c-ares may have closed the socket and opened another one under the same number since the wait began.
bool DnsLookup::is_current(int fd, const std::shared_ptr<Socket>& socket) const {
  const auto it = sockets_.find(fd);
  return !is_closed_ && it != sockets_.end() && it->second == socket;
}

void DnsLookup::process(int read_fd, int write_fd) {
  ares_process_fd(channel_, read_fd, write_fd);
  pump();
}

void DnsLookup::finish(Errc error) {
  if (std::exchange(is_done_, true)) return;
  error_ = error;
  on_end_();
}

void DnsLookup::on_socket_state(void* data, int fd, int readable, int writable) {
  auto& self = *static_cast<DnsLookup*>(data);
  if (self.is_closed_) return;
  auto it = self.sockets_.find(fd);
  if (readable == 0 && writable == 0) {
    if (it == self.sockets_.end()) return;
    // c-ares closes it next; release() takes it out of the reactor without closing it.
    it->second->descriptor.release();
    self.sockets_.erase(it);
    return;
  }
  if (it == self.sockets_.end()) {
    try {
      it = self.sockets_.emplace(fd, std::make_shared<Socket>(self.executor_, fd)).first;
    } catch (const boost::system::system_error&) {
      return;  // the question will time out
    }
  }
  it->second->wants_read = readable != 0;
  it->second->wants_write = writable != 0;
}

void DnsLookup::on_message(void* data, int status, int, unsigned char* bytes, int size) {
  auto& self = *static_cast<DnsLookup*>(data);
  if (self.is_closed_) return;  // ares_destroy ends the open questions
  const bool is_answer = status == ARES_SUCCESS || status == ARES_ENODATA || status == ARES_ENOTFOUND;
  if (!is_answer) return self.finish(errc_of(status));
  if (bytes == nullptr || size <= 0) return self.finish(Errc::malformed);
  self.message_.assign(reinterpret_cast<const char*>(bytes), static_cast<std::size_t>(size));
  self.finish({});
}

}  // namespace whitewater::discovery
