package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/tests/v3/robustness/client"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
)

const (
	// The traffic never writes this key, so its watches are quiet while the faults last.
	quietKey = "quiet"
	// The TTLs are in seconds. The library renews after a third of the TTL and up to half a second. So 4 s remain for an election, and 7 s
	// for a client with all endpoints, which may first have to be sent away from a sick member.
	ttlWithOne, ttlWithAll = 6, 10
)

// A holder keeps a quiet watch and renews a lease for one episode. It sends no keep-alive pings, which is the library's default. Its
// lease has no keys, so neither the grant nor the expiry makes a revision, and the model need not know of it.
type holder struct {
	name  string
	lease clientv3.LeaseID

	mutex      sync.Mutex
	heard      int64 // the revision of the last event
	watchError error // why the watch has ended
	renewedAt  time.Time
	longestGap time.Duration // between two answers to renewals
}

// The client is closed when the context ends. It differs from the default only in that it redials every second: gRPC's pauses grow to
// two minutes, and each episode would have to wait for them.
func connect(ctx context.Context, endpoints string) *clientv3.Client {
	redial := grpc.ConnectParams{Backoff: backoff.DefaultConfig, MinConnectTimeout: 20 * time.Second}
	redial.Backoff.MaxDelay = time.Second
	plain, err := clientv3.New(clientv3.Config{Endpoints: strings.Split(endpoints, ","), Logger: zap.NewNop(),
		DialOptions: []grpc.DialOption{grpc.WithConnectParams(redial)}})
	if err != nil {
		panic(err) // it does not dial yet, so an endpoint is malformed
	}
	context.AfterFunc(ctx, func() { plain.Close() })
	return plain
}

// Returns once the watch is created and the lease is granted. Each has its own connection, because renewals would reveal a dead one.
func newHolder(ctx context.Context, endpoints string) (*holder, error) {
	h, ttl := &holder{name: "the client of " + endpoints}, int64(ttlWithOne)
	if strings.Contains(endpoints, ",") {
		ttl = ttlWithAll
	}
	starting, cancel := context.WithTimeout(ctx, *patience)
	defer cancel()
	created := make(chan struct{})
	go h.watch(ctx, connect(ctx, endpoints), sync.OnceFunc(func() { close(created) }))
	select {
	case <-created:
	case <-starting.Done():
		return nil, fmt.Errorf("%s gets no watch", h.name)
	}
	renewing := connect(ctx, endpoints)
	granted, err := renewing.Grant(starting, ttl)
	for ; err != nil && starting.Err() == nil; granted, err = renewing.Grant(starting, ttl) {
		time.Sleep(retryPause)
	}
	if err != nil {
		return nil, fmt.Errorf("%s gets no lease: %w", h.name, err)
	}
	h.lease, h.renewedAt = granted.ID, time.Now()
	go h.renew(ctx, renewing)
	return h, nil
}

// The library resumes the watch by itself. The holder makes a new one only after a compaction, as every application must.
func (h *holder) watch(ctx context.Context, plain *clientv3.Client, onCreated func()) {
	err := rpctypes.ErrCompacted
	for from := int64(0); errors.Is(err, rpctypes.ErrCompacted) && ctx.Err() == nil; {
		err = errors.New("its channel is closed")
		for response := range plain.Watch(ctx, quietKey, clientv3.WithRev(from), clientv3.WithCreatedNotify()) {
			if response.Err() != nil {
				err, from = response.Err(), response.CompactRevision
			} else if response.Created {
				onCreated()
			}
			h.mutex.Lock()
			for _, event := range response.Events {
				h.heard = event.Kv.ModRevision
			}
			h.mutex.Unlock()
		}
	}
	h.mutex.Lock()
	defer h.mutex.Unlock()
	h.watchError = err
}

// The library gives up after a TTL without an answer. The holder goes on, because a lease outlasts an outage of the cluster.
func (h *holder) renew(ctx context.Context, plain *clientv3.Client) {
	for ; ctx.Err() == nil; time.Sleep(retryPause) {
		answers, _ := plain.KeepAlive(ctx, h.lease) // after an error the channel is closed
		for range answers {
			h.mutex.Lock()
			h.longestGap, h.renewedAt = max(h.longestGap, time.Since(h.renewedAt)), time.Now()
			h.mutex.Unlock()
		}
	}
}

func (h *holder) awaitEvent(revision int64, deadline time.Time) error {
	for ; ; time.Sleep(retryPause) {
		h.mutex.Lock()
		heard, err := h.heard, h.watchError
		h.mutex.Unlock()
		if heard >= revision {
			return nil
		} else if err != nil {
			return fmt.Errorf("the watch of %s has ended: %w", h.name, err)
		} else if time.Now().After(deadline) {
			return fmt.Errorf("the watch of %s looks open, but has not got revision %d", h.name, revision)
		}
	}
}

// The question is a renewal on a new connection. A renewal goes through the log, so its answer is never stale.
func (h *holder) checkLease(endpoint string) error {
	ctx, cancel := context.WithTimeout(context.Background(), *patience)
	defer cancel()
	_, err := connect(ctx, endpoint).KeepAliveOnce(ctx, h.lease)
	if err == nil {
		return nil
	}
	h.mutex.Lock()
	defer h.mutex.Unlock()
	return fmt.Errorf("lease %x of %s: %w (its last renewal was answered at %s, and the longest gap before was %.1f s)",
		h.lease, h.name, err, h.renewedAt.UTC().Format("15:04:05.000"), h.longestGap.Seconds())
}

// Replaces the holders by one for each endpoint and one with all of them. The leases of the former holders expire.
func (c *clients) hold(endpoints []string) (err error) {
	c.stopHolders()
	var holding context.Context
	holding, c.stopHolders = context.WithCancel(c.calling)
	c.holders = map[string]*holder{}
	for _, name := range append([]string{strings.Join(endpoints, ",")}, endpoints...) {
		if c.holders[name], err = newHolder(holding, name); err != nil {
			return err
		}
	}
	return nil
}

// Applies `check` to the holder of each endpoint, or to the one that has them all.
func (c *clients) checkHolders(endpoints []string, ofEach bool, check func(*holder) error) error {
	if !ofEach {
		endpoints = []string{strings.Join(endpoints, ",")}
	}
	var errs []error
	for _, name := range endpoints {
		if c.holders[name] == nil {
			return fmt.Errorf("no holder has the endpoints %s", name)
		}
		errs = append(errs, check(c.holders[name]))
	}
	return errors.Join(errs...)
}

func (c *clients) checkLeases(endpoints []string, ofEach bool) error {
	return c.checkHolders(endpoints, ofEach, func(h *holder) error { return h.checkLease(endpoints[0]) })
}

// The change is recorded like any other put. The watches get twice the usual time, because TCP's pause between retransmissions grows
// to the length of an outage.
func (c *clients) checkWatches(endpoints []string, ofEach bool) error {
	var revision int64
	if err := c.demand(endpoints[:1], true, func(ctx context.Context, recording *client.RecordingClient) error {
		response, err := recording.Put(ctx, quietKey, strconv.Itoa(c.ids.NewRequestID()))
		if err == nil {
			revision = response.Header.Revision
		}
		return err
	}); err != nil {
		return fmt.Errorf("the change: %w", err)
	}
	deadline := time.Now().Add(2 * *patience)
	return c.checkHolders(endpoints, ofEach, func(h *holder) error { return h.awaitEvent(revision, deadline) })
}
