// FileSource: the peers file (peers_file.hpp), read again at every question, which also follows the symlink swaps of
// projected volumes. A missing, empty or unusable file is "no information": the known peers stay, and no member takes
// itself for alone because of it. Owned by the server, reactor thread. Does not write the file: `whitewater discover
// --output` does.
#pragma once

#include <set>
#include <string>

#include "base/log_line.hpp"
#include "discovery/dns/resolver.hpp"
#include "discovery/peer_source.hpp"
#include "discovery/peers_file.hpp"

namespace whitewater::discovery {

struct FileSourceOptions {
  std::string path;
  std::uint16_t default_port = 8090;
  ResolverOptions resolver;
};

class FileSource final : public PeerSource {
 public:
  // Each bad entry is logged once. `log` must outlive this.
  FileSource(net::Executor executor, FileSourceOptions options, base::LogSink& log);

  [[nodiscard]] std::string_view name() const override { return "file"; }
  net::Awaitable<base::Result<PeerSet>> discover() override;
  [[nodiscard]] const PeerSet& last_known() const override { return set_; }
  net::Awaitable<base::Result<std::vector<net::Endpoint>>> resolve(std::string host, std::uint16_t port) override;
  // What is wrong with the entries of the newest reading.
  [[nodiscard]] const std::vector<std::string>& bad_entries() const { return bad_entries_; }

 private:
  void take(PeersFile file);
  void warn_once(const std::string& entry);

  FileSourceOptions options_;
  base::LogSink& log_;
  Resolver resolver_;
  CandidateBook book_;
  PeerSet set_;  // the book's, with what the file states
  std::uint32_t expect_ = 0;
  std::string token_;
  std::vector<std::string> bad_entries_;
  std::set<std::string> warned_;
};

}  // namespace whitewater::discovery
