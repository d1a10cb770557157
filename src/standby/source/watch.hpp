// A standby replicates its source cluster by watching all keys. SourceWatch is the client side of that watch, and runs
// on the reactor thread.
//
// SourceWatch does not ask etcd to fragment responses, because etcd takes minutes to fragment a large revision.
// Instead, it splits each response as the bytes arrive. This also bounds the memory use and the work in each reactor
// iteration.
#pragma once

#include "standby/source/connection.hpp"

namespace whitewater::standby {

struct WatchedChanges {
  std::vector<kv::Change> changes{};
  bool is_fragment = false;  // Whether more changes of the last revision may follow.
  // If not zero, the watched cluster has cancelled the watch because it has compacted up to this revision.
  kv::Revision compacted = 0;
};

class SourceWatch {
 public:
  SourceWatch(std::shared_ptr<Connection> connection, kv::Revision from);

  // Returns the next changes, or nullopt if no bytes have arrived within `time`.
  net::Awaitable<Answer<std::optional<WatchedChanges>>> next(base::Duration time);

 private:
  std::shared_ptr<Connection> connection_;
  std::unique_ptr<Connection::Call> call_;
  std::string unparsed_;       // The received bytes of a protobuf field that is still incomplete.
  bool is_continued_ = false;  // Whether the WatchResponse that is partly received has its `fragment` flag set.
};

}  // namespace whitewater::standby
