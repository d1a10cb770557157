// weather: clients on etcd's Go library, at its defaults, that go on at a fixed rate whatever becomes of their calls. Whoever starts
// it harms a member meanwhile. It prints "ready", works until its input ends, and then prints one line of JSON: a report.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
)

const runTimeMax = 10 * time.Minute

var (
	endpoints     = flag.String("endpoints", "", "separated by commas; a + separates the endpoints of several clients")
	rate          = flag.Int("rate", 200, "calls a second, half of them puts and half linearizable reads")
	timeout       = flag.Duration("timeout", 5*time.Second, "of a call")
	watchers      = flag.Int("watchers", 0, "further clients, each of which only watches the puts")
	idleWatchers  = flag.Int("idle-watchers", 0, "the same for a key that nobody writes")
	sessions      = flag.Int("sessions", 0, "further clients, each of which only keeps a lease alive")
	ttl           = flag.Int("ttl", 5, "of these leases, in seconds")
	requireLeader = flag.Bool("require-leader", false, "for the watches and the leases")
	readsByTxn    = flag.Bool("txn", false, "the reads are transactions, which the library repeats only as it repeats a write")
)

// A call, or the way of one put to a watcher.
type timing struct {
	Began float64 `json:"began"` // seconds since 1970
	Ms    float64 `json:"ms"`
	Error string  `json:"error,omitempty"`
}

type report struct {
	mutex  sync.Mutex
	Calls  []timing `json:"calls"`
	Events []timing `json:"events"`
	// Watches and sessions that have ended by themselves.
	Ends []timing `json:"ends"`
	// What each watcher has seen, and of how many acknowledged puts.
	Seen []int `json:"seen"`
	Puts int   `json:"puts"`
}

func (r *report) add(list *[]timing, began time.Time, err error) {
	one := timing{Began: float64(began.UnixMicro()) / 1e6, Ms: float64(time.Since(began).Microseconds()) / 1e3}
	if err != nil {
		one.Error = err.Error()
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	*list = append(*list, one)
}

func (r *report) count(number *int) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	*number++
}

// The clients take their lists of endpoints in turn. Each has made a number of calls, so that their streams begin at different members.
func connect(number int) *clientv3.Client {
	lists := strings.Split(*endpoints, "+")
	client, err := clientv3.New(clientv3.Config{Endpoints: strings.Split(lists[number%len(lists)], ","), Logger: zap.NewNop()})
	if err != nil {
		log.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for range 3 + number {
		if _, err := client.Get(ctx, "weather"); err != nil {
			log.Fatal(err)
		}
	}
	return client
}

func ofStreams(ctx context.Context) context.Context {
	if *requireLeader {
		return clientv3.WithRequireLeader(ctx)
	}
	return ctx
}

func (r *report) watch(ctx context.Context, client *clientv3.Client, prefix string, seen *int) {
	responses := client.Watch(ofStreams(ctx), prefix, clientv3.WithPrefix())
	go func() {
		for response := range responses {
			if response.Err() != nil && ctx.Err() == nil {
				r.add(&r.Ends, time.Now(), fmt.Errorf("watch: %w", response.Err()))
			}
			for _, event := range response.Events {
				sent, _ := strconv.ParseInt(string(event.Kv.Value), 10, 64)
				r.add(&r.Events, time.UnixMicro(sent), nil)
				r.count(seen)
			}
		}
	}()
}

func (r *report) hold(ctx context.Context, client *clientv3.Client) {
	session, err := concurrency.NewSession(client, concurrency.WithTTL(*ttl), concurrency.WithContext(ofStreams(context.Background())))
	if err != nil {
		log.Fatal(err)
	}
	go func() {
		select {
		case <-session.Done():
			r.add(&r.Ends, time.Now(), fmt.Errorf("the lease %x is lost", session.Lease()))
		case <-ctx.Done():
		}
	}()
}

func (r *report) call(client *clientv3.Client, prefix string, number int) {
	began := time.Now()
	ctx, cancel := context.WithTimeout(context.Background(), *timeout)
	defer cancel()
	var err error
	if number%4 < 2 {
		if _, err = client.Put(ctx, prefix+strconv.Itoa(number), strconv.FormatInt(began.UnixMicro(), 10)); err == nil {
			r.count(&r.Puts)
		}
	} else if *readsByTxn {
		_, err = client.Txn(ctx).Then(clientv3.OpGet("weather")).Commit()
		if err != nil {
			err = fmt.Errorf("txn: %w", err)
		}
	} else {
		_, err = client.Get(ctx, "weather")
	}
	r.add(&r.Calls, began, err)
}

func main() {
	flag.Parse()
	prefix := fmt.Sprint("weather/", os.Getpid(), "/")
	streams, endStreams := context.WithCancel(context.Background())
	r := &report{Calls: []timing{}, Events: []timing{}, Ends: []timing{}, Seen: make([]int, *watchers)}
	for i := range *watchers {
		r.watch(streams, connect(i), prefix, &r.Seen[i])
	}
	for i := range *idleWatchers {
		r.watch(streams, connect(i), "idle/", new(int))
	}
	for i := range *sessions {
		r.hold(streams, connect(i))
	}
	callers := [2]*clientv3.Client{connect(0), connect(1)}
	working, stop := context.WithTimeout(context.Background(), runTimeMax)
	go func() {
		io.Copy(io.Discard, os.Stdin)
		stop()
	}()
	fmt.Println("ready")
	var calls sync.WaitGroup
	for number, began := 0, time.Now(); working.Err() == nil; number++ {
		calls.Go(func() { r.call(callers[number%2], prefix, number) })
		time.Sleep(time.Until(began.Add(time.Duration(number+1) * time.Second / time.Duration(*rate))))
	}
	calls.Wait()
	if *watchers > 0 {
		time.Sleep(time.Second) // for the last events
	}
	endStreams()
	r.mutex.Lock()
	json.NewEncoder(os.Stdout).Encode(r)
}
