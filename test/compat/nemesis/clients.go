package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/tests/v3/robustness/client"
	"go.etcd.io/etcd/tests/v3/robustness/identity"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/traffic"
	"golang.org/x/time/rate"
)

const (
	// gRPC waits longer and longer before it dials a member again, so clients are replaced: a caller after this time, a watcher after
	// this silence. Members send progress notifications more often.
	stint = 4 * time.Second
	// Of a call. With etcd's 200 ms a busy machine would leave the outcome of many writes unknown.
	callMax    = time.Second
	retryPause = 50 * time.Millisecond
	// Deletes and revocations at the same time.
	ambiguousMax = 3
	// The value of a demanded write needs several packets of the full size.
	probeBytes = 5000
)

type attempt func(context.Context, *client.RecordingClient) error

// Two callers and a watcher of all keys at each member, the same with all endpoints, and what they have recorded.
type clients struct {
	endpoints []string
	ids       identity.Provider
	began     time.Time
	watched   map[string]*atomic.Int64 // the last revision of each member's watcher
	compacted int64

	holders     map[string]*holder // by their endpoints
	stopHolders context.CancelFunc

	calling, watching         context.Context
	stopCallers, stopWatchers context.CancelFunc
	callers, watchers         sync.WaitGroup

	mutex   sync.Mutex
	reports []report.ClientReport
}

func newClients(endpoints []string) *clients {
	traffic.RequestTimeout = callMax
	c := &clients{endpoints: endpoints, ids: identity.NewIDProvider(), began: time.Now(), watched: map[string]*atomic.Int64{}}
	c.stopHolders = func() {}
	c.calling, c.stopCallers = context.WithCancel(context.Background())
	c.watching, c.stopWatchers = context.WithCancel(context.Background())
	for _, endpoint := range append(slices.Clone(endpoints), c.all()) {
		c.watched[endpoint] = &atomic.Int64{}
	}
	return c
}

func (c *clients) all() string { return strings.Join(c.endpoints, ",") }

// Lends a new client to `use`, and keeps and returns its record.
func (c *clients) with(endpoints []string, use func(*client.RecordingClient)) report.ClientReport {
	recording, err := client.NewRecordingClient(endpoints, c.ids, c.began)
	if err != nil {
		panic(err) // it does not dial yet, so an endpoint is malformed
	}
	defer recording.Close()
	use(recording)
	record := recording.Report()
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.reports = append(c.reports, record)
	return record
}

// Repeats `try`, each time on a new connection and for at most `limit`, until it succeeds or the context ends. Later attempts get a
// third of the time that has passed, since a large answer takes many round trips on a slow link.
func (c *clients) insist(ctx context.Context, endpoint string, limit time.Duration, try attempt) error {
	err, began := ctx.Err(), time.Now()
	for ; ctx.Err() == nil; time.Sleep(retryPause) {
		c.with([]string{endpoint}, func(recording *client.RecordingClient) {
			once, cancel := context.WithTimeout(ctx, max(limit, time.Since(began)/3))
			defer cancel()
			err = try(once, recording)
		})
		if err == nil {
			return nil
		}
	}
	return fmt.Errorf("%s: %w", endpoint, err)
}

func (c *clients) write(ctx context.Context, recording *client.RecordingClient) error {
	_, err := recording.Put(ctx, "probe", fmt.Sprintf("%0*d", probeBytes, c.ids.NewRequestID()))
	return err
}

func readAll(ctx context.Context, recording *client.RecordingClient) error {
	_, err := recording.Range(ctx, "!", "~", 0, 0)
	return err
}

// `try` must succeed at each of the endpoints, or at one.
func (c *clients) demand(endpoints []string, ofEach bool, try attempt) error {
	ctx, cancel := context.WithTimeout(context.Background(), *patience)
	defer cancel()
	errs := make([]error, len(endpoints))
	var all sync.WaitGroup
	for i, endpoint := range endpoints {
		all.Go(func() {
			if errs[i] = c.insist(ctx, endpoint, 2*callMax, try); errs[i] == nil && !ofEach {
				cancel()
			}
		})
	}
	all.Wait()
	if !ofEach && slices.Contains(errs, nil) {
		return nil
	}
	return errors.Join(errs...)
}

func (c *clients) begin(first string) error {
	// The model must see the answer to the first write, so that one is not given up early.
	ctx, cancel := context.WithTimeout(context.Background(), *patience)
	defer cancel()
	if err := c.insist(ctx, first, *patience, c.write); err != nil {
		return err
	}
	limiter, ambiguous := rate.NewLimiter(rate.Limit(*callRate), 10), traffic.NewConcurrencyLimiter(ambiguousMax)
	// A sick member refuses the calls of a client with several endpoints, which repeats them. None may take effect twice.
	for _, endpoint := range append(slices.Clone(c.endpoints), c.all()) {
		for _, kind := range []traffic.Traffic{traffic.EtcdPutDeleteLease, traffic.Kubernetes} {
			c.callers.Go(func() { c.call(endpoint, kind, limiter, ambiguous) })
		}
		c.watchers.Go(func() { c.watch(endpoint) })
	}
	return nil
}

// A caller's lease, which outlasts its clients.
type heldLease struct{ id int64 }

func (l *heldLease) LeaseID(int) int64          { return l.id }
func (l *heldLease) AddLeaseID(_ int, id int64) { l.id = id }
func (l *heldLease) RemoveLeaseID(int)          { l.id = 0 }

func (c *clients) call(endpoint string, kind traffic.Traffic, limiter *rate.Limiter, ambiguous traffic.ConcurrencyLimiter) {
	var lease heldLease
	for c.calling.Err() == nil {
		record := c.with(strings.Split(endpoint, ","), func(recording *client.RecordingClient) {
			beginning, stop := context.WithTimeout(c.calling, stint)
			defer stop()
			// Some calls of the traffic have no time-out. No deadline: the limiter would stop waiting before it.
			ending, cancel := context.WithCancel(context.Background())
			defer cancel()
			context.AfterFunc(beginning, func() { time.AfterFunc(callMax, cancel) })
			kind.RunTrafficLoop(ending, recording, limiter, c.ids, &lease, ambiguous, beginning.Done())
		})
		if slices.ContainsFunc(record.KeyValue, missesLease) {
			lease.id = 0
		}
	}
}

func (c *clients) watch(endpoint string) {
	last, next := c.watched[endpoint], int64(2)
	for ; c.watching.Err() == nil; time.Sleep(retryPause) {
		c.with(strings.Split(endpoint, ","), func(recording *client.RecordingClient) {
			ctx, cancel := context.WithCancel(c.watching)
			defer cancel()
			silence := time.AfterFunc(stint, cancel)
			defer silence.Stop()
			for response := range recording.Watch(ctx, "", next, true, true, true) {
				silence.Reset(stint)
				next = max(next, response.CompactRevision)
				if count := len(response.Events); count > 0 {
					last.Store(response.Events[count-1].Kv.ModRevision)
					next = last.Load() + 1
				}
			}
		})
	}
}

// The judge needs the events of every revision, so none is compacted before some watcher has it.
func (c *clients) compact(endpoints []string) (err error) {
	var seen int64
	for _, last := range c.watched {
		seen = max(seen, last.Load())
	}
	// The model does not learn of a compaction that got no answer, and so must not meet its revision again.
	if seen <= c.compacted {
		return errors.New("no new revision")
	}
	c.compacted = seen
	c.with(endpoints, func(recording *client.RecordingClient) {
		ctx, cancel := context.WithTimeout(context.Background(), 2*callMax)
		defer cancel()
		_, err = recording.Compact(ctx, seen)
	})
	return err
}

// Ends the traffic with a write, and the watchers once those at the endpoints have seen it.
func (c *clients) finish(endpoints []string) (isClosed bool, err error) {
	defer c.watchers.Wait()
	defer c.stopWatchers()
	c.stopCallers()
	c.callers.Wait()
	var closing atomic.Int64
	err = c.demand(endpoints[:1], true, func(ctx context.Context, recording *client.RecordingClient) error {
		response, err := recording.Put(ctx, "end", strconv.Itoa(c.ids.NewRequestID()))
		if err == nil {
			closing.Store(response.Header.Revision)
		}
		return err
	})
	if err != nil {
		return false, fmt.Errorf("the last write: %w", err)
	}
	deadline := time.Now().Add(*patience)
	for _, endpoint := range endpoints {
		for ; c.watched[endpoint].Load() < closing.Load(); time.Sleep(retryPause) {
			if time.Now().After(deadline) {
				return true, fmt.Errorf("the watch at %s stands at revision %d of %d", endpoint, c.watched[endpoint].Load(), closing.Load())
			}
		}
	}
	return true, nil
}
