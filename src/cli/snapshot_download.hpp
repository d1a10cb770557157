// Fetches a snapshot from a member or from an etcd, over the JSON gateway, and checks its SHA-256 on the way. Blocks the
// calling thread. A failure leaves as base::FatalError: network where no endpoint has served it, corrupt for a refusal.
#pragma once

#include <functional>
#include <string_view>

#include "backup/catalog.hpp"
#include "cli/command.hpp"

namespace whitewater::cli {

struct SnapshotSink {
  // Before the bytes of each attempt. False: it cannot begin again.
  std::function<bool()> begin;
  std::function<void(std::string_view)> take;
};

struct Downloaded {
  std::string endpoint;
  std::uint64_t size_bytes = 0;
  backup::Time time;  // the snapshot holds nothing later
  base::ClusterId cluster;
  kv::Revision revision = 0;  // zero from an etcd, which does not say
  bool had_leader = true;
};

// A member without a leader may lack the latest writes. `preferred`: it is asked when no other has served.
enum class Leader : std::uint8_t { required, preferred };

// Tries one endpoint after the other.
[[nodiscard]] Downloaded download_snapshot(const client::Target& client, Leader leader, const SnapshotSink& sink,
                                           const backup::Progress& progress);

[[nodiscard]] inline backup::Time time_of_day() {
  return std::chrono::ceil<std::chrono::milliseconds>(std::chrono::system_clock::now());
}

}  // namespace whitewater::cli
