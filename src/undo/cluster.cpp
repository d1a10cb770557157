#include "undo/cluster.hpp"

#include <fmt/format.h>

#include <thread>

#include "base/backoff.hpp"
#include "base/utf8.hpp"
#include "client/http.hpp"

namespace whitewater::undo {
namespace {

// The size limit of a response. The largest key-value pair fits into it twice, even in base64.
constexpr std::size_t page_bytes_max = 32UL << 20;

}  // namespace

bool Refusal::is_too_large() const {
  return is(api::Error::too_many_operations) || says("is too large") || says("larger than max") ||
         says(client::answer_too_long);
}

void refuse_reading(const KeyRange& range) {
  const std::string what = range.end == range.begin + '\0'
                               ? "the key " + base::key_text(range.begin)
                               : fmt::format("all keys from \"{}\" to {}", base::key_text(range.begin),
                                             range.end.empty() ? "the end" : '"' + base::key_text(range.end) + '"');
  throw Refusal("permission denied: this user may not read " + what + ". Select less, or give another --user");
}

Cluster::Cluster(client::Target target, std::string probe_key, const Observer& observer)
    : target_(std::move(target)), probe_key_(std::move(probe_key)), observer_(observer) {
  if (probe_key_.empty()) probe_key_ += '\0';
  try {
    const auto header = response_of<etcdserverpb::RangeResponse>(send(probe_at(0))).header();
    id_ = base::ClusterId(header.cluster_id());
    revision_ = header.revision();
    for (client::Endpoint& endpoint : target_.endpoints) endpoint.speaks_grpc = target_.endpoints[current_].speaks_grpc;
  } catch (const Refusal& refusal) {
    if (refusal.is(api::Error::permission_denied)) refuse_reading({probe_key_, probe_key_ + '\0'});
    throw;
  }
}

client::Request Cluster::probe_at(kv::Revision revision) const {
  etcdserverpb::RangeRequest request;
  request.set_key(probe_key_);
  request.set_count_only(true);
  request.set_revision(revision);
  return client::request_of(client::reading("/etcdserverpb.KV/Range"), request);
}

void Cluster::check_header(const etcdserverpb::ResponseHeader& header) const {
  if (revision_ == 0 || header.cluster_id() == id_.value) return;
  throw base::FatalError(
      base::ExitCode::corrupt,
      fmt::format("{} serves cluster {}, and this command began at cluster {}. Name the endpoints of one cluster",
                  describe(target_.endpoints[current_]), base::to_hex(header.cluster_id()), base::to_hex(id_)));
}

bool Cluster::reaches(kv::Revision revision) {
  try {
    (void)response_of<etcdserverpb::RangeResponse>(send(probe_at(revision)));
    return true;
  } catch (const Refusal& refusal) {
    if (!refusal.is(api::Error::compacted)) throw;
    return false;
  }
}

// Finds the compaction revision by binary search, because the API reports it only in watch responses.
kv::Revision Cluster::history_start() {
  if (reaches(1)) return 1;
  kv::Revision gone = 1;
  kv::Revision reached = revision_;
  while (reached - gone > 1) {
    const kv::Revision middle = gone + (reached - gone) / 2;
    (reaches(middle) ? reached : gone) = middle;
  }
  return reached;
}

client::Outcome Cluster::call_at(const client::Endpoint& endpoint, const client::Request& request) const {
  return client::call({{endpoint}, target_.timeout}, request, target_.deadline());
}

client::Outcome Cluster::get_page(const std::string& path) const {
  client::Endpoint endpoint = target_.endpoints[current_];
  if (std::exchange(endpoint.speaks_grpc, false)) endpoint.login.reset();
  return call_at(endpoint, {path});
}

bool Cluster::is_etcd() {
  if (!is_etcd_) is_etcd_ = get_page("/version").body.find("whitewater") == std::string::npos;
  return *is_etcd_;
}

// Verifies that `endpoint` still serves the same cluster. A write cannot rely on its compare conditions for this,
// because "this key does not exist" could also be true in another cluster.
client::Outcome Cluster::check_endpoint(const client::Endpoint& endpoint) {
  if (is_endpoint_checked_) return {};
  client::Outcome outcome = call_at(endpoint, probe_at(0));
  if (outcome.is_done()) (void)response_of<etcdserverpb::RangeResponse>(outcome.body);
  is_endpoint_checked_ = outcome.is_done();
  return outcome;
}

std::string Cluster::send(client::Request request) {
  request.answer_bytes_max = page_bytes_max;
  return persist([&](const client::Endpoint& endpoint) {
    if (revision_ == 0)
      return client::call_in_either_protocol(target_.endpoints[current_], request, target_.deadline());
    client::Outcome checked = request.is_write ? check_endpoint(endpoint) : client::Outcome();
    return checked.is_done() ? call_at(endpoint, request) : checked;
  });
}

std::string Cluster::persist(const Attempt& attempt) {
  base::Backoff backoff(std::chrono::milliseconds(50), std::chrono::seconds(1));
  std::optional<client::Clock::time_point> deadline;
  while (true) {
    std::string problems;
    bool is_explained = true;
    for (std::size_t left = target_.endpoints.size(); left > 0; --left) {
      client::Outcome outcome = attempt(target_.endpoints[current_]);
      if (outcome.is_done()) return std::move(outcome.body);
      const bool is_final = outcome.fate == client::Fate::refused && !outcome.is_retryable;
      if (is_final || Refusal(outcome.problem).is_too_large()) throw Refusal(outcome.problem);
      problems += (problems.empty() ? "" : "; ") + outcome.problem;
      is_explained = is_explained && (outcome.is_explained || outcome.fate != client::Fate::unreachable);
      if (outcome.fate == client::Fate::unknown) ++unanswered_writes_;
      if (!deadline) deadline = target_.deadline();
      current_ = (current_ + 1) % target_.endpoints.size();
      doubt_endpoint();
      observer_.on_count("waiting for the cluster", 0, 0);
    }
    if (revision_ == 0 && !is_explained) problems += client::advice_on_endpoints;
    if (revision_ == 0 || client::Clock::now() >= deadline) throw base::FatalError(base::ExitCode::network, problems);
    std::this_thread::sleep_for(backoff.take_wait());
  }
}

}  // namespace whitewater::undo
