// etcd's robustness traffic against three members that are killed, judged by etcd's model: linearizability, reads of earlier
// revisions, and the guarantees of watches. ./dev compat runs it. etcd's own test cannot be used as it is, because it takes the
// persisted requests from etcd's write-ahead log.
package robustness

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/tests/v3/framework/e2e"
	"go.etcd.io/etcd/tests/v3/robustness/client"
	"go.etcd.io/etcd/tests/v3/robustness/identity"
	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/traffic"
	"go.etcd.io/etcd/tests/v3/robustness/validate"
	"go.uber.org/zap"
	"go.uber.org/zap/zaptest"
)

const (
	// The segment that is being written is never released, and one of this size holds a whole test.
	segmentBytes = "128MiB"
	aroundKill   = 2 * time.Second
	trafficMax   = time.Minute
	checkMax     = 3 * time.Minute
	// A test with fewer events at a member has shown too little.
	eventsMin = 100
)

func TestLeases(t *testing.T) { check(t, traffic.EtcdPutDeleteLease, traffic.LowTraffic) }

func TestPuts(t *testing.T) { check(t, traffic.EtcdPut, traffic.HighTrafficProfile) }

func TestDeletes(t *testing.T) { check(t, traffic.EtcdDelete, traffic.LowTraffic) }

func TestKubernetes(t *testing.T) { check(t, traffic.Kubernetes, traffic.HighTrafficProfile) }

func TestKubernetesCreateDelete(t *testing.T) {
	check(t, traffic.KubernetesCreateDelete, traffic.LowTraffic)
}

// The program that is started like etcd, in a build directory.
func etcdProgram() string { return os.Getenv("WHITEWATER_ETCD") }

func whitewaterProgram() string {
	return filepath.Join(filepath.Dir(etcdProgram()), "../bin/whitewater")
}

func check(t *testing.T, kind traffic.Traffic, profile traffic.Profile) {
	if etcdProgram() == "" {
		t.Skip("./dev compat --only robustness/ runs this test")
	}
	// The amount of traffic is checked instead of its rate, which depends on the machine.
	profile.MinimalQPS = 0
	for _, victims := range []string{"Follower", "Leader", "All"} {
		t.Run("Kill"+victims, func(t *testing.T) {
			logger := zaptest.NewLogger(t)
			cluster := startCluster(t)
			evidence := report.TestReport{Logger: logger, Cluster: cluster}
			defer evidence.Report(t, false)
			evidence.Client = record(t, logger, cluster, kind, profile, victims)
			kill(t, cluster.Procs)
			var dataDirs []string
			for _, member := range cluster.Procs {
				dataDirs = append(dataDirs, member.Config().DataDirPath)
			}
			config := validate.Config{ExpectRevisionUnique: kind.ExpectUniqueRevision()}
			evidence.Visualize = validate.ValidateAndReturnVisualize(t, logger, config, evidence.Client, persistedRequests(t, dataDirs), checkMax)
		})
	}
}

func startCluster(t *testing.T) *e2e.EtcdProcessCluster {
	e2e.BinPath.Etcd = etcdProgram()
	config := e2e.NewConfig(e2e.WithClusterSize(3), e2e.WithKeepDataDir(true), e2e.WithWatchProcessNotifyInterval(100*time.Millisecond))
	config.EnvVars = map[string]string{"WHITEWATER_LOG_SEGMENT_BYTES": segmentBytes}
	cluster, err := e2e.NewEtcdProcessCluster(context.Background(), t, e2e.WithConfig(config))
	if err != nil {
		t.Fatalf("starting the members: %v", err)
	}
	t.Cleanup(func() { kill(t, cluster.Procs) })
	return cluster
}

func kill(t *testing.T, members []e2e.EtcdProcess) {
	running := slices.DeleteFunc(slices.Clone(members), func(member e2e.EtcdProcess) bool { return !member.IsRunning() })
	for _, member := range running {
		if err := member.Kill(); err != nil {
			t.Errorf("killing %s: %v", member.Config().Name, err)
		}
	}
	for _, member := range running {
		_ = member.Wait(context.Background()) // the error is the signal
	}
}

func leads(member e2e.EtcdProcess) bool {
	c, err := clientv3.New(clientv3.Config{Endpoints: member.EndpointsGRPC(), Logger: zap.NewNop()})
	if err != nil {
		return false
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	status, err := c.Status(ctx, c.Endpoints()[0])
	return err == nil && status.Leader == status.Header.MemberId
}

func killAndRestart(ctx context.Context, t *testing.T, cluster *e2e.EtcdProcessCluster, victims string) {
	members := cluster.Procs
	leader := slices.IndexFunc(members, leads)
	for ; leader < 0; leader = slices.IndexFunc(members, leads) {
		if ctx.Err() != nil {
			t.Error("no member leads")
			return
		}
		time.Sleep(100 * time.Millisecond)
	}
	switch victims {
	case "Leader":
		members = []e2e.EtcdProcess{members[leader]}
	case "Follower":
		members = []e2e.EtcdProcess{members[(leader+1)%len(members)]}
	}
	kill(t, members)
	var starting sync.WaitGroup
	for _, member := range members {
		starting.Go(func() {
			if err := member.Start(ctx); err != nil {
				t.Errorf("restarting %s: %v", member.Config().Name, err)
			}
		})
	}
	starting.Wait()
}

// What the clients, and a watch of all keys at each member, have seen before, during and after the kill.
func record(t *testing.T, logger *zap.Logger, cluster *e2e.EtcdProcessCluster, kind traffic.Traffic, profile traffic.Profile,
	victims string) []report.ClientReport {
	var beside sync.WaitGroup
	defer beside.Wait()
	ctx, cancel := context.WithTimeout(context.Background(), trafficMax)
	defer cancel()
	began, ids := time.Now(), identity.NewIDProvider()
	recovered, lastRevision := make(chan report.FailpointInjection, 1), make(chan int64, 1)
	defer close(lastRevision)
	var watchers []report.ClientReport
	beside.Go(func() {
		watchers = client.CollectClusterWatchEvents(ctx, t, cluster, lastRevision, client.WatchConfig{}, began, ids)
	})
	beside.Go(func() {
		time.Sleep(aroundKill)
		outage := report.FailpointInjection{Name: victims, Start: time.Since(began)}
		killAndRestart(ctx, t, cluster, victims)
		outage.End = time.Since(began)
		time.Sleep(aroundKill)
		recovered <- outage
	})
	callers := traffic.SimulateTraffic(ctx, t, logger, cluster, profile, kind, recovered, began, ids)
	// The last report ends with the put that closes the traffic.
	closing := callers[len(callers)-1].KeyValue
	lastRevision <- closing[len(closing)-1].Output.(model.MaybeEtcdResponse).Revision
	beside.Wait()
	for number, member := range cluster.Procs {
		if !member.IsRunning() {
			t.Errorf("%s has ended by itself", member.Config().Name)
		}
		if events := watchers[number].WatchEventCount(); events < eventsMin {
			t.Errorf("the watch at %s has seen only %d events", member.Config().Name, events)
		}
	}
	return append(callers, watchers...)
}
