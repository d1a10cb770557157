package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// Hands over the events of a prefix after a revision, until the context ends. The library resumes a watch whose connection broke.
// One that the server ends is a failed call, and is resumed here.
func (p *phase) follow(ctx context.Context, c *client, prefix string, after int64, take func([]*clientv3.Event), options ...clientv3.OpOption) {
	for {
		p.watches.Add(1)
		err := errors.New("its channel was closed")
		for response := range c.Watch(ctx, prefix, append(options, clientv3.WithPrefix(), clientv3.WithRev(after+1))...) {
			if response.CompactRevision != 0 {
				fail(fmt.Errorf("lost event: a watch of %s after revision %d is compacted at %d", prefix, after, response.CompactRevision))
			}
			if response.Err() != nil {
				err = response.Err()
			}
			if count := len(response.Events); count > 0 {
				p.events.Add(int64(count))
				after = response.Events[count-1].Kv.ModRevision
				take(response.Events)
			}
		}
		if ctx.Err() != nil {
			return
		}
		p.onFailedCall("watch of "+prefix, err)
		time.Sleep(200 * time.Millisecond)
	}
}

// Feeds the history with all that one member tells.
func (p *phase) witness(ctx context.Context, number int, root *client) {
	p.follow(ctx, root, "/", p.history.positions()[number], func(events []*clientv3.Event) {
		var changes []change
		for _, event := range events {
			changes = append(changes, changeOfEvent(event))
		}
		if err := p.history.onEvents(number, changes); err != nil {
			fail(fmt.Errorf("the watch at %s: %w", p.Members[number].Name, err))
		}
	})
}

// The library ends a stream with its last watch, which would hide what the short watches leave on it.
func keepWatchStream(c *client) {
	c.Watch(clientv3.WithRequireLeader(context.Background()), prefixOfUser[c.user]+"never-written")
}

// A watch as Kubernetes opens them. It begins a little in the past, and is cancelled once it has all events of its short life.
func (p *phase) watchBriefly(c *client, prefix string) {
	after, release := p.history.pin(rand.Int64N(50))
	defer release()
	keys := keyspace{}
	keys.apply(p.history.list(prefix, after))
	var got []change
	var reached atomic.Int64
	reached.Store(after)
	ctx, cancel := context.WithCancel(clientv3.WithRequireLeader(context.Background()))
	go func() {
		defer cancel()
		p.sleep(rand.N(2 * time.Second))
		due := p.history.events(prefix, after, p.newestRevision())
		must(eventually("lost event: a watch of "+prefix, func() error {
			if len(due) > 0 && reached.Load() < due[len(due)-1].revision {
				return fmt.Errorf("it stands at revision %d and lacks %+v", reached.Load(), due[len(due)-1])
			}
			return nil
		}))
	}()
	p.follow(ctx, c, prefix, after, func(events []*clientv3.Event) {
		for _, event := range events {
			must(checkPrevious(keys, event))
			got = append(got, changeOfEvent(event))
			keys.apply(got[len(got)-1:])
			reached.Store(max(reached.Load(), event.Kv.ModRevision))
		}
	}, clientv3.WithPrevKV(), clientv3.WithProgressNotify())
	p.awaitWitnesses(reached.Load(), slices.Max)
	must(compareChanges("lost or repeated event: a watch of "+prefix, got, p.history.events(prefix, after, reached.Load())))
}

func checkPrevious(keys keyspace, event *clientv3.Event) error {
	var previous change
	if event.PrevKv != nil {
		previous = changeOfPair(event.PrevKv)
	}
	if expected := keys[string(event.Kv.Key)]; previous != expected {
		return fmt.Errorf("lost event: %+v has the previous value %+v, and the watcher knows %+v", changeOfEvent(event), previous, expected)
	}
	return nil
}
