// This file defines the plain values of the log's interfaces: what the replica appends, where a batch is stored, and
// what is written to the device. A location is a (slot, offset) pair. A slot is one segment file, which keeps its
// number for the lifetime of the directory. Files are reused, and each use is a segment with a new sequence number.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "core/types.hpp"

namespace whitewater::log {

using base::ClusterId;
using base::Incarnation;
using base::Index;
using base::NodeId;
using base::Term;
using core::TermRun;

using Slot = std::uint32_t;  // The number of a segment file.

// Restarts the log after a snapshot was installed. All existing entries are discarded, and the next entry has the index
// `next_index`.
struct LogReset {
  Index next_index;
  Term prev_term;  // The term of the snapshot's last entry, whose index is next_index - 1.
  bool operator==(const LogReset&) const = default;
};

// One write request to the log. All of it must be durable before `token` is reported. Its parts are applied in the
// order hard state, reset, entries. If the first entry's index is already in the log, the new entries replace the log's
// suffix from that index on.
struct LogAppend {
  std::uint64_t token = 0;  // Identifies the append. Tokens must be strictly increasing.
  std::optional<core::HardState> hard_state;
  std::vector<core::Entry> entries;  // The entries to append, which must have consecutive indexes.
  std::optional<LogReset> reset;
};

// Identifies a log and its owner. `log_id` is chosen at random when the log is created, and seeds every batch checksum.
// So neither the bytes of a client's value nor the data of another log can be mistaken for a batch of this log.
struct LogIdentity {
  ClusterId cluster;  // The cluster's id, or zero until the member belongs to a cluster.
  NodeId node;
  std::uint64_t log_id = 0;
  bool operator==(const LogIdentity&) const = default;
};

// The location on disk of the batch that holds the log entries [first, last]. After a truncation, `last` may be lower
// than the last entry that the batch physically holds.
struct BatchRef {
  Index first;
  Index last;
  std::uint64_t sequence = 0;          // The batch's sequence number.
  std::uint64_t segment_sequence = 0;  // The sequence number of the segment that holds the batch.
  Slot slot = 0;
  std::uint32_t offset_bytes = 0;
  std::uint32_t length_bytes = 0;
  bool operator==(const BatchRef&) const = default;
};

// A range [first, last] of intact entries that have the same term. An index and a term identify the same entry on every
// member and at all times.
struct EntrySpan {
  Index first;
  Index last;
  Term term;
  Term prev_term;  // The term of entry `first` - 1, or zero if it is unknown.
  bool operator==(const EntrySpan&) const = default;
};

// The bytes [begin, end) of a segment file.
struct ByteRange {
  std::uint32_t begin = 0;
  std::uint32_t end = 0;
  bool operator==(const ByteRange&) const = default;
};

// The state of one segment file (slot) at a point in time.
struct SegmentUse {
  Slot slot = 0;
  // The sequence number of the segment in the file, or zero if the file is free or released.
  std::uint64_t sequence = 0;
  // The number of bytes at the start of the segment file that are written and synced. It is zero if the file holds no
  // segment.
  std::uint32_t durable_bytes = 0;
  bool operator==(const SegmentUse&) const = default;
};

// A block-aligned write of complete blocks to a segment file. `bytes` stays valid and unchanged until the completion is
// reported to the planner.
struct WriteOp {
  std::uint64_t id = 0;
  Slot slot = 0;
  std::uint32_t offset_bytes = 0;
  std::string_view bytes;
};

}  // namespace whitewater::log
