package main

import (
	"fmt"
	"strings"
	"time"
)

const longestTurnMetric = "whitewater_reactor_longest_turn_cpu_seconds"

// Samples what the members use during one phase, prints the progress, and judges the samples at the end.
type monitor struct {
	*phase
	samples [][]usage // by member
}

func (p *phase) startMonitor() *monitor {
	m := &monitor{p, make([][]usage, len(p.Members))}
	printed := time.Now()
	p.every(min(p.duration/80, 2*time.Second), func() {
		m.sample()
		if time.Since(printed) > min(p.duration/4, time.Minute) {
			printed = time.Now()
			m.printProgress()
		}
	})
	return m
}

func (m *monitor) sample() {
	for i, member := range m.Members {
		used, err := member.usage()
		if err != nil && m.isCalm {
			fail(fmt.Errorf("%s does not run: %w", member.Name, err))
		}
		m.samples[i] = append(m.samples[i], used)
	}
}

func (m *monitor) printProgress() {
	row := func(of func(usage) float64) string {
		var values []string
		for _, samples := range m.samples {
			values = append(values, fmt.Sprintf("%.0f", of(samples[len(samples)-1])))
		}
		return strings.Join(values, "/")
	}
	say("%s: %d calls, %d failed, %d events; memory %s MiB, descriptors %s, store %s MiB, log %s MiB", m.name,
		m.calls.Load(), m.failedCalls.Load(), m.events.Load(), row(func(u usage) float64 { return u.memory }), row(descriptorRule.of),
		row(func(u usage) float64 { return u.store }), row(func(u usage) float64 { return u.log }))
}

// For when the workers have ended. A restart resets memory and descriptors, so their growth is judged in the calm phase alone.
func (m *monitor) judge() {
	rules := diskRules(m.LogBudgetMiB)
	if m.isCalm {
		rules = append(rules, descriptorRule)
	}
	if m.isCalm && m.MemoryMiB > 0 {
		rules = append(rules, memoryRule(m.duration))
	}
	for i, member := range m.Members {
		for _, rule := range rules {
			if err := rule.check(m.samples[i]); err != nil {
				m.report(fmt.Errorf("%s: %w", member.Name, err))
			}
		}
		var peak float64
		for _, sample := range m.samples[i] {
			peak = max(peak, sample.memory)
		}
		if m.MemoryMiB > 0 && peak > m.MemoryMiB {
			m.report(fmt.Errorf("%s has used %.0f MiB of memory, and was given %.0f MiB", member.Name, peak, m.MemoryMiB))
		}
		now, err := member.metrics()
		must(err)
		if err := checkNoDamage(now); err != nil && !m.hasDamage {
			m.report(fmt.Errorf("%s: %w", member.Name, err))
		}
		turn := "not reported"
		if seconds, has := now[longestTurnMetric]; has {
			turn = fmt.Sprintf("%.1f ms of CPU", seconds*1000)
		}
		say("%s: %s: at most %.0f MiB, term %.0f; since its start %.0f s of CPU, longest turn of the reactor %s", m.name, member.Name,
			peak, now["whitewater_raft_term"], now["process_cpu_seconds_total"], turn)
	}
}

// The state of a member without traffic.
type restState struct {
	metrics     metrics
	descriptors float64
}

func (m member) restState() (restState, error) {
	used, err := m.usage()
	if err != nil {
		return restState{}, err
	}
	now, err := m.metrics()
	return restState{now, used.descriptors}, err
}

// For when the workers have ended and their streams are still open. A client may have a kept watch, and one that it cancelled too
// early for the library to tell the server.
func (p *phase) checkWatchesCancelled() {
	p.report(eventually("the end of cancelled watches", func() error {
		for _, member := range p.Members {
			now, err := member.metrics()
			if err != nil {
				return err
			}
			if watches := int(now["etcd_debugging_mvcc_watcher_total"]); watches > 2*len(p.clients) {
				return fmt.Errorf("%s has %d watches of %d idle clients", member.Name, watches, len(p.clients))
			}
		}
		return nil
	}))
}

// Links between members are opened on demand, and may not have been there at the start.
const lateDescriptors = 6

// Waits until every member has given back what its clients held.
func (p *phase) checkRest(areConnected bool) {
	p.report(eventually("the return to rest", func() error {
		for i, member := range p.Members {
			now, err := member.restState()
			if err == nil {
				err = checkAtRest(p.start[i].metrics, now.metrics, areConnected)
			}
			if err == nil && !areConnected && now.descriptors > p.start[i].descriptors+lateDescriptors {
				err = fmt.Errorf("it has %.0f descriptors, and had %.0f at the start", now.descriptors, p.start[i].descriptors)
			}
			if err != nil {
				return fmt.Errorf("%s (clients connected: %t): %w", member.Name, areConnected, err)
			}
		}
		return nil
	}))
}
