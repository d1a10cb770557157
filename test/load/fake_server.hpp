// FakeServer: a store behind etcd's Put and Range, over JSON and gRPC, on loopback in a thread of its own. Over gRPC it also
// tells watchers of every put and takes compactions. It misbehaves as it is told: it stalls, refuses, hangs up, forgets a
// write. One request at a time, so a stall is everybody's.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "load/fake_http2.hpp"

namespace whitewater::bench {

// Shared by the servers of one cluster.
struct FakeStore {
  struct Entry {
    std::string value;
    std::int64_t revision = 0;
  };
  std::mutex mutex;
  std::map<std::string, Entry> entries;
  std::int64_t revision = 1;
};

// What is done with the next put.
enum class Deed : std::uint8_t {
  write,
  forget,     // acknowledged, not written, and without an event
  hang_up,    // the connection is closed without an answer
  no_answer,  // silence, the connection stays
  no_leader,  // unavailable, nothing was proposed
  timed_out,  // unavailable, it may have been applied
  too_many,   // resource exhausted
  good_bye,   // written, and the connection is closed after the answer
};

class FakeServer {
 public:
  explicit FakeServer(std::shared_ptr<FakeStore> store = std::make_shared<FakeStore>(), std::uint16_t port = 0);
  ~FakeServer();
  FakeServer(const FakeServer&) = delete;
  FakeServer& operator=(const FakeServer&) = delete;

  [[nodiscard]] std::uint16_t port() const { return port_; }
  [[nodiscard]] std::string endpoint() const { return "127.0.0.1:" + std::to_string(port_); }
  [[nodiscard]] FakeStore& store() { return *store_; }
  [[nodiscard]] std::uint64_t puts() const { return puts_; }
  [[nodiscard]] std::uint64_t reads() const { return reads_; }
  [[nodiscard]] std::uint64_t serializable_reads() const { return serializable_reads_; }
  [[nodiscard]] std::uint64_t connections() const { return connections_; }
  [[nodiscard]] std::size_t batch_max() const { return batch_max_; }  // gRPC requests that came in one read
  [[nodiscard]] std::int64_t compacted_revision() const { return compacted_revision_; }

  // Called with the number of the put, from 0, on the server's thread.
  std::function<Deed(std::uint64_t)> on_put;
  // Before the first request that comes so long after the start, everything stands still.
  void stall(std::chrono::milliseconds after, std::chrono::milliseconds duration);
  std::atomic<bool> sends_chunks = false;
  void start();

 private:
  struct Client {
    int fd;
    std::string buffer;                // of HTTP/1.1
    std::unique_ptr<FakeHttp2> http2;  // once it has begun so
    std::vector<std::int32_t> watch_streams;
  };

  void run();
  // These return false when the connection is to be closed.
  bool serve(Client& client);
  bool serve_json(Client& client);
  bool serve_grpc(Client& client, const FakeHttp2::Call& call);
  bool serve_grpc_put(Client& client, const FakeHttp2::Call& call);
  void tell_watchers(std::int64_t revision);
  void maybe_stall();
  Deed next_deed() { return on_put ? on_put(puts_++) : (++puts_, Deed::write); }
  std::int64_t put(const std::string& key, const std::string& value, bool is_kept);
  std::string range(const std::string& body);
  bool reply(int fd, int status, const std::string& body, bool is_last = false);

  std::shared_ptr<FakeStore> store_;
  std::map<int, Client> clients_;  // by descriptor
  int listener_ = -1;
  std::uint16_t port_ = 0;
  std::atomic<bool> is_stopped_ = false;
  std::atomic<std::uint64_t> puts_ = 0;
  std::atomic<std::uint64_t> reads_ = 0;
  std::atomic<std::uint64_t> serializable_reads_ = 0;
  std::atomic<std::uint64_t> connections_ = 0;
  std::atomic<std::size_t> batch_max_ = 0;
  std::atomic<std::int64_t> compacted_revision_ = 0;
  std::chrono::steady_clock::time_point stall_at_ = std::chrono::steady_clock::time_point::max();
  std::chrono::milliseconds stall_{0};
  std::thread thread_;
};

}  // namespace whitewater::bench
