// write_floor: the least that a replicated, durable write takes on this machine, as a yardstick for one client's put.
// Four threads stand for a client, a leader and two followers, and talk over TCP on loopback. The leader passes a request
// on, and each of the three writes one block with O_DIRECT and O_DSYNC into a file of zeros. The leader answers after its
// own write and one follower's. There is no protocol and no store. Prints JSON.
//
// usage: write_floor FOLDER [SECONDS]
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <thread>

#include "base/unique_fd.hpp"
#include "load/statistics.hpp"
#include "load/system.hpp"

namespace {

using namespace whitewater;
using namespace whitewater::bench;

constexpr std::size_t block_bytes = 4096;
constexpr std::size_t file_bytes = 16UL << 20;  // as a segment of the log
constexpr double seconds_max = 3600;

using Request = std::array<char, 320>;  // about a put of 256 bytes
using Receipt = std::uint64_t;          // how many requests are durable

// Any thread may fail, and the others would wait for it for ever. The files have no names, so nothing is left behind.
void require(bool is_good, const char* what) {
  if (is_good) return;
  std::fprintf(stderr, "write_floor: %s: %s\n", what, std::strerror(errno));
  std::_Exit(1);
}

class Disk {
 public:
  explicit Disk(const char* folder)
      : file_(::open(folder, O_TMPFILE | O_WRONLY | O_DIRECT | O_DSYNC | O_CLOEXEC, 0600)),
        zeros_(static_cast<char*>(std::aligned_alloc(block_bytes, file_bytes)), std::free) {
    require(file_.get() >= 0, folder);
    require(zeros_ != nullptr, "memory");
    std::memset(zeros_.get(), 0, file_bytes);
    // Once the blocks exist, a write changes no metadata.
    write(file_bytes, 0);
  }

  void append_block() {
    write(block_bytes, offset_);
    offset_ = (offset_ + block_bytes) % file_bytes;
  }

 private:
  void write(std::size_t size_bytes, std::size_t offset) {
    const ssize_t written = ::pwrite(file_.get(), zeros_.get(), size_bytes, static_cast<off_t>(offset));
    require(written == static_cast<ssize_t>(size_bytes), "write");
  }

  base::UniqueFd file_;
  std::unique_ptr<char, void (*)(void*)> zeros_;
  std::size_t offset_ = 0;
};

// Both ends of a TCP connection.
struct Link {
  Link() : asker(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    const base::UniqueFd listener(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
    sockaddr_in place{};
    place.sin_family = AF_INET;
    place.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    auto* address = reinterpret_cast<sockaddr*>(&place);
    socklen_t size = sizeof place;
    require(::bind(listener.get(), address, size) == 0, "bind");
    require(::listen(listener.get(), 1) == 0, "listen");
    require(::getsockname(listener.get(), address, &size) == 0, "getsockname");
    require(::connect(asker.get(), address, size) == 0, "connect");
    answerer = base::UniqueFd(::accept4(listener.get(), nullptr, nullptr, SOCK_CLOEXEC));
    for (const int fd : {asker.get(), answerer.get()}) {
      const int on = 1;
      require(::setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on) == 0, "TCP_NODELAY");
    }
  }

  void end_requests() const { ::shutdown(asker.get(), SHUT_WR); }

  base::UniqueFd asker;
  base::UniqueFd answerer;
};

template <class Message>
void send_whole(const base::UniqueFd& socket, const Message& message) {
  require(::send(socket.get(), &message, sizeof message, MSG_NOSIGNAL) == sizeof message, "send");
}

// False when the other side has ended.
template <class Message>
bool receive_whole(const base::UniqueFd& socket, Message& message) {
  const ssize_t size = ::recv(socket.get(), &message, sizeof message, MSG_WAITALL);
  require(size == 0 || size == sizeof message, "recv");
  return size != 0;
}

void follow(const Link& leader, Disk& disk) {
  Request request{};
  for (Receipt count = 1; receive_whole(leader.answerer, request); ++count) {
    disk.append_block();
    send_whole(leader.answerer, count);
  }
}

// The highest receipt that has come, after waiting for one. The slower follower's are of earlier requests.
Receipt await_receipt(const std::array<Link, 2>& followers) {
  std::array<pollfd, 2> waits{{{followers[0].asker.get(), POLLIN, 0}, {followers[1].asker.get(), POLLIN, 0}}};
  require(::poll(waits.data(), waits.size(), -1) > 0, "poll");
  std::array<Receipt, 2> receipts{};
  for (std::size_t i = 0; i < waits.size(); ++i) {
    if (waits[i].revents != 0) require(receive_whole(followers[i].asker, receipts[i]), "a follower has ended");
  }
  return std::max(receipts[0], receipts[1]);
}

void lead(const Link& client, const std::array<Link, 2>& followers, Disk& disk) {
  Request request{};
  for (Receipt count = 1; receive_whole(client.answerer, request); ++count) {
    for (const Link& follower : followers) send_whole(follower.asker, request);
    disk.append_block();
    Receipt replicated = 0;
    while (replicated < count) replicated = await_receipt(followers);
    send_whole(client.answerer, count);
  }
  for (const Link& follower : followers) follower.end_requests();
}

Histogram ask_for(const Link& leader, base::Duration duration) {
  Histogram latency;
  const base::Instant end = now() + duration;
  for (base::Instant asked = now(); asked < end; asked = now()) {
    Receipt receipt = 0;
    send_whole(leader.asker, Request{});
    require(receive_whole(leader.asker, receipt), "the leader has ended");
    latency.add(now() - asked);
  }
  leader.end_requests();
  return latency;
}

}  // namespace

int main(int argc, char** argv) {
  const double seconds = argc == 3 ? std::strtod(argv[2], nullptr) : 1.5;
  if (argc < 2 || argc > 3 || argv[1][0] == '-' || !(seconds >= 0.01 && seconds <= seconds_max)) {
    std::fputs("usage: write_floor FOLDER [SECONDS, from 0.01 to 3600]\n", stderr);
    return 2;
  }
  std::array<Disk, 3> disks{Disk(argv[1]), Disk(argv[1]), Disk(argv[1])};
  const Link client;
  const std::array<Link, 2> followers;
  const double cpu_before = cpu_seconds();
  std::array<std::thread, 3> members{std::thread([&] { lead(client, followers, disks[0]); }),
                                     std::thread([&] { follow(followers[0], disks[1]); }),
                                     std::thread([&] { follow(followers[1], disks[2]); })};
  const Histogram latency = ask_for(client, duration_of(seconds));
  for (std::thread& member : members) member.join();
  const auto count = static_cast<double>(latency.count());
  std::printf("{\"completed\":%.0f,\"p50_us\":%.1f,\"p99_us\":%.1f,\"cpu_us\":%.1f}\n", count,
              micros_of(latency.quantile(0.5)), micros_of(latency.quantile(0.99)),
              (cpu_seconds() - cpu_before) * 1e6 / count);
}
