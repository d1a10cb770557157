// Who holds an office, seen from outside: the value of the oldest key of the election. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "api/proto/rpc.pb.h"

namespace whitewater::cli {

class ElectionView {
 public:
  using Holders = std::vector<etcdserverpb::RangeResponse>;

  // What was there when the view began, and then the responses of a watch from the next revision on. Returns what is to be
  // shown: an answer with one key for each holder and each new proposal of the holder.
  [[nodiscard]] Holders on_range(const etcdserverpb::RangeResponse& answer);
  [[nodiscard]] Holders on_watch(const etcdserverpb::WatchResponse& response);

 private:
  std::map<std::int64_t, mvccpb::KeyValue> candidates_;  // by the revision in which their keys were created
};

}  // namespace whitewater::cli
