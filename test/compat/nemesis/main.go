// The clients of one round of ./dev nemesis: etcd's robustness traffic at every member of an empty cluster, and etcd's model as the
// judge of what they have seen. The faults come from test/faults, which gives orders on standard input.
package main

import (
	"bufio"
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/tests/v3/framework/e2e"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/validate"
	"go.uber.org/zap"
	"go.uber.org/zap/zaptest"
)

const orders = `orders on standard input, each answered by a line "ok" or "failed: why":
  begin ENDPOINT              makes the first write, and starts the traffic
  write each|any ENDPOINTS    each of these members, or one of them, acknowledges a write of 5 kB
  read each|any ENDPOINTS     the same for a linearizable read
  compact ENDPOINTS           compacts up to the newest revision that a watch has seen
  hold ENDPOINTS              replaces the holders of a quiet watch and a lease: one for each endpoint, and one with all
  leases each|all ENDPOINTS   the holder of each endpoint, or the one with all of them, still has its lease
  watches each|all ENDPOINTS  the watches of these holders get a change that is made now
  finish ENDPOINTS            ends the traffic; the watches at these members must get all events. No answer: the history is judged
The exit code is 0 if the history has passed. Otherwise it is saved below RESULTS_DIR.`

const (
	checkMax = 5 * time.Minute
	// A history with fewer revisions has shown too little.
	revisionsMin = 20
)

var (
	endpoints = flag.String("endpoints", "", "of all members, also of those that join later")
	callRate  = flag.Int("rate", 150, "calls a second, of all clients together")
	patience  = flag.Duration("patience", 30*time.Second, "the time that an order may take")
)

func main() {
	flag.Usage = func() { flag.PrintDefaults(); fmt.Fprintln(os.Stderr, orders) }
	flag.Parse()
	if *endpoints == "" {
		flag.Usage()
		os.Exit(2)
	}
	// etcd's validation reports only to a test.
	all := func(_, _ string) (bool, error) { return true, nil }
	testing.Main(all, []testing.InternalTest{{Name: "history", F: run}}, nil, nil)
}

func run(t *testing.T) {
	logger := zaptest.NewLogger(t, zaptest.Level(zap.WarnLevel))
	clients := newClients(strings.Split(*endpoints, ","))
	last := obey(t, clients)
	evidence := report.TestReport{Logger: logger, Cluster: &e2e.EtcdProcessCluster{}}
	defer evidence.Report(t, false)
	isClosed, err := clients.finish(last)
	evidence.Client = clients.reports
	if err != nil {
		t.Error(err)
	}
	if !isClosed {
		t.Fatal("the history is not judged: the model needs a last write")
	}
	history := resolve(clients.reports)
	for _, objection := range history.objections {
		t.Error(objection)
	}
	evidence.Visualize = validate.ValidateAndReturnVisualize(t, logger, validate.Config{}, history.reports, history.persisted, checkMax)
	if history.state.Revision < revisionsMin {
		t.Errorf("the history has only %d revisions", history.state.Revision)
	}
	fmt.Println(history.summary())
}

// Carries out the orders before `finish`, and returns the endpoints of that one.
func obey(t *testing.T, clients *clients) []string {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		space := strings.LastIndex(lines.Text(), " ")
		order, at := lines.Text()[:max(space, 0)], strings.Split(lines.Text()[space+1:], ",")
		var err error
		switch order {
		case "begin":
			err = clients.begin(at[0])
		case "write each", "write any":
			err = clients.demand(at, order == "write each", clients.write)
		case "read each", "read any":
			err = clients.demand(at, order == "read each", readAll)
		case "compact":
			err = clients.compact(at)
		case "hold":
			err = clients.hold(at)
		case "leases each", "leases all":
			err = clients.checkLeases(at, order == "leases each")
		case "watches each", "watches all":
			err = clients.checkWatches(at, order == "watches each")
		case "finish":
			return at
		default:
			t.Fatalf("no such order: %q\n%s", lines.Text(), orders)
		}
		if err != nil {
			fmt.Println("failed:", strings.ReplaceAll(err.Error(), "\n", "; "))
		} else {
			fmt.Println("ok")
		}
	}
	t.Fatal("the orders have ended without `finish`")
	return nil
}
