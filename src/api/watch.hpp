// The messages of etcd's Watch service, as plain data. The watch service builds the responses, and a codec encodes
// them.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "api/message_size.hpp"
#include "base/shared_count.hpp"
#include "kv/types.hpp"

namespace whitewater::api {

struct WatchCreateRequest {
  std::string key = {};
  std::string range_end = {};
  kv::Revision start_revision = 0;  // The first revision to watch. 0 means the one after the current revision.
  bool progress_notify = false;
  bool no_put = false;     // Whether put events are filtered out.
  bool no_delete = false;  // Whether delete events are filtered out.
  bool prev_kv = false;
  std::int64_t watch_id = 0;  // The id that the client wants. With 0, the server chooses an id.
  bool fragment = false;
  bool operator==(const WatchCreateRequest&) const = default;
};
struct WatchCancelRequest {
  std::int64_t watch_id = 0;
  bool operator==(const WatchCancelRequest&) const = default;
};
struct WatchProgressRequest {
  bool operator==(const WatchProgressRequest&) const = default;
};
// A request on a watch stream. It holds std::monostate, and is ignored, if this version does not know its kind.
using WatchRequest = std::variant<std::monostate, WatchCreateRequest, WatchCancelRequest, WatchProgressRequest>;

using WatchEvent = kv::Change;

// A change of a key, shared by all watches that deliver it. The fields that a codec reads never change, so any thread
// may encode the event. Any thread may also release the last reference to it.
class HeldEvent : public WatchEvent {
 public:
  explicit HeldEvent(WatchEvent event) : WatchEvent(std::move(event)), pair_bytes_(message_size_bytes(kv)) {}
  ~HeldEvent() { count_in(nullptr); }
  HeldEvent(const HeldEvent&) = delete;
  HeldEvent& operator=(const HeldEvent&) = delete;

  // Returns the protobuf size of the event's key-value pair. It is cached because each delivery needs it several times.
  [[nodiscard]] std::size_t pair_bytes() const { return pair_bytes_; }
  [[nodiscard]] std::size_t memory_bytes() const { return overhead_bytes + kv.key.size() + kv.value.size(); }
  // Moves the accounting of this event's memory to the counter `total_bytes`, which must outlive the event. With null,
  // the event is no longer counted anywhere. Call it on the replica's thread.
  void count_in(base::SharedCount* total_bytes) const {
    if (total_bytes_ != nullptr) *total_bytes_ -= memory_bytes();
    total_bytes_ = total_bytes;
    if (total_bytes_ != nullptr) *total_bytes_ += memory_bytes();
  }
  [[nodiscard]] bool is_counted_in(const base::SharedCount& total_bytes) const { return total_bytes_ == &total_bytes; }

 private:
  // The estimated memory of the object itself and of its owners' bookkeeping for it.
  static constexpr std::size_t overhead_bytes = 288;

  std::size_t pair_bytes_;
  mutable base::SharedCount* total_bytes_ = nullptr;
};
using SharedEvent = std::shared_ptr<const HeldEvent>;

struct WatchResponse {
  std::int64_t watch_id = 0;
  bool is_created = false;
  bool is_canceled = false;
  // The compaction revision, if the watch was cancelled because its history has been compacted.
  kv::Revision compact_revision = 0;
  std::string cancel_reason = {};
  bool is_fragment = false;  // Whether more events of the same revision follow in another response.
  std::vector<SharedEvent> events = {};
  // The previous key-value pair of each event. The vector is empty if the client has not asked for prev_kv.
  std::vector<SharedEvent> previous = {};
  // A long message reaches the codec as several consecutive WatchResponses (parts), which the client sees as one
  // message. The next three fields describe the split.
  bool is_continuation = false;  // Whether this part continues the events of the preceding part.
  // A long watch message is split into several WatchResponses. This is the total protobuf size of the events in all
  // later parts of the message.
  std::size_t later_bytes = 0;
  // A long watch message is split into several WatchResponses. In the first part, this is the total JSON size of the
  // events in all later parts. The other parts do not set it.
  std::size_t later_json_bytes = 0;

  // Returns the pair that the event at this index replaced. Returns null if it replaced none, or if the client has not
  // asked for prev_kv.
  [[nodiscard]] const HeldEvent* previous_of(std::size_t event) const {
    return event < previous.size() ? previous[event].get() : nullptr;
  }
};

// Returns the size of an event in JSON, including the comma or bracket after it. `previous` may be null. The size is
// computed in advance because an HTTP chunk begins with its size, and a long message is never in memory all at once.
[[nodiscard]] std::size_t event_json_bytes(const HeldEvent& event, const HeldEvent* previous);
// Returns the sum of event_json_bytes() over the events of the response.
[[nodiscard]] std::size_t events_json_bytes(const WatchResponse& response);

}  // namespace whitewater::api
