package deployments

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"
)

// Runs a role of testdata/npm/client.js, with TLS and tokens of five seconds of each kind.
func runNode(t *testing.T, role string, faults func(*cluster)) {
	given(t, "NODE_PATH")
	// Any file serves as the secret of HS256.
	for kind, flag := range map[string]string{"Simple": "--auth-token-ttl=5", "JWT": "--auth-token=jwt,sign-method=HS256,ttl=5s,priv-key=testdata/npm/package.json"} {
		t.Run(kind, func(t *testing.T) {
			c, certificate := startClusterWithTLS(t, flag)
			c.enableAuth("secret")
			command := exec.Command("node", append([]string{"testdata/npm/client.js", role, certificate, c.access.Password}, c.endpoints()...)...)
			input, err := command.StdinPipe()
			check(t, err)
			node := start(t, "node", command)
			await := func(line string) {
				eventually(t, "node prints "+line, func(context.Context) error {
					hasEnded := node.hasEnded()
					if strings.Contains("\n"+node.output(), "\n"+line+"\n") {
						return nil
					}
					if hasEnded {
						t.Fatalf("node ended before it printed %q", line)
					}
					return errors.New("it hangs")
				})
			}
			await("ready")
			faults(c)
			fmt.Fprintln(input)
			await("passed")
		})
	}
}

func TestNpmEtcd3WorksThroughLeaderKills(t *testing.T) {
	runNode(t, "busy", func(c *cluster) {
		c.restart(c.killLeader())
		c.killLeader()
	})
}

// A fault of the library that docs/compatibility.md describes. The members' part in it is to refuse the token as etcd does.
func TestNpmEtcd3CannotResumeAWatchWithAnExpiredToken(t *testing.T) {
	runNode(t, "idle", func(c *cluster) { c.killLeader() })
}

// Another fault of the library that docs/compatibility.md describes.
func TestNpmEtcd3HangsWhenItsCircuitBreakerMeetsAnExpiredToken(t *testing.T) {
	runNode(t, "breaker", func(c *cluster) {
		c.members[0].stop(t, syscall.SIGKILL)
		time.Sleep(2 * time.Second) // for the failures that open the breaker
		c.restart(c.members[0])
	})
}
