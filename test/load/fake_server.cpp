#include "load/fake_server.hpp"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/value_to.hpp>
#include <stdexcept>
#include <vector>

#include "api/errors.hpp"
#include "api/json/base64.hpp"
#include "api/proto/rpc.pb.h"

namespace whitewater::bench {
namespace {

std::string base64(std::string_view bytes) {
  std::string text;
  api::append_base64(text, bytes);
  return text;
}

std::string bytes_of(const boost::json::object& object, std::string_view name) {
  std::string bytes;
  if (!object.contains(name)) return bytes;
  if (!api::decode_base64(boost::json::value_to<std::string>(object.at(name)), bytes))
    throw std::runtime_error("base64");
  return bytes;
}

bool send_all(int fd, const std::string& text) {
  std::size_t sent = 0;
  while (sent < text.size()) {
    const ssize_t n = ::send(fd, text.data() + sent, text.size() - sent, MSG_NOSIGNAL);
    if (n <= 0) return false;
    sent += static_cast<std::size_t>(n);
  }
  return true;
}

std::string header(std::int64_t revision) {
  return R"({"header":{"cluster_id":"7","member_id":"9","revision":")" + std::to_string(revision) +
         R"(","raft_term":"2"})";
}

// What a deed that refuses a put answers.
std::optional<api::Status> refusal_of(Deed deed) {
  if (deed == Deed::no_leader) return api::to_status(api::Error::no_leader);
  if (deed == Deed::timed_out) return api::to_status(api::Error::timed_out);
  if (deed == Deed::too_many) return api::to_status(api::Error::too_many_requests);
  return std::nullopt;
}

}  // namespace

FakeServer::FakeServer(std::shared_ptr<FakeStore> store, std::uint16_t port) : store_(std::move(store)) {
  listener_ = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const int on = 1;
  ::setsockopt(listener_, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(port);
  socklen_t size = sizeof address;
  if (::bind(listener_, reinterpret_cast<sockaddr*>(&address), size) != 0 || ::listen(listener_, 128) != 0 ||
      ::getsockname(listener_, reinterpret_cast<sockaddr*>(&address), &size) != 0) {
    throw std::runtime_error("the fake server cannot listen");
  }
  port_ = ntohs(address.sin_port);
}

FakeServer::~FakeServer() {
  is_stopped_ = true;
  if (thread_.joinable()) thread_.join();
  ::close(listener_);
}

void FakeServer::start() {
  thread_ = std::thread([this] { run(); });
}

void FakeServer::stall(std::chrono::milliseconds after, std::chrono::milliseconds duration) {
  stall_at_ = std::chrono::steady_clock::now() + after;
  stall_ = duration;
}

void FakeServer::run() {
  while (!is_stopped_) {
    std::vector<pollfd> waits{{listener_, POLLIN, 0}};
    for (const auto& [fd, client] : clients_) waits.push_back({fd, POLLIN, 0});
    ::poll(waits.data(), waits.size(), 10);
    if (waits[0].revents != 0) {
      const int fd = ::accept4(listener_, nullptr, nullptr, SOCK_CLOEXEC);
      clients_[fd].fd = fd;
      const int on = 1;
      ::setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
      ++connections_;
    }
    for (std::size_t i = 1; i < waits.size(); ++i) {
      if (waits[i].revents == 0 || serve(clients_[waits[i].fd])) continue;
      clients_.erase(waits[i].fd);
      ::close(waits[i].fd);
    }
  }
  for (const auto& [fd, client] : clients_) ::close(fd);
}

bool FakeServer::serve(Client& client) {
  char bytes[16384];
  const ssize_t n = ::recv(client.fd, bytes, sizeof bytes, 0);
  if (n <= 0) return false;
  const std::string_view received(bytes, static_cast<std::size_t>(n));
  if (client.buffer.empty() && received.starts_with("PRI * HTTP/2.0")) client.http2 = std::make_unique<FakeHttp2>();
  if (!client.http2) {
    client.buffer.append(received);
    return serve_json(client);
  }
  const auto calls = client.http2->take(received);
  batch_max_ = std::max(batch_max_.load(), calls.size());
  bool is_kept = true;
  for (const auto& call : calls) is_kept = is_kept && serve_grpc(client, call);
  return send_all(client.fd, client.http2->take_output()) && is_kept;
}

void FakeServer::maybe_stall() {
  if (std::chrono::steady_clock::now() < stall_at_) return;
  stall_at_ = std::chrono::steady_clock::time_point::max();
  std::this_thread::sleep_for(stall_);
}

bool FakeServer::serve_grpc(Client& client, const FakeHttp2::Call& call) {
  maybe_stall();
  if (call.path == "/etcdserverpb.KV/Range") {
    etcdserverpb::RangeRequest request;
    if (!request.ParseFromString(call.message)) return false;
    ++(request.serializable() ? serializable_reads_ : reads_);
    client.http2->answer(call.stream, {});
    return true;
  }
  if (call.path == "/etcdserverpb.KV/Compact") {
    etcdserverpb::CompactionRequest request;
    if (!request.ParseFromString(call.message)) return false;
    compacted_revision_ = request.revision();
    client.http2->answer(call.stream, {});
    return true;
  }
  if (call.path == "/etcdserverpb.Watch/Watch") {
    etcdserverpb::WatchResponse response;
    response.set_created(true);
    client.http2->answer(call.stream, response.SerializeAsString(), false);
    client.watch_streams.push_back(call.stream);
    return true;
  }
  return call.path == "/etcdserverpb.KV/Put" && serve_grpc_put(client, call);
}

void FakeServer::tell_watchers(std::int64_t revision) {
  for (auto& [fd, client] : clients_) {
    if (client.watch_streams.empty()) continue;
    etcdserverpb::WatchResponse response;
    response.add_events()->mutable_kv()->set_mod_revision(revision);
    for (const std::int32_t stream : client.watch_streams)
      client.http2->answer(stream, response.SerializeAsString(), false);
    send_all(fd, client.http2->take_output());
  }
}

bool FakeServer::serve_grpc_put(Client& client, const FakeHttp2::Call& call) {
  etcdserverpb::PutRequest request;
  if (!request.ParseFromString(call.message)) return false;
  const Deed deed = next_deed();
  if (deed == Deed::hang_up) return false;
  if (deed == Deed::no_answer) return true;
  if (const auto refusal = refusal_of(deed)) {
    client.http2->refuse(call.stream, static_cast<int>(refusal->code), refusal->message);
    return true;
  }
  etcdserverpb::PutResponse response;
  response.mutable_header()->set_revision(put(request.key(), request.value(), deed != Deed::forget));
  client.http2->answer(call.stream, response.SerializeAsString());
  if (deed != Deed::forget) tell_watchers(response.header().revision());
  if (deed == Deed::good_bye) client.http2->say_good_bye();
  return true;
}

bool FakeServer::serve_json(Client& client) {
  std::string& buffer = client.buffer;
  const std::size_t head_end = buffer.find("\r\n\r\n");
  if (head_end == std::string::npos) return true;
  const std::size_t length = std::stoul(buffer.substr(buffer.find("Content-Length: ") + 16));
  if (buffer.size() < head_end + 4 + length) return true;
  maybe_stall();
  const std::string body = buffer.substr(head_end + 4, length);
  const std::string target = buffer.substr(5, buffer.find(' ', 5) - 5);
  buffer.erase(0, head_end + 4 + length);
  if (target == "/v3/kv/range") return reply(client.fd, 200, range(body));
  const Deed deed = next_deed();
  if (deed == Deed::hang_up) return false;
  if (deed == Deed::no_answer) return true;
  if (const auto refusal = refusal_of(deed)) {
    return reply(client.fd, api::http_status(refusal->code), api::encode_error(*refusal));
  }
  const auto json = boost::json::parse(body);
  const std::int64_t revision =
      put(bytes_of(json.get_object(), "key"), bytes_of(json.get_object(), "value"), deed != Deed::forget);
  return reply(client.fd, 200, header(revision) + "}", deed == Deed::good_bye);
}

std::int64_t FakeServer::put(const std::string& key, const std::string& value, bool is_kept) {
  const std::lock_guard lock(store_->mutex);
  const std::int64_t revision = ++store_->revision;
  if (is_kept) store_->entries[key] = {value, revision};
  return revision;
}

std::string FakeServer::range(const std::string& body) {
  const auto json = boost::json::parse(body);
  const auto& object = json.get_object();
  ++(object.contains("serializable") ? serializable_reads_ : reads_);
  if (!object.contains("range_end")) return header(store_->revision) + "}";
  const std::size_t limit = std::stoul(boost::json::value_to<std::string>(object.at("limit")));
  const std::lock_guard lock(store_->mutex);
  auto at = store_->entries.lower_bound(bytes_of(object, "key"));
  const auto end = store_->entries.lower_bound(bytes_of(object, "range_end"));
  std::string pairs;
  for (std::size_t i = 0; i < limit && at != end; ++i, ++at) {
    pairs += (pairs.empty() ? "" : ",") + (R"({"key":")" + base64(at->first)) + R"(","mod_revision":")" +
             std::to_string(at->second.revision) + R"(","value":")" + base64(at->second.value) + "\"}";
  }
  return header(store_->revision) + R"(,"kvs":[)" + pairs + "]" + (at == end ? "" : R"(,"more":true)") + "}";
}

bool FakeServer::reply(int fd, int status, const std::string& body, bool is_last) {
  std::string text = "HTTP/1.1 " + std::to_string(status) + " Whatever\r\n" + (is_last ? "Connection: close\r\n" : "");
  if (sends_chunks) {
    const std::string first = body.substr(0, body.size() / 2);
    const std::string second = body.substr(first.size());
    char sizes[2][20];
    std::snprintf(sizes[0], sizeof sizes[0], "%zx", first.size());
    std::snprintf(sizes[1], sizeof sizes[1], "%zx", second.size());
    text += "Transfer-Encoding: chunked\r\n\r\n" + std::string(sizes[0]) + "\r\n" + first + "\r\n" + sizes[1] + "\r\n" +
            second + "\r\n0\r\n\r\n";
  } else {
    text += "Content-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body;
  }
  return send_all(fd, text) && !is_last;
}

}  // namespace whitewater::bench
