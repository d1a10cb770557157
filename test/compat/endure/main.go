// The clients and the verdicts of ./dev endure (docs/internals/endurance.md). test/integration/endurance.py starts the members and this
// program. It begins the faults of a phase when this program has printed atWork, and sends SIGUSR1 when the last one is healed.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"os/signal"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

const (
	atWork      = "the clients are at work"
	problemsMax = 20
)

// The file that the program is given.
type plan struct {
	Members                     []member
	Authority, Certificate, Key string // files
	Password                    string // of every user
	CalmSeconds, FaultSeconds   float64
	DamageSeconds               float64
	MemoryMiB                   float64 // 0: memory is not judged
	LogBudgetMiB                float64
	Slowdown                    int // 1, or more under a sanitizer: it divides the load and multiplies the time limits
}

// What lasts over all phases.
type run struct {
	plan
	history   *history
	resources []*resource
	start     []restState // by member
	problems  atomic.Int64
}

func say(format string, values ...any) { fmt.Printf(format+"\n", values...) }

// Ends the run: after a lost write or event, later verdicts would mean nothing.
func fail(err error) {
	say("FAILED: %v", err)
	os.Exit(1)
}

func must(err error) {
	if err != nil {
		fail(err)
	}
}

// Makes the run fail at its end. It goes on, so that one long run shows all that is wrong.
func (r *run) report(err error) {
	if err == nil {
		return
	}
	say("FAILED: %v", err)
	if r.problems.Add(1) == problemsMax {
		fail(fmt.Errorf("giving up after %d problems", problemsMax))
	}
}

func (p *phase) startKubernetes() {
	for number, r := range p.resources {
		c := p.connect(certificateUser, p.Members...)
		p.startSession(c)
		if number > 0 { // the first client's streams come and go
			keepWatchStream(c)
		}
		p.every(70*time.Millisecond, func() { r.step(p, c) })
		p.every(3*time.Second, func() { p.checkList(c, r.prefix) })
		p.every(time.Second, func() { p.expireEvent(c) })
		p.every(time.Second, func() { p.watchBriefly(c, r.prefix) })
		p.every(time.Second, func() { p.watchBriefly(c, fmt.Sprintf("%snamespace-%d/", r.prefix, rand.N(5))) })
	}
}

func (p *phase) startApplications() {
	var holders atomic.Int64
	for _, lock := range []locker{lockByLibrary, lockByLibrary, lockByService, lockByService} {
		c := p.connect("application", p.Members...)
		p.startSession(c)
		p.every(1500*time.Millisecond, func() { p.takeLock(c, lock, &holders) })
	}
}

// Runs the traffic until `wait` returns, and then judges the phase.
func (p *phase) endure(wait func()) {
	root := p.connect("root", p.Members...)
	uploadMembers := p.Members
	if p.isCalm {
		p.addUsers(root)
		p.limitRunaway(root)
		p.every(2*time.Second, func() { p.checkNoAlarm(root) })
		uploadMembers = []member{p.Members[rand.N(len(p.Members))]}
	}
	witnessing, stopWitnesses := context.WithCancel(context.Background())
	var witnesses sync.WaitGroup
	var atMembers []*client
	for number, m := range p.Members {
		c := p.connect("root", m)
		atMembers = append(atMembers, c)
		witnesses.Go(func() { p.witness(witnessing, number, c) })
		p.checkList(c, "/") // after a linearizable read the member knows the users
	}
	p.startKubernetes()
	p.startApplications()
	p.startRunaway()
	p.startCompactor(root)
	uploader := p.connect("uploader", uploadMembers...)
	p.startSession(uploader)
	volume := p.startUploads(uploader)
	monitor := p.startMonitor()

	wait()
	if p.isCalm {
		volume.Wait()
		say("calm: %d MiB over one connection to %s", uploader.sentBytes.Load()/mib, uploadMembers[0].Name)
	}
	p.stop()
	// Some calls inside the library have no time-out.
	watchdog := time.AfterFunc(3*patience, func() { fail(fmt.Errorf("a client hangs %v after the end of the phase", 3*patience)) })
	p.workers.Wait()
	for _, c := range atMembers {
		p.awaitWitnesses(p.checkList(c, "/"), slices.Min)
	}
	must(p.history.checkAllWitnessed())
	stopWitnesses()
	witnesses.Wait()
	watchdog.Stop()

	monitor.judge()
	p.checkWatchesCancelled()
	// The library keeps a stream open if its last watch was cancelled before the server had confirmed it.
	for _, c := range p.clients {
		c.Watcher.Close()
	}
	p.checkRest(true)
	p.disconnect()
	p.checkRest(false)
	p.summarize()
}

func (p *phase) disconnect() {
	for _, c := range p.clients {
		if dials := c.dials.Load(); p.isCalm && dials > int64(len(c.Endpoints())) {
			p.report(fmt.Errorf("lost connection in the calm phase: %s has made %d to %s", c.user, dials, c.Endpoints()))
		}
		c.Close()
	}
}

func (p *phase) summarize() {
	say("%s: done: %d calls, %d failed, %d given up; %d writes, %d events, %d watches, %d locks, %d compactions; %d over a quota",
		p.name, p.calls.Load(), p.failedCalls.Load(), p.cancelledCalls.Load(), p.writes.Load(), p.events.Load(), p.watches.Load(),
		p.locks.Load(), p.compactions.Load(), p.overQuota.Load())
	if p.isCalm && min(p.cancelledCalls.Load(), p.writes.Load(), p.locks.Load(), p.compactions.Load(), p.overQuota.Load()) == 0 {
		p.report(fmt.Errorf("a kind of traffic is missing in the calm phase"))
	}
}

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: endure PLAN.json    (./dev endure runs it)")
		os.Exit(2)
	}
	r := &run{resources: newResources()}
	text, err := os.ReadFile(os.Args[1])
	must(err)
	must(json.Unmarshal(text, &r.plan))
	patience *= time.Duration(r.Slowdown)
	r.history = newHistory(len(r.Members))
	for _, m := range r.Members {
		state, err := m.restState()
		must(err)
		r.start = append(r.start, state)
	}
	for _, share := range clientShares {
		if _, has := r.start[0].metrics[shareMetric(share)]; !has {
			say("the share %q is not judged: these members do not report it", share)
		}
	}
	healed := make(chan os.Signal, 1)
	signal.Notify(healed, syscall.SIGUSR1)

	calm := r.newPhase("calm", true, r.CalmSeconds)
	calm.endure(func() { time.Sleep(calm.duration) })
	damage := r.newPhase("damage", false, r.DamageSeconds)
	damage.hasDamage = true
	for _, p := range []*phase{r.newPhase("faults", false, r.FaultSeconds), damage} {
		p.endure(func() {
			say("%s: %s", p.name, atWork)
			<-healed
		})
	}
	if r.problems.Load() > 0 {
		os.Exit(1)
	}
}
