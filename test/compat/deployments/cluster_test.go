package deployments

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

type member struct {
	*process
	name, clientURL, peerURL, dataDir string
}

type cluster struct {
	t       *testing.T
	members []*member
	// Counts removed members too: names and ports are used once.
	declared int
	scheme   string
	flags    []string
	// TLS and the user of the test's own clients.
	access clientv3.Config
}

func startCluster(t *testing.T) *cluster {
	return (&cluster{t: t, scheme: "http"}).found()
}

// Also returns the certificate that clients have to trust.
func startClusterWithTLS(t *testing.T, flags ...string) (*cluster, string) {
	files, err := transport.SelfCert(zap.NewNop(), filepath.Join(t.TempDir(), "tls"), []string{address(0)}, 1)
	check(t, err)
	c := &cluster{t: t, scheme: "https", flags: append(flags, "--cert-file", files.CertFile, "--key-file", files.KeyFile)}
	c.access.TLS, err = transport.TLSInfo{TrustedCAFile: files.CertFile}.ClientConfig()
	check(t, err)
	return c.found(), files.CertFile
}

func (c *cluster) found() *cluster {
	for range 3 {
		c.declare()
	}
	for _, m := range c.members {
		c.start(m, c.initialFlags("new")...)
	}
	c.awaitAll()
	return c
}

func (c *cluster) declare() *member {
	c.declared++
	m := &member{name: fmt.Sprint("member", c.declared), dataDir: filepath.Join(c.t.TempDir(), "data"),
		clientURL: c.scheme + "://" + address(12300+c.declared), peerURL: "http://" + address(12400+c.declared)}
	c.members = append(c.members, m)
	return m
}

func (c *cluster) initialFlags(state string) []string {
	var peers []string
	for _, m := range c.members {
		peers = append(peers, m.name+"="+m.peerURL)
	}
	return []string{"--initial-cluster", strings.Join(peers, ","), "--initial-cluster-state", state}
}

func (c *cluster) start(m *member, flags ...string) {
	own := []string{"--name", m.name, "--data-dir", m.dataDir, "--listen-client-urls", m.clientURL, "--advertise-client-urls", m.clientURL,
		"--listen-peer-urls", m.peerURL, "--initial-advertise-peer-urls", m.peerURL}
	m.process = start(c.t, m.name, exec.Command(given(c.t, "WHITEWATER_ETCD"), slices.Concat(own, c.flags, flags)...))
}

// With the flags of a founder, as a service manager does.
func (c *cluster) restart(m *member) {
	m.stop(c.t, syscall.SIGTERM)
	c.start(m, c.initialFlags("new")...)
	c.awaitAll()
}

func (c *cluster) endpoints() (urls []string) {
	for _, m := range c.members {
		urls = append(urls, m.clientURL)
	}
	return urls
}

func (c *cluster) config(endpoints ...string) clientv3.Config {
	config := c.access
	config.Endpoints, config.DialTimeout, config.Logger = endpoints, requestTimeout, zap.NewNop()
	return config
}

func connect(t *testing.T, config clientv3.Config) (client *clientv3.Client) {
	t.Helper()
	eventually(t, "connecting", func(context.Context) (err error) {
		client, err = clientv3.New(config)
		return err
	})
	t.Cleanup(func() { client.Close() })
	return client
}

func (c *cluster) client() *clientv3.Client { return connect(c.t, c.config(c.endpoints()...)) }

// Waits until every member that runs serves a linearizable read.
func (c *cluster) awaitAll() {
	for _, m := range c.members {
		if m.hasEnded() {
			continue
		}
		client := connect(c.t, c.config(m.clientURL))
		eventually(c.t, m.name+" serves", func(ctx context.Context) error {
			_, err := client.Get(ctx, "health")
			return err
		})
		client.Close()
	}
}

// Returns the killed member when the others have a new leader.
func (c *cluster) killLeader() (leader *member) {
	client := c.client()
	defer client.Close()
	eventually(c.t, "finding the leader", func(ctx context.Context) error {
		for _, leader = range c.members {
			if status, err := client.Status(ctx, leader.clientURL); err != nil || status.Leader == status.Header.MemberId {
				return err
			}
		}
		return errors.New("no member leads")
	})
	leader.stop(c.t, syscall.SIGKILL)
	c.awaitAll()
	return leader
}

func (c *cluster) enableAuth(password string) {
	client, ctx := c.client(), bounded(c.t)
	_, err := client.UserAdd(ctx, "root", password)
	check(c.t, err)
	_, err = client.UserGrantRole(ctx, "root", "root")
	check(c.t, err)
	_, err = client.AuthEnable(ctx)
	check(c.t, err)
	c.access.Username, c.access.Password = "root", password
}
