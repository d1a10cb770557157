#include "discovery/file_source.hpp"

#include <utility>

#include "base/outside_file.hpp"

namespace whitewater::discovery {

namespace {

constexpr std::size_t warned_max = 256;  // bad entries that are remembered so as not to be reported again

}  // namespace

FileSource::FileSource(net::Executor executor, FileSourceOptions options, base::LogSink& log)
    : options_(std::move(options)),
      log_(log),
      resolver_(executor, options_.resolver),
      book_("file", "not in the peers file") {
  set_ = book_.set();
}

net::Awaitable<base::Result<PeerSet>> FileSource::discover() {
  auto file = base::read_outside_file(options_.path, peers_file_bytes_max);
  if (file.problem.empty()) {
    take(parse_peers_file(file.text, options_.default_port));
  } else {
    bad_entries_.clear();
    book_.on_failure("the peers file " + options_.path + " cannot be read: " + file.problem +
                     "; is its volume mounted, and did the init container write it?");
  }
  set_ = book_.set();
  if (set_.last_error.empty()) {  // the file is good, so look at what DNS says of its names
    set_.last_error = resolver_.trouble().text;
    set_.next_step = resolver_.trouble().next_step;
  }
  set_.expect = expect_;
  set_.token = token_;
  if (!set_.is_known) co_return base::Errc::not_found;
  co_return set_;
}

void FileSource::take(PeersFile file) {
  bad_entries_ = std::move(file.bad);
  for (const auto& entry : bad_entries_) warn_once(entry);
  if (file.expect != 0) expect_ = file.expect;
  if (!file.token.empty()) token_ = file.token;
  if (!file.problem.empty()) {
    book_.on_failure("the peers file " + options_.path + " says nothing: " + file.problem);
  } else {
    book_.on_answer(net::now(), std::move(file.peers), base::Duration(0));
  }
}

void FileSource::warn_once(const std::string& entry) {
  if (warned_.size() >= warned_max || !warned_.insert(entry).second) return;
  log_.warn("discovery", "an entry of the peers file is left out: " + entry, {{"file", options_.path}});
}

net::Awaitable<base::Result<std::vector<net::Endpoint>>> FileSource::resolve(std::string host, std::uint16_t port) {
  return resolver_.resolve(std::move(host), port);
}

}  // namespace whitewater::discovery
