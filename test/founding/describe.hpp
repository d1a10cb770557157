// The messages and actions of a bootstrap as one line each, for transcripts and for the report of a failed test.
#pragma once

#include <string>

#include "founding/bootstrap.hpp"

namespace whitewater::founding {

inline std::string describe(const FounderSet& set) {
  std::string text = "founders";
  for (const auto& founder : set.founders) text += " " + founder.name + "/" + base::to_hex(founder.node_id);
  return text;
}

inline std::string describe(const BootstrapRequest& request) {
  if (const auto* hello = std::get_if<Hello>(&request)) return "HELLO from " + describe(hello->sender);
  if (const auto* prepare = std::get_if<Prepare>(&request)) {
    return "PREPARE to " + base::to_hex(prepare->receiver) + " " + describe(prepare->set);
  }
  if (const auto* commit = std::get_if<Commit>(&request)) {
    return "COMMIT to " + base::to_hex(commit->receiver) + " cluster " + base::to_hex(commit->cluster_id);
  }
  if (const auto* abort = std::get_if<Abort>(&request)) {
    return "ABORT to " + base::to_hex(abort->receiver) + " set " + base::to_hex(abort->set_hash);
  }
  return "GOODBYE from " + base::to_hex(std::get<Goodbye>(request).sender);
}

inline std::string describe(const BootstrapReply& reply) {
  if (const auto* hello = std::get_if<HelloReply>(&reply)) return "HELLO reply: " + describe(hello->info);
  const auto& ack = std::get<Ack>(reply);
  if (ack.accepted) return base::to_hex(ack.node_id) + " accepts, " + std::string(describe(ack.state));
  return base::to_hex(ack.node_id) + " refuses: " + ack.reason;
}

inline std::string describe(const BootstrapMeta& meta) {
  std::string text(describe(meta.state));
  if (!meta.cluster_id.is_zero()) text += " of " + base::to_hex(meta.cluster_id);
  if (meta.set_hash != 0) text += " set " + base::to_hex(meta.set_hash);
  return text;
}

inline std::string describe(const BootstrapAction& action) {
  if (const auto* send = std::get_if<SendExchange>(&action)) {
    return "send to " + describe(send->address) + ": " + describe(send->request);
  }
  if (const auto* persist = std::get_if<Persist>(&action)) return "persist " + describe(persist->meta);
  if (const auto* reply = std::get_if<SendReply>(&action)) return "reply " + describe(reply->reply);
  if (const auto* found = std::get_if<Found>(&action)) {
    return "found cluster " + base::to_hex(found->cluster_id) + ": " + core::describe(found->configuration);
  }
  if (const auto* join = std::get_if<Join>(&action)) return "join cluster " + base::to_hex(join->cluster_id);
  if (const auto* seen = std::get_if<PeerSeen>(&action)) return "seen " + describe(seen->info);
  if (const auto* orphaned = std::get_if<Orphaned>(&action)) {
    return "orphaned by cluster " + base::to_hex(orphaned->cluster_id);
  }
  return "refuse: " + std::get<Refuse>(action).reason;
}

}  // namespace whitewater::founding
