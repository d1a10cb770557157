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

  // Records a key change that the standby has replicated from its source cluster. on_answers() later determines whether
  // the write was forwarded by the standby or came directly from a client. Only the first change of each revision is
  // kept.
  void on_change(base::Instant now, const kv::Change& change);
  // Adds revisions up to `upto` to `question`. That request asks the standby's members which revisions of the source
  // cluster came from their forwarded writes. A member learns a write's revision only from the source's response, so
  // revisions younger than `answer_time` are left for later.
  void ask(base::Instant now, kv::Revision upto, ForwardedQuestion& question);
  // Finds the revisions in `question` that clients wrote directly to the standby's source cluster. These are the
  // revisions that no member claims as a forwarded write in `answers`. `leases` lists the source's leases, and must be
  // at least as recent as the revisions in `question`.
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
  // The timing of the writes to one key or key prefix, which is used to detect a client that writes periodically.
  // Writes in quick succession count as one burst, and `visit_began` is the start of the latest burst.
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
  // The timing of the writes that bypass this standby and go directly to the cluster that it replicates. `keys_` has
  // one entry for each key, and `directories_` has one for each parent path, such as "/a/b/" for the key "/a/b/c". The
  // tables have separate size limits, so that a flood of new keys cannot evict the paths.
  Rhythms keys_;
  Rhythms directories_;
};

}  // namespace whitewater::standby
