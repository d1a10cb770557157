package main

import (
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"strings"
	"sync"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// One change of one key. A checksum stands for the value.
type change struct {
	revision int64
	key      string
	isDelete bool
	checksum uint32
}

func putOf(revision int64, key string, value []byte) change {
	return change{revision: revision, key: key, checksum: crc32.ChecksumIEEE(value)}
}

func changeOfPair(pair *mvccpb.KeyValue) change {
	return putOf(pair.ModRevision, string(pair.Key), pair.Value)
}

func changeOfEvent(event *clientv3.Event) change {
	made := changeOfPair(event.Kv)
	made.isDelete = event.Type == mvccpb.DELETE
	return made
}

// The last put of each key that exists.
type keyspace map[string]change

func (k keyspace) apply(changes []change) {
	for _, one := range changes {
		if one.isDelete {
			delete(k, one.key)
		} else {
			k[one.key] = one
		}
	}
}

// Every change of the store since the last compaction, as the witnesses saw it: one watch of all keys at each member. Acknowledged
// writes, lists and all other watches are judged by it. It does no I/O.
type history struct {
	mutex        sync.Mutex
	base         int64              // the revision of `keys`
	keys         keyspace           // the store at `base`
	revisions    [][]change         // from base + 1 on
	witnessed    []int64            // the last revision of each witness
	acknowledged map[int64][]change // writes whose revision no witness has reached yet
	pins         map[int64]int      // revisions that readers still need
}

// The history of an empty store.
func newHistory(witnesses int) *history {
	return &history{base: 1, keys: keyspace{}, witnessed: slices.Repeat([]int64{1}, witnesses),
		acknowledged: map[int64][]change{}, pins: map[int64]int{}}
}

func (h *history) newest() int64 { return h.base + int64(len(h.revisions)) }

func (h *history) at(revision int64) []change { return h.revisions[revision-h.base-1] }

// The last revision of each witness.
func (h *history) positions() []int64 {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	return slices.Clone(h.witnessed)
}

// Takes one response of a witness. Every revision changes a key, and comes whole in one response.
func (h *history) onEvents(witness int, changes []change) error {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	for len(changes) > 0 {
		count := 1
		for count < len(changes) && changes[count].revision == changes[0].revision {
			count++
		}
		if err := h.onRevision(witness, changes[:count]); err != nil {
			return err
		}
		changes = changes[count:]
	}
	return nil
}

func (h *history) onRevision(witness int, changes []change) error {
	revision := changes[0].revision
	if revision != h.witnessed[witness]+1 {
		return fmt.Errorf("lost or repeated event: revision %d follows revision %d", revision, h.witnessed[witness])
	}
	h.witnessed[witness] = revision
	if revision <= h.newest() {
		return compareChanges("members differ in their events", changes, h.at(revision))
	}
	h.revisions = append(h.revisions, changes)
	for _, write := range h.acknowledged[revision] {
		if err := h.checkHolds(write); err != nil {
			return err
		}
	}
	delete(h.acknowledged, revision)
	return nil
}

// The writer holds a pin from before its call.
func (h *history) onAcknowledged(write change) error {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	if write.revision > h.newest() {
		h.acknowledged[write.revision] = append(h.acknowledged[write.revision], write)
		return nil
	}
	return h.checkHolds(write)
}

func (h *history) checkHolds(write change) error {
	if write.revision <= h.base || !slices.Contains(h.at(write.revision), write) {
		return fmt.Errorf("lost write: %+v was acknowledged, and its revision does not hold it", write)
	}
	return nil
}

// For when the writers have stopped and the witnesses have caught up.
func (h *history) checkAllWitnessed() error {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	if len(h.acknowledged) > 0 {
		return fmt.Errorf("lost write: the store ends at revision %d, and these were acknowledged: %+v", h.newest(), h.acknowledged)
	}
	return nil
}

// Keeps a revision, up to `back` before the newest, and all later ones from compaction until `release` is called.
func (h *history) pin(back int64) (revision int64, release func()) {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	revision = max(h.base, h.newest()-back)
	h.pins[revision]++
	return revision, func() {
		h.mutex.Lock()
		defer h.mutex.Unlock()
		if h.pins[revision]--; h.pins[revision] == 0 {
			delete(h.pins, revision)
		}
	}
}

// Forgets what no reader needs, up to `wanted`. Returns the revision at which the store may be compacted, or 0 if there is no new one.
func (h *history) compact(wanted int64) int64 {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	revision := min(wanted, slices.Min(h.witnessed))
	for pinned := range h.pins {
		revision = min(revision, pinned)
	}
	if revision <= h.base {
		return 0
	}
	h.keys = h.keysAt(revision)
	h.revisions = slices.Clone(h.revisions[revision-h.base:])
	h.base = revision
	return revision
}

func (h *history) keysAt(revision int64) keyspace {
	keys := maps.Clone(h.keys)
	for _, changes := range h.revisions[:revision-h.base] {
		keys.apply(changes)
	}
	return keys
}

// What a list of the prefix must return at a revision that is pinned and witnessed.
func (h *history) list(prefix string, revision int64) []change {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	pairs := withPrefix(slices.Collect(maps.Values(h.keysAt(revision))), prefix)
	slices.SortFunc(pairs, func(a, b change) int { return strings.Compare(a.key, b.key) })
	return pairs
}

// What a watch of the prefix must deliver after a pinned revision, up to a witnessed one.
func (h *history) events(prefix string, after, last int64) []change {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	return withPrefix(slices.Concat(h.revisions[after-h.base:last-h.base]...), prefix)
}

func withPrefix(changes []change, prefix string) []change {
	return slices.DeleteFunc(changes, func(one change) bool { return !strings.HasPrefix(one.key, prefix) })
}

// Names the first difference.
func compareChanges(verdict string, got, expected []change) error {
	for i := range max(len(got), len(expected)) {
		switch {
		case i == len(got):
			return fmt.Errorf("%s: %+v is missing", verdict, expected[i])
		case i == len(expected):
			return fmt.Errorf("%s: %+v is not expected", verdict, got[i])
		case got[i] != expected[i]:
			return fmt.Errorf("%s: got %+v, expected %+v", verdict, got[i], expected[i])
		}
	}
	return nil
}
