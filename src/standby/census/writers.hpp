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
  // How long the standby's leader waits after it sees a new revision of the source cluster, before it asks the members
  // whether one of them forwarded that write. A member knows the revision only once the source's response has arrived.
  static constexpr base::Duration answer_time = base::milliseconds(500);

  // Starts tracking the clients that write directly to the standby's source cluster. `earlier` holds the ones that the
  // standby's previous leader had detected.
  void begin(base::Instant now, const status::SourceWriters& earlier);
  [[nodiscard]] status::SourceWriters recall(base::Instant now) const;

  // Records a change from the watch. Only the first change of each revision is kept.
  void on_change(base::Instant now, const kv::Change& change);
  // Adds to `question` the revisions up to `upto` that were seen at least `answer_time` ago. By then, a member of the
  // standby that forwarded the write to the source cluster should know which revision it created.
  void ask(base::Instant now, kv::Revision upto, ForwardedQuestion& question);
  // Records which revisions stem from writes that the standby's members forwarded to the source cluster, and attributes
  // the other revisions to clients that write there directly. `leases` lists the source's leases as of the revision
  // `upto` that was passed to ask(), or later.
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
  // The timing of the direct writes to one key or directory. Writes in quick succession count as one burst, called a
  // visit.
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
  // The timing of writes by key, and by directory (a key's prefix up to its last slash). The two maps are separate so
  // that a flood of new keys does not evict the directories.
  Rhythms keys_;
  Rhythms directories_;
};

}  // namespace whitewater::standby
