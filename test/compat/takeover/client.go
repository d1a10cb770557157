package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

const (
	callTimeout = 15 * time.Second
	writers     = 16 // of each client
	registers   = 256
)

// An application's process. It moves as a restart without a pause does: new calls use the new connection, and its watch resumes
// there.
type client struct {
	number  int
	record  *record
	first   *clientv3.Client
	current atomic.Pointer[clientv3.Client]
	moved   chan struct{}
	watched atomic.Int64 // the last revision that its watch has shown
	values  atomic.Int64
}

func newClient(number int, at *clientv3.Client, record *record) *client {
	made := &client{number: number, record: record, first: at, moved: make(chan struct{})}
	made.current.Store(at)
	return made
}

func (c *client) move(to *clientv3.Client) {
	c.current.Store(to)
	close(c.moved)
}

func (c *client) hasMoved() bool   { return c.current.Load() != c.first }
func (c *client) leaseKey() string { return fmt.Sprint("held/", c.number) }

// A call that is under way at the end is finished.
func every(running context.Context, workers *sync.WaitGroup, interval time.Duration, call func(context.Context)) {
	workers.Go(func() {
		time.Sleep(rand.N(interval))
		for due := time.Now(); running.Err() == nil; time.Sleep(time.Until(due)) {
			ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
			call(ctx)
			cancel()
			if due = due.Add(interval); time.Since(due) > time.Second {
				due = time.Now()
			}
		}
	})
}

func (c *client) start(running context.Context, workers *sync.WaitGroup, rate int, ttl int64) {
	ctx, cancel := context.WithTimeout(running, callTimeout)
	defer cancel()
	lease, err := c.first.Grant(ctx, ttl)
	var put *clientv3.PutResponse
	if err == nil {
		put, err = c.first.Put(ctx, c.leaseKey(), "", clientv3.WithLease(lease.ID))
	}
	if err != nil {
		c.record.violation("client %d cannot begin: %v", c.number, err)
		return
	}
	c.watched.Store(put.Header.Revision)
	go c.watch()
	for range writers {
		every(running, workers, time.Second*writers/time.Duration(rate), c.write)
	}
	every(running, workers, 20*time.Millisecond, c.read)
	every(running, workers, 200*time.Millisecond, func(ctx context.Context) { c.lock(ctx, ttl) })
	every(running, workers, 500*time.Millisecond, c.abandonLease)
	every(running, workers, time.Second, func(ctx context.Context) { c.renew(ctx, lease.ID) })
}

func someRegister() string { return fmt.Sprint("register/", rand.N(registers)) }

// A put, or a swap that tells the value before.
func (c *client) write(ctx context.Context) {
	call := registerCall{key: someRegister(), value: fmt.Sprint(c.number, "-", c.values.Add(1))}
	began := time.Now()
	var answer registerAnswer
	var err error
	if rand.N(2) == 0 {
		var put *clientv3.PutResponse
		if put, err = c.current.Load().Put(ctx, call.key, call.value); err == nil {
			answer.revision = put.Header.Revision
		}
	} else {
		var swap *clientv3.TxnResponse
		if swap, err = c.current.Load().Txn(ctx).Then(clientv3.OpGet(call.key), clientv3.OpPut(call.key, call.value)).Commit(); err == nil {
			answer = registerAnswer{swap.Header.Revision, true, valueIn((*clientv3.GetResponse)(swap.Responses[0].GetResponseRange()))}
		}
	}
	c.record.onWrite(began, call, answer, err)
}

func valueIn(read *clientv3.GetResponse) string {
	if len(read.Kvs) == 0 {
		return ""
	}
	return string(read.Kvs[0].Value)
}

// A fenced source answers with old data, so a client that stays there does not read.
func (c *client) read(ctx context.Context) {
	if !c.hasMoved() && c.record.isPromoting() {
		return
	}
	call, began := registerCall{key: someRegister()}, time.Now()
	if read, err := c.current.Load().Get(ctx, call.key); err != nil {
		c.record.failure("read", err)
	} else {
		c.record.onRead(began, call, valueIn(read))
	}
}

func (c *client) renew(ctx context.Context, lease clientv3.LeaseID) {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	_, err := c.current.Load().KeepAliveOnce(ctx, lease)
	if errors.Is(err, rpctypes.ErrLeaseNotFound) {
		c.record.violation("lost lease: that of client %d has ended", c.number)
	} else if err != nil {
		c.record.failure("renewal", err)
	}
}

// Its key is deleted by the source, or by the standby once that is promoted.
func (c *client) abandonLease(ctx context.Context) {
	at := c.current.Load()
	lease, err := at.Grant(ctx, 3)
	if err == nil {
		_, err = at.Put(ctx, fmt.Sprint("abandoned/", lease.ID), "", clientv3.WithLease(lease.ID))
	}
	if err != nil {
		c.record.failure("short lease", err)
	}
}

// A client that is left at a fenced source could not unlock.
func (c *client) lock(ctx context.Context, ttl int64) {
	if !c.hasMoved() && c.record.isPromoting() {
		return
	}
	at := c.current.Load()
	lease, err := at.Grant(ctx, ttl)
	if err != nil {
		c.record.failure("session", err)
		return
	}
	defer c.revoke(lease.ID)
	session, err := concurrency.NewSession(at, concurrency.WithLease(lease.ID))
	if err == nil {
		defer session.Orphan()
		err = concurrency.NewMutex(session, "lock").Lock(ctx)
	}
	if err != nil {
		c.record.failure("lock", err)
		return
	}
	if c.record.lockHolders.Add(1) != 1 {
		c.record.violation("two clients hold the lock")
	}
	time.Sleep(2 * time.Millisecond)
	c.record.lockHolders.Add(-1)
	c.record.locks.Add(1)
}

func (c *client) revoke(lease clientv3.LeaseID) {
	for range 3 {
		ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
		_, err := c.current.Load().Revoke(ctx, lease)
		cancel()
		if err == nil || errors.Is(err, rpctypes.ErrLeaseNotFound) {
			return
		}
		c.record.failure("unlock", err)
	}
}

// One watch of all keys. Every revision changes a key, so each must follow the one before.
func (c *client) watch() {
	ctx, cancel := context.WithCancel(context.Background())
	go func() { <-c.moved; cancel() }()
	c.watchAt(ctx, c.first)
	<-c.moved
	c.watchAt(context.Background(), c.current.Load())
}

func (c *client) watchAt(ctx context.Context, at *clientv3.Client) {
	for response := range at.Watch(ctx, "", clientv3.WithPrefix(), clientv3.WithRev(c.watched.Load()+1)) {
		if response.Err() != nil && ctx.Err() == nil {
			c.record.violation("the watch of client %d has ended: %v", c.number, response.Err())
		}
		for _, revision := range byRevision(response.Events) {
			if before := c.watched.Swap(revision.number); revision.number != before+1 {
				c.record.violation("the watch of client %d shows revision %d after %d", c.number, revision.number, before)
			}
			c.record.onRevision(revision)
		}
	}
}

// A watch that stays on its side.
func witness(ctx context.Context, at *clientv3.Client, record *record, onEvent func(int64)) {
	for response := range at.Watch(ctx, "", clientv3.WithPrefix()) {
		for _, revision := range byRevision(response.Events) {
			record.onRevision(revision)
			onEvent(revision.number)
		}
	}
}
