package main

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

const mib = 1 << 20

// What one member uses at one moment. Sizes are in MiB.
type usage struct {
	memory      float64 // anonymous and resident
	descriptors float64 // without the files of the log and the store, which are judged by their size
	store       float64
	log         float64
	otherFiles  float64
}

// When the growth of one resource is a leak.
type growthRule struct {
	what      string
	of        func(usage) float64
	allowance float64 // a smaller rise is noise
	bound     float64 // a rise below this is a cache that fills up
}

const (
	// RocksDB may keep erased records until its levels 0 to 2 are full: 16 + 16 + 160 MiB, and 32 MiB for a compaction
	// (src/kv/rocksdb/tuning.cpp).
	storeBoundMiB = 224
	// A shorter phase writes so fast that write buffers and queues make the memory swing.
	steadyPhase = 10 * time.Minute
	samplesMin  = 12
)

func diskRules(logBudgetMiB float64) []growthRule {
	return []growthRule{
		{"the store on disk (MiB)", func(u usage) float64 { return u.store }, 32, storeBoundMiB},
		{"the log on disk (MiB)", func(u usage) float64 { return u.log }, 0, logBudgetMiB},
		{"the rest of the data directory (MiB)", func(u usage) float64 { return u.otherFiles }, 1, 0},
	}
}

var descriptorRule = growthRule{"the number of descriptors", func(u usage) float64 { return u.descriptors }, 3, 0}

func memoryRule(phase time.Duration) growthRule {
	// The block cache of 8 MiB is the slowest cache to fill.
	rule := growthRule{"the memory (MiB)", func(u usage) float64 { return u.memory }, 10, 0}
	if phase < steadyPhase {
		rule.allowance = 48
	}
	return rule
}

// The first quarter of the samples is the warm-up. Of the other three the lowest values count, because a saw-tooth returns to its
// floor and a leak does not. The floor must rise twice: one step is a cache or a pool that has found its size.
func (r growthRule) check(samples []usage) error {
	if len(samples) < samplesMin {
		return fmt.Errorf("%s cannot be judged by %d samples", r.what, len(samples))
	}
	var floors [3]float64
	for i := range floors {
		quarter := samples[(i+1)*len(samples)/4 : (i+2)*len(samples)/4]
		floors[i] = r.of(quarter[0])
		for _, sample := range quarter {
			floors[i] = min(floors[i], r.of(sample))
		}
	}
	risesTwice := min(floors[1]-floors[0], floors[2]-floors[1]) > r.allowance/4
	if risesTwice && floors[2]-floors[0] > r.allowance && floors[2] > r.bound {
		return fmt.Errorf("%s keeps growing: the lowest values of the last three quarters are %.1f", r.what, floors)
	}
	return nil
}

// Samples of /metrics, by name with labels.
type metrics map[string]float64

func shareMetric(share string) string {
	return fmt.Sprintf("whitewater_memory_share_used_bytes{share=%q}", share)
}

// The shares of the memory that clients use. The others are caches and data.
var clientShares = []string{"bodies", "answers", "connections", "events"}

// What idle connections and their keep-alive streams may hold of a share.
const idleShareBytes = 2 * mib

// Compares the gauges of a member whose clients are idle, or gone, with those from before the first client.
func checkAtRest(start, now metrics, areConnected bool) error {
	allowances := metrics{"etcd_debugging_mvcc_watcher_total": 0, "etcd_debugging_mvcc_watch_stream_total": 0,
		"etcd_debugging_mvcc_slow_watcher_total": 0, "etcd_server_proposals_pending": 0}
	for _, share := range clientShares {
		allowances[shareMetric(share)] = 0
		if areConnected {
			allowances[shareMetric(share)] = idleShareBytes
		}
	}
	for _, name := range slices.Sorted(maps.Keys(allowances)) {
		if now[name] > start[name]+allowances[name] {
			return fmt.Errorf("%s is %.0f, and was %.0f at the start", name, now[name], start[name])
		}
	}
	return nil
}
