package main

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/kubernetes"
)

const (
	objectsOfResource = 100
	pageSize          = 40
	eventTTL          = 10 * time.Second
)

// The objects of one kind, with the calls of Kubernetes' API server. One worker writes them, so it knows what each must hold.
type resource struct {
	prefix     string
	valueBytes int
	objects    [objectsOfResource]object
	created    int
}

type object struct {
	change              // its last put; revision 0: it does not exist
	keepUntil time.Time // a failed attempt to create it may still arrive, and would undo a deletion
}

func newResources() []*resource {
	return []*resource{{prefix: "/registry/pods/", valueBytes: 4000}, {prefix: "/registry/leases/", valueBytes: 400},
		{prefix: "/registry/configmaps/", valueBytes: 2000}}
}

// Creates, reads, updates or deletes one object. No name is used twice, so the members must forget deleted keys.
func (r *resource) step(p *phase, c *client) {
	_, release := p.history.pin(0)
	defer release()
	api := kubernetes.Client{Client: c.Client}
	o := &r.objects[rand.N(len(r.objects))]
	value := randomValue(r.valueBytes/2 + rand.N(r.valueBytes))
	switch choice := rand.N(10); {
	case o.revision == 0:
		r.created++
		o.key = fmt.Sprintf("%snamespace-%d/object-%d", r.prefix, r.created%5, r.created)
		o.put(p, api, value)
	case choice < 2 && time.Now().After(o.keepUntil):
		o.delete(p, api)
	case choice < 5:
		o.get(p, api)
	default:
		o.put(p, api, value)
	}
}

func (o *object) get(p *phase, api kubernetes.Client) {
	response := call(p, "get of an object", func(ctx context.Context) (kubernetes.GetResponse, error) {
		return api.Get(ctx, o.key, kubernetes.GetOptions{})
	})
	if response.KV == nil || changeOfPair(response.KV) != o.change {
		fail(fmt.Errorf("lost write: a get at revision %d does not return %+v", response.Revision, o.change))
	}
}

func (o *object) put(p *phase, api kubernetes.Client, value []byte) {
	attempts := 0
	response := call(p, "put of an object", func(ctx context.Context) (kubernetes.PutResponse, error) {
		attempts++
		return api.OptimisticPut(ctx, o.key, value, o.revision, kubernetes.PutOptions{GetOnFailure: true})
	})
	if attempts > 1 && o.revision == 0 {
		o.keepUntil = time.Now().Add(2 * patience)
	}
	switch {
	case response.Succeeded:
		o.change = putOf(response.Revision, o.key, value)
	case attempts > 1 && response.KV != nil && bytes.Equal(response.KV.Value, value):
		o.change = changeOfPair(response.KV)
	default:
		fail(fmt.Errorf("lost write: an update at revision %d does not find %+v", response.Revision, o.change))
	}
	p.acknowledge(o.change)
}

func (o *object) delete(p *phase, api kubernetes.Client) {
	attempts := 0
	response := call(p, "deletion of an object", func(ctx context.Context) (kubernetes.DeleteResponse, error) {
		attempts++
		return api.OptimisticDelete(ctx, o.key, o.revision, kubernetes.DeleteOptions{GetOnFailure: true})
	})
	if response.Succeeded {
		p.acknowledge(change{revision: response.Revision, key: o.key, isDelete: true})
	} else if attempts == 1 || response.KV != nil {
		fail(fmt.Errorf("lost write: a deletion at revision %d does not find %+v", response.Revision, o.change))
	}
	*o = object{}
}

// Lists a prefix in pages, all at the revision of the first, and compares it with the history. Returns that revision.
func (p *phase) checkList(c *client, prefix string) int64 {
	known, release := p.history.pin(0)
	defer release()
	var pairs []change
	options := kubernetes.ListOptions{Limit: pageSize}
	for {
		page := call(p, "list", func(ctx context.Context) (kubernetes.ListResponse, error) {
			return kubernetes.Client{Client: c.Client}.List(ctx, prefix, options)
		})
		if options.Revision == 0 {
			options.Revision = page.Revision
		}
		for _, pair := range page.Kvs {
			if string(pair.Key) < options.Continue {
				fail(fmt.Errorf("a list of %s is not in key order at %s", prefix, pair.Key))
			}
			pairs = append(pairs, changeOfPair(pair))
			options.Continue = string(pair.Key) + "\x00"
		}
		if len(page.Kvs) < pageSize {
			break
		}
	}
	if options.Revision < known {
		fail(fmt.Errorf("stale read: a list has revision %d after an event of revision %d", options.Revision, known))
	}
	p.awaitWitnesses(options.Revision, slices.Max)
	verdict := fmt.Sprintf("lost write: the list of %s at revision %d from %s", prefix, options.Revision, c.Endpoints())
	must(compareChanges(verdict, pairs, p.history.list(prefix, options.Revision)))
	return options.Revision
}

// Writes a key with a lease that nobody renews, as Kubernetes does with its events. The key must end, and not early.
func (p *phase) expireEvent(c *client) {
	started := time.Now()
	lease := p.grant(c, eventTTL)
	key := fmt.Sprintf("/registry/events/%x", lease)
	if _, err := try(p, "put with a lease", func(ctx context.Context) (*clientv3.PutResponse, error) {
		return c.Put(ctx, key, "event", clientv3.WithLease(lease))
	}); err != nil {
		return
	}
	for p.sleep(time.Second) {
		exists := p.exists(c, key)
		switch age := time.Since(started); {
		case !exists && age < eventTTL:
			fail(fmt.Errorf("lost write: %s has ended after %v, with a lease of %v", key, age, eventTTL))
		case !exists:
			return
		case age > eventTTL+2*patience:
			fail(fmt.Errorf("%s still exists after %v, with a lease of %v", key, age, eventTTL))
		}
	}
}

// Compacts at the revision of the round before, as the API server does.
func (p *phase) startCompactor(root *client) {
	var previous int64
	p.every(min(max(p.duration/60, time.Second), 15*time.Second), func() {
		revision := p.history.compact(previous)
		previous = p.newestRevision()
		if revision == 0 {
			return
		}
		if _, err := try(p, "compaction", func(ctx context.Context) (*clientv3.CompactResponse, error) {
			return root.Compact(ctx, revision)
		}); err == nil {
			p.compactions.Add(1)
		}
	})
}
