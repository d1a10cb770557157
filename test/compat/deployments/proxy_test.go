package deployments

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

const proxyPort = 12500

// Returns a client of the real etcd's proxy.
func startProxy(t *testing.T, c *cluster) *clientv3.Client {
	start(t, "grpc-proxy", exec.Command(given(t, "REAL_ETCD"), "grpc-proxy", "start", "--endpoints", strings.Join(c.endpoints(), ","),
		"--listen-addr", address(proxyPort), "--advertise-client-url", address(proxyPort), "--data-dir", t.TempDir()))
	client := connect(t, c.config(address(proxyPort)))
	eventually(t, "the proxy serves", func(ctx context.Context) error { return holds(ctx, client, "health", "") })
	return client
}

func TestProxyServesKeys(t *testing.T) {
	c := startCluster(t)
	proxy, ctx := startProxy(t, c), bounded(t)
	put(t, proxy, "key", "first")
	check(t, holds(ctx, c.client(), "key", "first"))
	c.killLeader()
	swap, err := proxy.Txn(ctx).If(clientv3.Compare(clientv3.Value("key"), "=", "first")).Then(clientv3.OpPut("key", "second")).Commit()
	check(t, err)
	check(t, holds(ctx, proxy, "key", "second"))
	check(t, holds(ctx, proxy, "key", "second", clientv3.WithSerializable()))
	before := clientv3.WithRev(swap.Header.Revision - 1)
	check(t, holds(ctx, proxy, "key", "first", before))
	_, err = proxy.Compact(ctx, swap.Header.Revision)
	check(t, err)
	check(t, expect(holds(ctx, proxy, "key", "first", before), rpctypes.ErrCompacted))
	_, err = proxy.Delete(ctx, "key")
	check(t, err)
	check(t, holds(ctx, proxy, "key", ""))
}

// Whether one response of a member has served several watchers.
func hasCoalesced(t *testing.T) bool {
	response, err := (&http.Client{Timeout: patience, Transport: &http.Transport{}}).Get("http://" + address(proxyPort) + "/proxy/metrics")
	check(t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	check(t, err)
	return regexp.MustCompile(`\netcd_grpc_proxy_events_coalescing_total [1-9]`).Match(text)
}

// The proxy merges watches by the revisions in the headers of their responses.
func TestProxyCoalescesWatches(t *testing.T) {
	c := startCluster(t)
	proxy := startProxy(t, c)
	var watches []clientv3.WatchChan
	for range 5 {
		watch := connect(t, c.config(address(proxyPort))).Watch(bounded(t), "key", clientv3.WithCreatedNotify())
		check(t, expect((<-watch).Created, true))
		watches = append(watches, watch)
	}
	var history []string
	write := func() {
		seen := len(history)
		for range 20 {
			put(t, proxy, "key", fmt.Sprint(len(history)))
			history = append(history, fmt.Sprint("PUT ", len(history)))
		}
		for _, watch := range watches {
			expectEvents(t, watch, history[seen:]...)
		}
	}
	write()
	check(t, expect(hasCoalesced(t), true))
	c.restart(c.killLeader())
	write()
	late := proxy.Watch(t.Context(), "key", clientv3.WithRev(1))
	expectEvents(t, late, history...)
	watches = append(watches, late)
	// One of these serves the proxy's watch.
	for _, m := range c.members {
		c.restart(m)
		write()
	}
}

// A lease that is renewed outlives a longer one that is not.
func TestProxyKeepsLeasesAlive(t *testing.T) {
	c := startCluster(t)
	proxy, ctx := startProxy(t, c), bounded(t)
	session := startSession(t, proxy)
	put(t, proxy, "kept", "alive", clientv3.WithLease(session.Lease()))
	c.killLeader()
	abandoned, err := proxy.Grant(ctx, sessionSeconds+5)
	check(t, err)
	put(t, proxy, "abandoned", "alive", clientv3.WithLease(abandoned.ID))
	expectEvents(t, proxy.Watch(ctx, "abandoned", clientv3.WithRev(1)), "PUT alive", "DELETE ")
	left, err := proxy.TimeToLive(ctx, session.Lease(), clientv3.WithAttachedKeys())
	check(t, err)
	check(t, expect(fmt.Sprintf("%s", left.Keys), "[kept]"))
	check(t, session.Close())
	check(t, holds(ctx, proxy, "kept", ""))
}
