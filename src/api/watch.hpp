// Watch: the messages of etcd's service Watch. Plain data; a service makes the answers, a codec writes them.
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
  kv::Revision start_revision = 0;  // 0: from the next one on
  bool progress_notify = false;
  bool no_put = false;     // filters
  bool no_delete = false;  //
  bool prev_kv = false;
  std::int64_t watch_id = 0;  // 0: the server chooses one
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
// A request without a member that this version knows is ignored.
using WatchRequest = std::variant<std::monostate, WatchCreateRequest, WatchCancelRequest, WatchProgressRequest>;

using WatchEvent = kv::Change;

// A change as all its watchers hold it. Nothing of it that a codec reads ever changes, so any thread may encode it. Any
// thread may be its last holder.
class HeldEvent : public WatchEvent {
 public:
  explicit HeldEvent(WatchEvent event) : WatchEvent(std::move(event)), pair_bytes_(message_size_bytes(kv)) {}
  ~HeldEvent() { count_in(nullptr); }
  HeldEvent(const HeldEvent&) = delete;
  HeldEvent& operator=(const HeldEvent&) = delete;

  // The size of its pair in protobuf, which each delivery needs several times.
  [[nodiscard]] std::size_t pair_bytes() const { return pair_bytes_; }
  [[nodiscard]] std::size_t memory_bytes() const { return overhead_bytes + kv.key.size() + kv.value.size(); }
  // From now on its memory is a part of this sum, which outlives it; null: of none. On the replica's thread.
  void count_in(base::SharedCount* total_bytes) const {
    if (total_bytes_ != nullptr) *total_bytes_ -= memory_bytes();
    total_bytes_ = total_bytes;
    if (total_bytes_ != nullptr) *total_bytes_ += memory_bytes();
  }
  [[nodiscard]] bool is_counted_in(const base::SharedCount& total_bytes) const { return total_bytes_ == &total_bytes; }

 private:
  static constexpr std::size_t overhead_bytes = 288;  // the object, and what its owners keep of it

  std::size_t pair_bytes_;
  mutable base::SharedCount* total_bytes_ = nullptr;
};
using SharedEvent = std::shared_ptr<const HeldEvent>;

struct WatchResponse {
  std::int64_t watch_id = 0;
  bool is_created = false;
  bool is_canceled = false;
  kv::Revision compact_revision = 0;  // of a watch that was cancelled because its history is gone
  std::string cancel_reason = {};
  bool is_fragment = false;  // more events of the same revision follow
  std::vector<SharedEvent> events = {};
  // One for each event, or empty when the client has not asked for them.
  std::vector<SharedEvent> previous = {};
  // A long message comes to the codec in parts, with nothing between them. The client sees one message.
  bool is_continuation = false;      // its events follow those of the last part
  std::size_t later_bytes = 0;       // event_size_bytes() of the events in the parts to come
  std::size_t later_json_bytes = 0;  // their event_json_bytes(); in the first part alone

  // What the event has replaced; null: nothing, or the client has not asked.
  [[nodiscard]] const HeldEvent* previous_of(std::size_t event) const {
    return event < previous.size() ? previous[event].get() : nullptr;
  }
};

// The size of an event in JSON, with the comma or the bracket behind it. `previous` may be null. HTTP states the size of a
// chunk first, and a long message is never in memory as a whole.
[[nodiscard]] std::size_t event_json_bytes(const HeldEvent& event, const HeldEvent* previous);
// Of those that the response holds.
[[nodiscard]] std::size_t events_json_bytes(const WatchResponse& response);

}  // namespace whitewater::api
