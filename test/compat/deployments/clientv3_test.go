package deployments

import (
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"syscall"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/leasing"
	"go.etcd.io/etcd/client/v3/naming/endpoints"
	"go.etcd.io/etcd/client/v3/naming/resolver"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health"
	"google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/peer"
)

// A client that was given one endpoint outlives all three founders, and its watch misses nothing.
func TestAutoSyncFollowsTheMembers(t *testing.T) {
	c := startCluster(t)
	config := c.config(c.members[0].clientURL)
	config.AutoSyncInterval = 200 * time.Millisecond
	client := connect(t, config)
	knows := func(urls []string) error { return expect(slices.Sorted(slices.Values(client.Endpoints())), urls) }
	knowsAll := func(context.Context) error { return knows(c.endpoints()) }
	eventually(t, "learning the founders", knowsAll)
	watch := client.Watch(t.Context(), "replaced", clientv3.WithRev(1))
	for range 3 {
		voters, old, added := c.endpoints(), c.members[0], c.declare()
		var list *clientv3.MemberAddResponse
		eventually(t, "member add", func(ctx context.Context) (err error) {
			list, err = client.MemberAddAsLearner(ctx, []string{added.peerURL})
			return err
		})
		c.start(added, c.initialFlags("existing")...)
		check(t, client.Sync(bounded(t)))
		check(t, knows(voters))
		eventually(t, "member promote", func(ctx context.Context) error {
			_, err := client.MemberPromote(ctx, list.Member.ID)
			return err
		})
		eventually(t, "learning "+added.name, knowsAll)

		index := slices.IndexFunc(list.Members, func(m *etcdserverpb.Member) bool { return m.Name == old.name })
		if index < 0 {
			t.Fatalf("%s is not among %v", old.name, list.Members)
		}
		c.members = c.members[1:]
		eventually(t, "forgetting "+old.name, func(ctx context.Context) error {
			// The member that is removed may be the one that should answer.
			_, refusal := client.MemberRemove(ctx, list.Members[index].ID)
			if err := knowsAll(ctx); err != nil {
				return fmt.Errorf("%w; member remove: %v", err, refusal)
			}
			return nil
		})
		old.stop(t, syscall.SIGTERM)
		c.awaitAll()
		put(t, client, "replaced", old.name)
		expectEvents(t, watch, "PUT "+old.name)
	}
}

func startBackend(t *testing.T, port int) string {
	listener, err := net.Listen("tcp", address(port))
	check(t, err)
	server := grpc.NewServer()
	grpc_health_v1.RegisterHealthServer(server, health.NewServer())
	go server.Serve(listener)
	t.Cleanup(server.Stop)
	return address(port)
}

// Both backends run throughout, so only the registry decides which of them get calls.
func TestNamingRoutesToRegisteredBackends(t *testing.T) {
	c := startCluster(t)
	client := c.client()
	manager, err := endpoints.NewManager(client, "service")
	check(t, err)
	builder, err := resolver.NewBuilder(client)
	check(t, err)
	connection, err := grpc.NewClient("etcd:///service", grpc.WithResolvers(builder), grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultServiceConfig(`{"loadBalancingPolicy": "round_robin"}`))
	check(t, err)
	defer connection.Close()
	register := func(backend string, options ...clientv3.OpOption) {
		check(t, manager.AddEndpoint(bounded(t), "service/"+backend, endpoints.Endpoint{Addr: backend}, options...))
	}
	awaitCallsAt := func(backends ...string) {
		t.Helper()
		eventually(t, "routing", func(ctx context.Context) error {
			called := map[string]bool{}
			for range 10 {
				var backend peer.Peer
				if _, err := grpc_health_v1.NewHealthClient(connection).Check(ctx, nil, grpc.Peer(&backend)); err != nil {
					return err
				}
				called[backend.Addr.String()] = true
			}
			return expect(slices.Sorted(maps.Keys(called)), backends)
		})
		listed, err := manager.List(bounded(t))
		check(t, err)
		check(t, expect(len(listed), len(backends)))
	}
	first, second := startBackend(t, 12501), startBackend(t, 12502)
	register(first)
	awaitCallsAt(first)
	session := startSession(t, client)
	register(second, clientv3.WithLease(session.Lease()))
	awaitCallsAt(first, second)
	c.killLeader()
	check(t, manager.DeleteEndpoint(bounded(t), "service/"+first))
	awaitCallsAt(second)
	register(first)
	session.Orphan()
	awaitCallsAt(first)
}

// The reader owns the key and answers from its cache. The writer has to revoke that ownership through the store.
func TestLeasingCacheIsNeverStale(t *testing.T) {
	c := startCluster(t)
	open := func() clientv3.KV {
		kv, closeKV, err := leasing.NewKV(c.client(), "owners/")
		check(t, err)
		t.Cleanup(closeKV)
		return kv
	}
	reader, writer := open(), open()
	for round := range 20 {
		if round == 10 {
			c.killLeader()
		}
		put(t, writer, "key", fmt.Sprint(round))
		check(t, holds(bounded(t), reader, "key", fmt.Sprint(round)))
	}
	_, err := writer.Txn(bounded(t)).If(clientv3.Compare(clientv3.Value("key"), "=", "19")).Then(clientv3.OpPut("key", "swapped")).Commit()
	check(t, err)
	check(t, holds(bounded(t), reader, "key", "swapped"))
	_, err = writer.Delete(bounded(t), "k", clientv3.WithPrefix())
	check(t, err)
	check(t, holds(bounded(t), reader, "key", ""))

	put(t, writer, "other", "cached")
	check(t, holds(bounded(t), reader, "other", "cached"))
	for _, m := range c.members {
		m.stop(t, syscall.SIGKILL)
	}
	check(t, holds(bounded(t), reader, "other", "cached"))
}

// clientv3 ends a watch for good on "no leader", and on most refusals of its login. So a member that starts must say neither.
func TestWatchesOutliveARestartOfAllMembers(t *testing.T) {
	for name, clients := range map[string]int{"Anonymous": 10, "StormOfLogins": 100} {
		t.Run(name, func(t *testing.T) {
			c := startCluster(t)
			if name != "Anonymous" {
				c.enableAuth("secret")
			}
			var watches []clientv3.WatchChan
			for range clients {
				client := connect(t, c.config(c.members[0].clientURL))
				watch := client.Watch(t.Context(), "key", clientv3.WithCreatedNotify())
				check(t, expect((<-watch).Created, true))
				watches = append(watches, watch)
			}
			for _, m := range c.members {
				m.stop(t, syscall.SIGKILL)
			}
			c.start(c.members[0], c.initialFlags("new")...)
			time.Sleep(10 * time.Second) // alone, for longer than a request waits
			for _, m := range c.members[1:] {
				c.start(m, c.initialFlags("new")...)
			}
			c.awaitAll()
			put(t, c.client(), "key", "after")
			for _, watch := range watches {
				expectEvents(t, watch, "PUT after")
			}
		})
	}
}
