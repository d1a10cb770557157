// Writers: the revisions of the source that no member of the standby has forwarded. A client that has moved wrote such revisions
// too, so an old one proves nothing. But a key or a directory that is written again and again has a client that will come back,
// until it is overdue or is written through the standby. Pure.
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
  // For the answer to a forwarded write, which may come after the watch has shown its revision.
  static constexpr base::Duration answer_time = base::milliseconds(500);

  // With what an earlier leader knew.
  void begin(base::Instant now, const status::SourceWriters& earlier);
  [[nodiscard]] status::SourceWriters recall(base::Instant now) const;

  // The first change of a revision, from the watch.
  void on_change(base::Instant now, const kv::Change& change);
  // Adds the revisions up to `upto` that the members can judge now.
  void ask(base::Instant now, kv::Revision upto, ForwardedQuestion& question);
  // `leases`: those of the source at `upto` or later.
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
  // Writes that follow each other closely are one visit.
  struct Rhythm {
    base::Instant visit_began;
    base::Instant last;
    base::Duration period{0};  // between the last two visits; zero: there was one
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
  std::optional<Write> last_;  // that no member has forwarded
  // Two tables, so that a flood of new keys does not push the directories out.
  Rhythms keys_;
  Rhythms directories_;
};

}  // namespace whitewater::standby
