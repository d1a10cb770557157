#include "kv/index_entry.hpp"

#include <deque>
#include <new>
#include <vector>

#include "base/assert.hpp"

namespace whitewater::kv {
namespace {

// Returns the size that the allocator really uses for a request of `bytes`. It rounds up to a multiple of 16 bytes, and
// has four size classes for each power of two.
std::size_t allocated_bytes(std::size_t bytes) {
  const std::size_t step = std::max<std::size_t>(16, std::bit_floor(bytes) / 4);
  return (bytes + step - 1) / step * step;
}

}  // namespace

// Holds one RecordMark for each older revision of a key. A short history is kept in a vector. A long one is kept in a
// deque, which grows and shrinks without copying millions of elements.
class IndexEntry::OlderMarks {
 public:
  [[nodiscard]] std::size_t size() const { return many_ ? many_->size() : few_.size(); }
  [[nodiscard]] const RecordMark& at(std::size_t position) const { return many_ ? (*many_)[position] : few_[position]; }
  [[nodiscard]] std::size_t memory_bytes() const {
    const std::size_t marks = many_ ? size() + size() / 16 : std::bit_ceil(size());
    return sizeof(OlderMarks) + marks * sizeof(RecordMark);
  }

  void prefetch_end() const { __builtin_prefetch(few_.data() + few_.size(), 1); }

  void push_back(const RecordMark& mark) {
    if (few_.size() == few_max) {
      many_ = std::make_unique<std::deque<RecordMark>>(few_.begin(), few_.end());
      few_ = std::vector<RecordMark>();
    }
    if (many_) {
      many_->push_back(mark);
    } else {
      few_.reserve(std::bit_ceil(few_.size() + 1));
      few_.push_back(mark);
    }
  }

  void drop_front(std::size_t count) {
    const std::size_t left = size() - count;
    if (left > few_max) {
      many_->erase(many_->begin(), many_->begin() + static_cast<std::ptrdiff_t>(count));
      return;
    }
    std::vector<RecordMark> kept(left);
    for (std::size_t i = 0; i < left; ++i) kept[i] = at(count + i);
    few_ = std::move(kept);
    many_.reset();
  }

 private:
  static constexpr std::size_t few_max = 1024;

  std::vector<RecordMark> few_;
  std::unique_ptr<std::deque<RecordMark>> many_;
};

static_assert(sizeof(IndexEntry) == 40);

IndexEntry::IndexEntry(std::size_t key_bytes) : key_bytes_(static_cast<std::uint32_t>(key_bytes)) {}
IndexEntry::~IndexEntry() = default;

IndexEntry* IndexEntry::make(std::string_view key) {
  WW_ASSERT(key.size() <= key_bytes_max);
  void* memory = ::operator new(sizeof(IndexEntry) + key.size());
  auto* entry = new (memory) IndexEntry(key.size());
  std::copy(key.begin(), key.end(), reinterpret_cast<char*>(entry + 1));
  return entry;
}

void IndexEntry::destroy(IndexEntry* entry) {
  entry->~IndexEntry();
  ::operator delete(entry);
}

void IndexEntry::prefetch_history_end() const {
  if (older_) older_->prefetch_end();
}

std::size_t IndexEntry::older_count() const { return older_ ? older_->size() : 0; }

std::size_t IndexEntry::mark_count() const { return older_count() + (has_deleted() ? 2 : 1); }

RecordMark IndexEntry::mark(std::size_t position) const {
  if (position < older_count()) return older_->at(position);
  WW_ASSERT(position < mark_count());
  return position + 1 == mark_count() ? newest_mark() : state_.deleted;
}

std::size_t IndexEntry::marks_upto(ReadPoint at) const {
  if (newest() < at.next) return mark_count();
  std::size_t low = 0;
  for (std::size_t high = mark_count() - 1; low < high;) {
    const std::size_t middle = (low + high) / 2;
    if (mark(middle).id() < at.next) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

std::optional<RecordMark> IndexEntry::alive_earlier(ReadPoint at) const {
  const std::size_t upto = marks_upto(at);
  if (upto == 0) return std::nullopt;
  const RecordMark last = mark(upto - 1);
  return last.tombstone ? std::nullopt : std::optional(last);
}

void IndexEntry::push_older(const RecordMark& mark) {
  if (!older_) older_ = std::make_unique<OlderMarks>();
  older_->push_back(mark);
}

void IndexEntry::push(RecordId id, PutOutcome outcome, std::size_t value_bytes) {
  WW_ASSERT(newest() < id);
  WW_ASSERT(id.main > 0);
  WW_ASSERT(id.sub < record_sub_lease);
  WW_ASSERT(outcome.version <= version_max);
  WW_ASSERT(value_bytes >> (low_bits + high_bits) == 0);
  if (has_deleted()) push_older(state_.deleted);
  const bool is_put = outcome.version != 0;
  if (is_put && main_ != 0) push_older(newest_mark());
  const Put put{outcome.create_revision, static_cast<std::uint64_t>(outcome.version), value_bytes >> low_bits};
  state_ = is_put ? State{.put = put} : State{.deleted = newest_mark()};
  is_alive_ = is_put ? 1 : 0;
  main_ = id.main;
  sub_ = id.sub;
  value_bytes_low_ = value_bytes & ((1U << low_bits) - 1);
}

void IndexEntry::drop_oldest(std::size_t count) {
  WW_ASSERT(count < mark_count());
  if (count < older_count()) {
    older_->drop_front(count);
    return;
  }
  if (count > older_count()) state_.deleted = {};
  older_.reset();
}

std::size_t IndexEntry::memory_bytes() const {
  return allocated_bytes(sizeof(IndexEntry) + key_bytes_) + (older_ ? older_->memory_bytes() : 0);
}

}  // namespace whitewater::kv
