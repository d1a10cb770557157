// These functions validate a request without looking at the store. They make the checks that etcd makes before it
// proposes a request, in the same order, so that the first error is the same as etcd's. The API layer calls them for
// every request, and they have no side effects. Errors about revisions or leases come from the store instead.
#pragma once

#include <cstddef>
#include <optional>

#include "kv/types.hpp"

namespace whitewater::kv {

// The equivalent of etcd's --max-txn-ops. It limits each of a transaction's three lists (compare, success and failure).
// The limit for a nested transaction is its parent's limit minus the length of the parent's longest list.
inline constexpr std::size_t txn_operations_max = 128;

// Each overload returns the error with which the request must be rejected, or nullopt if the request is valid.
[[nodiscard]] std::optional<ErrorCode> check_request(const RangeRequest& request);
[[nodiscard]] std::optional<ErrorCode> check_request(const PutRequest& request);
[[nodiscard]] std::optional<ErrorCode> check_request(const DeleteRangeRequest& request);
// Returns the error of the first invalid operation, including nested operations. Duplicate keys are reported only if
// nothing else is wrong.
[[nodiscard]] std::optional<ErrorCode> check_request(const TxnRequest& request,
                                                     std::size_t operations_max = txn_operations_max);
// Always accepts the request, because etcd checks a compaction's revision only when it is applied.
[[nodiscard]] std::optional<ErrorCode> check_request(const CompactionRequest& request);
// Validates a put, delete or transaction like the overloads above, and accepts every other command. Lease commands do
// not come directly from clients. The server builds them itself and validates them at that point.
[[nodiscard]] std::optional<ErrorCode> check_request(const Command& command);

// Returns true if neither branch writes, at any nesting level. Such a transaction is served by Store::begin_read and
// does not go through the log.
[[nodiscard]] bool is_read_only(const TxnRequest& request);
// Returns true if either branch puts a key, at any nesting level.
[[nodiscard]] bool has_puts(const TxnRequest& request);
// Returns true if the transaction is read-only, has at least one range, and all its ranges ask for a serializable read.
// Such a transaction is served without a quorum. A transaction that has only compares has not asked for a stale
// response, so it is served linearizably.
[[nodiscard]] bool is_serializable(const TxnRequest& request);

}  // namespace whitewater::kv
