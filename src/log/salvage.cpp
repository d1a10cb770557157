#include "log/salvage.hpp"

#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <tuple>

#include "base/assert.hpp"
#include "log/salvage_survey.hpp"

namespace whitewater::log {
namespace {

static_assert(spare_slot_kept_bytes == 2 * block_bytes);

void merge_pieces(std::vector<SalvagedPiece> pieces, SalvagedLog& log) {
  std::sort(pieces.begin(), pieces.end(), [](const SalvagedPiece& a, const SalvagedPiece& b) {
    return std::tie(a.term, a.batch.first, a.batch.sequence, a.batch.slot, a.found_at_bytes) <
           std::tie(b.term, b.batch.first, b.batch.sequence, b.batch.slot, b.found_at_bytes);
  });
  for (SalvagedPiece& piece : pieces) {
    const bool is_same_term = !log.spans.empty() && log.spans.back().term == piece.term;
    if (is_same_term && piece.batch.first <= log.spans.back().last.next()) {
      EntrySpan& span = log.spans.back();
      if (span.prev_term.is_zero() && span.first == piece.batch.first) span.prev_term = piece.prev_term;
      if (piece.batch.last <= span.last) continue;
      piece.batch.first = span.last.next();
      piece.prev_term = piece.term;
      span.last = piece.batch.last;
    } else {
      // The entries on both sides of the gap have the same term, so the missing entries in between have that term too.
      if (is_same_term) piece.prev_term = piece.term;
      log.spans.push_back({piece.batch.first, piece.batch.last, piece.term, piece.prev_term});
    }
    log.pieces.push_back(piece);
  }
}

}  // namespace

SalvagedLog salvage(LogImage& image) {
  Survey seen = survey(image);
  SalvagedLog log;
  log.log_id = seen.log_id;
  for (const auto& [point, header] : seen.headers) {
    log.node = NodeId(header.node_id);
    if (header.cluster_id != 0) log.cluster = ClusterId(header.cluster_id);
  }
  if (!seen.runs.empty()) log.next_incarnation = Incarnation(seen.runs.rbegin()->first + 1);
  if (auto end = prove_end(seen)) {
    log.hard_state = end->hard_state;
    log.last_index = end->last.first;
    log.last_term = end->last.term;
    log.idle_slots = std::move(end->idle_slots);
  }
  seen.batches = std::vector<SeenBatch>();
  merge_pieces(std::move(seen.pieces), log);
  return log;
}

std::vector<core::Entry> read_salvaged(LogImage& image, const SalvagedLog& log, Index first, Index last, Term term,
                                       std::size_t bytes_max) {
  std::vector<core::Entry> entries;
  std::size_t bytes = 0;
  auto piece = std::partition_point(log.pieces.begin(), log.pieces.end(), [&](const SalvagedPiece& p) {
    return std::tie(p.term, p.batch.last) < std::tie(term, first);
  });
  for (Index next = first; next <= last && piece != log.pieces.end(); ++piece) {
    if (piece->term != term || piece->batch.first > next) break;
    const auto read = image.read(piece->batch.slot, piece->found_at_bytes, piece->batch.length_bytes);
    if (!read) break;
    auto found = read_entries(piece->batch, log.log_id, next, nullptr, *read);
    if (!found) break;
    for (core::Entry& entry : *found) {
      WW_ASSERT(entry.index == next);
      bytes += record_bytes(entry);
      if (next > last || (!entries.empty() && bytes > bytes_max)) return entries;
      if (!entry.payload.empty()) entry.payload = core::SharedBytes(std::string(entry.payload.view()));
      entries.push_back(std::move(entry));
      next = next.next();
    }
  }
  return entries;
}

std::vector<Slot> spare_slots(const SalvagedLog& log, Index upto) {
  std::set<Slot> spare(log.idle_slots.begin(), log.idle_slots.end());
  for (const SalvagedPiece& piece : log.pieces) {
    if (piece.batch.last > upto) spare.erase(piece.batch.slot);
  }
  return {spare.begin(), spare.end()};
}

}  // namespace whitewater::log
