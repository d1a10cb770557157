#include "cli/snapshot_download.hpp"

#include <boost/json/serialize.hpp>

#include "backup/sha256.hpp"
#include "cli/api_json.hpp"
#include "cli/http_stream.hpp"
#include "cli/login.hpp"
#include "cli/long_work.hpp"

namespace whitewater::cli {
namespace {

// A member reads its whole store once before it sends the first byte.
constexpr auto first_blob_limit = std::chrono::minutes(5);

struct DownloadProblem {
  std::string text;
  bool is_refusal = false;  // every member would say the same
};

DownloadProblem refusal_in(unsigned status, const std::string& body) {
  const auto line = parse_json_object(body).value_or(boost::json::object());
  const auto* error = object_of(line, "error");
  const ServerAnswer answer =
      judge_answer(false, status == 200 ? 500 : status, error != nullptr ? serialize(*error) : body);
  const bool needs_user = answer.message.find("user name is empty") != std::string::npos;
  return {answer.message + (needs_user ? "; where auth is enabled, it needs --user root" : ""),
          answer.meaning == AnswerMeaning::refused};
}

std::optional<DownloadProblem> read_blobs(HttpStream& stream, std::chrono::milliseconds silence_max,
                                          const SnapshotSink& sink, const backup::Progress& progress,
                                          Downloaded& done) {
  backup::Sha256 sum;
  std::optional<std::uint64_t> remaining_bytes;
  while (true) {
    auto read = stream.next(
        stop_wakeup(), CliClock::now() + silence_max + (remaining_bytes ? std::chrono::minutes(0) : first_blob_limit));
    check_not_stopped();
    if (const auto* problem = std::get_if<HttpProblem>(&read)) return DownloadProblem{"cut off: " + problem->text};
    const auto* line = std::get_if<HttpStream::Line>(&read);
    if (line == nullptr) return DownloadProblem{"it sends nothing any more"};
    const auto message = parse_json_object(line->text);
    const auto* result = message ? object_of(*message, "result") : nullptr;
    if (line->status != 200 || result == nullptr) return refusal_in(line->status, line->text);
    if (!remaining_bytes) done.time = time_of_day();
    if (const auto* header = object_of(*result, "header")) {
      done.cluster = base::ClusterId(id_of(*header, "cluster_id"));
      done.revision = int64_of(*header, "revision");
    }
    const std::string blob = bytes_of(*result, "blob");
    const bool is_digest = remaining_bytes == 0;
    if (is_digest && blob != sum.take_digest()) return DownloadProblem{"the snapshot does not match its SHA-256"};
    sink.take(blob);
    done.size_bytes += blob.size();
    if (is_digest) return std::nullopt;
    sum.add(blob);
    remaining_bytes = id_of(*result, "remaining_bytes");
    progress("saving", done.size_bytes, done.size_bytes + *remaining_bytes);
  }
}

std::optional<DownloadProblem> download_from(const CliEndpoint& endpoint, std::chrono::milliseconds timeout,
                                             const SnapshotSink& sink, const backup::Progress& progress,
                                             Downloaded& done) {
  CliRequest request{"/v3/maintenance/snapshot", "{}"};
  if (const auto refused = log_in(endpoint, request, CliClock::now() + timeout)) {
    const auto* reply = std::get_if<HttpReply>(&*refused);
    return reply != nullptr ? refusal_in(reply->status, reply->body)
                            : DownloadProblem{std::get<HttpProblem>(*refused).text};
  }
  auto opened = HttpStream::open(endpoint, request, CliClock::now() + timeout);
  if (const auto* problem = std::get_if<HttpProblem>(&opened)) return DownloadProblem{problem->text};
  return read_blobs(std::get<HttpStream>(opened), timeout, sink, progress, done);
}

}  // namespace

Downloaded download_snapshot(const CliCommand& client, const SnapshotSink& sink, const backup::Progress& progress) {
  std::string problems;
  for (const CliEndpoint& endpoint : client.endpoints) {
    if (!sink.begin()) break;
    Downloaded done;
    done.endpoint = describe(endpoint);
    const auto problem = download_from(endpoint, client.timeout, sink, progress, done);
    if (!problem) return done;
    if (problem->is_refusal) throw base::FatalError(base::ExitCode::corrupt, done.endpoint + ": " + problem->text);
    problems += (problems.empty() ? "" : "; ") + done.endpoint + ": " + problem->text;
  }
  throw base::FatalError(base::ExitCode::network, "no snapshot was saved: " + problems);
}

}  // namespace whitewater::cli
