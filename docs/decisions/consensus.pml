/* Three voters under the rules of decisions 0011, 0022 and 0023. `./dev model` searches it; docs/internals/model.md says
 * what it leaves out.
 *
 * How to read it. The steps are at the end of the file. Each is `d_step { condition -> effect }`, and happens at once. spin
 * tries every order of the steps whose conditions hold. An `inline` is a macro, and `(c -> a : b)` is C's `c ? a : b`. A
 * `hidden` variable is scratch within one step, and no part of the state. A "ghost" is what only the observer knows: it
 * states a property or an assumption, and no rule reads it. */

/* ---- Bounds and switches, set by -D ---- */

#ifndef TERMS
#define TERMS 3      /* the last term with an election */
#endif
#ifndef ENTRIES
#define ENTRIES 2    /* entries behind the first, which all members hold at index 0 */
#endif
#ifndef RESTARTS
#define RESTARTS 0   /* crashes that leave the disk as it is */
#endif
/* SLOW_DISKS   an entry becomes durable in a step of its own
 * PROMISES     the leader promises entries
 * READS        clients read
 * LATE         appends and fetched entries may come from an earlier state of their sender
 * LOSS         once, a member starts with a log that has lost its end
 * OLD_COPY     once, a member starts on an earlier copy of its disk
 * DAMAGE       once, a member starts with a damaged entry
 * ELECTS       check in every state that any two members can elect a leader
 * MISTAKE=x    plant one of these: */
#define ends_not_told 1
#define ends_never_lapse 2
#define damaged_end_counts 3
#define missing_ignored 4
#define vote_in_told_term 5
#define leader_keeps_match 6
#define follower_keeps_promise 7
#define promise_told_at_start 8
#define promise_before_disk 9
#define read_ignores_promises 10
#define no_fetching 11
#define fetch_any_log 12
#define fetch_keeps_term 13
#define drop_without_majority 14
#define commit_of_older_term 15
#define abstention_not_stored 16
#ifndef MISTAKE
#define MISTAKE 0
#endif
#define PLANTED(x) (MISTAKE == x)

/* ---- State ---- */

#define NOBODY 3
#define COPY 3       /* m[COPY] is an earlier state of the member copy_of */

typedef Member {
  unsigned term : 3;
  bit voted;                 /* in this term, or it abstains */
  bit abstains_in_memory;    /* only with the mistake abstention_not_stored */
  bit leads;
  bit matched;               /* an append of this term has matched in this run: Node::matched_term_ */
  unsigned last : 3;         /* this and the next five are indexes */
  unsigned durable : 3;
  unsigned committed : 3;
  unsigned promised : 3;     /* by it as leader, or to it as follower */
  unsigned unsent : 3;       /* an acknowledgement that waits for the disk */
  unsigned damaged : 3;      /* not 0: it mends its log, and takes no part */
  unsigned promiser : 2;
  byte missing;              /* a committed entry that its log lacks */
  byte log[ENTRIES + 1];     /* the term of each entry */
  byte match[3];             /* leader: what each follower has acknowledged */
  byte told[3]               /* where each other log ends: LogEnds. 0: that member does not answer */
}

#if defined(LATE) || defined(OLD_COPY)
Member m[4];
#else
Member m[3];
#endif
byte copy_of = NOBODY;
byte surveyed[3];            /* the ends that the member with the damaged entry has heard. 0: no answer yet */

/* Told ends and the questions at a start only forbid things, and any of them may go unanswered. So the searches follow them
 * only where something depends on them: for the member whose disk went back, and in can_elect. */
#define RECOVERED 4
#define FIRST_START 1
#define LATER_START 2
byte forgetful = NOBODY;     /* the member whose disk went back, until it has the answered writes again */
byte starting;               /* not 0: it still waits for the others' answers */

/* Ghosts. */
byte answered[ENTRIES + 1], answers;  /* the entries that any member has committed, so that a client may know of them */
byte led;                             /* a bit for each term that has had a leader */
byte lost;                            /* the newest answered entry at the forgetful member's start, while it lacks that */
byte restarts, damages;
byte reader = NOBODY, read_term, read_floor;  /* a read under way at a follower, and `answers` when it began */

hidden byte at, up_to, held, entry_id, next_term, offered, saved_lost, each, other;
hidden Member saved[3], blank;

#define MAX(a, b) ((a) > (b) -> (a) : (b))
#define MIN(a, b) ((a) < (b) -> (a) : (b))

/* An entry's name is term * 8 + index, so `<` compares the ends of two logs as an election does. */
#define ENTRY(x, index) (m[x].log[index] * 8 + (index))
#define INDEX(entry) ((entry) % 8)
#define END(x) ENTRY(x, m[x].last)
#define HOLDS(x, entry) (m[x].log[INDEX(entry)] == (entry) / 8)
#define ANSWERED(index) (answered[index] * 8 + (index))
#define WHOLE_UPTO(x) (m[x].damaged -> m[x].damaged - 1 : m[x].last)
#define HOLDS_WHOLE(x, entry) (HOLDS(x, entry) && INDEX(entry) <= MIN(WHOLE_UPTO(x), m[x].durable))
#define IS_STARTING(x) (forgetful == x && starting)
#define TAKES_PART(x) (led && !m[x].damaged && !IS_STARTING(x))

/* ---- Properties. spin names the one that fails ---- */

hidden byte no_write_is_lost, no_write_is_changed, no_read_is_stale, one_leader_in_a_term, two_members_elect;
#define require(property, condition) property = (condition); assert(property)

/* ---- The log ---- */

inline commit(x, index) {
  do
  :: m[x].committed < index ->
     m[x].committed++;
     if
     :: m[x].committed > answers ->
        answers++; answered[answers] = m[x].log[answers];
        printf("  %d commits entry %d of term %d first\n", x, answers, answered[answers])
     :: else -> require(no_write_is_changed, answered[m[x].committed] == m[x].log[m[x].committed])
     fi
  :: else -> break
  od;
  if :: m[x].promised <= m[x].committed -> m[x].promised = 0; m[x].promiser = 0 :: else fi  /* it is used up */
}

inline cut(x, index) {
  do
  :: m[x].last > index -> m[x].log[m[x].last] = 0; m[x].last--
  :: else -> break
  od;
  m[x].durable = MIN(m[x].durable, m[x].last)
}

/* Sets `at` to the last index up to which y's log is also x's. */
inline compare(x, y) {
  at = 0;
  do
  :: at < m[y].last && m[x].log[at + 1] == m[y].log[at + 1] -> at++
  :: else -> break
  od;
  skip
}

/* The entry at `index` replaces whatever x holds from there on. */
inline put(x, index, its_term) {
  require(no_write_is_changed, index > m[x].committed);
  cut(x, index - 1);
  m[x].last++; m[x].log[m[x].last] = its_term
}

/* What follows from the log and the disk as they are now. */
inline settle(x) {
  held = MIN(m[x].promised, m[x].durable);
  if :: !m[x].leads && m[x].log[held] == m[x].term -> commit(x, held) :: else fi;
  if :: m[x].missing && HOLDS(x, m[x].missing) -> m[x].missing = 0 :: else fi;
  if
  :: forgetful == x && lost && HOLDS_WHOLE(x, lost) ->
     forgetful = RECOVERED; lost = 0; m[x].told[0] = 0; m[x].told[1] = 0; m[x].told[2] = 0
  :: else
  fi
}

#define LEADS_IN(x, t) (m[x].leads && m[x].term == t)
#define LEADER_IN(t) (LEADS_IN(0, t) -> 0 : (LEADS_IN(1, t) -> 1 : (LEADS_IN(2, t) -> 2 : NOBODY)))

/* The disk catches up, and the acknowledgement leaves. The leader counts it in a later step, which stands for its way. */
inline sync(x) {
  m[x].durable = m[x].last;
  other = LEADER_IN(m[x].term);
  if :: other != NOBODY -> m[other].match[x] = MAX(m[other].match[x], m[x].unsent) :: else fi;
  m[x].unsent = 0;
  settle(x)
}

#ifdef SLOW_DISKS
#define written(x) settle(x)
#else
#define written(x) sync(x)
#endif

inline step_down(x) {
  if :: m[x].leads -> m[x].promised = 0 :: else fi;
  m[x].leads = false; m[x].match[0] = 0; m[x].match[1] = 0; m[x].match[2] = 0
}

/* Node::become_follower. A disk writes in order, so a new term is durable only after the entries before it. */
inline follow(x, new_term) {
  step_down(x);
  if
  :: new_term > m[x].term ->
     sync(x);
     m[x].term = new_term; m[x].voted = false; m[x].abstains_in_memory = false; m[x].matched = false; m[x].promised = 0; m[x].promiser = 0
  :: else
  fi
}

/* ---- Elections ---- */

#define NEWEST_TOLD(x) (PLANTED(ends_not_told) -> 0 : MAX(m[x].told[0], MAX(m[x].told[1], m[x].told[2])))
/* x would help elect a log with this end: Raft's rule, and Node::may_hold_forgotten_entries. */
#define ACCEPTS(x, end) (end >= END(x) && end >= NEWEST_TOLD(x) && (end >= m[x].missing || PLANTED(missing_ignored)))
#define CAN_CAMPAIGN(x) (TAKES_PART(x) && END(x) >= NEWEST_TOLD(x) && (!m[x].missing || PLANTED(missing_ignored)))
#define CAN_WIN(x, voter) (CAN_CAMPAIGN(x) && TAKES_PART(voter) && ACCEPTS(voter, END(x)))
#define HAS_VOTE_LEFT(x) (!m[x].voted && !m[x].abstains_in_memory)

/* In next_term. Campaign, vote and victory are one step: a campaign that fails only forbids things. */
inline elect(x, voter) {
  printf("%d elects %d in term %d\n", voter, x, next_term);
  sync(voter); follow(voter, next_term); m[voter].voted = true;
  follow(x, next_term); m[x].voted = true; m[x].leads = true;
  require(one_leader_in_a_term, !(led & (1 << next_term)));
  require(no_write_is_lost, HOLDS(x, ANSWERED(answers)));
  led = led | (1 << next_term);
  if :: m[x].last < ENTRIES -> m[x].last++; m[x].log[m[x].last] = next_term; written(x) :: else fi
}

/* ---- Replication, promises and reads ---- */

#define HAS_COMMITTED_IN_TERM(x) (m[x].leads && m[x].log[m[x].committed] == m[x].term)
#define REACHES(x, y) (m[x].leads && TAKES_PART(y) && m[y].term <= m[x].term)
/* The highest index that two of the three disks hold, as the leader x sees it. */
#define ON_MAJORITY(x, a, b) MAX(MIN(m[x].match[a], m[x].match[b]), MIN(m[x].durable, MAX(m[x].match[a], m[x].match[b])))
#define PROMISABLE(x) (PLANTED(promise_before_disk) -> m[x].last : m[x].durable)
#define READ_INDEX(x) (PLANTED(read_ignores_promises) -> m[x].committed : MAX(m[x].committed, m[x].promised))

/* Node::on_append, with the first entry that y lacks or with none. A batch is several of these in a row. */
inline append(x, y, with_entry, with_promise) {
  follow(y, m[x].term);
  other = LEADER_IN(m[x].term);
  if :: !m[y].matched && other != NOBODY -> m[other].match[y] = 0 :: else fi;  /* a new connection */
  m[y].matched = true;
  compare(y, x);
  printf("%d appends to %d in term %d, behind index %d: %d entries, %d promises\n", x, y, m[x].term, at, with_entry && at < m[x].last, with_promise);
  if :: with_entry && at < m[x].last -> at++; put(y, at, m[x].log[at]) :: else fi;
  up_to = MIN(m[x].committed, at); commit(y, up_to);
  up_to = MIN(PROMISABLE(x), at);
  if
  :: with_promise && up_to > m[x].committed ->
     m[x].promised = MAX(m[x].promised, up_to); m[y].promised = MAX(m[y].promised, up_to); m[y].promiser = x
  :: else
  fi;
  m[y].unsent = MAX(m[y].unsent, at);
  if :: m[y].durable == m[y].last -> sync(y) :: else -> written(y) fi
}

/* ---- Fetching without a leader: Node::on_fetched, one entry at a time ---- */

/* x takes the entry that follows index `at`. */
inline take(x, its_term, is_committed) {
  printf("%d fetches entry %d of term %d\n", x, at + 1, its_term);
  next_term = m[x].term;
  /* The leader of this term may still count the entries that are replaced. */
  if :: at < m[x].last && !is_committed && m[x].matched && !PLANTED(fetch_keeps_term) -> next_term++ :: else fi;
  next_term = MAX(next_term, its_term);
  follow(x, next_term);
  put(x, at + 1, its_term)
}

/* From y's log, of which the entries up to `index` can be had whole. */
#define IS_WORTH_FETCHING(x, y, index) (!PLANTED(no_fetching) && (ENTRY(y, index) > END(x) || PLANTED(fetch_any_log)))
inline fetch(x, y, index) {
  step_down(x); sync(x); compare(x, y);
  if :: at < index && at >= m[x].committed -> take(x, m[y].log[at + 1], false); written(x) :: else fi
}

inline fetch_committed(x) {
  step_down(x); at = m[x].committed; sync(x);
  if :: m[x].log[at + 1] != answered[at + 1] -> take(x, answered[at + 1], true) :: else fi;
  commit(x, at + 1); written(x)
}

/* ---- Starts ---- */

inline crash(x) {
  step_down(x); cut(x, m[x].durable);
  m[x].committed = 0; m[x].promised = 0; m[x].promiser = 0; m[x].unsent = 0; m[x].matched = false; m[x].abstains_in_memory = false;
  m[x].told[0] = 0; m[x].told[1] = 0; m[x].told[2] = 0;
  if :: reader == x -> reader = NOBODY; read_term = 0; read_floor = 0 :: else fi;
#ifdef LATE
  if :: copy_of == x -> m[COPY].leads = false :: else fi;  /* its appends end with its connections */
#endif
  skip
}

inline note_missing(x, entry) { if :: !HOLDS(x, entry) -> m[x].missing = MAX(m[x].missing, entry) :: else fi }

/* Node::abstain */
inline abstain(x) {
  if
  :: PLANTED(vote_in_told_term)
  :: PLANTED(abstention_not_stored) -> m[x].abstains_in_memory = true
  :: else -> m[x].voted = true
  fi
}

/* y's Testimony for a new run of x, and what y does about the new connection. */
inline handshake(x, y) {
  if
  :: m[y].term >= m[x].term ->
     follow(x, m[y].term); abstain(x)
  :: else
  fi;
  entry_id = ENTRY(y, m[y].committed); note_missing(x, entry_id);
  if :: PLANTED(promise_told_at_start) && m[y].leads -> entry_id = ENTRY(y, m[y].promised); note_missing(x, entry_id) :: else fi;
  m[x].told[y] = END(y);
  if :: !PLANTED(leader_keeps_match) -> m[y].match[x] = 0 :: else fi;
  if :: !m[y].leads && m[y].promiser == x && !PLANTED(follower_keeps_promise) -> m[y].promised = 0; m[y].promiser = 0 :: else fi
}

inline copy(from, to) {
  to.term = from.term; to.voted = from.voted; to.abstains_in_memory = from.abstains_in_memory; to.leads = from.leads; to.matched = from.matched;
  to.last = from.last; to.durable = from.durable; to.committed = from.committed; to.promised = from.promised; to.unsent = from.unsent;
  to.damaged = from.damaged; to.promiser = from.promiser; to.missing = from.missing;
  for (at : 0 .. ENTRIES) { to.log[at] = from.log[at] };
  for (at : 0 .. 2) { to.match[at] = from.match[at]; to.told[at] = from.told[at] };
  skip
}

/* ---- Assumptions. Beyond them nothing can help (decision 0011) ---- */

/* A fault does not destroy the last whole copy of an answered write. One fault alone never does. */
#define MAY_GO_BACK(x, a, b) (forgetful == NOBODY && !m[x].damaged && \
  (!damages || HOLDS_WHOLE(a, ANSWERED(answers)) || HOLDS_WHOLE(b, ANSWERED(answers))))
#define MAY_DECAY(x, index) (!damages && (!(starting || lost) || (forgetful != x && index > answers)))

/* While x lacks a write that was answered before its start, y holds it whole and answers, or x knows of the commit. */
#define WITNESSES(y, x, entry) (m[x].missing >= entry || (m[x].told[y] && HOLDS_WHOLE(y, entry)))

/* At its first start on the old disk, x hears y, or y relies on nothing that x has forgotten: a vote, an acknowledgement
 * that is yet to be counted, or a promise that is yet to be used. */
#define MAY_START_BESIDE(x, y) (m[x].told[y] || \
  ((m[y].term < m[x].term || (m[y].term == m[x].term && !HAS_VOTE_LEFT(x))) && \
   m[y].match[x] <= m[y].committed && (m[y].leads || m[y].promiser != x || m[y].promised <= m[y].committed)))

/* ---- A damaged entry: LogRepairFsm::ends ---- */

/* The oldest end that the new log of x may have. It keeps its whole entries, unless it takes a newer log. */
#define OLDEST_END(x, a, b) \
  ((surveyed[a] && surveyed[b]) || (PLANTED(drop_without_majority) && (surveyed[a] || surveyed[b])) \
   -> MIN(END(x), MAX(ENTRY(x, WHOLE_UPTO(x)), MAX(surveyed[a], surveyed[b]))) : END(x))

inline mended(x) {
  m[x].damaged = 0; surveyed[0] = 0; surveyed[1] = 0; surveyed[2] = 0;
  next_term = m[x].log[m[x].last]; follow(x, next_term); sync(x)
}

/* ---- Any two members elect a leader ---- */

/* RepairFsm::log_ends: an entry counts if any member that answers has it whole. */
#define OFFERED(y, a, b) (m[y].damaged && !HOLDS(a, ENTRY(y, m[y].damaged)) && !HOLDS(b, ENTRY(y, m[y].damaged)) \
  -> m[y].damaged - 1 : m[y].last)
#define KNOWN_COMMITTED(x) MAX(m[x].committed, (INDEX(m[x].missing) <= answers -> INDEX(m[x].missing) : 0))
#define IS_AT_HAND(entry, x, y, z, z_answers) (HOLDS(x, entry) || HOLDS(y, entry) || (z_answers && HOLDS(z, entry) && INDEX(entry) <= OFFERED(z, x, y)))

inline survey(x, y, z, z_answers) {
  m[x].told[y] = END(y);
  if
  :: z_answers -> m[x].told[z] = (PLANTED(damaged_end_counts) -> END(z) : ENTRY(z, OFFERED(z, x, y)))
  :: !z_answers && !PLANTED(ends_never_lapse) -> m[x].told[z] = 0
  :: else
  fi
}

/* Plays the worst calm from the present state, and then puts the state back. x and y have whole logs, and only x has a whole
 * store. Both have just heard all others, and no leader is left. z is down, or answers and can neither lead nor vote. */
inline can_elect(x, y, z, z_answers) {
  printf("calm: only %d can lead, %d votes, and %d answers: %d\n", x, y, z, z_answers);
  for (each : 0 .. 2) { copy(m[each], saved[each]) };
  saved_lost = lost; lost = 0;
  for (each : 0 .. 2) { m[each].promised = (m[each].leads -> m[each].promised : 0) };
  handshake(x, z); handshake(y, z); handshake(x, y); handshake(y, x);
  step_down(x); step_down(y);

  /* RepairFsm::gap: first what is committed, then the newest log. */
  up_to = MAX(MAX(KNOWN_COMMITTED(x), KNOWN_COMMITTED(y)), (z_answers -> KNOWN_COMMITTED(z) : 0));
  do
  :: m[x].committed < up_to && IS_AT_HAND(ANSWERED(up_to), x, y, z, z_answers) -> fetch_committed(x)
  :: else -> break
  od;
  for (each : 1 .. ENTRIES) {
    offered = OFFERED(z, x, y);
    if
    :: m[x].committed < up_to
    :: else ->
       if
       :: z_answers && ENTRY(z, offered) > END(y) ->
          if :: IS_WORTH_FETCHING(x, z, offered) -> fetch(x, z, offered) :: else fi
       :: else -> if :: IS_WORTH_FETCHING(x, y, m[y].last) -> fetch(x, y, m[y].last) :: else fi
       fi
    fi
  };
  survey(x, y, z, z_answers); survey(y, x, z, z_answers);
  require(two_members_elect, CAN_WIN(x, y));

  lost = saved_lost;
  for (each : 0 .. 2) { copy(saved[each], m[each]) };
  skip
}

/* ---- The steps ---- */

/* The processes only give each step its members, which never change: `me`, and the others `you` and `third`. _pid numbers
 * the processes, and the label `end` lets a process stand still. */
#define MEMBERS unsigned me : 2 = _pid % 3; unsigned you : 2 = (me + 1 + _pid / 3 % 2) % 3; unsigned third : 2 = 3 - me - you

/* What one member does with another. */
active [6] proctype pair() {
  MEMBERS;
end:
  do
  /* The first step: 0 leads term 1, and has committed the first entry. */
  :: d_step { !led && _pid == 0 ->
              for (each : 0 .. 2) { m[each].term = 1; m[each].voted = true; m[each].log[0] = 1 };
              m[0].leads = true; answered[0] = 1; led = 2 }

  /* An election in a term that is new to both, or in the voter's. */
  :: d_step { MAX(m[me].term, m[you].term) < TERMS && CAN_WIN(me, you) ->
              next_term = MAX(m[me].term, m[you].term) + 1; elect(me, you) }
  :: d_step { m[me].term < m[you].term && m[you].term <= TERMS && HAS_VOTE_LEFT(you) && CAN_WIN(me, you) ->
              next_term = m[you].term; elect(me, you) }

  :: d_step { REACHES(me, you) && !HOLDS(you, END(me)) -> append(me, you, true, false) }
  :: d_step { REACHES(me, you) -> append(me, you, false, false) }
#ifdef PROMISES
  :: d_step { REACHES(me, you) && HAS_COMMITTED_IN_TERM(me) && PROMISABLE(me) > m[me].committed -> append(me, you, true, true) }
#endif
  /* A heartbeat commits what the leader believes to match, and proves nothing itself. */
  :: d_step { REACHES(me, you) && m[you].term == m[me].term && m[you].matched &&
              MIN(m[me].committed, m[me].match[you]) > m[you].committed && MIN(m[me].committed, m[me].match[you]) <= m[you].last ->
              printf("%d sends a heartbeat to %d\n", me, you); up_to = MIN(m[me].committed, m[me].match[you]); commit(you, up_to) }

  /* Any member may be without a leader at any time, also the leader itself, which then steps down. */
  :: d_step { TAKES_PART(me) && IS_WORTH_FETCHING(me, you, WHOLE_UPTO(you)) -> up_to = WHOLE_UPTO(you); fetch(me, you, up_to) }

#ifdef READS
  /* The leader answers a follower's read at once, and its own when one follower has confirmed its term. */
  :: d_step { reader == you && HAS_COMMITTED_IN_TERM(me) && m[me].term == read_term ->
              printf("%d answers the read of %d\n", me, you); require(no_read_is_stale, READ_INDEX(me) >= read_floor);
              reader = NOBODY; read_term = 0; read_floor = 0 }
  :: d_step { REACHES(me, you) && HAS_COMMITTED_IN_TERM(me) ->
              printf("%d reads, confirmed by %d\n", me, you); require(no_read_is_stale, READ_INDEX(me) >= answers) }
#endif

#if defined(LOSS) || defined(OLD_COPY)
  :: d_step { IS_STARTING(me) && !m[me].told[you] -> printf("%d hears %d at its start\n", me, you); handshake(me, you) }
  :: d_step { IS_STARTING(me) && starting == FIRST_START && MAY_START_BESIDE(me, you) && MAY_START_BESIDE(me, third) &&
              (HOLDS(me, ANSWERED(answers)) || WITNESSES(you, me, ANSWERED(answers))) ->
              printf("%d takes part\n", me); starting = 0; lost = ANSWERED(answers); settle(me) }
  :: d_step { IS_STARTING(me) && starting == LATER_START && WITNESSES(you, me, lost) -> printf("%d takes part\n", me); starting = 0 }
  :: d_step { forgetful == me && lost && !starting && m[me].told[you] != ENTRY(you, WHOLE_UPTO(you)) ->
              printf("%d hears where the log of %d ends\n", me, you); m[me].told[you] = ENTRY(you, WHOLE_UPTO(you)) }
  :: d_step { forgetful == me && lost && !starting && m[me].told[you] && WITNESSES(third, me, lost) ->
              printf("%d hears %d no more\n", me, you); m[me].told[you] = 0 }
#endif

#ifdef DAMAGE
  :: d_step { m[me].damaged && !IS_STARTING(you) && !surveyed[you] ->
              printf("%d surveys %d\n", me, you); surveyed[you] = MAX(END(you), m[you].missing) }
  :: d_step { m[me].damaged && HOLDS(you, ENTRY(me, m[me].damaged)) -> printf("%d gets the damaged entry from %d\n", me, you); mended(me) }
  /* It takes as little of the other log as it may. */
  :: d_step { m[me].damaged && END(you) >= OLDEST_END(me, you, third) && !HOLDS(you, ENTRY(me, m[me].damaged)) ->
              up_to = OLDEST_END(me, you, third); cut(me, 0);
              do
              :: END(me) < up_to -> m[me].last++; m[me].log[m[me].last] = m[you].log[m[me].last]
              :: else -> break
              od;
              printf("%d takes the log of %d up to index %d\n", me, you, m[me].last); mended(me) }
  :: d_step { m[me].damaged && ENTRY(me, WHOLE_UPTO(me)) >= OLDEST_END(me, you, third) ->
              printf("%d drops the damaged entry\n", me); up_to = WHOLE_UPTO(me); cut(me, up_to); mended(me) }
#endif

#ifdef ELECTS
  /* A member that knows of a write which only an absent one holds is right to wait. */
  :: d_step { TAKES_PART(me) && TAKES_PART(you) && !starting && (!lost || IS_AT_HAND(lost, me, you, third, false)) -> can_elect(me, you, third, false) }
  :: d_step { TAKES_PART(me) && TAKES_PART(you) && !starting && (!lost || IS_AT_HAND(lost, me, you, third, true)) -> can_elect(me, you, third, true) }
#endif
  od
}

/* What one member does alone. */
active [3] proctype member() {
  MEMBERS;
end:
  do
  :: d_step { m[me].leads && m[me].last < ENTRIES ->
              m[me].last++; m[me].log[m[me].last] = m[me].term; printf("%d takes a write at index %d\n", me, m[me].last); written(me) }
  :: d_step { m[me].durable < m[me].last -> printf("%d syncs\n", me); sync(me) }
  :: d_step { m[me].leads && ON_MAJORITY(me, you, third) > m[me].committed &&
              (m[me].log[ON_MAJORITY(me, you, third)] == m[me].term || PLANTED(commit_of_older_term)) ->
              printf("%d counts its acknowledgements\n", me); up_to = ON_MAJORITY(me, you, third); commit(me, up_to) }
  /* Whatever any member has committed may be fetched as such. */
  :: d_step { TAKES_PART(me) && m[me].committed < answers -> printf("%d learns of a commit by a survey\n", me); fetch_committed(me) }

  /* The start hears nobody, unless the member still lacks a write. Its note of a missing entry may be gone. */
  :: d_step { restarts < RESTARTS && TAKES_PART(me) ->
              restarts++; printf("%d restarts\n", me); crash(me); m[me].missing = 0;
              if :: forgetful == me && lost -> starting = LATER_START :: else fi }

#ifdef READS
  :: d_step { reader == NOBODY && TAKES_PART(me) && !m[me].leads ->
              printf("a read begins at %d\n", me); reader = me; read_term = m[me].term; read_floor = answers }
#endif

#if defined(LATE) || defined(OLD_COPY)
  :: d_step { copy_of == NOBODY && forgetful == NOBODY && TAKES_PART(me) ->
              printf("the state of %d is kept as %d\n", me, COPY); copy_of = me;
              for (at : 0 .. ENTRIES) { m[COPY].log[at] = m[me].log[at] };
              m[COPY].term = m[me].term; m[COPY].last = m[me].last;
#ifdef LATE
              m[COPY].leads = m[me].leads; m[COPY].committed = m[me].committed
#else
              m[COPY].voted = m[me].voted
#endif
            }
#endif
#ifdef LATE
  :: d_step { copy_of != NOBODY && copy_of != me && REACHES(COPY, me) -> append(COPY, me, true, false) }
  :: d_step { copy_of != NOBODY && copy_of != me && TAKES_PART(me) && IS_WORTH_FETCHING(me, COPY, m[COPY].last) -> fetch(me, COPY, m[COPY].last) }
#endif
#ifdef OLD_COPY
  :: d_step { copy_of == me && MAY_GO_BACK(me, you, third) ->
              printf("%d starts on its old disk\n", me); crash(me);
              m[COPY].durable = m[COPY].last; copy(m[COPY], m[me]); copy(blank, m[COPY]); copy_of = NOBODY;
              forgetful = me; starting = FIRST_START }
#endif
  od
}

/* What befalls the entry `spot` on one member's disk. */
#if defined(LOSS) || defined(DAMAGE)
#define spot (_pid / 3 % ENTRIES + 1)
active [3 * ENTRIES] proctype disk() {
  MEMBERS;
end:
  do
#ifdef LOSS
  /* Everything from there on is lost, with the later terms and the vote. */
  :: d_step { spot <= m[me].durable && MAY_GO_BACK(me, you, third) ->
              printf("%d starts without its entries from index %d on, and without its vote\n", me, spot);
              crash(me); cut(me, spot - 1); m[me].term = m[me].log[m[me].last]; m[me].voted = false;
              forgetful = me; starting = FIRST_START }
  /* Only the last entry is lost, and the notes `acknowledged` tell what was committed. */
  :: d_step { spot == m[me].durable && MAY_GO_BACK(me, you, third) ->
              printf("%d starts without its last entry, at index %d\n", me, spot);
              up_to = ENTRY(me, m[me].committed); crash(me); cut(me, spot - 1); note_missing(me, up_to);
              forgetful = me; starting = FIRST_START }
#endif
#ifdef DAMAGE
  :: d_step { spot <= m[me].durable && MAY_DECAY(me, spot) ->
              printf("%d starts with a damaged entry at index %d\n", me, spot); damages++; crash(me); m[me].damaged = spot }
#endif
  od
}
#endif
