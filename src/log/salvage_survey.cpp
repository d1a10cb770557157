#include "log/salvage_survey.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "log/block_reader.hpp"

namespace whitewater::log {
namespace {

class Surveyor {
 public:
  explicit Surveyor(LogImage& image) : image_(image) {}

  Survey run() {
    seen_.slots.resize(image_.slot_count());
    if (!read_headers() && !guess_log_id()) return {};
    for (Slot slot = 0; slot < image_.slot_count(); ++slot) read_slot(slot);
    // Remove duplicates. If a batch was found in two places, keep the intact copy.
    auto& batches = seen_.batches;
    std::sort(batches.begin(), batches.end(), [](const SeenBatch& a, const SeenBatch& b) {
      return a.point != b.point ? a.point < b.point : a.is_whole && !b.is_whole;
    });
    const auto is_same = [](const SeenBatch& a, const SeenBatch& b) { return a.point == b.point; };
    batches.erase(std::unique(batches.begin(), batches.end(), is_same), batches.end());
    for (const auto& [number, parent] : unlinked_) {
      SalvagedPiece& piece = seen_.pieces[number];
      const auto last = seen_.last_at(parent);
      if (last && last->first.next() == piece.batch.first) piece.prev_term = last->term;
    }
    return std::move(seen_);
  }

 private:
  bool read_headers();
  bool guess_log_id();
  void read_slot(Slot slot);
  void note_run(std::uint64_t incarnation, std::uint64_t durable_upto);
  bool note_batch(Slot slot, std::uint32_t offset, const BatchHeader& header, std::string_view batch);
  bool read_records(const BatchHeader& header, std::string_view batch, SalvagedPiece place, SeenBatch& seen);

  LogImage& image_;
  Survey seen_;
  // Lists the entry ranges in `seen_.pieces` that still lack their `prev_term`. Each pair is an index into
  // `seen_.pieces`, and the batch in which run() will look up that term.
  std::vector<std::pair<std::size_t, ChainPoint>> unlinked_;
};

// Records all intact segment headers, and returns whether there are any. If the disk has misdirected a header into
// another segment's file, that header is recorded too, because it still describes its own segment correctly.
bool Surveyor::read_headers() {
  std::vector<std::pair<Slot, SegmentHeader>> found;
  std::map<std::uint64_t, std::uint32_t> count_by_id;
  for (Slot slot = 0; slot < image_.slot_count(); ++slot) {
    const auto block = image_.read(slot, 0, block_bytes);
    SegmentHeader header;
    const HeaderCheck check = block ? check_segment_header(*block, header) : HeaderCheck::damaged;
    if (check == HeaderCheck::newer) seen_.is_understood = false;
    if (check != HeaderCheck::valid) continue;
    found.emplace_back(slot, header);
    const std::uint32_t count = ++count_by_id[header.log_id];
    if (found.size() == 1 || count > count_by_id[seen_.log_id]) seen_.log_id = header.log_id;
  }
  for (const auto& [slot, header] : found) {
    if (header.log_id != seen_.log_id || header.segment_bytes != image_.segment_bytes()) seen_.is_understood = false;
    if (header.log_id != seen_.log_id) continue;
    seen_.headers.emplace(ChainPoint{header.first_batch_sequence - 1, header.prev_crc}, header);
    note_run(header.incarnation, header.durable_upto);
    SeenSlot& place = seen_.slots[slot];
    place.point_sequence = header.first_batch_sequence - 1;
    if (header.slot == slot) place.header_sequence = place.segment_sequence = header.sequence;
  }
  return !found.empty();
}

// Derives the log id from batch checksums, for a log that has no readable segment header. It trusts only the first two
// batches of a segment, whose positions are known. A search of other blocks could hit a client's value that imitates a
// batch header.
bool Surveyor::guess_log_id() {
  for (Slot slot = 0; slot < image_.slot_count(); ++slot) {
    const auto block = image_.read(slot, block_bytes, block_bytes);
    if (!block) continue;
    const std::uint64_t log_id = log_id_that_fits(*block);
    BatchHeader header;
    if (check_batch_header(*block, log_id, header) != HeaderCheck::valid || header.offset_bytes != block_bytes)
      continue;
    if (header.length_bytes > image_.segment_bytes() - 2 * block_bytes) continue;
    const auto next = image_.read(slot, block_bytes + header.length_bytes, block_bytes);
    BatchHeader second;
    if (!next || check_batch_header(*next, log_id, second) != HeaderCheck::valid || second.prev_crc != header.crc)
      continue;
    seen_.log_id = log_id;
    return true;
  }
  return false;
}

void Surveyor::read_slot(Slot slot) {
  const std::uint32_t size = image_.segment_bytes();
  BlockReader reader(image_, slot, size);
  SeenSlot& place = seen_.slots[slot];
  const auto start = reader.view(0, 2 * block_bytes);
  place.begins_blank = !start.empty() && is_blank(start);
  for (std::uint32_t offset = 0; offset < size; offset += block_bytes) {
    const auto block = reader.view(offset, block_bytes);
    if (block.empty()) {
      if (place.unreadable.empty() || place.unreadable.back().end != offset)
        place.unreadable.push_back({offset, offset});
      place.unreadable.back().end += block_bytes;
      continue;
    }
    BatchHeader header;
    const HeaderCheck check = check_batch_header(block, seen_.log_id, header);
    if (check == HeaderCheck::newer) seen_.is_understood = false;
    if (check != HeaderCheck::valid) continue;
    const auto batch =
        header.length_bytes <= size - offset ? reader.view(offset, header.length_bytes) : std::string_view();
    if (!note_batch(slot, offset, header, batch)) continue;
    offset += static_cast<std::uint32_t>(round_up_to_block(sizeof header + header.payload_bytes)) - block_bytes;
  }
}

void Surveyor::note_run(std::uint64_t incarnation, std::uint64_t durable_upto) {
  SeenRun& run = seen_.runs.try_emplace(incarnation, SeenRun{durable_upto, durable_upto}).first->second;
  run = {std::min(run.vouched_min, durable_upto), std::max(run.vouched_max, durable_upto)};
}

// Records a batch whose header is intact, and returns whether its records are intact too.
bool Surveyor::note_batch(Slot slot, std::uint32_t offset, const BatchHeader& header, std::string_view batch) {
  note_run(header.incarnation, header.durable_upto);
  SeenSlot& place = seen_.slots[slot];
  place.point_sequence = std::max(place.point_sequence, header.sequence);
  if (header.offset_bytes == offset) place.segment_sequence = std::max(place.segment_sequence, header.segment_sequence);

  SeenBatch seen;
  seen.point = {header.sequence, header.crc};
  seen.incarnation = header.incarnation;
  seen.segment_sequence = header.segment_sequence;
  seen.prev_crc = header.prev_crc;
  seen.end_bytes = header.offset_bytes + header.length_bytes;
  if (is_payload_intact(header, batch)) {
    const BatchRef ref{
        {}, {}, header.sequence, header.segment_sequence, slot, header.offset_bytes, header.length_bytes};
    seen.is_whole = read_records(header, batch, {{}, {}, ref, offset}, seen);
    seen.may_end_segment = may_end_segment(header, batch, image_.segment_bytes());
    if (!seen.is_whole) seen_.is_understood = false;
  }
  if (!seen.is_whole) {
    seen.tells_hard_state = false;
    seen.hides_records = header.record_count != header.entry_count;
    seen.tells_last = header.entry_count > 0;
    if (seen.tells_last) seen.last = {Index(header.first_index + header.entry_count - 1), Term(header.last_term)};
  }
  seen_.batches.push_back(seen);
  return seen.is_whole;
}

// Decodes the records of one batch. Stores the resulting hard state and last entry in the argument `seen`, and adds the
// location of the batch's entries to the scan's result. Returns false, and adds nothing, if the records contradict each
// other or the header.
bool Surveyor::read_records(const BatchHeader& header, std::string_view batch, SalvagedPiece place, SeenBatch& seen) {
  base::ByteReader reader(batch.substr(sizeof header, header.payload_bytes));
  std::vector<SalvagedPiece> pieces;
  std::uint32_t entries = 0;
  bool is_unlinked = false;
  for (std::uint32_t i = 0; i < header.record_count; ++i) {
    const auto record = read_record(reader, nullptr);
    if (!record) return false;
    if (const auto* state = std::get_if<core::HardState>(&*record)) {
      seen.hard_state = *state;
      seen.tells_hard_state = true;
      continue;
    }
    if (const auto* entry = std::get_if<core::Entry>(&*record)) {
      if (entry->index.value != header.first_index + entries++) return false;
      if (seen.tells_last && (entry->index != seen.last.first.next() || entry->term < seen.last.term)) return false;
      if (!seen.tells_last) is_unlinked = true;
      if (pieces.empty() || pieces.back().term != entry->term) {
        place.term = entry->term;
        place.prev_term = seen.last.term;
        place.batch.first = entry->index;
        pieces.push_back(place);
      }
      pieces.back().batch.last = entry->index;
      seen.last = {entry->index, entry->term};
    } else if (entries > 0) {
      return false;
    } else if (const auto* truncate = std::get_if<TruncateRecord>(&*record)) {
      seen.last = {truncate->from.prev(), truncate->prev_term};
    } else {
      const auto& reset = std::get<LogReset>(*record);
      seen.last = {reset.next_index.prev(), reset.prev_term};
    }
    seen.tells_last = true;
  }
  if (!reader.at_end() || entries != header.entry_count) return false;
  if (is_unlinked) unlinked_.emplace_back(seen_.pieces.size(), seen.parent());
  seen_.pieces.insert(seen_.pieces.end(), pieces.begin(), pieces.end());
  return true;
}

}  // namespace

const SeenBatch* Survey::batch_at(ChainPoint point) const {
  const auto found =
      std::partition_point(batches.begin(), batches.end(), [&](const SeenBatch& b) { return b.point < point; });
  return found != batches.end() && found->point == point ? &*found : nullptr;
}

const SegmentHeader* Survey::header_at(ChainPoint point) const {
  const SegmentHeader* newest = nullptr;
  for (auto [at, end] = headers.equal_range(point); at != end; ++at) {
    if (newest == nullptr || at->second.sequence > newest->sequence) newest = &at->second;
  }
  return newest;
}

std::optional<TermRun> Survey::last_at(ChainPoint point) const {
  for (;;) {
    if (const SegmentHeader* header = header_at(point)) {
      return TermRun{Index(header->base_index - 1), Term(header->base_prev_term)};
    }
    const SeenBatch* batch = batch_at(point);
    if (batch != nullptr && batch->tells_last) return batch->last;
    if (batch == nullptr || batch->hides_records) return std::nullopt;
    point = batch->parent();
  }
}

Survey survey(LogImage& image) {
  WW_ASSERT(image.segment_bytes() >= segment_bytes_min);
  WW_ASSERT(image.segment_bytes() % block_bytes == 0);
  return Surveyor(image).run();
}

}  // namespace whitewater::log
