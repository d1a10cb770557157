#include "api/protobuf_log.hpp"

#include <google/protobuf/stubs/common.h>

// Since version 22 protobuf logs through Abseil.
#if GOOGLE_PROTOBUF_VERSION >= 4022000
#include <absl/log/globals.h>
#else
#include <google/protobuf/stubs/logging.h>
#endif

namespace whitewater::api {

void silence_protobuf_log() {
  [[maybe_unused]] static const bool is_silenced = [] {
#if GOOGLE_PROTOBUF_VERSION >= 4022000
    absl::SetMinLogLevel(absl::LogSeverityAtLeast::kFatal);
#else
    google::protobuf::SetLogHandler(nullptr);
#endif
    return true;
  }();
}

}  // namespace whitewater::api
