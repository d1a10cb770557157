// The generated messages of etcd's API, for the services that take and give them. A service leaves their field `header`
// out: that comes with the Reply.
#pragma once

#include "api/proto/rpc.pb.h"

namespace whitewater::service {

namespace pb = ::etcdserverpb;

}  // namespace whitewater::service
