package main

import (
	"context"
	cryptorand "crypto/rand"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Longer than the members' own time-out of 7 s.
const callTimeout = 15 * time.Second

// What has not happened after this time is taken as lost. It outlasts every fault.
var patience = 90 * time.Second

// One phase of a run: its clients, its workers, and what a failed call means in it.
type phase struct {
	*run
	name      string
	isCalm    bool
	hasDamage bool          // bits are flipped in the members' files
	duration  time.Duration // as planned
	ctx       context.Context
	stop      context.CancelFunc // workers finish their round and end
	workers   sync.WaitGroup
	clients   []*client

	calls, failedCalls, cancelledCalls, writes, events, watches, locks, compactions, overQuota atomic.Int64
}

func (r *run) newPhase(name string, isCalm bool, seconds float64) *phase {
	ctx, stop := context.WithCancel(context.Background())
	return &phase{run: r, name: name, isCalm: isCalm, duration: time.Duration(seconds * float64(time.Second)), ctx: ctx, stop: stop}
}

func (p *phase) onFailedCall(what string, err error) {
	p.failedCalls.Add(1)
	if p.isCalm {
		p.report(fmt.Errorf("failed call in the calm phase: %s: %w", what, err))
	}
}

// Starts a worker that does one round in each interval, or fewer if the rounds take longer.
func (p *phase) every(interval time.Duration, round func()) {
	p.workers.Go(func() {
		p.sleep(rand.N(interval))
		for p.ctx.Err() == nil {
			started := time.Now()
			round()
			p.sleep(interval - time.Since(started))
		}
	})
}

// False if the phase has ended.
func (p *phase) sleep(duration time.Duration) bool {
	select {
	case <-p.ctx.Done():
	case <-time.After(duration):
	}
	return p.ctx.Err() == nil
}

// One attempt of a call.
func try[T any](p *phase, what string, request func(context.Context) (T, error)) (T, error) {
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout*time.Duration(p.Slowdown))
	defer cancel()
	response, err := request(ctx)
	if err != nil {
		p.onFailedCall(what, err)
	}
	return response, err
}

// Repeats a call until it succeeds. An attempt that failed may still take effect, also later.
func call[T any](p *phase, what string, request func(context.Context) (T, error)) (response T) {
	must(eventually(what, func() (err error) {
		response, err = try(p, what, request)
		return err
	}))
	return response
}

// Polls until the probe returns no error.
func eventually(what string, probe func() error) error {
	started := time.Now()
	for pause := 10 * time.Millisecond; ; pause = min(2*pause, 500*time.Millisecond) {
		err := probe()
		if err == nil {
			return nil
		}
		if time.Since(started) > patience {
			return fmt.Errorf("%s: not within %v: %w", what, patience, err)
		}
		time.Sleep(pause)
	}
}

func (p *phase) acknowledge(write change) {
	p.writes.Add(1)
	must(p.history.onAcknowledged(write))
}

func (p *phase) newestRevision() int64 { return slices.Max(p.history.positions()) }

// Waits for one witness if `pick` is slices.Max, and for all if it is slices.Min.
func (p *phase) awaitWitnesses(revision int64, pick func([]int64) int64) {
	must(eventually(fmt.Sprintf("lost event: revision %d", revision), func() error {
		if positions := p.history.positions(); pick(positions) < revision {
			return fmt.Errorf("the watches at the members have reached %d", positions)
		}
		return nil
	}))
}

// Random bytes, so that compression hides no growth of the disk.
func randomValue(size int) []byte {
	value := make([]byte, size)
	cryptorand.Read(value)
	return value
}
