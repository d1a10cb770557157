// Real applications against three members that are started with etcd's flags. ./dev compat runs these tests, and repeats one that
// fails on the real etcd. So nothing here may depend on which of the two answers.
package deployments

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"
)

const (
	requestTimeout = 5 * time.Second
	// Bounds every wait. It is no measure of speed.
	patience     = 90 * time.Second
	logTailBytes = 16 << 10
)

// A loopback address that no other test process uses, so that ports can be fixed.
func address(port int) string {
	pid := os.Getpid()
	return fmt.Sprintf("127.%d.%d.%d:%d", 128+pid>>16, pid>>8&255, pid&255, port)
}

// A path that ./dev compat passes in the environment.
func given(t *testing.T, variable string) string {
	if os.Getenv(variable) == "" {
		t.Skip("./dev compat --only applications/ runs this test")
	}
	return os.Getenv(variable)
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func expect(got, wanted any) error {
	if fmt.Sprint(got) != fmt.Sprint(wanted) {
		return fmt.Errorf("got %v, wanted %v", got, wanted)
	}
	return nil
}

func bounded(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	t.Cleanup(cancel)
	return ctx
}

func eventually(t *testing.T, what string, attempt func(context.Context) error) {
	t.Helper()
	for started := time.Now(); ; time.Sleep(100 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(t.Context(), requestTimeout)
		err := attempt(ctx)
		cancel()
		if err == nil {
			return
		}
		if time.Since(started) > patience {
			t.Fatalf("%s: not within %v: %v", what, patience, err)
		}
	}
}

type process struct {
	command *exec.Cmd
	log     string
	ended   chan struct{}
}

// The process ends with the test. A test that fails shows the end of its output.
func start(t *testing.T, name string, command *exec.Cmd) *process {
	t.Helper()
	p := &process{command, filepath.Join(t.TempDir(), "log"), make(chan struct{})}
	log, err := os.Create(p.log)
	check(t, err)
	defer log.Close()
	command.Stdout, command.Stderr = log, log
	if command.SysProcAttr == nil {
		command.SysProcAttr = &syscall.SysProcAttr{}
	}
	command.SysProcAttr.Pdeathsig = syscall.SIGTERM
	check(t, command.Start())
	go func() {
		command.Wait()
		close(p.ended)
	}()
	t.Cleanup(func() {
		p.stop(t, syscall.SIGKILL)
		if output := p.output(); t.Failed() {
			t.Logf("output of %s:\n%s", name, output[max(0, len(output)-logTailBytes):])
		}
	})
	return p
}

func (p *process) output() string {
	text, _ := os.ReadFile(p.log)
	return string(text)
}

func (p *process) hasEnded() bool {
	select {
	case <-p.ended:
		return true
	default:
		return false
	}
}

func (p *process) stop(t *testing.T, signal syscall.Signal) {
	t.Helper()
	p.command.Process.Signal(signal)
	select {
	case <-p.ended:
	case <-time.After(patience):
		t.Fatalf("%s still runs %v after signal %d", p.command.Path, patience, signal)
	}
}
