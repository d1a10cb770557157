// ResponseHeader is the header that begins every response of etcd's v3 API. The server layer fills it in once for each
// response. It is plain data.
#pragma once

#include <cstdint>

namespace whitewater::api {

struct ResponseHeader {
  std::uint64_t cluster_id = 0;
  std::uint64_t member_id = 0;  // The id of the member that sends the response.
  // The store's current revision. When a response of the KV service is encoded, the `header_revision` of that response
  // replaces this value.
  std::int64_t revision = 0;
  // The Raft term. It never decreases on one member, because Patroni discards responses with an older term.
  std::uint64_t raft_term = 0;
  bool operator==(const ResponseHeader&) const = default;
};

}  // namespace whitewater::api
