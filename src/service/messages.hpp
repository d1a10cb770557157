// Includes the generated protobuf messages of etcd's API, for the services that use them. A service does not set a
// response's `header` field, because the header is passed separately in the Reply.
#pragma once

#include "api/proto/rpc.pb.h"

namespace whitewater::service {

namespace pb = ::etcdserverpb;

}  // namespace whitewater::service
