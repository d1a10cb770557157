#include "net/peer/handshake.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"

namespace whitewater::net {
namespace {

bool checks_cluster(Channel channel) { return channel != Channel::discovery; }

base::RunId run_or(base::RunId run, base::Incarnation incarnation) {
  return run.is_zero() ? base::RunId(incarnation.value) : run;
}
base::RunId run_of(const Hello& hello) { return run_or(hello.run, hello.incarnation); }
bool knows_copies(const Hello& hello) { return hello.version_max >= protocol_version_testimony; }

Refused refuse(RefusalReason reason, const LocalIdentity& self, std::string text) {
  return {.refusal = {.reason = reason,
                      .cluster = self.cluster,
                      .node = self.node,
                      .incarnation = self.incarnation,
                      .text = std::move(text)}};
}

// Refuses a dialler that has this member's own id. Either this process has dialled itself, or two processes run on
// copies of one disk.
//
// If one process is active in the cluster and one is still starting, the result marks the starting process as the copy.
// If both are active, the rest of the cluster decides between them.
Refused refuse_own_id(const Hello& hello, const LocalIdentity& self) {
  if (run_of(hello) == self.run || (hello.run.is_zero() && hello.incarnation == self.incarnation)) {
    return refuse(RefusalReason::self_connection, self, "this is the dialling member itself");
  }
  if (self.takes_part && !hello.takes_part && knows_copies(hello)) {
    return refuse(RefusalReason::copied, self, "the dialling member's original runs at " + self.address);
  }
  auto refused = refuse(RefusalReason::self_connection, self, "another process has the dialling member's identity");
  refused.is_own_original = hello.takes_part && !self.takes_part;
  return refused;
}

Refused refuse_run(const Hello& hello, const LocalIdentity& self, const KnownRuns& known, RunVerdict verdict) {
  if (verdict == RunVerdict::superseded) {
    auto refused =
        refuse(RefusalReason::stale_incarnation, self, "a newer run of the dialling member has connected already");
    refused.refusal.incarnation = known.table.newest_incarnation(hello.sender);
    return refused;
  }
  const bool is_copy = verdict == RunVerdict::copied;
  const std::string text = is_copy ? "another process with the dialling member's identity is alive"
                                   : "another process with the dialling member's identity is connected";
  // A dialler with protocol version 1 understands neither `copied` nor `undecided`. Send it `overloaded` instead, which
  // makes it retry.
  if (!knows_copies(hello)) return refuse(RefusalReason::overloaded, self, text);
  return refuse(is_copy ? RefusalReason::copied : RefusalReason::undecided, self, text);
}

PeerInfo describe_dialler(const Hello& hello) {
  return {.channel = hello.channel,
          .version = std::min(hello.version_max, protocol_version_max),
          .cluster = hello.cluster,
          .node = hello.sender,
          .incarnation = hello.incarnation,
          .name = hello.sender_name,
          .address = hello.sender_address,
          .run = run_of(hello),
          .takes_part = hello.takes_part,
          .testimony = hello.testimony,
          .closure = hello.closure};
}

}  // namespace

Hello make_hello(const LocalIdentity& self, Channel channel, base::NodeId receiver, const core::Testimony& testimony) {
  return {.version_min = checks_cluster(channel) ? self.version_min : protocol_version_min,
          .channel = channel,
          .cluster = self.cluster,
          .sender = self.node,
          .receiver = receiver,
          .incarnation = self.incarnation,
          .sender_name = self.name,
          .sender_address = self.address,
          .run = self.run,
          .takes_part = self.takes_part,
          .testimony = testimony};
}

void adapt_to_version(core::Message& message, std::uint16_t version) {
  auto* heartbeat = std::get_if<core::Heartbeat>(&message.body);
  if (heartbeat != nullptr && version < protocol_version_testimony) heartbeat->acknowledged.clear();
  auto* append = std::get_if<core::AppendRequest>(&message.body);
  if (append != nullptr && version < protocol_version_promises) append->promised = {};
  if (version < protocol_version_log_ends) message.status = {};
  auto* pulse = std::get_if<core::Pulse>(&message.body);
  if (pulse != nullptr && pulse->symptom == base::Symptom::entries_lost && version < protocol_version_entries_lost) {
    pulse->symptom = base::Symptom::slow_link;
  }
}

std::uint16_t version_needed(const core::Message& message) {
  if (core::is_of_pulse(message.body)) return protocol_version_pulses;
  std::uint16_t needed = protocol_version_min;
  const auto note = [&](core::EntryType type, const base::SharedBytes& payload) {
    needed = std::max(needed, base::feature_with(&base::FeatureRow::entry_type, static_cast<unsigned>(type)).protocol);
    if (payload.size_bytes() > core::ordinary_payload_bytes_max) {
      needed = std::max(needed, row_of(base::Feature::large_entries).protocol);
    }
  };
  if (const auto* append = std::get_if<core::AppendRequest>(&message.body)) {
    for (const core::Entry& entry : append->entries) note(entry.type, entry.payload);
  }
  if (const auto* forwarded = std::get_if<core::ForwardedProposals>(&message.body)) {
    for (const core::Proposal& one : forwarded->proposals) note(core::type_of_command(one.payload.view()), one.payload);
  }
  return needed;
}

AcceptDecision decide_hello(const Hello& hello, const LocalIdentity& self, const KnownRuns& known) {
  if (hello.version_min > protocol_version_max || hello.version_max < protocol_version_min) {
    return refuse(RefusalReason::unsupported_version, self,
                  "this member speaks protocol versions " + std::to_string(protocol_version_min) + " to " +
                      std::to_string(protocol_version_max) + ", the dialler " + std::to_string(hello.version_min) +
                      " to " + std::to_string(hello.version_max));
  }
  // Check the cluster before the member ids. If the dialler has reached another cluster, every other reason to refuse
  // it is irrelevant.
  const bool is_other_cluster = !self.cluster.is_zero() && hello.cluster != self.cluster;
  if (checks_cluster(hello.channel) && is_other_cluster) {
    return refuse(RefusalReason::wrong_cluster, self,
                  "this member belongs to another cluster, " + base::to_hex(self.cluster) + ", the dialler to " +
                      base::to_hex(hello.cluster));
  }
  if (checks_cluster(hello.channel) && hello.version_max < self.version_min) {
    return refuse(RefusalReason::unsupported_version, self,
                  "this cluster uses what members know from peer protocol " + std::to_string(self.version_min) +
                      " on, and the dialler speaks versions up to " + std::to_string(hello.version_max) +
                      ": start it with the version of whitewater that the other members run");
  }
  // Check for a duplicate member id before checking `hello.receiver`. A dialler with this member's own id must be told
  // about the duplicate, even if it meant to reach a different member.
  if (hello.sender == self.node) return refuse_own_id(hello, self);
  if (!hello.receiver.is_zero() && hello.receiver != self.node) {
    return refuse(RefusalReason::wrong_receiver, self,
                  "this is member " + base::to_hex(self.node) + ", not " + base::to_hex(hello.receiver) +
                      ": the address record is stale");
  }
  if (checks_cluster(hello.channel) && self.cluster.is_zero()) {
    return refuse(RefusalReason::no_cluster, self, "this member belongs to no cluster yet");
  }
  // Record only members of this cluster in the table of known processes. The table is bounded, and an outsider must not
  // be able to evict a member from it.
  if (!self.cluster.is_zero() && !is_other_cluster) {
    const base::RunId current = known.table.current(hello.sender);
    const RunClaim claim{hello.sender, run_of(hello), hello.incarnation, hello.takes_part || hello.run.is_zero()};
    const RunVerdict verdict = known.table.judge(known.now, claim, known.last_heard(hello.sender, current));
    if (verdict != RunVerdict::accepted) return refuse_run(hello, self, known, verdict);
  }
  const auto version = std::min(hello.version_max, protocol_version_max);
  return Accepted{.peer = describe_dialler(hello),
                  .reply = {.version = version,
                            .cluster = self.cluster,
                            .node = self.node,
                            .incarnation = self.incarnation,
                            .name = self.name,
                            .address = self.address,
                            .run = self.run,
                            .takes_part = self.takes_part,
                            .testimony = {},
                            .known_incarnation = known.table.earlier_incarnation(hello.sender)}};
}

AcceptDecision on_first_frame(const Frame& frame, const LocalIdentity& self, const KnownRuns& known) {
  if (frame.type != FrameType::hello) {
    return refuse(RefusalReason::malformed, self, "the first frame of a connection is a hello");
  }
  const auto hello = decode_hello(frame.payload);
  if (hello.has_error()) return refuse(RefusalReason::malformed, self, "the hello does not decode");
  auto decision = decide_hello(*hello, self, known);
  if (auto* refused = std::get_if<Refused>(&decision)) refused->dialler = describe_dialler(*hello);
  return decision;
}

Refused refuse_plain_text(const Frame& first) {
  const auto hello = decode_hello(first.payload);
  const bool knows_tls = hello && hello->version_max >= protocol_version_tls;
  Refused refused;
  refused.refusal.reason = knows_tls ? RefusalReason::plain_text : RefusalReason::unsupported_version;
  refused.refusal.text =
      "members of this cluster must use TLS: give the refused one their secret or a certificate (peer_secret_file, "
      "peer_cert_file), or run `whitewater peers open`";
  return refused;
}

base::Result<DialDecision> decide_reply(const Frame& frame, const Hello& sent) {
  if (frame.type == FrameType::refused) {
    auto refusal = decode_refusal(frame.payload);
    if (refusal.has_error()) return refusal.error();
    return DialDecision(std::move(*refusal));
  }
  if (frame.type != FrameType::hello_reply) return base::Errc::malformed;
  const auto reply = decode_hello_reply(frame.payload);
  if (reply.has_error()) return reply.error();
  if (reply->version < sent.version_min || reply->version > sent.version_max) return base::Errc::unsupported_version;
  // The acceptor performs the same checks. The dialler repeats them so that it never sends to the wrong member or
  // cluster, whichever software version the acceptor runs.
  if (!sent.receiver.is_zero() && reply->node != sent.receiver) return base::Errc::wrong_receiver;
  if (checks_cluster(sent.channel) && reply->cluster != sent.cluster) return base::Errc::wrong_cluster;
  return DialDecision(PeerInfo{.channel = sent.channel,
                               .version = reply->version,
                               .cluster = reply->cluster,
                               .node = reply->node,
                               .incarnation = reply->incarnation,
                               .name = reply->name,
                               .address = reply->address,
                               .run = run_or(reply->run, reply->incarnation),
                               .takes_part = reply->takes_part,
                               .testimony = reply->testimony,
                               .known_incarnation = reply->known_incarnation,
                               .closure = reply->closure});
}

}  // namespace whitewater::net
