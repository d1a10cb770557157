// Encoded: a message of src/api/proto in protobuf's wire format. Messages that have no struct cross between a gateway and
// the services in this form, so a gateway needs to know none of them. Plain data.
#pragma once

#include <string>

namespace whitewater::api {

struct Encoded {
  std::string bytes;
  bool operator==(const Encoded&) const = default;
};

}  // namespace whitewater::api
