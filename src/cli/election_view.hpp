// Tracks the leader of an election as an observer. The leader's proposal is the value of the election's oldest key. The
// class does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "api/proto/rpc.pb.h"

namespace whitewater::cli {

class ElectionView {
 public:
  using Holders = std::vector<etcdserverpb::RangeResponse>;

  // Call on_range() with the election's current keys, and then on_watch() with each response of a watch that starts at
  // the next revision. Both return one RangeResponse for each change of the leader or of the leader's value. Each
  // RangeResponse contains only the leader's key.
  [[nodiscard]] Holders on_range(const etcdserverpb::RangeResponse& answer);
  [[nodiscard]] Holders on_watch(const etcdserverpb::WatchResponse& response);

 private:
  // The keys of the election's candidates, indexed by their create revision.
  std::map<std::int64_t, mvccpb::KeyValue> candidates_;
};

}  // namespace whitewater::cli
