// Salvage after random histories and random damage. The oracle knows every write, and so each run's line of batches.
#include <cstdlib>
#include <set>

#include "catch.hpp"
#include "log/earlier_version.hpp"
#include "log/log_rig.hpp"
#include "log/salvage.hpp"
#include "log/spare_damage.hpp"

using namespace whitewater;
using namespace whitewater::log;

namespace {

struct End {
  core::HardState hard_state;
  Index last_index;
  Term last_term;
  bool operator==(const End&) const = default;
};

struct Written {
  Slot slot = 0;
  std::uint32_t offset_bytes = 0;
  std::string bytes;   // without the padding
  std::string before;  // what lay in its place
  std::vector<core::Entry> entries;
};

// ends[n] is the log after batch n, and writes[n] that batch's place in the list of all writes.
struct Line {
  std::vector<End> ends{End{}};
  std::vector<std::size_t> writes{0};
};

class History {
 public:
  History(std::uint64_t seed, bool is_earlier)
      : rng(seed), rig(limits_of(seed), 2, [this, is_earlier](CrashDisk& disk, const WriteOp& op, std::string& bytes) {
          if (is_earlier) earlier_(disk, op, bytes);
          note(disk, op, bytes);
        }) {}

  void run() {
    for (std::uint64_t steps = rng.in_range(1, 300); steps > 0; --steps) {
      const auto dice = rng.in_range(0, 99);
      const auto& pending = rig.disk().pending();
      if (dice < 38) {
        append();
      } else if (dice < 86) {
        if (!pending.empty()) rig.complete(pending[rng.in_range(0, pending.size() - 1)].id);
      } else if (dice < 89) {
        rig.seal();
      } else if (dice < 96) {
        release();
      } else {
        restart();
      }
    }
    if (rng.chance(1, 2)) {
      rig.complete_all();
      rig.seal();
      rig.complete_all();
    }
    rig.disk().crash_random(rng);
  }
  [[nodiscard]] const Line& last_line() const { return line_; }
  [[nodiscard]] const Line& line_of(std::uint64_t incarnation) const { return lines_.at(incarnation); }

  base::Rng rng;
  std::vector<Written> written;
  std::map<std::pair<Index, Term>, std::pair<core::Entry, Term>> entries;  // with the term of the one before

 private:
  static PlannerLimits limits_of(std::uint64_t seed) {
    auto limits = LogRig::small_limits();
    limits.eager_in_flight_max = 1 + static_cast<std::uint32_t>(seed % 4);
    limits.segments_max = 3 + static_cast<std::uint32_t>(seed % 5);
    return limits;
  }

  void note(CrashDisk& disk, const WriteOp& op, const std::string& bytes) {
    Written write{op.slot, op.offset_bytes, bytes, disk.bytes(op.slot).substr(op.offset_bytes, bytes.size()), {}};
    BatchHeader header;
    if (op.offset_bytes == 0) {
      SegmentHeader segment;
      WW_ASSERT(check_segment_header(bytes, segment) == HeaderCheck::valid);
      header.incarnation = segment.incarnation;
    } else {
      WW_ASSERT(check_batch_header(bytes, rig_log_id, header) == HeaderCheck::valid);
      WW_ASSERT(header.sequence == line_.ends.size());
      write.bytes.resize(sizeof header + header.payload_bytes);
      line_.ends.push_back(replay(header, write));
      line_.writes.push_back(written.size());
    }
    lines_[header.incarnation] = line_;
    written.push_back(std::move(write));
  }

  End replay(const BatchHeader& header, Written& write) {
    End end = line_.ends.back();
    const auto owner = std::make_shared<const std::string>(write.bytes.substr(sizeof header));
    base::ByteReader reader(*owner);
    for (std::uint32_t i = 0; i < header.record_count; ++i) {
      const Record record = read_record(reader, owner).value();
      if (const auto* state = std::get_if<core::HardState>(&record)) end.hard_state = *state;
      if (const auto* cut = std::get_if<TruncateRecord>(&record))
        end = {end.hard_state, cut->from.prev(), cut->prev_term};
      if (const auto* reset = std::get_if<LogReset>(&record))
        end = {end.hard_state, reset->next_index.prev(), reset->prev_term};
      if (const auto* entry = std::get_if<core::Entry>(&record)) {
        entries[{entry->index, entry->term}] = {*entry, end.last_term};
        write.entries.push_back(*entry);
        end = {end.hard_state, entry->index, entry->term};
      }
    }
    return end;
  }

  // An index and a term are never used twice, as in Raft.
  void append() {
    if (rig.planner().is_full(60000)) return;
    LogAppend append;
    std::uint64_t next = rig.planner().last_index().value + 1;
    if (rng.chance(1, 5)) append.hard_state = core::HardState{Term(++term_), NodeId(rng.in_range(0, 3))};
    const bool truncates = rng.chance(1, 8) && next > commit_ + 1;
    if (truncates) {
      next = rng.in_range(commit_ + 1, next - 1);
      ++term_;
    } else if (rng.chance(1, 30)) {
      next += rng.in_range(1, 9);
      append.reset = LogReset{Index(next), Term(++term_)};
      floor_ = next - 1;
    }
    if (truncates && next <= floor_) return;
    const std::uint64_t bytes_max = rng.chance(1, 10) ? 15000 : 2000;
    for (std::uint64_t count = rng.in_range(truncates ? 1 : 0, 3); count > 0; --count) {
      if (rng.chance(1, 20)) ++term_;
      append.entries.push_back(
          make_entry(next++, term_, std::string(rng.in_range(0, bytes_max), static_cast<char>('a' + term_ % 26))));
    }
    rig.append(std::move(append));
  }

  void release() {
    rig.complete_all();
    commit_ = rng.in_range(commit_, std::max(commit_, rig.durable().last.value));
    rig.release(commit_);
  }

  // The new planner of a fresh log writes its header before this returns.
  void restart() {
    rig.disk().crash_random(rng);
    const auto found = std::get<RecoveredLog>(recover(rig.disk(), {rig_node, ClusterId(0), Index(0), 0}));
    line_.ends.resize(found.next_sequence);
    line_.writes.resize(found.next_sequence);
    const std::string problem = rig.recover_and_check();
    if (!problem.empty()) FAIL(problem);
    ++term_;
  }

  EarlierVersion earlier_;
  Line line_;
  std::map<std::uint64_t, Line> lines_;
  std::uint64_t term_ = 1;
  std::uint64_t commit_ = 0;
  std::uint64_t floor_ = 0;  // of the newest reset

 public:
  LogRig rig;  // last, because it writes when it is made
};

// Most of it hits the newest writes, where the end is decided.
const Written& draw_write(History& history) {
  const std::size_t last = history.written.size() - 1;
  return history
      .written[last - history.rng.in_range(0, history.rng.chance(2, 3) ? std::min<std::size_t>(last, 5) : last)];
}

void hide(History& history) {
  CrashDisk& disk = history.rig.disk();
  const Written& write = draw_write(history);
  const std::uint32_t size = disk.segment_bytes();
  const auto kind = history.rng.in_range(0, 3);
  if (kind == 0) disk.make_unreadable(write.slot, write.offset_bytes, block_bytes);
  if (kind == 1) disk.make_unreadable(write.slot, write.offset_bytes, size - write.offset_bytes);
  if (kind == 2) disk.make_unreadable(write.slot, 0, size);
  if (kind == 3)
    disk.make_unreadable(write.slot,
                         static_cast<std::uint32_t>(history.rng.in_range(0, size / block_bytes - 1)) * block_bytes,
                         block_bytes);
}

void garble(History& history) {
  CrashDisk& disk = history.rig.disk();
  base::Rng& rng = history.rng;
  const Written& write = draw_write(history);
  const auto kind = rng.in_range(0, 4);
  const std::size_t reach = kind == 0 || write.offset_bytes == 0 ? sizeof(BatchHeader) : write.bytes.size();
  if (kind <= 1) disk.flip_bit(write.slot, write.offset_bytes + static_cast<std::uint32_t>(rng.in_range(0, reach - 1)));
  if (kind == 2) disk.zero(write.slot, write.offset_bytes, block_bytes);
  if (kind == 3) {
    const Written& victim = draw_write(history);
    disk.copy(write.slot, write.offset_bytes, victim.slot, victim.offset_bytes, block_bytes);
  }
  if (kind == 4 || (kind == 3 && rng.chance(1, 2)))
    disk.bytes(write.slot).replace(write.offset_bytes, write.before.size(), write.before);
}

bool is_whole(CrashDisk& disk, const Written& write) {
  const auto bytes = disk.read(write.slot, write.offset_bytes, static_cast<std::uint32_t>(write.before.size()));
  return bytes && bytes->starts_with(write.bytes);
}

struct Evidence {
  std::uint64_t incarnation = 0;
  std::uint64_t vouched = 0;
};
Evidence evidence_on(CrashDisk& disk) {
  Evidence most;
  const auto note = [&](const auto& header) {
    most = {std::max(most.incarnation, header.incarnation), std::max(most.vouched, header.durable_upto)};
  };
  for (Slot slot = 0; slot < disk.slot_count(); ++slot) {
    for (std::uint32_t offset = 0; offset < disk.segment_bytes(); offset += block_bytes) {
      const auto block = disk.read(slot, offset, block_bytes);
      SegmentHeader segment;
      BatchHeader batch;
      if (block && offset == 0 && check_segment_header(*block, segment) == HeaderCheck::valid) note(segment);
      if (block && check_batch_header(*block, rig_log_id, batch) == HeaderCheck::valid) note(batch);
    }
  }
  return most;
}

// Whether the line holds this end at or behind batch `from`, with no whole batch directly behind it.
bool ends_line(History& history, const Line& line, const End& end, std::uint64_t from) {
  for (std::size_t n = from; n < line.ends.size(); ++n) {
    const bool goes_on = n + 1 < line.ends.size() && is_whole(history.rig.disk(), history.written[line.writes[n + 1]]);
    if (line.ends[n] == end && !goes_on) return true;
  }
  return false;
}

void check_spans(History& history, const SalvagedLog& found) {
  CrashDisk& disk = history.rig.disk();
  std::set<std::pair<Index, Term>> named;
  const EntrySpan* before = nullptr;
  for (const EntrySpan& span : found.spans) {
    REQUIRE((before == nullptr || before->term < span.term || before->last.next() < span.first));
    before = &span;
    const auto read = read_salvaged(disk, found, span.first, span.last + 5, span.term, 1U << 30);
    REQUIRE(read.size() == span.last - span.first + 1);
    for (const core::Entry& entry : read) {
      if (!(history.entries.at({entry.index, span.term}).first == entry)) FAIL("entry " << entry.index.value);
      named.emplace(entry.index, entry.term);
    }
    REQUIRE((span.prev_term.is_zero() || span.prev_term == history.entries.at({span.first, span.term}).second));
  }
  if (found.log_id == 0) return;
  for (const Written& write : history.written) {
    if (write.entries.empty() || !is_whole(disk, write)) continue;
    for (const core::Entry& entry : write.entries) {
      if (!named.contains({entry.index, entry.term})) FAIL("entry " << entry.index.value << " is missed");
    }
  }
}

void check_spares(History& history, const SalvagedLog& found) {
  CrashDisk disk = history.rig.disk();
  const Index upto(history.rng.in_range(0, found.last_index.value));
  for (const Slot slot : spare_slots(found, upto))
    disk.make_unreadable(slot, spare_slot_kept_bytes, disk.segment_bytes() - spare_slot_kept_bytes);
  const SalvagedLog again = salvage(disk);
  REQUIRE(again.hard_state == found.hard_state);
  REQUIRE(again.last_index == found.last_index);
  for (const EntrySpan& span : found.spans) {
    if (span.last <= upto) continue;
    const Index first = std::max(span.first, upto.next());
    REQUIRE(read_salvaged(disk, again, first, span.last, span.term, 1U << 30).size() == span.last - first + 1);
  }
}

// Calls `damage_and_check` for many seeds, and returns in how many of a hundred it says that the vote was proven.
template <class F>
std::uint64_t percent_proven(bool is_earlier, F damage_and_check) {
  const char* wanted = std::getenv("WW_SALVAGE_SEEDS");
  const std::uint64_t seeds = wanted != nullptr ? std::strtoull(wanted, nullptr, 10) : 400;
  std::uint64_t proven = 0;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    INFO("seed " << seed << (is_earlier ? ", earlier version" : ""));
    History history(seed, is_earlier);
    history.run();
    proven += damage_and_check(history) ? 1U : 0U;
  }
  return 100 * proven / seeds;
}

}  // namespace

TEST_CASE("salvage of a log without damage ends where recovery ends") {
  const auto check = [](History& history) {
    const auto log = std::get<RecoveredLog>(recover(history.rig.disk(), {rig_node, ClusterId(0), Index(0), 0}));
    const SalvagedLog found = salvage(history.rig.disk());
    if (log.is_fresh) return true;
    REQUIRE(found.hard_state == log.hard_state);
    REQUIRE(found.last_index == log.last_index);
    REQUIRE(found.last_term == log.terms.term_at(log.last_index));
    REQUIRE(found.next_incarnation >= log.next_incarnation);
    check_spans(history, found);
    check_spares(history, found);
    return true;
  };
  for (const bool is_earlier : {false, true}) percent_proven(is_earlier, check);
}

TEST_CASE("S6 after random damage the vote and the end are right or absent, and every whole entry is found") {
  // Intent: right means on the line of the newest run that has left a trace, and behind all that is vouched for.
  const auto check = [](History& history) {
    for (std::uint64_t n = history.rng.in_range(1, 5); n > 0; --n)
      history.rng.chance(1, 6) ? hide(history) : garble(history);
    const SalvagedLog found = salvage(history.rig.disk());
    check_spans(history, found);
    if (!found.hard_state) return false;
    const Evidence evidence = evidence_on(history.rig.disk());
    REQUIRE(found.next_incarnation.value == evidence.incarnation + 1);
    REQUIRE(ends_line(history, history.line_of(evidence.incarnation),
                      {*found.hard_state, found.last_index, found.last_term}, evidence.vouched));
    check_spares(history, found);
    return true;
  };
  CHECK(percent_proven(false, check) >= 60);
  CHECK(percent_proven(true, check) >= 20);
}

TEST_CASE("S6 cut, missing and unreadable files never cost a durable vote in silence") {
  // Intent: unlike wrong bytes at the very end, a failed read is always noticed.
  const auto check = [](History& history) {
    CrashDisk& disk = history.rig.disk();
    const std::uint64_t durable = history.rig.planner().durable_sequence();
    for (std::uint64_t n = history.rng.in_range(1, 3); n > 0; --n) hide(history);
    const SpareRecovery lenient = recover_without_spares(disk, {rig_node, ClusterId(0), Index(0), 0}, {});
    if (const auto* log = std::get_if<RecoveredLog>(&lenient.result)) REQUIRE(log->next_sequence > durable);
    const SalvagedLog found = salvage(disk);
    if (!found.hard_state) return false;
    const auto& ends = history.last_line().ends;
    const End end{*found.hard_state, found.last_index, found.last_term};
    REQUIRE(std::find(ends.begin() + static_cast<std::ptrdiff_t>(durable), ends.end(), end) != ends.end());
    return true;
  };
  for (const bool is_earlier : {false, true}) CHECK(percent_proven(is_earlier, check) >= (is_earlier ? 5 : 15));
}
