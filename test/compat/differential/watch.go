package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
)

const (
	requestsPerRound = 50 // then what came on the watches is compared
	watchPatience    = 10 * time.Second
	pollTime         = 3 * time.Millisecond
	watchIDMax       = 12
	noID             = -1 // of refusals and progress
	syncKey          = "~sync"
)

// One stream of one server, and what came on it since the last comparison: the text of each watch.
type watchStream struct {
	name      string
	stream    pb.Watch_WatchClient
	mutex     sync.Mutex
	came      map[int64]string
	created   int            // answers to creations
	progress  int64          // no event up to this revision may follow
	compacted map[int64]bool // ended by the server; true until the client has cancelled them as well
}

func (s server) openWatches() *watchStream {
	stream, err := pb.NewWatchClient(s.connection).Watch(context.Background())
	if err != nil {
		fail("%s refuses a stream of watches: %s", s.name, describe(err))
	}
	w := &watchStream{name: s.name, stream: stream, came: map[int64]string{}, compacted: map[int64]bool{}}
	go func() {
		for {
			response, err := stream.Recv()
			if err != nil {
				fail("%s has ended the stream of watches: %s", w.name, describe(err))
			}
			w.on(response)
		}
	}()
	return w
}

func (w *watchStream) on(response *pb.WatchResponse) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	switch {
	case response.WatchId == noID && !response.Created:
		w.progress = response.Header.GetRevision()
	case response.Created:
		w.created++
		delete(w.compacted, response.WatchId)
		w.came[response.WatchId] += describeWatch(response)
	case response.CompactRevision != 0:
		w.compacted[response.WatchId] = true
		w.came[response.WatchId] += describeWatch(response)
	case response.Canceled && w.isCompacted(response.WatchId):
		// An answer to cancelCompacted: etcd gives it, and nobody waits for it.
	default:
		w.came[response.WatchId] += describeWatch(response)
	}
}

func (w *watchStream) isCompacted(id int64) bool {
	_, isCompacted := w.compacted[id]
	return isCompacted
}

// As etcd's client library does: until then etcd reports no progress on the stream.
func (w *watchStream) cancelCompacted() {
	w.mutex.Lock()
	var ids []int64
	for id, isWaiting := range w.compacted {
		if isWaiting {
			ids = append(ids, id)
		}
		w.compacted[id] = false
	}
	w.mutex.Unlock()
	for _, id := range ids {
		w.cancel(id)
	}
}

func (w *watchStream) cancel(id int64) {
	w.send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CancelRequest{CancelRequest: &pb.WatchCancelRequest{WatchId: id}}})
}

// A server may put one revision into a response, or several. It may not divide one, which this text would show.
func describeWatch(response *pb.WatchResponse) string {
	if len(response.Events) == 0 {
		maskHeader(response.Header)
		return response.String() + "\n"
	}
	var text strings.Builder
	revision := int64(0)
	for _, event := range response.Events {
		if event.Kv.ModRevision != revision {
			revision = event.Kv.ModRevision
			fmt.Fprintf(&text, "revision %d:\n", revision)
		}
		fmt.Fprintln(&text, event)
	}
	if response.Header.GetRevision() < revision {
		fmt.Fprintf(&text, "the header says revision %d\n", response.Header.GetRevision())
	}
	return text.String()
}

// Waits until a condition on what came holds, and asks for progress meanwhile if `asks` says so.
func (w *watchStream) wait(what string, asks bool, condition func() bool) {
	for deadline := time.Now().Add(watchPatience); time.Now().Before(deadline); time.Sleep(pollTime) {
		w.mutex.Lock()
		holds := condition()
		w.mutex.Unlock()
		if holds {
			return
		}
		if asks {
			w.cancelCompacted()
			w.send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_ProgressRequest{ProgressRequest: &pb.WatchProgressRequest{}}})
		}
	}
	fail("%s: no %s within %v", w.name, what, watchPatience)
}

func (w *watchStream) send(request *pb.WatchRequest) {
	if err := w.stream.Send(request); err != nil {
		time.Sleep(time.Second) // the receiver knows the reason, prints it and ends the program
		fail("%s has ended the stream of watches", w.name)
	}
}

func (w *watchStream) take(id int64) string {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	text := w.came[id]
	delete(w.came, id)
	return text
}

// The same watches on both servers.
type watches struct {
	comparison *comparison
	streams    [2]*watchStream                  // of etcd and of Whitewater
	requests   map[int64]*pb.WatchCreateRequest // the last one for each id
	created    int
	newest     int64 // the highest revision at which a watch begins
	changes    int
}

func newWatches(c *comparison) *watches {
	w := &watches{comparison: c, streams: [2]*watchStream{c.etcd.openWatches(), c.whitewater.openWatches()},
		requests: map[int64]*pb.WatchCreateRequest{}}
	w.create(&pb.WatchCreateRequest{Key: []byte(syncKey), WatchId: watchIDMax + 1}) // without a watch there is no progress
	return w
}

func (w *watches) create(request *pb.WatchCreateRequest) {
	w.created++
	w.newest = max(w.newest, request.StartRevision)
	w.requests[request.WatchId] = request
	for _, each := range w.streams {
		each.send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: request}})
		each.wait("answer to the creation of a watch", false, func() bool { return each.created == w.created })
	}
}

func (w *watches) await(revision int64) {
	for _, each := range w.streams {
		each.wait(fmt.Sprintf("progress of revision %d", revision), true, func() bool { return each.progress >= revision })
	}
}

// Brings both streams to the present revision. Then everything before it must have come, and the same on both.
func (w *watches) compare() {
	revision := int64(0)
	for revision == 0 || revision < w.newest {
		revision = w.comparison.ask(call{"KV/Put", &pb.PutRequest{Key: []byte(syncKey)}}).revision
	}
	w.await(revision)
	for id := int64(noID); id <= watchIDMax+1; id++ {
		expected, seen := w.streams[0].take(id), w.streams[1].take(id)
		w.changes += strings.Count(expected, "mod_revision")
		if expected != seen {
			w.comparison.report(fmt.Sprintf("watch %d: %s", id, w.requests[id]), expected, seen)
		}
	}
}

// Compares before and after it changes the watches: then neither a cancellation nor a compaction overtakes events.
func (w *watches) round(d *drawer) {
	w.compare()
	for range d.Intn(4) {
		id := int64(d.Intn(watchIDMax + 1))
		for _, each := range w.streams {
			each.cancel(id)
		}
	}
	// Each id once: when compaction ends a watch, etcd keeps its id until the client cancels it, and Whitewater does not. 0 lets the
	// server choose. At least one, because the answer to a creation comes after those to the cancellations.
	ids := d.Perm(watchIDMax + 1)[:1+d.Intn(3)]
	slices.Sort(ids)
	for _, id := range ids {
		w.create(d.watch(int64(id)))
	}
	w.compare()
}

func (d *drawer) watch(id int64) *pb.WatchCreateRequest {
	key, end := d.keyRange()
	request := &pb.WatchCreateRequest{Key: key, RangeEnd: end, PrevKv: d.chance(0.4), Fragment: d.chance(0.2), WatchId: id}
	switch kind := d.Float64(); {
	case kind < 0.5:
		request.StartRevision = d.pastRevision()
	case kind < 0.6:
		request.StartRevision = d.revision + int64(d.Intn(6))
	}
	if d.chance(0.3) {
		request.Filters = []pb.WatchCreateRequest_FilterType{pb.WatchCreateRequest_FilterType(d.Intn(2))}
	}
	return request
}
