// SourceWatch: the watch of all the source's keys. etcd takes minutes to cut a large revision into fragments, so it asks for none.
// It cuts the responses itself as their bytes arrive, which also bounds its memory and each turn of the reactor. Reactor thread.
#pragma once

#include "standby/source/connection.hpp"

namespace whitewater::standby {

struct WatchedChanges {
  std::vector<kv::Change> changes{};
  bool is_fragment = false;    // their last revision may go on
  kv::Revision compacted = 0;  // not zero: the watch has ended for that
};

class SourceWatch {
 public:
  SourceWatch(std::shared_ptr<Connection> connection, kv::Revision from);

  // Nothing: no bytes have come for this long.
  net::Awaitable<Answer<std::optional<WatchedChanges>>> next(base::Duration time);

 private:
  std::shared_ptr<Connection> connection_;
  std::unique_ptr<Connection::Call> call_;
  std::string unparsed_;       // the beginning of a field
  bool is_continued_ = false;  // the source has called the present response a fragment
};

}  // namespace whitewater::standby
