package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
)

const lockName = "/application/lock"

// The library renews after a third of this time, so a session outlasts an outage of two thirds.
func (p *phase) sessionTTL() time.Duration {
	if p.isCalm {
		return 20 * time.Second
	}
	return 60 * time.Second
}

func (p *phase) grant(c *client, ttl time.Duration) clientv3.LeaseID {
	return call(p, "grant", func(ctx context.Context) (*clientv3.LeaseGrantResponse, error) {
		return c.Grant(ctx, int64(ttl.Seconds()))
	}).ID
}

func (p *phase) exists(c *client, key string) bool {
	return call(p, "get", func(ctx context.Context) (*clientv3.GetResponse, error) { return c.Get(ctx, key) }).Count > 0
}

func (p *phase) openSession(c *client) *concurrency.Session {
	session, err := concurrency.NewSession(c.Client, concurrency.WithLease(p.grant(c, p.sessionTTL())))
	must(err)
	return session
}

func (p *phase) closeSession(session *concurrency.Session) {
	session.Orphan()
	call(p, "revoke", func(ctx context.Context) (*clientv3.LeaseRevokeResponse, error) {
		response, err := session.Client().Revoke(ctx, session.Lease())
		// The library repeats a revoke whose answer was lost.
		if !p.isCalm && errors.Is(err, rpctypes.ErrLeaseNotFound) {
			return response, nil
		}
		return response, err
	})
}

// Holds a session with a key until the phase ends. The library and the cluster must both keep it.
func (p *phase) startSession(c *client) {
	session := p.openSession(c)
	key := fmt.Sprintf("%ssessions/%x", prefixOfUser[c.user], session.Lease())
	call(p, "put with a session", func(ctx context.Context) (*clientv3.PutResponse, error) {
		return c.Put(ctx, key, "alive", clientv3.WithLease(session.Lease()))
	})
	p.workers.Go(func() {
		for goesOn := true; goesOn; {
			goesOn = p.sleep(2 * time.Second)
			if err := checkSession(key, session.Done(), p.exists(c, key)); err != nil {
				p.report(err)
				return
			}
		}
		p.closeSession(session)
		if p.exists(c, key) {
			fail(fmt.Errorf("lost write: %s outlives the revoke of its lease", key))
		}
	})
}

func checkSession(key string, done <-chan struct{}, keyExists bool) error {
	if !keyExists {
		return fmt.Errorf("lost session: the cluster has deleted %s", key)
	}
	select {
	case <-done:
		return fmt.Errorf("lost session: the library has given up the lease of %s", key)
	default:
		return nil
	}
}

// Waits for the lock and returns the holder's key.
type locker func(context.Context, *concurrency.Session) (string, error)

func lockByLibrary(ctx context.Context, session *concurrency.Session) (string, error) {
	mutex := concurrency.NewMutex(session, lockName)
	err := mutex.Lock(ctx)
	return mutex.Key(), err
}

func lockByService(ctx context.Context, session *concurrency.Session) (string, error) {
	request := &v3lockpb.LockRequest{Name: []byte(lockName), Lease: int64(session.Lease())}
	response, err := v3lockpb.NewLockClient(session.Client().ActiveConnection()).Lock(ctx, request)
	return string(response.GetKey()), err
}

// Takes the lock once, or gives up while it waits. Each turn has a new session, so that a late request of one cannot touch the next.
func (p *phase) takeLock(c *client, lock locker, holders *atomic.Int64) {
	_, release := p.history.pin(0)
	defer release()
	session := p.openSession(c)
	defer p.closeSession(session)
	if rand.N(5) == 0 {
		p.abandon("lock", 100*time.Millisecond, func(ctx context.Context) error {
			_, err := lock(ctx, session)
			return err
		})
		return
	}
	key, err := try(p, "lock", func(ctx context.Context) (string, error) { return lock(ctx, session) })
	if err != nil {
		return
	}
	if holders.Add(1) > 1 {
		fail(fmt.Errorf("the lock has a second holder: %s", key))
	}
	defer holders.Add(-1)
	p.sleep(rand.N(600 * time.Millisecond))
	if !p.exists(c, key) {
		fail(fmt.Errorf("lost session: the cluster has deleted %s, which holds the lock", key))
	}
	p.locks.Add(1)
}
