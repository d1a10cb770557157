// Writers detects the clients that bypass a standby and write directly to the source cluster that it replicates. A
// revision comes from such a client if no member of the standby has forwarded its write.
//
// A single direct write long ago proves nothing, because its client may have moved to the standby since. But periodic
// direct writes to a key or a key prefix indicate a client that will write again. That client is reported until its
// next write is overdue, or until the key is written through the standby. The class does no I/O.
#pragma once

#include <deque>
#include <map>
#include <span>

#include "standby/census/findings.hpp"
#include "standby/forwarded_calls.hpp"
#include "status/standby.hpp"

namespace whitewater::standby {

class Writers {
 public:
  // The standby's leader asks the members which revisions of the source cluster came from writes that they forwarded
  // there. It waits this long after seeing a revision before it asks, because a member learns the revision of a
  // forwarded write only from the source's response.
  static constexpr base::Duration answer_time = base::milliseconds(500);

  // Starts tracking the clients that write directly to the standby's source cluster. `earlier` holds the ones that the
  // standby's previous leader had detected.
  void begin(base::Instant now, const status::SourceWriters& earlier);
  [[nodiscard]] status::SourceWriters recall(base::Instant now) const;

  // Records a key change that the standby has replicated from its source cluster, in order to find out later whether a
  // client wrote it there directly. Only the first change of each revision is kept.
  void on_change(base::Instant now, const kv::Change& change);
  // Adds revisions of the source cluster to `question`, which asks the standby's members whether they forwarded the
  // writes that created them. It adds only revisions up to `upto` that on_change() recorded at least `answer_time` ago.
  // By then, a member that forwarded a write should have received the source's response.
  void ask(base::Instant now, kv::Revision upto, ForwardedQuestion& question);
  // Processes the members' `answers` on which writes they forwarded to the standby's source cluster. Every other
  // revision in `question` is attributed to a client that writes to the source directly. `leases` lists the source's
  // leases, and must be at least as recent as the revisions in `question`.
  void on_answers(const kv::Store& store, const std::vector<kv::LeaseId>& leases, const ForwardedQuestion& question,
                  std::span<const ForwardedAnswer> answers);
  void add_findings(base::Instant now, Findings& findings) const;

 private:
  struct Write {
    kv::Revision revision = 0;
    base::Instant at;
    std::string key;
    bool is_delete = false;
  };
  // The times at which clients have written one key or key prefix at the source cluster, bypassing the standby. Writes
  // in quick succession count as one burst, called a visit.
  struct Rhythm {
    base::Instant visit_began;
    base::Instant last;
    base::Duration period{0};  // The time between the last two bursts of writes, or zero if there has been only one.
    base::Duration period_before{0};

    [[nodiscard]] base::Instant overdue_at() const;
    [[nodiscard]] bool is_regular() const;
  };
  using Rhythms = std::map<std::string, Rhythm, std::less<>>;

  [[nodiscard]] Rhythms& table_of(std::string_view name) { return name.ends_with('/') ? directories_ : keys_; }
  void on_write(const Write& write, bool is_forwarded);
  static void make_room(Rhythms& table);

  base::Instant began_;
  std::deque<Write> unjudged_;
  // The last write that a client sent directly to the source cluster, bypassing the standby.
  std::optional<Write> last_;
  // `keys_` records when clients last wrote each key directly at the source cluster. `directories_` does the same for
  // each key prefix up to the last slash. Both have a size limit, and they are separate so that a flood of new keys
  // cannot push out the prefixes.
  Rhythms keys_;
  Rhythms directories_;
};

}  // namespace whitewater::standby
