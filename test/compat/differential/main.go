// Sends the same seeded random requests to etcd and to Whitewater over gRPC. Whole answers are compared: every field, or the
// status code and its text. Only what names a member or a cluster is masked, and the order among ties of a sort.
//
// The model is etcd 3.6. Of these requests, etcd 3.7 answers one kind in another way: a range with keys_only leaves out the leases.
package main

import (
	"context"
	"flag"
	"fmt"
	"math/rand"
	"os"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
)

const (
	answerTimeout    = 20 * time.Second
	differencesShown = 10
	answerShown      = 600 // bytes
	requestShown     = 2000
)

type message interface {
	Reset()
	String() string
	ProtoMessage()
}

type call struct {
	method  string // "KV/Range"
	request message
}

var emptyAnswers = map[string]func() message{
	"KV/Range":       func() message { return &pb.RangeResponse{} },
	"KV/Put":         func() message { return &pb.PutResponse{} },
	"KV/DeleteRange": func() message { return &pb.DeleteRangeResponse{} },
	"KV/Txn":         func() message { return &pb.TxnResponse{} },
	"KV/Compact":     func() message { return &pb.CompactionResponse{} },

	"Lease/LeaseGrant":      func() message { return &pb.LeaseGrantResponse{} },
	"Lease/LeaseRevoke":     func() message { return &pb.LeaseRevokeResponse{} },
	"Lease/LeaseLeases":     func() message { return &pb.LeaseLeasesResponse{} },
	"Lease/LeaseTimeToLive": func() message { return &pb.LeaseTimeToLiveResponse{} },
	"Lease/LeaseKeepAlive":  func() message { return &pb.LeaseKeepAliveResponse{} },
}

type answer struct {
	text     string
	revision int64 // 0 in a refusal
}

type server struct {
	name       string
	connection *grpc.ClientConn
}

func connect(name, address string) server {
	connection, err := grpc.NewClient(address, grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(1<<30)))
	if err != nil {
		fail("%s at %s: %v", name, address, err)
	}
	return server{name, connection}
}

func fail(format string, values ...any) {
	fmt.Printf(format+"\n", values...)
	os.Exit(1)
}

func (s server) ask(c call) answer {
	ctx, cancel := context.WithTimeout(context.Background(), answerTimeout)
	defer cancel()
	newAnswer, isKnown := emptyAnswers[c.method]
	if !isKnown {
		newAnswer = emptyAnswers["KV/Range"]
	}
	response := newAnswer()
	var err error
	if renewal, isRenewal := c.request.(*pb.LeaseKeepAliveRequest); isRenewal {
		response, err = s.keepAlive(ctx, renewal)
	} else {
		err = s.connection.Invoke(ctx, "/etcdserverpb."+c.method, c.request, response)
	}
	if err != nil {
		return answer{text: describe(err)}
	}
	if lease, isLease := response.(*pb.LeaseTimeToLiveResponse); isLease {
		maskLease(lease)
	}
	maskTies(c.request, response)
	header := response.(interface{ GetHeader() *pb.ResponseHeader }).GetHeader()
	maskHeader(header)
	return answer{response.String(), header.GetRevision()}
}

func describe(err error) string {
	refusal := status.Convert(err)
	// Go's protobuf words its errors differently from build to build, on purpose.
	if refusal.Code() == codes.Internal && strings.HasPrefix(refusal.Message(), "grpc: error unmarshalling request: ") {
		return "Internal: no message of this type"
	}
	return fmt.Sprintf("%s: %s", refusal.Code(), refusal.Message())
}

// Ids and the term differ between clusters. Whether they are there does not.
func maskHeader(header *pb.ResponseHeader) {
	if header == nil {
		return
	}
	header.ClusterId = min(header.ClusterId, 1)
	header.MemberId = min(header.MemberId, 1)
	header.RaftTerm = min(header.RaftTerm, 1)
}

// The text from a little before the first difference on.
func excerpt(text, other string) string {
	first := 0
	for first < len(text) && first < len(other) && text[first] == other[first] {
		first++
	}
	from := max(0, first-answerShown/4)
	shown := text[from:min(len(text), from+answerShown)]
	if len(shown) == len(text) {
		return text
	}
	return fmt.Sprintf("[from byte %d of %d] %s", from, len(text), shown)
}

type comparison struct {
	etcd, whitewater server
	requests         int
	differences      int
}

func (c *comparison) report(what, expected, seen string) {
	c.differences++
	if c.differences <= differencesShown {
		fmt.Printf("%s\n  etcd:       %s\n  whitewater: %s\n", what, excerpt(expected, seen), excerpt(seen, expected))
	}
}

// Asks both servers at once. Returns etcd's answer.
func (c *comparison) ask(request call) answer {
	c.requests++
	seen := make(chan answer, 1)
	go func() { seen <- c.whitewater.ask(request) }()
	expected := c.etcd.ask(request)
	if strings.HasPrefix(expected.text, "Unavailable: error reading from server") {
		fail("etcd has ended at request %d; its log says why. Try another seed: %s", c.requests, request.request)
	}
	if got := <-seen; got.text != expected.text {
		text := request.request.String()
		c.report(fmt.Sprintf("request %d: %s %s", c.requests, request.method, text[:min(len(text), requestShown)]), expected.text, got.text)
	}
	return expected
}

func main() {
	etcd := flag.String("etcd", "", "address of etcd, as host:port")
	whitewater := flag.String("whitewater", "", "address of Whitewater, as host:port")
	seed := flag.Int64("seed", 1, "seed of the random requests")
	requests := flag.Int("requests", 5000, "number of random requests")
	seconds := flag.Int("seconds", 3600, "end after this time, with fewer requests")
	flag.Parse()

	c := comparison{etcd: connect("etcd", *etcd), whitewater: connect("whitewater", *whitewater)}
	for _, each := range []server{c.etcd, c.whitewater} {
		if first := each.ask(call{"KV/Range", &pb.RangeRequest{Key: []byte("a")}}); first.revision != 1 {
			fail("%s must be new and empty, it says: %s", each.name, first.text)
		}
	}
	fmt.Printf("seed %d, %d requests\n", *seed, *requests)
	started := time.Now()
	for _, bad := range badCalls() {
		c.ask(bad)
	}
	draw := drawer{Rand: rand.New(rand.NewSource(*seed)), revision: 1}
	watches := newWatches(&c)
	for number := range *requests {
		if time.Since(started) > time.Duration(*seconds)*time.Second {
			break
		}
		if number%requestsPerRound == 0 {
			watches.round(&draw)
		}
		next := draw.call()
		// Both servers leave out a previous value that is compacted before its event is sent.
		if next.method == "KV/Compact" {
			watches.await(draw.revision)
		}
		if revision := c.ask(next).revision; revision != 0 {
			draw.revision = revision
		}
	}
	watches.compare()
	fmt.Printf("%d requests and %d watched changes in %.1f s up to revision %d: %d answers differ\n", c.requests, watches.changes,
		time.Since(started).Seconds(), draw.revision, c.differences)
	if c.differences > 0 {
		os.Exit(1)
	}
}
