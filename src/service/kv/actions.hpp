// Defines the state that WriteFsm and ReadFsm inspect, and the actions that they return. A KvCall executes each action,
// and then requests the next one unless the call has ended. The pointers in an action stay valid as long as its state
// machine exists. All of this is used on the replica's thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <variant>

#include "net/memory_share.hpp"
#include "service/disk_reader.hpp"
#include "service/guard.hpp"
#include "service/host.hpp"
#include "service/kv/pair_reader.hpp"
#include "service/kv/txn_reader.hpp"
#include "status/call_samples.hpp"

namespace whitewater::service {

struct KvOptions {
  // The maximum size of a request in its protobuf encoding. The default is etcd's.
  std::size_t max_request_bytes = 1'572'864;
  std::size_t max_txn_ops = 128;
  PairLimits pairs = {};
};

// The state that all calls of the KV service share. The KvService owns it.
struct KvState {
  KvOptions options;
  Host& host;
  net::MemoryShare& answers;  // The memory budget for responses that are being built.
  TxnReader txns{answers};
  DiskReader key_reader{"key-read"};
  DiskReader list_reader{"list-read"};
  std::uint64_t calls = 0;  // The number of KV calls that have reached the replica.
  status::CallSamples samples{};
};

// The form in which the key-value pairs of a range are returned.
enum class RangeForm : std::uint8_t {
  whole,  // As one kv::RangeResponse. This is for callers inside this process, which read only a few keys.
  // As the response to a Range call. A long response is sent in chunks, and its ResponseHeader precedes the key-value
  // pairs.
  message,
  // As the response to a RangeStream call. A long response is sent in chunks, and its ResponseHeader follows the
  // key-value pairs.
  stream,
};

namespace action {

struct Refuse {
  api::Status status;
};

// Each of the next six actions makes a client's KV request wait, for example for a permission check or a read barrier.
// Most of them can also fail the request with an error.
struct AskGuard {
  Need need;
};
struct AwaitBarrier {};
struct AwaitSource {};  // Waits until this standby cluster has caught up with its source cluster.
struct AwaitSlice {};
struct MeasureAnswer {
  const kv::Command* write;
};
struct AllowLargeRequest {
  std::size_t request_bytes;
};

// Forwards the write from this standby cluster to its source cluster. That completes the call, unless the standby has
// been promoted in the meantime.
struct Forward {
  const kv::Command* write;
};

// The next four actions are final: each yields the response or the error for the client's KV request, and no further
// action follows it.
struct Propose {
  std::string command;
};
struct ReadRange {
  kv::RangeRequest* request;
  RangeForm form;
};
struct ReadTxn {
  kv::TxnRequest* request;
};
// Reads the key-value pairs for the response to a write that has already been applied.
struct ReadAnswer {
  std::shared_ptr<kv::Txn> unread;
  kv::Revision revision;
};

// The fast path for reading a single key. It completes the call if the key can be read without waiting, and does
// nothing otherwise.
struct TryKey {
  const kv::RangeRequest* request;
};

}  // namespace action

using Action = std::variant<action::AwaitBarrier, action::Refuse, action::AskGuard, action::AwaitSlice,
                            action::MeasureAnswer, action::AllowLargeRequest, action::Propose, action::ReadRange,
                            action::ReadTxn, action::ReadAnswer, action::TryKey, action::AwaitSource, action::Forward>;

}  // namespace whitewater::service
