// Delivery: turns the events of one watch into messages where that takes work: previous values, fragments, or a long
// revision. gRPC and HTTP's chunks state a message's size first, so a long message is measured in one pass and handed out
// in parts in a second one. Between two steps it holds no previous value and no slice. Pure; owned by ClientWatches.
#pragma once

#include <cstdint>
#include <memory>
#include <utility>
#include <variant>
#include <vector>

#include "watch/long_revision.hpp"

namespace whitewater::watch {

// The events of a long revision that a watch wants.
struct Selection {
  std::shared_ptr<LongRevision> revision;
  api::WatchCreateRequest request;
};

struct DeliveryOptions {
  bool wants_previous = false;
  std::size_t message_bytes = 0;  // the events beyond go into another fragment
  std::size_t part_bytes = 0;
};

// Previous values that the next steps will read, and that only the disk may have.
struct ColdRecords {
  std::vector<kv::RecordId> ids;
  kv::Revision revision = 0;  // a read at this one keeps all of them from being erased
};

class Delivery {
 public:
  // Of `selection`, or of `events` where that is null. All three outlive it.
  Delivery(EventPool& pool, const Events& events, const Selection* selection, DeliveryOptions options)
      : pool_(pool), events_(events), selection_(selection), options_(options) {}

  enum class Pause : std::uint8_t {
    working,
    lacks_room,
    compacted,  // the remaining events are gone
    broken,     // a compaction has removed something of a message that has begun
  };
  using Step = std::variant<Pause, api::WatchResponse>;
  // Does a bounded amount of work. Without room it hands out short messages alone. The response lacks its watch_id.
  [[nodiscard]] Step step(const kv::Store& store, bool has_room);
  [[nodiscard]] bool is_done() const { return is_done_; }
  // After a step: what should be loaded into the store's cache before the next one. That one works without it too.
  [[nodiscard]] ColdRecords take_cold_records() { return std::exchange(cold_, {}); }
  // The last response was not of a short message.
  [[nodiscard]] bool has_taken_room() const { return has_taken_room_; }

 private:
  struct Cursor {
    std::size_t slice = 0;
    std::size_t event = 0;
  };
  struct Message {
    Cursor first;
    std::size_t bytes = 0;  // as limits count them
    std::size_t unsent_events = 0;
    std::size_t unsent_bytes = 0;  // in protobuf
    std::size_t json_bytes = 0;    // of all its events
    bool is_measured = false;
    bool is_fragment = false;
    bool has_begun = false;
  };
  enum class Scan : std::uint8_t { ended, stopped, paused, compacted };

  // Calls visit(event, previous) from the cursor on, and stops before the event for which that returns false.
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
  std::size_t slices_searched_ = 0;  // for cold records
  bool is_started_ = false;
  bool is_done_ = false;
  bool has_taken_room_ = false;
};

}  // namespace whitewater::watch
