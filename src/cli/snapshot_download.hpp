// Downloads a snapshot from a member or from etcd over the JSON gateway, and verifies its SHA-256 while receiving it.
// It blocks the calling thread. It throws base::FatalError, with the code `network` if no endpoint served the snapshot
// and `corrupt` if the request was refused.
#pragma once

#include <functional>
#include <string_view>

#include "backup/catalog.hpp"
#include "cli/command.hpp"

namespace whitewater::cli {

struct SnapshotSink {
  // Called before each download attempt. Returns false if the sink cannot start over, which ends the attempts.
  std::function<bool()> begin;
  std::function<void(std::string_view)> take;
};

struct Downloaded {
  std::string endpoint;
  std::uint64_t size_bytes = 0;
  backup::Time time;  // The snapshot contains no change that was made after this time.
  base::ClusterId cluster;
  kv::Revision revision = 0;  // The snapshot's revision. It is 0 for etcd, which does not report it.
  bool had_leader = true;
};

// Whether the snapshot must come from a member that has a leader, since a member without one may lack the latest
// writes. With `preferred`, a member without a leader is used if no other member serves the snapshot.
enum class Leader : std::uint8_t { required, preferred };

// Downloads a snapshot into `sink`. Tries the endpoints in order until one of them succeeds.
[[nodiscard]] Downloaded download_snapshot(const client::Target& client, Leader leader, const SnapshotSink& sink,
                                           const backup::Progress& progress);

[[nodiscard]] inline backup::Time time_of_day() {
  return std::chrono::ceil<std::chrono::milliseconds>(std::chrono::system_clock::now());
}

}  // namespace whitewater::cli
