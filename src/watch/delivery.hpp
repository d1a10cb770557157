// Delivery turns the events of one watch into messages when that needs extra work: for prev_kv values, for fragments,
// or for a very large revision (LongRevision).
//
// gRPC messages and HTTP chunks begin with their size. So a long message takes two passes over its events: the first
// computes the size, and the second emits the message in parts.
//
// Each call of step() does a bounded amount of work. To save memory, a Delivery keeps nothing that it has read from the
// store between calls. It does no I/O itself, and ClientWatches owns it.
#pragma once

#include <cstdint>
#include <memory>
#include <utility>
#include <variant>
#include <vector>

#include "watch/long_revision.hpp"

namespace whitewater::watch {

// A revision that is too large to hold in memory, together with the watch request that determines which of its events
// to send.
struct Selection {
  std::shared_ptr<LongRevision> revision;
  api::WatchCreateRequest request;
};

struct DeliveryOptions {
  bool wants_previous = false;
  // The size limit of one message. Further events go into the next fragment.
  std::size_t message_bytes = 0;
  std::size_t part_bytes = 0;
};

// Identifies the uncached records that hold the prev_kv values of upcoming watch events. They may have to be read from
// disk.
struct ColdRecords {
  std::vector<kv::RecordId> ids;
  // While a read at this revision is open, a compaction cannot erase the records in `ids`.
  kv::Revision revision = 0;
};

class Delivery {
 public:
  // Delivers the events that `selection` selects, or `events` if `selection` is null. `pool`, `events` and `selection`
  // must outlive this object.
  Delivery(EventPool& pool, const Events& events, const Selection* selection, DeliveryOptions options)
      : pool_(pool), events_(events), selection_(selection), options_(options) {}

  enum class Pause : std::uint8_t {
    working,
    lacks_room,
    compacted,  // A compaction has removed the remaining events.
    broken,     // A compaction has removed a part of a message that is already partly sent.
  };
  using Step = std::variant<Pause, api::WatchResponse>;
  // Does a bounded amount of work, and returns either a watch response or the reason why there is none. `has_room` is
  // false if the memory budget for watch events is used up, and long responses then have to wait. The caller must set
  // the response's watch_id.
  [[nodiscard]] Step step(const kv::Store& store, bool has_room);
  [[nodiscard]] bool is_done() const { return is_done_; }
  // Returns the records that should be loaded into the store's cache before the next step(). Loading them is only an
  // optimization.
  [[nodiscard]] ColdRecords take_cold_records() { return std::exchange(cold_, {}); }
  // Returns true if the last response from step() needed room in the memory budget for watch events. Only a message
  // larger than 16 KiB needs room, whether it is sent whole or in parts.
  [[nodiscard]] bool has_taken_room() const { return has_taken_room_; }

 private:
  struct Cursor {
    std::size_t slice = 0;
    std::size_t event = 0;
  };
  struct Message {
    Cursor first;
    // The approximate size of the message, which is compared with the size limits.
    std::size_t bytes = 0;
    std::size_t unsent_events = 0;
    std::size_t unsent_bytes = 0;  // The protobuf size of the events that have not been sent yet.
    std::size_t json_bytes = 0;    // The JSON size of all events of the message.
    bool is_measured = false;
    bool is_fragment = false;
    bool has_begun = false;
  };
  enum class Scan : std::uint8_t { ended, stopped, paused, compacted };

  // Calls visit(event, previous) for each event from `cursor_` on. If `visit` returns false, the scan stops and the
  // cursor stays at that event.
  template <class Visit>
  Scan scan(const kv::Store& store, const Visit& visit);
  [[nodiscard]] bool find_cold_records(const kv::Store& store, const Events& events);
  [[nodiscard]] bool is_unaffected(const kv::Store& store) const;
  [[nodiscard]] Step measure(const kv::Store& store, bool has_room);
  [[nodiscard]] Step next_part(const kv::Store& store);
  [[nodiscard]] Step hand_out(api::WatchResponse part, std::size_t size_bytes);
  void add(api::WatchResponse& part, const api::SharedEvent& event, api::SharedEvent previous) const;

  EventPool& pool_;
  const Events& events_;
  const Selection* selection_;
  DeliveryOptions options_;
  Cursor cursor_;
  Message message_;
  ColdRecords cold_;
  // A very large revision is read from the store in chunks. This is the number of chunks that find_cold_records() has
  // already searched for uncached prev_kv values.
  std::size_t slices_searched_ = 0;
  bool is_started_ = false;
  bool is_done_ = false;
  bool has_taken_room_ = false;
};

}  // namespace whitewater::watch
