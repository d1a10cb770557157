#include "cli/snapshot_download.hpp"

#include <deque>

#include "api/proto/rpc.pb.h"
#include "base/sha256.hpp"
#include "cli/long_work.hpp"
#include "client/http_stream.hpp"
#include "client/login.hpp"
#include "client/messages.hpp"

namespace whitewater::cli {
namespace {

// The extra timeout for the first chunk of a snapshot. A member reads its entire store before it sends the first byte.
constexpr auto first_blob_limit = std::chrono::minutes(5);

struct DownloadProblem {
  std::string text;
  bool is_refusal = false;  // Whether the error is final, because every other member would refuse the request too.
  bool has_no_leader = false;
};

DownloadProblem refusal_in(unsigned status, const std::string& body) {
  const auto error = client::error_in(body);
  const client::ServerAnswer answer =
      client::judge_answer(false, status == 200 ? 500 : status, error ? error->json : body);
  const bool needs_user = answer.error == api::Error::user_name_empty;
  return {answer.message + (needs_user ? "; where auth is enabled, it needs --user root" : ""),
          answer.meaning == client::AnswerMeaning::refused, answer.error == api::Error::no_leader};
}

std::optional<DownloadProblem> read_blobs(client::HttpStream& stream, std::chrono::milliseconds silence_max,
                                          const SnapshotSink& sink, const backup::Progress& progress,
                                          Downloaded& done) {
  base::Sha256 sum;
  std::optional<std::uint64_t> remaining_bytes;
  while (true) {
    auto read = stream.next(work_stop().wakeup, Clock::now() + silence_max +
                                                    (remaining_bytes ? std::chrono::minutes(0) : first_blob_limit));
    check_not_stopped();
    if (const auto* problem = std::get_if<client::HttpProblem>(&read))
      return DownloadProblem{"cut off: " + problem->text};
    const auto* line = std::get_if<client::HttpStream::Line>(&read);
    if (line == nullptr) return DownloadProblem{"it sends nothing any more"};
    etcdserverpb::SnapshotResponse result;
    if (line->status != 200 || !client::read_result(line->text, result)) return refusal_in(line->status, line->text);
    if (!remaining_bytes) done.time = time_of_day();
    if (result.has_header()) {
      done.cluster = base::ClusterId(result.header().cluster_id());
      done.revision = result.header().revision();
    }
    const std::string& blob = result.blob();
    const bool is_digest = remaining_bytes == 0;
    if (is_digest && blob != sum.take_digest()) return DownloadProblem{"the snapshot does not match its SHA-256"};
    sink.take(blob);
    done.size_bytes += blob.size();
    if (is_digest) return std::nullopt;
    sum.add(blob);
    remaining_bytes = result.remaining_bytes();
    progress("saving", done.size_bytes, done.size_bytes + *remaining_bytes);
  }
}

std::optional<DownloadProblem> download_from(const client::Endpoint& endpoint, std::chrono::milliseconds timeout,
                                             const SnapshotSink& sink, const backup::Progress& progress,
                                             Downloaded& done) {
  client::Request request =
      request_of(client::reading("/etcdserverpb.Maintenance/Snapshot"), etcdserverpb::SnapshotRequest());
  if (const auto refused = log_in(endpoint, request, Clock::now() + timeout)) {
    const auto* reply = std::get_if<client::HttpReply>(&*refused);
    return reply != nullptr ? refusal_in(reply->status, reply->body)
                            : DownloadProblem{std::get<client::HttpProblem>(*refused).text};
  }
  auto opened = client::HttpStream::open(endpoint, request, Clock::now() + timeout, done.had_leader);
  if (const auto* problem = std::get_if<client::HttpProblem>(&opened)) return DownloadProblem{problem->text};
  return read_blobs(std::get<client::HttpStream>(opened), timeout, sink, progress, done);
}

}  // namespace

Downloaded download_snapshot(const client::Target& client, Leader leader, const SnapshotSink& sink,
                             const backup::Progress& progress) {
  struct Attempt {
    const client::Endpoint* endpoint;
    bool needs_leader;
  };
  std::deque<Attempt> attempts;
  for (const client::Endpoint& endpoint : client.endpoints) attempts.push_back({&endpoint, true});
  std::string problems;
  for (; !attempts.empty() && sink.begin(); attempts.pop_front()) {
    const auto [endpoint, needs_leader] = attempts.front();
    Downloaded done;
    done.endpoint = describe(*endpoint);
    done.had_leader = needs_leader;
    const auto problem = download_from(*endpoint, client.timeout, sink, progress, done);
    if (!problem) return done;
    if (problem->is_refusal) throw base::FatalError(base::ExitCode::corrupt, done.endpoint + ": " + problem->text);
    if (needs_leader && leader == Leader::preferred && problem->has_no_leader) {
      attempts.push_back({endpoint, false});
    } else {
      problems += (problems.empty() ? "" : "; ") + done.endpoint + ": " + problem->text;
    }
  }
  throw base::FatalError(base::ExitCode::network, "no snapshot was saved: " + problems);
}

}  // namespace whitewater::cli
