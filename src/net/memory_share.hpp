// MemoryShare: bytes that many requests hold together, under one bound that follows the MemoryPool. Each request counts its
// own in a Part, which gives them back when it ends. It counts, and allocates nothing. Any thread, but each Part on one at a
// time. Threads that grow at the same moment may pass the bound by one part each.
#pragma once

#include <boost/intrusive/list.hpp>
#include <cstddef>
#include <iterator>
#include <limits>

#include "base/assert.hpp"
#include "base/shared_count.hpp"
#include "net/memory_pool.hpp"

namespace whitewater::net {

class MemoryShare {
 private:
  using Hook = boost::intrusive::list_base_hook<boost::intrusive::link_mode<boost::intrusive::auto_unlink>>;

 public:
  // Parts up to this size may use an eighth more than the bound, so that large requests that never end do not keep them
  // out.
  static constexpr std::size_t small_bytes_max = 16UL << 10;

  explicit MemoryShare(std::size_t bytes_max = std::numeric_limits<std::size_t>::max() / 2)
      : account_({bytes_max}, nullptr) {}
  // `pool` outlives it.
  MemoryShare(ShareTerms terms, MemoryPool& pool) : account_(terms, &pool) {}
  ~MemoryShare() { WW_ASSERT_MSG(held_bytes() == 0, "every part gives its bytes back"); }
  MemoryShare(const MemoryShare&) = delete;
  MemoryShare& operator=(const MemoryShare&) = delete;

  // As of now.
  [[nodiscard]] std::size_t bytes_max() const { return account_.bytes_max(); }
  [[nodiscard]] std::size_t held_bytes() const { return account_.held_bytes; }
  [[nodiscard]] bool is_full() const { return held_bytes() >= bytes_max(); }
  // It is full, or has refused a part and has had no room for it since: clients that stand still must give way.
  [[nodiscard]] bool is_tight() const { return is_full() || held_bytes() + refused_bytes_ > bytes_max(); }
  // Not even a small part is sure to fit.
  [[nodiscard]] bool is_exhausted() const { return !has_room(0, small_bytes_max); }

  class Part {
   public:
    // `share` outlives it.
    explicit Part(MemoryShare& share) : share_(share) {}
    ~Part() { hold(0); }
    Part(const Part&) = delete;
    Part& operator=(const Part&) = delete;

    // Sets the bytes that this part holds. False when it would grow beyond the bound; then nothing changes.
    [[nodiscard]] bool try_hold(std::size_t bytes) {
      if (bytes > bytes_ && !share_.has_room(bytes_, bytes)) {
        if (bytes <= share_.bytes_max()) share_.refused_bytes_ = bytes;
        return false;
      }
      hold(bytes);
      return true;
    }
    // The same for memory that is taken already, whether it fits or not.
    void hold(std::size_t bytes) {
      if (bytes == bytes_) return;
      if (share_.refused_bytes_ != 0 && !share_.is_tight()) share_.refused_bytes_ = 0;
      share_.account_.held_bytes += bytes - bytes_;
      share_.small_bytes_ += if_small(bytes) - if_small(bytes_);
      bytes_ = bytes;
    }

   protected:
    MemoryShare& share_;

   private:
    std::size_t bytes_ = 0;
  };

  // A part that may wait for room. All of them are on one thread.
  class QueuedPart : public Part, public Hook {
   public:
    using Part::Part;

    [[nodiscard]] bool try_hold_in_turn(std::size_t bytes) {
      if (!is_linked()) share_.growing_.push_back(*this);
      return try_hold(bytes);
    }
    // Another part began to grow after this one. When memory is short the youngest gives up, so that the older ones can
    // finish one after the other. If all gave up, none might ever finish.
    [[nodiscard]] bool has_younger() const {
      return is_linked() && std::next(share_.growing_.iterator_to(*this)) != share_.growing_.end();
    }
  };

 private:
  static std::size_t if_small(std::size_t bytes) { return bytes <= small_bytes_max ? bytes : 0; }
  [[nodiscard]] bool has_room(std::size_t from_bytes, std::size_t to_bytes) const {
    const std::size_t more_bytes = to_bytes - from_bytes;
    const std::size_t total_bytes = held_bytes() + more_bytes;
    if (total_bytes <= account_.guaranteed_bytes()) return true;
    const std::size_t bound = bytes_max();
    if (to_bytes > small_bytes_max) return total_bytes <= bound;
    // Small parts keep their eighth when large ones hold more than the bound.
    return total_bytes <= bound + bound / 8 || small_bytes_ + more_bytes <= bound / 8;
  }

  MemoryPool::Account account_;
  base::SharedCount small_bytes_;  // held in small parts
  base::SharedCount refused_bytes_;
  boost::intrusive::list<QueuedPart, boost::intrusive::base_hook<Hook>, boost::intrusive::constant_time_size<false>>
      growing_;
};

}  // namespace whitewater::net
