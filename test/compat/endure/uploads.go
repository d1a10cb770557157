package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	// A member collects a request that comes in parts, and reads one that fits into a TLS record where it lies. Each way has to
	// return the bytes to the connection's window, so each gets more than a window.
	uploadBytes      = 100_000
	wholeUploadBytes = 14_000
	uploaders        = 4
	// The calm phase lasts until so much is acknowledged over one connection: many times its flow-control window.
	calmUploadBytes = 205 * mib
	// Each kind of call that ends badly is made so often in the calm phase. That is more than a window of 16 MiB.
	calmBadCalls = 250
)

// Starts the large puts. They pass one connection in the calm phase. The group is done when that phase has had its volume.
func (p *phase) startUploads(c *client) *sync.WaitGroup {
	rounds := calmUploadBytes/p.Slowdown/(uploadBytes+wholeUploadBytes)/uploaders + 1
	// Under faults the rate is such that the log overtakes a member that stays away, which then needs a snapshot.
	interval, badInterval := 400*time.Millisecond, time.Second
	if p.isCalm {
		interval = min(p.duration*9/10/time.Duration(rounds), 2*time.Second)
		badInterval = min(p.duration/calmBadCalls, badInterval)
	}
	var volume sync.WaitGroup
	for number := range uploaders {
		volume.Add(1)
		done := 0
		p.every(interval, func() {
			p.upload(c, fmt.Sprintf("/uploads/kept/%d-%d", number, done%4), uploadBytes)
			p.upload(c, fmt.Sprintf("/uploads/whole/%d-%d", number, done%4), wholeUploadBytes)
			if done++; done == rounds {
				volume.Done()
			}
		})
	}
	p.every(badInterval, func() { p.abandonCalls(c) })
	p.every(badInterval, func() { p.putWithoutRight(c) })
	return &volume
}

func (p *phase) upload(c *client, key string, size int) {
	_, release := p.history.pin(0)
	defer release()
	value := randomValue(size)
	response := call(p, "put of "+key, func(ctx context.Context) (*clientv3.PutResponse, error) { return c.Put(ctx, key, string(value)) })
	p.acknowledge(putOf(response.Header.Revision, key, value))
}

func (p *phase) putWithoutRight(c *client) {
	call(p, "put without the right", func(ctx context.Context) (*clientv3.PutResponse, error) {
		response, err := c.Put(ctx, "/forbidden", string(randomValue(uploadBytes)))
		if err == nil {
			fail(fmt.Errorf("%s has written a key outside of its prefix", c.user))
		}
		if errors.Is(err, rpctypes.ErrPermissionDenied) {
			return response, nil
		}
		return response, err
	})
}

// The times are such that calls end before they are sent, half sent, while they commit and half answered.
func (p *phase) abandonCalls(c *client) {
	for _, size := range []int{uploadBytes, wholeUploadBytes} {
		value := string(randomValue(size))
		p.abandon("put", 3*time.Millisecond, func(ctx context.Context) error {
			_, err := c.Put(ctx, "/uploads/abandoned", value)
			return err
		})
	}
	p.abandon("range of 400 kB", 3*time.Millisecond, func(ctx context.Context) error {
		_, err := c.Get(ctx, "/uploads/kept/0-", clientv3.WithPrefix())
		return err
	})
}

// Gives a call up at a random moment: by a deadline, which the server knows, or by cancelling it.
func (p *phase) abandon(what string, within time.Duration, request func(context.Context) error) {
	timeout, cancelAfter := rand.N(within), callTimeout
	if rand.N(2) == 0 {
		timeout, cancelAfter = cancelAfter, timeout
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	defer time.AfterFunc(cancelAfter, cancel).Stop()
	if err := request(ctx); err != nil && isGivenUp(ctx) {
		p.cancelledCalls.Add(1)
	} else if err != nil {
		p.onFailedCall(what+" before it was given up", err)
	}
}
