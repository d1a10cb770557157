#include "core/lineage.hpp"

#include <algorithm>
#include <utility>

#include "base/codec.hpp"
#include "base/crc32c.hpp"
#include "base/protobuf.hpp"

namespace whitewater::core {
namespace {

// A checksum of the entry's index and request id. Each process numbers its requests from a random start, so an entry
// that is proposed after a disk was restored almost certainly gets another checksum than the original entry at that
// index.
std::uint32_t stamp_of(const Entry& entry) {
  if (entry.request == RequestId()) return 0;
  std::string bytes;
  base::ByteWriter writer(bytes);
  writer.u64(entry.index.value);
  writer.u64(entry.request.node.value);
  writer.u64(entry.request.sequence);
  return std::max<std::uint32_t>(base::crc32c(bytes), 1);
}

// Stores the checksum of `entry` in `spans[at]` if `entry` is the second log entry of its term. After a restore from
// older disks, two leaders may have used the same term. Every term starts with an identical no-op, so the second entry
// is the first that can tell their logs apart.
//
// If there is a gap before `spans[at]`, the start of the term is unknown, and no checksum is stored.
void stamp_if_second(std::vector<TermSpan>& spans, std::size_t at, const Entry& entry) {
  TermSpan& span = spans[at];
  if (entry.index == span.first.next() && at > 0 && spans[at - 1].last.next() == span.first)
    span.stamp = stamp_of(entry);
}

}  // namespace

void Lineage::append(const Entry& entry) {
  extend(entry.index, entry.index, entry.term);
  stamp_if_second(spans, spans.size() - 1, entry);
}

void Lineage::extend(Index first, Index last, Term term) {
  // Drop the index ranges of terms greater than `term`. Terms never decrease along a log, so those ranges cannot
  // precede the entries being added. They must be left over from entries that were replaced.
  while (!spans.empty() && spans.back().term > term) spans.pop_back();
  if (!spans.empty() && spans.back().term == term) {
    spans.back().last = last;
    return;
  }
  if (spans.size() == lineage_spans_max) spans.erase(spans.begin());
  spans.push_back({first, last, term});
}

void Lineage::truncate_from(Index index) {
  while (!spans.empty() && spans.back().first >= index) spans.pop_back();
  if (spans.empty() || spans.back().last < index) return;
  spans.back().last = index.prev();
  if (spans.back().last == spans.back().first) spans.back().stamp = 0;
}

std::optional<Term> Lineage::term_at(Index index) const {
  const auto span = std::ranges::lower_bound(spans, index, {}, &TermSpan::last);
  return span != spans.end() && span->first <= index ? std::optional(span->term) : std::nullopt;
}

Lineage lineage_of(const LogStart& log, const Lineage& noted, Index committed) {
  if (log.last_index.is_zero()) return {};
  const Index first = log.terms.empty() ? log.last_index.next() : log.terms.front().first;
  const bool knows_previous = log.prev_term && first > Index(1);
  Lineage lineage{noted.spans, committed};
  lineage.truncate_from(std::min(noted.committed.next(), knows_previous ? first.prev() : first));
  if (knows_previous) lineage.extend(first.prev(), first.prev(), *log.prev_term);
  for (std::size_t i = 0; i < log.terms.size(); ++i) {
    const Index last = i + 1 < log.terms.size() ? log.terms[i + 1].first.prev() : log.last_index;
    if (log.terms[i].first <= last) lineage.extend(log.terms[i].first, last, log.terms[i].term);
  }
  for (std::size_t i = 0; i < lineage.spans.size(); ++i) {
    TermSpan& span = lineage.spans[i];
    if (span.last == span.first) continue;
    const auto same = std::ranges::find(noted.spans, span.term, &TermSpan::term);
    if (same != noted.spans.end() && same->first == span.first) span.stamp = same->stamp;
    if (!log.entries.empty() && span.first.next() >= log.entries.front().index) {
      stamp_if_second(lineage.spans, i, log.entries[span.first.next() - log.entries.front().index]);
    }
  }
  return lineage;
}

std::optional<Index> find_fork(const Lineage& one, const Lineage& other) {
  const Index committed = std::min(one.committed, other.committed);
  for (const TermSpan& a : one.spans) {
    for (const TermSpan& b : other.spans) {
      if (a.term == b.term) {
        if (a.stamp == 0 || b.stamp == 0 || a.stamp == b.stamp) continue;
        return a.first == b.first ? a.first.next() : std::min(a.first, b.first);
      }
      // Different terms at the same index are a fork only if both sides have committed that index. Uncommitted entries
      // may differ, because a later leader replaces them.
      const Index overlap = std::max(a.first, b.first);
      if (overlap <= std::min({a.last, b.last, committed})) return overlap;
    }
  }
  return std::nullopt;
}

// Encodes indexes and terms as varints of the difference from the previous value, which keeps them short.
std::string encode(const Lineage& lineage) {
  std::string bytes;
  base::ByteWriter writer(bytes);
  base::append_varint(bytes, lineage.committed.value);
  TermSpan previous;
  for (const TermSpan& span : lineage.spans) {
    base::append_varint(bytes, span.first - previous.last);
    base::append_varint(bytes, span.last - span.first);
    base::append_varint(bytes, span.term.value - previous.term.value);
    writer.u32(span.stamp);
    previous = span;
  }
  return bytes;
}

std::optional<Lineage> decode_lineage(std::string_view bytes) {
  const auto committed = base::take_varint(bytes);
  if (!committed) return std::nullopt;
  Lineage lineage{{}, Index(*committed)};
  for (TermSpan previous; !bytes.empty(); previous = lineage.spans.back()) {
    const auto gap = base::take_varint(bytes);
    const auto length = base::take_varint(bytes);
    const auto terms = base::take_varint(bytes);
    base::ByteReader reader(bytes);
    const std::uint32_t stamp = reader.u32();
    if (!gap || !length || !terms || !reader.ok()) return std::nullopt;
    bytes.remove_prefix(sizeof stamp);
    const Index first(previous.last.value + *gap);
    const Index last(first.value + *length);
    const Term term(previous.term.value + *terms);
    const bool is_in_order = first > previous.last && last >= first && term > previous.term;
    if (!is_in_order || lineage.spans.size() == lineage_spans_max) return std::nullopt;
    lineage.spans.push_back({first, last, term, stamp});
  }
  return lineage;
}

}  // namespace whitewater::core
