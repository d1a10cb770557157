// Whitewater has three kinds of error, and never mixes them:
// - A rejected request is a value, namely a Result<T> with an Errc.
// - A failure of the environment (a disk error, a corrupt log, the wrong data directory) throws FatalError. main()
//   turns it into a one-line message and a distinct exit code.
// - A bug fails a WW_ASSERT.
//
// Pure code, which does no I/O, never throws.
#pragma once

#include <boost/system/error_code.hpp>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <type_traits>

#include "base/result.hpp"

namespace whitewater::base {

// The reasons why a request was rejected or why its outcome is unknown; is_outcome_unknown() distinguishes the two.
// Members of different versions send each other these numbers, so add new values only at the end.
enum class Errc {
  no_leader = 1,        // No leader is known, so nothing was proposed.
  not_leader,           // The receiver is no longer the leader and appended nothing.
  leader_changed,       // A leader change interrupted a linearizable read. A retry is safe.
  too_many_requests,    // A bounded queue is full, so nothing was proposed.
  request_too_large,    // The request exceeds the size limit of a proposal.
  timed_out,            // The request timed out, but it may still be applied.
  dropped,              // The proposal was lost in a leader change, and its outcome is unknown.
  stopped,              // This member is shutting down.
  no_space,             // The log's size budget is used up. Writes are rejected until space is freed.
  malformed,            // The bytes cannot be decoded.
  checksum_mismatch,    // The bytes do not match their checksum.
  unsupported_version,  // The format or protocol is newer than this binary supports.
  limit_exceeded,       // A length exceeds its limit.
  wrong_cluster,        // The peer belongs to another cluster.
  wrong_receiver,       // The frame was meant for another member.
  // The member's incarnation is outdated: it is an older run of that member, or it runs on a copied disk.
  stale_incarnation,
  cancelled,
  connection_lost,  // The connection closed before a response arrived.
  // The name or record does not exist. If a DNS lookup fails with this error, discovery does not conclude that there
  // are no peers.
  not_found,
  self_connection,  // The dialled address belongs to this member itself.
  // Another membership change is still uncommitted, or the leader has not yet committed an entry in its term. The
  // request can be retried.
  change_in_progress,
  learner_not_ready,  // The learner has not caught up with the leader yet.
  member_exists,      // The member is already in the configuration, or already has the requested role.
  member_not_found,   // The member is not in the configuration, or does not have the role that the change expects.
  not_needed,         // The receiver already has the data that was offered.
  no_voters,          // The membership change would leave no voter.
  out_of_order,       // A chunk of a transfer does not follow the previous chunk.
  quorum_at_risk,     // After the membership change, the reachable members would not form a majority.
  dns_no_name,        // The name does not exist in DNS (NXDOMAIN), or has no address.
  dns_silent,         // No DNS server responded, so it is unknown whether the name exists.
  dns_refused,        // A DNS server refused the query (REFUSED).
  dns_failed,         // A DNS server failed to answer the query (SERVFAIL).
  dns_unreachable,    // Nothing listens at the DNS server's address.
  not_trusted,        // The two processes could not authenticate each other as members.
  last_whole_store,   // The membership change would leave no voter with an intact store.
  only_copy_damaged,  // The cluster's only store is damaged, so a new member could not get a copy.
};
// The highest error number that a peer message may carry. Decoders accept every number up to this one, including
// numbers that only a later version defines.
inline constexpr std::uint16_t errc_wire_max = 1023;

const boost::system::error_category& error_category() noexcept;
inline boost::system::error_code make_error_code(Errc code) noexcept {
  return {static_cast<int>(code), error_category()};
}

// Returns whether a request that failed with `code` may have taken effect nevertheless.
[[nodiscard]] bool is_outcome_unknown(boost::system::error_code code) noexcept;

template <class T>
using Result = boost::system::result<T>;

// The server's exit codes. 0 means a clean stop, 1 an unexpected failure, and 2 invalid options or an invalid
// configuration file.
enum class ExitCode : int {
  ok = 0,
  failure = 1,
  usage = 2,
  // The data directory is unusable: it is inaccessible, read-only, locked, owned by another member, or on a network
  // file system.
  data_directory = 3,
  corrupt = 4,       // The log or the store is damaged, and the member does not guess at its content.
  newer_format = 5,  // A newer version wrote the data.
  disk = 6,          // An I/O error occurred at run time. Such errors are never retried.
  network = 7,       // The listen address is not usable.
  superseded = 8,    // A newer incarnation of this member exists, or the member was removed.
};

class FatalError : public std::runtime_error {
 public:
  FatalError(ExitCode code, const std::string& message) : std::runtime_error(message), code_(code) {}
  [[nodiscard]] ExitCode code() const noexcept { return code_; }

 private:
  ExitCode code_;
};

// Converts an error code to an Errc for a peer message, which can carry only Whitewater's own errors. An error of any
// other category becomes connection_lost.
[[nodiscard]] inline Errc errc_of(boost::system::error_code error) {
  return !error || error.category() == error_category() ? static_cast<Errc>(error.value()) : Errc::connection_lost;
}

}  // namespace whitewater::base

template <>
struct boost::system::is_error_code_enum<whitewater::base::Errc> : std::true_type {};
