// What WriteFsm and ReadFsm look at, and the actions that they return. A KvCall carries an action out, and asks for the
// next one unless the call has ended. The pointers in an action live as long as its state machine. The replica's thread.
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
  std::size_t max_request_bytes = 1'572'864;  // etcd's default, measured as protobuf
  std::size_t max_txn_ops = 128;
  PairLimits pairs = {};
};

// What all calls of KV share. Owned by the KvService.
struct KvState {
  KvOptions options;
  Host& host;
  net::MemoryShare& answers;  // counts what answers hold while they are made
  TxnReader txns{answers};
  DiskReader key_reader{"key-read"};
  DiskReader list_reader{"list-read"};
  std::uint64_t calls = 0;  // that reached the replica
  status::CallSamples samples{};
};

// How the pairs of a range are given out.
enum class RangeForm : std::uint8_t {
  whole,    // in a kv::RangeResponse: for callers in this process, which ask for a few keys
  message,  // as the answer to Range: in chunks if it is long, and the header first
  stream,   // as the answer to RangeStream: in chunks if it is long, and the header last
};

namespace action {

struct Refuse {
  api::Status status;
};

// These wait, and most of them may refuse the call.
struct AskGuard {
  Need need;
};
struct AwaitBarrier {};
struct AwaitSource {};  // of a standby
struct AwaitSlice {};
struct MeasureAnswer {
  const kv::Command* write;
};
struct AllowLargeRequest {
  std::size_t request_bytes;
};

// Ends the call, unless the standby has been promoted meanwhile.
struct Forward {
  const kv::Command* write;
};

// These end the call.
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
// Reads the pairs that answer a write.
struct ReadAnswer {
  std::shared_ptr<kv::Txn> unread;
  kv::Revision revision;
};

// Ends the call if one key can be answered without a wait. Otherwise nothing happens.
struct TryKey {
  const kv::RangeRequest* request;
};

}  // namespace action

using Action = std::variant<action::AwaitBarrier, action::Refuse, action::AskGuard, action::AwaitSlice,
                            action::MeasureAnswer, action::AllowLargeRequest, action::Propose, action::ReadRange,
                            action::ReadTxn, action::ReadAnswer, action::TryKey, action::AwaitSource, action::Forward>;

}  // namespace whitewater::service
