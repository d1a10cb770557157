package deployments

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	patroniLeaderKey = "/service/shop/leader"
	// The least that Patroni allows.
	patroniTTLSeconds = 20
)

// Patroni and the PostgreSQL that it runs.
type database struct {
	patroni               *process
	folder, programs, url string
	owner                 *syscall.Credential
}

// PostgreSQL refuses to run as root.
func databaseOwner(t *testing.T) *syscall.Credential {
	if os.Getuid() != 0 {
		return nil
	}
	account, err := user.Lookup("postgres")
	check(t, err)
	uid, _ := strconv.Atoi(account.Uid)
	gid, _ := strconv.Atoi(account.Gid)
	return &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
}

func startDatabase(t *testing.T, c *cluster, number int, password string) *database {
	installed, _ := filepath.Glob("/usr/lib/postgresql/*/bin/pg_ctl")
	if len(installed) == 0 {
		t.Fatal("PostgreSQL is missing: install Debian's package postgresql")
	}
	// Another user cannot enter t.TempDir.
	folder, err := os.MkdirTemp("", "patroni")
	check(t, err)
	t.Cleanup(func() { os.RemoveAll(folder) })
	name, listen := fmt.Sprint("database", number), address(12600+number)
	d := &database{folder: folder, programs: filepath.Dir(installed[0]), url: "postgresql://postgres:" + password + "@" + listen, owner: databaseOwner(t)}
	if d.owner != nil {
		check(t, os.Chown(folder, int(d.owner.Uid), int(d.owner.Gid)))
	}
	template, err := os.ReadFile("testdata/patroni.yml")
	check(t, err)
	values := map[string]string{"name": name, "api": address(12700 + number), "database": listen, "folder": folder, "programs": d.programs,
		"password": password, "ttl": fmt.Sprint(patroniTTLSeconds), "members": strings.ReplaceAll(strings.Join(c.endpoints(), ","), "http://", "")}
	command := d.command("patroni")
	command.Env = append(command.Env, "PATRONI_CONFIGURATION="+os.Expand(string(template), func(key string) string { return values[key] }))
	d.patroni = start(t, name, command)
	t.Cleanup(func() { d.crash(t) })
	return d
}

func (d *database) command(program string, arguments ...string) *exec.Cmd {
	command := exec.Command(program, arguments...)
	command.Dir, command.Env = d.folder, []string{"PATH=/usr/bin:/bin", "HOME=" + d.folder}
	command.SysProcAttr = &syscall.SysProcAttr{Credential: d.owner}
	return command
}

// Patroni ends first, so that it cannot release its lock.
func (d *database) crash(t *testing.T) error {
	d.patroni.stop(t, syscall.SIGKILL)
	return d.command(filepath.Join(d.programs, "pg_ctl"), "stop", "--mode=immediate", "--pgdata=data").Run()
}

func (d *database) answers(ctx context.Context, sql, wanted string) error {
	output, err := exec.CommandContext(ctx, filepath.Join(d.programs, "psql"), "-XAtq", "--command", sql, d.url).CombinedOutput()
	if err != nil {
		return fmt.Errorf("%s: %w: %s", sql, err, output)
	}
	return expect(strings.TrimSpace(string(output)), wanted)
}

func (d *database) await(t *testing.T, sql, wanted string) {
	t.Helper()
	eventually(t, sql, func(ctx context.Context) error { return d.answers(ctx, sql, wanted) })
}

func TestPatroniKeepsItsPrimaryAndFailsOver(t *testing.T) {
	c, password := startCluster(t), rand.Text()
	client := c.client()
	leaders := client.Watch(t.Context(), patroniLeaderKey, clientv3.WithRev(1))
	primary := startDatabase(t, c, 1, password)
	expectEvents(t, leaders, "PUT database1")
	standby := startDatabase(t, c, 2, password)
	standby.await(t, "SELECT pg_is_in_recovery()", "t")
	check(t, primary.answers(bounded(t), "CREATE TABLE orders (run timestamptz DEFAULT pg_postmaster_start_time())", ""))
	order := func(d *database) { check(t, d.answers(bounded(t), "INSERT INTO orders DEFAULT VALUES", "")) }
	order(primary)

	lock, err := client.Get(bounded(t), patroniLeaderKey)
	check(t, err)
	for _, m := range c.members {
		m.stop(t, syscall.SIGTERM)
		// Patroni has to do without each member. The first of these rounds may have begun before the stop.
		rounds := func() int { return strings.Count(primary.patroni.output(), "the leader with the lock") }
		wanted := rounds() + 2
		eventually(t, "Patroni renews its lock without "+m.name, func(context.Context) error { return expect(min(rounds(), wanted), wanted) })
		order(primary)
		c.restart(m)
	}
	// When this lease has expired, so has a lock whose renewals had no effect.
	timer, err := client.Grant(bounded(t), patroniTTLSeconds+5)
	check(t, err)
	put(t, client, "timer", "runs", clientv3.WithLease(timer.ID))
	eventually(t, "a lease expires", func(ctx context.Context) error { return holds(ctx, client, "timer", "") })
	later, err := client.Get(bounded(t), patroniLeaderKey)
	check(t, err)
	check(t, expect(later.Kvs, lock.Kvs))
	order(primary)
	// A demotion would have restarted PostgreSQL.
	standby.await(t, "SELECT count(*), count(DISTINCT run), pg_is_in_recovery() FROM orders", "5|1|t")

	check(t, primary.crash(t))
	expectEvents(t, leaders, "DELETE ", "PUT database2")
	standby.await(t, "SELECT pg_is_in_recovery()", "f")
	order(standby)
	check(t, standby.answers(bounded(t), "SELECT count(*) FROM orders", "6"))
}
