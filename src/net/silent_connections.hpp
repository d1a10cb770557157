// SilentConnections: those that are accepted and have not said yet who they are, the oldest first. Above the limit the
// oldest is closed, so that silent connections never keep anybody out. Owned by whoever accepts; lives on the reactor
// thread. It has no time-outs: its users do.
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>

#include "base/shared_count.hpp"
#include "net/socket.hpp"

namespace whitewater::net {

class SilentConnections {
 public:
  // `evicted_count` outlives this and counts the connections that were closed to make room.
  SilentConnections(std::size_t count_max, base::SharedCount& evicted_count);
  ~SilentConnections();
  SilentConnections(const SilentConnections&) = delete;
  SilentConnections& operator=(const SilentConnections&) = delete;
  [[nodiscard]] bool empty() const { return entries_.empty(); }
  // Closes every one of them.
  void end_all();

  // One silent connection, for as long as this object lives. `socket` outlives it, and is aborted when it has to make
  // room.
  class Entry {
   public:
    Entry(SilentConnections& owner, TcpSocket& socket);
    ~Entry();
    Entry(const Entry&) = delete;
    Entry& operator=(const Entry&) = delete;

   private:
    friend class SilentConnections;
    void evict();

    SilentConnections& owner_;
    TcpSocket& socket_;
    std::list<Entry*>::iterator place_;
    bool is_listed_ = true;
  };

 private:
  std::size_t count_max_;
  base::SharedCount& evicted_count_;
  std::list<Entry*> entries_;
};

}  // namespace whitewater::net
