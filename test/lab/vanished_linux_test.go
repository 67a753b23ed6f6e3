package lab_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"
)

// A node invites, another joins, and the link between them is down for two minutes. `cairn wait` succeeds on neither,
// although each confirms the payments. It succeeds once the link is back.
func TestWaitBlocksWhileLinkBetweenNamespacesIsDown(t *testing.T) {
	needNamespaces(t)
	c := &computers{hosts: hosts{t: t, prefix: namespacePrefix()}, dir: t.TempDir()}
	middle := c.makeNamespace("switch")
	c.ip("-n " + middle + " link add name bridge0 type bridge")
	c.ip("-n " + middle + " link set bridge0 up")
	for i := range 2 {
		c.plug(i, fmt.Sprint(i), middle, "bridge0")
		c.run(i, "wallet", "create", "--no-passphrase")
	}
	c.node(0, "--mine", "--threads", "1", "--hashrate", "500k", "--invite")
	c.node(1, "--mine", "--threads", "1", "--hashrate", "500k", "--join", c.code())
	for i := range 2 {
		c.run(i, "wait", c.payOneself(i), "--confirmations", "1", "--nodes", "2", "--timeout", "2m")
	}

	waits := []*waitCommand{c.startWait(0, c.payOneself(0), "before"), c.startWait(1, c.payOneself(1), "before")}
	c.ip("-n " + middle + " link set port1 down")
	apart := []string{c.payOneself(0), c.payOneself(1)} // pay now: later, a payment could spend the reward for a block that will be undone
	time.Sleep(time.Minute)                             // the connection times out after 40 s
	waits = append(waits, c.startWait(0, apart[0], "during"), c.startWait(1, apart[1], "during"))
	time.Sleep(time.Minute)
	for _, w := range waits {
		c.run(w.node, "wait", w.tx, "--confirmations", waitDepth, "--nodes", "1", "--timeout", "2m")
	}
	for _, w := range waits {
		select {
		case err := <-w.done:
			t.Fatalf("%s ended while the link was down (%v):\n%s", w.name, err, &w.output)
		default:
		}
	}

	c.ip("-n " + middle + " link set port1 up")
	healed := time.Now()
	for _, w := range waits {
		err := <-w.done
		t.Logf("%s ended within %v of the link's return:\n%s", w.name, time.Since(healed).Round(time.Second), &w.output)
		if err != nil {
			t.Errorf("%s: %v", w.name, err)
		}
	}
}

const waitDepth = "6"

// waitCommand is a running `cairn wait`.
type waitCommand struct {
	name   string
	node   int
	tx     string
	output bytes.Buffer // may be read once done has received
	done   chan error
}

// startWait starts to wait for a payment on a node.
func (c *computers) startWait(i int, tx, when string) *waitCommand {
	c.t.Helper()
	w := &waitCommand{name: fmt.Sprintf("the wait on node %d from %s the split", i, when), node: i, tx: tx, done: make(chan error, 1)}
	cmd := c.in(c.t.Context(), fmt.Sprint(i), []string{"wait", w.tx, "--confirmations", waitDepth, "--timeout", "6m", "--data-dir", c.home(i)})
	cmd.Stdout, cmd.Stderr = &w.output, &w.output
	if err := cmd.Start(); err != nil {
		c.t.Fatal(err)
	}
	go func() { w.done <- cmd.Wait() }()
	return w
}

// payOneself makes a payment as soon as the node's wallet has a mature coin, and returns the payment's id.
func (c *computers) payOneself(i int) (id string) {
	c.t.Helper()
	c.until(fmt.Sprintf("node %d can pay", i), func() bool {
		to, err := c.try(i, "wallet", "address")
		if err == nil {
			id, err = c.try(i, "send", to, "1", "--quiet")
		}
		return err == nil
	})
	return id
}

// try runs a command on a computer, and returns its standard output.
func (c *computers) try(i int, args ...string) (string, error) {
	c.t.Helper()
	var stderr bytes.Buffer
	cmd := c.in(c.t.Context(), fmt.Sprint(i), append(args, "--data-dir", c.home(i)))
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("cairn %s on node %d: %w\n%s%s", strings.Join(args, " "), i, err, out, &stderr)
	}
	return strings.TrimSpace(string(out)), nil
}

// run is like try, but ends the test if the command fails.
func (c *computers) run(i int, args ...string) {
	c.t.Helper()
	if _, err := c.try(i, args...); err != nil {
		c.t.Fatal(err)
	}
}
