package main

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/anishathalye/porcupine"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// A write has a value that no other write has. A read has none.
type registerCall struct{ key, value string }

type registerAnswer struct {
	revision int64
	hasRead  bool
	before   string
}

var registerModel = porcupine.Model{
	Partition: func(history []porcupine.Operation) (parts [][]porcupine.Operation) {
		byKey := map[string][]porcupine.Operation{}
		for _, operation := range history {
			key := operation.Input.(registerCall).key
			byKey[key] = append(byKey[key], operation)
		}
		for _, part := range byKey {
			parts = append(parts, part)
		}
		return parts
	},
	Init: func() any { return "" },
	Step: func(state, input, output any) (bool, any) {
		call, answer := input.(registerCall), output.(registerAnswer)
		fits := !answer.hasRead || answer.before == state
		if call.value == "" {
			return fits, state
		}
		return fits, call.value
	},
}

// One revision, with its changes as text.
type revision struct {
	number  int64
	changes string
}

func changeText(key, value string) string { return "<" + key + "=" + value + ">" }

func byRevision(events []*clientv3.Event) (revisions []revision) {
	for _, event := range events {
		if len(revisions) == 0 || revisions[len(revisions)-1].number != event.Kv.ModRevision {
			revisions = append(revisions, revision{number: event.Kv.ModRevision})
		}
		revisions[len(revisions)-1].changes += event.Type.String() + changeText(string(event.Kv.Key), string(event.Kv.Value))
	}
	return revisions
}

type verdict struct {
	Writes          int            `json:"writes"`
	WritesPerSecond float64        `json:"writes_per_second"`
	Locks           int64          `json:"locks"`
	Failures        map[string]int `json:"failures"`   // of calls, which a fault may explain
	Violations      []string       `json:"violations"` // which nothing may
	LagP99Ms        float64        `json:"lag_p99_ms"`
	LongestWriteMs  float64        `json:"longest_write_ms"` // between the orders "promote" and "done"
}

// All that the clients have seen, on both sides. It does no I/O.
type record struct {
	lockHolders atomic.Int64
	locks       atomic.Int64

	mutex        sync.Mutex
	began        time.Time
	phase        string // the last order
	history      []porcupine.Operation
	revisions    map[int64]string
	acknowledged map[int64]string
	atSource     map[int64]time.Time
	atStandby    map[int64]time.Time
	found        verdict
}

func newRecord() *record {
	return &record{began: time.Now(), revisions: map[int64]string{}, acknowledged: map[int64]string{},
		atSource: map[int64]time.Time{}, atStandby: map[int64]time.Time{},
		found: verdict{Failures: map[string]int{}, Violations: []string{}}}
}

func (r *record) locked(work func()) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	work()
}

func (r *record) enter(phase string) { r.locked(func() { r.phase = phase }) }

func (r *record) isPromoting() (is bool) {
	r.locked(func() { is = r.phase == "promote" || r.phase == "done" })
	return is
}

func (r *record) failure(call string, err error) {
	r.locked(func() { r.found.Failures[call+": "+err.Error()]++ })
}

func (r *record) violation(format string, arguments ...any) {
	r.locked(func() { r.addViolation(format, arguments...) })
}

func (r *record) addViolation(format string, arguments ...any) {
	if len(r.found.Violations) < 10 {
		r.found.Violations = append(r.found.Violations, fmt.Sprintf(format, arguments...))
	}
}

func (r *record) add(began time.Time, call registerCall, answer registerAnswer, ended int64) {
	r.history = append(r.history, porcupine.Operation{Input: call, Output: answer, Call: int64(began.Sub(r.began)), Return: ended})
}

func (r *record) onRead(began time.Time, call registerCall, value string) {
	ended := int64(time.Since(r.began))
	r.locked(func() { r.add(began, call, registerAnswer{hasRead: true, before: value}, ended) })
}

// A write that has failed may take effect at any later time.
func (r *record) onWrite(began time.Time, call registerCall, answer registerAnswer, err error) {
	ended := time.Now()
	if err != nil {
		r.failure("write", err)
		r.locked(func() { r.add(began, call, registerAnswer{}, math.MaxInt64) })
		return
	}
	r.locked(func() {
		r.add(began, call, answer, int64(ended.Sub(r.began)))
		if _, isTaken := r.acknowledged[answer.revision]; isTaken {
			r.addViolation("two writers: revision %d was acknowledged twice", answer.revision)
		}
		r.acknowledged[answer.revision] = changeText(call.key, call.value)
		r.found.WritesPerSecond = float64(len(r.acknowledged)) / ended.Sub(r.began).Seconds()
		if r.phase == "promote" {
			r.found.LongestWriteMs = max(r.found.LongestWriteMs, milliseconds(ended.Sub(began)))
		}
	})
}

func (r *record) onRevision(seen revision) {
	r.locked(func() {
		if known, isKnown := r.revisions[seen.number]; isKnown && known != seen.changes {
			r.addViolation("two histories: revision %d is %s, and also %s", seen.number, known, seen.changes)
		}
		r.revisions[seen.number] = seen.changes
	})
}

func (r *record) onSourceEvent(number int64) {
	now := time.Now()
	r.locked(func() {
		if r.phase == "measure" {
			r.atSource[number] = now
		}
	})
}

func (r *record) onStandbyEvent(number int64) {
	now := time.Now()
	r.locked(func() { r.atStandby[number] = now })
}

func milliseconds(time time.Duration) float64 { return float64(time.Microseconds()) / 1000 }

// From a revision's event at the source to the same at the standby.
func (r *record) lagP99() float64 {
	lags := []time.Duration{0}
	for number, first := range r.atSource {
		if second, hasArrived := r.atStandby[number]; hasArrived {
			lags = append(lags, second.Sub(first))
		}
	}
	slices.Sort(lags)
	return milliseconds(lags[len(lags)*99/100])
}

// The watches have shown every write that took effect. Leaving out the failed ones that did not keeps the search short.
func (r *record) effectiveHistory() []porcupine.Operation {
	shown := map[string]bool{}
	for _, changes := range r.revisions {
		shown[strings.TrimPrefix(changes, "PUT")] = true
	}
	return slices.DeleteFunc(slices.Clone(r.history), func(operation porcupine.Operation) bool {
		call := operation.Input.(registerCall)
		return operation.Return == math.MaxInt64 && !shown[changeText(call.key, call.value)]
	})
}

func (r *record) verdict() (found verdict) {
	r.locked(func() {
		r.found.Writes, r.found.Locks, r.found.LagP99Ms = len(r.acknowledged), r.locks.Load(), r.lagP99()
		for number, change := range r.acknowledged {
			if shown := r.revisions[number]; shown != "PUT"+change {
				r.addViolation("lost write: %s was acknowledged at revision %d, which is %q", change, number, shown)
			}
		}
		if result := porcupine.CheckOperationsTimeout(registerModel, r.effectiveHistory(), 5*time.Minute); result != porcupine.Ok {
			r.addViolation("Porcupine's verdict on the history is %s", result)
		}
		found = r.found
	})
	return found
}
