package deployments

import (
	"net"
	"os/exec"
	"strings"
	"testing"
)

// OpenStack's library speaks JSON to one member. Debian's Python is the one that has it.
func TestEtcd3gwWorksAtEachMemberAndAfterALeaderKill(t *testing.T) {
	c := startCluster(t)
	runAtAll := func() {
		for _, m := range c.members {
			if m.hasEnded() {
				continue
			}
			host, port, err := net.SplitHostPort(strings.TrimPrefix(m.clientURL, "http://"))
			check(t, err)
			command := exec.CommandContext(bounded(t), "/usr/bin/python3", "-B", "../etcd3gw_client.py", host, port)
			// Without the environment, so that no proxy comes between.
			command.Env = []string{}
			if output, err := command.CombinedOutput(); err != nil {
				t.Fatalf("at %s: %v: %s", m.name, err, output)
			}
		}
	}
	runAtAll()
	c.killLeader()
	runAtAll()
}
