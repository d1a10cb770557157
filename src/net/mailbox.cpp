#include "net/mailbox.hpp"

#include <boost/asio/post.hpp>
#include <iterator>

namespace whitewater::net {

void Mailbox::add(Letter letter) {
  if (is_closed_) return;
  if (gathered_.empty()) asio::post(from_, [self = shared_from_this()] { self->flush(); });
  gathered_.push_back(std::move(letter));
}

void Mailbox::flush() {
  if (gathered_.empty()) return;  // closed meanwhile
  bool is_first = false;
  {
    const std::scoped_lock lock(mutex_);
    is_first = crossing_.empty();
    crossing_.insert(crossing_.end(), std::move_iterator(gathered_.begin()), std::move_iterator(gathered_.end()));
  }
  gathered_.clear();
  if (is_first) asio::post(to_, [self = shared_from_this()] { self->deliver(); });
}

void Mailbox::deliver() {
  {
    const std::scoped_lock lock(mutex_);
    delivered_.swap(crossing_);
  }
  for (Letter& letter : delivered_) letter.work(std::exchange(letter.subject, nullptr).get());
  delivered_.clear();
}

void Mailbox::close() {
  is_closed_ = true;
  gathered_.clear();
  crossing_.clear();
  delivered_.clear();
}

}  // namespace whitewater::net
