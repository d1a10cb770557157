// ClientWatches: the watches of one client's stream, with etcd's rules: what the client asks for goes in, and the
// responses come out in order, one at a time, as fast as the client takes them. What it has not taken yet is a revision
// to read on from, and the responses of one piece of history.
//
// Watches that are in step follow the hub. One that begins in the past reads the history first, in a group with others.
// A group that has begun never goes back, so a new watch holds up neither those in step nor those that catch up.
//
// Pure; owned by the stream's call, on the replica's thread.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "api/watch.hpp"
#include "watch/delivery.hpp"
#include "watch/hub.hpp"

namespace whitewater::watch {

struct ClientOptions {
  // A response of a watch that asks for fragments is cut soon after this; etcd's largest request and 512 KiB.
  std::size_t fragment_bytes = 1'572'864 + 512 * 1024;
  // One of any other watch is cut, too, when it has previous values and grows beyond this.
  std::size_t whole_bytes = 64UL << 20;
  std::size_t changes_per_turn = 2000;  // that are looked at without a break
  std::size_t piece_events = 10'000;  // that one piece of work makes of changes: many watches may want the same change
  std::size_t part_bytes = 256UL << 10;  // of previous values and long revisions, handed to the codec at once
  // Told what the watches take in memory together. False: there is no room for more, and the new watch is refused.
  std::function<bool(std::size_t bytes)> hold = [](std::size_t) { return true; };
};

// What the memory for events allows now. Short responses of recent changes need no room.
struct Room {
  bool for_piece = true;  // of history
  bool for_part = true;   // of a long message
};

struct Outgoing {
  kv::Revision header_revision = 0;
  api::WatchResponse response;
  bool has_taken_room = false;  // Room::for_part
  bool is_followed = false;     // the next take() returns a response too, whatever the room
};

class ClientWatches final : public Follower {
 public:
  // `on_news` is called when take() may have something again; it does not call back. The hub outlives this.
  ClientWatches(Hub& hub, ClientOptions options, std::function<void()> on_news);
  ~ClientWatches() override;
  ClientWatches(const ClientWatches&) = delete;
  ClientWatches& operator=(const ClientWatches&) = delete;

  void on_request(const kv::Store& store, const api::WatchRequest& request);
  // Answers a request for a watch that is not created.
  void refuse(kv::Revision revision, std::string reason);
  [[nodiscard]] bool all_of(const std::function<bool(const api::WatchCreateRequest&)>& predicate) const;
  // The client is told of the progress of every watch that asked for it and has had no event since the last call.
  void on_progress_time();
  // A client resumes each watch behind the last revision that it was told. If that is compacted for one of them, the client is told
  // the progress of all.
  void prepare_to_resume(const kv::Store& store);

  // Does a bounded amount of work. Returns a response when there is one.
  [[nodiscard]] std::optional<Outgoing> take(const kv::Store& store, Room room = {});
  // The response of the last take() is in memory no more.
  void on_written() { count_lists(0); }
  // Directly after take(): see Delivery::take_cold_records.
  [[nodiscard]] ColdRecords take_cold_records() { return delivery_ ? delivery_->take_cold_records() : ColdRecords(); }
  // The last take() could do nothing for want of room.
  [[nodiscard]] bool lacks_room() const { return lacks_room_; }
  // A compaction has removed the rest of a message that has begun. The stream has to be cut off; the client resumes.
  [[nodiscard]] bool is_broken() const { return is_broken_; }
  // Before the end of a stream with many watches: removes some without a response. False when none is left.
  bool remove_some();
  // take() has more to do, although it may have returned nothing.
  [[nodiscard]] bool has_work() const;
  // Cutting the stream off would free memory.
  [[nodiscard]] bool holds_events() const { return lists_bytes_ > 0; }
  [[nodiscard]] std::size_t count() const { return watches_.size(); }
  // Responses that wait to be taken. A client that asks for more than it takes is to be read more slowly.
  [[nodiscard]] std::size_t waiting_count() const { return waiting_.size(); }

  void on_change(kv::Revision revision) override;

 private:
  struct Group;
  struct Watch {
    std::int64_t id = 0;
    std::uint64_t serial = 0;         // an id may be used again
    api::WatchCreateRequest request;  // key and range_end as they count
    kv::Revision next = 0;            // wants the changes from here on
    kv::Revision resumes_at = 0;      // its client would, or later
    Group* group = nullptr;
    bool has_had_events = false;  // since the last on_progress_time()
    Events changes;               // of the piece that is looked at

    // The keys are here, in the group, in the hub and in a response that waits.
    [[nodiscard]] std::size_t size_bytes() const {
      return 4 * (sizeof(Watch) + request.key.size() + request.range_end.size());
    }
    [[nodiscard]] kv::KeyRange range() const { return {request.key, request.range_end}; }
    [[nodiscard]] bool wants(const kv::Change& change) const {
      return change.kv.mod_revision >= next && !(change.is_delete ? request.no_delete : request.no_put);
    }
  };
  // A piece that is being looked at. One revision may have more changes than should be looked at without a break.
  struct Look {
    explicit Look(Piece wanted) : piece(std::move(wanted)), upto(piece.upto) {}
    Piece piece;
    std::size_t next = 0;           // of the piece's changes
    std::size_t events = 0;         // that came of them
    kv::Revision upto;              // where it ends
    std::vector<Watch*> concerned;  // they have some
  };
  // Watches that read the changes together.
  struct Group {
    explicit Group(std::uint64_t seed) : watches(seed) {}
    WatchedRanges<Watch> watches;
    std::optional<kv::Revision> position;  // the next revision to read; none: there is nothing to read
    std::optional<Look> look;
    bool has_begun = false;
  };
  // A response that is made when the client takes it, because a previous value is read from the store.
  struct Waiting {
    Outgoing outgoing;
    bool wants_previous = false;
    bool wants_fragments = false;
    std::unique_ptr<Selection> selection = nullptr;  // takes the place of the events
    std::uint64_t serial = 0;                        // of its watch

    [[nodiscard]] bool is_ready() const { return !wants_previous && !wants_fragments && !selection; }
  };

  void create(const kv::Store& store, const api::WatchCreateRequest& request);
  void cancel(const kv::Store& store, std::int64_t id);
  [[nodiscard]] std::int64_t choose_id(std::int64_t wanted);
  void respond(kv::Revision header_revision, api::WatchResponse response);
  void add(Watch& watch);
  [[nodiscard]] Group& group_in_past(kv::Revision next);
  void remove(Watch& watch);

  // Both are false for want of room.
  bool read_in_past(const kv::Store& store, bool has_room);
  bool read_on(const kv::Store& store, Group& group, bool has_room);
  void end_look(Group& group, kv::Revision upto);
  void select_from_long(Group& group, kv::Revision revision);
  void respond_with_events(const Watch& watch, kv::Revision upto, Events events);
  void look_on(Group& group);
  void drop_look(Group& group);
  void cancel_compacted(const kv::Store& store, Group& group);
  void join_those_in_step(Group& group);
  // It follows the hub, and its first revision has come.
  [[nodiscard]] bool is_in_step(const Watch& watch) const;
  [[nodiscard]] bool are_in_step() const;  // all, and there are some
  void maybe_tell_progress();
  [[nodiscard]] std::optional<Outgoing> take_waiting(const kv::Store& store, bool has_room);
  [[nodiscard]] Outgoing pop_waiting();
  [[nodiscard]] Outgoing cancel_waiting(const kv::Store& store);
  // Null when it was cancelled.
  [[nodiscard]] Watch* watch_of(const Waiting& waiting);
  void count_lists(std::size_t handed_out);

  Hub& hub_;
  ClientOptions options_;
  std::function<void()> on_news_;
  std::map<std::int64_t, Watch> watches_;
  std::size_t watches_bytes_ = 0;
  std::int64_t next_id_ = 0;
  Group in_step_;
  std::list<Group> in_past_;  // the oldest first. The first two read, and a third collects watches until one has ended
  std::uint64_t turns_in_past_ = 0;
  std::deque<Waiting> waiting_;
  std::optional<Delivery> delivery_;  // of the first that waits
  std::size_t waiting_events_ = 0;
  std::size_t lists_bytes_ = 0;  // of the pointers to events; counted in the pool
  std::uint64_t last_serial_ = 0;
  bool lacks_room_ = false;
  bool is_broken_ = false;
  bool is_progress_wanted_ = false;
};

}  // namespace whitewater::watch
