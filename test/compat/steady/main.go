// steady: the load of a Kubernetes control plane at a fixed rate, whatever the answers take. It has a connection and a watcher of all
// objects at each member, updates the objects by transactions, and compacts. It writes the objects, prints "ready", works until
// its input ends, and then prints one line of JSON: a report.
package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

const (
	prefix             = "/registry/pods/"
	objectBytes        = 2048
	writers            = 32
	stride             = 7919 // a prime, so that the updates visit every object
	callTimeMax        = 10 * time.Second
	compactionInterval = 20 * time.Second
	runTimeMax         = 30 * time.Minute
)

var (
	endpoints = flag.String("endpoints", "", "separated by commas")
	objects   = flag.Int("objects", 20000, "of 2 kB each")
	rate      = flag.Int("rate", 400, "updates a second; 0: the watchers only stay connected")
)

type report struct {
	Updates  int      `json:"updates"`
	Events   int64    `json:"events"`
	P50Ms    float64  `json:"p50_ms"` // from the time at which an update was due
	P99Ms    float64  `json:"p99_ms"`
	Failures []string `json:"failures"`
}

type controlPlane struct {
	clients   []*clientv3.Client
	revisions []atomic.Int64 // of each object
	newest    atomic.Int64
	events    atomic.Int64

	mutex    sync.Mutex
	took     []time.Duration
	failures []string
}

func (p *controlPlane) fail(err error) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.failures = append(p.failures, err.Error())
}

// Creates the object, or changes it from the revision that is known. Half of its value can be compressed.
func (p *controlPlane) write(turn, object int) {
	key, value := fmt.Sprintf("%sns-%d/pod-%d", prefix, object%50, object), make([]byte, objectBytes)
	rand.Read(value[:objectBytes/2])
	ctx, cancel := context.WithTimeout(context.Background(), callTimeMax)
	defer cancel()
	response, err := p.clients[turn%len(p.clients)].Txn(ctx).
		If(clientv3.Compare(clientv3.ModRevision(key), "=", p.revisions[object].Load())).
		Then(clientv3.OpPut(key, string(value))).Else(clientv3.OpGet(key)).Commit()
	if err == nil && !response.Succeeded {
		err = fmt.Errorf("%s has another revision", key)
	}
	if err != nil {
		p.fail(err)
		return
	}
	p.revisions[object].Store(response.Header.Revision)
	p.newest.Store(response.Header.Revision)
}

func (p *controlPlane) fill() {
	var group sync.WaitGroup
	for first := range writers {
		group.Go(func() {
			for object := first; object < *objects; object += writers {
				p.write(object, object)
			}
		})
	}
	group.Wait()
}

func (p *controlPlane) watch(ctx context.Context, client *clientv3.Client) {
	for response := range client.Watch(ctx, prefix, clientv3.WithPrefix(), clientv3.WithPrevKV()) {
		p.events.Add(int64(len(response.Events)))
	}
	if ctx.Err() == nil {
		p.fail(fmt.Errorf("the watch at %s has ended", client.Endpoints()[0]))
	}
}

// As kube-apiserver does: up to the revision of one interval ago.
func (p *controlPlane) compact(ctx context.Context) {
	for revision := p.newest.Load(); ; revision = p.newest.Load() {
		select {
		case <-ctx.Done():
			return
		case <-time.After(compactionInterval):
		}
		if _, err := p.clients[0].Compact(ctx, revision); err != nil && ctx.Err() == nil {
			p.fail(err)
		}
	}
}

func (p *controlPlane) update(ctx context.Context) {
	var group sync.WaitGroup
	began := time.Now()
	for turn := 0; ctx.Err() == nil; turn++ {
		due := began.Add(time.Duration(turn) * time.Second / time.Duration(*rate))
		time.Sleep(time.Until(due))
		group.Go(func() {
			p.write(turn, turn*stride%*objects)
			p.mutex.Lock()
			defer p.mutex.Unlock()
			p.took = append(p.took, time.Since(due))
		})
	}
	group.Wait()
}

func (p *controlPlane) report() report {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	result := report{Updates: len(p.took), Events: p.events.Load(), Failures: p.failures}
	if len(p.took) > 0 {
		slices.Sort(p.took)
		result.P50Ms = p.took[len(p.took)/2].Seconds() * 1000
		result.P99Ms = p.took[len(p.took)*99/100].Seconds() * 1000
	}
	return result
}

func main() {
	flag.Parse()
	plane := &controlPlane{revisions: make([]atomic.Int64, *objects), failures: []string{}}
	for _, endpoint := range strings.Split(*endpoints, ",") {
		client, err := clientv3.New(clientv3.Config{Endpoints: []string{endpoint}, Logger: zap.NewNop()})
		if err != nil {
			log.Fatal(err)
		}
		plane.clients = append(plane.clients, client)
	}
	plane.fill()
	ctx, cancel := context.WithTimeout(context.Background(), runTimeMax)
	defer cancel()
	for _, client := range plane.clients {
		go plane.watch(ctx, client)
	}
	go func() {
		io.Copy(io.Discard, os.Stdin)
		cancel()
	}()
	fmt.Println("ready")
	if *rate > 0 {
		go plane.compact(ctx)
		plane.update(ctx)
	}
	<-ctx.Done()
	json.NewEncoder(os.Stdout).Encode(plane.report())
}
