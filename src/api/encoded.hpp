// Encoded holds a message of src/api/proto in protobuf's wire format. Messages that have no C++ struct of their own
// pass between a gateway and the services in this form, so the gateway does not need to know their types. It is plain
// data.
#pragma once

#include <string>

namespace whitewater::api {

struct Encoded {
  std::string bytes;
  bool operator==(const Encoded&) const = default;
};

}  // namespace whitewater::api
