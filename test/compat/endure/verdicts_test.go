package main

import (
	"errors"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// Empty words: no error.
func expect(t *testing.T, err error, words string) {
	t.Helper()
	if (err == nil) != (words == "") || (err != nil && !strings.Contains(err.Error(), words)) {
		t.Errorf("got %v, expected %q", err, words)
	}
}

var (
	putA    = putOf(2, "/a", []byte("one"))
	putB    = putOf(3, "/b", []byte("two"))
	deleteA = change{revision: 3, key: "/a", isDelete: true}
)

// The first of two witnesses has reached revision 3.
func shortHistory(t *testing.T) *history {
	h := newHistory(2)
	expect(t, h.onEvents(0, []change{putA, putB, deleteA}), "")
	return h
}

func TestAWitnessMustSeeEveryRevisionOnceAndWhole(t *testing.T) {
	expect(t, shortHistory(t).onEvents(1, []change{putA, putB, deleteA}), "")
	expect(t, shortHistory(t).onEvents(1, []change{putB, deleteA}), "lost or repeated event")
	expect(t, shortHistory(t).onEvents(0, []change{putB, deleteA}), "lost or repeated event")
	expect(t, shortHistory(t).onEvents(1, []change{putA, putB}), "members differ")
}

func TestAnAcknowledgedWriteMustBeInItsRevision(t *testing.T) {
	h := shortHistory(t)
	expect(t, h.onAcknowledged(putB), "")
	expect(t, h.checkAllWitnessed(), "")
	expect(t, h.onAcknowledged(putOf(3, "/b", []byte("other"))), "lost write")
	expect(t, h.onAcknowledged(putOf(4, "/c", nil)), "")
	expect(t, h.checkAllWitnessed(), "lost write")
	expect(t, h.onEvents(0, []change{putOf(4, "/d", nil)}), "lost write")
}

func TestListsAndWatchesAreComparedWithTheHistory(t *testing.T) {
	h := shortHistory(t)
	expect(t, compareChanges("", []change{putA}, h.list("/", 2)), "")
	expect(t, compareChanges("", []change{putA}, h.list("/", 3)), "got")
	expect(t, compareChanges("", []change{putA, deleteA}, h.events("/a", 1, 3)), "")
	expect(t, compareChanges("", []change{putA}, h.events("/a", 1, 3)), "missing")
	expect(t, compareChanges("", []change{putB, putB}, h.events("/b", 1, 3)), "not expected")
	event := &clientv3.Event{Kv: &mvccpb.KeyValue{Key: []byte("/a")}}
	expect(t, checkPrevious(keyspace{}, event), "")
	expect(t, checkPrevious(keyspace{"/a": putA}, event), "lost event")
}

func TestCompactionWaitsForWitnessesAndReaders(t *testing.T) {
	h := shortHistory(t)
	_, release := h.pin(1)
	behindWitness := h.compact(3)
	expect(t, h.onEvents(1, []change{putA, putB, deleteA}), "")
	behindReader := h.compact(3)
	release()
	if got := [3]int64{behindWitness, behindReader, h.compact(3)}; got != [3]int64{0, 2, 3} {
		t.Errorf("compacted at %d", got)
	}
	expect(t, compareChanges("", []change{putB}, h.list("/", 3)), "")
}

func TestOnlyARisingFloorIsALeak(t *testing.T) {
	memory, disk := memoryRule(time.Hour), diskRules(48)
	for _, c := range []struct {
		name    string
		rule    growthRule
		at      func(sample int) int
		verdict string
	}{
		{"saw-tooth", memory, func(i int) int { return 50 + i%70 }, ""},
		{"warm-up", memory, func(i int) int { return min(i, 150) }, ""},
		{"one step", memory, func(i int) int { return 50 + i/250*40 }, ""},
		{"slow leak", memory, func(i int) int { return 50 + i/15 }, "memory"},
		{"leak under a saw-tooth", memory, func(i int) int { return 50 + i%30 + i/10 }, "memory"},
		{"descriptors", descriptorRule, func(i int) int { return 40 + i/50 }, "descriptors"},
		{"store below its bound", disk[0], func(i int) int { return i / 2 }, ""},
		{"store beyond its bound", disk[0], func(i int) int { return i }, "store"},
		{"log below its budget", disk[1], func(i int) int { return i / 9 }, ""},
		{"log beyond its budget", disk[1], func(i int) int { return i / 4 }, "log"},
		{"other files", disk[2], func(i int) int { return i / 100 }, "rest of the data"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var samples []usage
			for i := range 400 {
				value := float64(c.at(i))
				samples = append(samples, usage{value, value, value, value, value})
			}
			expect(t, c.rule.check(samples), c.verdict)
		})
	}
	expect(t, memory.check(nil), "cannot be judged")
}

func TestGaugesMustReturnToRest(t *testing.T) {
	share := shareMetric(clientShares[0])
	start := metrics{share: 100}
	expect(t, checkAtRest(start, start, false), "")
	expect(t, checkAtRest(start, metrics{share: 101}, true), "")
	expect(t, checkAtRest(start, metrics{share: 101}, false), share)
	expect(t, checkAtRest(start, metrics{share: 2 * idleShareBytes}, true), share)
	expect(t, checkAtRest(start, metrics{"etcd_debugging_mvcc_watcher_total": 1}, true), "watcher_total")
}

func TestAFindingOnAWholeDiskIsAFalseAlarm(t *testing.T) {
	found, state := `whitewater_damage_found_total{part="difference"}`, `whitewater_damage_state{state="disputed"}`
	expect(t, checkNoDamage(metrics{found: 0, state: 0, "whitewater_scrub_read_bytes_total": 1}), "")
	expect(t, checkNoDamage(metrics{found: 1, state: 0}), found)
	expect(t, checkNoDamage(metrics{found: 0, state: 1}), state)
}

func TestASessionIsLostOnEitherSide(t *testing.T) {
	done := make(chan struct{})
	expect(t, checkSession("key", done, true), "")
	expect(t, checkSession("key", done, false), "lost session")
	close(done)
	expect(t, checkSession("key", done, true), "lost session")
}

func TestAFailedCallFailsTheCalmPhaseAlone(t *testing.T) {
	for _, isCalm := range []bool{true, false} {
		p := new(run).newPhase("phase", isCalm, 1)
		p.onFailedCall("put", errors.New("planted"))
		if hasFailed := p.problems.Load() > 0; hasFailed != isCalm {
			t.Errorf("calm: %t, failed: %t", isCalm, hasFailed)
		}
	}
}
