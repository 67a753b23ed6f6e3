//go:build unix

package compat_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"cairn/cmd/cairn/cairntest"
)

// waitLimit limits how long a test waits for an event that must happen.
const waitLimit = 60 * time.Second

var given = flag.String("program", "", "test this program instead of the one that the tree builds")

func TestMain(m *testing.M) {
	flag.Parse()
	code := m.Run()
	cairntest.Clean()
	os.Exit(code)
}

// newProgram returns the program under test.
func newProgram(t testing.TB) string {
	if *given != "" {
		return *given
	}
	return cairntest.Program(t)
}

// A node is a regtest data directory, and the program that runs on it.
type node struct {
	testing.TB
	program, dir string
	p2p          string // port
	rpc          string // HOST:PORT
	process      *exec.Cmd
	log          *os.File
}

func newNode(t testing.TB, program, dir string) *node {
	return &node{TB: t, program: program, dir: dir, p2p: cairntest.FreePort(t), rpc: "127.0.0.1:" + cairntest.FreePort(t)}
}

// An answer is a command's output and exit code.
type answer struct {
	out, err string
	code     int
}

func try(t testing.TB, home, program string, args ...string) answer {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), waitLimit)
	defer cancel()
	var out, errs bytes.Buffer
	c := exec.CommandContext(ctx, program, args...)
	c.Dir, c.Stdout, c.Stderr = home, &out, &errs
	c.Env = append(os.Environ(), "HOME="+home)
	err := c.Run()
	exit := (*exec.ExitError)(nil)
	if err != nil && !errors.As(err, &exit) {
		t.Fatalf("cairn %s: %v", strings.Join(args, " "), err)
	}
	return answer{out.String(), errs.String(), c.ProcessState.ExitCode()}
}

// try runs a command on the node's data directory.
func (n *node) try(args ...string) answer {
	n.Helper()
	return try(n, filepath.Dir(n.dir), n.program, append(args, "--network", "regtest", "--data-dir", n.dir)...)
}

// ask runs a command that must succeed, and returns its JSON output.
func (n *node) ask(args ...string) any {
	n.Helper()
	got := n.try(append(args, "--json")...)
	if got.code != 0 {
		n.Fatalf("cairn %s: exit %d\n%s%s", strings.Join(args, " "), got.code, got.out, got.err)
	}
	return parse(n, got.out)
}

func parse(t testing.TB, text string) (v any) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &v); err != nil {
		t.Fatalf("no JSON: %v in %q", err, text)
	}
	return v
}

// field returns a string field of a JSON object.
func field(t testing.TB, object any, name string) string {
	t.Helper()
	fields, _ := object.(map[string]any)
	text, ok := fields[name].(string)
	if !ok {
		t.Fatalf("no text %q in %v", name, object)
	}
	return text
}

// start runs the node until the test ends, and waits until it answers. Peer discovery is off.
func (n *node) start(more ...string) {
	n.Helper()
	args := append([]string{
		"node", "--network", "regtest", "--data-dir", n.dir, "--discover", "none", "--nat", "off",
		"--rpc", n.rpc, "--listen", "/ip4/127.0.0.1/tcp/" + n.p2p,
	}, more...)
	log, err := os.OpenFile(n.dir+".log", os.O_CREATE|os.O_APPEND|os.O_RDWR, 0o600)
	if err != nil {
		n.Fatal(err)
	}
	n.log, n.process = log, exec.Command(n.program, args...)
	n.process.Stdout, n.process.Stderr = log, log
	n.process.Env = append(os.Environ(), "HOME="+filepath.Dir(n.dir))
	if err := n.process.Start(); err != nil {
		n.Fatal(err)
	}
	n.Cleanup(n.stop)
	n.until("the node answers", func() bool { return n.try("rpc", "getblockcount").code == 0 })
}

// stop shuts the node down with SIGTERM, if it is running.
func (n *node) stop() {
	n.Helper()
	if n.process == nil {
		return
	}
	_ = n.process.Process.Signal(syscall.SIGTERM)
	late := time.AfterFunc(waitLimit, func() { _ = n.process.Process.Kill() })
	err := n.process.Wait()
	late.Stop()
	n.process = nil
	if err != nil {
		n.Errorf("the node at %s ended with %v", filepath.Base(n.dir), err)
	}
	if n.Failed() {
		text, _ := os.ReadFile(n.log.Name())
		n.Logf("log of %s:\n%s", filepath.Base(n.dir), text)
	}
	_ = n.log.Close()
}

// until polls until the condition holds.
func (n *node) until(what string, holds func() bool) {
	n.Helper()
	deadline := time.Now().Add(waitLimit)
	for !holds() {
		if time.Now().After(deadline) {
			n.Fatalf("%s: timed out after %v: %s", filepath.Base(n.dir), waitLimit, what)
		}
		time.Sleep(50 * time.Millisecond)
	}
}

func (n *node) tip() string {
	n.Helper()
	return n.ask("rpc", "getbestblockhash").(string)
}
