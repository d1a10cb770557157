// ClientWatches manages the watches on one client's stream, according to etcd's rules. It takes the client's requests
// and produces the responses in order, one at a time, as fast as the client reads them. For a slow client it holds only
// the revision at which to continue reading, and the responses from one batch of history (a Piece).
//
// Watches that are up to date ("in step") are notified by the Hub. A watch that starts at a past revision first reads
// the history, in a group with other such watches. A group that has started reading never moves back, so a new watch
// delays neither the up-to-date watches nor those that are catching up.
//
// The class does no I/O. The call that serves the stream owns it, and it runs on the replica's thread.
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
  // For a watch that allows fragments, a response is split at about this size. The default is etcd's maximum request
  // size plus 512 KiB.
  std::size_t fragment_bytes = 1'572'864 + 512 * 1024;
  // For a watch with prev_kv that has not asked for fragments, a response is still split if it exceeds this size.
  std::size_t whole_bytes = 64UL << 20;
  // The number of changes that are matched against the watches before control returns to the event loop.
  std::size_t changes_per_turn = 2000;
  // The number of events that one batch of changes may produce. It needs its own limit because many watches may match
  // the same change.
  std::size_t piece_events = 10'000;
  // A long watch response is built and encoded in parts of this size, so that it is never in memory all at once. This
  // applies to responses that have previous values (prev_kv) or come from a very large revision.
  std::size_t part_bytes = 256UL << 10;
  // Called with the total memory that this stream's watches need. If it returns false, that much memory is not
  // available, and the new watch is refused.
  std::function<bool(std::size_t bytes)> hold = [](std::size_t) { return true; };
};

// Watch events share a memory budget. This struct says which kinds of work still fit into it. Short responses with
// recent changes are always allowed.
struct Room {
  // Whether there is memory to read another batch of changes (a Piece) from the store.
  bool for_piece = true;
  // Whether there is memory to build another part of a long watch response.
  bool for_part = true;
};

struct Outgoing {
  kv::Revision header_revision = 0;
  api::WatchResponse response;
  // Whether `response` holds all or part of a long message. Such output counts against the memory budget for watch
  // events, and is produced only while Room::for_part is true.
  bool has_taken_room = false;
  // True if another response is already queued and complete, so that the next ClientWatches::take() is certain to
  // return it.
  bool is_followed = false;
};

class ClientWatches final : public Follower {
 public:
  // `on_news` is called when take() may have a new response. It must not call back into this object. `hub` must outlive
  // this object.
  ClientWatches(Hub& hub, ClientOptions options, std::function<void()> on_news);
  ~ClientWatches() override;
  ClientWatches(const ClientWatches&) = delete;
  ClientWatches& operator=(const ClientWatches&) = delete;

  void on_request(const kv::Store& store, const api::WatchRequest& request);
  // Queues the response that rejects a request to create a watch.
  void refuse(kv::Revision revision, std::string reason);
  [[nodiscard]] bool all_of(const std::function<bool(const api::WatchCreateRequest&)>& predicate) const;
  // Queues a progress notification for each watch that has asked for them and has had no event since the previous call.
  void on_progress_time();
  // Call this before the stream closes. The client will resume each watch after the last revision that it has received,
  // and that revision may be compacted by now. If so, this function queues a progress notification with the current
  // revision. The client then resumes from there, instead of failing with a compaction error.
  void prepare_to_resume(const kv::Store& store);

  // Does a bounded amount of work, and returns the next response if one is ready.
  [[nodiscard]] std::optional<Outgoing> take(const kv::Store& store, Room room = {});
  // Call this when the response from the last take() has been written and its memory released.
  void on_written() { count_lists(0); }
  // Returns the uncached store records that hold the prev_kv values of upcoming watch events. Call it directly after
  // take(), and load the records from disk before the next take(). See Delivery::take_cold_records.
  [[nodiscard]] ColdRecords take_cold_records() { return delivery_ ? delivery_->take_cold_records() : ColdRecords(); }
  // Returns whether the last take() could make no progress because the memory budget did not allow it.
  [[nodiscard]] bool lacks_room() const { return lacks_room_; }
  // Long messages are read from the store part by part while they are sent. Returns true if a compaction has removed
  // the events of a message that is only partly sent. The stream must then be aborted, and the client resumes its
  // watches on a new one.
  [[nodiscard]] bool is_broken() const { return is_broken_; }
  // Removes a batch of watches without sending responses, so that a stream with many watches can be closed in steps.
  // Returns false when no watch is left.
  bool remove_some();
  // Returns whether take() has more work to do, even if its last call returned no response.
  [[nodiscard]] bool has_work() const;
  // Returns whether this stream holds events, so that aborting it would free memory.
  [[nodiscard]] bool holds_events() const { return lists_bytes_ > 0; }
  [[nodiscard]] std::size_t count() const { return watches_.size(); }
  // Returns the number of queued responses. The caller uses it to slow down a client that sends requests faster than it
  // reads the responses.
  [[nodiscard]] std::size_t waiting_count() const { return waiting_.size(); }

  void on_change(kv::Revision revision) override;

 private:
  struct Group;
  struct Watch {
    std::int64_t id = 0;
    // A number that is unique within the stream, unlike `id`, which the client may reuse.
    std::uint64_t serial = 0;
    // The client's request. An empty key has been replaced by a single zero byte.
    api::WatchCreateRequest request;
    // The first revision whose changes this watch wants.
    kv::Revision next = 0;
    // The earliest revision at which the client would resume this watch.
    kv::Revision resumes_at = 0;
    Group* group = nullptr;
    // Whether the watch has had an event since the last on_progress_time().
    bool has_had_events = false;
    // The events collected for this watch's next response, while a batch of the store's changes is matched against the
    // watches.
    Events changes;

    // Returns the estimated memory of the watch. Its keys count four times, because copies exist in the watch, its
    // group, the hub and a queued response.
    [[nodiscard]] std::size_t size_bytes() const {
      return 4 * (sizeof(Watch) + request.key.size() + request.range_end.size());
    }
    [[nodiscard]] kv::KeyRange range() const { return {request.key, request.range_end}; }
    [[nodiscard]] bool wants(const kv::Change& change) const {
      return change.kv.mod_revision >= next && !(change.is_delete ? request.no_delete : request.no_put);
    }
  };
  // The progress of matching one batch of changes against a group's watches. Matching can take several calls, because
  // one revision may have too many changes to process at once.
  struct Look {
    explicit Look(Piece wanted) : piece(std::move(wanted)), upto(piece.upto) {}
    Piece piece;
    std::size_t next = 0;  // The index of the next change in the batch `piece` to compare with the watches' key ranges.
    std::size_t events = 0;         // The number of watch events produced so far from the batch of changes in `piece`.
    kv::Revision upto;              // The last revision that this scan covers.
    std::vector<Watch*> concerned;  // The watches that have matched at least one change.
  };
  // A set of watches that read the history together, from a shared position.
  struct Group {
    explicit Group(std::uint64_t seed) : watches(seed) {}
    WatchedRanges<Watch> watches;
    // The next revision to read, or nullopt if there is nothing to read.
    std::optional<kv::Revision> position;
    std::optional<Look> look;
    bool has_begun = false;
  };
  // A queued response. If it needs previous values from the store, it is completed only when the client is ready to
  // read it.
  struct Waiting {
    Outgoing outgoing;
    bool wants_previous = false;
    bool wants_fragments = false;
    // Set if the response is for a revision that is too large to hold in memory. `outgoing` then has no events, and
    // this object says which ones to read from the store when the response is sent.
    std::unique_ptr<Selection> selection = nullptr;
    // The serial number of the watch that this response belongs to.
    std::uint64_t serial = 0;

    [[nodiscard]] bool is_ready() const { return !wants_previous && !wants_fragments && !selection; }
  };

  void create(const kv::Store& store, const api::WatchCreateRequest& request);
  void cancel(const kv::Store& store, std::int64_t id);
  [[nodiscard]] std::int64_t choose_id(std::int64_t wanted);
  void respond(kv::Revision header_revision, api::WatchResponse response);
  void add(Watch& watch);
  [[nodiscard]] Group& group_in_past(kv::Revision next);
  void remove(Watch& watch);

  // These two functions advance a group of watches through the history. They return false if nothing could be read, for
  // example because the memory budget does not allow it.
  bool read_in_past(const kv::Store& store, bool has_room);
  bool read_on(const kv::Store& store, Group& group, bool has_room);
  void end_look(Group& group, kv::Revision upto);
  void select_from_long(Group& group, kv::Revision revision);
  void respond_with_events(const Watch& watch, kv::Revision upto, Events events);
  void look_on(Group& group);
  void drop_look(Group& group);
  void cancel_compacted(const kv::Store& store, Group& group);
  void join_those_in_step(Group& group);
  // Returns whether the watch has finished reading past revisions and now gets new changes as they happen. It is false
  // for a watch whose start revision is still in the future.
  [[nodiscard]] bool is_in_step(const Watch& watch) const;
  // Returns whether the stream has at least one watch, and all its watches are up to date.
  [[nodiscard]] bool are_in_step() const;
  void maybe_tell_progress();
  [[nodiscard]] std::optional<Outgoing> take_waiting(const kv::Store& store, bool has_room);
  [[nodiscard]] Outgoing pop_waiting();
  [[nodiscard]] Outgoing cancel_waiting(const kv::Store& store);
  // Returns the watch that a queued response belongs to, or null if that watch has been cancelled.
  [[nodiscard]] Watch* watch_of(const Waiting& waiting);
  void count_lists(std::size_t handed_out);

  Hub& hub_;
  ClientOptions options_;
  std::function<void()> on_news_;
  std::map<std::int64_t, Watch> watches_;
  std::size_t watches_bytes_ = 0;
  std::int64_t next_id_ = 0;
  Group in_step_;
  // The groups of watches that are catching up on past revisions, oldest first. At most two groups fetch history at a
  // time. A third group collects new watches until one of the first two has finished.
  std::list<Group> in_past_;
  std::uint64_t turns_in_past_ = 0;
  std::deque<Waiting> waiting_;
  std::optional<Delivery> delivery_;  // The state of delivering the first response in `waiting_`.
  std::size_t waiting_events_ = 0;
  // The memory that this stream uses for vectors of event pointers, not counting the events themselves. This amount is
  // also included in EventPool::lent_bytes(), the total for all watchers.
  std::size_t lists_bytes_ = 0;
  std::uint64_t last_serial_ = 0;
  bool lacks_room_ = false;
  bool is_broken_ = false;
  bool is_progress_wanted_ = false;
};

}  // namespace whitewater::watch
