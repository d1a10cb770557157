// The clients of ./dev standby-test: they write, read, lock, hold leases and watch while a standby takes over from its source.
// Standard input moves them, one order in a line. At its end they stop, and their history is judged.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

const orders = `orders on standard input, each answered by "ok":
  move N   client N goes to the standby
  measure  the lag is measured from now on
  promote  that ends, and the longest write is measured
  done     that ends too`

func connect(endpoints string) *clientv3.Client {
	client, err := clientv3.New(clientv3.Config{Endpoints: strings.Split(endpoints, ","), Logger: zap.NewNop()})
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
	return client
}

func main() {
	source := flag.String("source", "", "its endpoints")
	standby := flag.String("standby", "", "its endpoints")
	count := flag.Int("clients", 4, "how many")
	rate := flag.Int("rate", 2000, "writes a second, of all together")
	ttl := flag.Int64("ttl", 5, "seconds of the leases that must not end")
	flag.Usage = func() { flag.PrintDefaults(); fmt.Fprintln(os.Stderr, orders) }
	flag.Parse()

	record := newRecord()
	running, stop := context.WithCancel(context.Background())
	var workers sync.WaitGroup
	clients := make([]*client, *count)
	for number := range clients {
		clients[number] = newClient(number, connect(*source), record)
		clients[number].start(running, &workers, *rate / *count, *ttl)
	}
	atStandby := connect(*standby)
	witnessed, stopWitnesses := context.WithCancel(context.Background())
	measured, stopMeasuring := context.WithCancel(witnessed)
	defer stopMeasuring()
	go witness(measured, connect(*source), record, record.onSourceEvent)
	go witness(witnessed, atStandby, record, record.onStandbyEvent)

	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); fmt.Println("ok") {
		order, argument, _ := strings.Cut(lines.Text(), " ")
		if number, err := strconv.Atoi(argument); order == "move" && err == nil {
			clients[number].move(connect(*standby))
		} else {
			record.enter(order)
			// The check would count that watcher.
			if order == "promote" {
				stopMeasuring()
			}
		}
	}
	stop()
	workers.Wait()
	finish(atStandby, clients, record)
	stopWitnesses()
	_ = json.NewEncoder(os.Stdout).Encode(record.verdict())
}

// Every watch must reach the standby's last revision, and every lease that was held must be there.
func finish(standby *clientv3.Client, clients []*client, record *record) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	last, err := standby.Get(ctx, "any")
	if err != nil {
		record.violation("no last read: %v", err)
		return
	}
	for _, one := range clients {
		for one.hasMoved() && one.watched.Load() < last.Header.Revision && ctx.Err() == nil {
			time.Sleep(10 * time.Millisecond)
		}
		if !one.hasMoved() {
			continue
		}
		if one.watched.Load() < last.Header.Revision {
			record.violation("the watch of client %d stays at revision %d of %d", one.number, one.watched.Load(), last.Header.Revision)
		}
		if held, err := standby.Get(ctx, one.leaseKey()); err != nil || held.Count != 1 {
			record.violation("lost lease: the key of client %d is gone (%v)", one.number, err)
		}
	}
}
