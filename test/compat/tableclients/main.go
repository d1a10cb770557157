// tableclients: the Go clients of ./dev clients-test, on etcd's library at its defaults. The file test/clients/table.py describes the
// plan that this program reads and the report that it prints.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"strings"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
)

type plan struct {
	Begin    float64  `json:"begin"`
	End      float64  `json:"end"`
	Calls    []call   `json:"calls"`
	WatchKey string   `json:"watch_key"`
	Clients  []client `json:"clients"`
}

type call struct {
	Kind  string `json:"kind"`
	Bytes int    `json:"bytes"`
}

type client struct {
	Name      string   `json:"name"`
	Endpoints []string `json:"endpoints"`
	Deadline  float64  `json:"deadline"`
	Offset    float64  `json:"offset"`
	Watches   bool     `json:"watches"`
	TTL       int      `json:"ttl"`
}

type outcome struct {
	Calls []string `json:"calls"`
	Watch string   `json:"watch"`
	Lock  string   `json:"lock"`
}

// The mutex guards all outcomes.
var mutex sync.Mutex

func note(place *string, text string) {
	mutex.Lock()
	defer mutex.Unlock()
	*place = text
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func sleepUntil(seconds float64) {
	time.Sleep(time.Until(time.UnixMicro(int64(seconds * 1e6))))
}

func watch(etcd *clientv3.Client, key string, result *outcome) {
	responses := etcd.Watch(context.Background(), key, clientv3.WithCreatedNotify())
	if first := <-responses; !first.Created {
		log.Fatal("the watch was not created: ", first.Err())
	}
	result.Watch = "silent"
	go func() {
		var err error
		for response := range responses {
			if len(response.Events) > 0 {
				note(&result.Watch, "ok")
				return
			}
			err = response.Err()
		}
		note(&result.Watch, fmt.Sprint("ended: ", err))
	}()
}

func hold(etcd *clientv3.Client, c client, result *outcome) {
	session := must(concurrency.NewSession(etcd, concurrency.WithTTL(c.TTL)))
	must(etcd.Put(context.Background(), "lock/"+c.Name, "held", clientv3.WithLease(session.Lease())))
	result.Lock = "ok"
	go func() {
		<-session.Done()
		note(&result.Lock, "the session has ended")
	}()
}

func perform(etcd *clientv3.Client, c client, one call) string {
	ctx, cancel := context.WithTimeout(context.Background(), time.Duration(c.Deadline*float64(time.Second)))
	defer cancel()
	var err error
	switch one.Kind {
	case "put":
		_, err = etcd.Put(ctx, "data/"+c.Name, strings.Repeat("v", one.Bytes))
	case "txn":
		_, err = etcd.Txn(ctx).Then(clientv3.OpGet("constant")).Commit()
	default:
		_, err = etcd.Get(ctx, "constant")
	}
	if err != nil {
		return err.Error()
	}
	return "ok"
}

// The client learns its other endpoints only after it has opened its streams. The streams are therefore at the first endpoint in
// every run, and not at the one that the library would draw.
func start(p plan, c client, result *outcome) *clientv3.Client {
	etcd := must(clientv3.New(clientv3.Config{Endpoints: c.Endpoints[:1], Logger: zap.NewNop()}))
	if c.TTL > 0 {
		hold(etcd, c, result)
	}
	if c.Watches {
		watch(etcd, p.WatchKey, result)
	}
	if len(c.Endpoints) > 1 {
		time.Sleep(500 * time.Millisecond) // The library opens the stream of renewals in the background.
		etcd.SetEndpoints(c.Endpoints...)
	}
	return etcd
}

func schedule(p plan, c client, etcd *clientv3.Client, result *outcome) {
	result.Calls = make([]string, len(p.Calls))
	for second, one := range p.Calls {
		result.Calls[second] = "no answer"
		go func() {
			sleepUntil(p.Begin + c.Offset + float64(second))
			note(&result.Calls[second], perform(etcd, c, one))
		}()
	}
}

func main() {
	fmt.Println("loaded")
	var p plan
	input := json.NewDecoder(os.Stdin)
	if err := input.Decode(&p); err != nil {
		log.Fatal(err)
	}
	started := make([]*clientv3.Client, len(p.Clients))
	report := map[string]*outcome{}
	var starting sync.WaitGroup
	for i, c := range p.Clients {
		result := &outcome{Calls: []string{}}
		report[c.Name] = result
		starting.Go(func() { started[i] = start(p, c, result) })
	}
	starting.Wait()
	fmt.Println("ready")
	if err := input.Decode(&p); err != nil {
		log.Fatal(err)
	}
	for i, c := range p.Clients {
		if c.Deadline > 0 {
			schedule(p, c, started[i], report[c.Name])
		}
	}
	sleepUntil(p.End)
	mutex.Lock()
	fmt.Println(string(must(json.Marshal(report))))
}
