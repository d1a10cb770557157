// Writers detects the clients that write directly to the source, from the revisions that no member of the standby has
// forwarded. An old revision of this kind proves nothing, because its client may have moved to the standby since. But a
// key or directory that is written periodically indicates a client that will write again. That client counts until its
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
  // How long the leader waits before it asks the members whether they forwarded a revision. The response to a forwarded
  // write may arrive after the watch has shown its revision.
  static constexpr base::Duration answer_time = base::milliseconds(500);

  // Starts the tracking, and takes over the writers that the previous leader knew.
  void begin(base::Instant now, const status::SourceWriters& earlier);
  [[nodiscard]] status::SourceWriters recall(base::Instant now) const;

  // Records a change from the watch. Only the first change of each revision is kept.
  void on_change(base::Instant now, const kv::Change& change);
  // Adds to `question` the revisions up to `upto` that are old enough for the members to know whether they forwarded
  // them.
  void ask(base::Instant now, kv::Revision upto, ForwardedQuestion& question);
  // Records which revisions the members have forwarded. `leases` lists the source's leases as of the revision `upto`
  // that was passed to ask(), or later.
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
  std::optional<Write> last_;  // The last write that no member of the standby has forwarded.
  // Keys and directories have separate tables, so that a flood of new keys does not evict the directories.
  Rhythms keys_;
  Rhythms directories_;
};

}  // namespace whitewater::standby
